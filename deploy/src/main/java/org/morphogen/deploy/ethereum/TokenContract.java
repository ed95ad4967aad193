package org.morphogen.deploy.ethereum;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * A small token for demonstrations. It has {@code balanceOf} and {@code transfer} like other tokens, and no more. Its
 * creator owns all of the 10^24 units at first. The code in {@code token.hex} was written by hand:
 *
 * <pre>
 * creation:   storage[slot(caller)] = 10^24, then return the code below
 * balanceOf:  return storage[slot(argument 0)]
 * transfer:   fail if storage[slot(caller)] is below argument 1, else move argument 1 to slot(argument 0)
 * slot(a):    keccak256(a as 32 bytes | 32 zeros), where Solidity keeps its first mapping
 * </pre>
 */
public final class TokenContract {
    private static final String TRANSFER = "0xa9059cbb";
    private static final int WORD_DIGITS = 64;

    private TokenContract() {}

    /** Returns the data of the transaction that creates the contract: 0x and hex digits. */
    public static String creationCode() {
        return read("token.hex");
    }

    /** Returns the same for a whole ERC-20 token, {@code DemoToken.sol}, which keeps its balances in the same slots. */
    public static String erc20CreationCode() {
        return read("erc20.hex");
    }

    private static String read(String resource) {
        try (InputStream in = TokenContract.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("missing bundled resource " + resource);
            }
            return "0x" + new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot read " + resource + ".")
                    .causedBy(e);
        }
    }

    /** Returns the data of a transaction to the contract that pays somebody an amount of tokens. */
    public static String transfer(String to, BigInteger amount) {
        return TRANSFER + word(to.substring(2)) + word(amount.toString(16));
    }

    /** Returns the storage slot in which the contract keeps what somebody owns. */
    public static Bytes32 balanceSlot(String owner) {
        byte[] key = new byte[2 * Bytes32.LENGTH];
        Bytes32.parse(word(owner.substring(2))).write(key, 0);
        return Keccak256.of(key);
    }

    private static String word(String digits) {
        return "0".repeat(WORD_DIGITS - digits.length()) + digits;
    }
}
