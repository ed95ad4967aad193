package org.morphogen.gateway.history;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.gateway.rpc.RpcError;

/** The filters that callers poll. One that nobody has asked for in five minutes is gone, as at geth. Thread-safe. */
public final class InstalledFilters {
    private static final int MAX_FILTERS = 256;

    private final Cache<String, Installed> filters =
            CacheBuilder.newBuilder().expireAfterAccess(Duration.ofMinutes(5)).build();

    /** A filter. One of blocks has no {@code logs}. */
    public record Installed(Filter feed, Optional<LogFilter> logs) {}

    /** Returns the new filter's id. */
    public synchronized String install(Filter feed, Optional<LogFilter> logs) {
        filters.cleanUp();
        if (filters.size() >= MAX_FILTERS) {
            throw RpcError.failed("There are " + MAX_FILTERS + " filters already. Uninstall some.");
        }
        String id = Filters.newId();
        filters.put(id, new Installed(feed, logs));
        return id;
    }

    public Installed find(String id) {
        return Optional.ofNullable(filters.getIfPresent(id)).orElseThrow(InstalledFilters::notFound);
    }

    /** Libraries install a filter anew after these words. */
    public static RpcError notFound() {
        return RpcError.failed("filter not found");
    }

    /** Returns whether there was such a filter. */
    public boolean uninstall(String id) {
        return filters.asMap().remove(id) != null;
    }
}
