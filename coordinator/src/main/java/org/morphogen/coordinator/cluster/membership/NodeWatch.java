package org.morphogen.coordinator.cluster.membership;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.morphogen.transport.TlsSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls every registered node for its status. Nodes are polled independently of each other, each with one
 * call at a time and a deadline, so a dead or hanging node delays no other. Uses a short-lived virtual thread for
 * each answer. Thread-safe.
 */
public final class NodeWatch implements KnownNodes, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeWatch.class);

    private final Membership membership;
    private final LongSupplier term;
    private final BiConsumer<Long, MorphogenException> onStaleTerm;
    private final TlsSettings tls;
    private final Supplier<NodeAdmission> admission;
    private final Duration deadline;
    private final Map<String, Watched> watched = new ConcurrentHashMap<>();
    private final Executor calls = Thread::startVirtualThread;

    /**
     * Creates a watch that knows no node before the first {@link #poll}.
     *
     * @param term returns the newest leader's term that this coordinator knows
     * @param onStaleTerm called when a node reports a newer term: with the term that this coordinator knew, and with a
     *     failure whose facts contain the newer one
     * @param admission returns which nodes are heard only with certificates of their own
     */
    public NodeWatch(
            Membership membership,
            LongSupplier term,
            BiConsumer<Long, MorphogenException> onStaleTerm,
            TlsSettings tls,
            Supplier<NodeAdmission> admission,
            Duration deadline) {
        this.membership = membership;
        this.term = term;
        this.onStaleTerm = onStaleTerm;
        this.tls = tls;
        this.admission = admission;
        this.deadline = deadline;
    }

    @Override
    public SortedMap<String, NodeObservation> observations() {
        SortedMap<String, NodeObservation> all = new TreeMap<>();
        membership.nodes().forEach((id, registration) -> {
            Watched node = watched.get(id);
            NodeObservation known = node == null ? NodeObservation.fresh(registration) : node.observation;
            all.put(id, known.registration().equals(registration) ? known : NodeObservation.fresh(registration));
        });
        return all;
    }

    @Override
    public Optional<NodeLink> link(String nodeId) {
        return Optional.ofNullable(watched.get(nodeId)).flatMap(node -> node.link);
    }

    @Override
    public void close() {
        watched.values().forEach(Watched::close);
    }

    /** Sends a request to each node that has none open, and returns. One thread calls this. */
    public void poll() {
        Map<String, NodeRegistration> registered = membership.nodes();
        watched.entrySet().removeIf(entry -> {
            boolean gone = !entry.getValue().observation.registration().equals(registered.get(entry.getKey()));
            if (gone) {
                entry.getValue().close();
            }
            return gone;
        });
        registered.forEach((id, registration) ->
                watched.computeIfAbsent(id, _ -> new Watched(registration)).poll());
    }

    /** A registered node: the connection for calls to it, and its last known state. */
    private final class Watched {
        private final Optional<NodeLink> link;
        private volatile NodeObservation observation;
        private volatile boolean polling;

        Watched(NodeRegistration registration) {
            observation = NodeObservation.fresh(registration);
            link = open(registration);
        }

        private Optional<NodeLink> open(NodeRegistration registration) {
            try {
                return Optional.of(new NodeLink(
                        registration,
                        membership::cluster,
                        tls,
                        calls,
                        () -> admission.get().mustBeNamed(registration.nodeId())));
            } catch (MorphogenException e) {
                LOG.warn("Node {} cannot be called. {}", registration.nodeId(), e.explain());
                observation = observation.missed(e.explain(), "");
                return Optional.empty();
            }
        }

        void poll() {
            if (polling || link.isEmpty()) {
                return;
            }
            long ownTerm = term.getAsLong();
            polling = true;
            var _ = link.get().status(deadline).whenComplete((status, thrown) -> answered(ownTerm, status, thrown));
        }

        private void answered(long ownTerm, @Nullable NodeStatus status, @Nullable Throwable thrown) {
            try {
                update(ownTerm, status, thrown);
            } finally {
                polling = false;
            }
        }

        private void update(long ownTerm, @Nullable NodeStatus status, @Nullable Throwable thrown) {
            String otherName = link.map(NodeLink::otherName).orElse("");
            if (!otherName.isEmpty() && admission.get().rule() == Admission.APPROVED) {
                // An open connection would never show that the node has got a certificate of its own.
                link.ifPresent(NodeLink::reconnect);
            }
            if (status != null) {
                observation = observation.answered(status, otherName);
                long seen = status.getNewestTerm();
                if (seen > ownTerm && TermCheck.isCredible(seen, ownTerm)) {
                    onStaleTerm.accept(ownTerm, newer(status));
                }
            } else {
                MorphogenException failure = unwrapped(thrown);
                observation = observation.missed(
                        failure.getMessage() == null ? failure.reason().name() : failure.getMessage(), otherName);
            }
        }

        private static MorphogenException newer(NodeStatus status) {
            return FailureReason.STALE_TERM
                    .because("Node " + status.getNodeId() + " has received commands under term "
                            + status.getNewestTerm() + ".")
                    .with("term", Long.toString(status.getNewestTerm()));
        }

        void close() {
            link.ifPresent(NodeLink::close);
        }
    }

    private static MorphogenException unwrapped(@Nullable Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException wrapper && wrapper.getCause() != null
                ? wrapper.getCause()
                : thrown;
        return FailureCodec.fromStatus("Node", cause == null ? new IllegalStateException("no answer") : cause);
    }
}
