package org.morphogen.bench.scan;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.node.engine.KeyExpander;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.engine.SelectionBits;

/**
 * Measures how long it takes to expand one DPF key to 2^20 leaves on one thread, compared with AES alone. Each call
 * expands a part of the leaves that fits into the processor's cache, a tile, as in a scan.
 */
public final class DpfBench {
    /** Number of leaves to which the key is expanded. */
    public static final int LEAVES = 1 << 20;

    private static final int WARM_UPS = 40;
    private static final int WAYS = 3;
    private static final int NARROW_ROW_BYTES = 32;
    private static final long LOOKUP_BYTES = (long) LEAVES * DpfDomain.ROWS_PER_LEAF * NARROW_ROW_BYTES;
    /** Number of parts in which the key is expanded. Each has 256 KiB of selection bits, as in a scan for one key. */
    private static final int TILES = 64;

    private static final int BLOCK_BYTES = 8 << 10;
    /** Bytes that AES processes during the expansion: two blocks for every inner node and one for every leaf. */
    private static final int AES_BYTES = 3 * LEAVES * DpfDomain.LEAF_BYTES;

    private final DpfEvaluator evaluator = new DpfEvaluator();
    private final KeyExpander expander;
    private final DpfNodes[] tiles = {new DpfNodes()};
    private final SelectionBits leaves = new SelectionBits(1, LEAVES / TILES * DpfDomain.LEAF_BYTES);
    private final byte[] plain = new byte[BLOCK_BYTES];
    private final byte[] encrypted = new byte[BLOCK_BYTES];
    private final DpfKey[] key = {
        new DpfKeyGenerator(new SecureRandom())
                .generate(new DpfDomain((long) LEAVES * DpfDomain.ROWS_PER_LEAF), 0)
                .party0()
    };
    private final Cipher aes;

    private DpfBench(KeyExpander expander) throws GeneralSecurityException {
        this.expander = expander;
        aes = Cipher.getInstance("AES/ECB/NoPadding");
        aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(new byte[DpfDomain.LEAF_BYTES], "AES"));
    }

    /** Measures the expansion of the key. The baseline is the JDK's AES alone. */
    public static Iterations run(int rounds, KeyExpander expander) throws Exception {
        DpfBench bench = new DpfBench(expander);
        return Iterations.run(WARM_UPS, rounds, bench::aesAlone, bench::expand);
    }

    /**
     * Measures the expansion of the key. The baseline is a complete lookup with three keys over 2^27 rows of 32 bytes,
     * also on one thread. Takes 4 GiB.
     */
    public static Iterations besideLookup(int rounds, ScanEngine engine) throws Exception {
        DpfBench bench = new DpfBench(KeyExpander.create());
        CarouselBench.Load load = new CarouselBench.Load(WAYS, NARROW_ROW_BYTES, 1, LOOKUP_BYTES, 1, rounds);
        try (RandomMatrix matrix = load.matrix(engine);
                CarouselBench.SingleQueryScans lookup = new CarouselBench.SingleQueryScans(matrix, load, 1, engine)) {
            Iterations.run(0, WARM_UPS, bench::expand, bench::expand);
            return Iterations.run(2, rounds, lookup::scan, bench::expand);
        }
    }

    private byte[] aesAlone() throws GeneralSecurityException {
        for (int done = 0; done < AES_BYTES; done += BLOCK_BYTES) {
            aes.update(plain, 0, BLOCK_BYTES, encrypted, 0);
        }
        return encrypted;
    }

    private SelectionBits expand() {
        int level = Integer.numberOfTrailingZeros(TILES);
        evaluator.expand(key[0], level, 0, TILES, tiles[0]);
        for (int tile = 0; tile < TILES; tile++) {
            expander.expand(key, tiles, tile, leaves);
        }
        return leaves;
    }
}
