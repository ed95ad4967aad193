package org.morphogen.transport;

import com.google.common.collect.Maps;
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
 * When the certificates end that this process uses. It warns daily of those that are overdue. Thread-safe.
 */
public final class Expiry {
    private static final Logger LOG = LoggerFactory.getLogger(Expiry.class);
    /** By file; a process has as many as its settings name. */
    private static final Map<Path, End> ENDS = new ConcurrentHashMap<>();

    private static final Map<Path, ReloadingFiles<Path>> WATCHED = new ConcurrentHashMap<>();

    private static final Set<Path> RENEWED = ConcurrentHashMap.newKeySet();

    private record End(String setting, Validity validity, LocalDate warned) {
        Instant at() {
            return validity.end();
        }
    }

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

    /** Ends the warnings for a file that this process renews, since replacing it by hand is no remedy. */
    public static void renewedAutomatically(Path file) {
        RENEWED.add(file);
    }

    /** Takes note of when the first of a file's certificates ends. */
    static void report(String setting, Path file, List<X509Certificate> certificates) {
        Validity first = certificates.stream()
                .map(Validity::of)
                .min(Comparator.comparing(Validity::end))
                .orElseThrow();
        ENDS.put(file, new End(setting, first, LocalDate.MIN));
        warn(Instant.now());
    }

    /** Logs which certificates end soon or have ended, unless it has done so today. */
    static void warn(Instant now) {
        LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
        ENDS.replaceAll((file, end) -> {
            if (RENEWED.contains(file)
                    || end.warned().equals(today)
                    || !end.validity().isOverdue(now)) {
                return end;
            }
            long days = Duration.between(now, end.at()).toDays();
            if (end.at().isAfter(now)) {
                LOG.warn(
                        "{}: {} expires in {} days, at {}. Replace the file; it is reloaded automatically",
                        end.setting(),
                        file,
                        days,
                        end.at());
            } else {
                LOG.error(
                        "{}: {} expired at {}. Replace the file; it is reloaded automatically",
                        end.setting(),
                        file,
                        end.at());
            }
            return new End(end.setting(), end.validity(), today);
        });
    }

    /** Returns for each file the validity of the certificate that ends first. */
    public static SortedMap<Path, Validity> validities() {
        SortedMap<Path, Validity> validities = new TreeMap<>();
        ENDS.forEach((file, end) -> validities.put(file, end.validity()));
        return validities;
    }

    /** Returns when the first certificate of each file ends. */
    public static SortedMap<Path, Instant> ends() {
        return Maps.transformValues(validities(), Validity::end);
    }
}
