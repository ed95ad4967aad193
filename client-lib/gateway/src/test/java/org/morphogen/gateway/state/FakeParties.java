package org.morphogen.gateway.state;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.ProofRoot;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/** A chain with access lists in which every account has its block's number as balance, and parties that note what they see. */
final class FakeParties implements StateSource {
    static final Address ALICE = Address.parse("0x" + "a1".repeat(20));
    static final Address BOB = Address.parse("0x" + "b0".repeat(20));
    static final byte[] CODE = {0x60, 0x00};

    /** Each wave's shape and replica, and each list's block. */
    final List<String> seen = new CopyOnWriteArrayList<>();

    final List<Wave> waves = new CopyOnWriteArrayList<>();
    volatile UnaryOperator<ProvenWave> fault = UnaryOperator.identity();
    volatile boolean hasLists = true;
    private final Map<Bytes32, BlockHeader> headers = new ConcurrentHashMap<>();
    private final Map<Bytes32, byte[]> lists = new ConcurrentHashMap<>();
    final BlockInfo genesis = after(new BlockInfo(0, Bytes32.ZERO, Bytes32.ZERO));

    static Bytes32 word(long number) {
        return Bytes32.parse("%064x".formatted(number));
    }

    /** Returns an entry of a list that sets an account's balance, and its slot 1, to a number. */
    static byte[] paid(Address account, long amount) {
        byte[] changes = Rlp.list(
                Rlp.list(Rlp.number(new byte[] {1}), Rlp.number(word(amount).bytes())));
        byte[] slots = Rlp.list(Rlp.list(Rlp.number(new byte[] {1}), changes));
        return Rlp.list(
                Rlp.string(Arrays.copyOfRange(account.secretWord().bytes(), 12, 32)),
                slots,
                Rlp.list(),
                changes,
                Rlp.list(),
                Rlp.list());
    }

    /** Adds a block whose list has these entries. */
    BlockInfo after(BlockInfo parent, byte[]... entries) {
        byte[] list = Rlp.list(entries);
        byte[][] fields = new byte[23][];
        Arrays.fill(fields, Rlp.string(new byte[0]));
        fields[0] = Rlp.string(parent.hash().bytes());
        fields[3] = Rlp.string(new byte[32]);
        fields[8] = Rlp.number(word(parent.number() + 1).bytes());
        fields[21] = Rlp.string(Keccak256.of(list).bytes());
        BlockHeader header = BlockHeader.parse(Rlp.list(fields)).orElseThrow();
        headers.put(header.block().hash(), header);
        lists.put(header.block().hash(), list);
        return header.block();
    }

    @Override
    public ProvenWave wave(BlockInfo block, Wave wave) {
        waves.add(wave);
        seen.add(wave.shape().toString());
        StateVersion asOf = new StateVersion(Bytes32.ZERO, block.number(), block);
        AccountLeaf leaf = new AccountLeaf(1, BigInteger.valueOf(block.number()), word(7), Keccak256.of(CODE));
        Map<Address, ProvenAccount> accounts = new HashMap<>();
        for (AccountSlots one : wave.leaves()) {
            List<ProvenSlot> slots = one.slots().stream()
                    .map(slot -> new ProvenSlot(slot, word(block.number()), List.of()))
                    .toList();
            accounts.put(
                    one.account(),
                    new ProvenAccount(asOf, ProofRoot.BOTH_PARTIES, Optional.of(leaf), List.of(), slots));
        }
        return fault.apply(new ProvenWave(
                asOf, true, accounts, wave.codes().isEmpty() ? Map.of() : Map.of(leaf.codeHash(), CODE), Map.of()));
    }

    @Override
    public Optional<byte[]> accessList(BlockHeader header) {
        seen.add("list " + header.block().number());
        return Optional.ofNullable(lists.get(header.block().hash())).filter(_ -> hasLists);
    }

    @Override
    public Stream<BlockHeader> headersFrom(Bytes32 block) {
        return Stream.iterate(headers.get(block), Objects::nonNull, header -> headers.get(header.parentHash()));
    }

    @Override
    public Optional<BlockInfo> latest() {
        return Optional.of(genesis);
    }
}
