package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.bench.follow.RealAccount;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;

/** The contracts that a wallet calls, and its calls with their right results. Not thread-safe. */
final class Portfolio {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final JsonNode world;
    private int changes;

    /**
     * A request of a wallet.
     *
     * @param result how the right result begins
     */
    record Ask(String method, List<Object> parameters, String result) {}

    /** Has Node.js deploy the contracts on anvil and write them to a file, unless that is there. */
    Portfolio(Path file) throws IOException, InterruptedException {
        if (Files.notExists(file)) {
            Path scripts = ClusterPlan.ownLauncher().resolveSibling("deploy/src/test/javascript");
            if (!Files.isDirectory(scripts.resolve("node_modules"))) {
                install(scripts);
            }
            Process node = new ProcessBuilder("node", "wallets/portfolio.mjs")
                    .directory(scripts.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            byte[] printed = node.getInputStream().readAllBytes();
            if (node.waitFor() != 0) {
                throw new IllegalStateException("The contracts could not be deployed. What Node.js said stands above.");
            }
            Files.write(file, printed);
        }
        world = JSON.readTree(file.toFile());
    }

    private static void install(Path scripts) throws IOException, InterruptedException {
        Process npm = new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
                .directory(scripts.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (npm.waitFor() != 0) {
            throw new IllegalStateException(
                    "The packages of " + scripts + " could not be installed. What npm said stands above.");
        }
    }

    List<RealAccount> accounts() {
        return world.path("accounts").properties().stream()
                .filter(entry -> entry.getValue().path("code").asText().length() > 2)
                .map(entry -> account(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static RealAccount account(String address, JsonNode fields) {
        ContractCode code = ContractCode.of(Hex.bytes(fields.path("code")));
        Map<Bytes32, Bytes32> words = new HashMap<>();
        fields.path("storage")
                .properties()
                .forEach(entry ->
                        words.put(word(entry.getKey(), 0), word(entry.getValue().asText(), 0)));
        words.values().removeIf(Bytes32.ZERO::equals);
        return new RealAccount(
                address(address),
                new AccountValue(
                        Hex.number(fields.path("balance")), fields.path("nonce").asLong(), code.hash()),
                code,
                words);
    }

    private static AccountAddress address(String hex) {
        return AccountAddress.of(HexFormat.of().parseHex(hex.substring(2)));
    }

    private static Bytes32 word(String hex, int plus) {
        return Bytes32.parse("%064x".formatted(new BigInteger(hex.substring(2), 16).add(BigInteger.valueOf(plus))));
    }

    /** The balances of 3 accounts in 20 tokens, by Multicall3. */
    Ask multicall() {
        return ask(world.path("portfolio"));
    }

    /** The same balances, a call each. */
    List<Ask> separate() {
        return world.path("separate").valueStream().map(this::ask).toList();
    }

    /** A balance in a further token, which stands behind a proxy. */
    Ask proxied() {
        return ask(world.path("proxied"));
    }

    /** A quote of Uniswap V3 that crosses five ticks. */
    Ask quote() {
        return ask(world.path("quote"));
    }

    private Ask ask(JsonNode answered) {
        String result = answered.path("result").asText();
        for (JsonNode balance : world.path("balances")) {
            String first = balance.path("value").asText();
            result = result.replace(word(first, 0).hex(), word(first, changes).hex());
        }
        return new Ask("eth_call", List.of(answered.path("call"), "latest"), result);
    }

    /** Returns the writes that change all 60 balances; from now on, the results have them. */
    List<SlotChange> changeBalances() {
        changes++;
        return world.path("balances")
                .valueStream()
                .map(one -> new SlotChange(
                        address(one.path("address").asText()),
                        word(one.path("slot").asText(), 0),
                        Optional.of(word(one.path("value").asText(), changes))))
                .toList();
    }
}
