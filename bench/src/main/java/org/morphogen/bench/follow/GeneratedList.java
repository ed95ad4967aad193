package org.morphogen.bench.follow;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;

/** Makes a block's access list (EIP-7928), padded to mainnet's length with slots that were only read. */
final class GeneratedList {
    /** Mainnet's lists take some 70 KiB compressed. */
    private static final int READ_SLOTS = 1700;

    private static final byte[] NONE = Rlp.list();

    private GeneratedList() {}

    static byte[] of(BlockChanges block, RandomGenerator random) {
        SortedMap<AccountAddress, List<byte[]>> slots = new TreeMap<>();
        block.slots()
                .forEach(change -> slots.computeIfAbsent(change.address(), _ -> new ArrayList<>())
                        .add(Rlp.list(
                                Rlp.number(change.slot().bytes()),
                                changed(change.after().orElse(Bytes32.ZERO).bytes()))));
        Map<AccountAddress, AccountValue> values = new HashMap<>();
        for (AccountChange change : block.accounts()) {
            values.put(change.address(), change.after().orElseThrow());
            slots.putIfAbsent(change.address(), List.of());
        }
        List<byte[]> entries = new ArrayList<>();
        slots.forEach((address, written) -> {
            Optional<AccountValue> value = Optional.ofNullable(values.get(address));
            entries.add(Rlp.list(
                    Rlp.string(address.bytes()),
                    Rlp.list(written.toArray(byte[][]::new)),
                    entries.isEmpty() ? read(random) : NONE,
                    value.map(one -> changed(one.balance().toByteArray())).orElse(NONE),
                    value.map(one -> changed(BigInteger.valueOf(one.nonce()).toByteArray()))
                            .orElse(NONE),
                    NONE));
        });
        return Rlp.list(entries.toArray(byte[][]::new));
    }

    /** Returns the changes of a field that the first transaction has set to this number. */
    private static byte[] changed(byte[] number) {
        return Rlp.list(Rlp.list(Rlp.number(new byte[] {1}), Rlp.number(number)));
    }

    private static byte[] read(RandomGenerator random) {
        byte[][] slots = new byte[READ_SLOTS][Bytes32.LENGTH];
        Stream.of(slots).forEach(random::nextBytes);
        return Rlp.list(Stream.of(slots)
                .sorted(Arrays::compareUnsigned)
                .map(Rlp::number)
                .toArray(byte[][]::new));
    }
}
