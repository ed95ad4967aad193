package org.morphogen.coordinator.feed.probe;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.BlockHeaderReader;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.protocol.v1.BlobSchedule;

/**
 * What an execution client tells of its chain, and views pass on to wallets. Each part is empty if it names none.
 *
 * @param blobSchedule that of the current fork (EIP-7910)
 */
public record ChainFacts(OptionalLong safeBlock, OptionalLong finalizedBlock, Optional<BlobSchedule> blobSchedule) {
    /** Asks a client. Fails with UNAVAILABLE if it does not answer. */
    static ChainFacts of(EthereumNodeConnection node, Optional<JsonNode> config) throws InterruptedException {
        List<RpcAnswer<Optional<BlockHeader>>> tagged =
                node.ask(List.of(RpcCall.header("safe"), RpcCall.header("finalized")), BlockHeaderReader::ofNode);
        return new ChainFacts(
                number(tagged.getFirst()), number(tagged.getLast()), config.flatMap(ChainFacts::blobSchedule));
    }

    private static OptionalLong number(RpcAnswer<Optional<BlockHeader>> answer) {
        return answer.result().flatMap(Function.identity()).stream()
                .mapToLong(header -> header.block().number())
                .findFirst();
    }

    private static Optional<BlobSchedule> blobSchedule(JsonNode config) {
        JsonNode since = config.at("/current/activationTime");
        JsonNode blobs = config.at("/current/blobSchedule");
        JsonNode target = blobs.path("target");
        JsonNode max = blobs.path("max");
        JsonNode fraction = blobs.path("baseFeeUpdateFraction");
        boolean isValid = Stream.of(since, target, max, fraction)
                        .allMatch(number -> number.canConvertToLong() && number.asLong() >= 0)
                && target.canConvertToInt()
                && max.canConvertToInt()
                && fraction.asLong() > 0;
        return isValid
                ? Optional.of(BlobSchedule.newBuilder()
                        .setSince(since.asLong())
                        .setTarget(target.asInt())
                        .setMax(max.asInt())
                        .setBaseFeeUpdateFraction(fraction.asLong())
                        .build())
                : Optional.empty();
    }
}
