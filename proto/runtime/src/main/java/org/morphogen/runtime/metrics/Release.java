package org.morphogen.runtime.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Objects;

/** The release that this process runs. */
public final class Release {
    /** From the jar's manifest, which classes outside a jar lack. */
    public static final String VERSION =
            Objects.requireNonNullElse(Release.class.getPackage().getImplementationVersion(), "(unpacked)");

    private Release() {}

    public static void measure(MeterRegistry registry) {
        Gauge.builder("morphogen.build.version", () -> 1)
                .description("1 for the release that this process runs.")
                .tag("version", VERSION)
                .register(registry);
    }
}
