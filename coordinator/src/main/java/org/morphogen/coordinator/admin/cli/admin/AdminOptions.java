package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.OutputFormat;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/**
 * The options of all {@code admin} commands. They may be given before or after the command's name. picocli sets the
 * fields.
 */
final class AdminOptions {
    @Option(
            scope = ScopeType.INHERIT,
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Settings, YAML: coordinators, and certificates or a token; see 'morphogen settings admin'. Default: admin.yaml of the party in ~/morphogen-party, or of the service.")
    private @Nullable Path config;

    @Option(
            scope = ScopeType.INHERIT,
            names = "--coordinator",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "A coordinator of the party. Repeat for several: each is tried in turn.")
    private List<Endpoint> coordinators = new ArrayList<>();

    @Option(
            scope = ScopeType.INHERIT,
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "Certificate chain of this caller, PEM.")
    private @Nullable Path certificate;

    @Option(
            scope = ScopeType.INHERIT,
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Private key of the certificate, PEM.")
    private @Nullable Path privateKey;

    @Option(
            scope = ScopeType.INHERIT,
            names = "--tls-passphrase-file",
            paramLabel = "FILE",
            description = "File with the passphrase of the private key, if that is encrypted.")
    private @Nullable Path passphraseFile;

    @Option(
            scope = ScopeType.INHERIT,
            names = "--tls-trusted",
            paramLabel = "FILE",
            description = "CA certificates for verifying the coordinators, PEM.")
    private @Nullable Path trusted;

    @Option(
            scope = ScopeType.INHERIT,
            names = "--output",
            defaultValue = "text",
            paramLabel = "FORMAT",
            description = "Output format: text or json, whose fields each command's --help names. Default:"
                    + " ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TEXT;

    @Option(
            scope = ScopeType.INHERIT,
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "Longest wait for the whole command. Default: 30, for status 20, for publish, suspend and remove 86400.")
    private @Nullable Integer timeoutSeconds;

    /** Returns the output to which a command prints its result, in the format that the user has requested. */
    CommandOutput output(CommandSpec spec) {
        return new CommandOutput(spec.commandLine().getOut(), output);
    }

    /** Whether the user has requested JSON. */
    boolean json() {
        return output == OutputFormat.JSON;
    }

    /**
     * Creates the client with which a command calls the coordinators. Fails with SETTINGS_INVALID if an option is
     * invalid, and with picocli's usage error if no coordinator is given.
     */
    AdminClient client(CommandSpec spec, Duration defaultTimeout) {
        Optional<AdminSettings> file = settings();
        List<Endpoint> named =
                coordinators.isEmpty() ? file.map(AdminSettings::coordinators).orElse(List.of()) : coordinators;
        if (named.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "Missing required option: '--coordinator=HOST:PORT', or '--config=FILE'");
        }
        return new AdminClient(named, tls(file), timeout(defaultTimeout));
    }

    /** Creates the client for a member's supervisor. Fails with SETTINGS_INVALID if the settings name none. */
    SupervisorClient supervisor(Duration defaultTimeout) {
        Optional<AdminSettings> file = settings();
        Endpoint supervisor = file.flatMap(AdminSettings::supervisor)
                .orElseThrow(
                        () -> FailureReason.SETTINGS_INVALID
                                .because("This command is for a 'morphogen party' that has members.")
                                .advising(
                                        "Start the party with --member-address. Run this as the party's user, with --config if it has a --folder of its own."));
        return new SupervisorClient(supervisor, tls(file), timeout(defaultTimeout));
    }

    private Optional<AdminSettings> settings() {
        if (config != null || coordinators.isEmpty()) {
            return Optional.ofNullable(config).or(AdminOptions::ofLocalParty).map(AdminOptions::load);
        }
        // The local party's token goes to its own coordinator alone.
        return ofLocalParty()
                .filter(Files::isReadable)
                .map(AdminOptions::load)
                .filter(local -> local.coordinators().containsAll(coordinators));
    }

    private static AdminSettings load(Path file) {
        return SettingsFile.load(file, AdminSettings.class);
    }

    private static Optional<Path> ofLocalParty() {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return Stream.of(Path.of(home, "morphogen-party"), Path.of("/var/lib/morphogen/party"))
                .map(folder -> folder.resolve("admin.yaml"))
                .filter(Files::exists)
                .findFirst();
    }

    private Duration timeout(Duration byDefault) {
        if (timeoutSeconds != null && timeoutSeconds < 1) {
            throw FailureReason.SETTINGS_INVALID.because("--timeout: at least 1 second.");
        }
        return timeoutSeconds == null ? byDefault : Duration.ofSeconds(timeoutSeconds);
    }

    private TlsSettings tls(Optional<AdminSettings> file) {
        TlsSettings own = tls();
        return own.isEmpty() ? file.map(AdminSettings::tls).orElse(own) : own;
    }

    /**
     * Prints why a list that a command has printed may be incomplete or outdated, to standard error, so that the list
     * stays readable for scripts. Returns the command's exit code.
     */
    static int reportDoubts(CommandSpec spec, List<Problem> doubts) {
        PrintWriter err = spec.commandLine().getErr();
        doubts.forEach(doubt -> err.println(AdminReports.ProblemLine.of(doubt).text()));
        err.flush();
        return doubts.isEmpty() ? ExitCode.OK : ExitCode.DEGRADED;
    }

    private TlsSettings tls() {
        try {
            return new TlsSettings(
                    Optional.ofNullable(certificate),
                    Optional.ofNullable(privateKey),
                    Optional.ofNullable(passphraseFile),
                    Optional.ofNullable(trusted),
                    Optional.empty(),
                    false);
        } catch (IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--tls-certificate and --tls-key go together, and --tls-passphrase-file needs them.");
        }
    }
}
