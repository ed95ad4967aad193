package org.morphogen.server.zookeeper;

import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.slf4j.LoggerFactory;

/** Keeps those who are no server of the party from changing its records. Every server takes the same steps, from one thread. */
interface RecordLock {
    Duration INTERVAL = Duration.ofSeconds(2);

    void step() throws Exception;

    /** Repeats the step in the background until the client is closed. */
    default void keepWhileOpen(CuratorFramework client) {
        Thread.ofVirtual().name("record-lock").start(() -> {
            try {
                while (client.getState() == CuratorFrameworkState.STARTED) {
                    if (client.getZookeeperClient().isConnected()) {
                        tryStep();
                    }
                    Thread.sleep(INTERVAL);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void tryStep() throws InterruptedException {
        try {
            step();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            // Other servers change the records meanwhile, and the server's other parts report a ZooKeeper that is away.
            LoggerFactory.getLogger(RecordLock.class).debug("The records' lock will be tried again", e);
        }
    }
}
