package org.morphogen.coordinator.feed.trace;

import java.util.Map;
import org.morphogen.coordinator.feed.account.AccountAddress;

/**
 * What a transaction changed, as an execution client's prestateTracer returns it with {@code diffMode}.
 *
 * @param pre the changed accounts before the transaction, with all fields but only the changed storage slots; created
 *     accounts may be missing
 * @param post the same accounts after the transaction, with the changed fields only; deleted accounts are missing
 */
record TransactionDiff(Map<AccountAddress, PartialAccount> pre, Map<AccountAddress, PartialAccount> post) {
    TransactionDiff {
        pre = Map.copyOf(pre);
        post = Map.copyOf(post);
    }
}
