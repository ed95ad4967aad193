package org.morphogen.coordinator.building.progress;

import org.morphogen.snapshot.BlockInfo;

/** Receives the progress of a snapshot build. Several threads may call at once. */
public interface BuildListener {
    /** A listener that ignores all progress. */
    BuildListener SILENT = new BuildListener() {
        @Override
        public void progress(String table, Stage stage, long done, long total) {}

        @Override
        public void placementFailed(String table, int attempt) {}

        @Override
        public void blockKnown(BlockInfo block) {}
    };

    /**
     * Reports how much of a build stage is done for a table; called often.
     *
     * @param done what is done so far, in the unit of the stage: bytes, keys or rows
     * @param total the value of {@code done} at the end of the stage; 0 if unknown
     */
    void progress(String table, Stage stage, long done, long total);

    /**
     * Reports that some keys of a table found no row with the hash seeds of this attempt. The build then tries other
     * seeds.
     *
     * @param attempt number of the attempt for this table, from 1
     */
    void placementFailed(String table, int attempt);

    /** Reports the block that the whole state which was read belongs to. */
    void blockKnown(BlockInfo block);

    /**
     * Reports that a stopped build has read a part of the state.
     *
     * @param entries number of accounts, slots and codes that are skipped; 0 if what was read is of no use
     */
    default void readingGoesOn(long entries) {}

    /** The stages of building a table, in the order in which they run. */
    enum Stage {
        /** Reads and checks the input. Progress counts bytes. */
        READING("reading"),
        /** Finds a row for each key. Progress counts keys. */
        PLACING("placing"),
        /** Brings the entries to the parts of the table in which their rows lie. Progress counts keys. */
        SORTING("sorting"),
        /** Writes the table's chunk files. Progress counts rows. */
        WRITING("writing");

        private final String text;

        Stage(String text) {
            this.text = text;
        }

        /** Returns the stage's name for display. */
        public String text() {
            return text;
        }
    }
}
