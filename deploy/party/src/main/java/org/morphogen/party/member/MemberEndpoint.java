package org.morphogen.party.member;

import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.GreetRequest;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.MachinesRequest;
import org.morphogen.protocol.v1.MakeTokenRequest;
import org.morphogen.protocol.v1.MakeTokenResponse;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.MemberServiceGrpc;
import org.morphogen.protocol.v1.RefoundRequest;
import org.morphogen.protocol.v1.RefoundResponse;
import org.morphogen.protocol.v1.RemoveRequest;
import org.morphogen.protocol.v1.RemoveResponse;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.protocol.v1.SuspendRequest;
import org.morphogen.protocol.v1.VoidTokensRequest;
import org.morphogen.protocol.v1.VoidTokensResponse;

/** Answers the other members' greetings, and the administrators' commands about machines. */
final class MemberEndpoint extends MemberServiceGrpc.MemberServiceImplBase {

    private final LocalMember local;

    MemberEndpoint(LocalMember local) {
        this.local = local;
    }

    @Override
    public void greet(GreetRequest request, StreamObserver<Greeting> reply) {
        send(local.answer(request), reply);
    }

    @Override
    public void machines(MachinesRequest request, StreamObserver<MachineList> reply) {
        send(local.machines(), reply);
    }

    @Override
    public void makeToken(MakeTokenRequest request, StreamObserver<MakeTokenResponse> reply) {
        send(local.makeToken(), reply);
    }

    @Override
    public void voidTokens(VoidTokensRequest request, StreamObserver<VoidTokensResponse> reply) {
        var _ = local.update(roster -> roster.edit(RosterRecord.Builder::clearTokens));
        send(VoidTokensResponse.getDefaultInstance(), reply);
    }

    @Override
    public void suspend(SuspendRequest request, StreamObserver<RemoveResponse> reply) {
        Member machine = named(request.getMachine());
        if (!local.roster().has(machine) || (Roster.isLeaving(machine) && !request.getUndo())) {
            throw FailureReason.REQUEST_INVALID.because(machine.getName() + " has been removed, or is being removed.");
        }
        if (request.getUndo()) {
            if (local.observation().isAway(machine)) {
                throw FailureReason.REQUEST_INVALID.because(machine.getName() + " does not answer. Start it first.");
            }
            var _ = local.update(roster -> roster.inService(machine));
        } else if (!Roster.isSuspended(machine)) {
            new Removals(local.observation()).requireOthersPresent(List.of(machine), false);
            var _ = local.update(Removals.suspend(machine));
        }
        Member now = named(request.getMachine());
        String waiting = now.getState() == Member.State.SUSPENDING
                ? new Removals(local.observation()).obstacle(now).orElse("The members are taking it out of service.")
                : "";
        send(
                RemoveResponse.newBuilder()
                        .setNodeId(Roster.nodeId(machine))
                        .setWaiting(waiting)
                        .build(),
                reply);
    }

    @Override
    public void remove(RemoveRequest request, StreamObserver<RemoveResponse> reply) {
        Member machine = other(request.getMachine());
        List<Member> named = Stream.concat(
                        Stream.of(machine), request.getTogetherList().stream().map(this::other))
                .toList();
        RemoveResponse.Builder response = RemoveResponse.newBuilder().setNodeId(Roster.nodeId(machine));
        try {
            begin(named, request.getForce());
            response.setWaiting(
                    new Removals(local.observation()).progress(machine).orElse(""));
        } catch (MorphogenException e) {
            if (e.reason() != FailureReason.UNAVAILABLE) {
                throw e;
            }
            // An election follows the loss of a voter, which is just when operators remove it.
            response.setWaiting(
                    "The removal cannot begin until ZooKeeper has a quorum. If its machines are lost for good, press Ctrl-C and add --refound.");
        }
        if (local.roster().freedNames().contains(machine.getName())) {
            response.setFreedName(machine.getName());
        }
        send(response.build(), reply);
    }

    private void begin(List<Member> named, boolean force) {
        Observation party = local.observation();
        List<Member> staying = named.stream()
                .filter(machine -> party.roster().has(machine) && (force || !Roster.isLeaving(machine)))
                .toList();
        if (staying.isEmpty()) {
            return;
        }
        new Removals(party).requireOthersPresent(named, force);
        if (force) {
            local.change(Removals.force(staying));
        } else {
            local.ensemble().confirm();
            var _ = local.update(Removals.begin(staying));
        }
    }

    @Override
    public void refound(RefoundRequest request, StreamObserver<RefoundResponse> reply) {
        List<Member> lost = request.getLostList().stream().map(this::other).toList();
        Observation party = local.observation();
        if (lost.isEmpty() || lost.stream().anyMatch(party.roster()::has)) {
            if (party.greetings().values().stream().anyMatch(Greeting::getHasQuorum)) {
                throw FailureReason.REQUEST_INVALID.because("ZooKeeper has a quorum. Leave out --refound.");
            }
            lost.stream().filter(machine -> !party.isAway(machine)).findFirst().ifPresent(machine -> {
                throw FailureReason.REQUEST_INVALID.because(
                        machine.getName() + " answers, so it is not lost. Stop it first, or leave it out.");
            });
            new Removals(party).requireOthersPresent(lost, true);
            local.change(Removals.force(lost));
        }
        send(RefoundResponse.getDefaultInstance(), reply);
    }

    private Member named(String name) {
        if (!local.roster().has(local.self())) {
            throw MemberEntry.removal();
        }
        return local.roster()
                .named(name)
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because(
                        "The party has no such machine. 'morphogen admin machines' lists them."));
    }

    private Member other(String name) {
        Member machine = named(name);
        if (machine.getNumber() == local.self().getNumber()) {
            throw FailureReason.REQUEST_INVALID.because(
                    machine.getName() + " is this machine. Run the command on one that stays.");
        }
        return machine;
    }

    private static <T> void send(T answer, StreamObserver<T> reply) {
        reply.onNext(answer);
        reply.onCompleted();
    }
}
