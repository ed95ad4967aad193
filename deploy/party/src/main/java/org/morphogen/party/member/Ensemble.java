package org.morphogen.party.member;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.AuthInfo;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.SessionPassword;
import org.morphogen.transport.Endpoint;

/** A supervisor's session with the ZooKeeper server on its own machine. Calls fail with UNAVAILABLE. Thread-safe. */
final class Ensemble implements AutoCloseable {

    /** A parent with children cannot be deleted, so its ACL also keeps the roster from being replaced. */
    private static final String PARENT = "/morphogen-members";

    private static final String ROSTER = PARENT + "/roster";

    /** No password has this digest, which leaves the roster's secrets to ZooKeeper's superuser. */
    private static final ACL NOBODY = new ACL(ZooDefs.Perms.ALL, new Id("digest", "nobody:none"));

    private static final int SESSION_MILLIS = 10_000;
    private static final int CONNECT_MILLIS = 2_000;
    private static final int ATTEMPTS = 10;

    private final CuratorFramework client;

    private interface Call<T> {
        T run() throws Exception;
    }

    Ensemble(Endpoint server, Path sessionPassword, String password) {
        this.client = CuratorFrameworkFactory.builder()
                .connectString(server.toString())
                .ensembleTracker(false)
                .sessionTimeoutMs(SESSION_MILLIS)
                .connectionTimeoutMs(CONNECT_MILLIS)
                .retryPolicy(new RetryNTimes(0, 0))
                .authorization(List.of(
                        SessionPassword.in(sessionPassword),
                        new AuthInfo("digest", ("super:" + password).getBytes(StandardCharsets.UTF_8))))
                .build();
        client.start();
    }

    /** A server without a quorum drops its clients. */
    boolean hasQuorum() {
        return client.getZookeeperClient().isConnected();
    }

    /**
     * Applies a change to the merge of the stored and the known roster, and returns the result. So the members restore a
     * roster that ZooKeeper has lost. The change may run several times.
     */
    Roster update(Roster known, UnaryOperator<Roster> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<Roster> result = call(() -> tryUpdate(known, change));
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw FailureReason.UNAVAILABLE.because("Other members keep changing the roster.");
    }

    private Optional<Roster> tryUpdate(Roster known, UnaryOperator<Roster> change) throws Exception {
        try {
            Stat stat = new Stat();
            Roster stored = new Roster(
                    RosterRecord.parseFrom(client.getData().storingStatIn(stat).forPath(ROSTER)));
            Roster next = changed(known, stored, change);
            if (!next.record().equals(stored.record())) {
                var _ = rewrite(ROSTER, next.record().toByteArray(), stat);
            }
            return Optional.of(next);
        } catch (KeeperException.NoNodeException _) {
            create(PARENT);
            create(ROSTER);
            return Optional.empty();
        } catch (KeeperException.BadVersionException _) {
            return Optional.empty();
        }
    }

    /** Returns what {@link #update} stores. Pure. */
    static Roster changed(Roster known, Roster stored, UnaryOperator<Roster> change) {
        Roster changed = change.apply(RosterMerge.of(stored, known));
        boolean hasVersion = changed.record().equals(known.isNewerThan(stored) ? known.record() : stored.record());
        return hasVersion ? changed : changed.edit(record -> record.setVersion(record.getVersion() + 1));
    }

    /** Makes the leader take a new term: its writes require the version of this znode that it has last written. */
    void endTerm(int party) {
        String path = new ClusterPaths(party).term();
        var _ = call(() -> {
            Stat stat = new Stat();
            return client.checkExists().forPath(path) == null
                    ? stat
                    : rewrite(path, client.getData().storingStatIn(stat).forPath(path), stat);
        });
    }

    private Stat rewrite(String path, byte[] bytes, Stat read) throws Exception {
        return client.setData().withVersion(read.getVersion()).forPath(path, bytes);
    }

    private void create(String path) throws Exception {
        try {
            // ZooKeeper asks the list whether it contains null, which List.of refuses.
            client.create().withACL(Collections.singletonList(NOBODY)).forPath(path, new byte[0]);
        } catch (KeeperException.NodeExistsException _) {
            // Another member was first.
        }
    }

    /** Takes one step towards the layout that the roster wants, and returns the layout before that step. */
    EnsembleLayout reconfigure(Roster roster) {
        return call(() -> {
            String text = new String(client.getConfig().forEnsemble(), StandardCharsets.UTF_8);
            EnsembleLayout present = EnsembleLayout.parse(text);
            long version =
                    Long.parseLong(text.replaceFirst("(?s).*version=", "").strip(), 16);
            // Read after the layout, so that no member undoes a step that a newer roster has caused.
            EnsembleLayout wanted = EnsembleLayout.wantedBy(update(roster, UnaryOperator.identity()));
            for (EnsembleLayout step : present.stepsTowards(wanted)) {
                if (tryLayout(step, version)) {
                    break;
                }
            }
            return present;
        });
    }

    /** Returns false if too few of the layout's voters follow the leader. */
    private boolean tryLayout(EnsembleLayout layout, long version) throws Exception {
        try {
            client.reconfig().withNewMembers(layout.lines()).fromConfig(version).forEnsemble();
        } catch (KeeperException.NewConfigNoQuorum _) {
            return false;
        } catch (KeeperException.BadVersionException | KeeperException.ReconfigInProgress _) {
            // Another member has taken this step.
        }
        return true;
    }

    private <T> T call(Call<T> call) {
        if (!hasQuorum()) {
            throw FailureReason.UNAVAILABLE.because("The party's ZooKeeper has no quorum at present.");
        }
        try {
            return call.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw FailureReason.UNAVAILABLE
                    .because("The party's ZooKeeper has failed: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
