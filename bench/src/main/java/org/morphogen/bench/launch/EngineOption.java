package org.morphogen.bench.launch;

import java.util.Arrays;
import java.util.List;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.ScanEngine;
import picocli.CommandLine.Option;

/** The command line option that selects which scan engines are measured. */
final class EngineOption {
    @Option(
            names = "--engine",
            split = ",",
            description = "Engines: ${COMPLETION-CANDIDATES}; default: all that this machine supports.")
    private List<EngineChoice> choices = List.of();

    /**
     * Returns the engines that the user has selected, or all that run on this machine if there is no selection. Fails
     * if a selected engine cannot run.
     */
    List<ScanEngine> engines() {
        if (!choices.isEmpty()) {
            return choices.stream().map(choice -> choice.open(0)).toList();
        }
        return Arrays.stream(EngineChoice.values())
                .filter(choice -> choice != EngineChoice.AUTO && choice != EngineChoice.CPU)
                .map(choice -> choice.find(0))
                .filter(EngineAvailability.Available.class::isInstance)
                .map(EngineAvailability.Available.class::cast)
                .map(EngineAvailability.Available::engine)
                .toList();
    }
}
