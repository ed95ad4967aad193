package org.morphogen.coordinator.round;

import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.Setting;

/**
 * Whether a party takes rounds, and from whom.
 *
 * @param memory how much of each node's memory they may take; 0 for none at all
 * @param token file with the token of those who may start and publish
 * @param readerToken file with the token of those who may only read
 */
public record RoundSettings(
        @Setting(
                value = "Memory that rounds may take on each node, of its 'memory'; 0 disables rounds.",
                byDefault = "0")
        ByteSize memory,

        @Setting("File with the token required for calls about rounds. Optional only on plain-text loopback.")
        Optional<Path> token,

        @Setting("File with a token for read-only access to rounds. If absent, readers need the main token.")
        Optional<Path> readerToken) {
    /** No rounds. */
    public static final RoundSettings NONE = new RoundSettings(new ByteSize(0), Optional.empty(), Optional.empty());

    /** Returns whether the party takes rounds. */
    public boolean isOn() {
        return memory.bytes() > 0;
    }
}
