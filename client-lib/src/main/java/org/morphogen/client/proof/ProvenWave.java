package org.morphogen.client.proof;

import java.util.Map;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * What a wave has proved. What is neither here nor failed has to wait for the next wave: a code that is unfinished or has no place, or
 * a leaf whose rows did not fit into the lanes or folds, or whose tag another has too. Only under cover is such a leaf not rare. Secret.
 *
 * @param intact false if a row had a wrong seal, a dummy's included: a party lies or is damaged, and nothing else is given.
 *     Send the rest of the burst all the same; stopping would tell a liar that its guess was wrong
 * @param accounts each with those of its wanted slots that were proved
 * @param codes by their hashes. Nobody may modify the arrays
 * @param failures why an account, one of its slots or its code was not proved under right seals
 * @param unfinished what to hand to the next wave, if this one had a pool of pages
 */
public record ProvenWave(
        StateVersion asOf,
        boolean intact,
        Map<Address, ProvenAccount> accounts,
        Map<Bytes32, byte[]> codes,
        Map<Address, MorphogenException> failures,
        UnfinishedCodes unfinished) {
    public ProvenWave {
        accounts = Map.copyOf(accounts);
        codes = Map.copyOf(codes);
        failures = Map.copyOf(failures);
    }

    /** Creates a result without unfinished codes. */
    public ProvenWave(
            StateVersion asOf,
            boolean intact,
            Map<Address, ProvenAccount> accounts,
            Map<Bytes32, byte[]> codes,
            Map<Address, MorphogenException> failures) {
        this(asOf, intact, accounts, codes, failures, UnfinishedCodes.NONE);
    }

    /** Omits what was found. */
    @Override
    public String toString() {
        return "ProvenWave[hidden, asOf=" + asOf + "]";
    }
}
