package org.morphogen.party.member;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.EnrolmentServiceGrpc;
import org.morphogen.protocol.v1.GreetRequest;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.IsRemovedRequest;
import org.morphogen.protocol.v1.IsRemovedResponse;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.MemberServiceGrpc;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Greets the other members, and remembers their answers. One thread polls; any may ask. */
final class Peers implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A member that has not answered for this long is away. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private final TlsSettings tls;
    private final MonotonicClock clock;
    private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<Integer, Heard> heard = new ConcurrentHashMap<>();
    private final Set<Integer> accusers = ConcurrentHashMap.newKeySet();
    private volatile boolean removed;

    private record Heard(Greeting greeting, long nanos) {}

    Peers(TlsSettings tls, MonotonicClock clock) {
        this.tls = tls;
        this.clock = clock;
    }

    void poll(Roster roster, Member self) {
        Set<Integer> numbers = roster.members().stream().map(Member::getNumber).collect(Collectors.toSet());
        heard.keySet().retainAll(numbers);
        for (int gone : Sets.difference(channels.keySet(), numbers).immutableCopy()) {
            Objects.requireNonNull(channels.remove(gone)).shutdownNow();
        }
        accusers.clear();
        try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
            roster.members().stream()
                    .filter(other -> other.getNumber() != self.getNumber())
                    .forEach(other -> calls.execute(() -> greet(other, roster, self)));
        }
        removed |= offers().believes(accusers);
    }

    private void greet(Member other, Roster roster, Member self) {
        ManagedChannel channel = channels.computeIfAbsent(
                other.getNumber(),
                _ -> GrpcChannels.channel(MemberPort.SUPERVISOR.of(other), tls, Thread::startVirtualThread));
        try {
            Greeting greeting = MemberServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT)
                    .greet(GreetRequest.newBuilder()
                            .setEnsemble(roster.record().getEnsemble())
                            .setVersion(roster.record().getVersion())
                            .build());
            heard.put(other.getNumber(), new Heard(greeting, clock.nanos()));
        } catch (StatusRuntimeException e) {
            if (FailureCodec.fromStatus(other.getName(), e).reason() == FailureReason.NOT_ALLOWED) {
                askIfRemoved(other, channel, roster, self);
            }
            // gRPC's own backoff would hide a member's return for minutes.
            channel.resetConnectBackoff();
        }
    }

    private void askIfRemoved(Member other, ManagedChannel channel, Roster roster, Member self) {
        try {
            IsRemovedResponse answer = EnrolmentServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT)
                    .isRemoved(IsRemovedRequest.newBuilder()
                            .setCaSha256(MemberToken.sha256(self.getCa()))
                            .build());
            if (answer.getRemoved() && answer.getEnsemble() >= roster.record().getEnsemble()) {
                accusers.add(other.getNumber());
            }
        } catch (StatusRuntimeException _) {
            // The next poll asks again.
        }
    }

    /** Whether a member has said that this machine is removed. */
    boolean reportRemoval() {
        return removed;
    }

    /** Returns nothing while the member is away. */
    Optional<Greeting> of(Member machine) {
        return Optional.ofNullable(heard.get(machine.getNumber()))
                .filter(last -> clock.nanos() - last.nanos() < SILENCE.toNanos())
                .map(Heard::greeting);
    }

    Offers offers() {
        return new Offers(Map.copyOf(Maps.transformValues(
                Maps.filterValues(heard, last -> last.greeting().hasRoster()),
                last -> new Roster(last.greeting().getRoster()))));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
