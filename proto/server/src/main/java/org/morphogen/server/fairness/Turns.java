package org.morphogen.server.fairness;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** Lets a few threads work at once, and the others wait in the order of a {@link FairQueue}. Thread-safe. */
public final class Turns {
    private final int atOnce;
    private final FairQueue<Turn> waiting;
    private int running;

    /** @param credit in the unit of the turns' costs */
    public Turns(int atOnce, double credit) {
        this.atOnce = atOnce;
        this.waiting = new FairQueue<>(turn -> turn.cost, () -> credit);
    }

    /** Asks for a turn, and returns at once. The caller closes it. */
    public synchronized Turn request(Peer from, double cost) {
        Turn turn = new Turn(cost);
        waiting.add(from, turn);
        grant();
        return turn;
    }

    private void grant() {
        while (running < atOnce) {
            Optional<Turn> next = waiting.poll();
            if (next.isEmpty()) {
                return;
            }
            running++;
            next.get().isRunning = true;
            next.get().decided.countDown();
        }
    }

    /** A place in the queue, and then the right to work. */
    public final class Turn implements AutoCloseable {
        private final double cost;
        private final CountDownLatch decided = new CountDownLatch(1);
        private volatile boolean isRunning;

        private Turn(double cost) {
            this.cost = cost;
        }

        /** Waits until the turn has come; returns false if it was withdrawn before. */
        public boolean await() throws InterruptedException {
            decided.await();
            return isRunning;
        }

        /** Returns whether the turn has come, and has not ended. */
        boolean isRunning() {
            return isRunning;
        }

        /** Leaves the queue, unless the turn has come already. */
        public void withdraw() {
            synchronized (Turns.this) {
                waiting.remove(this);
                decided.countDown();
            }
        }

        @Override
        public void close() {
            synchronized (Turns.this) {
                withdraw();
                if (isRunning) {
                    isRunning = false;
                    running--;
                    grant();
                }
            }
        }
    }
}
