package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.evm.Evm;

/** Stands in for the EVM; the README beside the vectors says what its contracts do. */
final class StoryEvm implements Evm {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String PROXY = "0x(e\\d){20}";

    /** The codes that warm-ups have read, by their hashes. */
    private final ObjectNode publicCodes = JSON.objectNode();
    /** Lets time pass while a call computes. */
    private final Runnable compute;

    StoryEvm(Runnable compute) {
        this.compute = compute;
    }

    @Override
    public JsonNode answer(String method, JsonNode parameters, List<BlockHeader> headers, State state)
            throws InterruptedException {
        if (method.equals("warmUp")) {
            return warmUp(parameters.valueStream().map(JsonNode::asText).toList(), state);
        }
        if (parameters.path(0).has("rounds")) {
            return search(parameters.at("/0/to").asText(), parameters.at("/0/rounds"), state);
        }
        if (parameters.at("/0/to").asText().equals("0x" + "5d".repeat(20))) {
            state.done(JSON.arrayNode());
            return JSON.arrayNode()
                    .addAll(state.earlier().stream()
                            .map(one -> one.path("nonce"))
                            .toList());
        }
        Run run = new Run(state, state.first(), JSON.arrayNode(), publicCodes, compute);
        JsonNode result = run.call(
                parameters.at("/0/to").asText(),
                parameters.at("/0/data").asText(),
                headers.getFirst().block().number());
        state.done(run.read());
        return result;
    }

    private static JsonNode search(String to, JsonNode rounds, State state) throws InterruptedException {
        List<String> given = new ArrayList<>();
        ArrayNode read = JSON.arrayNode();
        state.first().fieldNames().forEachRemaining(given::add);
        for (JsonNode round : rounds) {
            ArrayNode lacks = JSON.arrayNode();
            round.path("needs").forEach(lacks::add);
            read.addAll(lacks);
            round.at("/guesses/accounts").forEach(lacks::add);
            round.at("/guesses/slots").forEach(one -> lacks.add(one.asText() + Story.word(1)));
            round.at("/guesses/codes").forEach(one -> lacks.add("code " + one.asText()));
            IntStream.rangeClosed(1, round.at("/guesses/ownSlots").asInt())
                    .forEach(slot -> lacks.add(to + Story.word(slot)));
            int needed =
                    round.has("needsAll") ? lacks.size() : round.path("needs").size();
            state.read(lacks, needed).fieldNames().forEachRemaining(given::add);
        }
        state.done(read);
        return JSON.arrayNode()
                .addAll(given.stream()
                        .filter(name -> !name.matches("last wave|recent"))
                        .sorted()
                        .map(JSON::textNode)
                        .toList());
    }

    private record Run(State state, ObjectNode found, ArrayNode read, ObjectNode publicCodes, Runnable compute) {
        JsonNode call(String to, String data, long block) throws InterruptedException {
            JsonNode result = JSON.textNode("0x");
            if (to.matches("0x(d[1-9]){20}")) {
                for (int slot = 1; slot <= Character.digit(to.charAt(3), 10); slot++) {
                    result = get(List.of(to + Story.word(slot)));
                }
            } else if (to.matches("0x(f[1-3]){20}")) {
                boolean isSet = (Long.decode(data) >> (block % 16) & 1) == 1;
                result = get(List.of(to + Story.word(0)));
                if (isSet) {
                    get(List.of(
                            switch (to.charAt(3)) {
                                case '1' -> to + Story.word(block);
                                case '2' -> "0x%040x".formatted(block);
                                default -> to + Story.word(1);
                            }));
                }
            } else if (to.equals("0x" + "f4".repeat(20))) {
                for (int digit = 2; digit < data.length(); digit++) {
                    for (int i = 0; i < Character.digit(data.charAt(digit), 10); i++) {
                        get(List.of(to + Story.word(read.size())));
                    }
                    compute.run();
                }
            } else if (to.matches(PROXY)) {
                get(List.of(to));
                String implementation = implementationIn(inside(to, to + Story.word(0)));
                String hash = inside(to, implementation).path("codeHash").asText();
                result = found.path("warm-up " + to).has(implementation)
                        ? publicCodes.path(hash)
                        : get(List.of("code " + implementation));
                read.add("code " + implementation);
                get(List.of(to + Story.word(1)));
            } else if (to.matches("0x(c[cd]){20}")) {
                List<String> tokens = IntStream.range(0, (data.length() - 10) / 64)
                        .mapToObj(i -> "0x" + data.substring(34 + 64 * i, 74 + 64 * i))
                        .toList();
                get(tokens);
                long slot = Long.decode(data.substring(0, 10));
                result = get(tokens.stream().map(one -> one + Story.word(slot)).toList());
                List<String> checkpoints = tokens.stream()
                        .map(one -> one + found.path(one + Story.word(slot)).asText())
                        .filter(leaf -> to.endsWith("cd")
                                && !leaf.endsWith(Story.word(0).toString()))
                        .toList();
                if (!checkpoints.isEmpty()) {
                    get(checkpoints);
                }
            } else {
                get(List.of(Address.parse(to).secretHex()));
            }
            return result;
        }

        private JsonNode inside(String contract, String leaf) throws InterruptedException {
            JsonNode warmUp = found.path("warm-up " + contract);
            return warmUp.has(leaf) ? warmUp.path(leaf) : get(List.of(leaf));
        }

        private JsonNode get(List<String> leaves) throws InterruptedException {
            List<String> lacks =
                    leaves.stream().filter(leaf -> !found.has(leaf)).toList();
            if (!lacks.isEmpty()) {
                found.setAll(ask(state, lacks));
            }
            leaves.forEach(read::add);
            return found.path(leaves.getLast());
        }
    }

    private JsonNode warmUp(List<String> contracts, State state) throws InterruptedException {
        ask(state, contracts.stream().map(one -> "code " + one).toList());
        ObjectNode leaves = JSON.objectNode();
        for (String contract : contracts) {
            ArrayNode own = leaves.putArray(contract).add(contract);
            if (contract.matches(PROXY)) {
                String slot = contract + Story.word(0);
                String implementation =
                        implementationIn(ask(state, List.of(slot)).path(slot));
                ObjectNode found = ask(state, List.of(implementation, "code " + implementation));
                publicCodes.set(
                        found.path(implementation).path("codeHash").asText(), found.path("code " + implementation));
                own.add(slot).add(implementation).add("code " + implementation);
            }
        }
        return leaves;
    }

    private static ObjectNode ask(State state, List<String> leaves) throws InterruptedException {
        ArrayNode lacks = JSON.arrayNode();
        leaves.forEach(lacks::add);
        return state.read(lacks, leaves.size());
    }

    private static String implementationIn(JsonNode slot) {
        return "0x" + slot.asText().substring(64).repeat(20);
    }
}
