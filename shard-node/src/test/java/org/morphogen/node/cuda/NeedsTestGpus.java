package org.morphogen.node.cuda;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Marks tests that run on any GPUs. They are skipped if there are none, not even those that the processor simulates.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
        value = "org.morphogen.node.cuda.TestGpus#areThere",
        disabledReason = "the build found no C++ compiler, so there is no CUDA driver for the processor")
@Tag("slow")
public @interface NeedsTestGpus {}
