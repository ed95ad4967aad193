package org.morphogen.coordinator.admin.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.building.SnapshotVerifier;
import org.morphogen.coordinator.building.readback.StateProof;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.snapshot.Manifest;

/**
 * What {@code morphogen snapshot verify} has found out.
 *
 * @param digest identifies the snapshot
 * @param files number of files besides the manifest
 * @param state what leads to the state root; empty if the snapshot has no state
 * @param stateRoot the root that the manifest names
 * @param block what is known of the block
 * @param unproved what a snapshot of a state has that its root does not cover
 * @param schedule when it is renewed; empty if the snapshot has no state
 */
record VerifiedSnapshot(
        String digest,
        int files,
        long bytes,
        long rows,
        long keys,
        Optional<StateProof.Proved> state,
        String stateRoot,
        String block,
        List<String> unproved,
        Optional<Schedule> schedule) {
    /** The schedule of renewals, which the snapshot's maker has chosen. */
    record Schedule(long renewAt, long renewBlocks, Optional<Long> loadCheckBlocks, boolean matchesDefault) {
        static Schedule of(Manifest manifest) {
            Optional<Long> checkBlocks = LoadLimit.checkBlocksOf(manifest);
            boolean matchesDefault = manifest.renewBlocks() == Manifest.DEFAULT_RENEW_BLOCKS
                    && manifest.renewAt() - manifest.block().number() <= Manifest.DEFAULT_RENEW_BLOCKS
                    && checkBlocks.equals(Optional.of(LoadLimit.DEFAULT_CHECK_BLOCKS));
            return new Schedule(manifest.renewAt(), manifest.renewBlocks(), checkBlocks, matchesDefault);
        }

        String text() {
            String load = loadCheckBlocks
                    .map(blocks -> "load checked every " + blocks + " blocks")
                    .orElse("never by load");
            String line = "renew  at block %d, then every %d blocks; %s".formatted(renewAt, renewBlocks, load);
            return matchesDefault
                    ? line
                    : "%s%nnote   that is not the default (every %d blocks, load every %d), and all renewals inherit the intervals"
                            .formatted(line, Manifest.DEFAULT_RENEW_BLOCKS, LoadLimit.DEFAULT_CHECK_BLOCKS);
        }
    }

    static VerifiedSnapshot of(
            SnapshotVerifier.Result files, Optional<StateProof.Proved> state, Manifest manifest, String block) {
        return new VerifiedSnapshot(
                files.digest(),
                files.files(),
                files.bytes(),
                files.rows(),
                files.keys(),
                state,
                manifest.block().stateRoot().toString(),
                block,
                state.map(proved -> unproved(manifest, proved)).orElse(List.of()),
                state.map(_ -> Schedule.of(manifest)));
    }

    private static List<String> unproved(Manifest manifest, StateProof.Proved state) {
        List<String> unproved =
                new ArrayList<>(List.of("the creator's choice of seeds, sizes, trie pieces and renewals"));
        manifest.saved().ifPresent(saved -> unproved.add("the digest of epoch " + saved.epoch()));
        if (state.unusedPages() > 0) {
            unproved.add(state.unusedPages() + " pages of code that no account has");
        }
        manifest.tables().stream()
                .filter(table -> !StateTables.ALL.contains(table.name()))
                .forEach(table -> unproved.add("the table " + table.name()));
        return List.copyOf(unproved);
    }

    /** Returns the findings as text for people to read. */
    String text() {
        String lines = String.join(
                System.lineSeparator(),
                "files  sound: %d files, %d bytes, %d rows with %d keys, all seals valid; digest %s"
                        .formatted(files, bytes, rows, keys, digest),
                "state  "
                        + state.map(found -> "proved: %d accounts, %d slots and %d codes are all that state root %s has"
                                        .formatted(found.accounts(), found.slots(), found.codes(), stateRoot))
                                .orElse("none: the tables are the creator's own, and nothing proves their contents"),
                "block  " + block);
        lines += schedule.map(found -> System.lineSeparator() + found.text()).orElse("");
        return unproved.isEmpty()
                ? lines
                : "%s%nrest   taken on trust: %s".formatted(lines, String.join("; ", unproved));
    }
}
