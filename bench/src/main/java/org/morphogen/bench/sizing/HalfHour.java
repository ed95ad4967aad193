package org.morphogen.bench.sizing;

import static java.util.Collections.nCopies;

import java.time.Duration;
import java.util.List;
import org.morphogen.client.proof.WaveShape;

/**
 * The waves of a wallet's reference half hour, padding included.
 *
 * @param unlistedCall a first call of a token that is not listed
 * @param estimate one burst that stands for the real transactions of {@code docs/performance.md}, other than transfers
 *     and approvals
 */
public record HalfHour(List<WaveShape> unlistedCall, List<WaveShape> estimate) {
    static final long NANOS = Duration.ofMinutes(30).toNanos();
    static final WaveShape SMALL = new WaveShape(8, 8, 0);

    private static final WaveShape LARGE = new WaveShape(16, 32, 0);
    private static final List<WaveShape> ALTERNATING = List.of(new WaveShape(4, 0, 2), new WaveShape(0, 8, 0));

    public static final HalfHour CURRENT =
            new HalfHour(concat(nCopies(4, ALTERNATING)), concat(nCopies(6, ALTERNATING)));

    /** Returns a quote, the unlisted call, three accounts with 20 tokens, and the estimate. */
    List<List<WaveShape>> bursts() {
        return List.of(nCopies(8, SMALL), unlistedCall, List.of(LARGE, LARGE, SMALL), estimate);
    }

    public List<WaveShape> waves() {
        return concat(bursts());
    }

    /** Returns how many wallets ask for all of a server's arithmetic. */
    public int saturatingWallets(SimulatedState state, SimulatedServer server) {
        return (int) Math.ceil(server.keyBytesPerNano() * NANOS / state.keyBytes(waves()));
    }

    private static List<WaveShape> concat(List<List<WaveShape>> parts) {
        return parts.stream().flatMap(List::stream).toList();
    }
}
