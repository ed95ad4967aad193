package org.morphogen.client.consensus;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Judges the age of the block from which the light client goes on. The validators of an old one may have exited, and
 * so have nothing to lose by signing another chain.
 *
 * @param maxDays the age beyond which a block is refused; by default, the age that is safe today
 */
record WeakSubjectivity(BeaconChain chain, InstantSource clock, OptionalInt maxDays) {
    private static final int TWO_WEEKS = 14;
    /** Mainnet's weak subjectivity period from Gloas on, which lets validators exit faster (EIP-8061). */
    private static final int GLOAS_SAFE_DAYS = 7;

    boolean isTooOld(long slot) {
        return isOlderThan(maxDays.orElseGet(this::safeDays), slot);
    }

    /** Returns the limit in words. */
    String limit() {
        return inWords(maxDays.orElseGet(this::safeDays));
    }

    /** Returns a warning if the block of this slot is older than is safe today, which only the user can allow. */
    Optional<Warning> warningFor(long slot) {
        int safeDays = safeDays();
        if (!isOlderThan(safeDays, slot)) {
            return Optional.empty();
        }
        return Optional.of(new Warning(
                Warning.Kind.OLD_CHECKPOINT,
                "The light client went on from a block that was more than " + inWords(safeDays)
                        + " old. Validators who have exited since could have signed a false chain."
                        + SyncException.CHECKPOINT_ADVICE + " To refuse such blocks, remove --max-checkpoint-days."));
    }

    private int safeDays() {
        return chain.hasBegun(Fork.GLOAS, chain.slotAt(clock.instant())) ? GLOAS_SAFE_DAYS : TWO_WEEKS;
    }

    private boolean isOlderThan(int days, long slot) {
        return chain.timeOf(slot).plus(Duration.ofDays(days)).isBefore(clock.instant());
    }

    private static String inWords(int days) {
        return switch (days) {
            case 1 -> "a day";
            case TWO_WEEKS -> "two weeks";
            default -> days + " days";
        };
    }
}
