package org.morphogen.coordinator.feed.trace;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns what blocks changed from traces. The prestate tracer's diff mode infers changes from opcodes and misses some, so a
 * trace can be repaired: further traces name all that the block can have changed, and the client is asked for those values.
 * Every failure has the reason UNAVAILABLE. Not thread-safe.
 */
public final class TraceReader {
    private static final Logger LOG = LoggerFactory.getLogger(TraceReader.class);

    /**
     * Up to this much gas, a trace includes code, which spares further calls. A diff repeats the code of each changed
     * contract, so a full block can have gigabytes of it.
     */
    private static final long MAX_GAS_WITH_CODE = 1_000_000;

    private final EthereumNodeConnection node;
    private final BlockTracing tracing;
    private final EthereumStateReader state;
    private final CreationTracer creations;

    /** Whether the client was seen to tell the hashes of code in a trace without code, as geth does and reth does not. */
    private boolean tellsCodeHashes;

    private boolean warned;

    public TraceReader(EthereumNodeConnection node) {
        this.node = node;
        this.tracing = new BlockTracing(node);
        this.state = new EthereumStateReader(node);
        this.creations = new CreationTracer(node, tracing);
    }

    /** Whether changes are always those of the block that was asked for, even after a reorg. */
    public boolean isByHash() {
        return tracing.isByHash();
    }

    /** Passes on what these blocks changed, in their order, until one fails. */
    public void read(List<BlockHeader> headers, ChangeScope scope, List<BlockChanges> into)
            throws InterruptedException {
        boolean withCode = headers.stream().allMatch(TraceReader::isSmall);
        List<RpcAnswer<BlockTrace>> traces = tracing.trace(headers, RpcCall.diffTracer(withCode), BlockTrace::read);
        for (int i = 0; i < headers.size(); i++) {
            BlockHeader header = headers.get(i);
            BlockTrace trace = result(header, traces.get(i));
            boolean unchecked =
                    scope != ChangeScope.CHECKED_STATE && !header.transactions().isEmpty();
            Optional<Set<AccountAddress>> created = unchecked ? created(header) : Optional.of(Set.of());
            boolean incomplete = created.isEmpty() || hidesAnAccount(header, trace.diffs(), created.get());
            into.add(
                    incomplete
                            ? repaired(header, trace, created.orElse(Set.of()), scope)
                            : merged(header, trace, unknown(trace.diffs(), withCode), scope));
        }
    }

    /**
     * Returns what a block changed, without trusting any value of a trace. Takes some calls for each touched account.
     */
    public BlockChanges repaired(BlockHeader header, ChangeScope scope) throws InterruptedException {
        BlockTrace trace = result(
                header,
                tracing.trace(List.of(header), RpcCall.diffTracer(false), BlockTrace::read)
                        .getFirst());
        return repaired(header, trace, created(header).orElse(Set.of()), scope);
    }

    private static boolean isSmall(BlockHeader header) {
        return header.gasUsed() <= MAX_GAS_WITH_CODE;
    }

    /** Returns the accounts whose values or new code the diffs do not tell. */
    private Set<AccountAddress> unknown(BlockDiffs diffs, boolean withCode) {
        Set<AccountAddress> unknown = new TreeSet<>(diffs.unknownAccounts());
        if (!withCode) {
            tellsCodeHashes |= diffs.tellsCode();
            unknown.addAll(tellsCodeHashes ? diffs.accountsWithUntoldCode() : diffs.accounts());
        }
        return unknown;
    }

    private BlockChanges merged(BlockHeader header, BlockTrace trace, Set<AccountAddress> unknown, ChangeScope scope)
            throws InterruptedException {
        BlockDiffs diffs = trace.diffs();
        return changes(header, trace, state.after(header, unknown, diffs::mayHaveNewCode, diffs.unknownSlots(), scope));
    }

    /** Whether one of the created accounts exists after the block, although the diffs do not show its creation. */
    private boolean hidesAnAccount(BlockHeader header, BlockDiffs diffs, Set<AccountAddress> created)
            throws InterruptedException {
        Set<AccountAddress> unseen = Sets.filter(created, address -> !diffs.showsCreationOf(address));
        return !state.changed(header, Maps.asMap(unseen, _ -> AccountValue.NONE))
                .isEmpty();
    }

    private Optional<Set<AccountAddress>> created(BlockHeader header) throws InterruptedException {
        Optional<Set<AccountAddress>> created = creations.created(header);
        if (created.isEmpty() && !warned) {
            LOG.warn(
                    "Execution client {} cannot trace contract creations in block {} with either a script or"
                            + " callTracer. The block is repaired without them, which may miss an account.",
                    node,
                    header.block().number());
        }
        warned = created.isEmpty();
        return created;
    }

    private BlockChanges repaired(BlockHeader header, BlockTrace trace, Set<AccountAddress> created, ChangeScope scope)
            throws InterruptedException {
        BlockDiffs diffs = trace.diffs();
        TouchedState touched = result(
                header,
                tracing.trace(List.of(header), RpcCall.TOUCH_TRACER, TouchedState::read)
                        .getFirst());
        Set<AccountAddress> hidden = new HashSet<>(created);
        hidden.addAll(new AuthorityReader(node).authorities(header));

        Set<AccountAddress> accounts = new TreeSet<>(hidden);
        accounts.addAll(diffs.accounts());
        accounts.addAll(
                state.changed(header, Maps.filterKeys(touched.accounts(), address -> !accounts.contains(address))));
        Set<SlotKey> slots = new TreeSet<>(diffs.slots());
        if (scope != ChangeScope.ACCOUNTS) {
            slots.addAll(state.changedSlots(header, Maps.filterKeys(touched.words(), slot -> !slots.contains(slot))));
        }
        BiPredicate<AccountAddress, AccountValue> newCode = (address, value) -> hidden.contains(address)
                || value.nonce()
                        != touched.accounts().getOrDefault(address, value).nonce()
                || diffs.mayHaveNewCode(address, value);
        return changes(header, trace, state.after(header, accounts, newCode, slots, scope));
    }

    private BlockChanges changes(BlockHeader header, BlockTrace trace, StateOverrides known) {
        try {
            return trace.changes(header, known);
        } catch (InvalidJsonException e) {
            throw node.unavailable("sent an unusable reply: " + e.getMessage(), e);
        }
    }

    private <T> T result(BlockHeader header, RpcAnswer<T> answer) {
        return switch (answer) {
            case RpcAnswer.Result<T>(T value) -> value;
            case RpcAnswer.Refusal<T> refusal -> {
                String did = "refused the trace of block " + header.block().number() + " with " + refusal.explained();
                throw refusal.isMethodUnknown()
                        ? node.unavailable(did, null)
                        : node.unavailable(did, EthereumStateReader.OLD_STATE_ADVICE, null);
            }
        };
    }
}
