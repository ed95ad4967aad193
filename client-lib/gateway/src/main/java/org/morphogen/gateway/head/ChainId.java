package org.morphogen.gateway.head;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.rpc.RpcError;

/**
 * The chain id in use: the user's, else the one that both parties state, else mainnet's. It never changes, since
 * wallets sign for it. One party cannot choose it: by stating none, it only brings about the default, and the other
 * party's id then stops all sending. Thread-safe.
 */
public final class ChainId {
    private static final long MAINNET = 1;
    private static final int MAX_BITS = 53;
    private static final Map<Long, String> NAMES =
            Map.of(MAINNET, "Ethereum mainnet", 11_155_111L, "Sepolia", 560_048L, "Hoodi");
    private static final Pattern NUMBER = Pattern.compile("0x[0-9a-fA-F]{1,64}|\\d{1,64}");
    private static final String UNKNOWN_RULES =
            "Both parties state that the chain has had a fork after Amsterdam, whose"
                    + " rules are unknown. Calls and gas estimates may be wrong. Upgrade Morphogen.";

    private final OptionalLong given;
    private final OptionalLong taken;
    private volatile Parties parties;
    /** What the parties stated over earlier connections. */
    private volatile List<OptionalLong> earlier = List.of(OptionalLong.empty(), OptionalLong.empty());

    /** Chooses the id. Unless the user has given one, the parties must have answered. */
    public ChainId(OptionalLong given, Parties parties) {
        this.parties = parties;
        this.given = given;
        this.taken = given.isPresent() ? OptionalLong.empty() : agreed();
    }

    /** Goes on with new connections to the same parties. Until one states an id there, its last one counts. */
    public void follow(Parties reconnected) {
        earlier = statedIds();
        parties = reconnected;
    }

    private List<OptionalLong> statedIds() {
        return Streams.zip(
                        parties.chainIds().stream(), earlier.stream(), (now, before) -> now.isPresent() ? now : before)
                .toList();
    }

    public long value() {
        return taken.orElse(configured());
    }

    /** Returns the id for a wallet to sign with. Throws while a party contradicts an id that is only assumed. */
    public long stated() {
        List<Long> others = unconfirmed();
        if (!others.isEmpty()) {
            throw RpcError.failed("A party states chain id " + others.getFirst() + ", but " + value()
                    + " is only assumed. Set --chain-id, or restart once both state it.");
        }
        return value();
    }

    /** Throws if a transaction is signed for another chain, unless nobody has named this one. */
    public void requireSignedFor(BigInteger signed) {
        boolean isNamed = given.isPresent() || taken.isPresent() || statedIds().contains(OptionalLong.of(value()));
        if (isNamed && !signed.equals(BigInteger.valueOf(value()))) {
            throw RpcError.failed("invalid chain id: the transaction is signed for chain " + signed + ", but " + value()
                    + " is in use, so it is not sent. Check the wallet's network.");
        }
    }

    /** Returns the chain's name, if it is a well-known one. */
    public Optional<String> name() {
        return Optional.ofNullable(NAMES.get(value()));
    }

    /** Returns the user's id, or else the default. No party has a say in it. */
    public long configured() {
        return given.orElse(MAINNET);
    }

    /** Returns the other ids that would be in use if the party that states none stated them too. */
    public List<Long> unconfirmed() {
        return statedIds().stream()
                .flatMap(stated -> stated.stream().boxed())
                .filter(id -> given.isEmpty() && taken.isEmpty() && id != value())
                .toList();
    }

    /** Returns a sentence that names the chain, and who says so. */
    public String description() {
        long id = value();
        String source = given.isPresent() ? "--chain-id" : taken.isPresent() ? "the word of both parties" : "default";
        String chain = name().map(name -> name + " (id " + id + ")").orElse("the one with id " + id);
        return "By " + source + ", the chain is " + chain + ".";
    }

    /** Returns a warning while a party contradicts the id, the id is only assumed, or the chain's rules are unknown. */
    public Optional<String> warning() {
        boolean isAssumed = given.isEmpty() && taken.isEmpty() && agreed().isEmpty();
        return contradiction()
                .or(() -> Optional.of("At least one party states no chain id, so 1 (mainnet) is assumed. Set"
                                + " --chain-id.")
                        .filter(_ -> isAssumed))
                .or(() -> Optional.of(UNKNOWN_RULES).filter(_ -> parties.isPastAmsterdam()));
    }

    /** Returns why nothing may be read: the id came from the parties, and both have moved to another chain. */
    public Optional<String> problem() {
        OptionalLong now = agreed();
        return taken.isPresent() && now.isPresent() && !now.equals(taken)
                ? Optional.of("The parties have moved from chain " + value() + " to chain " + now.getAsLong()
                        + ". Restart the gateway to follow them.")
                : Optional.empty();
    }

    /**
     * Throws if a party or the relay states another id.
     *
     * @param askRelay returns the relay's whole reply to eth_chainId
     */
    public void requireMaySend(Supplier<JsonNode> askRelay) {
        contradiction().or(() -> contradictionOf(askRelay)).ifPresent(why -> {
            throw RpcError.failed(why);
        });
    }

    private OptionalLong agreed() {
        List<OptionalLong> stated = statedIds();
        return stated.getFirst().equals(stated.getLast()) ? stated.getFirst() : OptionalLong.empty();
    }

    private Optional<String> contradiction() {
        List<OptionalLong> stated = statedIds();
        return IntStream.range(0, stated.size())
                .filter(party -> stated.get(party).orElse(value()) != value())
                .mapToObj(party -> refusal("Party " + party, stated.get(party).orElseThrow(), "--chain-id"))
                .findFirst();
    }

    private Optional<String> contradictionOf(Supplier<JsonNode> askRelay) {
        try {
            return Optional.of(askRelay.get().path("result").asText())
                    .filter(NUMBER.asMatchPredicate())
                    .map(text -> text.startsWith("0x") ? new BigInteger(text.substring(2), 16) : new BigInteger(text))
                    .filter(id -> id.signum() > 0 && id.bitLength() <= MAX_BITS && id.longValue() != value())
                    .map(id -> refusal("The relay", id, "--relay and --chain-id"));
        } catch (MorphogenException e) {
            // Some relays take nothing but transactions.
            return Optional.empty();
        }
    }

    private String refusal(String who, Number id, String flags) {
        return who + " states chain id " + id + ", but " + value() + " is in use, so nothing is sent. Check " + flags
                + ".";
    }
}
