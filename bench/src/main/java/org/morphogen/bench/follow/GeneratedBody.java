package org.morphogen.bench.follow;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.block.HeaderRlp;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.rlp.Rlp;
import org.morphogen.runtime.ethereum.ListTrie;

/**
 * A raw block and its receipts in hex, of about the size of mainnet's and as compressible. Only the header and
 * the root of the receipts can be verified.
 */
record GeneratedBody(String block, List<String> receipts) {
    /** Signatures, addresses and hashes are random; padding and most of a bloom are zeros. */
    private static final int WORD_BYTES = 32;

    private static final int TRANSACTION_WORDS = 32;
    private static final int RECEIPT_WORDS = 56;
    private static final byte RECEIPT_TYPE = 2;
    private static final int WORDS_PER_RANDOM_WORD = 4;

    static GeneratedBody of(GeneratedChain.Block block) {
        Map<String, String> fields = new HashMap<>();
        block.header()
                .properties()
                .forEach(field -> fields.put(field.getKey(), field.getValue().asText()));
        byte[] header =
                HeaderRlp.encode(fields, block.info().hash()).orElseThrow().toByteArray();
        SplittableRandom random = new SplittableRandom(block.info().number());
        int count = block.header().get("transactions").size();
        byte[][] transactions = Stream.generate(() -> Rlp.string(words(TRANSACTION_WORDS, random)))
                .limit(count)
                .toArray(byte[][]::new);
        return new GeneratedBody(
                Hex.of(Rlp.list(header, Rlp.list(transactions), Rlp.list(), Rlp.list())),
                rawReceipts(block.info().number(), count).stream().map(Hex::of).toList());
    }

    static Bytes32 receiptsRoot(long number, int count) {
        return ListTrie.root(rawReceipts(number, count));
    }

    private static List<byte[]> rawReceipts(long number, int count) {
        SplittableRandom random = new SplittableRandom(~number);
        List<byte[]> receipts =
                Stream.generate(() -> words(RECEIPT_WORDS, random)).limit(count).toList();
        receipts.forEach(receipt -> receipt[0] = RECEIPT_TYPE);
        return receipts;
    }

    private static byte[] words(int count, SplittableRandom random) {
        ByteBuffer bytes = ByteBuffer.allocate(count * WORD_BYTES);
        byte[] word = new byte[WORD_BYTES];
        for (int i = 0; i < count; i += WORDS_PER_RANDOM_WORD) {
            random.nextBytes(word);
            bytes.put(i * WORD_BYTES, word);
        }
        return bytes.array();
    }
}
