package org.morphogen.gateway.http;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.morphogen.gateway.rpc.BoundedJson;
import org.morphogen.gateway.rpc.JsonRpc;

/**
 * The memory that all connections share for requests, and for the answers of batches. A request waits for its share, and small
 * ones have their own, so that large ones which arrive slowly hold up none of them. Answers do not wait: they are in memory
 * already. Thread-safe.
 */
public final class RequestMemory {
    /** So much of a request is read, and so many answers are kept, without a share. */
    static final int SMALL_BYTES = 64 << 10;
    /** A request is in memory as it was received, as one array, and as the strings of its tree. */
    private static final int COPIES = 4;

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Semaphore small;
    private final Semaphore large;
    private final Semaphore answers;
    private final Duration maxWait;

    public RequestMemory() {
        this(Runtime.getRuntime().maxMemory(), MAX_WAIT);
    }

    /** However small the heap is, one request and one batch of the largest size fit. */
    RequestMemory(long heapBytes, Duration maxWait) {
        this.small = pool(heapBytes / 16, estimate(SMALL_BYTES, SMALL_BYTES));
        this.large = pool(heapBytes / 8, estimate(JsonRpc.MAX_REQUEST_BYTES, JsonRpc.MAX_REQUEST_BYTES));
        // Answers are copied up to three times before they are sent.
        this.answers = pool(heapBytes / 16, JsonRpc.MAX_BATCH_ANSWER_BYTES);
        this.maxWait = maxWait;
    }

    private static Semaphore pool(long bytes, int minBytes) {
        return new Semaphore(Math.clamp(bytes, minBytes, Integer.MAX_VALUE));
    }

    private static int estimate(int bytes, int tokens) {
        return COPIES * bytes + BoundedJson.TOKEN_BYTES * Math.min(tokens, JsonRpc.MAX_REQUEST_TOKENS);
    }

    /** Returns an upper bound on the number of tokens: each but the first follows on a separator, or ends what one began. */
    private static int maxTokens(byte[] request) {
        int tokens = 1;
        for (byte one : request) {
            tokens += one == '{' || one == '[' ? 2 : one == ',' || one == ':' ? 1 : 0;
        }
        return Math.min(tokens, request.length);
    }

    /** @param length that the request states, or -1 */
    Share open(long length) {
        return new Share(length < 0 ? JsonRpc.MAX_REQUEST_BYTES : (int) Math.min(length, JsonRpc.MAX_REQUEST_BYTES));
    }

    /** One request, from its first byte until its answer is sent. Thread-safe. */
    final class Share implements AutoCloseable {
        private final int maxBytes;
        private ByteArrayOutputStream received = new ByteArrayOutputStream();
        private int ofSmall;
        private int ofLarge;
        private int ofAnswers;
        private long answerBytes;
        private boolean isClosed;

        private Share(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** Adds the request's next bytes. */
        synchronized void add(byte[] piece, int count) throws RefusedException, InterruptedException {
            if (count > maxBytes - received.size()) {
                throw RefusedException.tooLarge();
            }
            if (received.size() + count > SMALL_BYTES && ofLarge == 0) {
                ofLarge = take(large, estimate(maxBytes, maxBytes));
            }
            received.write(piece, 0, count);
        }

        /** Returns the whole request once there is room for its tree. */
        synchronized byte[] request() throws RefusedException, InterruptedException {
            byte[] request = received.toByteArray();
            received = new ByteArrayOutputStream();
            int needed = estimate(request.length, maxTokens(request));
            if (ofLarge == 0) {
                ofSmall = take(small, needed);
            } else {
                large.release(ofLarge - needed);
                ofLarge = needed;
            }
            return request;
        }

        private int take(Semaphore pool, int bytes) throws RefusedException, InterruptedException {
            if (isClosed
                    || !(pool.tryAcquire(bytes) || pool.tryAcquire(bytes, maxWait.toNanos(), TimeUnit.NANOSECONDS))) {
                throw RefusedException.busy();
            }
            return bytes;
        }

        /** Returns whether there is room for so many more bytes of a batch's answers, and takes it. */
        synchronized boolean holdsAnswer(int bytes) {
            int more = Math.clamp(answerBytes + bytes - SMALL_BYTES, 0, bytes);
            if (isClosed || !answers.tryAcquire(more)) {
                return false;
            }
            answerBytes += bytes;
            ofAnswers += more;
            return true;
        }

        @Override
        public synchronized void close() {
            if (!isClosed) {
                isClosed = true;
                small.release(ofSmall);
                large.release(ofLarge);
                answers.release(ofAnswers);
            }
        }
    }
}
