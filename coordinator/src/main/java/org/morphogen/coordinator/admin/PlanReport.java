package org.morphogen.coordinator.admin;

import java.util.List;
import org.morphogen.coordinator.cluster.placement.Forecast;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.protocol.v1.PlanResponse;
import org.morphogen.protocol.v1.PlannedCopy;
import org.morphogen.protocol.v1.PlannedStep;

/** Converts a forecast of moving chunks to the message for administrators. */
final class PlanReport {
    private PlanReport() {}

    static PlanResponse message(Forecast forecast) {
        PlanResponse.Builder plan = PlanResponse.newBuilder().setProblem(forecast.problem());
        forecast.steps().forEach(step -> plan.addSteps(step(step)));
        return plan.build();
    }

    private static PlannedStep step(Forecast.Step step) {
        PlannedStep.Builder message =
                PlannedStep.newBuilder().addAllReleasing(step.releasing()).setFewestReplicas(step.fewestReplicas());
        step.copies().forEach((node, chunks) -> message.addCopies(copy(node, chunks)));
        return message.build();
    }

    private static PlannedCopy copy(String node, List<SizedChunk> chunks) {
        return PlannedCopy.newBuilder()
                .setNodeId(node)
                .setChunks(chunks.size())
                .setBytes(chunks.stream().mapToLong(SizedChunk::bytes).sum())
                .build();
    }
}
