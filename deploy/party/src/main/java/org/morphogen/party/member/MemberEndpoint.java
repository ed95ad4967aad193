package org.morphogen.party.member;

import io.grpc.stub.StreamObserver;
import java.util.List;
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

/** Answers the other members' greetings, and the administrators' commands about machines. */
final class MemberEndpoint extends MemberServiceGrpc.MemberServiceImplBase {

    private final LocalMember local;

    MemberEndpoint(LocalMember local) {
        this.local = local;
    }

    @Override
    public void greet(GreetRequest request, StreamObserver<Greeting> reply) {
        Roster roster = local.roster();
        Greeting.Builder greeting = local.greeting().toBuilder();
        if (roster.isNewerThan(request.getEnsemble(), request.getVersion())) {
            greeting.setRoster(roster.record());
        }
        send(greeting.build(), reply);
    }

    @Override
    public void machines(MachinesRequest request, StreamObserver<MachineList> reply) {
        send(new MachineReport(local.observation()).list(), reply);
    }

    @Override
    public void makeToken(MakeTokenRequest request, StreamObserver<MakeTokenResponse> reply) {
        send(local.makeToken(), reply);
    }

    @Override
    public void remove(RemoveRequest request, StreamObserver<RemoveResponse> reply) {
        Member machine = other(request.getMachine());
        boolean hasBegun = !local.roster().has(machine)
                || (Roster.isLeaving(machine) && (!request.getForce() || machine.getState() == Member.State.ABANDONED));
        RemoveResponse.Builder response = RemoveResponse.newBuilder().setNodeId(Roster.nodeId(machine));
        try {
            if (!hasBegun) {
                var _ = local.update(Removals.begin(machine, request.getForce()));
            }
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
        send(response.build(), reply);
    }

    @Override
    public void refound(RefoundRequest request, StreamObserver<RefoundResponse> reply) {
        List<Member> lost = request.getLostList().stream().map(this::other).toList();
        Observation party = local.observation();
        boolean isRepeated = !lost.isEmpty()
                && lost.stream().noneMatch(party.roster()::has)
                && party.layout().isPresent();
        if (!isRepeated) {
            requireNoOtherQuorum(party, lost);
            local.refound(lost);
        }
        send(RefoundResponse.getDefaultInstance(), reply);
    }

    /** A machine that is away and not removed could come back, and form the old quorum. */
    private void requireNoOtherQuorum(Observation party, List<Member> lost) {
        if (party.greetings().values().stream().anyMatch(Greeting::getHasQuorum)) {
            throw FailureReason.REQUEST_INVALID.because("ZooKeeper has a quorum. Leave out --refound.");
        }
        for (Member machine : party.roster().members()) {
            boolean isNamed = lost.stream().anyMatch(named -> named.getNumber() == machine.getNumber());
            if (party.isAway(machine) != isNamed) {
                throw FailureReason.REQUEST_INVALID.because(machine.getName()
                        + (isNamed
                                ? " answers, so it is not lost. Stop it first, or leave it out."
                                : " does not answer either. Start it, or name it too."));
            }
        }
    }

    private Member other(String name) {
        Member machine = local.roster()
                .named(name)
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because(
                        "The party has no such machine. 'morphogen admin machines' lists them."));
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
