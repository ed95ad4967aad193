package org.morphogen.client.internal.query;

import java.util.Optional;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.LaneChoice;

/** Chooses lanes and folds for a message, from public sizes alone. Where both are possible, folds are used. */
public record BatchCodes(Chooser<LaneChoice> lanes, Chooser<Folds> folds, Chooser<Folds> coverFolds) {
    /** The protocol's choices, which all clients make alike. */
    public static final BatchCodes USUAL = new BatchCodes(LaneChoice::of, Folds::of, Folds::forCover);

    /** A plain key for each lookup, which never leaves a misfit. */
    public static final BatchCodes NONE = new BatchCodes(never(), never(), never());

    /** Returns a code for a number of lookups in a way, if one pays. */
    public interface Chooser<T> {
        Optional<T> of(int lookups, long rowsPerWay, int rowBytes);
    }

    BatchCodes forCover() {
        return new BatchCodes(lanes, coverFolds, coverFolds);
    }

    private static <T> Chooser<T> never() {
        return (lookups, rowsPerWay, rowBytes) -> Optional.empty();
    }
}
