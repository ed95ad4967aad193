package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigInteger;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.internal.state.PagePool;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.PlainReader;
import org.morphogen.client.proof.ProofRoot;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.StatedChain;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveOptions;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.state.Leaf;
import org.morphogen.gateway.state.Value;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.proof.ProofVerifier;

/** Two parties that behave as a story says, and note what they see. Thread-safe. */
final class StoryParties implements Parties {
    private static final int WINDOW = 64;

    final List<Wave> sent = new CopyOnWriteArrayList<>();
    /** Every request that they have received, with its time. */
    final List<String> transcript = new CopyOnWriteArrayList<>();
    /** Each wave's shape and block. */
    final List<String> waves = new CopyOnWriteArrayList<>();
    /** When each wave came, in milliseconds. */
    final List<Long> times = new CopyOnWriteArrayList<>();
    /** Holds the waves that hang. */
    final Semaphore hanging = new Semaphore(0, true);

    int maxInFlight;
    /** The blocks whose lists were fetched. */
    final List<String> lists = new CopyOnWriteArrayList<>();

    /** The blocks of each request for blocks, and the headers of each request for more than one ancestor. */
    final List<String> fetched = new CopyOnWriteArrayList<>();

    /** What was read in the clear. */
    final List<String> clear = new CopyOnWriteArrayList<>();

    /** Whether they serve blocks and change lists. */
    volatile boolean serve;
    /** Whether accounts without code are absent. Otherwise all have storage, so that no contract can be created. */
    volatile boolean hasOnlyContracts;

    volatile Optional<StatedChain.Fork> fork = Optional.empty();

    volatile JsonNode behaviour = MissingNode.getInstance();
    /** What happens during each wave, and during plain reads. */
    volatile JsonNode events = MissingNode.getInstance();

    private final StoryChain chain;
    private final InstantSource clock;
    private final Consumer<JsonNode> play;

    StoryParties(StoryChain chain, InstantSource clock, Consumer<JsonNode> play) {
        this.chain = chain;
        this.clock = clock;
        this.play = play;
    }

    @Override
    public List<BlockInfo> blocks() {
        if (behaviour.path("away").asBoolean()) {
            throw FailureReason.UNAVAILABLE.because("Away.");
        }
        StoryChain.Block head =
                behaviour.has("head") ? chain.block(behaviour.path("head").asText()) : chain.tip();
        List<StoryChain.Block> listed = behaviour.has("window")
                ? behaviour
                        .path("window")
                        .valueStream()
                        .map(label -> chain.block(label.asText()))
                        .toList()
                : head.andAncestors().limit(WINDOW).toList().reversed();
        return listed.stream().map(this::stated).toList();
    }

    private BlockInfo stated(StoryChain.Block block) {
        String rootOf = behaviour.path("stateRoots").path(block.label).asText();
        BlockInfo real = block.header.block();
        return rootOf.isEmpty()
                ? real
                : new BlockInfo(
                        real.number(),
                        real.hash(),
                        chain.block(rootOf).header.block().stateRoot());
    }

    private void receive(String what, List<BlockInfo> blocks) {
        if (!blocks.isEmpty()) {
            transcript.add(clock.millis() + " " + what + ": "
                    + blocks.stream().map(one -> block(one.hash()).label).toList());
        }
    }

    private boolean withholds(String what) {
        return behaviour
                .path("withhold")
                .valueStream()
                .anyMatch(one -> one.asText().equals(what));
    }

    private StoryChain.Block block(Bytes32 hash) {
        return chain.find(hash).orElseThrow();
    }

    @Override
    public List<BlockHeader> headers(List<BlockInfo> blocks) {
        receive("headers", blocks);
        List<BlockHeader> headers = withholds("headers")
                ? List.of()
                : blocks.stream().map(block -> block(block.hash()).header).toList();
        if (!headers.stream().allMatch(header -> blocks.contains(header.block()))) {
            throw FailureReason.PARTY_MISBEHAVES.because("Both parties report a different state root than a header.");
        }
        return headers;
    }

    @Override
    public List<BlockHeader> ancestors(BlockHeader child, int count) {
        receive(count + " ancestors", List.of(child.block()));
        if (count > 1) {
            fetched.add(count + " headers");
        }
        return block(child.block().hash())
                .andAncestors()
                .skip(1)
                .limit(withholds("headers") || withholds("ancestors") ? 0 : count)
                .map(parent -> parent.header)
                .toList();
    }

    @Override
    public List<OptionalLong> chainIds() {
        JsonNode stated = behaviour.path("chainIds");
        return stated.isMissingNode()
                ? List.of(OptionalLong.of(1), OptionalLong.of(1))
                : List.of(chainId(stated.path(0)), chainId(stated.path(1)));
    }

    static OptionalLong chainId(JsonNode id) {
        return id.isNumber() ? OptionalLong.of(id.asLong()) : OptionalLong.empty();
    }

    @Override
    public StatedChain chain() {
        OptionalLong finalized = behaviour.has("finalized")
                ? OptionalLong.of(behaviour.path("finalized").asLong())
                : OptionalLong.empty();
        return new StatedChain(finalized, finalized, Optional.empty(), serve, fork);
    }

    @Override
    public void fetchBlocks(List<BlockHeader> headers, boolean isApart, BiPredicate<BlockHeader, byte[]> accepts) {
        LongSummaryStatistics numbers =
                headers.stream().mapToLong(one -> one.block().number()).summaryStatistics();
        receive("blocks", headers.stream().map(BlockHeader::block).toList());
        if (!headers.isEmpty()) {
            fetched.add(
                    headers.size() + " of " + numbers.getMin() + " to " + numbers.getMax() + (isApart ? " apart" : ""));
        }
        for (BlockHeader header : headers) {
            StoryChain.Block block = block(header.block().hash());
            byte[] sent = block.asSent();
            boolean isSpoiled = behaviour
                    .path("spoil")
                    .valueStream()
                    .anyMatch(one -> one.asText().equals(block.label));
            sent[sent.length - 1] ^= (byte) (isSpoiled ? 1 : 0);
            var _ = accepts.test(header, isSpoiled && !block.plan.has("body") ? new byte[1] : sent);
        }
    }

    @Override
    public List<Optional<Bytes32>> changeListDigests(BlockInfo at) {
        return IntStream.range(0, 2)
                .mapToObj(party -> switch (behaviour.path("digests").path(party).asText(serve ? "right" : "none")) {
                    case "right" -> Optional.of(Keccak256.of(block(at.hash()).changeList()));
                    case "wrong" -> Optional.of(Bytes32.ZERO);
                    default -> Optional.<Bytes32>empty();
                })
                .toList();
    }

    @Override
    public Optional<byte[]> changeList(BlockInfo at) {
        receive("change list", List.of(at));
        StoryChain.Block block = block(at.hash());
        lists.add(block.label);
        return Optional.of(block.changeList()).filter(_ -> !withholds("lists"));
    }

    @Override
    public Optional<byte[]> accessList(BlockHeader header) {
        receive("access list", List.of(header.block()));
        StoryChain.Block block = block(header.block().hash());
        lists.add(block.label);
        return Optional.of(block.accessList).filter(_ -> !withholds("lists"));
    }

    /** Both claim to be up to date. */
    @Override
    public List<PartyHead> heads() {
        return Stream.of(0, 1)
                .map(party -> {
                    BlockInfo head =
                            party == behaviour.path("ahead").asInt(-1) ? stated(chain.tip()) : blocks().getLast();
                    Epoch epoch = new Epoch(0, Bytes32.ZERO, head, Bytes32.ZERO);
                    return new PartyHead(party, epoch, clock.instant(), Optional.empty());
                })
                .toList();
    }

    @Override
    public List<Integer> withoutNode() {
        return behaviour.path("withoutNode").valueStream().map(JsonNode::asInt).toList();
    }

    @Override
    public List<Integer> unreachable() {
        return behaviour.path("unreachable").valueStream().map(JsonNode::asInt).toList();
    }

    @Override
    public List<String> outages() {
        return List.of();
    }

    @Override
    public ProvenWave wave(BlockInfo at, Wave wave, WaveOptions options) {
        StoryChain.Block block = block(at.hash());
        JsonNode event = events.has("each") ? events.path("each") : events.path(Integer.toString(waves.size()));
        sent.add(wave);
        WaveShape shape = wave.shape();
        // With the folds of cover traffic, a burst's length would tell bits of an address.
        String folds = options.isCover() == shape.equals(new WaveShape(8, 16, 2)) ? "" : " in the wrong folds";
        waves.add("%d,%d,%d%s at %s".formatted(shape.accounts(), shape.slots(), shape.codes(), folds, block.label));
        receive(
                "wave " + shape + " to replica "
                        + (wave.replica() - sent.getFirst().replica()),
                List.of(at));
        times.add(clock.millis());
        event.path("steps").forEach(play);
        maxInFlight = Math.max(maxInFlight, hanging.getQueueLength() + 1);
        if (event.path("hangs").asText().equals("after its branch keys")) {
            options.onBranchKeysSent().run();
        }
        if (event.has("hangs")) {
            hanging.acquireUninterruptibly();
        }
        if (event.has("refusal")) {
            throw FailureReason.valueOf(event.path("refusal").asText()).because("Refused.");
        }
        StateVersion asOf = new StateVersion(Bytes32.ZERO, at.number(), stated(block));
        if (event.has("wrongSeal")) {
            return new ProvenWave(asOf, false, Map.of(), Map.of(), Map.of());
        }
        Map<Address, ProvenAccount> accounts = new HashMap<>();
        Map<Address, MorphogenException> failures = new HashMap<>();
        for (AccountSlots one : wave.leaves()) {
            if (event.has("unproven")) {
                failures.put(one.account(), ProofVerifier.invalid());
            } else {
                accounts.put(one.account(), account(block, asOf, one));
            }
        }
        List<Address> withCode =
                wave.codes().stream().filter(accounts::containsKey).toList();
        PagePool.Joined joined = StoryPages.fetch(
                wave, withCode.stream().map(address -> code(block, address)).toList(), event);
        withCode.stream()
                .filter(address -> joined.invalid().contains(Keccak256.of(code(block, address))))
                .forEach(address -> failures.put(address, ProofVerifier.invalid()));
        return new ProvenWave(asOf, true, accounts, joined.codes(), failures, joined.unfinished());
    }

    @Override
    public PlainReader inTheClear(BlockInfo at) {
        StoryChain.Block block = block(at.hash());
        return new PlainReader() {
            @Override
            public List<ProvenAccount> accounts(List<AccountSlots> wanted) {
                see(wanted.stream()
                        .map(one -> one.account().secretHex().substring(40)
                                + one.slots().stream()
                                        .map(slot -> "/" + new BigInteger(1, slot.bytes()))
                                        .collect(Collectors.joining()))
                        .toList());
                StateVersion asOf = new StateVersion(Bytes32.ZERO, at.number(), stated(block));
                return wanted.stream().map(one -> account(block, asOf, one)).toList();
            }

            @Override
            public Map<Bytes32, byte[]> codes(List<Bytes32> hashes) {
                Map<Bytes32, byte[]> all = new HashMap<>();
                block.andAncestors()
                        .flatMap(one -> one.plan.path("writes").findValues("code").stream())
                        .map(Hex::bytes)
                        .forEach(code -> all.put(Keccak256.of(code), code));
                all.keySet().retainAll(hashes);
                see(hashes.stream().map(all::get).map(Hex::of).toList());
                return all;
            }

            private void see(List<String> what) {
                receive("plain read of " + what, List.of(at));
                clear.add((what.size() > 8 ? what.size() + " leaves" : String.join(" ", what)) + " at " + block.label);
                events.at("/plain/steps").forEach(play);
                if (withholds("plain reads")) {
                    throw FailureReason.UNAVAILABLE.because("Withheld.");
                }
            }
        };
    }

    private static byte[] code(StoryChain.Block block, Address address) {
        return Hex.bytes(TextNode.valueOf(
                block.written(Leaf.account(address).name(), "/code").asText("0x")));
    }

    private ProvenAccount account(StoryChain.Block block, StateVersion asOf, AccountSlots wanted) {
        String name = Leaf.account(wanted.account()).name();
        boolean isAbsent = block.plan.at("/writes/" + name).has("gone")
                || (hasOnlyContracts && code(block, wanted.account()).length == 0);
        AccountLeaf leaf = isAbsent
                ? Value.NO_ACCOUNT
                : new AccountLeaf(
                        block.written(name, "/nonce").asLong(),
                        BigInteger.valueOf(block.written(name, "/balance").asLong()),
                        Story.word(7),
                        Keccak256.of(code(block, wanted.account())));
        List<ProvenSlot> slots = wanted.slots().stream()
                .map(slot -> new ProvenSlot(
                        slot,
                        Story.word(block.written(name, "/slots/" + new BigInteger(1, slot.bytes()))
                                .asLong()),
                        List.of()))
                .toList();
        return new ProvenAccount(asOf, ProofRoot.BOTH_PARTIES, Optional.of(leaf), List.of(), slots);
    }
}
