package org.morphogen.coordinator.cluster.otherparty;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;

@Tag("slow")
class HostZnodeTest {
    @Test
    void aNewCoordinatorWithTheSameSettingsFindsTheLastRecord(@TempDir Path folder) throws Exception {
        PartyName named = PartyName.parse("pir1.a.example");
        KnownHosts first = KnownHosts.of(named.endpoints());
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder);
                CuratorFramework client = zooKeeper.connect()) {
            client.create().forPath("/party");
            HostZnode znode = new HostZnode(client, "/party", named.endpoints());
            assertThat(znode.hasAnswered()).isFalse();
            assertThat(znode.read()).isEmpty();
            assertThat(znode.hasAnswered()).isTrue();

            znode.write(first.record());
            znode.write(first.list(List.of("pir2.a.example:443")).record());

            assertThat(OtherHosts.of(named, new HostZnode(client, "/party", named.endpoints()))
                            .namedAndListed())
                    .isEqualTo(PartyName.parse("pir1.a.example,pir2.a.example").endpoints());
            assertThat(new HostZnode(client, "/party", List.of(new Endpoint("other.example", 443))).read())
                    .isEmpty();
        }
    }
}
