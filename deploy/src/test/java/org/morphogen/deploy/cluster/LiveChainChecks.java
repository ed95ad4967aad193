package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.client.lookup.Unreadable;
import org.morphogen.deploy.cluster.LiveTraffic.Mined;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.genesis.Genesis;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Waits;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.row.BasicAccount;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.SnapshotDirectory;

/** Makes blocks on a live node and checks that clients of the two parties read what the node reports. */
final class LiveChainChecks implements AutoCloseable {
    private static final int WINDOW = 128;
    private static final int OTHERS = 10;
    /** Number of slots that are hashed to find hashes with a common prefix; about ten pairs are among them. */
    private static final int LOOKED_THROUGH = 300_000;

    /** The slots that random transactions write. */
    private static final List<Bytes32> FEW_SLOTS = IntStream.rangeClosed(0, LiveTraffic.SLOTS)
            .mapToObj(LiveTraffic::slot)
            .toList();

    private final RunningCluster cluster;
    private final Anvil anvil;
    private final Random random;
    private final LiveTraffic traffic;
    private final LiveProofs proofs;
    private final MorphogenClient client;
    private final List<HeadTimes> heads;
    private final Latencies usual = new Latencies();
    private final Latencies large = new Latencies();
    /** Blocks of the current chain, without those that were undone. */
    private final List<Known> chain = new ArrayList<>();

    private final List<BlockInfo> undone = new ArrayList<>();
    private final Set<String> everTouched = new TreeSet<>();
    /** Number of the first block that can be looked up. A block that has left the window does not return to it. */
    private long oldest = 1;

    private int transactions;
    private int blocks;
    private int lookups;
    private int embeddedLeaves;

    LiveChainChecks(RunningCluster cluster, Anvil anvil, Random random) throws IOException {
        this.cluster = cluster;
        this.anvil = anvil;
        this.random = random;
        this.traffic = new LiveTraffic(anvil, random, Genesis.balances());
        this.proofs = new LiveProofs(random);
        this.client = cluster.connect();
        this.heads = List.of(
                new HeadTimes(cluster.party(0).coordinator()),
                new HeadTimes(cluster.party(1).coordinator()));
    }

    /** Makes blocks, and after each compares all accounts that it touches. */
    void grow(int count) {
        for (int i = 0; i < count; i++) {
            follow(traffic.mine(), usual);
        }
    }

    /** Does the same as {@link #grow} with blocks that change {@code accounts} accounts each. */
    void growBy(int count, int accounts) {
        follow(traffic.minePayer(), usual);
        for (int i = 0; i < count; i++) {
            follow(traffic.minePayments(accounts), large);
            assertThat(chain.getLast().touched()).hasSizeGreaterThanOrEqualTo(accounts);
        }
    }

    /**
     * Creates a contract with {@code slots} slots. The hashes of some share their first eight nibbles, and half of those
     * get small values. Such a leaf takes less than 32 bytes, so it is embedded in its parent.
     */
    void growStorage(int slots) {
        follow(traffic.mineWriter(), usual);
        String writer = traffic.contracts().getLast();
        List<Bytes32> alike = alike(LOOKED_THROUGH);
        List<Bytes32> small = halfOf(alike);
        List<Bytes32> all = new ArrayList<>(alike);
        IntStream.range(LOOKED_THROUGH, LOOKED_THROUGH + slots - all.size())
                .mapToObj(LiveTraffic::slot)
                .forEach(all::add);
        Collections.shuffle(all, random);
        for (int i = 0; i < all.size(); i += LiveTraffic.maxSlots()) {
            List<Bytes32> set = all.subList(i, Math.min(all.size(), i + LiveTraffic.maxSlots()));
            follow(traffic.mineSlots(writer, set, small), large);
            List<Bytes32> asked = new ArrayList<>(alike);
            asked.addAll(set.subList(0, OTHERS));
            asked.add(LiveTraffic.slot(LOOKED_THROUGH + slots));
            proofs.compareSlots(client.atBlock(head().hash()), nodeAtHead(), writer, asked);
        }
        embeddedLeaves = nodeAtHead().embeddedLeaves(writer, alike);
        assertThat(embeddedLeaves).as("embedded leaves").isPositive().isEqualTo(small.size());
    }

    /** Returns both slots of the first pair, one of the second, none of the third, and so on. */
    private static List<Bytes32> halfOf(List<Bytes32> pairs) {
        return IntStream.range(0, pairs.size())
                .filter(i -> i % 6 < 3)
                .mapToObj(pairs::get)
                .toList();
    }

    private BlockInfo head() {
        return chain.getLast().block();
    }

    private NodeAccounts nodeAtHead() {
        return new NodeAccounts(anvil, head().number());
    }

    /** Returns the slots below a number whose hashes begin with the same eight nibbles as another one's. */
    private static List<Bytes32> alike(int number) {
        Map<Integer, List<Bytes32>> byBeginning = IntStream.range(0, number)
                .mapToObj(LiveTraffic::slot)
                .collect(Collectors.groupingBy(slot ->
                        ByteBuffer.wrap(Keccak256.of(slot.bytes()).bytes()).getInt()));
        return byBeginning.values().stream()
                .filter(slots -> slots.size() > 1)
                .flatMap(List::stream)
                .toList();
    }

    private void follow(Mined made, Latencies latencies) {
        blocks++;
        transactions += made.transactions();
        for (int party = 0; party < 2; party++) {
            long nanos = heads.get(party).await(made.block().hash(), Waits.TIMEOUT);
            latencies.add(party, nanos - made.requestedNanos(), nanos - made.madeNanos());
        }
        long startNanos = System.nanoTime();
        Known known = new Known(made.block(), traffic.touched(made.block()));
        latencies.addTrace(System.nanoTime() - startNanos);
        chain.add(known);
        oldest = Math.max(oldest, known.block().number() - WINDOW + 1);
        everTouched.addAll(known.touched());
        awaitClient(known.block());
        compare(new BlockChoice.OfHash(known.block().hash()), known, known.touched());
        compareNewest(known);
    }

    /** A block and the accounts that its transactions touch. */
    private record Known(BlockInfo block, Set<String> touched) {}

    private void awaitClient(BlockInfo block) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .ignoreExceptionsInstanceOf(MorphogenException.class)
                .until(() -> client.newest().block().equals(block));
    }

    /** Compares touched and other accounts at earlier blocks, which are chosen by number and by hash. */
    void lookBack(int count) {
        List<Known> window =
                chain.stream().filter(block -> block.block().number() >= oldest).toList();
        List<String> others = new ArrayList<>(everTouched);
        for (int i = 0; i < count; i++) {
            Known earlier = window.get(random.nextInt(window.size()));
            Set<String> asked = new TreeSet<>(earlier.touched());
            for (int other = 0; other < OTHERS; other++) {
                asked.add(others.get(random.nextInt(others.size())));
            }
            compare(new BlockChoice.OfNumber(earlier.block().number()), earlier, asked);
            compare(new BlockChoice.OfHash(earlier.block().hash()), earlier, asked);
        }
    }

    /** Makes the node undo up to {@code most} blocks; returns how many. */
    int undo(int most) {
        int depth = 1 + random.nextInt(most);
        anvil.call("anvil_rollback", depth);
        forgetTo(anvil.head());
        return depth;
    }

    /** Removes the blocks after {@code head}, which the node has undone. */
    void forgetTo(BlockInfo head) {
        while (!head().equals(head)) {
            undone.add(chain.removeLast().block());
        }
    }

    /** Checks that lookups of undone blocks fail with the right reason. */
    void undoneBlocksAreRefused() {
        assertThat(undone).isNotEmpty();
        for (BlockInfo gone : undone) {
            assertThatThrownBy(() -> client.atBlock(gone.hash()).lookup(MainnetGenesis.TABLE, Address.of(new byte[20])))
                    .as("undone %s", gone)
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(FailureReason.EPOCH_OUTSIDE_WINDOW));
        }
    }

    /** Checks that both parties have the same digests at the head and at earlier blocks. */
    void bothPartiesHoldTheSame() throws IOException {
        long head = head().number();
        for (long block : new long[] {head, (head + oldest) / 2, oldest}) {
            String[] options = {"--block=" + block};
            assertThat(cluster.digests(0, options).get("allChunks"))
                    .isEqualTo(cluster.digests(1, options).get("allChunks"));
            System.out.println("block " + block + ", all chunks of both parties: "
                    + cluster.digests(0, options).get("allChunks").asText());
        }
    }

    /** Checks that the pieces which a party has changed block by block are those of a new build in this folder. */
    SavedPieces piecesAreAsBuiltAnew(Path work) throws IOException {
        String name = "after-" + blocks + "-blocks";
        cluster.admin(0, "save", name);
        SnapshotDirectory saved =
                SnapshotDirectory.open(cluster.party(0).snapshots().resolve(name));
        SavedPieces pieces = new SavedPieces(saved);
        System.out.println(pieces.requireAsBuiltAnew(head(), work));
        return pieces;
    }

    /** Checks that the run has compared proofs of present and absent accounts and slots. */
    void allKindsOfProofsWereCompared() {
        proofs.requireAllKinds();
    }

    /** Returns a summary of the run. */
    String report() {
        return "%d blocks, %d of them undone, %d transactions, %d contracts, %d accounts touched, %d lookups\n"
                        .formatted(
                                blocks,
                                undone.size(),
                                transactions,
                                traffic.contracts().size(),
                                everTouched.size(),
                                lookups)
                + proofs.report() + "; " + embeddedLeaves + " leaves are embedded\n"
                + "usual blocks\n" + usual + "large blocks\n" + large;
    }

    private void compareNewest(Known head) {
        String one = head.touched().iterator().next();
        LookupOutcome lookup = client.lookup(MainnetGenesis.TABLE, Address.parse(one));
        assertThat(lookup.asOf().block()).isEqualTo(head.block());
        requireEqual(one, lookup, new NodeAccounts(anvil, head.block().number()));
    }

    private void compare(BlockChoice choice, Known at, Set<String> asked) {
        BlockLookups state = client.atBlock(choice);
        NodeAccounts node = new NodeAccounts(anvil, at.block().number());
        List<String> addresses = List.copyOf(asked);
        List<LookupOutcome> found = state.lookupAll(
                MainnetGenesis.TABLE, addresses.stream().map(Address::parse).toList());
        lookups += found.size();
        for (int i = 0; i < found.size(); i++) {
            assertThat(found.get(i).asOf().block()).isEqualTo(at.block());
            requireEqual(addresses.get(i), found.get(i), node);
        }
        proofs.compareAccounts(state, node, asked);
        traffic.contracts().stream()
                .filter(asked::contains)
                .forEach(contract -> proofs.compareSlots(state, node, contract, FEW_SLOTS));
    }

    /**
     * Compares an account with the node. The node reports deleted accounts as empty, so an empty account should be
     * absent. Two genesis accounts are empty from the start; the state root shows whether they still exist.
     */
    private void requireEqual(String address, LookupOutcome lookup, NodeAccounts node) {
        BasicAccount expected = node.account(address);
        switch (lookup) {
            case Found found -> {
                assertThat(found.value())
                        .as("%s at block %d", address, node.block())
                        .isEqualTo(expected);
                if (!traffic.empty().contains(address)) {
                    assertThat(expected)
                            .as("%s, found at block %d", address, node.block())
                            .isNotEqualTo(NodeAccounts.EMPTY);
                }
            }
            case Absent _ ->
                assertThat(expected)
                        .as("%s, absent at block %d", address, node.block())
                        .isEqualTo(NodeAccounts.EMPTY);
            case Unreadable _ -> throw new AssertionError("the answers are spoilt");
        }
    }

    @Override
    public void close() {
        heads.forEach(HeadTimes::close);
        client.close();
    }
}
