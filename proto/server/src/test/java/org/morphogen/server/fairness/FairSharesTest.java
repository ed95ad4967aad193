package org.morphogen.server.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Seeds;
import org.morphogen.server.fairness.FairShares.Share;
import org.morphogen.server.fairness.FairShares.Victim;

final class FairSharesTest {
    private static final int LIMIT = 256;

    private long nanos;
    private final FairShares shares = new FairShares(LIMIT, Victim.NEWEST, Runnable::run, () -> nanos);
    private int evictions;

    @Test
    void anIdleServerRefusesNobody() {
        assertThat(takeAll(peer("192.0.2.1"))).hasSize(LIMIT);
        assertThat(evictions).isZero();
    }

    @Test
    void addressesThatTakeAllTheyCanLeaveRoomForANewcomer() {
        List<List<Share>> greedy = IntStream.rangeClosed(1, 64)
                .mapToObj(host -> takeAll(peer("192.0.2." + host)))
                .toList();

        assertThat(greedy).allSatisfy(taken -> assertThat(held(taken)).isBetween(2L, 6L));
        assertThat(takeAll(peer("198.51.100.1"))).hasSizeGreaterThanOrEqualTo(3);
        assertThat(shares.taken()).isEqualTo(LIMIT);
    }

    @Test
    void equalHoldersKeepAFullPoolForTenSecondsAlone() {
        FairShares two = new FairShares(2, Victim.IDLEST, Runnable::run, () -> nanos);
        Share first = two.take(peer("192.0.2.1"), 1, () -> {}).orElseThrow();
        nanos += Duration.ofSeconds(5).toNanos();
        Share second = two.take(peer("192.0.2.2"), 1, () -> {}).orElseThrow();
        assertThat(two.take(peer("192.0.2.3"), 1, () -> {})).isEmpty();

        nanos += Duration.ofSeconds(5).toNanos();

        assertThat(two.take(peer("192.0.2.2"), 1, () -> {})).isEmpty();
        assertThat(two.take(peer("192.0.2.3"), 1, () -> {})).isPresent();
        assertThat(List.of(first, second)).filteredOn(Share::isEvicted).containsExactly(first);
    }

    @Test
    void theLargestHolderLosesItsNewest() {
        Share modest = take(peer("192.0.2.2"), 100).orElseThrow();
        List<Share> greedy = takeAll(peer("192.0.2.1"));

        assertThat(take(peer("192.0.2.3"), 1)).isPresent();
        assertThat(greedy).filteredOn(Share::isEvicted).containsExactly(greedy.getLast());
        assertThat(modest.isEvicted()).isFalse();
        assertThat(evictions).isOne();

        greedy.getLast().close();
        assertThat(greedy.getLast().resize(1)).isFalse();
        assertThat(shares.taken()).as("an evicted share is given back once").isEqualTo(LIMIT);
    }

    @Test
    void orItsIdlest() {
        FairShares connections = new FairShares(3, Victim.IDLEST, Runnable::run, () -> nanos);
        List<Share> open = IntStream.range(0, 3)
                .mapToObj(_ -> connections
                        .take(peer("192.0.2.1").wholeAddress(), 1, () -> {})
                        .orElseThrow())
                .toList();
        open.getFirst().touch();

        assertThat(connections.take(peer("192.0.2.2"), 1, () -> {})).isPresent();
        assertThat(open).extracting(Share::isEvicted).containsExactly(false, true, false);
    }

    @Test
    void moreAddressesOfAnIpv6SiteGetItNoMore() {
        List<Share> site = new ArrayList<>();
        IntStream.range(0, 200).forEach(network -> site.addAll(takeAll(peer("2001:db8:1:" + network + "::1"))));

        assertThat(takeAll(peer("2001:db8:2::1"))).hasSize(LIMIT / 2);
        assertThat(held(site)).isEqualTo(LIMIT / 2);
    }

    @Test
    void aTokenIsOneCallerFromAnyAddress() {
        IntStream.rangeClosed(1, 50)
                .forEach(host -> takeAll(peer("192.0.2." + host).withToken("greedy")));

        assertThat(takeAll(peer("192.0.2.1").withToken("modest"))).hasSize(LIMIT / 2);
    }

    @Test
    void connectionsOfOneAddressShareWhatItGets() {
        takeAll(peer("192.0.2.1"));

        assertThat(takeAll(peer("192.0.2.1"))).hasSize(LIMIT / 2);
    }

    @Test
    void membersOfThePartyEvictAndAreNotEvicted() {
        takeAll(peer("192.0.2.1"));
        List<Share> member = takeAll(Peer.of(InetAddress.ofLiteral("192.0.2.2"), () -> true));

        assertThat(member).hasSize(LIMIT);
        assertThat(take(peer("192.0.2.3"), 1)).isEmpty();
    }

    @Test
    void whatCanNeverFitEvictsNobody() {
        takeAll(peer("192.0.2.1"));

        assertThat(take(Peer.of(InetAddress.ofLiteral("192.0.2.2"), () -> true), LIMIT + 1))
                .isEmpty();
        assertThat(evictions).isZero();
    }

    @Test
    void nothingIsLeftAfterAnyChanges() {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        List<Share> all = new ArrayList<>();
        for (int step = 0; step < 5_000; step++) {
            all.add(shares.newShare(peer("192.0.2." + random.nextInt(8)), () -> {}));
            var _ = all.get(random.nextInt(Math.max(0, all.size() - 30), all.size()))
                    .resize(random.nextInt(60));
            assertThat(shares.taken()).as("seed %d", seed).isBetween(0L, (long) LIMIT);
        }
        all.forEach(Share::close);

        assertThat(shares.taken()).as("seed %d", seed).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {21, 700, 3000})
    void aLightCallersLargeShareGetsInAndStaysBesideManySmallOnes(int callers) {
        FairShares keys = new FairShares(16_384, Victim.NEWEST, Runnable::run, () -> nanos);
        Runnable refill = () -> IntStream.range(0, 6000).forEach(i -> ranked(keys, i % callers, 1000, 24));
        refill.run();

        List<Share> wave = IntStream.of(792, 48, 792, 792)
                .mapToObj(amount -> ranked(keys, callers, 999, amount).orElseThrow())
                .toList();
        refill.run();

        assertThat(wave).noneMatch(Share::isEvicted);
        assertThat(keys.taken()).isBetween(16_384L - 23, 16_384L);
    }

    @Test
    void largeSharesFromEverNewAddressesLeaveAHeavyCallerItsSmallOne() {
        IntStream.range(1, 100).forEach(caller -> ranked(shares, caller, 0, LIMIT / 8));
        Share small = ranked(shares, 0, 1_000_000, 4).orElseThrow();
        IntStream.range(100, 200).forEach(caller -> ranked(shares, caller, 0, LIMIT / 8));

        assertThat(small.isEvicted()).isFalse();
    }

    @Test
    void oneCallerHasPriorityForAQuarterAndGivesWayToMembers() {
        IntStream.range(1, 2 * LIMIT).forEach(caller -> ranked(shares, caller, 1000, 1));
        ranked(shares, 0, 0, LIMIT / 4).orElseThrow().close();

        assertThat(ranked(shares, 0, 0, LIMIT / 4)).isPresent();
        assertThat(ranked(shares, 0, 0, 1)).isEmpty();
        assertThat(takeAll(Peer.of(InetAddress.ofLiteral("192.0.2.2"), () -> true)))
                .hasSize(LIMIT);
    }

    @Test
    void aShareKeepsItsPriorityWhenItGrows() {
        IntStream.range(1, 2 * LIMIT).forEach(caller -> ranked(shares, caller, 1000, 1));
        Share light = ranked(shares, 0, 0, 3).orElseThrow();

        assertThat(light.resize(LIMIT / 4)).isTrue();
        assertThat(light.resize(LIMIT / 2)).isFalse();
        IntStream.range(1, 2 * LIMIT).forEach(caller -> ranked(shares, caller, 1000, 1));
        assertThat(light.isEvicted()).isFalse();
        assertThat(shares.taken()).isEqualTo(LIMIT);
    }

    private static Optional<Share> ranked(FairShares pool, int caller, long demand, long amount) {
        Peer peer = Peer.of(InetAddresses.fromInteger(caller));
        Share share = pool.newShare(peer, new RecentDemand.Rank(demand, caller), () -> {});
        return share.resize(amount) ? Optional.of(share) : Optional.empty();
    }

    private static long held(List<Share> taken) {
        return taken.stream().filter(share -> !share.isEvicted()).count();
    }

    private Optional<Share> take(Peer peer, long amount) {
        return shares.take(peer, amount, () -> evictions++);
    }

    private List<Share> takeAll(Peer peer) {
        List<Share> taken = new ArrayList<>();
        for (Optional<Share> next = take(peer, 1); next.isPresent(); next = take(peer, 1)) {
            taken.add(next.get());
        }
        return taken;
    }

    private static Peer peer(String address) {
        return Peer.of(InetAddress.ofLiteral(address));
    }
}
