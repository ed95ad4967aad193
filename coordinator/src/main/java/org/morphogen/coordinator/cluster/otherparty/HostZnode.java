package org.morphogen.coordinator.cluster.otherparty;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.OtherPartyRecord;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the other party's hosts in ZooKeeper, for a coordinator that is new or was away. A write may overtake another, whose
 * writer then merges both. Thread-safe.
 */
public final class HostZnode implements HostStore {
    private static final Logger LOG = LoggerFactory.getLogger(HostZnode.class);

    private final CuratorFramework client;
    private final String path;
    private volatile boolean hasAnswered;

    /** Only coordinators whose settings name the same hosts share a record. */
    public HostZnode(CuratorFramework client, String root, List<Endpoint> configured) {
        String names = String.join(",", KnownHosts.of(configured).record().getConfiguredList());
        this.client = client;
        this.path = root + "/other-party-"
                + Sha256.of(names.getBytes(StandardCharsets.UTF_8)).hex();
    }

    private interface Access<T> {
        T run() throws Exception;
    }

    @Override
    public Optional<OtherPartyRecord> read() {
        Optional<byte[]> stored = attempt(() -> client.checkExists().forPath(path) == null
                ? new byte[0]
                : client.getData().forPath(path));
        stored.ifPresent(_ -> hasAnswered = true);
        return stored.flatMap(HostFile::parse);
    }

    @Override
    public boolean hasAnswered() {
        return hasAnswered;
    }

    @Override
    public void write(OtherPartyRecord record) {
        var _ = attempt(() -> client.create().orSetData().forPath(path, record.toByteArray()));
    }

    private <T> Optional<T> attempt(Access<T> access) {
        try {
            return client.getZookeeperClient().isConnected() ? Optional.ofNullable(access.run()) : Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.debug("{} is not available: {}", path, e.toString());
        }
        return Optional.empty();
    }
}
