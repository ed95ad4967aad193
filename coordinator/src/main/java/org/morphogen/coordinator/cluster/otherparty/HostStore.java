package org.morphogen.coordinator.cluster.otherparty;

import java.util.Optional;
import org.morphogen.protocol.v1.OtherPartyRecord;

/** A place for what this party knows of the other one's hosts. Neither method fails, since the settings name hosts too. */
public interface HostStore {
    /** Returns nothing if the record is missing, damaged or out of reach. */
    Optional<OtherPartyRecord> read();

    /** Whether a read has shown what the store has, if anything. */
    default boolean hasAnswered() {
        return true;
    }

    /** A store that another process keeps ignores this. */
    default void write(OtherPartyRecord record) {}
}
