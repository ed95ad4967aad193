package org.morphogen.deploy.party;

/**
 * What a party remembers between starts, in party.json.
 *
 * @param joined whether its first snapshot came from the other party
 * @param chain the execution client's chain id, with its name if it has one; empty if the party follows none
 * @param memoryBytes the memory that the party had at its last start
 * @param published whether the party has ever served, after which its first snapshot is not made again
 */
record PartyRecord(int party, boolean joined, String chain, long memoryBytes, boolean published) {
    static final PartyRecord NEW = new PartyRecord(0, false, "", 0, false);

    PartyRecord afterPublishing() {
        return new PartyRecord(party, joined, chain, memoryBytes, true);
    }
}
