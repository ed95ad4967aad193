package org.morphogen.gateway.contracts;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.rpc.Hex;

/**
 * The well-known ("public") contracts whose code the wallet reads without PIR, for speed.
 *
 * @param addresses distinct and sorted, so that the PIR servers cannot tell which token lists the user combined
 */
public record ContractList(List<Address> addresses) {
    public static final int MAX_CONTRACTS = 5000;
    public static final ContractList NONE = new ContractList(List.of());

    static final String FLAG = "--public-contracts";
    private static final long MAINNET = 1;

    /** Sorts and deduplicates the addresses; fails with SETTINGS_INVALID if more than MAX_CONTRACTS remain. */
    public ContractList {
        addresses = addresses.stream()
                .distinct()
                .sorted(Comparator.comparing(Hex::of))
                .toList();
        if (addresses.size() > MAX_CONTRACTS) {
            throw FailureReason.SETTINGS_INVALID.because(FLAG + ": the lists have " + addresses.size()
                    + " contracts together, and at most " + MAX_CONTRACTS + " are read. Leave a list out.");
        }
    }

    /**
     * Loads the contracts given by --public-contracts, whose values are file names, "default" or "none". The result
     * picks those of a chain id. Both steps fail with SETTINGS_INVALID for bad input.
     */
    public static LongFunction<ContractList> load(List<String> values) {
        if (values.contains("none")) {
            if (!values.stream().allMatch("none"::equals)) {
                throw FailureReason.SETTINGS_INVALID.because(
                        FLAG + ": 'none' cannot be combined with a list. Leave one of them out.");
            }
            return _ -> NONE;
        }
        List<LongFunction<List<Address>>> lists = (values.isEmpty() ? List.of("default") : values)
                .stream().map(ContractList::source).toList();
        return chainId -> new ContractList(
                lists.stream().flatMap(list -> list.apply(chainId).stream()).toList());
    }

    private static LongFunction<List<Address>> source(String value) {
        if (value.equals("default")) {
            return chainId -> chainId == MAINNET ? MainnetContracts.addresses() : List.of();
        }
        String name = FLAG + " " + value;
        ListEntries trial = new ListEntries(name, ListEntries.UNKNOWN_CHAIN);
        String text = ListFile.text(value, trial);
        var _ = parse(text, trial);
        return chainId -> parse(text, new ListEntries(name, chainId));
    }

    private static List<Address> parse(String text, ListEntries entries) {
        if (JsonList.begins(text)) {
            JsonList.read(text, entries);
        } else {
            try {
                TextList.read(text, entries);
            } catch (IOException e) {
                throw entries.refusal("cannot be read.").causedBy(e);
            }
        }
        return entries.addresses();
    }
}
