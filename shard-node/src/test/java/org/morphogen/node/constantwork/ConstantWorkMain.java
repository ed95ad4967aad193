package org.morphogen.node.constantwork;

import java.io.IOException;
import java.util.List;

/**
 * Runs every {@link MeasuredWork}, first until the JVM has compiled it and then between marks, with queries 0 and 1 in
 * turns. Needs {@code -Xbatch}, with which the number of calls decides what is compiled, however busy the machine is.
 */
final class ConstantWorkMain {
    private static final int ATTEMPTS = 4;
    /** With two queries each, this exceeds the 15,000 calls after which C2 compiles a method. */
    private static final int WARM_UP_ROUNDS = 10_000;
    /** The second pass recompiles shared code that a later subject has deoptimized. */
    private static final int WARM_UP_PASSES = 2;

    private ConstantWorkMain() {}

    public static void main(String[] args) throws IOException {
        List<MeasuredWork> subjects = MeasuredWork.all();
        for (int pass = 0; pass < WARM_UP_PASSES; pass++) {
            subjects.forEach(ConstantWorkMain::warmUp);
        }
        System.out.println("ready " + Marks.thread());
        if (System.in.read() < 0) {
            throw new IllegalStateException("the input ended before the recording began");
        }
        for (int i = 0; i < subjects.size(); i++) {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                marked(subjects.get(i), i, 0);
                marked(subjects.get(i), i, 1);
            }
        }
        Marks.finish();
    }

    private static void warmUp(MeasuredWork subject) {
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            marked(subject, 0, 0);
            marked(subject, 0, 1);
        }
    }

    private static void marked(MeasuredWork subject, int number, int query) {
        Marks.begin(1 + 2 * number + query);
        subject.work().of(query);
        Marks.end();
    }
}
