package org.morphogen.party.settings;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.acme.AcmeSettings;
import org.morphogen.party.notify.Webhook;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.SharedOptions;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;
import picocli.CommandLine.Option;

/** The options of {@code morphogen party}. Picocli sets the fields. */
public final class PartyOptions {
    private static final Endpoint LOOPBACK = new Endpoint("127.0.0.1", 7400);

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "Where the party keeps everything. Default: ~/morphogen-party.")
    private Path folder =
            Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")), "morphogen-party");

    @Option(
            names = "--ethereum-node",
            paramLabel = "URL",
            description = "Your execution client; repeat to add fallbacks. Only a trial on loopback runs without one.")
    private List<String> ethereumNodes = new ArrayList<>();

    @Option(
            names = "--state",
            paramLabel = "FILE",
            description = "For the first party: the output of 'geth db export snapshot', or a genesis file.")
    private Optional<Path> state = Optional.empty();

    @Option(
            names = "--other",
            paramLabel = "NAME",
            description = "The other party; commas separate its hosts. Default: the value of --join.")
    private Optional<String> other = Optional.empty();

    @Option(
            names = "--join",
            paramLabel = "NAME",
            description = "For the second party: the first one, whose snapshot is fetched and verified.")
    private Optional<String> join = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A copy of the other party's join-token file, which lets the parties exchange their tokens.")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--domain",
            paramLabel = "NAME",
            description = "This party's public name, or https://HOST:PORT. Without it, the party serves on loopback.")
    private Optional<String> domain = Optional.empty();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "The public port. Default: the port of --domain on all addresses, or else 127.0.0.1:7400.")
    private Optional<String> listen = Optional.empty();

    @Option(
            names = "--trusted-proxy",
            paramLabel = "NETWORK",
            description = "A load balancer that passes on client addresses with the PROXY protocol; may be repeated.")
    private List<String> proxies = new ArrayList<>();

    @Option(names = "--accept-terms", description = "Accept the certificate authority's terms of service.")
    private boolean acceptsTerms;

    @Option(
            names = "--email",
            paramLabel = "ADDRESS",
            description = "Contact address to give the certificate" + " authority.")
    private Optional<String> email = Optional.empty();

    @Option(
            names = "--acme-directory",
            paramLabel = "URL",
            description = "The certificate authority. Default: MORPHOGEN_ACME_DIRECTORY, or else Let's Encrypt.",
            defaultValue = "${env:MORPHOGEN_ACME_DIRECTORY}")
    private Optional<URI> acmeDirectory = Optional.empty();

    @Option(
            names = "--acme-trusted",
            paramLabel = "FILE",
            description = "CA of that URL, PEM. Default: MORPHOGEN_ACME_TRUSTED, or else Java's trust store.",
            defaultValue = "${env:MORPHOGEN_ACME_TRUSTED}")
    private Optional<Path> acmeTrusted = Optional.empty();

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            description = "Your own certificate chain, PEM, instead of ACME.")
    private Optional<Path> certificate = Optional.empty();

    @Option(names = "--private-key", paramLabel = "FILE", description = "Its key, PEM.")
    private Optional<Path> privateKey = Optional.empty();

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            description = "Memory for the whole party, such as 64GiB. Default: what is available.")
    private Optional<String> memory = Optional.empty();

    @Option(
            names = "--private-ports",
            paramLabel = "PORT",
            description =
                    "First of the servers' nine ports on loopback, or of a member's twelve. Default: 7401 with --domain, or else the one"
                            + " after --listen.")
    private Optional<Integer> privatePorts = Optional.empty();

    @Option(
            names = "--set",
            paramLabel = "SETTING",
            description = "An extra server setting, such as coordinator.backups.to=/mnt/backups or node.engine=cuda;"
                    + " may be repeated.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = "--member-address",
            paramLabel = "HOST",
            description =
                    "This machine's address for the party's other machines; a new one moves it. On the first machine, it lets others"
                            + " be added. Default with --member-of: the address that leads to the party.")
    private Optional<String> memberAddress = Optional.empty();

    @Option(
            names = "--member-nat",
            description =
                    "That address is not this machine's own: NAT or a container maps its ports, with the same numbers, to this machine.")
    private boolean memberNat;

    @Option(
            names = "--member-of",
            paramLabel = "NAME",
            description = "Add this machine to your own party, of which NAME is a machine.")
    private Optional<String> memberOf = Optional.empty();

    @Option(
            names = "--member-token-file",
            paramLabel = "FILE",
            description = "That party's member token. It is read only until this machine has been added.")
    private Optional<Path> memberTokenFile = Optional.empty();

    /** The URL of the first machine's webhook, for a member that has none. */
    private Optional<String> inheritedWebhook = Optional.empty();

    @Option(
            names = "--write-settings",
            paramLabel = "DIR",
            description = "Start nothing; write this party's settings files there, to run it as a cluster.")
    private Optional<Path> writeSettings = Optional.empty();

    @Option(
            names = "--ingress-only",
            paramLabel = "FILE",
            description = "Run only the public port, for servers that you run yourself. FILE is their admin.yaml.")
    private Optional<Path> ingressOnly = Optional.empty();

    @Option(
            names = "--no-rejoin",
            description = "Never rejoin the other party after data loss, and do not send" + " it a join token.")
    private boolean noRejoin;

    @Option(
            names = "--notify",
            paramLabel = "URL",
            description = "A webhook, such as ntfy's or Slack's, to notify of outages, recoveries and warnings.")
    private Optional<String> notify = Optional.empty();

    @Option(
            names = "--notify-file",
            paramLabel = "FILE",
            description = "Read the webhook URL from this file, to hide it from other users.")
    private Optional<Path> notifyFile = Optional.empty();

    @Option(
            names = "--http-listen",
            paramLabel = "HOST:PORT",
            description = "Where the supervisor and the ingress serve their metrics. Default: disabled.")
    private Optional<String> httpListen = Optional.empty();

    /** Fails with SETTINGS_INVALID if the options contradict each other. */
    public void check() {
        require(
                state.isEmpty() || join.isEmpty(),
                "--state and --join are mutually exclusive.",
                "One party builds the snapshot with --state, and the other joins it.");
        require(
                certificate.isPresent() == privateKey.isPresent(),
                "--certificate and --private-key must be used together.",
                "Give both, or neither for ACME.");
        require(name().endpoints().size() == 1, "--domain: a list is not this machine's name.", "Give one name.");
        require(
                other().filter(party -> party.endpoints().contains(name().endpoint()))
                        .isEmpty(),
                "The other party has the same name as this one.",
                "Name the other operator's party. For two on one machine, give each its own --listen and --folder.");
        if (isPublic()) {
            require(
                    name().tls(),
                    "--domain: " + name() + " cannot be used for TLS.",
                    "Use the form pir.example.org or https://pir.example.org:8443.");
            if (ingressOnly.isEmpty() && (state.isPresent() || join.isPresent())) {
                requireChainIfPublic();
            }
        } else {
            require(
                    listen().isLoopback() && certificate.isEmpty(),
                    "Without --domain, a party serves only on loopback, without TLS.",
                    "Add --domain with this machine's public name.");
        }
        require(
                notify.isEmpty() || notifyFile.isEmpty(),
                "--notify and --notify-file are mutually exclusive.",
                "Use only one of them.");
        require(listen().port() > 0, "--listen: clients cannot connect to port 0.", "Specify a fixed port.");
        checkMembership();
    }

    /** A further machine calls this once it has {@link #inherit inherited} the execution clients. */
    public void requireChainIfPublic() {
        require(
                !isPublic() || !executionClients().isEmpty(),
                "A public party must follow a chain.",
                "Specify your execution client with --ethereum-node.");
    }

    private void checkMembership() {
        require(
                memberOf.isEmpty() || (state.isEmpty() && join.isEmpty()),
                "--member-of cannot be used with --state or --join.",
                "A further machine gets the rows from its own party. Only the first machine builds or joins.");
        require(
                !memberNat || memberAddress.isPresent(),
                "--member-nat needs --member-address.",
                "Give the address at which the other machines reach this one.");
        require(
                memberTokenFile.isEmpty() || memberOf.isPresent(),
                "--member-token-file needs --member-of.",
                "Name a machine of your party.");
        require(
                !hasMembers() || (writeSettings.isEmpty() && ingressOnly.isEmpty()),
                "A party with members runs its servers itself.",
                "Leave out --write-settings and --ingress-only.");
        memberOf()
                .ifPresent(party -> require(
                        party.tls() == name().tls(),
                        "Either all machines of a party have a --domain, or none.",
                        party.tls()
                                ? "Add --domain with this machine's own public name."
                                : "Leave out --domain for a trial."));
        memberAddress.ifPresent(host -> {
            require(
                    host.matches("[A-Za-z0-9.-]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*")
                            && !new Endpoint(host, 0).isWildcard(),
                    "--member-address: must be one address or host name of this machine, without a port.",
                    "Use the form 10.0.0.10.");
            require(
                    isPublic() || new Endpoint(host, 0).isLoopback(),
                    "Without --domain, all machines of a party must be this one.",
                    "Add --domain, or use --member-address 127.0.0.1 for a trial.");
        });
        tokenFile.filter(Files::isReadable).ifPresent(file -> JoinToken.refuseMemberToken("--token-file", file));
    }

    /** Whether the party has opted in to further machines, now or at an earlier start. */
    public boolean hasMembers() {
        return memberAddress.isPresent()
                || memberOf.isPresent()
                || new PartyFolder(folder).member().isMember();
    }

    /** Returns how much of a state this machine's memory must hold. Members share the rows, and wait for more machines. */
    public long ownShareOf(long rowBytes) {
        return hasMembers() ? 0 : rowBytes;
    }

    /** Returns this machine as the only member of a party that no other can reach. */
    public Member onLoopback() {
        return Member.newBuilder()
                .setNumber(1)
                .setName(name().toString())
                .setHost(LOOPBACK.host())
                .setFirstPort(ports().first())
                .setState(Member.State.ACTIVE)
                .build();
    }

    public Optional<PartyName> memberOf() {
        return parse("--member-of", memberOf, PartyName::parse);
    }

    public boolean sets(String key) {
        return setting(key).isPresent();
    }

    public Optional<String> setting(String key) {
        return settings.stream()
                .filter(setting -> setting.startsWith(key + "="))
                .findFirst()
                .map(setting -> setting.substring(key.length() + 1));
    }

    /** Returns the options that further machines take over. */
    public SharedOptions shared() {
        return SharedOptions.newBuilder()
                .addAllEthereumNodes(ethereumNodes)
                .setOther(other().map(PartyName::toString).orElse(""))
                .addAllSettings(settings.stream()
                        .filter(setting -> setting.startsWith("coordinator."))
                        .filter(setting -> !setting.matches("coordinator\\.(httpListen|replicas)=.*"))
                        .toList())
                .setWebhook(webhook().map(Webhook::text).orElse(""))
                .setNoRejoin(noRejoin)
                .build();
    }

    /** Takes over the options that this command line does not give. */
    public void inherit(SharedOptions first) {
        if (ethereumNodes.isEmpty()) {
            ethereumNodes = first.getEthereumNodesList();
        }
        other = other.or(() -> Optional.of(first.getOther()).filter(name -> !name.isEmpty()));
        settings = Stream.concat(
                        settings.stream(),
                        first.getSettingsList().stream().filter(setting -> !sets(setting.replaceFirst("(?s)=.*", ""))))
                .toList();
        inheritedWebhook = Optional.of(first.getWebhook()).filter(url -> !url.isEmpty());
        noRejoin |= first.getNoRejoin();
    }

    /** Fails with SETTINGS_INVALID if the options would have made another kind of party than the folder has. */
    public void requireSameKind(PartyRecord existing) {
        String party = "The party in " + folder;
        String remedy = "Rerun the command that created it, or use a new --folder to start over.";
        require(existing.joined() || join.isEmpty(), party + " has built its own snapshot, so it cannot join.", remedy);
        require(
                !existing.joined() || state.isEmpty(),
                party + " has joined another, so --state" + " cannot be used.",
                remedy);
        require(!existing.chain().isEmpty() || ethereumNodes.isEmpty(), party + " is a trial without a chain.", remedy);
        require(existing.chain().isEmpty() || !ethereumNodes.isEmpty(), party + " needs its --ethereum-node.", remedy);
    }

    private static void require(boolean holds, String mistake, String remedy) {
        if (!holds) {
            throw FailureReason.SETTINGS_INVALID.because(mistake).advising(remedy);
        }
    }

    public boolean isPublic() {
        return domain.isPresent();
    }

    public PartyName name() {
        return parse("--domain", domain, PartyName::parse).orElseGet(() -> new PartyName(listen(), false));
    }

    public Optional<PartyName> join() {
        return parse("--join", join, PartyName::parse);
    }

    public Optional<PartyName> other() {
        return parse("--other", other, PartyName::parse).or(this::join);
    }

    public Endpoint listen() {
        return parse("--listen", listen, Endpoint::parse)
                .orElseGet(() ->
                        isPublic() ? new Endpoint("0.0.0.0", name().endpoint().port()) : LOOPBACK);
    }

    public Optional<Endpoint> httpListen() {
        return parse("--http-listen", httpListen, Endpoint::parse);
    }

    public Optional<Webhook> webhook() {
        return notifyFile
                .map(Webhook::in)
                .or(() -> notify.or(() -> inheritedWebhook).map(url -> new Webhook("--notify", url)));
    }

    public PrivatePorts ports() {
        return new PrivatePorts(privatePorts.orElseGet(() -> (isPublic() ? LOOPBACK : listen()).port() + 1));
    }

    public Optional<ByteSize> memory() {
        return parse("--memory", memory, ByteSize::parse);
    }

    public List<URI> executionClients() {
        try {
            return ethereumNodes.stream().map(URI::create).toList();
        } catch (IllegalArgumentException _) {
            // The URL may hold a password, so it is not quoted.
            throw FailureReason.SETTINGS_INVALID.because(
                    "--ethereum-node: must be a URL such as http://127.0.0.1:8545.");
        }
    }

    public AcmeSettings acme(PartyFolder party) {
        return new AcmeSettings(
                name().endpoint().host(),
                acmeDirectory.orElse(AcmeSettings.LETS_ENCRYPT),
                acmeTrusted,
                email,
                acceptsTerms,
                party.acme());
    }

    public Path folder() {
        return folder;
    }

    public List<String> ethereumNodes() {
        return List.copyOf(ethereumNodes);
    }

    public Optional<Path> state() {
        return state;
    }

    public Optional<Path> tokenFile() {
        return tokenFile;
    }

    public List<String> proxies() {
        return List.copyOf(proxies);
    }

    public Optional<Path> certificate() {
        return certificate;
    }

    public Optional<Path> privateKey() {
        return privateKey;
    }

    public List<String> settings() {
        return List.copyOf(settings);
    }

    public Optional<String> memberAddress() {
        return memberAddress;
    }

    public boolean memberNat() {
        return memberNat;
    }

    public Optional<Path> memberTokenFile() {
        return memberTokenFile;
    }

    public Optional<Path> writeSettings() {
        return writeSettings;
    }

    public Optional<Path> ingressOnly() {
        return ingressOnly;
    }

    public boolean noRejoin() {
        return noRejoin;
    }

    private static <T> Optional<T> parse(String option, Optional<String> text, Function<String, T> parser) {
        try {
            return text.map(parser);
        } catch (IllegalArgumentException | MorphogenException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because(option + ": " + e.getMessage())
                    .causedBy(e);
        }
    }
}
