package org.morphogen.deploy.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.BasicAccount;

/** Accounts and slots after a block, as a live node reports them. */
record NodeAccounts(Anvil anvil, long block) {
    static final BasicAccount EMPTY = new BasicAccount(BigInteger.ZERO, 0, false);
    /** The root node of a trie without leaves. */
    private static final String NO_LEAVES = "0x80";

    /** Returns the account, or {@link #EMPTY} if it does not exist. */
    BasicAccount account(String address) {
        String at = Anvil.hex(block);
        String code = anvil.call("eth_getCode", address, at).asText();
        return new BasicAccount(
                anvil.balance(address, block),
                Anvil.quantity(anvil.call("eth_getTransactionCount", address, at))
                        .longValueExact(),
                !code.equals("0x"));
    }

    /** Returns the slot's value, or zero if it is not set. */
    Bytes32 slot(String contract, Bytes32 slot) {
        return Bytes32.parse(anvil.call("eth_getStorageAt", contract, slot.toString(), Anvil.hex(block))
                .asText());
    }

    /**
     * Returns the nodes of the account's proof and of the slots' proofs, as the execution client lists them. anvil also
     * lists nodes under 32 bytes, which stand within their parents, and one for a trie without leaves; both are left
     * out, as other execution clients do.
     */
    List<List<String>> proofs(String address, List<Bytes32> slots) {
        JsonNode proof = proof(address, slots);
        List<List<String>> proofs = new ArrayList<>(List.of(nodes(proof.get("accountProof"))));
        proof.get("storageProof").forEach(slot -> proofs.add(nodes(slot.get("proof"))));
        return proofs;
    }

    /** Returns for how many of these slots the node's proof ends with a node that stands within its parent. */
    int embeddedLeaves(String contract, List<Bytes32> slots) {
        int embedded = 0;
        for (JsonNode slot : proof(contract, slots).get("storageProof")) {
            JsonNode nodes = slot.get("proof");
            embedded += nodes.size() > 1 && isShort(nodes.get(nodes.size() - 1)) ? 1 : 0;
        }
        return embedded;
    }

    private JsonNode proof(String address, List<Bytes32> slots) {
        return anvil.call(
                "eth_getProof", address, slots.stream().map(Bytes32::toString).toList(), Anvil.hex(block));
    }

    private static boolean isShort(JsonNode node) {
        return node.asText().length() < 2 + 2 * Bytes32.LENGTH;
    }

    private static List<String> nodes(JsonNode proof) {
        List<String> nodes = new ArrayList<>();
        for (JsonNode node : proof) {
            boolean isRoot = nodes.isEmpty() && !node.asText().equals(NO_LEAVES);
            if (isRoot || !isShort(node)) {
                nodes.add(node.asText());
            }
        }
        return nodes;
    }
}
