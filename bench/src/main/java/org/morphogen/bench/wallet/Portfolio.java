package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.hash.Keccak256;

/** A wallet's requests, with the results that are right when they are made. Not thread-safe. */
final class Portfolio {
    private static final String BALANCE_OF = Abi.selector("balanceOf(address)");
    private static final String TRUE = Abi.word(1);
    /** geth's search for an estimate stops within 1.5%, and anvil's addresses have other zero bytes. */
    private static final double ESTIMATE_TOLERANCE = 0.02;
    /** What geth 1.17.12 estimates for the transfer above anvil, whose rules are those before Amsterdam. */
    private static final long AMSTERDAM_TRANSFER_GAS = 8_775;
    /** Likewise for the dapps' transactions. */
    private static final Map<Journey, Long> AMSTERDAM_GAS =
            Map.of(Journey.SWAP, 211_312L, Journey.SAFE, 16_823L, Journey.BORROW, 54_619L, Journey.WITHDRAW, 40_367L);
    /** viem's {@code batchSize} is 1,024 bytes of inner call data, and a {@code balanceOf} has 36. */
    private static final int BALANCES_IN_VIEMS_BATCH = 1024 / 36;

    private static final int DECIMALS = 18;

    private final Contracts contracts;
    private final Tokens tokens = new Tokens();

    Portfolio(Contracts contracts) {
        this.contracts = contracts;
    }

    /**
     * Returns a list of public contracts: Multicall3, the checkers, some of the dapps' contracts, and the first {@code count}
     * tokens.
     */
    List<String> list(int count) {
        return Stream.of(
                        Stream.of(contracts.multicall()),
                        IntStream.range(0, Tokens.CHECKERS).mapToObj(Tokens::checker),
                        contracts.listed().stream(),
                        IntStream.range(0, count).mapToObj(Tokens::token))
                .flatMap(addresses -> addresses.map(AccountAddress::toString))
                .toList();
    }

    /** The ether of a contract that every list has. */
    Ask listedBalance() {
        return Ask.of("eth_getBalance", Tokens.checker(0).toString(), Hex.of(Tokens.ETHER));
    }

    Ask byMulticall(Holdings holdings) {
        return byMulticall(holdings.all());
    }

    /** The requests into which viem's {@code multicall} cuts these balances by default. It sends them at once. */
    List<Ask> byViem(Holdings holdings) {
        return Lists.partition(holdings.all(), BALANCES_IN_VIEMS_BATCH).stream()
                .map(this::byMulticall)
                .toList();
    }

    private Ask byMulticall(List<Tokens.Holding> holdings) {
        List<String> calls = holdings.stream()
                .map(one -> Abi.tuple(
                        List.of(Abi.word(Tokens.token(one.token())), TRUE), List.of(Abi.bytes(balanceOf(one)))))
                .toList();
        List<String> results = holdings.stream()
                .map(one -> Abi.tuple(List.of(TRUE), List.of(Abi.bytes(balance(one)))))
                .toList();
        return call(
                contracts.multicall(),
                Abi.selector("aggregate3((address,bool,bytes)[])") + Abi.dynamic(Abi.dynamicArray(calls)),
                Abi.dynamic(Abi.dynamicArray(results)));
    }

    Ask byChecker(int checker, Holdings holdings) {
        return call(
                Tokens.checker(checker),
                Abi.selector("balances(address[],address[])") + usersAndTokens(holdings),
                balances(holdings));
    }

    /** Creation code that returns the balances, in a call without {@code to}. */
    Ask byLens(Holdings holdings) {
        String data = "0x" + HexFormat.of().formatHex(contracts.code("lens")) + usersAndTokens(holdings);
        return Ask.of("eth_call", Map.of("data", data), "0x" + balances(holdings));
    }

    /** A lens that also reads each token's decimals, symbol and name, and returns a hash of all that. */
    Ask byNamingLens(Holdings holdings) {
        List<String> found = holdings.all().stream()
                .map(one -> Abi.tuple(
                        List.of(balance(one), Abi.word(DECIMALS)),
                        List.of(Abi.string(Tokens.symbol(one.token())), Abi.string(Tokens.name(one.token())))))
                .toList();
        Bytes32 hash = Keccak256.of(HexFormat.of().parseHex(Abi.dynamic(Abi.dynamicArray(found))));
        String data = "0x" + HexFormat.of().formatHex(contracts.code("namingLens")) + usersAndTokens(holdings);
        return Ask.of("eth_call", Map.of("data", data), "0x" + Abi.word(found.size()) + hash.hex());
    }

    Ask byToken(Tokens.Holding holding) {
        return call(Tokens.token(holding.token()), balanceOf(holding), balance(holding));
    }

    /** The requests of a journey whose contracts were deployed on anvil. */
    List<Ask> ofDapp(Journey journey, Fork fork) {
        long moreGas = fork == Fork.AMSTERDAM ? AMSTERDAM_GAS.getOrDefault(journey, 0L) : 0;
        return contracts
                .requests(journey)
                .map(request -> request.has("gas") ? estimate(request, moreGas) : view(request))
                .toList();
    }

    private static Ask estimate(JsonNode request, long moreGas) {
        long gas = Hex.smallNumber(request.path("gas")) + moreGas;
        return new Ask("eth_estimateGas", List.of(request.path("call"), "latest"), result -> isNear(result, gas));
    }

    private static Ask view(JsonNode request) {
        StringBuilder pattern = new StringBuilder(request.path("result").asText());
        if (request.has("ignoredWord")) {
            int from = "0x".length()
                    + Abi.WORD_DIGITS * request.path("ignoredWord").asInt();
            pattern.replace(from, from + Abi.WORD_DIGITS, ".".repeat(Abi.WORD_DIGITS));
        }
        return new Ask(
                "eth_call",
                List.of(request.path("call"), "latest"),
                Pattern.compile(pattern.toString()).asMatchPredicate());
    }

    /** The nonce and the estimate for a transfer of a token that has no proxy. */
    List<Ask> beforeTransfer(int sender, int payee, int token, Fork fork) {
        long gas = contracts.transferGas() + (fork == Fork.AMSTERDAM ? AMSTERDAM_TRANSFER_GAS : 0);
        String from = Tokens.user(sender).toString();
        String data = "0x" + Abi.selector("transfer(address,uint256)") + Abi.word(Tokens.user(payee)) + Abi.word(1);
        Map<String, String> transfer =
                Map.of("from", from, "to", Tokens.token(token).toString(), "data", data);
        return List.of(
                Ask.of("eth_getTransactionCount", from, Hex.of(Tokens.nonce(sender))),
                new Ask("eth_estimateGas", List.of(transfer, "latest"), result -> isNear(result, gas)));
    }

    private static boolean isNear(String result, long gas) {
        return result.matches("0x[0-9a-f]+")
                && Math.abs(new BigInteger(result.substring(2), 16).doubleValue() / gas - 1) < ESTIMATE_TOLERANCE;
    }

    /** Returns the writes that change all these balances; from now on, the results have them. */
    List<SlotChange> change(Holdings holdings) {
        return holdings.all().stream().map(tokens::change).toList();
    }

    private static Ask call(AccountAddress to, String data, String result) {
        return Ask.of("eth_call", Map.of("to", to.toString(), "data", "0x" + data), "0x" + result);
    }

    private static String balanceOf(Tokens.Holding holding) {
        return BALANCE_OF + Abi.word(Tokens.user(holding.user()));
    }

    private static String usersAndTokens(Holdings holdings) {
        return Abi.dynamic(
                Abi.array(holdings.users().stream()
                        .map(user -> Abi.word(Tokens.user(user)))
                        .toList()),
                Abi.array(holdings.tokens()
                        .mapToObj(token -> Abi.word(Tokens.token(token)))
                        .toList()));
    }

    private String balance(Tokens.Holding holding) {
        return Abi.word(tokens.balance(holding));
    }

    private String balances(Holdings holdings) {
        return Abi.dynamic(Abi.array(holdings.all().stream().map(this::balance).toList()));
    }
}
