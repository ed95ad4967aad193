package org.morphogen.node.load;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.morphogen.failure.FailureReason;

/** The behaviour of a client during one visit. */
enum ClientBehaviour {
    /** Sends one query after the other. */
    STEADY(true) {
        @Override
        void act(ClientSession visit) {
            for (int i = 0; i < 20; i++) {
                visit.awaitAnswers(visit.ask(4));
            }
        }
    },
    /** Sends some queries at once and ends its side of the streams before the answers are there. */
    PIPELINED(true) {
        @Override
        void act(ClientSession visit) {
            List<SentQuery> asked = questions(visit, 8, 8, 0);
            visit.finish();
            asked.forEach(visit::awaitAnswers);
        }
    },
    /** Cancels its streams while its queries are being scanned. */
    LEAVING(true) {
        @Override
        void act(ClientSession visit) {
            questions(visit, 6, 16, 0);
            visit.waitUpTo(20);
            visit.cancelStreams();
        }
    },
    /** Cancels half of its queries. */
    CANCELLING(true) {
        @Override
        void act(ClientSession visit) {
            List<SentQuery> asked = questions(visit, 6, 8, 0);
            visit.waitUpTo(10);
            for (int i = 0; i < asked.size(); i += 2) {
                visit.cancel(asked.get(i));
            }
            for (int i = 0; i < asked.size(); i++) {
                if (i % 2 == 0) {
                    visit.awaitAnswers(asked.get(i), FailureReason.QUERY_CANCELLED);
                } else {
                    visit.awaitAnswers(asked.get(i));
                }
            }
        }
    },
    /** Sends queries with short deadlines. */
    SHORT_DEADLINES(true) {
        @Override
        void act(ClientSession visit) {
            questions(visit, 8, 8, 30).forEach(asked -> visit.awaitAnswers(asked, FailureReason.DEADLINE_PASSED));
        }
    },
    /** Queries many rows and receives the answers late. */
    SLOW(false) {
        @Override
        void act(ClientSession visit) {
            List<SentQuery> asked = questions(visit, 12, 150, 0);
            visit.waitUpTo(400);
            visit.read();
            asked.forEach(visit::awaitAnswersOrEnd);
        }
    },
    /** Sends more queries at once than the node accepts. */
    OVERLOADING(true) {
        @Override
        void act(ClientSession visit) {
            questions(visit, 8, 150, 0).forEach(visit::awaitAnswersOrEnd);
        }
    },
    /** Sends invalid requests between its queries. */
    INVALID(true) {
        @Override
        void act(ClientSession visit) {
            for (int i = 0; i < 5; i++) {
                visit.sendInvalid();
                visit.awaitAnswers(visit.ask(2));
            }
        }
    };

    private final boolean reading;

    ClientBehaviour(boolean reading) {
        this.reading = reading;
    }

    abstract void act(ClientSession visit);

    /** Opens the streams, acts, and closes them. */
    void visit(TwoNodes nodes, SplittableRandom random, Outcomes outcomes) {
        try (ClientSession visit = reading
                ? ClientSession.reading(nodes, random, outcomes)
                : ClientSession.notReading(nodes, random, outcomes)) {
            act(visit);
        }
    }

    /**
     * Sends up to {@code most} queries without waiting. If {@code maxMillis} is above 0, each has a deadline of at
     * most that.
     */
    private static List<SentQuery> questions(ClientSession visit, int most, int maxKeys, int maxMillis) {
        List<SentQuery> asked = new ArrayList<>();
        int count = 1 + visit.random().nextInt(most);
        for (int i = 0; i < count; i++) {
            asked.add(visit.ask(maxKeys, maxMillis == 0 ? 0 : 1 + visit.random().nextInt(maxMillis)));
        }
        return asked;
    }
}
