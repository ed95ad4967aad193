package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.morphogen.hash.Bytes32;

/**
 * An unverified value in the Beacon API's JSON, which is read strictly.
 *
 * @param name the field that has it, for messages
 */
record Message(JsonNode json, String name) {
    private static final int MAX_BRANCH_NODES = 32;
    /** Far beyond any chain's life, and small enough that its time can be computed. */
    private static final int SLOT_BITS = 36;

    static Message of(JsonNode json) {
        return new Message(json, "reply");
    }

    Message field(String field) {
        return new Message(json.path(field), field);
    }

    boolean isPresent() {
        return !json.isMissingNode() && !json.isNull();
    }

    List<Message> elements(int min, int max) throws SyncException {
        require(json.size() >= min && json.size() <= max);
        return firstElements(max);
    }

    List<Message> firstElements(int max) throws SyncException {
        require(json.isArray());
        return json.valueStream()
                .limit(max)
                .map(element -> new Message(element, name))
                .toList();
    }

    BigInteger uint(int bits) throws SyncException {
        require(json.isTextual() && json.asText().matches("0|[1-9][0-9]{0,77}"));
        BigInteger number = new BigInteger(json.asText());
        require(number.bitLength() <= bits);
        return number;
    }

    long slot() throws SyncException {
        return uint(SLOT_BITS).longValueExact();
    }

    byte[] bytes(int length) throws SyncException {
        byte[] bytes = bytesUpTo(length);
        require(bytes.length == length);
        return bytes;
    }

    byte[] bytesUpTo(int maxLength) throws SyncException {
        String text = json.asText();
        require(text.startsWith("0x")
                && text.length() % 2 == 0
                && text.length() <= 2 + 2 * maxLength
                && text.chars().skip(2).allMatch(HexFormat::isHexDigit));
        return HexFormat.of().parseHex(text, 2, text.length());
    }

    Bytes32 root() throws SyncException {
        return Bytes32.of(bytes(Bytes32.LENGTH));
    }

    List<Bytes32> branch() throws SyncException {
        List<Bytes32> branch = new ArrayList<>();
        for (Message node : elements(1, MAX_BRANCH_NODES)) {
            branch.add(node.root());
        }
        return branch;
    }

    /** Throws unless this is a Merkle branch from the leaf at a generalized index to the root. */
    void requireProves(Bytes32 leaf, int index, Bytes32 root) throws SyncException {
        if (!Ssz.proves(branch(), leaf, index, root)) {
            throw SyncException.invalid("a wrong " + name);
        }
    }

    void require(boolean isWellFormed) throws SyncException {
        if (!isWellFormed) {
            throw SyncException.invalid("a missing or malformed " + name);
        }
    }
}
