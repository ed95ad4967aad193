package org.morphogen.coordinator.health.probe;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.morphogen.coordinator.feed.block.HeaderRlp;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.EpochBinding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the time of the newest block that both parties list, as wallets do: in its header, or else as the time since which a
 * party has had no newer one. One thread polls; any may read the age.
 */
public final class BlockAgeWatch {
    private static final Logger LOG = LoggerFactory.getLogger(BlockAgeWatch.class);

    private final Supplier<Optional<Prober.Sight>> sight;
    private final Headers headers;
    private final Duration limit;
    private final InstantSource clock;
    private volatile Optional<Dated> dated = Optional.empty();

    /** Where headers come from. */
    public interface Headers {
        /** Returns the RLP of those with these numbers that can be had. */
        List<ByteString> of(Set<Long> numbers) throws InterruptedException;
    }

    private record Dated(ByteString hash, Instant time) {}

    /**
     * Creates a watch that knows no header before {@link #poll}.
     *
     * @param sight empty while the party serves nothing, and if it follows no execution client
     * @param limit the age that wallets accept; zero for any
     */
    public BlockAgeWatch(Supplier<Optional<Prober.Sight>> sight, Headers headers, Duration limit, InstantSource clock) {
        this.sight = sight;
        this.headers = headers;
        this.limit = limit;
        this.clock = clock;
    }

    public void poll() throws InterruptedException {
        Optional<EpochBinding> lacking = sight.get()
                .map(Prober.Sight::newest)
                .filter(epoch -> stated(epoch).isEmpty());
        if (lacking.isEmpty() || limit.isZero()) {
            return;
        }
        ByteString hash = lacking.get().getBlockHash();
        dated = headersAt(lacking.get().getBlockNumber()).stream()
                .filter(rlp -> DeltaCodec.bytes(RawBlock.hash(rlp)).equals(hash))
                .findFirst()
                .map(rlp -> new Dated(hash, HeaderRlp.time(rlp)));
    }

    private List<ByteString> headersAt(long number) throws InterruptedException {
        try {
            return headers.of(Set.of(number));
        } catch (MorphogenException e) {
            // This is usual at a start, and the status reports a lasting cause. The next poll asks again.
            LOG.debug("Cannot get the timestamp of block {}: {}", number, e.getMessage());
            return List.of();
        }
    }

    /** Until the next poll, a new block has the time of the one before: a party that catches up must not seem to be there. */
    public BlockAge age() {
        return new BlockAge(
                clock.instant(), sight.get().map(now -> dated.map(Dated::time).orElseGet(() -> headSince(now))), limit);
    }

    private Optional<Dated> stated(EpochBinding epoch) {
        return dated.filter(known -> known.hash().equals(epoch.getBlockHash()));
    }

    private static Instant headSince(Prober.Sight now) {
        long own = now.own().getServing().getHeadSince();
        return Instant.ofEpochSecond(now.used()
                .map(pair -> Math.min(
                        pair.own().getHeadSince(), Math.max(0, pair.theirs().getHeadSince())))
                .orElse(own));
    }
}
