package org.morphogen.coordinator.health.probe;

import java.util.List;
import java.util.Optional;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.QueryRequest;

/** Calls a process as a client does. Each call ends within seconds, and fails with a MorphogenException. Thread-safe. */
public interface ProbeCalls {
    AnswerRows query(ClientAddress node, QueryRequest request) throws InterruptedException;

    void readView(ClientAddress coordinator) throws InterruptedException;

    /** Returns in a few words what this coordinator lacks, if a failure says nothing about what clients get. */
    Optional<String> excuse(ClientAddress address, MorphogenException failure);

    /** Returns the warnings about the certificates that calls have met since this was last asked. */
    List<PartyWarning> takeWarnings();
}
