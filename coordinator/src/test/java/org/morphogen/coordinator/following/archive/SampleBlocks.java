package org.morphogen.coordinator.following.archive;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountUpdate;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.BalanceCredit;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/**
 * A block of each form that an archive stores, with every kind of change. The archives of earlier releases hold these
 * blocks, so their values must stay as they are.
 */
final class SampleBlocks {
    /** Its third descendant begins an archive's second file. */
    static final BlockInfo BASE = new BlockInfo(997, word(1), word(2));

    private static final ContractCode CODE = ContractCode.of(HexFormat.of().parseHex("5f546001015f5500"));
    private static final AccountAddress SENDER = address(1);
    private static final AccountAddress CONTRACT = address(2);
    private static final AccountAddress DELETED = address(3);
    private static final AccountAddress VALIDATOR = address(4);
    private static final List<SlotChange> SLOTS = List.of(
            new SlotChange(CONTRACT, word(1), Optional.of(word(42))),
            new SlotChange(CONTRACT, word(2), Optional.empty()));

    private SampleBlocks() {}

    /** Returns a traced block from a source that tells no headers. */
    static BlockChanges tracedWithoutHeader(BlockInfo parent) {
        return traced(parent, new BlockInfo(parent.number() + 1, word(3), stateRoot(parent)), RawBlock.NONE);
    }

    /** Returns a traced block of Osaka. */
    static BlockChanges traced(BlockInfo parent) {
        return traced(parent, header(parent));
    }

    /** Returns a block of Amsterdam whose changes are from its trace, as they are after a repair. */
    static BlockChanges repaired(BlockInfo parent) {
        return traced(parent, amsterdamHeader(parent, accessList(0)));
    }

    /** Returns the block as a trace has it that misses all accounts but the first. */
    static BlockChanges incomplete(BlockChanges whole) {
        return new BlockChanges(
                whole.block(),
                whole.parentHash(),
                whole.accounts().subList(0, 1),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                whole.raw());
    }

    /** Returns a block of Amsterdam with its access list, which leaves the sender with this balance. */
    static BlockChanges listed(BlockInfo parent, long wei) {
        byte[] list = accessList(wei);
        byte[] header = amsterdamHeader(parent, list);
        return new BlockChanges(
                child(parent, header),
                parent.hash(),
                List.of(),
                SLOTS,
                List.of(),
                List.of(CODE),
                List.of(
                        new AccountUpdate(
                                SENDER, Optional.of(BigInteger.valueOf(wei)), Optional.of(7L), Optional.empty()),
                        new AccountUpdate(CONTRACT, Optional.empty(), Optional.empty(), Optional.of(CODE.hash()))),
                new RawBlock(Optional.of(ByteString.copyFrom(header)), Optional.of(ByteString.copyFrom(list))));
    }

    private static BlockChanges traced(BlockInfo parent, byte[] header) {
        RawBlock raw = new RawBlock(Optional.of(ByteString.copyFrom(header)), Optional.empty());
        return traced(parent, child(parent, header), raw);
    }

    private static BlockChanges traced(BlockInfo parent, BlockInfo block, RawBlock raw) {
        AccountValue sender = new AccountValue(BigInteger.TEN.pow(20), block.number(), AccountLeaf.NO_CODE);
        AccountValue recreated = new AccountValue(BigInteger.ZERO, 1, CODE.hash());
        return new BlockChanges(
                block,
                parent.hash(),
                List.of(
                        new AccountChange(SENDER, Optional.of(sender)),
                        new AccountChange(CONTRACT, Optional.of(recreated), true),
                        new AccountChange(DELETED, Optional.empty())),
                SLOTS,
                List.of(new BalanceCredit(VALIDATOR, BigInteger.TEN.pow(16))),
                List.of(CODE),
                List.of(),
                raw);
    }

    /** EIP-7928 gives each account its written slots, read slots, balances, nonces and codes. */
    private static byte[] accessList(long wei) {
        byte[] none = Rlp.list();
        byte[] writtenSlots =
                Rlp.list(Rlp.list(number(1), written(number(42))), Rlp.list(number(2), written(number(0))));
        return Rlp.list(
                Rlp.list(Rlp.string(SENDER.bytes()), none, none, written(number(wei)), written(number(7)), none),
                Rlp.list(
                        Rlp.string(CONTRACT.bytes()),
                        writtenSlots,
                        Rlp.list(number(3)),
                        none,
                        none,
                        written(Rlp.string(CODE.bytes()))));
    }

    /** Returns the changes of a field that only the block's first transaction writes. */
    private static byte[] written(byte[] value) {
        return Rlp.list(Rlp.list(number(1), value));
    }

    private static byte[] amsterdamHeader(BlockInfo parent, byte[] accessList) {
        return header(parent, Rlp.string(Keccak256.of(accessList).bytes()), number(parent.number() + 1));
    }

    /** Returns the 21 fields of Osaka and then the later ones. Fields that an archive does not read are zero. */
    private static byte[] header(BlockInfo parent, byte[]... later) {
        int osakaFields = 21;
        byte[][] fields = new byte[osakaFields + later.length][];
        Arrays.fill(fields, number(0));
        fields[0] = Rlp.string(parent.hash().bytes());
        fields[3] = Rlp.string(stateRoot(parent).bytes());
        fields[8] = number(parent.number() + 1);
        System.arraycopy(later, 0, fields, osakaFields, later.length);
        return Rlp.list(fields);
    }

    private static BlockInfo child(BlockInfo parent, byte[] header) {
        return new BlockInfo(parent.number() + 1, Keccak256.of(header), stateRoot(parent));
    }

    private static Bytes32 stateRoot(BlockInfo parent) {
        return word(parent.number());
    }

    private static byte[] number(long value) {
        return Rlp.number(word(value).bytes());
    }

    private static Bytes32 word(long value) {
        return Bytes32.parse("%064x".formatted(value));
    }

    private static AccountAddress address(int value) {
        return AccountAddress.of(HexFormat.of().parseHex("%040x".formatted(value)));
    }
}
