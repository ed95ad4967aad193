package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.morphogen.client.internal.view.Coordinators;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.DeleteRoundRequest;
import org.morphogen.protocol.v1.FinishRoundRequest;
import org.morphogen.protocol.v1.ListRoundsRequest;
import org.morphogen.protocol.v1.PublicationPart;
import org.morphogen.protocol.v1.PublicationRequest;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.protocol.v1.RoundServiceGrpc;
import org.morphogen.protocol.v1.RoundServiceGrpc.RoundServiceBlockingStub;
import org.morphogen.protocol.v1.StartRoundRequest;
import org.morphogen.protocol.v1.WatchRoundRequest;
import org.morphogen.round.RoundId;
import org.morphogen.transport.RoundToken;
import org.morphogen.transport.Upload;

/**
 * The rounds of one party. Each call goes to the party's coordinators in turn until the one that leads has answered; all can be
 * repeated. Thread-safe.
 *
 * @param token what the party's operator has given to those who take part
 * @param callTimeout how long a call may take
 */
public record PartyRounds(Coordinators coordinators, Optional<String> token, Duration callTimeout)
        implements RoundParty {
    private static final Duration SENDING = Duration.ofMinutes(5);

    @Override
    public int number() {
        return coordinators.party();
    }

    @Override
    public Round start(String name, RoundId id, RoundPlanMessage plan) {
        StartRoundRequest request = StartRoundRequest.newBuilder()
                .setName(name)
                .setId(ByteString.copyFrom(id.bytes()))
                .setPlan(plan)
                .build();
        return ask(callTimeout, rounds -> rounds.start(request));
    }

    @Override
    public Round publish(RoundId id, RoundUpload publication) {
        return coordinators.askAny(
                after(SENDING),
                (channel, deadline) -> Upload.send(
                        "Party " + coordinators.party(),
                        RoundServiceGrpc.newBlockingV2Stub(channel)
                                .withInterceptors(RoundToken.sending(token))
                                .withDeadline(deadline)
                                .publish(),
                        publication.parts(id)));
    }

    @Override
    public Round finish(RoundId id, List<String> without) {
        FinishRoundRequest request = FinishRoundRequest.newBuilder()
                .setId(ByteString.copyFrom(id.bytes()))
                .addAllWithout(without)
                .build();
        return ask(callTimeout, rounds -> rounds.finish(request));
    }

    @Override
    public void delete(RoundId id) {
        var ignored = ask(
                callTimeout,
                rounds -> rounds.delete(DeleteRoundRequest.newBuilder()
                        .setId(ByteString.copyFrom(id.bytes()))
                        .build()));
    }

    @Override
    public ByteString publication(RoundId id, ByteString sha256, long maxBytes) {
        PublicationRequest request = PublicationRequest.newBuilder()
                .setId(ByteString.copyFrom(id.bytes()))
                .setSha256(sha256)
                .build();
        return ask(SENDING, rounds -> {
            ByteString records = ByteString.EMPTY;
            for (Iterator<PublicationPart> parts = rounds.publication(request); parts.hasNext(); ) {
                records = records.concat(parts.next().getRecords());
                if (records.size() > maxBytes) {
                    throw FailureReason.PARTY_MISBEHAVES.because(
                            "Party " + number() + " sends more than the publication has.");
                }
            }
            return records;
        });
    }

    @Override
    public List<Round> all() {
        return ask(callTimeout, rounds -> {
            List<Round> all = new ArrayList<>();
            rounds.list(ListRoundsRequest.getDefaultInstance()).forEachRemaining(all::add);
            return all;
        });
    }

    @Override
    public Optional<Round> find(RoundId id) {
        return found(WatchRoundRequest.newBuilder()
                .setId(ByteString.copyFrom(id.bytes()))
                .build());
    }

    @Override
    public Optional<Round> named(String name) {
        return found(WatchRoundRequest.newBuilder().setName(name).build());
    }

    private Optional<Round> found(WatchRoundRequest request) {
        try {
            return Optional.of(watch(request, round -> true, callTimeout));
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.ROUND_UNKNOWN) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public Round await(RoundId id, Predicate<Round> wanted, Duration time) {
        return watch(
                WatchRoundRequest.newBuilder()
                        .setId(ByteString.copyFrom(id.bytes()))
                        .build(),
                wanted,
                time);
    }

    private Round watch(WatchRoundRequest request, Predicate<Round> wanted, Duration time) {
        return ask(time, rounds -> {
            // Leaving the context ends the call.
            Context.CancellableContext call = Context.current().withCancellation();
            Context before = call.attach();
            try {
                for (Iterator<Round> changes = rounds.watch(request); changes.hasNext(); ) {
                    Round round = changes.next();
                    if (wanted.test(round)) {
                        return round;
                    }
                }
                throw FailureReason.UNAVAILABLE.because("Party " + coordinators.party() + " ended a call early.");
            } finally {
                call.detach(before);
                call.cancel(null);
            }
        });
    }

    /** Asks whichever coordinator answers. */
    private <T> T ask(Duration time, Question<T> question) {
        return coordinators.askAny(
                after(time), (channel, deadline) -> question.ask(stub(channel).withDeadline(deadline)));
    }

    private RoundServiceBlockingStub stub(ManagedChannel channel) {
        return RoundServiceGrpc.newBlockingStub(channel).withInterceptors(RoundToken.sending(token));
    }

    private static Deadline after(Duration time) {
        return Deadline.after(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private interface Question<T> {
        T ask(RoundServiceBlockingStub rounds) throws StatusRuntimeException;
    }

    @Override
    public String toString() {
        return "PartyRounds[party " + coordinators.party() + "]";
    }
}
