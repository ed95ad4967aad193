package org.morphogen.bintree;

import com.google.common.primitives.Bytes;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.apache.commons.codec.digest.Blake3;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/** Derives the keys of leaves. An address is given as a word, with zeros on the left. */
public final class TreeKeys {
    /** This number of slots lies in an account's own stem, from the same index on. */
    private static final int LOW_SLOTS = 64;

    private static final int CHUNK_BYTES = 31;
    private static final int STEM_LEAVES = 256;
    private static final int PUSH0 = 0x5f;
    private static final int PUSH32 = 0x7f;

    private TreeKeys() {}

    public static Prefix accountStem(Bytes32 address) {
        return stem(Zone.ACCOUNTS, address.bytes());
    }

    /** Returns the prefix of all of an account's slots but the low ones. */
    public static Prefix storagePrefix(Bytes32 address) {
        return stem(Zone.SLOTS, address.bytes());
    }

    /** Returns the keys of an account's basic data, code hash and delegation. */
    public static List<Prefix> account(Bytes32 address) {
        Prefix stem = accountStem(address);
        return List.of(key(stem, 0), key(stem, 1), key(stem, 2));
    }

    /** Returns the key's index within an account's stem; empty for a key of another zone. */
    public static OptionalInt accountIndex(Prefix key) {
        byte[] bytes = key.bytes();
        return Zone.of(key) == Zone.ACCOUNTS
                ? OptionalInt.of(Byte.toUnsignedInt(bytes[bytes.length - 1]))
                : OptionalInt.empty();
    }

    public static boolean isSlot(Prefix key) {
        return Zone.of(key) == Zone.SLOTS || accountIndex(key).orElse(0) >= LOW_SLOTS;
    }

    public static Prefix slot(Bytes32 address, Bytes32 slot) {
        return isLow(slot) ? lowSlot(address, slot) : highSlot(address, slot);
    }

    public static boolean isLow(Bytes32 slot) {
        return new BigInteger(1, slot.bytes()).compareTo(BigInteger.valueOf(LOW_SLOTS)) < 0;
    }

    /** Returns the key of a low slot; for another, that of the low slot with the same last bits. */
    public static Prefix lowSlot(Bytes32 address, Bytes32 slot) {
        return key(accountStem(address), LOW_SLOTS + (slot.bytes()[Bytes32.LENGTH - 1] & (LOW_SLOTS - 1)));
    }

    /** Returns a slot's key in the zone of slots, where a low slot is always absent. */
    public static Prefix highSlot(Bytes32 address, Bytes32 slot) {
        byte[] number = slot.bytes();
        byte[] stemHash =
                Blake3.hash(Bytes.concat(address.bytes(), new byte[1], Arrays.copyOf(number, number.length - 1)));
        return key(Prefix.of(Bytes.concat(storagePrefix(address).bytes(), stemHash)), number[number.length - 1]);
    }

    /** Returns the leaves of a code; none for a delegation. */
    public static List<Leaf> chunks(byte[] code) {
        List<Leaf> leaves = new ArrayList<>();
        byte[] hash = Keccak256.of(code).bytes();
        Prefix stem = Prefix.EMPTY;
        int nextOpcode = 0;
        for (int at = 0; at < code.length && !AccountHeader.isDelegation(code); at += CHUNK_BYTES) {
            int index = at / CHUNK_BYTES;
            if (index % STEM_LEAVES == 0) {
                byte[] input = Arrays.copyOf(hash, 2 * Bytes32.LENGTH);
                ByteBuffer.wrap(input).putInt(input.length - Integer.BYTES, index / STEM_LEAVES);
                stem = stem(Zone.CHUNKS, input);
            }
            while (nextOpcode < at) {
                int opcode = Byte.toUnsignedInt(code[nextOpcode]);
                nextOpcode += 1 + (opcode > PUSH0 && opcode <= PUSH32 ? opcode - PUSH0 : 0);
            }
            byte[] pushData = {(byte) Math.min(nextOpcode - at, CHUNK_BYTES)};
            Bytes32 value = Bytes32.of(Bytes.concat(pushData, Arrays.copyOfRange(code, at, at + CHUNK_BYTES)));
            if (!value.equals(Bytes32.ZERO)) {
                leaves.add(new Leaf(key(stem, index), value));
            }
        }
        return leaves;
    }

    private static Prefix stem(Zone zone, byte[] hashed) {
        return Prefix.of(Bytes.concat(new byte[] {zone.firstByte()}, Blake3.hash(hashed)));
    }

    private static Prefix key(Prefix stem, int index) {
        return Prefix.of(Bytes.concat(stem.bytes(), new byte[] {(byte) index}));
    }
}
