package org.morphogen.party.settings;

/**
 * What a party remembers between starts, in party.json.
 *
 * @param joined whether its first snapshot came from the other party
 * @param chain the execution client's chain id, with its name if it has one; empty if the party follows none
 * @param memoryBytes the memory that the party had at its last start
 * @param gpuBytes the room for rows that its GPUs had then; 0 if it scans on the CPU, or {@link #NO_ENGINE}
 * @param published whether the party has ever served, after which its first snapshot is not made again
 */
public record PartyRecord(int party, boolean joined, String chain, long memoryBytes, long gpuBytes, boolean published) {
    /** The party has not chosen its engine. If it has served, its node did that at each start. */
    public static final long NO_ENGINE = -1;

    static final PartyRecord NEW = new PartyRecord(0, false, "", 0, NO_ENGINE, false);

    public PartyRecord afterPublishing() {
        return new PartyRecord(party, joined, chain, memoryBytes, gpuBytes, true);
    }

    public PartyRecord with(String newChain, Capacity capacity) {
        return new PartyRecord(party, joined, newChain, capacity.memoryBytes(), capacity.gpuBytes(), published);
    }

    /** Returns the memory of the last start, without any disk. */
    public Capacity capacity() {
        return new Capacity(memoryBytes, gpuBytes, 0);
    }
}
