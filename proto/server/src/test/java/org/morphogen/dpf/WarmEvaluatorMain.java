package org.morphogen.dpf;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Random;

/** Prints the bytes that an evaluator allocates for {@link #TILES} tiles of 16 KiB after its code has been compiled. */
final class WarmEvaluatorMain {
    static final int TILES = 1000;

    private static final int TILES_UNTIL_COMPILED = 20_000;

    private WarmEvaluatorMain() {}

    public static void main(String[] arguments) {
        DpfDomain domain = new DpfDomain(128L << 20);
        Random random = new Random(7);
        AesBlock seed0 = new AesBlock(random.nextLong(), random.nextLong());
        AesBlock seed1 = new AesBlock(random.nextLong(), random.nextLong());
        DpfKey key = DpfKeyGenerator.generate(domain, 12_345, seed0, seed1).of(0);
        DpfEvaluator evaluator = new DpfEvaluator();
        DpfNodes nodes = new DpfNodes();
        byte[] out = new byte[16 << 10];
        evaluate(evaluator, key, nodes, out, TILES_UNTIL_COMPILED);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        evaluate(evaluator, key, nodes, out, TILES);
        System.out.println(threads.getCurrentThreadAllocatedBytes() - before);
    }

    private static void evaluate(DpfEvaluator evaluator, DpfKey key, DpfNodes nodes, byte[] out, int tiles) {
        for (int tile = 0; tile < tiles; tile++) {
            evaluator.expand(key, 10, 100, 128, nodes);
            evaluator.leavesBelow(key, nodes, tile % 128, 1, out, 0);
        }
    }
}
