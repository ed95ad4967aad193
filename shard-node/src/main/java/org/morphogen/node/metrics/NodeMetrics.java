package org.morphogen.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.morphogen.node.carousel.Carousel;
import org.morphogen.node.carousel.CarouselState;
import org.morphogen.node.control.NodeState;
import org.morphogen.node.control.NodeStateTracker;
import org.morphogen.node.epoch.EpochSpan;
import org.morphogen.node.epoch.EpochStats;
import org.morphogen.node.forward.HolderLinks;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.query.PlainReads;
import org.morphogen.runtime.metrics.Latency;

/** The metrics of one node. Thread-safe. */
public final class NodeMetrics {
    private final MeterRegistry registry;

    /**
     * Creates the metrics of a node.
     *
     * @param engine name of the scan engine, a label of the metrics
     * @param connected whether the node has a connection to ZooKeeper
     */
    public NodeMetrics(
            MeterRegistry registry,
            String engine,
            NodeStateTracker condition,
            MemoryBudget budget,
            Carousel carousel,
            HeldGenerations generations,
            BooleanSupplier connected) {
        this.registry = registry;
        gauge("morphogen.engine", "1 for the scan engine in use.", Tags.of("engine", engine), () -> 1);
        for (NodeState state : NodeState.values()) {
            gauge(
                    "morphogen.node.state",
                    "1 for the state that the node is in.",
                    Tags.of("state", state.name()),
                    () -> condition.state() == state ? 1 : 0);
        }
        gauge(
                "morphogen.zookeeper.connected",
                "1 while this node is connected to ZooKeeper.",
                Tags.empty(),
                () -> connected.getAsBoolean() ? 1 : 0);
        gauge("morphogen.chunk.memory.used", "Bytes used by chunks.", Tags.empty(), budget::usedBytes);
        gauge("morphogen.chunk.memory.limit", "Bytes that chunks may use.", Tags.empty(), budget::limitBytes);
        FunctionCounter.builder("morphogen.chunks.damaged", generations, HeldGenerations::damagedChunks)
                .description("Chunks that were found damaged, in memory or on disk.")
                .register(registry);
        FunctionCounter.builder(
                        "morphogen.delta.written.bytes", generations.written().deltas(), LongAdder::doubleValue)
                .description("Bytes of deltas that were appended to the delta log.")
                .register(registry);
        FunctionCounter.builder(
                        "morphogen.checkpoint.written.bytes",
                        generations.written().checkpoints(),
                        LongAdder::doubleValue)
                .description("Bytes of rows that were written to checkpoints.")
                .register(registry);
        carousel(carousel);
        epochs(generations);
    }

    /** Adds the metrics of plain reads and of forwarding. */
    public void add(PlainReads reads, HolderLinks links) {
        forwarded(
                "sent",
                "Subqueries that were sent to other nodes.",
                links.counts().sent());
        forwarded(
                "received",
                "Subqueries that other nodes have sent to this one.",
                links.counts().received());
        forwarded(
                "retried",
                "Subqueries that were asked of a further holder.",
                links.counts().retried());
        gauge("morphogen.holders.unreached", "Nodes to which this node cannot forward.", Tags.empty(), links::broken);
        FunctionCounter.builder("morphogen.plain.reads", reads, PlainReads::answered)
                .description("Plain reads that were answered.")
                .register(registry);
        FunctionCounter.builder("morphogen.plain.bytes", reads, PlainReads::bytes)
                .description("Bytes of answers to plain reads.")
                .register(registry);
    }

    private void forwarded(String name, String description, LongAdder count) {
        FunctionCounter.builder("morphogen.forwarded." + name, count, LongAdder::doubleValue)
                .description(description)
                .register(registry);
    }

    private void carousel(Carousel carousel) {
        gauge(
                "morphogen.queries.aboard",
                "Queries that are queued or being scanned.",
                Tags.empty(),
                () -> carousel.state().queries());
        gauge(
                "morphogen.keys.aboard",
                "Keys of the queries that are queued or being scanned.",
                Tags.empty(),
                () -> carousel.state().keys());
        counter(
                "morphogen.segments.scanned",
                "Scanned segments; one that several queries share counts once.",
                carousel,
                state -> state.segmentsScanned());
        counter("morphogen.scanned.bytes", "Bytes of scanned segments.", carousel, state -> state.bytesScanned());
        counter(
                "morphogen.scanned.key.bytes",
                "Scan work: bytes scanned times the keys that they were scanned with.",
                carousel,
                CarouselState::keyBytesScanned);
        counter(
                "morphogen.answered.key.bytes",
                "Scan work (bytes times keys) spent on queries that were answered.",
                carousel,
                CarouselState::keyBytesAnswered);
        counter(
                "morphogen.scan.busy.seconds",
                "Time that a scanning thread has spent on segments, on average.",
                carousel,
                CarouselState::busySeconds);
        gauge(
                "morphogen.pass.keys",
                "Number of keys at which a segment takes twice as long as a bare scan.",
                Tags.empty(),
                () -> carousel.state().passKeys());
        outcome("answered", carousel, CarouselState::completed);
        outcome("cancelled", carousel, CarouselState::cancelled);
        outcome("expired", carousel, CarouselState::expired);
        outcome("failed", carousel, CarouselState::failed);
        Timer scans = Latency.histogram(registry, "morphogen.scan", "Time that answered queries spent in the scan.");
        Timer waits =
                Latency.histogram(registry, "morphogen.queue", "Time that queries waited before their scan started.");
        carousel.time(
                nanos -> waits.record(nanos, TimeUnit.NANOSECONDS), nanos -> scans.record(nanos, TimeUnit.NANOSECONDS));
        gauge(
                "morphogen.turn.seconds",
                "Duration of the last completed query.",
                Tags.empty(),
                () -> carousel.state().lastQueryNanos() / 1e9);
    }

    private void outcome(String outcome, Carousel carousel, ToDoubleFunction<CarouselState> count) {
        FunctionCounter.builder("morphogen.queries", carousel, from -> count.applyAsDouble(from.state()))
                .description("Finished queries, by outcome.")
                .tag("outcome", outcome)
                .register(registry);
    }

    private void epochs(HeldGenerations generations) {
        gaugeOfNewest(
                "morphogen.epoch.head",
                "Newest epoch that clients can query",
                generations,
                span -> span.head().number());
        gaugeOfNewest(
                "morphogen.epoch.head.block",
                "Block of the newest epoch that clients can query",
                generations,
                span -> span.head().block().number());
        gaugeOfNewest(
                "morphogen.epoch.oldest",
                "Oldest epoch that clients can query",
                generations,
                span -> span.oldest().number());
        gaugeOfAll("morphogen.delta.memory.bytes", "Bytes of deltas in memory.", generations, EpochStats::deltaBytes);
        gaugeOfAll("morphogen.delta.log.bytes", "Bytes of the delta log's files.", generations, EpochStats::logBytes);
        gaugeOfAll(
                "morphogen.segments.behind",
                "Segments whose rows are not at the head yet.",
                generations,
                EpochStats::segmentsBehind);
    }

    /** Adds a metric with a value of the newest generation; it is not a number while the node holds none. */
    private void gaugeOfNewest(
            String name, String description, HeldGenerations generations, ToDoubleFunction<EpochSpan> value) {
        gauge(name, description + ", in the newest generation.", Tags.empty(), () -> {
            SortedMap<Long, EpochStats> epochs = generations.epochs();
            return epochs.isEmpty()
                    ? Double.NaN
                    : value.applyAsDouble(epochs.sequencedValues().getLast().span());
        });
    }

    private void gaugeOfAll(
            String name, String description, HeldGenerations generations, ToDoubleFunction<EpochStats> value) {
        gauge(
                name,
                description,
                Tags.empty(),
                () -> generations.epochs().values().stream().mapToDouble(value).sum());
    }

    private void gauge(String name, String description, Tags tags, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).tags(tags).register(registry);
    }

    private void counter(String name, String description, Carousel carousel, ToDoubleFunction<CarouselState> count) {
        FunctionCounter.builder(name, carousel, from -> count.applyAsDouble(from.state()))
                .description(description)
                .register(registry);
    }
}
