package org.morphogen.client.consensus;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.morphogen.hash.Bytes32;

/**
 * Verifies light-client updates, and keeps what they prove. It follows light-client/sync-protocol.md of the consensus
 * specification, but every update needs two thirds of its committee, and none is forced. Not thread-safe.
 */
final class LightClientStore {
    private static final int MAX_HEADS = 32;
    private static final int MAX_COMMITTEES = 3;
    /** Allows for a clock that is a little behind. */
    static final int MAX_SLOTS_AHEAD = 1;

    private final BeaconChain chain;
    private final NavigableMap<Long, SyncCommittee> committees = new TreeMap<>();
    /** Attested headers by ascending slot. The parties may not have the newest one's block yet. */
    private final List<BeaconHeader> heads = new ArrayList<>();

    private BeaconHeader finalized;

    LightClientStore(BeaconChain chain, Bytes32 checkpoint, Message bootstrap, long currentSlot) throws SyncException {
        this(chain, Bootstrap.verify(bootstrap, checkpoint, chain));
        requireBegun(finalized.slot(), currentSlot);
    }

    LightClientStore(BeaconChain chain, Bootstrap verified) {
        this.chain = chain;
        this.finalized = verified.header();
        committees.put(chain.periodOf(finalized.slot()), verified.committee());
        heads.add(finalized);
    }

    /** Takes an update, a finality update or an optimistic update. Nothing changes unless all of it is right. */
    void accept(Message update, long currentSlot) throws SyncException {
        BeaconHeader attested = BeaconHeader.read(update.field("attested_header"), chain);
        long signatureSlot = update.field("signature_slot").slot();
        require(signatureSlot > attested.slot(), "a signature that precedes its block");
        require(!attested.executionHash().equals(Bytes32.ZERO), "no execution block");
        requireBegun(signatureSlot, currentSlot);
        Optional<BeaconHeader> newlyFinalized = finalizedIn(update, attested);
        Optional<SyncCommittee> next = nextCommitteeIn(update, attested);
        requireSigned(update, attested, signatureSlot);

        // Otherwise a committee could name itself, by signing a made-up block of the period before.
        if (next.isPresent() && chain.periodOf(attested.slot()) == chain.periodOf(signatureSlot)) {
            addCommittee(chain.periodOf(attested.slot()) + 1, next.get());
        }
        finalized = newlyFinalized.filter(one -> one.slot() > finalized.slot()).orElse(finalized);
        if (attested.slot() > newest().slot()) {
            addHead(attested);
        }
    }

    private Optional<BeaconHeader> finalizedIn(Message update, BeaconHeader attested) throws SyncException {
        Message branch = update.field("finality_branch");
        Message header = update.field("finalized_header");
        // The state names the genesis block by a root of zero.
        if (isAbsent(branch) || header.field("beacon").field("slot").slot() == 0) {
            return Optional.empty();
        }
        BeaconHeader found = BeaconHeader.read(header, chain);
        require(found.slot() <= attested.slot(), "a finalized block after its attested one");
        branch.requireProves(found.root(), chain.forkAt(attested.slot()).finalizedRootIndex, attested.stateRoot());
        return Optional.of(found);
    }

    private Optional<SyncCommittee> nextCommitteeIn(Message update, BeaconHeader attested) throws SyncException {
        Message branch = update.field("next_sync_committee_branch");
        if (isAbsent(branch)) {
            return Optional.empty();
        }
        SyncCommittee next = new SyncCommittee(update.field("next_sync_committee"), chain.seats());
        branch.requireProves(next.root(), chain.forkAt(attested.slot()).nextCommitteeIndex, attested.stateRoot());
        return Optional.of(next);
    }

    private static boolean isAbsent(Message branch) throws SyncException {
        return !branch.isPresent() || Ssz.isZero(branch.branch());
    }

    private void requireSigned(Message update, BeaconHeader attested, long signatureSlot) throws SyncException {
        require(hasSupermajority(update), "under two thirds of the sync committee's signatures");
        SyncCommittee committee = committees.get(chain.periodOf(signatureSlot));
        if (committee == null) {
            throw new SyncException(
                    SyncException.Kind.INVALID_UPDATE,
                    SyncException.SERVER + " has not supplied the sync committee of period "
                            + chain.periodOf(signatureSlot)
                            + ". It may lack older updates: use another one, or a newer --checkpoint.");
        }
        byte[] signature =
                update.field("sync_aggregate").field("sync_committee_signature").bytes(SyncCommittee.SIGNATURE_BYTES);
        Bytes32 signingRoot = Ssz.hash(attested.root(), chain.domainAt(signatureSlot - 1));
        require(committee.hasSigned(signers(update), signingRoot, signature), "a wrong signature");
    }

    /** Returns whether an update claims two thirds of the committee's signatures. */
    boolean hasSupermajority(Message update) throws SyncException {
        return 3 * signers(update).cardinality() >= 2 * chain.seats();
    }

    private BitSet signers(Message update) throws SyncException {
        return BitSet.valueOf(
                update.field("sync_aggregate").field("sync_committee_bits").bytes(chain.seats() / Byte.SIZE));
    }

    private void addCommittee(long period, SyncCommittee committee) throws SyncException {
        if (!committees.computeIfAbsent(period, any -> committee).root().equals(committee.root())) {
            throw new SyncException(
                    SyncException.Kind.CONFLICTING_COMMITTEES,
                    "Two different sync committees were signed for period " + period
                            + ", so the light client has stopped. Start it again with a new checkpoint."
                            + SyncException.CHECKPOINT_ADVICE);
        }
        if (committees.size() > MAX_COMMITTEES) {
            committees.pollFirstEntry();
        }
    }

    private void addHead(BeaconHeader head) {
        int parent = heads.stream().map(BeaconHeader::root).toList().indexOf(head.parentRoot());
        if (parent >= 0) {
            // A reorg has orphaned these.
            heads.subList(parent + 1, heads.size()).clear();
        }
        heads.add(head);
        if (heads.size() > MAX_HEADS) {
            heads.removeFirst();
        }
    }

    private void requireBegun(long slot, long currentSlot) throws SyncException {
        if (slot > currentSlot + MAX_SLOTS_AHEAD) {
            throw new SyncException(
                    SyncException.Kind.FUTURE_SLOT,
                    SyncException.SERVER + " has sent slot " + slot + ", but by this machine's clock it is slot "
                            + currentSlot + " on " + chain.name()
                            + ". Correct the clock; if it is right, use another consensus client.");
        }
    }

    private static void require(boolean holds, String otherwise) throws SyncException {
        if (!holds) {
            throw SyncException.invalid(otherwise);
        }
    }

    BeaconHeader newest() {
        return heads.getLast();
    }

    /** Returns the last attested headers, newest first. */
    List<BeaconHeader> heads() {
        return List.copyOf(heads.reversed());
    }

    BeaconHeader finalized() {
        return finalized;
    }

    /** Returns what a later start needs; empty if finality lags so far that its committee is no longer kept. */
    Optional<Bootstrap> bootstrap() {
        return Optional.ofNullable(committees.get(chain.periodOf(finalized.slot())))
                .map(committee -> new Bootstrap(finalized, committee));
    }

    /** Returns the newest period whose committee is known. */
    long lastPeriod() {
        return committees.lastKey();
    }
}
