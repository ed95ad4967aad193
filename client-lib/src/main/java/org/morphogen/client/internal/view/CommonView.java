package org.morphogen.client.internal.view;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.StatedChain;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * What both parties serve according to their cluster views, and the generations on which they agree. Immutable: a
 * lookup uses the same object to its end.
 *
 * @param parties cluster views of party 0 and party 1
 * @param agreement generation of each party that clients query
 * @param snapshot snapshot with which both generations began
 */
public record CommonView(List<PartyView> parties, AgreedGenerations agreement, PublishedSnapshot snapshot) {
    /** The most that parties can make a client fetch for one code (EIP-7954). */
    private static final int MAX_STATED_CODE_BYTES = 65_536;

    public CommonView {
        parties = List.copyOf(parties);
        for (int party = 0; party < parties.size(); party++) {
            ShardCoverageCheck.require(party, agreement.served(party), snapshot.manifest());
        }
    }

    /** Returns the state that lookups use unless a block is chosen: the newest that both parties can answer. */
    public StateVersion asOf() {
        return asOf(BlockChoice.LATEST);
    }

    /** Returns the state that lookups of the chosen block use; fails like {@link #epoch}. */
    public StateVersion asOf(BlockChoice choice) {
        Epoch epoch = epoch(choice);
        return new StateVersion(snapshot.digest(), epoch.number(), epoch.block());
    }

    /**
     * Returns the epoch that requests must name to read the state after the chosen block.
     *
     * @throws org.morphogen.failure.MorphogenException EPOCH_OUTSIDE_WINDOW if the block cannot be looked up; the facts
     *     name the first and the last block that can. PARTIES_DISAGREE if the parties have different states of the
     *     block
     */
    public Epoch epoch(BlockChoice choice) {
        return CommonEpochs.of(served(0), served(1)).chosen(choice);
    }

    /** Returns the epoch of a state that {@link #asOf} has returned. */
    public Epoch epoch(StateVersion state) {
        return served(0).window().numbered(state.epoch()).orElseThrow();
    }

    /** Returns the blocks that both parties answer for, oldest first. */
    public List<BlockInfo> blocks() {
        return CommonEpochs.of(served(0), served(1)).all().stream()
                .map(Epoch::block)
                .toList();
    }

    public boolean isPastAmsterdam() {
        return parties.stream().allMatch(PartyView::isPastAmsterdam);
    }

    /** Returns what counts of the two parties' statements about the chain. */
    public StatedChain chain() {
        return parties.getFirst().chain().and(parties.getLast().chain());
    }

    /** Returns the chain id if both parties state it. */
    public OptionalLong chainId() {
        OptionalLong stated = parties.getFirst().chainId();
        return stated.equals(parties.getLast().chainId()) ? stated : OptionalLong.empty();
    }

    /** Returns the digest that party 0 states for a block's change list, and the one that party 1 does. */
    public List<Optional<Bytes32>> changeListDigests(BlockInfo block) {
        return IntStream.range(0, parties.size())
                .mapToObj(
                        party -> Optional.ofNullable(served(party).changeLists().get(block.hash())))
                .toList();
    }

    /** Returns the length of the longest code if both parties state the same, else 0. */
    public int maxCodeBytes() {
        int stated = parties.getFirst().maxCodeBytes();
        return stated == parties.getLast().maxCodeBytes() && stated >= 0 && stated <= MAX_STATED_CODE_BYTES
                ? stated
                : 0;
    }

    /**
     * Returns the heads of party 0 and party 1. They may be newer than {@link #asOf()}, the newest state that both can
     * answer.
     */
    public List<PartyHead> heads() {
        return IntStream.range(0, parties.size())
                .mapToObj(party -> new PartyHead(
                        party,
                        served(party).head(),
                        served(party).headSince(),
                        served(party).stalled()))
                .toList();
    }

    /**
     * Returns the generation of this party that clients query: the one it serves, or an earlier one while the other
     * party does not have the newer snapshot yet.
     */
    public GenerationView served(int party) {
        return agreement.served(party);
    }
}
