package org.morphogen.node.cuda;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Marks tests that make GPUs fail or choose their properties. They are skipped on real GPUs and without the processor's
 * driver.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
        value = "org.morphogen.node.cuda.TestGpus#areOfTheProcessor",
        disabledReason = "the build found no C++ compiler, or the GPUs are real")
@Tag("slow")
public @interface NeedsHostGpu {}
