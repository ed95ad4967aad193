package org.morphogen.deploy.cluster;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Map;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;

/** Transactions that geth's prestate tracer tells wrongly, and others that once stopped a party or a client. */
final class HardTransactions {
    /** Calls the address in its input, and reverts. */
    static final String REVERTER = address(0x2003);

    /** Creates a child with the code 0x33ff, and has it self-destruct in a frame that is reverted. */
    static final String HIDES_A_CHILD = address(0x2001);

    /** CREATE2 of no bytes, 2 MiB beyond its memory. */
    static final String CREATES_BEYOND_MEMORY = address(0x2002);

    /**
     * Makes some 100,000 calls with 1 MiB of input each, which geth copies for every tracer that sees frames. Then it calls
     * {@link #CREATES_BEYOND_MEMORY}.
     */
    static final String OVERLOADS_TRACERS = address(0x2004);

    /** Makes some 15,000 such calls, spends 12 million gas on the cheapest opcode, and then calls the same contract. */
    static final String OVERLOADS_ALL_TRACERS = address(0x2005);

    /** Self-destructs in its own favour while it is created. From Amsterdam on, it keeps its balance (EIP-8246). */
    static final Map<String, Object> KEEPS_ITS_BALANCE =
            Map.of("data", "0x30ff", "value", "0x3", "gas", RandomPrograms.GAS);

    private HardTransactions() {}

    static GethGenesis prepare(GethGenesis genesis) {
        return genesis.contract(REVERTER, "0x5f5f5f5f5f5f355af15f5ffd", 0)
                .contract(HIDES_A_CHILD, "0x696133ff5f526002601ef35f52600a60165ff05f525f5f60205f5f6120035af100", 0)
                .contract(OVERLOADS_TRACERS, "0x5b5f5f621000005f6177775afa50620800005a115f575f5f5f5f5f6120025af100", 0)
                .contract(
                        OVERLOADS_ALL_TRACERS,
                        "0x5b5f5f621000005f6177775afa5062b700005a115f57" + "5b".repeat(2000)
                                + "620800005a116016575f5f5f5f5f6120025af100",
                        0)
                // The block's number is the salt, so that it works more than once.
                .contract(CREATES_BEYOND_MEMORY, "0x435f622000005ff500", 0);
    }

    static Map<String, Object> call(String contract) {
        return Map.of("to", contract, "gas", RandomPrograms.GAS);
    }

    /** Creates a contract with code of the given length. On Amsterdam each byte takes 1,530 gas. */
    static Map<String, Object> createsCode(int bytes) {
        return Map.of("data", "0x62%06x5ff3".formatted(bytes), "gas", Anvil.hex(1_000_000 + 1_600L * bytes));
    }

    static String address(long number) {
        return "0x%040x".formatted(number);
    }

    /** Returns the address of what an account creates with this nonce. */
    static String created(String creator, long nonce) {
        return addressOf(Rlp.list(
                Rlp.string(bytes(creator)), Rlp.number(BigInteger.valueOf(nonce).toByteArray())));
    }

    /** Returns the address of what {@link #CREATES_BEYOND_MEMORY} creates in a block. */
    static String createdBeyondMemory(long block) {
        return addressOf(bytes(
                "0xff" + CREATES_BEYOND_MEMORY.substring(2) + "%064x".formatted(block) + AccountLeaf.NO_CODE.hex()));
    }

    private static String addressOf(byte[] preimage) {
        return "0x" + Keccak256.of(preimage).hex().substring(24);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.substring(2));
    }
}
