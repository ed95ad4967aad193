package org.morphogen.coordinator.health.probe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.morphogen.failure.FailureText;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.transport.Validity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges the certificates that probes meet. An unknown CA may be a private one that clients name, or a mistake. It
 * counts as a mistake once the party's certificates have been trusted. Thread-safe.
 */
public final class CertificateWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);

    private final int party;
    private final Path folder;
    private final InstantSource clock;
    private final Set<Path> markers = new HashSet<>();
    /** By endpoint, since coordinator and node may share one. */
    private final Map<String, PartyWarning> warnings = new TreeMap<>();

    private List<PartyWarning> taken = List.of();

    /**
     * Creates a watch.
     *
     * @param folder gets an empty file once a certificate has been trusted, so that a restart hides no outage
     */
    public CertificateWatch(int party, Path folder, InstantSource clock) {
        this.party = party;
        this.folder = folder;
        this.clock = clock;
    }

    /** Notes a certificate that a probe has accepted. */
    synchronized void accepted(ClientAddress address, Validity validity) {
        if (validity.isOverdue(clock.instant())) {
            warn(
                    PartyWarning.Kind.CERTIFICATE_EXPIRING,
                    address,
                    "has not been renewed, and expires at " + validity.end() + ". Lookups there will then fail.",
                    address.party() == party
                            ? "Renew it. If it is issued through ACME, the log of 'morphogen party' or of your ACME"
                                    + " client says why that fails."
                            : "Tell the operator of party " + address.party() + ".");
        }
    }

    /** Notes that an address of this party was trusted although the settings name no CA for it. */
    synchronized void trustedByDefault(ClientAddress address) {
        Path marker = marker(address);
        if (markers.add(marker)) {
            try {
                Files.write(marker, new byte[0]);
            } catch (IOException e) {
                LOG.debug("Cannot record that the certificate is trusted; a restart forgets it: {}", e.toString());
            }
        }
    }

    /** Notes an unknown CA at this party, and returns whether clients may be expected to name it. */
    synchronized boolean toleratesUnknownCa(ClientAddress address) {
        if (markers.contains(marker(address)) || Files.exists(marker(address))) {
            return false;
        }
        warn(
                PartyWarning.Kind.CERTIFICATE_UNTRUSTED,
                address,
                "does not chain to a CA that this coordinator trusts. Clients refuse it unless they name its CA.",
                "Serve the whole chain, with its intermediate certificates. If the CA is your own, name it in"
                        + " 'probe.tls.trusted'.");
        return true;
    }

    /** Returns the warnings that have arisen since the last call. */
    synchronized List<PartyWarning> takeWarnings() {
        taken = List.copyOf(warnings.values());
        warnings.clear();
        return taken;
    }

    /** Browsers may come through a proxy whose certificate is of another CA. */
    private Path marker(ClientAddress address) {
        return folder.resolve(".trusted-" + party + (address.isWeb() ? "-web" : "-clients"));
    }

    private void warn(PartyWarning.Kind kind, ClientAddress address, String finding, String advice) {
        String endpoint = FailureText.printable(address.endpoint());
        PartyWarning warning = PartyWarning.newBuilder()
                .setKind(kind)
                .setSubject(endpoint)
                .setDescription("The certificate of party %d at %s %s".formatted(address.party(), endpoint, finding))
                .setAdvice(advice)
                .build();
        boolean isNew = warnings.putIfAbsent(endpoint, warning) == null && !taken.contains(warning);
        if (isNew && address.party() == party) {
            LOG.warn("{} {}", warning.getDescription(), advice);
        }
    }
}
