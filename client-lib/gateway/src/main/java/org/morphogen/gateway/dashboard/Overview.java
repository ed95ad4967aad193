package org.morphogen.gateway.dashboard;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The gateway's state at one moment, as one viewer may see it.
 *
 * @param chain empty until the parties have stated it
 * @param trust what the answers rest on, in sentences
 * @param warnings what the user should know although the gateway answers
 * @param activity empty for a viewer without the secret
 * @param lookupTimeout how long the page waits for a lookup
 */
public record Overview(
        Optional<Chain> chain,
        List<Party> parties,
        List<String> trust,
        List<String> warnings,
        Optional<Activity> activity,
        List<Observer> observers,
        Duration lookupTimeout) {

    /**
     * The chain that wallets are told.
     *
     * @param latest the number of the block that reads use
     * @param newest the same, unless one party is ahead of the other: then that party's block
     */
    public record Chain(String name, long id, Optional<Long> latest, Optional<Long> newest) {}

    /** A party, whose number is unknown until both have answered. */
    public record Party(Optional<Integer> number, String name, String state, boolean isWell) {}

    /**
     * What tells of the wallet's use.
     *
     * @param suspects a note on each contract that keeps reading new state
     * @param isBackingOff whether lookups are paused after a wrong seal
     * @param isResting whether all connections are closed until the next call
     */
    public record Activity(
            long sentBytes, long receivedBytes, List<String> suspects, boolean isBackingOff, boolean isResting) {}

    /** A row of the table of who sees what. The remedies say how to show this observer less. */
    public record Observer(String role, String name, List<String> sees, List<String> hidden, List<String> remedies) {}
}
