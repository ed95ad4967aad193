package org.morphogen.transport;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When the certificates end that this process uses. It warns of the last 30 days, once a day. Thread-safe.
 */
public final class Expiry {
    private static final Logger LOG = LoggerFactory.getLogger(Expiry.class);
    private static final Duration WARNING = Duration.ofDays(30);
    /** By file; a process has as many as its settings name. */
    private static final Map<Path, End> ENDS = new ConcurrentHashMap<>();

    private static final Map<Path, ReloadingFiles<Path>> WATCHED = new ConcurrentHashMap<>();

    private static final Set<Path> RENEWED = ConcurrentHashMap.newKeySet();

    private record End(String setting, Instant at, LocalDate warned) {}

    private Expiry() {}

    /** Watches the certificates of a file that other code reads, until this process ends. */
    public static void watch(String setting, Path file) {
        WATCHED.computeIfAbsent(
                file,
                path -> new ReloadingFiles<>(List.of(path), () -> {
                    report(setting, path, PemFiles.certificates(setting, path));
                    return path;
                }));
    }

    /** Ends the warnings for a file that this process renews, whose certificates may never have 30 days left. */
    public static void renewedAutomatically(Path file) {
        RENEWED.add(file);
    }

    /** Takes note of when the first of a file's certificates ends. */
    static void report(String setting, Path file, List<X509Certificate> certificates) {
        Instant first = certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        ENDS.put(file, new End(setting, first, LocalDate.MIN));
        warn(Instant.now());
    }

    /** Logs which certificates end soon or have ended, unless it has done so today. */
    static void warn(Instant now) {
        LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
        ENDS.replaceAll((file, end) -> {
            if (RENEWED.contains(file) || end.warned().equals(today) || end.at().isAfter(now.plus(WARNING))) {
                return end;
            }
            long days = Duration.between(now, end.at()).toDays();
            if (end.at().isAfter(now)) {
                LOG.warn(
                        "{}: {} ends in {} days, at {}. Replace the file; it is read at once",
                        end.setting(),
                        file,
                        days,
                        end.at());
            } else {
                LOG.error(
                        "{}: {} has ended at {}. Replace the file; it is read at once", end.setting(), file, end.at());
            }
            return new End(end.setting(), end.at(), today);
        });
    }

    /** Returns when the first certificate of each file ends. */
    public static SortedMap<Path, Instant> ends() {
        SortedMap<Path, Instant> ends = new TreeMap<>();
        ENDS.forEach((file, end) -> ends.put(file, end.at()));
        return ends;
    }
}
