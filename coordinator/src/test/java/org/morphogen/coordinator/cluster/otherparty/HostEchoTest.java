package org.morphogen.coordinator.cluster.otherparty;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.ClusterView;

class HostEchoTest {
    @Test
    void machinesThatComeAndGoUseNoListsUp() {
        HostEcho echo = new HostEcho();
        List<String> all = List.of("a.example:443", "b.example:443", "c.example:443");
        for (int outage = 0; outage < 50; outage++) {
            List<String> running = all.subList(outage % 2, all.size());
            ClusterView other =
                    ClusterView.newBuilder().addAllCoordinators(running).build();
            ClusterView.Builder own = ClusterView.newBuilder();

            echo.hear(other, outage);
            echo.state(other, own);

            assertThat(own.getOtherCoordinatorsList()).isEqualTo(running);
        }
    }
}
