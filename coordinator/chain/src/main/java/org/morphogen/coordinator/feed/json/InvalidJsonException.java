package org.morphogen.coordinator.feed.json;

import java.io.IOException;
import org.morphogen.failure.MorphogenException;

/**
 * Thrown if JSON from an execution client or a file has an unexpected form. The message begins with the path of the
 * invalid value.
 */
public final class InvalidJsonException extends IOException {
    public InvalidJsonException(String message) {
        super(message);
    }

    public InvalidJsonException(String path, MorphogenException unfit) {
        super(path + ": " + unfit.getMessage(), unfit);
    }
}
