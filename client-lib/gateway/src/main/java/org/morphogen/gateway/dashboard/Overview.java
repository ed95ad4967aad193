package org.morphogen.gateway.dashboard;

import java.util.List;
import java.util.Optional;

/**
 * The gateway's state at one moment.
 *
 * @param chain empty until the parties have stated it
 * @param trust what the answers rest on, in sentences
 * @param warnings what the user should know although the gateway answers
 * @param suspects a note on each contract that keeps reading new state
 * @param isBackingOff whether lookups are paused after a wrong seal
 * @param isResting whether all connections are closed until the next call
 */
public record Overview(
        Optional<Chain> chain,
        List<Party> parties,
        long sentBytes,
        long receivedBytes,
        List<String> trust,
        List<String> warnings,
        List<String> suspects,
        boolean isBackingOff,
        boolean isResting,
        List<Observer> observers) {

    /** The chain that wallets are told, and the number of its latest block. */
    public record Chain(String name, long id, Optional<Long> latest) {}

    /** A party, whose number is unknown until both have answered. */
    public record Party(Optional<Integer> number, String name, String state, boolean isWell) {}

    /** A row of the table of who sees what. The remedies say how to show this observer less. */
    public record Observer(String role, String name, List<String> sees, List<String> hidden, List<String> remedies) {}
}
