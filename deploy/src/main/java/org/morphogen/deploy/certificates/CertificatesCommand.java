package org.morphogen.deploy.certificates;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.certificate.Holder;
import org.morphogen.party.certificate.PartyCa;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen certificates}: a certificate authority for a party that has none. */
@Command(
        name = "certificates",
        description = {
            "Issue and renew a party's certificates for mutual TLS.",
            "For parties without a CA of their own. Client-facing ports use a certificate from a public CA; see"
                    + " 'clients' in"
                    + " 'morphogen settings node'."
        },
        mixinStandardHelpOptions = true)
public final class CertificatesCommand {
    private static final Duration SOON = Duration.ofDays(60);
    /** Authorities of one name could be taken for each other. */
    private static final int UNIQUE = 8;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Makes certificates, and the authority if there is none. */
    @Command(
            name = "make",
            description = {
                "Issue certificates.",
                "Write NAME.pem and NAME.key for each holder, NAME-zookeeper.pem for each process, and"
                        + " authority.pem for 'tls.trusted' and 'tls.members'. Keep authority.key"
                        + " where nobody else can read it.",
                "An existing certificate is kept unless its role or hosts have changed."
            },
            mixinStandardHelpOptions = true)
    int make(
            @Option(
                            names = "--folder",
                            required = true,
                            paramLabel = "DIR",
                            description = "Folder that" + " holds the CA.")
                    Path folder,
            @Option(
                            names = "--party",
                            defaultValue = "Morphogen party",
                            paramLabel = "NAME",
                            description = "Name of a new CA. Default: ${DEFAULT-VALUE}.")
                    String party,
            @Parameters(
                            arity = "1..*",
                            paramLabel = "ROLE:NAME@HOST",
                            description = {
                                "Role: node, coordinator, operator (full access), viewer (read-only), or zookeeper.",
                                "The name of a node is its nodeId.",
                                "Hosts are names and addresses at which others reach the process, separated by commas;",
                                "people need none."
                            })
                    List<String> holders) {
        List<Holder> wanted = holders.stream().map(Holder::parse).toList();
        PartyCa authority =
                PartyCa.in(folder, party + " " + UUID.randomUUID().toString().substring(0, UNIQUE));
        for (Holder holder : wanted) {
            if (authority.hasIssued(holder)) {
                out().println(holder.name()
                        + ": already has this certificate; 'morphogen certificates renew' replaces it");
            } else {
                say(authority, holder.name(), authority.issue(holder));
            }
        }
        out().flush();
        return ExitCode.OK;
    }

    /** Replaces certificates by new ones. */
    @Command(
            name = "renew",
            description = {
                "Replace certificates that expire within 60 days, or the named ones.",
                "Copy the new files over the old ones on their machines: processes reload them immediately,"
                        + " without dropping connections."
            },
            mixinStandardHelpOptions = true)
    int renew(
            @Option(
                            names = "--folder",
                            required = true,
                            paramLabel = "DIR",
                            description = "Folder that" + " holds the CA.")
                    Path folder,
            @Parameters(arity = "0..*", paramLabel = "NAME", description = "Whose certificates to replace.")
                    List<String> names) {
        PartyCa authority = PartyCa.existing(folder);
        List<String> known = authority.names();
        List<String> asked = names == null ? List.of() : names;
        asked.stream().filter(name -> !known.contains(name)).findFirst().ifPresent(name -> {
            throw FailureReason.REQUEST_INVALID.because(
                    name + ": has no certificate in " + folder + ", which has " + String.join(", ", known) + ".");
        });
        List<String> due = asked.isEmpty()
                ? known.stream().filter(name -> endsSoon(authority, name)).toList()
                : asked;
        due.forEach(name -> say(authority, name, authority.renew(name)));
        if (due.isEmpty()) {
            out().println("No certificate expires within " + SOON.toDays() + " days.");
        }
        out().flush();
        return ExitCode.OK;
    }

    private static boolean endsSoon(PartyCa authority, String name) {
        return authority.end(name).orElseThrow().isBefore(Instant.now().plus(SOON));
    }

    private void say(PartyCa authority, String name, PartyCa.CertificateFiles files) {
        out().println(name + ": " + files.certificate() + ", " + files.key() + "; valid until "
                + authority.end(name).orElseThrow().atZone(ZoneOffset.UTC).toLocalDate());
        out().flush();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
