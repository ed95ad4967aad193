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
 * @param isPastAmsterdam whether the current fork has more system contracts than Amsterdam
 */
public record ChainFacts(
        OptionalLong safeBlock,
        OptionalLong finalizedBlock,
        Optional<BlobSchedule> blobSchedule,
        boolean isPastAmsterdam) {
    /** Those of EIP-2935, EIP-4788, EIP-6110, EIP-7002 and EIP-7251, and the two of EIP-8282. */
    private static final int SYSTEM_CONTRACTS_OF_AMSTERDAM = 7;

    /** Asks a client. Fails with UNAVAILABLE if it does not answer. */
    static ChainFacts of(EthereumNodeConnection node, Optional<JsonNode> config) throws InterruptedException {
        List<RpcAnswer<Optional<BlockHeader>>> tagged =
                node.ask(List.of(RpcCall.header("safe"), RpcCall.header("finalized")), BlockHeaderReader::ofNode);
        return new ChainFacts(
                number(tagged.getFirst()),
                number(tagged.getLast()),
                config.flatMap(ChainFacts::blobSchedule),
                config.filter(ChainFacts::isPastAmsterdam).isPresent());
    }

    /** Counts the contracts, so that another client's names for the same ones cause no warning. */
    private static boolean isPastAmsterdam(JsonNode config) {
        return config.at("/current/systemContracts").size() > SYSTEM_CONTRACTS_OF_AMSTERDAM;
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
