package org.morphogen.coordinator.building.cuckoo;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Small copies of mainnet's tries: as in November 2025, an account's value has some 16 bytes and a slot's 12, and
 * contracts have 57 slots on average. Leaves can come and go.
 */
final class MainnetTries {
    private static final int[] ACCOUNT_BYTES = {12, 12, 12, 12, 12, 12, 13, 13, 13, 45};
    private static final int[] SLOT_BYTES = {1, 1, 1, 9, 10, 10, 11, 21, 21, 33};
    private static final int SLOTS_PER_CONTRACT = 57;

    private final SplittableRandom random;
    private final int[] valueBytes;
    private final List<TrieModel> tries = new ArrayList<>();
    /** For each leaf that was there at first, the number of its trie. */
    private final int[] trieOfLeaf;

    private int leaves;

    private MainnetTries(int leaves, int[] valueBytes, SplittableRandom random) {
        this.random = random;
        this.valueBytes = valueBytes;
        this.trieOfLeaf = new int[leaves];
    }

    /** Creates accounts, all in one trie. With 1.4 or 22 million, groups are as large as those of 350 million. */
    static MainnetTries accounts(int leaves, SplittableRandom random) {
        MainnetTries accounts = new MainnetTries(leaves, ACCOUNT_BYTES, random);
        accounts.create(leaves);
        return accounts;
    }

    /**
     * Creates the slots of many contracts. The sizes of contracts follow a power law; so few contracts have hardly any
     * large ones, so these are added until the average is that of mainnet.
     */
    static MainnetTries slots(int leaves, SplittableRandom random) {
        MainnetTries slots = new MainnetTries(leaves, SLOT_BYTES, random);
        int largest = leaves / 12;
        for (int contract = 0; contract < leaves / SLOTS_PER_CONTRACT; contract++) {
            slots.create((int) Math.min(largest, slotsOfContract(1 - random.nextDouble())));
        }
        while (slots.leaves < leaves) {
            slots.create((int) (largest * Math.pow(16, -random.nextDouble())));
        }
        return slots;
    }

    /** Returns how many slots a contract has if this share of all contracts has as many or more. */
    private static double slotsOfContract(double share) {
        double shareOfLarge = Math.pow(47, -1.005);
        return share > shareOfLarge ? Math.pow(share, -1 / 1.005) : 47 * Math.pow(share / shareOfLarge, -1 / 0.832);
    }

    private void create(int wanted) {
        TrieModel trie = new TrieModel(random);
        for (int i = 0; i < wanted && leaves < trieOfLeaf.length; i++) {
            trieOfLeaf[leaves++] = tries.size();
            trie.add(randomValueBytes());
        }
        tries.add(trie);
    }

    /** Puts the groups of all tries into a table, which follows their changes from now on. */
    void moveTo(TrieModel.Groups table) {
        tries.forEach(trie -> trie.moveTo(table));
    }

    /** Adds a leaf to one trie, and removes one from another. Larger tries are chosen more often. */
    void replaceLeaf() {
        randomTrie().add(randomValueBytes());
        TrieModel shrinking = randomTrie();
        while (shrinking.leaves() == 0) {
            shrinking = randomTrie();
        }
        shrinking.remove();
    }

    private TrieModel randomTrie() {
        return tries.get(trieOfLeaf[random.nextInt(trieOfLeaf.length)]);
    }

    private int randomValueBytes() {
        return valueBytes[random.nextInt(valueBytes.length)];
    }
}
