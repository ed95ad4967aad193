package org.morphogen.client.proof;

import com.google.common.collect.Sets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;

/**
 * One read of accounts, slots and codes in a shape that the caller states. Secret.
 *
 * @param leaves the accounts, each once, with the slots that are wanted
 * @param codes those of these accounts whose code is wanted. There may be more than places: the first distinct codes that are
 *     not cached are fetched
 * @param known accounts that were proven at the same block. They take no place
 * @param hasCode whether the code with a given hash is cached
 * @param replica which replica of each shard is asked first, counted round. After a wrong seal, add 1 once the burst is over
 * @param begin when the caller began to choose the content, as {@link System#nanoTime} tells it. The first pause counts from
 *     then, and so hides how long that took
 * @param unfinished if present, the codes share a pool of 13 pages for each place, and a long one may take several waves.
 *     Pass {@link UnfinishedCodes#NONE} first, and then {@link ProvenWave#unfinished}. If empty, each place has as many
 *     pages as the longest code
 */
public record Wave(
        WaveShape shape,
        List<AccountSlots> leaves,
        List<Address> codes,
        Map<Address, ProvenAccount> known,
        Predicate<Bytes32> hasCode,
        int replica,
        long begin,
        Optional<UnfinishedCodes> unfinished) {
    private static final int ANY_REPLICA = new SecureRandom().nextInt();

    public Wave {
        leaves = List.copyOf(leaves);
        codes = List.copyOf(codes);
        known = Map.copyOf(known);
        Set<Address> accounts = leaves.stream().map(AccountSlots::account).collect(Collectors.toSet());
        if (accounts.size() < leaves.size() || !accounts.containsAll(codes)) {
            throw FailureReason.REQUEST_INVALID.because(
                    "leaves: must list each account once, including those read for code.");
        }
        if (shape.accounts() == 0 && !known.keySet().containsAll(accounts)) {
            throw FailureReason.REQUEST_INVALID.because("known: must list each account if the shape has only slots.");
        }
        if (Sets.difference(accounts, known.keySet()).size() > shape.accounts()
                || leaves.stream().mapToInt(one -> one.slots().size()).sum() > shape.slots()) {
            throw FailureReason.REQUEST_INVALID.because("leaves: too many for the shape.");
        }
    }

    /** Creates a wave whose codes share no pool. */
    public Wave(
            WaveShape shape,
            List<AccountSlots> leaves,
            List<Address> codes,
            Map<Address, ProvenAccount> known,
            Predicate<Bytes32> hasCode,
            int replica,
            long begin) {
        this(shape, leaves, codes, known, hasCode, replica, begin, Optional.empty());
    }

    /** Creates a wave that builds on nothing. */
    public Wave(WaveShape shape, List<AccountSlots> leaves, List<Address> codes) {
        this(shape, leaves, codes, Map.of(), hash -> false, ANY_REPLICA, System.nanoTime());
    }

    /** Returns this wave with a pool of pages, in which these codes go on. */
    public Wave withUnfinished(UnfinishedCodes earlier) {
        return new Wave(shape, leaves, codes, known, hasCode, replica, begin, Optional.of(earlier));
    }

    /** Omits all but the shape. */
    @Override
    public String toString() {
        return "Wave[" + shape + "]";
    }
}
