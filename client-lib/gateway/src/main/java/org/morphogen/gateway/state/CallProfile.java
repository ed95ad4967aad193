package org.morphogen.gateway.state;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * What a wallet asks, as far as it decides about traffic. Secret.
 *
 * @param key equal for requests that probably read the same leaves
 * @param targets the contracts and selectors that it calls. It is new until all were asked before
 * @param named the accounts and codes that a call names. They are guesses for its first wave, which may leave before it has run
 */
public record CallProfile(Bytes32 key, List<Bytes32> targets, List<Leaf> named, int dataBytes) {
    private static final int SELECTOR_DIGITS = 8;
    private static final int WORD_DIGITS = 64;
    private static final int MAX_INNER_CALLS = 1024;
    private static final Pattern ADDRESS = Pattern.compile("[0-9a-f]{40}");

    private static final Pattern SMALL_NUMBER = Pattern.compile("0{58}[0-9a-f]{6}");
    /** Multicall3's functions: which argument lists the calls, and which field of a call has its data. */
    private static final Map<String, Layout> MULTICALLS = Map.of(
            "252dba42", new Layout(0, 1),
            "c3077fa9", new Layout(0, 1),
            "bce38bd7", new Layout(1, 1),
            "399542e9", new Layout(1, 1),
            "82ad56cb", new Layout(0, 2),
            "174dea71", new Layout(0, 3));

    private record Target(String contract, String selector) {}

    private record Layout(int argument, int field) {}

    /** Returns a plain read. One of code is new for each new address. */
    public static CallProfile of(List<Leaf> leaves) {
        return new CallProfile(
                hash(leaves.stream().map(Leaf::name).collect(Collectors.joining())),
                leaves.stream()
                        .filter(leaf -> leaf.kind() == Leaf.Kind.CODE)
                        .map(leaf -> hash(leaf.name()))
                        .toList(),
                List.of(),
                Bytes32.LENGTH * leaves.size());
    }

    /** Returns a call, whatever its fields hold: the EVM checks them. */
    public static CallProfile ofCall(JsonNode call) {
        String to = digits(call.path("to"));
        String data = digits(call.hasNonNull("input") ? call.path("input") : call.path("data"));
        String from = digits(call.path("from"));
        Set<Target> targets = new LinkedHashSet<>(List.of(new Target(to, selector(data))));
        Optional.ofNullable(MULTICALLS.get(selector(data)))
                .ifPresent(layout ->
                        innerTargets(data.substring(SELECTOR_DIGITS), layout).forEach(targets::add));
        Stream<Leaf> called = targets.stream()
                .flatMap(target -> address(target.contract()))
                .flatMap(one -> Stream.of(Leaf.account(one), Leaf.code(one)));
        return new CallProfile(
                hash(from + " " + to + " " + data),
                targets.stream()
                        .map(target -> hash(target.contract() + target.selector()))
                        .toList(),
                Stream.concat(
                                address(from.isEmpty() ? "0".repeat(Hex.ADDRESS_DIGITS) : from)
                                        .map(Leaf::account),
                                called)
                        .distinct()
                        .toList(),
                data.length() / 2);
    }

    private static Stream<Address> address(String digits) {
        return Stream.of(digits).filter(ADDRESS.asMatchPredicate()).map(Address::parse);
    }

    /** Returns the calls inside a Multicall3. One that is malformed is skipped: with more targets, a call is rather new. */
    private static Stream<Target> innerTargets(String arguments, Layout layout) {
        return offset(arguments, layout.argument() * WORD_DIGITS).stream()
                .flatMap(list -> IntStream.range(
                                0,
                                Math.min(
                                        MAX_INNER_CALLS, number(arguments, list).orElse(0)))
                        .mapToObj(i -> offset(arguments, list + (1 + i) * WORD_DIGITS)
                                .flatMap(call -> innerTarget(arguments, list + WORD_DIGITS + call, layout)))
                        .flatMap(Optional::stream));
    }

    private static Optional<Target> innerTarget(String arguments, int call, Layout layout) {
        Optional<Integer> data =
                offset(arguments, call + layout.field() * WORD_DIGITS).map(offset -> call + offset);
        Optional<Integer> length = data.flatMap(at -> number(arguments, at));
        if (data.isEmpty() || length.isEmpty()) {
            return Optional.empty();
        }
        int begin = data.get() + WORD_DIGITS;
        int end = Math.min(arguments.length(), begin + Math.min(SELECTOR_DIGITS, 2 * length.get()));
        return Optional.of(new Target(
                arguments.substring(call + WORD_DIGITS - Hex.ADDRESS_DIGITS, call + WORD_DIGITS),
                arguments.substring(begin, end)));
    }

    /** Reads a word that is an offset in bytes, as one in digits. */
    private static Optional<Integer> offset(String digits, int at) {
        return number(digits, at).map(bytes -> 2 * bytes);
    }

    /** Reads a word; empty if it is not there, or too large for an offset or a length. */
    private static Optional<Integer> number(String digits, int at) {
        return Optional.of(at + WORD_DIGITS)
                .filter(end -> end <= digits.length())
                .map(end -> digits.substring(at, end))
                .filter(SMALL_NUMBER.asMatchPredicate())
                .map(word -> Integer.parseInt(word, 16));
    }

    private static String digits(JsonNode field) {
        return field.asText("").toLowerCase(Locale.ROOT).replaceFirst("^0x", "");
    }

    private static String selector(String data) {
        return data.substring(0, Math.min(SELECTOR_DIGITS, data.length()));
    }

    private static Bytes32 hash(String text) {
        return Keccak256.of(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "CallProfile[hidden]";
    }
}
