package org.morphogen.deploy.launch;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.server.cluster.LookupVerdict;

/**
 * What came of a proven read by a new client; also the JSON of {@code morphogen probe}.
 *
 * @param seconds until the answer or the failure, connecting included
 * @param blockNumber null if the read has failed
 * @param blockAgeSeconds null also if no party serves the block's header
 */
record OutsideProbe(
        boolean success,
        String message,
        double seconds,
        @Nullable Long blockNumber,
        @Nullable Long blockAgeSeconds,
        @JsonIgnore int exitCode) {
    private static final int ADDRESS_BYTES = 20;

    /**
     * Reads a random account. The proof of its absence goes through the same tables as any other.
     *
     * @param maxAge zero for any
     */
    static OutsideProbe make(ClientOptions parties, ClientSettings settings, Duration maxAge) {
        byte[] address = new byte[ADDRESS_BYTES];
        new SecureRandom().nextBytes(address);
        long begin = System.nanoTime();
        // A stale block is read all the same, so that its number and age are reported.
        try (MorphogenClient client = parties.connect(settings.withMaxAge(Duration.ZERO))) {
            StateVersion asOf = read(client, Address.of(address));
            double seconds = secondsSince(begin);
            Optional<Duration> age = asOf.time()
                    .map(time -> Duration.between(time, Instant.now()))
                    .map(since -> since.isNegative() ? Duration.ZERO : since);
            return of(asOf.block().number(), age, maxAge, seconds);
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.SETTINGS_INVALID) {
                throw e;
            }
            int code = e.reason() == FailureReason.PROOF_INVALID ? ExitCode.UNREADABLE : ExitCode.DOWN;
            MorphogenException told = e.reason() == FailureReason.DEADLINE_PASSED
                    ? e.advising("Tell that party's operator, who can run 'morphogen admin status' for details.")
                    : e;
            return new OutsideProbe(false, "no. " + told.explain(), secondsSince(begin), null, null, code);
        }
    }

    private static StateVersion read(MorphogenClient client, Address address) {
        return switch (client.stateTree()) {
            case MERKLE_PATRICIA -> client.account(address).asOf();
            case BINARY ->
                client.atBlock(BlockChoice.LATEST)
                        .binaryAccounts(List.of(new AccountSlots(address, List.of())))
                        .getFirst()
                        .asOf();
        };
    }

    static OutsideProbe of(long block, Optional<Duration> age, Duration maxAge, double seconds) {
        boolean isTooOld = maxAge.isPositive()
                && age.filter(known -> known.compareTo(maxAge) > 0).isPresent();
        String read = String.format(
                Locale.ROOT,
                "A verified read of block %d took %.2f s. %s",
                block,
                seconds,
                age.map(known -> "That block is " + LookupVerdict.age(known) + " old.")
                        .orElse("Its age is unknown, since no party serves its header."));
        return new OutsideProbe(
                !isTooOld,
                isTooOld
                        ? "no. " + read + " Wallets refuse it: 'morphogen admin status' shows which party has stalled."
                        : "yes. " + read,
                seconds,
                block,
                age.map(Duration::toSeconds).orElse(null),
                isTooOld ? ExitCode.DOWN : ExitCode.OK);
    }

    private static double secondsSince(long nanos) {
        return Math.round((System.nanoTime() - nanos) / 1e6) / 1e3;
    }
}
