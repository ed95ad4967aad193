package org.morphogen.coordinator.feed.probe;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.accesslist.AccessListReader;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.BlockHeaderReader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.live.EthereumBlockReader;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.coordinator.feed.trace.BlockTrace;
import org.morphogen.coordinator.feed.trace.BlockTracing;
import org.morphogen.coordinator.feed.trace.CreationTracer;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.EthereumNodeUrl;
import org.morphogen.transport.http.PrintableText;

/** Checks whether an execution client can feed a party. Changes nothing there. Not thread-safe. */
public final class ExecutionClientProbe implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Answers are small, except for a trace without code. */
    private static final FeedLimits LIMITS =
            new FeedLimits(Duration.ofSeconds(30), Duration.ofSeconds(1), 64L << 20, 1);

    /** An export and a build take hours: a day of blocks leaves room. */
    private static final long WANTED_BLOCKS = 7_200;

    private static final Map<Long, String> CHAINS = Map.of(1L, "mainnet", 11_155_111L, "Sepolia", 560_048L, "Hoodi");
    private static final String DEBUG_ADVICE = "Start geth or reth with --http.api eth,debug,web3.";

    private final EthereumNodeConnection node;
    private final EthereumBlockReader blocks;
    private final AccessListReader lists;
    private final boolean accessLists;

    /** @param accessLists whether the party reads access lists, where blocks have them */
    public ExecutionClientProbe(URI url, boolean accessLists) {
        this.node = new EthereumNodeConnection(EthereumNodeUrl.of(url), LIMITS);
        this.blocks = new EthereumBlockReader(node, accessLists);
        this.lists = new AccessListReader(node);
        this.accessLists = accessLists;
    }

    /** Tries all calls that a party needs; takes up to a hundred requests. */
    public ExecutionClientReport report() throws InterruptedException {
        return report(true);
    }

    /** Does the same, and warns of what an export lacks only if one is planned. */
    public ExecutionClientReport report(boolean forExport) throws InterruptedException {
        Findings found = new Findings(forExport);
        try {
            found.all();
            return found.report(true);
        } catch (MorphogenException e) {
            found.lacks.add(String.valueOf(e.getMessage()));
            return found.report(!found.facts.isEmpty()
                    || e.getCause() == null
                    || e.getCause() instanceof InvalidJsonException
                    || e.getCause() instanceof JacksonException);
        }
    }

    /** Fails with UNAVAILABLE. */
    public boolean isSyncing() throws InterruptedException {
        return call("eth_syncing").filter(JsonNode::isObject).isPresent();
    }

    /** Fails with UNAVAILABLE. */
    public long newestBlock() throws InterruptedException {
        return newest().block().number();
    }

    /** Returns the next fork; empty if the client announces none. Fails with UNAVAILABLE. */
    public Optional<AnnouncedFork> nextFork() throws InterruptedException {
        return call("eth_config").flatMap(AnnouncedFork::of);
    }

    /** Whether the client's newest block is one of Amsterdam or a later fork. Fails with UNAVAILABLE. */
    public boolean isAmsterdam() throws InterruptedException {
        return blocks.newest().flatMap(BlockHeader::accessListHash).isPresent();
    }

    /** Returns what the client tells of its chain. Fails with UNAVAILABLE. */
    public ChainFacts chainFacts() throws InterruptedException {
        return ChainFacts.of(node, call("eth_config"));
    }

    /** Returns the id of the client's chain; empty if it tells none. Fails with UNAVAILABLE. */
    public Optional<Long> chainId() throws InterruptedException {
        String told = call("eth_chainId").map(JsonNode::asText).orElse("");
        try {
            return Optional.of(JsonHex.number("chainId", told)).filter(id -> id > 0);
        } catch (InvalidJsonException e) {
            return Optional.empty();
        }
    }

    /** Checks whether the client supplies blocks and receipts. Fails with UNAVAILABLE. */
    public BlockSupply blockSupply() throws InterruptedException {
        return BlockSupply.of(node, newest());
    }

    /** Returns the client's address, without the parts that may be secret. */
    public String address() {
        return node.toString();
    }

    private BlockHeader newest() throws InterruptedException {
        return blocks.newest().orElseThrow(() -> node.unavailable("has no blocks", "Let it sync.", null));
    }

    private Optional<JsonNode> call(String method) throws InterruptedException {
        return node.ask(RpcCall.of(method), ExecutionClientProbe::tree).result();
    }

    private static JsonNode tree(JsonParser parser) throws IOException {
        return Optional.<JsonNode>ofNullable(JSON.readTree(parser)).orElse(JSON.nullNode());
    }

    private static boolean skip(JsonParser parser) throws IOException {
        boolean given = parser.currentToken() != JsonToken.VALUE_NULL;
        parser.skipChildren();
        return given;
    }

    @Override
    public void close() {
        node.close();
    }

    private interface BlockTest {
        boolean holds(BlockHeader header) throws InterruptedException;
    }

    /** What one trial finds. */
    private final class Findings {
        private final SequencedMap<String, String> facts = new LinkedHashMap<>();
        private final List<String> warnings = new ArrayList<>();
        private final List<String> lacks = new ArrayList<>();
        private final boolean forExport;
        private long fedBlocks = Long.MAX_VALUE;

        Findings(boolean forExport) {
            this.forExport = forExport;
        }

        ExecutionClientReport report(boolean answered) {
            return new ExecutionClientReport(node.toString(), facts, warnings, lacks, answered, fedBlocks);
        }

        void all() throws InterruptedException {
            facts.put(
                    "client",
                    call("web3_clientVersion")
                            .map(name -> PrintableText.of(name.asText()))
                            .orElse("not reported; add web3 to --http.api"));
            Optional<JsonNode> chain = call("eth_chainId");
            if (chain.isEmpty()) {
                lacks.add("It does not serve eth_chainId. " + DEBUG_ADVICE);
                return;
            }
            facts.put("chain", chain(chain.get().asText()));
            BlockHeader head = newest();
            facts.put("newest block", Long.toString(head.block().number()));
            if (isSyncing()) {
                warnings.add("It is still syncing or indexing. Its state is complete once eth_syncing returns false.");
            }
            batches();
            feeds(head);
            supplies(head);
            Optional<AnnouncedFork> fork = nextFork();
            facts.put(
                    "next fork",
                    fork.map(next -> next.time() + (next.known() ? ", known to this release" : ", unknown"))
                            .orElse("none announced"));
            fork.filter(next -> !next.known())
                    .ifPresent(next -> warnings.add(next.warning() + " Upgrade Morphogen before then."));
        }

        private static String chain(String id) {
            try {
                long number = JsonHex.number("chainId", id);
                return number + (CHAINS.containsKey(number) ? " (" + CHAINS.get(number) + ")" : "");
            } catch (InvalidJsonException e) {
                return PrintableText.of(id);
            }
        }

        private void batches() throws InterruptedException {
            List<RpcCall> calls = Collections.nCopies(RpcCall.MAX_BATCH_CALLS, RpcCall.of("eth_chainId"));
            boolean served;
            try {
                served = node.ask(calls, ExecutionClientProbe::skip).stream()
                        .allMatch(answer -> answer.result().isPresent());
            } catch (MorphogenException e) {
                // geth refuses a batch by answering its first call alone.
                served = false;
            }
            if (!served) {
                lacks.add("It refuses batches of %1$d calls. Start geth with --rpc.batch-request-limit %1$d or more."
                        .formatted(calls.size()));
            }
        }

        /** A party works without these, so nothing here counts as a lack. */
        private void supplies(BlockHeader head) throws InterruptedException {
            BlockSupply supply = BlockSupply.of(node, head);
            boolean hasAll = supply.level() == BlockSupply.Level.ALL;
            facts.put("raw blocks", hasAll ? "yes, with receipts" : supply.hasNewest() ? "only the newest" : "no");
            if (!hasAll) {
                warnings.add(supply.description() + " " + supply.advice());
            }
        }

        private void feeds(BlockHeader head) throws InterruptedException {
            Optional<String> noList = accessListProblem(head);
            Optional<String> noTrace = traceProblem(head);
            boolean byLists = accessLists && head.accessListHash().isPresent();
            if (!byLists || noList.isPresent()) {
                noList.ifPresent((noTrace.isPresent() ? lacks : warnings)::add);
                noTrace.ifPresent(lacks::add);
                if (noTrace.isEmpty()) {
                    reach(
                            head,
                            Math.min(head.block().number(), oldest(head, this::hasState)),
                            "Start geth with --gcmode archive");
                }
                return;
            }
            noTrace.ifPresent(
                    why -> warnings.add(why + " Without traces, a block whose list is missing stalls the head."));
            long listed = oldest(
                    head,
                    header -> header.accessListHash().isPresent()
                            && lists.fetch(header) instanceof AccessListReader.Outcome.Found);
            long base = noTrace.isEmpty() ? Math.min(listed - 1, oldest(head, this::hasState)) : listed - 1;
            reach(
                    head,
                    Math.max(0, base),
                    "geth has access lists only for blocks that it executed itself: let it run longer, or start it"
                            + " with --gcmode archive");
        }

        private Optional<String> accessListProblem(BlockHeader head) throws InterruptedException {
            if (!accessLists || head.accessListHash().isEmpty() || head.block().number() == 0) {
                facts.put(
                        "access lists",
                        !accessLists
                                ? "turned off by accessLists"
                                : head.accessListHash().isEmpty()
                                        ? "none before Amsterdam"
                                        : "not tried: there is no block yet");
                return Optional.empty();
            }
            return switch (lists.fetch(head)) {
                case AccessListReader.Outcome.Found found -> {
                    facts.put("access lists", "by " + found.method());
                    yield Optional.empty();
                }
                case AccessListReader.Outcome.Missing(String what) -> {
                    facts.put("access lists", "no");
                    yield Optional.of("It " + what);
                }
            };
        }

        private Optional<String> traceProblem(BlockHeader head) throws InterruptedException {
            BlockTracing tracing = new BlockTracing(node);
            RpcAnswer<BlockTrace> trace = tracing.trace(List.of(head), RpcCall.diffTracer(false), BlockTrace::read)
                    .getFirst();
            facts.put("traces", "no");
            if (trace.isMethodUnknown()) {
                return Optional.of(
                        "It serves neither debug_traceBlockByHash nor debug_traceBlockByNumber. " + DEBUG_ADVICE);
            }
            // No client traces a genesis block.
            if (trace instanceof RpcAnswer.Refusal<BlockTrace> refusal
                    && head.block().number() > 0) {
                return Optional.of("It refuses to trace its newest block, with " + refusal.explained()
                        + ". It needs the prestate tracer with diff mode.");
            }
            if (!hasState(head)) {
                return Optional.of("It does not serve state by block hash (EIP-1898), which traces need. Upgrade it.");
            }
            facts.put("traces", tracing.isByHash() ? "by debug_traceBlockByHash" : "by debug_traceBlockByNumber");
            facts.put(
                    "repairs",
                    new CreationTracer(node, tracing).runsScripts()
                            ? "by a tracer script"
                            : "by callTracer only, which a valid block can overload");
            return Optional.empty();
        }

        private boolean hasState(BlockHeader header) throws InterruptedException {
            SlotKey any = new SlotKey(AccountAddress.of(new byte[AccountAddress.LENGTH]), Bytes32.ZERO);
            return node.ask(RpcCall.storage(header, any), ExecutionClientProbe::skip)
                    .result()
                    .orElse(false);
        }

        private void reach(BlockHeader head, long base, String remedy) {
            long back = head.block().number() - base;
            fedBlocks = base > 0 ? back : Long.MAX_VALUE;
            facts.put("feeds", "a snapshot of block " + base + " or later (" + back + " blocks back)");
            if (forExport && base > 0 && back < WANTED_BLOCKS) {
                warnings.add("It can feed only the last " + back
                        + " blocks, too few to catch up after an export and a build. " + remedy + ".");
            }
        }

        /**
         * Returns the oldest block from which a test holds up to the head, by bisection; one past the head if there is
         * none.
         */
        private long oldest(BlockHeader head, BlockTest test) throws InterruptedException {
            long holds = head.block().number() + 1;
            long fails = -1;
            // Steps back from the head first: clients keep the state of a few old blocks too.
            for (long step = 1; holds - fails > 1; step *= 2) {
                long number = fails < 0 ? Math.max(0, holds - step) : (holds + fails) / 2;
                @Nullable BlockHeader header = header(number);
                if (header != null && test.holds(header)) {
                    holds = number;
                } else {
                    fails = number;
                }
            }
            return holds;
        }

        private @Nullable BlockHeader header(long number) throws InterruptedException {
            return node.ask(RpcCall.header(number), BlockHeaderReader::ofNode)
                    .result()
                    .flatMap(Function.identity())
                    .orElse(null);
        }
    }
}
