package org.morphogen.party.member;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.security.SecureRandom;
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
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.MemberServiceGrpc;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Greets the other members, and remembers their answers. One thread polls, and another searches; any may ask. */
final class Peers implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A member that has not answered for this long is away. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    /** Tells this process from another one with the same folder. */
    static final long INSTANCE = new SecureRandom().nextLong();

    private final TlsSettings tls;
    private final Optional<Reminders> reminders;
    private final MonotonicClock clock;
    private final Map<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<Integer, Heard> heard = new ConcurrentHashMap<>();
    private final Set<Integer> accusers = ConcurrentHashMap.newKeySet();

    /** By number, when each member has last refused this machine without knowing it. */
    private final Map<Integer, Long> refusedNanos = new ConcurrentHashMap<>();

    private volatile boolean removed;
    private volatile boolean cloned;

    private record Heard(Greeting greeting, long nanos) {}

    Peers(TlsSettings tls, Optional<Reminders> reminders, MonotonicClock clock) {
        this.tls = tls;
        this.reminders = reminders;
        this.clock = clock;
    }

    void poll(Roster roster, Member self) {
        heard.keySet()
                .retainAll(roster.members().stream().map(Member::getNumber).toList());
        Set<Endpoint> addresses =
                roster.members().stream().map(MemberPort.SUPERVISOR::of).collect(Collectors.toSet());
        for (Endpoint gone : Sets.difference(channels.keySet(), addresses).immutableCopy()) {
            Objects.requireNonNull(channels.remove(gone)).shutdownNow();
        }
        accusers.clear();
        try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Member other : roster.others(self)) {
                ManagedChannel channel = channels.computeIfAbsent(MemberPort.SUPERVISOR.of(other), at -> open(at, tls));
                calls.execute(() -> greet(other, channel, roster, self));
            }
            // Without a mapping, no other machine can have the address at which this one listens.
            if (self.getMapped()) {
                calls.execute(() -> cloned |= answersElsewhere(self, tls));
            }
        }
        removed |= offers().believes(accusers);
    }

    /** Looks for the members that are away at the addresses which their public ports state. */
    void search(Roster roster, Member self, Optional<Path> publicCas) throws InterruptedException {
        for (Member other : roster.others(self)) {
            Optional<Member> moved = of(other).isPresent() ? Optional.empty() : AddressPage.fetch(other, publicCas);
            if (moved.filter(hint -> !hint.equals(other)).isPresent()) {
                ManagedChannel channel = open(MemberPort.SUPERVISOR.of(moved.get()), tls);
                greet(other, channel, roster, self);
                channel.shutdownNow();
            }
        }
    }

    /** Whether another process answers as this member at its address. */
    static boolean answersElsewhere(Member self, TlsSettings tls) {
        ManagedChannel channel = open(MemberPort.SUPERVISOR.of(self), tls);
        try {
            Greeting greeting = MemberServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT)
                    .greet(GreetRequest.getDefaultInstance());
            return isFrom(self, greeting) && greeting.getInstance() != INSTANCE;
        } catch (StatusRuntimeException _) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    private static ManagedChannel open(Endpoint supervisor, TlsSettings tls) {
        return GrpcChannels.channel(supervisor, tls, Thread::startVirtualThread);
    }

    /** After a renumbering, another member may have this one's address. The last release states no number. */
    private static boolean isFrom(Member machine, Greeting greeting) {
        return greeting.getNumber() == machine.getNumber() || greeting.getNumber() == 0;
    }

    private void greet(Member other, ManagedChannel channel, Roster roster, Member self) {
        try {
            Greeting greeting = MemberServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT)
                    .greet(GreetRequest.newBuilder()
                            .setEnsemble(roster.record().getEnsemble())
                            .setVersion(roster.record().getVersion())
                            .setRosterSha256(roster.sha256())
                            .setCaller(self)
                            .build());
            if (isFrom(other, greeting)) {
                heard.put(other.getNumber(), new Heard(greeting, clock.nanos()));
                refusedNanos.remove(other.getNumber());
                if (!greeting.hasRoster() && !greeting.getRosterSeal().isEmpty()) {
                    reminders.ifPresent(kept -> kept.keep(other, roster, greeting.getRosterSeal()));
                }
            }
        } catch (StatusRuntimeException e) {
            if (FailureCodec.fromStatus(other.getName(), e).reason() == FailureReason.NOT_ALLOWED) {
                askWhy(other, channel, self);
            }
            // gRPC's own backoff would hide a member's return for minutes.
            channel.resetConnectBackoff();
        }
    }

    private void askWhy(Member other, ManagedChannel channel, Member self) {
        var stub = EnrolmentServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
        try {
            if (stub.isRemoved(IsRemovedRequest.newBuilder()
                            .setCaSha256(MemberToken.sha256(self.getCa()))
                            .build())
                    .getRemoved()) {
                accusers.add(other.getNumber());
            } else {
                refusedNanos.put(other.getNumber(), clock.nanos());
                reminders.flatMap(kept -> kept.of(other)).ifPresent(stub::remind);
            }
        } catch (StatusRuntimeException _) {
            // The next poll asks again.
        }
    }

    /** Whether a member has said that this machine is removed. */
    boolean reportRemoval() {
        return removed;
    }

    /** Whether this machine's address has led to another machine with its folder. */
    boolean reportClone() {
        return cloned;
    }

    /** Returns nothing while the member is away. */
    Optional<Greeting> of(Member machine) {
        return Optional.ofNullable(heard.get(machine.getNumber()))
                .filter(last -> isRecent(last.nanos()))
                .map(Heard::greeting);
    }

    /** Whether a member runs, but does not know this machine. */
    boolean refuses(Member machine) {
        return Optional.ofNullable(refusedNanos.get(machine.getNumber()))
                .filter(this::isRecent)
                .isPresent();
    }

    private boolean isRecent(long nanos) {
        return clock.nanos() - nanos < SILENCE.toNanos();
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
