package org.morphogen.coordinator.feed.recording;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.PrintableText;

/**
 * Reads the words that storage slots have after a block, from a line of recorded blocks. Their JSON is {@code {address:
 * {slot: word}}}.
 */
final class StorageSlotReader {
    private final String path;
    private final JsonParser parser;
    private final Map<SlotKey, Bytes32> words = new HashMap<>();

    private StorageSlotReader(String path, JsonParser parser) {
        this.path = path;
        this.parser = parser;
    }

    /**
     * Returns the word of each storage slot in the JSON object; zero for an empty slot.
     *
     * @param parser is at the object's first token, and afterwards at its last
     */
    static Map<SlotKey, Bytes32> read(String path, JsonParser parser) throws IOException {
        StorageSlotReader reader = new StorageSlotReader(path, parser);
        Json.object(path, parser, reader::account);
        return reader.words;
    }

    private void account(String name) throws IOException {
        AccountAddress address = JsonHex.address(path, name);
        String accountPath = path + "." + address;
        Json.object(accountPath, parser, slot -> {
            Bytes32 word = JsonHex.word(accountPath, Json.text(accountPath, parser));
            SlotKey key = new SlotKey(address, JsonHex.word(accountPath, slot));
            Json.once(accountPath + "." + PrintableText.of(slot), words.put(key, word) != null);
            if (words.size() > Json.MAX_ENTRIES) {
                throw new InvalidJsonException(path + ": more than " + Json.MAX_ENTRIES + " in one block");
            }
        });
    }
}
