package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.tokens.BalanceMapping;
import org.morphogen.client.tokens.BalanceMapping.Language;
import org.morphogen.hash.Bytes32;

/**
 * Remembers what a contract's method has read the last time, so that all of it can be looked up at once when it is called
 * again. A slot is remembered as it is, or as the entry that a mapping has for an argument of the call. All this is only a
 * hint: Helios asks for what is missing. Secret; thread-safe.
 */
final class AccessHints {
    private static final int MOST_METHODS = 1000;
    private static final int MOST_READS = 64;
    /** Mappings are looked for in so many of a contract's first slots. */
    private static final int MAPPINGS = 64;

    private final Map<Method, Set<Read>> known = new RecentEntries<>(MOST_METHODS);
    private final List<Recording> open = new ArrayList<>();

    /** A method of a contract, by the first bytes of the call's data. */
    private record Method(Address contract, String selector) {}

    /** An account that a call has read, and, unless only the account itself, one of its slots. */
    private record Read(Address account, Optional<SlotRule> slot) {}

    /** Tells which slot a call reads. */
    private sealed interface SlotRule {
        /** Always this slot. */
        record Fixed(Bytes32 slot) implements SlotRule {}

        /** The entry of a mapping for one of the call's words. */
        record Entry(int word, BalanceMapping mapping) implements SlotRule {}
    }

    /**
     * A call of a contract.
     *
     * @param words the caller and the arguments
     */
    record Call(Address from, Address to, String selector, List<Bytes32> words) {
        private static final int SELECTOR_DIGITS = 8;
        private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
        private static final int MOST_WORDS = 8;
        private static final String NOBODY = "0x" + "0".repeat(40);

        /** Returns the call that a transaction makes; empty if that creates a contract. */
        static Optional<Call> of(JsonNode transaction) {
            if (!transaction.path("to").isTextual()) {
                return Optional.empty();
            }
            String data =
                    transaction.path("data").asText(transaction.path("input").asText("0x"));
            String digits = data.matches("0x[0-9a-fA-F]*") ? data.substring(2) : "";
            Address from = address(transaction.path("from").asText(NOBODY));
            List<Bytes32> words = new ArrayList<>(List.of(from.secretWord()));
            for (int at = SELECTOR_DIGITS;
                    at + WORD_DIGITS <= digits.length() && words.size() < MOST_WORDS;
                    at += WORD_DIGITS) {
                words.add(Bytes32.parse(digits.substring(at, at + WORD_DIGITS)));
            }
            String selector = digits.substring(0, Math.min(digits.length(), SELECTOR_DIGITS));
            return Optional.of(new Call(from, address(transaction.path("to").asText()), selector, words));
        }

        private static Address address(String text) {
            return new Parameters(JsonNodeFactory.instance.arrayNode().add(text)).address(0);
        }

        private Method method() {
            return new Method(to, selector);
        }

        @Override
        public String toString() {
            return "Call[hidden]";
        }
    }

    /** What one call reads. */
    static final class Recording {
        private final Call call;
        private final Address feeRecipient;
        private final Set<Read> reads = new LinkedHashSet<>();
        private boolean isMixed;

        private Recording(Call call, Address feeRecipient) {
            this.call = call;
            this.feeRecipient = feeRecipient;
        }
    }

    /**
     * Says that Helios runs a call from now on.
     *
     * @param feeRecipient of the block, whose account Helios reads too
     */
    synchronized Recording begin(Call call, Address feeRecipient) {
        Recording recording = new Recording(call, feeRecipient);
        open.add(recording);
        open.forEach(one -> one.isMixed |= open.size() > 1);
        return recording;
    }

    /** Says that a call has ended. What it has read is remembered, unless others ran meanwhile. */
    synchronized void end(Recording recording) {
        open.remove(recording);
        if (!recording.isMixed) {
            known.put(recording.call.method(), recording.reads);
        }
    }

    /** Says what Helios asks for. */
    synchronized void asked(Address account, List<Bytes32> slots) {
        if (open.size() != 1 || open.getFirst().reads.size() >= MOST_READS) {
            return;
        }
        Recording only = open.getFirst();
        if (!account.equals(only.call.from()) && !account.equals(only.feeRecipient)) {
            only.reads.add(new Read(account, Optional.empty()));
            slots.forEach(slot -> only.reads.add(new Read(account, Optional.of(rule(only.call, slot)))));
        }
    }

    private static SlotRule rule(Call call, Bytes32 slot) {
        for (int word = 0; word < call.words().size(); word++) {
            for (int mapping = 0; mapping < MAPPINGS; mapping++) {
                for (Language language : Language.values()) {
                    BalanceMapping entries = new BalanceMapping(mapping, language);
                    if (entries.slotOf(call.words().get(word)).equals(slot)) {
                        return new SlotRule.Entry(word, entries);
                    }
                }
            }
        }
        return new SlotRule.Fixed(slot);
    }

    /** Returns what a call will probably read: at least the caller, the recipient of the block's fees, and the contract. */
    synchronized List<AccountSlots> of(Call call, Address feeRecipient) {
        Map<Address, List<Bytes32>> slots = new LinkedHashMap<>();
        slots.put(call.from(), new ArrayList<>());
        slots.computeIfAbsent(feeRecipient, _ -> new ArrayList<>());
        slots.computeIfAbsent(call.to(), _ -> new ArrayList<>());
        for (Read read : known.getOrDefault(call.method(), Set.of())) {
            List<Bytes32> ofAccount = slots.computeIfAbsent(read.account(), _ -> new ArrayList<>());
            read.slot().flatMap(rule -> slot(rule, call)).ifPresent(ofAccount::add);
        }
        List<AccountSlots> hint = new ArrayList<>();
        slots.forEach((account, some) -> hint.add(new AccountSlots(account, some)));
        return hint;
    }

    private static Optional<Bytes32> slot(SlotRule rule, Call call) {
        return switch (rule) {
            case SlotRule.Fixed(Bytes32 slot) -> Optional.of(slot);
            case SlotRule.Entry(int word, BalanceMapping mapping) ->
                word < call.words().size()
                        ? Optional.of(mapping.slotOf(call.words().get(word)))
                        : Optional.empty();
        };
    }
}
