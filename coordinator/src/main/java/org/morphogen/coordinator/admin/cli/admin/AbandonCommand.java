package org.morphogen.coordinator.admin.cli.admin;

import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.AbandonRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code morphogen admin abandon}: cancels the publication of a generation, or retires an earlier one.
 * picocli sets the fields.
 */
@Command(
        name = "abandon",
        mixinStandardHelpOptions = true,
        description = "Cancel the publication of a generation, or retire at once an earlier generation that"
                + " nodes still hold. The served generation is refused, and without --force so is an earlier"
                + " one that clients may still need.")
final class AbandonCommand implements Callable<Integer> {
    @Mixin
    private GenerationChange change = new GenerationChange();

    @Option(
            names = "--force",
            description = "Retire an earlier generation even if clients may still need it. All lookups fail from then"
                    + " on if the other party answers none of this party's newer snapshots.")
    private boolean force;

    @Override
    public Integer call() {
        AbandonRequest request = AbandonRequest.newBuilder()
                .setGeneration(change.number())
                .setForce(force)
                .build();
        return change.request(stub -> stub.abandon(request), AbandonCommand::text);
    }

    private static String text(AdminReports.Generation generation) {
        return "Generation %d is %s.".formatted(generation.generation(), generation.state());
    }
}
