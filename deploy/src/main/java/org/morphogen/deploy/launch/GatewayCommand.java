package org.morphogen.deploy.launch;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.coordinator.cli.ExitCode;
import org.morphogen.gateway.Gateway;
import org.morphogen.gateway.GatewaySettings;
import org.morphogen.gateway.HeliosSettings;
import org.morphogen.gateway.ethereum.NodeHeaders;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.Endpoint;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code morphogen gateway}: a private RPC endpoint for wallets. */
@Command(
        name = "gateway",
        description = {
            "Serve wallets and light clients on this machine as an execution client does.",
            "Balances, nonces, code, storage and proofs are looked up at both parties; neither learns which.",
            "With --consensus, the light client Helios runs contracts on this machine."
        },
        mixinStandardHelpOptions = true)
final class GatewayCommand implements Callable<Integer> {
    @ArgGroup(multiplicity = "1")
    private QueryCommand.Parties parties = new QueryCommand.Parties();

    @Option(
            names = "--listen",
            defaultValue = "127.0.0.1:8545",
            paramLabel = "HOST:PORT",
            description = "Where to listen (${DEFAULT-VALUE}). Whoever can connect can use the gateway.")
    private String listen = "";

    @Option(
            names = "--chain-id",
            defaultValue = "1",
            description = "The id of the chain that the parties follow (${DEFAULT-VALUE}, mainnet). Wallets show it.")
    private long chainId;

    @Option(
            names = "--headers",
            paramLabel = "URL",
            description =
                    "Execution client whose headers the proofs must lead to; by default, both parties are trusted.")
    private @Nullable URI headers;

    @Option(
            names = "--upstream",
            paramLabel = "URL",
            description =
                    "Execution client for fees, blocks, receipts and logs. It learns which blocks you ask for, no more.")
    private @Nullable URI upstream;

    @Option(
            names = "--relay",
            paramLabel = "URL",
            description = "Execution client that gets your transactions. It learns that they come from here.")
    private @Nullable URI relay;

    @Option(
            names = "--consensus",
            paramLabel = "URL",
            description = "Consensus client from which Helios learns the newest block. Needs Node.js 20 or newer.")
    private @Nullable URI consensus;

    @Option(
            names = "--checkpoint",
            paramLabel = "0xHASH",
            description = "Recent consensus block for Helios to begin with; by default, the one that Helios knows.")
    private @Nullable String checkpoint;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "Keeps Helios and the code of contracts (${DEFAULT-VALUE}).")
    private Path folder = Path.of(System.getProperty("user.home"), ".cache", "morphogen");

    @Option(
            names = "--refresh",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description =
                    "For so long 'latest' is the same block (${DEFAULT-VALUE}), but not after you sent a transaction.")
    private int refresh;

    @Mixin
    private ServerProcess process = new ServerProcess();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        ClientSettings settings = parties.settings();
        Optional<NodeHeaders> node = Optional.ofNullable(headers)
                .map(url -> new NodeHeaders(url, settings.lookupDeadline().dividedBy(2)));
        MorphogenClient client = node.map(source -> MorphogenClient.connect(settings, source))
                .orElseGet(() -> MorphogenClient.connect(settings));
        GatewaySettings gatewaySettings = gatewaySettings();
        Gateway gateway = Gateway.start(client, gatewaySettings);
        spec.commandLine().getOut().println("RPC URL for wallets: " + gateway.url());
        gatewaySettings.lacks().forEach(spec.commandLine().getOut()::println);
        spec.commandLine().getOut().flush();
        process.run(gateway::awaitEnd, () -> {
            gateway.close();
            client.close();
            node.ifPresent(NodeHeaders::close);
        });
        return ExitCode.OK;
    }

    private GatewaySettings gatewaySettings() {
        return new GatewaySettings(
                Endpoint.parse(listen),
                chainId,
                Optional.ofNullable(upstream),
                Optional.ofNullable(relay),
                Optional.ofNullable(consensus)
                        .map(url -> new HeliosSettings(
                                url, Optional.ofNullable(checkpoint).map(Bytes32::parse))),
                folder,
                GatewaySettings.PACE,
                Duration.ofSeconds(refresh));
    }
}
