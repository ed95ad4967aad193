package org.morphogen.coordinator.feed.trace;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.hash.Bytes32;

/**
 * All accounts and storage slots that a block's transactions read or wrote, with what they held when they were first touched.
 * From the prestate tracer outside diff mode, which does not have to guess what changed.
 */
record TouchedState(Map<AccountAddress, AccountValue> accounts, Map<SlotKey, Bytes32> words) {
    /** @param parser is at the first token of a block's trace, and afterwards at its last */
    static TouchedState read(JsonParser parser) throws IOException {
        TouchedState touched = new TouchedState(new HashMap<>(), new HashMap<>());
        TransactionDiffReader reader = new TransactionDiffReader(parser);
        Json.array("trace", parser, () -> reader.touched("transaction").forEach(touched::add));
        return touched;
    }

    private void add(AccountAddress address, PartialAccount before) {
        accounts.putIfAbsent(address, before.whole());
        before.storage().forEach((slot, word) -> words.putIfAbsent(new SlotKey(address, slot), word));
    }
}
