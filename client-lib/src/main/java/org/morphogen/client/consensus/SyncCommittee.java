package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.bouncycastle.crypto.bls.BLS12_381G1;
import org.bouncycastle.crypto.bls.BLS12_381ProofOfPossession;
import org.bouncycastle.crypto.bls.BLS12_381Serialization;
import org.bouncycastle.math.ec.ECCurve;
import org.bouncycastle.math.ec.ECPoint;
import org.morphogen.hash.Bytes32;

/** The public keys of one period's sync committee. Only this class needs BouncyCastle. Not thread-safe. */
final class SyncCommittee {
    static final int SIGNATURE_BYTES = 96;
    private static final int KEY_BYTES = 48;
    private static final ECCurve CURVE = BLS12_381G1.createCurve();

    /** The seats' keys, and last their sum. */
    private final List<byte[]> keys = new ArrayList<>();
    /** Decompressing a key takes a square root, and the same members tend to be absent again. */
    private final Map<Integer, ECPoint> points = new HashMap<>();

    private final int seats;
    private final Bytes32 root;

    SyncCommittee(Message committee, int seats) throws SyncException {
        this.seats = seats;
        for (Message key : committee.field("pubkeys").elements(seats, seats)) {
            keys.add(key.bytes(KEY_BYTES));
        }
        Bytes32 ofSeats = Ssz.root(keys.stream().map(Ssz::packed).toList());
        keys.add(committee.field("aggregate_pubkey").bytes(KEY_BYTES));
        this.root = Ssz.hash(ofSeats, Ssz.packed(keys.getLast()));
    }

    Bytes32 root() {
        return root;
    }

    /** Returns the form that the constructor reads. */
    JsonNode toJson() {
        List<String> texts =
                keys.stream().map(key -> "0x" + HexFormat.of().formatHex(key)).toList();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        texts.subList(0, seats).forEach(json.putArray("pubkeys")::add);
        return json.put("aggregate_pubkey", texts.getLast());
    }

    boolean hasSigned(BitSet signers, Bytes32 signingRoot, byte[] signature) {
        try {
            // The beacon state proves the sum of all keys, so only those of absent members are needed.
            ECPoint key = point(seats);
            for (int seat = signers.nextClearBit(0); seat < seats; seat = signers.nextClearBit(seat + 1)) {
                key = key.subtract(point(seat));
            }
            return BLS12_381ProofOfPossession.verify(
                    key.normalize(), signingRoot.bytes(), BLS12_381Serialization.decompressG2(signature));
        } catch (IllegalArgumentException | IllegalStateException | ArithmeticException e) {
            return false;
        }
    }

    private ECPoint point(int index) {
        return points.computeIfAbsent(index, at -> BLS12_381Serialization.decompressG1(keys.get(at), CURVE));
    }
}
