package org.morphogen.deploy.cluster;

import com.google.common.base.Stopwatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A party of three members meets one bad machine after another. Times are printed, and never asserted. */
@Tag("long")
@Tag("alone")
@Timeout(value = 55, unit = TimeUnit.MINUTES)
class BadMachinesIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** The property "faults" selects them by a regular expression. */
    @Test
    void noSingleBadMachineSpoilsTheParty() throws Exception {
        Files.writeString(folder.resolve("faults"), System.getProperty("faults", ".*"));
        ClosedNetwork.play(Faults.class, folder, "pebble", "nft", "ss", "openssl");
    }

    private interface Fault {
        void play(ThreeMembers party) throws Exception;
    }

    static final class Faults implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            String selection = Files.readString(folder.resolve("faults"));
            ThreeMembers party = ThreeMembers.startTwo(folder);
            party.addThird();
            SequencedMap<String, Fault> faults = new LinkedHashMap<>();
            for (Map.Entry<String, Fault> fault : faults.entrySet()) {
                if (fault.getKey().matches(selection)) {
                    Stopwatch time = Stopwatch.createStarted();
                    fault.getValue().play(party);
                    System.out.println(fault.getKey() + " took " + time);
                }
            }
            party.requireNoWrongAnswer();
        }
    }
}
