package org.morphogen.gateway.rpc;

import java.util.function.IntPredicate;

/** Decides, as they come, which answers of one batch are kept. As in geth, the one that crosses the limit still is. Thread-safe. */
final class BatchAnswers {
    private final IntPredicate holds;
    private int left = JsonRpc.MAX_BATCH_ANSWER_BYTES;

    /** @param holds takes memory for so many more bytes, and tells whether there was any */
    BatchAnswers(IntPredicate holds) {
        this.holds = holds;
    }

    synchronized boolean keeps(byte[] answer) {
        int counted = Math.min(answer.length, left);
        if (left == 0 || !holds.test(counted)) {
            return false;
        }
        left -= counted;
        return true;
    }
}
