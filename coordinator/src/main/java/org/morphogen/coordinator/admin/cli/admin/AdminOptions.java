package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.admin.cli.CommandOutput;
import org.morphogen.coordinator.admin.cli.ExitCode;
import org.morphogen.coordinator.admin.cli.OutputFormat;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Problem;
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
            description = "Settings, YAML: coordinators and certificates; see 'morphogen settings admin'.")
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
            description = "Longest wait for the whole command. Default: 30, for publish 86400.")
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
        Optional<AdminSettings> file =
                Optional.ofNullable(config).map(path -> SettingsFile.load(path, AdminSettings.class));
        List<Endpoint> named =
                coordinators.isEmpty() ? file.map(AdminSettings::coordinators).orElse(List.of()) : coordinators;
        if (named.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "Missing required option: '--coordinator=HOST:PORT', or '--config=FILE'");
        }
        if (timeoutSeconds != null && timeoutSeconds < 1) {
            throw FailureReason.SETTINGS_INVALID.because("--timeout: at least 1 second.");
        }
        Duration timeout = timeoutSeconds == null ? defaultTimeout : Duration.ofSeconds(timeoutSeconds);
        TlsSettings own = tls();
        return new AdminClient(
                named, own.isEmpty() ? file.map(AdminSettings::tls).orElse(own) : own, timeout);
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
