package org.morphogen.coordinator.health.probe;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.otherparty.AtOnce;
import org.morphogen.coordinator.cluster.otherparty.HostAnswer;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.PartyName;

/** Warns while the name of a removed machine leads wallets to a server that passes for this party. Thread-safe. */
public final class RemovedNames {
    public static final Duration INTERVAL = Duration.ofSeconds(15);

    private final ProbeSettings probe;
    private final Supplier<Optional<MachineList>> machines;
    private final Supplier<Optional<ClusterView>> ownView;
    private volatile List<PartyWarning> warnings = List.of();

    public RemovedNames(
            ProbeSettings probe, Supplier<Optional<MachineList>> machines, Supplier<Optional<ClusterView>> ownView) {
        this.probe = probe;
        this.machines = machines;
        this.ownView = ownView;
    }

    /** Asks at every removed name, as a wallet would. */
    public void poll() {
        MachineList list = machines.get().orElse(MachineList.getDefaultInstance());
        ownView.get()
                .ifPresent(own -> warnings = AtOnce.ask(
                                list.getRemovedNamesList(),
                                name -> Optional.of(warning(name)).filter(_ -> passesFor(own, list, name)))
                        .stream()
                        .flatMap(Optional::stream)
                        .toList());
    }

    public List<PartyWarning> warnings() {
        return warnings;
    }

    private boolean passesFor(ClusterView own, MachineList list, String name) {
        try {
            Endpoint host = PartyName.parse(name).endpoint();
            PartyDialer dialer = PartyDialer.isolated(probe.tls(), probe.proxy());
            ClusterView view = view(host, dialer);
            // A party that has lost its records has a new id, so any server with this party's number counts.
            return view.getParty() == own.getParty() && !isMember(HostAnswer.of(host, dialer), list);
        } catch (StatusRuntimeException | MorphogenException | IllegalArgumentException _) {
            return false;
        }
    }

    /** The name may have been repointed to a member whose certificate covers it. */
    private static boolean isMember(HostAnswer answer, MachineList list) {
        return answer.statement().getTlsKeySha256().equals(answer.tlsKey())
                && list.getMachinesList().stream()
                        .map(machine ->
                                PartyName.parse(machine.getName()).endpoint().toString())
                        .anyMatch(answer.statement().getAddress()::equals);
    }

    private static ClusterView view(Endpoint host, PartyDialer dialer) {
        ManagedChannel channel = dialer.channel(host, Thread::startVirtualThread);
        try {
            return ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(dialer.route().stretched(Limits.UNARY_DEADLINE))
                    .get(GetViewRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private static PartyWarning warning(String name) {
        return PartyWarning.newBuilder()
                .setKind(PartyWarning.Kind.REMOVED_NAME_ANSWERS)
                .setSubject(name)
                .setDescription(
                        "The machine " + name
                                + " has been removed, but its name still answers as this party. Wallets that know that name go there.")
                .setAdvice("Stop that machine, and delete the name's DNS record or point it to a replacement.")
                .build();
    }
}
