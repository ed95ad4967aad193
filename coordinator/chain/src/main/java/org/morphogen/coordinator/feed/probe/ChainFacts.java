package org.morphogen.coordinator.feed.probe;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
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
import org.morphogen.protocol.v1.ExecutionFork;

/**
 * What an execution client tells of its chain, and views pass on to wallets. Each part is empty if it names none.
 *
 * @param blobSchedule that of the current fork (EIP-7910)
 * @param fork the current one, if this release knows it
 * @param isPastAmsterdam whether the current fork has more system contracts or precompiles than Amsterdam
 */
public record ChainFacts(
        OptionalLong safeBlock,
        OptionalLong finalizedBlock,
        Optional<BlobSchedule> blobSchedule,
        Optional<ExecutionFork> fork,
        boolean isPastAmsterdam) {
    /** The system contracts are those of EIP-2935, EIP-4788, EIP-6110, EIP-7002 and EIP-7251, and two of EIP-8282. */
    private static final Contracts AMSTERDAM = new Contracts(7, 18);

    private static final Map<Contracts, String> FORKS = Map.ofEntries(
            Map.entry(new Contracts(1, 10), "cancun"),
            Map.entry(new Contracts(5, 17), "prague"),
            Map.entry(new Contracts(5, 18), "osaka"),
            Map.entry(AMSTERDAM, "amsterdam"));

    /** Identifies a fork, which {@code eth_config} does not name. Counts are the same whatever a client calls them. */
    private record Contracts(int system, int precompiles) {
        static Contracts of(JsonNode config) {
            return new Contracts(
                    config.at("/current/systemContracts").size(),
                    config.at("/current/precompiles").size());
        }
    }

    /** Asks a client. Fails with UNAVAILABLE if it does not answer. */
    static ChainFacts of(EthereumNodeConnection node, Optional<JsonNode> config) throws InterruptedException {
        List<RpcAnswer<Optional<BlockHeader>>> tagged =
                node.ask(List.of(RpcCall.header("safe"), RpcCall.header("finalized")), BlockHeaderReader::ofNode);
        return new ChainFacts(
                number(tagged.getFirst()),
                number(tagged.getLast()),
                config.flatMap(ChainFacts::blobSchedule),
                config.flatMap(ChainFacts::fork),
                config.filter(ChainFacts::isPastAmsterdam).isPresent());
    }

    private static boolean isPastAmsterdam(JsonNode config) {
        Contracts current = Contracts.of(config);
        return current.system() > AMSTERDAM.system() || current.precompiles() > AMSTERDAM.precompiles();
    }

    private static Optional<ExecutionFork> fork(JsonNode config) {
        long since = config.at("/current/activationTime").asLong(-1);
        long until = config.at("/next/activationTime").asLong(0);
        return Optional.ofNullable(FORKS.get(Contracts.of(config)))
                .filter(_ -> since >= 0 && until >= 0)
                .map(name -> ExecutionFork.newBuilder()
                        .setName(name)
                        .setSince(since)
                        .setUntil(until)
                        .build());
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
