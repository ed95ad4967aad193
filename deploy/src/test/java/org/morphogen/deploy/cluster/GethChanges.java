package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.rlp.Rlp;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.ChangeList;

/** Compares the change lists and the blocks that parties serve with geth's states and blocks. */
final class GethChanges {
    private static final Leaf NEW =
            new Leaf(new AccountLeaf(0, BigInteger.ZERO, AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE), Map.of());

    private record Leaf(AccountLeaf account, Map<Bytes32, Bytes32> slots) {}

    private GethChanges() {}

    /** Checks each block of the window but its first, at both parties. No block may be one of Amsterdam. */
    static void requireListsAndBlocks(GethParties parties) throws IOException {
        ClusterView view = parties.status(0).getView();
        assertThat(view.getServesBlocks() && view.hasBlobSchedule()).isTrue();
        List<ServedGeneration> served = parties.awaitHead();
        ServedGeneration serving = served.get(0);
        assertThat(served.get(1).getChangeListsList()).isEqualTo(serving.getChangeListsList());
        Map<Bytes32, Leaf> before = state(parties.geth(), serving.getWindow(0).getBlockNumber());
        for (int i = 1; i < serving.getWindowCount(); i++) {
            EpochBinding epoch = serving.getWindow(i);
            Map<Bytes32, Leaf> after = state(parties.geth(), epoch.getBlockNumber());
            byte[] list = difference(Bytes32.of(epoch.getBlockHash().toByteArray()), before, after)
                    .encode();
            requireServed(parties.cluster().party(i % 2).coordinator(), epoch, list, block(parties.geth(), epoch));
            assertThat(serving.getChangeLists(i).toByteArray())
                    .isEqualTo(Keccak256.of(list).bytes());
            before = after;
        }
    }

    private static void requireServed(Endpoint coordinator, EpochBinding epoch, byte[] list, byte[] block)
            throws IOException {
        ManagedChannel channel = GrpcChannels.channel(coordinator, TlsSettings.NONE, Runnable::run);
        try {
            var stub = ClusterViewServiceGrpc.newBlockingStub(channel);
            byte[] served = unpacked(stub.getChangeList(GetChangeListRequest.newBuilder()
                    .setBlockHash(epoch.getBlockHash())
                    .build()));
            assertThat(HexFormat.of().formatHex(served))
                    .as("the list of block %d", epoch.getBlockNumber())
                    .isEqualTo(HexFormat.of().formatHex(list));
            assertThat(unpacked(stub.getBlock(GetBlockRequest.newBuilder()
                            .setBlockNumber(epoch.getBlockNumber())
                            .setBlockHash(epoch.getBlockHash())
                            .build())))
                    .isEqualTo(block);
        } finally {
            channel.shutdownNow();
        }
    }

    private static byte[] unpacked(Iterator<BlockPart> parts) throws IOException {
        ByteString packed = ByteString.EMPTY;
        while (parts.hasNext()) {
            packed = packed.concat(parts.next().getData());
        }
        return new GZIPInputStream(packed.newInput()).readAllBytes();
    }

    private static byte[] block(Geth geth, EpochBinding epoch) {
        String number = Anvil.hex(epoch.getBlockNumber());
        return Rlp.list(
                bytes(geth.call("debug_getRawBlock", number).asText()),
                Rlp.list(geth.call("debug_getRawReceipts", number)
                        .valueStream()
                        .map(receipt -> Rlp.string(bytes(receipt.asText())))
                        .toArray(byte[][]::new)));
    }

    /** Returns all leaves after a block, by their paths. */
    private static Map<Bytes32, Leaf> state(Geth geth, long block) {
        Map<Bytes32, Leaf> leaves = new HashMap<>();
        for (String from = "0x"; ; ) {
            JsonNode page = geth.call("debug_accountRange", Anvil.hex(block), from, 256, true, false, true);
            page.path("accounts")
                    .forEach(account -> leaves.put(word(account.get("key").asText()), leaf(account)));
            if (!page.hasNonNull("next")) {
                return leaves;
            }
            from = page.get("next").asText();
        }
    }

    private static Leaf leaf(JsonNode account) {
        Map<Bytes32, Bytes32> slots = new HashMap<>();
        account.path("storage")
                .properties()
                .forEach(slot -> slots.put(
                        Keccak256.of(bytes(slot.getKey())), word(slot.getValue().asText())));
        return new Leaf(
                new AccountLeaf(
                        account.get("nonce").asLong(),
                        new BigInteger(account.get("balance").asText()),
                        word(account.get("root").asText()),
                        word(account.get("codeHash").asText())),
                slots);
    }

    private static ChangeList difference(Bytes32 blockHash, Map<Bytes32, Leaf> before, Map<Bytes32, Leaf> after) {
        SortedMap<ChangeList.Key, Optional<ChangeList.Account>> accounts = new TreeMap<>();
        for (Bytes32 path : Sets.union(before.keySet(), after.keySet())) {
            if (!Objects.equals(before.get(path), after.get(path))) {
                accounts.put(
                        ChangeList.Key.of(path),
                        Optional.ofNullable(after.get(path))
                                .map(now -> difference(before.getOrDefault(path, NEW), now)));
            }
        }
        return new ChangeList(blockHash, accounts);
    }

    private static ChangeList.Account difference(Leaf old, Leaf now) {
        SortedMap<ChangeList.Key, Bytes32> slots = new TreeMap<>();
        for (Bytes32 path : Sets.union(old.slots().keySet(), now.slots().keySet())) {
            if (!now.slots().isEmpty()
                    && !Objects.equals(old.slots().get(path), now.slots().get(path))) {
                slots.put(ChangeList.Key.of(path), now.slots().getOrDefault(path, Bytes32.ZERO));
            }
        }
        return new ChangeList.Account(
                now.account().nonce(),
                now.account().balance(),
                Optional.of(now.account().storageRoot())
                        .filter(root -> !root.equals(old.account().storageRoot())),
                Optional.of(now.account().codeHash())
                        .filter(hash -> !hash.equals(old.account().codeHash())),
                slots);
    }

    private static Bytes32 word(String hex) {
        return Bytes32.parse("%064x".formatted(new BigInteger(1, bytes(hex))));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replaceFirst("^0x", ""));
    }
}
