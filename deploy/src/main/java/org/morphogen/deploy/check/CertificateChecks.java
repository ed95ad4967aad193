package org.morphogen.deploy.check;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.health.probe.ProbeSettings;
import org.morphogen.deploy.check.Finding.Level;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.NodeSettings;
import org.morphogen.party.certificate.CertificateChain;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.server.tls.RecordingTrust;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.TlsSettings;

/**
 * Checks that callers will accept the certificate at each port of a server. A proxy may show another than the file's,
 * so an advertised address is asked for its own. Offline that is not known, and all findings are warnings.
 */
public final class CertificateChecks {
    private final ListenerSettings settings;
    private final ProbeSettings probe;
    private final boolean isOffline;
    private final Set<Finding> findings = new LinkedHashSet<>();
    private final Map<Endpoint, List<X509Certificate>> shown = new HashMap<>();

    /**
     * A port as callers see it.
     *
     * @param isCertain whether callers must use this host, and cannot know the server by another name
     * @param trusted their CAs; the public ones if empty
     * @param isTrustCertain whether the settings say that callers have no others
     */
    private record Port(Endpoint address, boolean isCertain, Optional<Path> trusted, boolean isTrustCertain) {}

    private CertificateChecks(ListenerSettings settings, ProbeSettings probe, boolean isOffline) {
        this.settings = settings;
        this.probe = probe;
        this.isOffline = isOffline;
    }

    /** Returns the findings for the settings of a node or coordinator; none for others. */
    public static List<Finding> of(Record settings, boolean isOffline) {
        return switch (settings) {
            case NodeSettings node ->
                new CertificateChecks(node, ProbeSettings.NONE, isOffline).all(node.advertise(), true);
            case CoordinatorSettings coordinator ->
                new CertificateChecks(coordinator, coordinator.probe(), isOffline).all(coordinator.advertise(), false);
            default -> List.of();
        };
    }

    /** Callers take a node's address from the party, and a coordinator's from their own settings. */
    private List<Finding> all(Optional<Endpoint> advertise, boolean isNode) {
        TlsSettings tls = settings.tls();
        Port members = new Port(advertise.orElse(settings.listen()), isNode, tls.trusted(), false);
        try {
            tls.certificate().ifPresent(file -> judgeFile("tls.certificate", file, members, List.of()));
            settings.clients().ifPresent(port -> publicPort(port.listen(), port.advertise(), isNode));
            settings.web().ifPresent(port -> publicPort(port.listen(), port.advertise(), false));
        } catch (MorphogenException e) {
            // The checks of a start report a file that cannot be read.
        }
        return List.copyOf(findings);
    }

    private void publicPort(Endpoint listen, Optional<Endpoint> advertise, boolean isInView) {
        Endpoint address = advertise.orElse(listen);
        Port port =
                new Port(address, isInView || advertise.isPresent(), probe.tls().trusted(), probe.namesTrust());
        boolean isTried = !isOffline
                && advertise.isPresent()
                && !address.isOnion()
                && probe.proxy().isEmpty();
        List<X509Certificate> there = isTried ? shown.computeIfAbsent(address, RecordingTrust::chainAt) : List.of();
        Optional<Path> file = settings.clients().flatMap(ClientListenerSettings::certificate);
        if (file.isPresent()) {
            judgeFile("clients.certificate", file.get(), port, there);
        } else if (!there.isEmpty()) {
            judgeShown(there, port);
        } else if (isTried && !address.isLoopback()) {
            findings.add(new Finding(
                    Level.WARNING,
                    "no TLS server is reachable at " + address + ": start its proxy, or set clients.certificate"));
        }
    }

    private void judgeFile(String setting, Path file, Port port, List<X509Certificate> there) {
        List<X509Certificate> chain = PemFiles.certificates(setting, file);
        boolean isHidden = !there.isEmpty() && !there.getFirst().equals(chain.getFirst());
        judge(setting, new CertificateChain(chain), port, isOffline || isHidden ? Level.WARNING : Level.WRONG);
        if (isHidden) {
            judgeShown(there, port);
        }
    }

    private void judgeShown(List<X509Certificate> chain, Port port) {
        judge("the certificate at " + port.address(), new CertificateChain(chain), port, Level.WARNING);
    }

    private void judge(String subject, CertificateChain chain, Port port, Level ifCertain) {
        String host = port.address().host();
        Optional<String> name = chain.nameProblem(host);
        Optional<String> trust = chain.trustProblem(port.trusted());
        name.ifPresent(why -> add(port.isCertain() ? ifCertain : Level.WARNING, subject, why));
        trust.ifPresent(why -> add(port.isTrustCertain() ? ifCertain : Level.WARNING, subject, why));
        if (name.isEmpty() && trust.isEmpty()) {
            boolean isOverdue = chain.validity().isOverdue(Instant.now());
            String valid = "is valid for " + host + " until " + chain.validity().end();
            add(isOverdue ? Level.WARNING : Level.OK, subject, isOverdue ? valid + "; renew it" : valid);
        }
    }

    private void add(Level level, String subject, String clause) {
        findings.add(new Finding(level, subject + " " + clause));
    }
}
