package org.morphogen.deploy.launch;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.Coordinator;
import org.morphogen.coordinator.CoordinatorSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "coordinator",
        description = "Run a coordinator, which follows the chain and manages nodes.",
        mixinStandardHelpOptions = true)
final class CoordinatorCommand implements Callable<Integer> {
    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "Settings, YAML; see 'morphogen settings coordinator'.")
    private Path config = Path.of("");

    @Override
    public Integer call() {
        CoordinatorSettings settings = ServerSettings.forStart(config, CoordinatorSettings.class);
        Coordinator coordinator = Coordinator.start(settings);
        ServerProcess.run(coordinator::awaitTermination, coordinator::close);
        return 0;
    }
}
