package org.morphogen.deploy.launch;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.HostMemory;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.PartySettings;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.settings.SettingsFile;
import picocli.CommandLine.Option;

/** The options that a client's command takes in place of the parties' two names. picocli sets the fields. */
final class ClientOptions {
    static final String NAMES = "The two parties, in either order: a name such as pir.a.example, https://HOST:PORT for"
            + " a port other than 443, or HOST:PORT on loopback or of an onion service. Commas separate"
            + " several hosts of one party.";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "YAML settings file to use instead of the two names; see 'morphogen settings client'.")
    private @Nullable Path config;

    @Option(names = "--party0", paramLabel = "PARTY", description = "The party that must be party 0.")
    private @Nullable String party0;

    @Option(names = "--party1", paramLabel = "PARTY", description = "The party that must be party 1.")
    private @Nullable String party1;

    /** Whether none is given, so that the arguments must name the parties. */
    boolean isEmpty() {
        return config == null && party0 == null && party1 == null;
    }

    /** Connects to the parties. Names come in either order, while these options fix the numbers. */
    MorphogenClient connect(ClientSettings settings) {
        return connectRemembering(settings, HostMemory.NONE);
    }

    MorphogenClient connectRemembering(ClientSettings settings, HostMemory hosts) {
        return isEmpty()
                ? MorphogenClient.connectInAnyOrderRemembering(settings, hosts)
                : MorphogenClient.connectRemembering(settings, hosts);
    }

    MorphogenClient connect(ClientSettings settings, HeaderSource headers) {
        return isEmpty()
                ? MorphogenClient.connectInAnyOrder(settings, headers)
                : MorphogenClient.connect(settings, headers);
    }

    /** Returns the settings that either these options or the names stand for; fails with SETTINGS_INVALID. */
    ClientSettings settings(List<String> names) {
        if (names.isEmpty() && config != null && party0 == null && party1 == null) {
            return SettingsFile.load(ServerProcess.requireFile(config), ClientSettings.class);
        }
        try {
            if (names.isEmpty() && config == null && party0 != null && party1 != null) {
                return ClientSettings.of(PartySettings.named(party0), PartySettings.named(party1));
            }
            if (names.size() == 2 && isEmpty()) {
                return ClientSettings.named(names.getFirst(), names.getLast());
            }
        } catch (IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    (isEmpty() ? "The parties: " : "--party0, --party1: ") + e.getMessage() + ".");
        }
        throw FailureReason.SETTINGS_INVALID
                .because("Both parties must be specified, using exactly one method.")
                .advising("Give two names, such as pir.a.example pir.b.example; --config; or --party0 and --party1.");
    }
}
