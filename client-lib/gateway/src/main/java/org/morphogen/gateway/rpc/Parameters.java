package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/** Reads the parameters of a call. Secret. */
public record Parameters(JsonNode values) {
    private static final int MAX_SLOTS = 64;
    private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
    private static final int ADDRESS_DIGITS = 40;
    private static final int MAX_PERCENTILES = 100;

    /** Returns an account's address. */
    public Address address(int index) {
        return address(values.path(index));
    }

    public static Address address(JsonNode text) {
        try {
            return Address.parse(text.asText());
        } catch (MorphogenException | IllegalArgumentException e) {
            throw RpcError.parameters("An address must be 0x and 40 hex digits.");
        }
    }

    /** Writes an address as callers do, in lower case. */
    public static String text(Address address) {
        return "0x" + address.secretWord().hex().substring(WORD_DIGITS - ADDRESS_DIGITS);
    }

    /** Returns the number of a slot, which callers may write without leading zeros. */
    public Bytes32 slot(int index) {
        return slot(values.path(index));
    }

    /** Returns a list of slots. */
    public List<Bytes32> slots(int index) {
        return slots(values.path(index));
    }

    private static List<Bytes32> slots(JsonNode list) {
        if (!list.isArray() || list.size() > MAX_SLOTS) {
            throw RpcError.parameters("Storage slots must be a list of at most " + MAX_SLOTS + ".");
        }
        return list.valueStream().map(Parameters::slot).toList();
    }

    /** Returns an object's lists of slots, by address. */
    public List<AccountSlots> accountSlots(int index) {
        List<AccountSlots> all = values.path(index)
                .propertyStream()
                .map(entry -> new AccountSlots(address(TextNode.valueOf(entry.getKey())), slots(entry.getValue())))
                .toList();
        int count = all.stream().mapToInt(one -> one.slots().size()).sum();
        if (count == 0 || count > MAX_SLOTS) {
            throw RpcError.parameters(
                    "Parameter " + (index + 1) + " must list 1 to " + MAX_SLOTS + " slots, by address.");
        }
        return all;
    }

    private static Bytes32 slot(JsonNode slot) {
        String text = slot.asText();
        if (!text.matches("0x[0-9a-fA-F]{1," + WORD_DIGITS + "}")) {
            throw RpcError.parameters("A storage slot must be a hex number with 0x, of at most 32 bytes.");
        }
        return Bytes32.parse("0".repeat(WORD_DIGITS + 2 - text.length()) + text.substring(2));
    }

    /** Returns the block; the latest if there is none. */
    public BlockName block(int index) {
        return BlockName.parse(values.path(index));
    }

    /** Returns the hash of a transaction or block. */
    public Bytes32 hash(int index) {
        return Bytes32.parse(text(index, "0x[0-9a-fA-F]{64}", "be a hash: 0x and 64 hex digits"));
    }

    /** Returns bytes that are given in hex. */
    public byte[] data(int index) {
        try {
            return Hex.bytes(values.path(index));
        } catch (IllegalArgumentException e) {
            throw RpcError.parameters("Parameter " + (index + 1) + " must be bytes in hex.");
        }
    }

    private String text(int index, String pattern, String must) {
        String text = values.path(index).asText();
        if (!text.matches(pattern)) {
            throw RpcError.parameters("Parameter " + (index + 1) + " must " + must + ".");
        }
        return text;
    }

    /** Returns whether something is wanted; it is not if nothing is said. */
    public boolean flag(int index) {
        return values.path(index).asBoolean();
    }

    /** Returns a number within bounds, which callers may write in hex. */
    public int count(int index, int least, int most) {
        String text = values.path(index).asText();
        int count = text.matches("0x[0-9a-fA-F]{1,7}")
                ? Integer.parseInt(text.substring(2), 16)
                : values.path(index).asInt(-1);
        if (count < least || count > most) {
            throw RpcError.parameters(
                    "Parameter " + (index + 1) + " must be a number from " + least + " to " + most + ".");
        }
        return count;
    }

    /** Returns a list of percentages. */
    public List<Double> percentiles(int index) {
        List<Double> percentiles = new ArrayList<>();
        values.path(index).forEach(value -> percentiles.add(value.asDouble()));
        if (percentiles.size() > MAX_PERCENTILES) {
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
