package org.morphogen.coordinator.following.archive;

import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.transport.Endpoint;

/** The archives of other coordinators, each with one channel that stays open. Thread-safe. */
public final class RemoteArchives implements AutoCloseable {
    private final Function<Endpoint, ManagedChannel> channels;
    private final Map<Endpoint, RemoteArchive> archives = new ConcurrentHashMap<>();

    /** @param channels opens a channel to a coordinator */
    public RemoteArchives(Function<Endpoint, ManagedChannel> channels) {
        this.channels = channels;
    }

    /** Returns the archives of these coordinators, in the same order, and closes those of all others. */
    public List<BlockSource> of(List<Endpoint> coordinators) {
        archives.forEach((endpoint, archive) -> {
            if (!coordinators.contains(endpoint) && archives.remove(endpoint, archive)) {
                archive.close();
            }
        });
        return coordinators.stream()
                .<BlockSource>map(endpoint ->
                        archives.computeIfAbsent(endpoint, at -> new RemoteArchive(at.toString(), channels.apply(at))))
                .toList();
    }

    @Override
    public void close() {
        archives.values().forEach(RemoteArchive::close);
    }
}
