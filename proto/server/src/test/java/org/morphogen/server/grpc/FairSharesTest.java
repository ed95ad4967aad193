package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairSharesTest {
    private static final int LIMIT = 100;

    private final FairShares shares = new FairShares(LIMIT);

    @Test
    void oneConnectionTakesHalf() {
        assertThat(takeAll(peer("192.0.2.1"))).isEqualTo(LIMIT / 2);
    }

    @Test
    void oneAddressLeavesAFifthToOthers() {
        List<Peer> greedy = Stream.generate(() -> peer("192.0.2.1")).limit(50).toList();
        greedy.forEach(this::takeAll);

        assertThat(shares.taken()).isEqualTo(LIMIT * 4 / 5);
        assertThat(shares.take(peer("192.0.2.2"), 10)).isTrue();
    }

    @Test
    void besideOneGreedyConnectionOthersOfItsAddressGetIn() {
        takeAll(peer("192.0.2.1"));

        assertThat(shares.take(peer("192.0.2.1"), 10)).isTrue();
    }

    @Test
    void theFirstMayTakeAllButNotMore() {
        Peer first = peer("192.0.2.1");

        assertThat(shares.take(first, LIMIT + 1)).isFalse();
        assertThat(shares.take(first, LIMIT)).isTrue();
        assertThat(shares.take(peer("192.0.2.2"), 1)).isFalse();
        shares.giveBack(first, LIMIT);
        assertThat(shares.taken()).isZero();
        assertThat(shares.take(peer("192.0.2.2"), 1)).isTrue();
    }

    @Test
    void onlyTheTotalLimitAppliesToPartyMembers() {
        assertThat(takeAll(new Peer(address("192.0.2.1"), true))).isEqualTo(LIMIT);
    }

    @Test
    void allAddressesOfAnIpv6NetworkAreOne() {
        for (int host = 1; host < 50; host++) {
            takeAll(peer("2001:db8:1:2::" + host));
        }

        assertThat(shares.taken()).isEqualTo(LIMIT * 4 / 5);
        assertThat(shares.take(peer("2001:db8:1:3::1"), 10)).isTrue();
    }

    private int takeAll(Peer peer) {
        int taken = 0;
        while (shares.take(peer, 1)) {
            taken++;
        }
        return taken;
    }

    private static Peer peer(String address) {
        return new Peer(address(address), false);
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
