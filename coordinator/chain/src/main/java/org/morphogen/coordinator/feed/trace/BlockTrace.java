package org.morphogen.coordinator.feed.trace;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.hash.Bytes32;

/**
 * The trace of a block: what each of its transactions changed, as an execution client reports it. The transactions'
 * diffs are merged while the trace is read, so only one of them is in memory at a time.
 *
 * @param diffs the merged diffs
 * @param transactions the hash of each traced transaction, empty if the client does not report it
 */
public record BlockTrace(BlockDiffs diffs, List<Optional<Bytes32>> transactions) {
    /**
     * Reads a trace: a JSON array with a diff for each transaction, either {@code {pre, post}} or {@code {result: {pre,
     * post}, txHash}}.
     *
     * @param parser is at the array's first token, and afterwards at its last
     */
    public static BlockTrace read(JsonParser parser) throws IOException {
        BlockTrace trace = new BlockTrace(new BlockDiffs(), new ArrayList<>());
        TransactionDiffReader reader = new TransactionDiffReader(parser);
        Json.array("trace", parser, () -> {
            TransactionDiffReader.Element element = reader.element("transaction " + trace.transactions.size());
            trace.transactions.add(element.hash());
            trace.diffs.add(element.diff());
        });
        return trace;
    }

    /**
     * Returns what the block changed. Fails if the transactions in this trace are not those of the block.
     *
     * @param known values that do not come from the trace, and take precedence over it
     */
    BlockChanges changes(BlockHeader header, StateOverrides known) throws InvalidJsonException {
        if (!fits(header.transactions())) {
            throw new InvalidJsonException(
                    "trace: does not match block " + header.block().number() + ": the transactions differ");
        }
        return diffs.changes(header, known);
    }

    private boolean fits(List<Bytes32> expected) {
        boolean fits = expected.size() == transactions.size();
        for (int i = 0; fits && i < expected.size(); i++) {
            fits = transactions.get(i).orElse(expected.get(i)).equals(expected.get(i));
        }
        return fits;
    }
}
