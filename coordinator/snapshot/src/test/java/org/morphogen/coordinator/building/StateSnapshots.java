package org.morphogen.coordinator.building;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.hash.Bytes32;

/** Builds snapshots of whole states for tests. */
final class StateSnapshots {
    static final SnapshotBlock BLOCK = new SnapshotBlock.WithRootOfState(7, Bytes32.parse("ab".repeat(32)));

    private StateSnapshots() {}

    /** An input in memory. */
    static final class Bytes implements TableInput {
        private final String name;
        private final byte[] content;

        Bytes(String name, byte[] content) {
            this.name = name;
            this.content = content;
        }

        static Bytes of(String text) {
            return new Bytes("genesis", text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long bytes() {
            return content.length;
        }

        @Override
        public InputStream open() {
            return new ByteArrayInputStream(content);
        }
    }

    static SnapshotPlan plan(byte[] state) {
        return plan(new Bytes("state", state));
    }

    static SnapshotPlan plan(TableInput state) {
        return SnapshotPlan.ofState(BLOCK, new StatePlan(state, Optional.empty(), Optional.empty(), true));
    }

    static BuildReport build(byte[] state, Path out) {
        return SnapshotBuilder.build(plan(state), out, 2, BuildListener.SILENT);
    }
}
