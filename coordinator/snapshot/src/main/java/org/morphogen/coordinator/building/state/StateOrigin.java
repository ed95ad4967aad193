package org.morphogen.coordinator.building.state;

import java.io.IOException;
import java.nio.file.Path;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.workers.BuildWorkers;

/** Where the whole state of a chain comes from. */
public interface StateOrigin {
    /**
     * Opens the state from its start.
     *
     * @param folder for files that are needed while the state is open
     * @param workers may be used until this method returns
     */
    StateSource open(Path folder, BuildWorkers workers, BuildListener listener) throws IOException;

    /** Returns a text that changes when the state does, as far as that can be told without reading it. */
    String version();

    /** Returns whether the state comes through a pipe; see {@link TableInput#isPipe}. */
    default boolean isPipe() {
        return false;
    }

    /** Returns the state in geth's export or a genesis file; see {@link StateInputs}. */
    static StateOrigin of(TableInput input) {
        return new InputOrigin(input);
    }

    /** A state in geth's export or a genesis file. */
    record InputOrigin(TableInput input) implements StateOrigin {
        @Override
        public StateSource open(Path folder, BuildWorkers workers, BuildListener listener) throws IOException {
            return StateInputs.open(input, folder);
        }

        @Override
        public String version() {
            return input.version();
        }

        @Override
        public boolean isPipe() {
            return input.isPipe();
        }
    }
}
