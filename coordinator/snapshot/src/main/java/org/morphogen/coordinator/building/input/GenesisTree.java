package org.morphogen.coordinator.building.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Optional;
import org.morphogen.failure.FailureReason;

/** Tells the state tree of a genesis file from its {@code timestamp} and its {@code config.binaryTrieTime}, as geth does. */
public final class GenesisTree {
    private Optional<String> binarySince = Optional.empty();
    private String time = "0";

    /** Reads the value of a field at the top of the file, to its end. */
    void read(String field, JsonParser parser) throws IOException {
        if (field.equalsIgnoreCase("timestamp") && parser.currentToken() != JsonToken.VALUE_NULL) {
            time = parser.getText();
        } else if (field.equalsIgnoreCase("config") && parser.currentToken() == JsonToken.START_OBJECT) {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean isSwitch = parser.currentName().equalsIgnoreCase("binaryTrieTime");
                if (parser.nextToken() != JsonToken.VALUE_NULL && isSwitch) {
                    binarySince = Optional.of(parser.getText());
                }
                parser.skipChildren();
            }
            return;
        }
        parser.skipChildren();
    }

    /** Fails with REQUEST_INVALID for a chain that changes its tree later. */
    public boolean isBinary(String input) {
        if (binarySince.isPresent()
                && number(input, "binaryTrieTime", binarySince.get()).compareTo(number(input, "timestamp", time)) > 0) {
            throw FailureReason.REQUEST_INVALID.because(input
                    + ": this chain changes to the binary tree after its genesis, and a party cannot follow a change of the tree."
                    + " Set binaryTrieTime to 0, or remove it.");
        }
        return binarySince.isPresent();
    }

    private static BigInteger number(String input, String field, String text) {
        if (!text.matches("\\d{1,20}|0[xX]\\p{XDigit}{1,16}")) {
            throw FailureReason.REQUEST_INVALID.because(input + ": " + field + ": must be a number of seconds.");
        }
        return text.matches("\\d+") ? new BigInteger(text) : new BigInteger(text.substring(2), 16);
    }
}
