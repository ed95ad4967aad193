package org.morphogen.deploy.ethereum;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * A valid block whose trace with code has more than 256 MiB: 16 transactions, each of which adds 1 to a slot in each of 400
 * contracts of 24 KiB. It takes 49 million gas under Osaka's rules.
 */
public final class LargeTraceBlock {
    private static final int CONTRACTS = 400;
    private static final int TRANSACTIONS = 16;
    private static final int FIRST = 0x100000;
    private static final String CALLER = "0x%040x".formatted(FIRST - 1);

    /** For i below 400: call(gas, 0x100000 + i, 0, 0, 0, 0, 0). */
    private static final String CALL_ALL = "0x5f5b5f5f5f5f5f8562100000015af150600101806101901160015700";

    /** sstore(0, sload(0) + 1), and stop. */
    private static final String COUNT = "0x5f546001015f5500";

    private static final int PADDING_BYTES = 24_576 - 8 - Integer.BYTES;

    private LargeTraceBlock() {}

    /** Adds the contracts, each with code of its own. */
    public static GethGenesis prepare(GethGenesis genesis) {
        for (int i = 0; i < CONTRACTS; i++) {
            genesis.contract(
                    contract(i),
                    COUNT + "fe".repeat(PADDING_BYTES) + HexFormat.of().toHexDigits(i),
                    1);
        }
        return genesis.contract(CALLER, CALL_ALL, 0);
    }

    public static String contract(int number) {
        return "0x%040x".formatted(FIRST + number);
    }

    public static List<Map<String, Object>> transactions() {
        return Collections.nCopies(TRANSACTIONS, Map.of("to", CALLER, "gas", Anvil.hex(10_000_000)));
    }
}
