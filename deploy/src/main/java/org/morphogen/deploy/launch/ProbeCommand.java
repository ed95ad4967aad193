package org.morphogen.deploy.launch;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.OutputFormat;
import org.morphogen.runtime.metrics.Health;
import org.morphogen.runtime.metrics.MonitoringServer;
import org.morphogen.runtime.metrics.ProcessMetrics;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.SocksProxy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen probe}: finds out from outside what wallets get. picocli sets the fields. */
@Command(
        name = "probe",
        description = {
            "Check that wallets can read from both parties.",
            "The probe reads a random account with its proof, as a new client does. Run it outside"
                    + " both parties' networks."
        },
        customSynopsis = {"morphogen probe PARTY PARTY [OPTION...]", "       morphogen probe --config=FILE [OPTION...]"
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:the read succeeded, and its block is recent enough",
            "2:usage",
            "4:it failed, or wallets refuse its block",
            "6:a party corrupted its answer"
        },
        footer = "JSON: success, message, seconds, blockNumber, blockAgeSeconds; the last two are null if unknown.",
        mixinStandardHelpOptions = true)
final class ProbeCommand implements Callable<Integer> {
    @Parameters(paramLabel = "PARTY", description = ClientOptions.NAMES)
    private List<String> names = new ArrayList<>();

    @Mixin
    private ClientOptions parties = new ClientOptions();

    @Option(
            names = "--proxy",
            paramLabel = "URL",
            description = "Connect through this SOCKS5 proxy, such as Tor's socks5h://127.0.0.1:9050.")
    private @Nullable String proxy;

    @Option(
            names = "--max-age",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description = "Age beyond which wallets refuse a block; 0 sets no limit. Default: ${DEFAULT-VALUE}.")
    private int maxAgeSeconds;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Keep probing, print each change, and serve /metrics there for Prometheus.")
    private @Nullable String listen;

    @Option(
            names = "--every",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "With --listen: the pause between two reads. Default: ${DEFAULT-VALUE}.")
    private int everySeconds;

    @Option(
            names = "--output",
            defaultValue = "text",
            paramLabel = "FORMAT",
            description = "Output format: text or json. Default: ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TEXT;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        if (maxAgeSeconds < 0 || everySeconds < 1) {
            throw FailureReason.SETTINGS_INVALID.because("--max-age must be 0 or more, and --every at least 1.");
        }
        ClientSettings named = parties.settings(names);
        ClientSettings settings = proxy == null ? named : named.withProxy(SocksProxy.parse(proxy));
        GrpcChannels.checkClient(settings.party0().tls());
        GrpcChannels.checkClient(settings.party1().tls());
        if (listen != null) {
            serve(settings, Endpoint.parse(listen));
        }
        OutsideProbe probe = OutsideProbe.make(parties, settings, Duration.ofSeconds(maxAgeSeconds));
        print(probe);
        return probe.exitCode();
    }

    /** Runs until the process is ended. */
    private void serve(ClientSettings settings, Endpoint at) throws InterruptedException {
        AtomicReference<Optional<OutsideProbe>> last = new AtomicReference<>(Optional.empty());
        ProcessMetrics metrics = new ProcessMetrics(Path.of("."));
        Gauges gauges = new Gauges(metrics.registry(), last);
        gauges.add(
                "success",
                "1 if the last read would have succeeded for" + " a wallet.",
                probe -> Optional.of(probe.success() ? 1 : 0));
        gauges.add(
                "seconds",
                "Duration of the last read, including" + " connection setup.",
                probe -> Optional.of(probe.seconds()));
        gauges.add("block", "Block number of the last read.", probe -> Optional.ofNullable(probe.blockNumber()));
        gauges.add(
                "block.age.seconds",
                "Age of the last" + " read's block.",
                probe -> Optional.ofNullable(probe.blockAgeSeconds()));
        try (MonitoringServer _ =
                MonitoringServer.open(at, at.host(), metrics, new Health(List::of, List::of), Map.of())) {
            while (true) {
                OutsideProbe probe = OutsideProbe.make(parties, settings, Duration.ofSeconds(maxAgeSeconds));
                if (!last.getAndSet(Optional.of(probe))
                        .map(OutsideProbe::exitCode)
                        .equals(Optional.of(probe.exitCode()))) {
                    print(probe);
                }
                Thread.sleep(Duration.ofSeconds(everySeconds));
            }
        }
    }

    private record Gauges(MeterRegistry registry, AtomicReference<Optional<OutsideProbe>> last) {
        void add(String name, String description, Function<OutsideProbe, Optional<Number>> value) {
            Gauge.builder(
                            "morphogen.probe." + name,
                            () -> last.get().flatMap(value).orElse(Double.NaN))
                    .description(description)
                    .register(registry);
        }
    }

    private void print(OutsideProbe probe) {
        new CommandOutput(spec.commandLine().getOut(), output).print(probe, OutsideProbe::message);
    }
}
