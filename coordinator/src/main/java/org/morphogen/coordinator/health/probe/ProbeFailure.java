package org.morphogen.coordinator.health.probe;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import java.security.GeneralSecurityException;
import org.morphogen.failure.FailureText;
import org.morphogen.failure.MorphogenException;

/**
 * How an address has failed a probe.
 *
 * @param isOfCertificate whether the certificate that it has shown was refused
 */
public record ProbeFailure(String sentence, boolean isOfCertificate) {
    /** The other party controls the text of its addresses. */
    private static final int MAX_SENTENCE_CHARS = 500;

    public static ProbeFailure of(MorphogenException failure) {
        String text =
                FailureText.printable(Ascii.truncate(String.valueOf(failure.getMessage()), MAX_SENTENCE_CHARS, "..."));
        return new ProbeFailure(
                text.endsWith(".") ? text : text + ".",
                Throwables.getCausalChain(failure).stream().anyMatch(GeneralSecurityException.class::isInstance));
    }
}
