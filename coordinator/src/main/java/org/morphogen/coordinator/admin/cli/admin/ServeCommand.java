package org.morphogen.coordinator.admin.cli.admin;

import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.ServeRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code morphogen admin serve}: serves a generation at once although it has not caught up with the chain.
 * picocli sets the fields.
 */
@Command(
        name = "serve",
        mixinStandardHelpOptions = true,
        description = "Serve a generation at once although it is still catching up with the chain, at the block"
                + " that it has reached. Clients then read the state of that block.")
final class ServeCommand implements Callable<Integer> {
    @Mixin
    private GenerationChange change = new GenerationChange();

    @Override
    public Integer call() {
        ServeRequest request =
                ServeRequest.newBuilder().setGeneration(change.number()).build();
        return change.request(stub -> stub.serve(request), ServeCommand::text);
    }

    private static String text(AdminReports.Generation generation) {
        return "Generation %d is served.".formatted(generation.generation());
    }
}
