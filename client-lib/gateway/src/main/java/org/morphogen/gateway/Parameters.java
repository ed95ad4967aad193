package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/** Reads the parameters of a call. Secret. */
record Parameters(JsonNode values) {
    private static final int MOST_SLOTS = 64;
    private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
    private static final int MOST_NUMBER_DIGITS = 15;

    /** Returns an account's address. */
    Address address(int index) {
        try {
            return Address.parse(values.path(index).asText());
        } catch (MorphogenException | IllegalArgumentException e) {
            throw RpcError.parameters("Parameter " + (index + 1) + " must be an address: 0x and 40 hex digits.");
        }
    }

    /** Returns the number of a slot, which callers may write without leading zeros. */
    Bytes32 slot(int index) {
        return slot(values.path(index));
    }

    /** Returns a list of slots. */
    List<Bytes32> slots(int index) {
        JsonNode list = values.path(index);
        if (!list.isArray() || list.size() > MOST_SLOTS) {
            throw RpcError.parameters(
                    "Parameter " + (index + 1) + " must be a list of at most " + MOST_SLOTS + " storage slots.");
        }
        List<Bytes32> slots = new ArrayList<>();
        list.forEach(slot -> slots.add(slot(slot)));
        return slots;
    }

    private static Bytes32 slot(JsonNode slot) {
        String text = slot.asText();
        if (!text.matches("0x[0-9a-fA-F]{1," + WORD_DIGITS + "}")) {
            throw RpcError.parameters("A storage slot must be a hex number with 0x, of at most 32 bytes.");
        }
        return Bytes32.parse("0".repeat(WORD_DIGITS + 2 - text.length()) + text.substring(2));
    }

    /** Returns the block: a tag, a number, a hash, or an object with one of the last two. The newest if there is none. */
    BlockChoice block(int index) {
        JsonNode block = values.path(index);
        if (block.isMissingNode() || block.isNull()) {
            return BlockChoice.LATEST;
        }
        String text = block.isObject()
                ? block.path("blockHash").asText(block.path("blockNumber").asText())
                : block.asText();
        if (text.equals("latest") || text.equals("pending")) {
            return BlockChoice.LATEST;
        }
        if (text.matches("0x[0-9a-fA-F]{" + WORD_DIGITS + "}")) {
            return new BlockChoice.OfHash(Bytes32.parse(text));
        }
        if (text.matches("0x[0-9a-fA-F]{1," + MOST_NUMBER_DIGITS + "}")) {
            return new BlockChoice.OfNumber(Long.parseLong(text.substring(2), 16));
        }
        throw RpcError.parameters(
                "Parameter " + (index + 1) + " must be 'latest', or the number or hash of one of the newest blocks.");
    }

    /** Returns the name of a block as nodes take it: a tag, a number or a hash. */
    String blockName(int index) {
        return text(index, "latest|earliest|pending|safe|finalized|0x[0-9a-fA-F]{1,64}", "name a block");
    }

    /** Returns the hash of a transaction or block, in lower case. */
    String hash(int index) {
        return text(index, "0x[0-9a-fA-F]{64}", "be a hash: 0x and 64 hex digits")
                .toLowerCase(Locale.ROOT);
    }

    /** Returns bytes in hex. */
    String data(int index) {
        return text(index, "0x[0-9a-fA-F]*", "be bytes in hex");
    }

    private String text(int index, String pattern, String must) {
        String text = values.path(index).asText();
        if (!text.matches(pattern)) {
            throw RpcError.parameters("Parameter " + (index + 1) + " must " + must + ".");
        }
        return text;
    }

    /** Returns whether something is wanted; it is not if nothing is said. */
    boolean flag(int index) {
        return values.path(index).asBoolean();
    }

    /** Returns a number from 1 to {@code most}, which callers may write in hex. */
    int count(int index, int most) {
        String text = values.path(index).asText();
        int count = text.matches("0x[0-9a-fA-F]{1,7}")
                ? Integer.parseInt(text.substring(2), 16)
                : values.path(index).asInt();
        if (count < 1 || count > most) {
            throw RpcError.parameters("Parameter " + (index + 1) + " must be a number from 1 to " + most + ".");
        }
        return count;
    }

    /** Returns a list of percentages. */
    List<Double> percentiles(int index) {
        List<Double> percentiles = new ArrayList<>();
        values.path(index).forEach(value -> percentiles.add(value.asDouble()));
        if (percentiles.size() > MOST_SLOTS) {
            throw RpcError.parameters("Parameter " + (index + 1) + " has too many percentiles.");
        }
        return percentiles;
    }

    /** Omits the parameters, which are secret. */
    @Override
    public String toString() {
        return "Parameters[hidden]";
    }
}
