package org.morphogen.coordinator.admin.cli;

import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** Turns the exceptions for invalid command line options into failures with SETTINGS_INVALID. */
final class OptionCheck {
    private OptionCheck() {}

    /**
     * Returns the object that {@code factory} creates from options; fails with SETTINGS_INVALID if the factory rejects
     * them.
     */
    static <T> T of(Supplier<T> factory) {
        try {
            return factory.get();
        } catch (IllegalArgumentException | MorphogenException e) {
            throw FailureReason.SETTINGS_INVALID.because(e.getMessage() + ".").causedBy(e);
        }
    }
}
