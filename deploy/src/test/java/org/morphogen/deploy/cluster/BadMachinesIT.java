package org.morphogen.deploy.cluster;

import com.google.common.base.Stopwatch;
import java.nio.file.Files;
import java.nio.file.Path;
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

    @Test
    void noSingleBadMachineSpoilsTheParty() throws Exception {
        play(BadServers.class);
    }

    @Test
    void noOldFolderSplitsThePartyAndItsMachinesCanBeChanged() throws Exception {
        play(OldFoldersAndChanges.class);
    }

    private void play(Class<? extends ClosedNetwork.Scenario> scenario) throws Exception {
        Files.writeString(folder.resolve("faults"), System.getProperty("faults", ".*"));
        ClosedNetwork.play(scenario, folder, "pebble", "nft", "ss", "openssl", "curl");
    }

    private interface Fault {
        void play(ThreeMembers party) throws Exception;
    }

    /** Plays the faults that the property "faults" selects by a regular expression. */
    private record Selection(ThreeMembers party, String pattern) {
        Selection(Path folder) throws Exception {
            this(ThreeMembers.startTwo(folder), Files.readString(folder.resolve("faults")));
        }

        void play(String name, Fault fault) throws Exception {
            if (name.matches(pattern)) {
                System.out.println(name + " begins");
                Stopwatch time = Stopwatch.createStarted();
                fault.play(party);
                System.out.println(name + " took " + time);
            }
        }
    }

    static final class BadServers implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            Selection faults = new Selection(folder);
            faults.party().addThird();
            faults.play("hangs", Hangs::play);
            faults.play("other-user", OtherUser::play);
            faults.play("wrong-node", WrongNode::play);
            faults.play("lying-party", WrongNode::playBesideALyingParty);
            faults.play("rarely-wrong-node", WrongNode::playRarely);
            // It leaves two members, so it comes last.
            faults.play("removed-first", RemovedFirstMachine::play);
            faults.party().requireNoWrongAnswer();
        }
    }

    static final class OldFoldersAndChanges implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            Selection faults = new Selection(folder);
            OldFolders.copyFirst(faults.party());
            faults.play("restored-of-two", OldFolders::restoreFirstOfTwo);
            faults.party().addThird();
            faults.play("restored-of-three", OldFolders::restoreFirstOfThree);
            faults.play("restored-cut-off", OldFolders::restoreFirstWhileCutOff);
            faults.play("two-damaged", OldFolders::damageTwoThatStartFirst);
            faults.play("all-lost", OldFolders::loseAllZooKeeperFolders);
            faults.play("renumbered", ChangedMachines::renumber);
            faults.play("suspended", ChangedMachines::suspendAndReturn);
            faults.play("shut-out", ChangedMachines::shutOutWhileAnotherIsAway);
            faults.party().requireNoWrongAnswer();
        }
    }
}
