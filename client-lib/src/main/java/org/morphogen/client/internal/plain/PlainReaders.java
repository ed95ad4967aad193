package org.morphogen.client.internal.plain;

import io.grpc.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.query.LookupLimits;
import org.morphogen.client.internal.query.Overflows;
import org.morphogen.client.internal.query.ReplicaOrder;
import org.morphogen.client.internal.state.HeaderCheck;
import org.morphogen.client.internal.state.StateReaderSettings;
import org.morphogen.client.internal.view.BlockAges;
import org.morphogen.client.internal.view.CommonView;
import org.morphogen.client.internal.view.CommonViewFollower;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.client.proof.PlainReader;

/** Makes the plain readers of one client. Thread-safe. */
public final class PlainReaders {
    private final CommonViewFollower views;
    private final BlockAges ages;
    private final PlainCalls calls;
    private final Overflows overflows;
    private final ReplicaOrder order;
    private final LookupLimits limits;
    private final StateReaderSettings settings;
    private final HeaderCheck headers;

    public PlainReaders(
            CommonViewFollower views,
            BlockAges ages,
            List<NodeStreams> streams,
            ReplicaOrder order,
            LookupLimits limits,
            Optional<HeaderSource> headers,
            StateReaderSettings settings,
            Executor executor) {
        this.views = views;
        this.ages = ages;
        this.calls = new PlainCalls(streams, limits.deadline());
        this.overflows = new Overflows(streams, order, limits, executor);
        this.order = order;
        this.limits = limits;
        this.settings = settings;
        this.headers = new HeaderCheck(headers, executor, settings.headerDeadline());
    }

    /** Returns a reader that keeps the present views. Fails like {@link BlockAges#asOf}. */
    public PlainReader at(BlockChoice block) {
        CommonView view = views.current(Deadline.after(limits.deadline().toNanos(), TimeUnit.NANOSECONDS));
        StateVersion asOf = ages.quietlyAsOf(view, block);
        Sources sources = new Sources(view, order, limits.maxAttempts());
        PlainTables tables = new PlainTables(view, view.epoch(asOf), calls, overflows, limits.deadline());
        return new PlainStateReader(asOf, sources, tables, headers, settings.codePages(view.maxCodeBytes()));
    }
}
