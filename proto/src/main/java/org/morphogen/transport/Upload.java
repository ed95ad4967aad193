package org.morphogen.transport;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.Iterator;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;

/** A call with many messages and one answer. It sends only as fast as the server reads. */
public final class Upload {
    private Upload() {}

    /**
     * Sends all messages, and waits for the answer. Fails with what the server reports.
     *
     * @param name the server's name for messages
     * @param call a call that has a deadline
     */
    public static <Q, A> A send(String name, BlockingClientCall<Q, A> call, Iterator<Q> messages) {
        try {
            boolean open = true;
            while (open && messages.hasNext()) {
                open = call.write(messages.next());
            }
            call.halfClose();
            A answer = call.read();
            if (answer == null) {
                throw FailureReason.INTERNAL.because("The call ended without an answer.");
            }
            // Waits for the status, so that a finished call is not cancelled.
            call.read();
            return answer;
        } catch (StatusException e) {
            throw FailureCodec.fromStatus(name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Sending to " + name + " was interrupted.");
        } finally {
            call.cancel("The upload has ended.", null);
        }
    }
}
