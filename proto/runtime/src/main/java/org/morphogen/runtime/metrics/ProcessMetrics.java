package org.morphogen.runtime.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.morphogen.transport.Expiry;
import org.morphogen.transport.Validity;

/**
 * What every process has: memory, threads, processors, files, its disk, and when its certificates end. Thread-safe.
 */
public final class ProcessMetrics {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final MultiGauge certificates = MultiGauge.builder("morphogen.certificate.days")
            .description("Days until the earliest certificate expiry in a file; negative once expired.")
            .register(registry);
    private final MultiGauge warningPeriods = MultiGauge.builder("morphogen.certificate.warning.days")
            .description("Days before expiry at which a file's earliest-expiring certificate is overdue for renewal.")
            .register(registry);

    /** Creates the metrics of a process that keeps its files in this folder. */
    public ProcessMetrics(Path folder) {
        Release.measure(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new JvmInfoMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new DiskSpaceMetrics(folder.toFile()).bindTo(registry);
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            Gauge.builder("jvm.gc.seconds", collector, one -> one.getCollectionTime() / 1e3)
                    .description("Seconds spent in this garbage collector since startup.")
                    .tag("gc", collector.getName())
                    .register(registry);
        }
    }

    /** Returns the registry, for the metrics of this kind of process. */
    public PrometheusMeterRegistry registry() {
        return registry;
    }

    /** Returns all metrics in Prometheus' text format. */
    String scrape() {
        Instant now = Instant.now();
        setDays(certificates, validity -> Duration.between(now, validity.end()));
        setDays(warningPeriods, Validity::warningPeriod);
        return registry.scrape();
    }

    private static void setDays(MultiGauge gauge, Function<Validity, Duration> period) {
        List<Row<?>> rows = new ArrayList<>();
        Expiry.validities().forEach((file, validity) -> {
            double days = period.apply(validity).toSeconds()
                    / (double) Duration.ofDays(1).toSeconds();
            rows.add(Row.of(Tags.of("file", file.toString()), days));
        });
        gauge.register(rows, true);
    }
}
