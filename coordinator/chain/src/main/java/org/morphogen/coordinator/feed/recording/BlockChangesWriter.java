package org.morphogen.coordinator.feed.recording;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.BalanceCredit;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.Withdrawal;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.trie.AccountLeaf;

/**
 * Writes what a block changed as a line of a file that {@link RecordedFeed} can replay. The line has the block's access list, or else a single diff for
 * the whole block, with hashes in place of contract code, and one before it if accounts were deleted and created again.
 * Code is beside the diff, once however many accounts have it, and so are storage slots, because a diff cannot hold slots
 * of accounts that it does not contain.
 */
final class BlockChangesWriter {
    private final JsonGenerator to;
    private final BlockChanges changes;
    private final SortedMap<AccountAddress, List<SlotChange>> slots;

    private BlockChangesWriter(JsonGenerator to, BlockChanges changes) {
        this.to = to;
        this.changes = changes;
        this.slots = changes.slots().stream()
                .collect(Collectors.groupingBy(SlotChange::address, TreeMap::new, Collectors.toList()));
    }

    static void write(JsonGenerator to, BlockChanges changes) throws IOException {
        new BlockChangesWriter(to, changes).block();
    }

    private void block() throws IOException {
        to.writeStartObject();
        to.writeStringField("number", Hex.of(changes.block().number()));
        to.writeStringField("hash", changes.block().hash().toString());
        to.writeStringField("parentHash", changes.parentHash().toString());
        to.writeStringField("stateRoot", changes.block().stateRoot().toString());
        raw("header", changes.raw().header());
        raw("accessList", changes.raw().accessList());
        // A list takes the place of the diffs. Empty ones beside it would read as a block that changes nothing.
        if (changes.raw().accessList().isEmpty()) {
            traced();
        }
        to.writeEndObject();
    }

    private void raw(String name, Optional<ByteString> rlp) throws IOException {
        if (rlp.isPresent()) {
            to.writeStringField(name, Hex.of(rlp.get().toByteArray()));
        }
    }

    private void traced() throws IOException {
        withdrawals();
        to.writeArrayFieldStart("diffs");
        if (changes.accounts().stream().anyMatch(AccountChange::recreated)) {
            to.writeStartObject();
            pre(AccountChange::recreated);
            to.writeObjectFieldStart("post");
            to.writeEndObject();
            to.writeEndObject();
        }
        to.writeStartObject();
        pre(account -> account.after().isEmpty());
        post();
        to.writeEndObject();
        to.writeEndArray();
        slots();
        codes();
    }

    private void withdrawals() throws IOException {
        if (changes.credits().isEmpty()) {
            return;
        }
        to.writeArrayFieldStart("withdrawals");
        for (BalanceCredit credit : changes.credits()) {
            to.writeStartObject();
            to.writeStringField("address", credit.address().toString());
            to.writeStringField("amount", quantity(Withdrawal.gwei(credit.wei())));
            to.writeEndObject();
        }
        to.writeEndArray();
    }

    /**
     * Writes accounts that the block deleted. They are only on the diff's pre side, which is for values before the block.
     */
    private void pre(Predicate<AccountChange> deleted) throws IOException {
        to.writeObjectFieldStart("pre");
        for (AccountChange account : changes.accounts()) {
            if (deleted.test(account)) {
                to.writeObjectFieldStart(account.address().toString());
                to.writeEndObject();
            }
        }
        to.writeEndObject();
    }

    /**
     * Writes the changed accounts that exist after the block. They are only on the diff's post side, and therefore with
     * all their fields.
     */
    private void post() throws IOException {
        to.writeObjectFieldStart("post");
        for (AccountChange account : changes.accounts()) {
            if (account.after().isPresent()) {
                to.writeObjectFieldStart(account.address().toString());
                value(account.after().get());
                to.writeEndObject();
            }
        }
        to.writeEndObject();
    }

    private void value(AccountValue value) throws IOException {
        to.writeStringField("balance", quantity(value.balance()));
        to.writeStringField("nonce", Hex.of(value.nonce()));
        if (!value.codeHash().equals(AccountLeaf.NO_CODE)) {
            to.writeStringField("codeHash", value.codeHash().toString());
        }
    }

    private void slots() throws IOException {
        to.writeObjectFieldStart("slots");
        for (Map.Entry<AccountAddress, List<SlotChange>> account : slots.entrySet()) {
            to.writeObjectFieldStart(account.getKey().toString());
            for (SlotChange slot : account.getValue()) {
                to.writeStringField(
                        slot.slot().toString(),
                        slot.after().orElse(Bytes32.ZERO).toString());
            }
            to.writeEndObject();
        }
        to.writeEndObject();
    }

    private void codes() throws IOException {
        if (changes.codes().isEmpty()) {
            return;
        }
        to.writeArrayFieldStart("codes");
        for (ContractCode code : changes.codes()) {
            to.writeString(Hex.of(code.bytes()));
        }
        to.writeEndArray();
    }

    private static String quantity(BigInteger number) {
        return "0x" + number.toString(16);
    }
}
