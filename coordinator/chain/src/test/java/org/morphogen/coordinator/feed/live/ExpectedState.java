package org.morphogen.coordinator.feed.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;

/**
 * The state that a node reported at one block.
 *
 * @param slots the slots of each contract that are not zero
 */
public record ExpectedState(
        BlockInfo block, Map<AccountAddress, AccountValue> accounts, Map<AccountAddress, Map<Bytes32, Bytes32>> slots) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The recorded transactions write to slots 1 to this number. */
    private static final int SLOTS = 6;

    public static ExpectedState read(String line) throws IOException {
        JsonNode state = JSON.readTree(line);
        BlockInfo block = BlockInfo.parse(
                Long.decode(state.get("number").asText()),
                state.get("hash").asText(),
                state.get("stateRoot").asText());
        Map<AccountAddress, AccountValue> accounts = new HashMap<>();
        for (Map.Entry<String, JsonNode> account : state.get("accounts").properties()) {
            accounts.put(JsonHex.address("state", account.getKey()), value(account.getValue()));
        }
        Map<AccountAddress, Map<Bytes32, Bytes32>> slots = new HashMap<>();
        for (Map.Entry<String, JsonNode> contract : state.get("slots").properties()) {
            Map<Bytes32, Bytes32> words = new HashMap<>();
            contract.getValue()
                    .properties()
                    .forEach(s -> words.put(
                            Bytes32.parse(s.getKey()),
                            Bytes32.parse(s.getValue().asText())));
            slots.put(JsonHex.address("state", contract.getKey()), words);
        }
        return new ExpectedState(block, accounts, slots);
    }

    /** Compares this state with the one that was replayed from the diffs. */
    public void assertHeldBy(Replay replay) {
        assertThat(replay.applied().getLast()).isEqualTo(block);
        accounts.forEach((address, value) -> assertThat(replay.account(address))
                .as("%s at %s", address, block)
                .isEqualTo(value));
        // If a contract deleted itself before Cancun, a node does not report which slots were deleted with it.
        slots.forEach((address, words) -> {
            if (replay.exists(address)) {
                assertSlots(replay, address, words);
            }
        });
    }

    private void assertSlots(Replay replay, AccountAddress address, Map<Bytes32, Bytes32> words) {
        for (int number = 1; number <= SLOTS; number++) {
            Bytes32 slot = Bytes32.parse(Chains.word(number));
            assertThat(replay.slot(address, slot))
                    .as("%s %s at %s", address, slot, block)
                    .isEqualTo(words.getOrDefault(slot, Bytes32.ZERO));
        }
    }

    private static AccountValue value(JsonNode account) throws IOException {
        return new AccountValue(
                new BigInteger(account.get("balance").asText()),
                account.get("nonce").asLong(),
                Keccak256.of(JsonHex.bytes("code", account.get("code").asText())));
    }
}
