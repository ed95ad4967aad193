package org.morphogen.coordinator.upkeep.backup;

import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.data.Stat;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.server.zookeeper.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the record of the backups in ZooKeeper. Every coordinator writes it, so its version guards it and no term. Thread-safe. */
public record BackupZnode(CuratorFramework client, ZooKeeperMirror mirror, String path) implements BackupRecord.Shared {
    private static final Logger LOG = LoggerFactory.getLogger(BackupZnode.class);
    private static final RecordCodec<BackupRecord> CODEC = new RecordCodec<>(BackupRecord.class);

    @Override
    public BackupRecord read() {
        return mirror.read(path, CODEC).orElse(BackupRecord.NONE);
    }

    @Override
    public void change(UnaryOperator<BackupRecord> change) {
        if (!mirror.connected()) {
            return;
        }
        try {
            if (client.checkExists().forPath(path) == null) {
                client.create().forPath(path, CODEC.encode(change.apply(BackupRecord.NONE)));
                return;
            }
            Stat stat = new Stat();
            BackupRecord before =
                    CODEC.decode(path, client.getData().storingStatIn(stat).forPath(path));
            client.setData().withVersion(stat.getVersion()).forPath(path, CODEC.encode(change.apply(before)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.debug("The record of the backups will be changed later", e);
        }
    }
}
