package org.morphogen.client.proof;

import java.util.List;
import java.util.Optional;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * A source of headers that knows only block hashes, as a light client does from Gloas on. A client that is connected
 * with one takes the headers from the parties, and verifies them by these hashes and their parents' hashes. Its newest
 * block is then the newest head that both parties serve, and a read stays with that block as with a chosen one.
 */
public interface HeadSource extends HeaderSource {
    /**
     * Returns the hashes of the chain's last few heads, newest first. Called by any thread, and may block.
     *
     * @throws MorphogenException UNAVAILABLE if there is no current one
     */
    List<Bytes32> heads();

    /** Returns nothing: a state root needs the parties' header. */
    @Override
    default Optional<Bytes32> stateRoot(long number, Bytes32 hash) {
        return Optional.empty();
    }
}
