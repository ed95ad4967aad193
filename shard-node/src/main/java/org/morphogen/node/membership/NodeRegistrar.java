package org.morphogen.node.membership;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node registered in ZooKeeper, with an ephemeral znode that is created again whenever it is gone, e.g.
 * after a lost session. While ZooKeeper is unreachable, the node keeps trying. Never removes the registration of
 * another running node.
 *
 * <p>If there is already a registration with this node's id from another session, it comes either from an earlier run
 * of this node that was killed, or from another node with the same id. If it has this node's endpoint, it is from an
 * earlier run, since this process listens there now; it is then removed. Otherwise this node waits for it to vanish. If
 * it outlives the session timeout, the other node must be running: {@code onConflict} is called once, unless this node
 * was registered before; then the node keeps trying.
 *
 * <p>Works on a thread of its own, which also calls {@code onConflict}.
 */
public final class NodeRegistrar implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistrar.class);
    private static final Duration FIRST_CONTACT = Duration.ofSeconds(5);
    private static final int CHECKS_PER_TIMEOUT = 5;
    private static final int TIMEOUTS_UNTIL_TAKEN = 2;

    private final RegistrationZnode node;
    private final ZooKeeperPartyCheck ownership;
    private final NodeRegistration registration;
    private final Duration sessionTimeout;
    private final Consumer<MorphogenException> onConflict;
    private final CuratorFramework zooKeeper;
    private final Semaphore wake = new Semaphore(0);
    private final Thread thread;
    private long conflictSinceNanos;
    private boolean conflictSeen;
    private boolean everRegistered;
    private volatile boolean closed;

    /**
     * Prepares the node's registration in ZooKeeper; {@link #start} makes it. The caller closes {@code zooKeeper},
     * after this object.
     *
     * @param party the node's party
     * @param sessionTimeout ZooKeeper session timeout, the same for every node of the party
     * @param onConflict called if another running node has this node's id, or if this is the other party's ZooKeeper
     */
    public NodeRegistrar(
            CuratorFramework zooKeeper,
            int party,
            NodeRegistration registration,
            Duration sessionTimeout,
            Consumer<MorphogenException> onConflict) {
        this.zooKeeper = zooKeeper;
        this.node = new RegistrationZnode(zooKeeper, new ClusterPaths(party).node(registration.nodeId()));
        this.ownership = new ZooKeeperPartyCheck(zooKeeper, party);
        this.registration = registration;
        this.sessionTimeout = sessionTimeout;
        this.onConflict = onConflict;
        this.thread = Thread.ofVirtual().name("membership").unstarted(this::run);
    }

    /** Starts to register the node in ZooKeeper, and returns at once. */
    public void start() {
        zooKeeper.getConnectionStateListenable().addListener((client, state) -> {
            if (state.isConnected()) {
                wake.release();
            }
        });
        thread.start();
    }

    private void run() {
        if (!firstContact()) {
            return;
        }
        boolean reachable = true;
        while (!closed) {
            try {
                checkRegistration();
                reachable = true;
            } catch (InterruptedException e) {
                return;
            } catch (Exception e) {
                if (reachable && !closed) {
                    String why = e instanceof MorphogenException ? e.getMessage() : e.toString();
                    LOG.warn("ZooKeeper is unreachable; this node keeps running and will retry: {}", why);
                }
                reachable = false;
            }
            if (!await()) {
                return;
            }
        }
    }

    /**
     * Waits some seconds for the first connection, before a warning is logged that ZooKeeper is unreachable. Returns
     * false if this object was closed meanwhile.
     */
    private boolean firstContact() {
        try {
            zooKeeper.blockUntilConnected((int) FIRST_CONTACT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    private void checkRegistration() throws Exception {
        if (!zooKeeper.getZookeeperClient().isConnected()) {
            throw FailureReason.UNAVAILABLE.because("There is no session; run 'morphogen check' to find out why.");
        }
        Optional<MorphogenException> otherParty = ownership.problem();
        if (otherParty.isPresent()) {
            closed = true;
            onConflict.accept(otherParty.get());
            return;
        }
        RegistrationZnode.@Nullable FoundRegistration found = node.read();
        if (found == null) {
            if (node.create(registration)) {
                registered();
            }
        } else if (found.ownSession()) {
            registered();
        } else if (found.registration().endpoint().equals(registration.endpoint())) {
            LOG.info("Removing the registration of this node's previous run");
            node.delete(found);
            wake.release();
        } else {
            handleConflict(found.registration());
        }
    }

    private void registered() {
        if (conflictSeen || !everRegistered) {
            LOG.info("Registered as {} at {}", registration.nodeId(), registration.endpoint());
        }
        conflictSeen = false;
        everRegistered = true;
    }

    private void handleConflict(NodeRegistration other) {
        long now = System.nanoTime();
        if (!conflictSeen) {
            conflictSeen = true;
            conflictSinceNanos = now;
            LOG.warn(
                    "Node id {} is already registered at {}; waiting for that registration to expire",
                    other.nodeId(),
                    other.endpoint());
        }
        boolean alive = now - conflictSinceNanos > sessionTimeout.toNanos() * TIMEOUTS_UNTIL_TAKEN;
        if (alive && !everRegistered && !closed) {
            closed = true;
            onConflict.accept(FailureReason.SETTINGS_INVALID.because("nodeId: a node " + other.nodeId() + " at "
                    + other.endpoint() + " is running; give this node another id, or stop that node."));
        }
    }

    private boolean await() {
        try {
            boolean woken = wake.tryAcquire(sessionTimeout.toMillis() / CHECKS_PER_TIMEOUT, TimeUnit.MILLISECONDS);
            if (woken) {
                wake.drainPermits();
            }
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    /** Stops registering. The node's registration vanishes when the ZooKeeper session ends. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
