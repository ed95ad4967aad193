package org.morphogen.bench.endurance;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.morphogen.bench.follow.ExpectedValues;
import org.morphogen.bench.follow.PreparedChain;
import org.morphogen.coordinator.following.tries.StateTries;
import org.morphogen.coordinator.following.tries.TrieTables;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.PlainEntry;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieEditor;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * Reads what a block has written from a node that holds all chunks, without PIR, so that no second party is needed. The
 * pieces must lead to the block's state root. Thread-safe.
 */
final class PlainReadCheck implements AutoCloseable {
    private static final int ALL_WAYS = 0b111;

    private final ManagedChannel node;
    private final StateTries tries;
    private final PreparedChain chain;

    PlainReadCheck(Endpoint node, Manifest manifest, PreparedChain chain) {
        this.node = GrpcChannels.channel(node, TlsSettings.NONE, Thread::startVirtualThread);
        this.tries = StateTries.of(manifest).orElseThrow();
        this.chain = chain;
    }

    /** Fails if the node does not answer for this epoch. */
    boolean isRight(long generation, EpochBinding binding) {
        Epoch epoch = DeltaCodec.read(binding);
        ExpectedValues expected = chain.expected(epoch.block().number());
        TrieEditor trie = new TrieEditor(
                TrieKind.ofEthereum(),
                tries.accounts().shape(),
                tries.slots().shape(),
                keys -> Maps.toMap(keys, key -> read(generation, epoch, key)));
        Bytes32 root = epoch.block().stateRoot();
        Bytes32 contract = expected.contractAddress().hash();
        Optional<BigInteger> balance = leaf(
                        trie, TrieId.WORLD, root, expected.address().hash())
                .map(stored -> AccountLeaf.ofStored(stored).balance());
        return balance.equals(Optional.of(expected.balance()))
                && leaf(trie, TrieId.WORLD, root, contract)
                        .map(stored -> AccountLeaf.ofStored(stored).storageRoot())
                        .flatMap(storage -> leaf(trie, TrieId.storageOf(contract), storage, expected.slotKey()))
                        .filter(word -> Arrays.equals(
                                word, Rlp.number(Bytes32.parse(expected.word()).bytes())))
                        .isPresent();
    }

    private static Optional<byte[]> leaf(TrieEditor trie, TrieId id, Bytes32 root, Bytes32 key) {
        return Optional.ofNullable(trie.leaves(id, root, List.of(key)).get(key));
    }

    private List<byte[]> read(long generation, Epoch epoch, PieceKey key) {
        TrieTables tables = key.trie().contract().isPresent() ? tries.slots() : tries.accounts();
        PlainRequest request = PlainRequest.newBuilder()
                .setGeneration(generation)
                .setEpoch(epoch.number())
                .setEpochMark(ByteString.copyFrom(epoch.mark()))
                .setTable((key.shape() == PieceKey.Shape.BRANCH ? tables.branches() : tables.groups()).name())
                .addKeys(PlainEntry.newBuilder()
                        .setSuffix(ByteString.copyFrom(key.bytes()))
                        .setWays(ALL_WAYS))
                .build();
        return QueryServiceGrpc.newBlockingStub(node)
                .withWaitForReady()
                .withDeadlineAfter(Limits.UNARY_DEADLINE)
                .readPlain(request)
                .getKeys(0)
                .getItemsList()
                .stream()
                .map(ByteString::toByteArray)
                .toList();
    }

    @Override
    public void close() {
        node.shutdownNow();
    }
}
