package org.morphogen.deploy.genesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Blocks on top of mainnet's genesis state, recorded from a real execution client with
 * {@code deploy/genesis/record.mjs}. They contain transfers between genesis accounts and to new accounts. The first one
 * creates a token contract, and each later one pays its holder some tokens.
 */
public final class RecordedBlocks {
    /** The block before the first recorded one; its state is that of mainnet's block 0. */
    public static final BlockInfo BASE = new BlockInfo(
            1,
            Bytes32.parse("0x9a2151e8571bd1d352f097ca3680bfdcf99aaa4c15a9cb8e86528c52016d1a0d"),
            MainnetGenesis.BLOCK.stateRoot());

    /** Number of the last recorded block. */
    public static final long LAST = 25;

    private static final String RESOURCE = "blocks.jsonl";
    private static final ObjectMapper JSON = new ObjectMapper();

    private RecordedBlocks() {}

    /** Writes the recorded blocks to a file, for the setting {@code blockFile} of a coordinator. */
    public static void write(Path file) throws IOException {
        try (InputStream in = open()) {
            Files.copy(in, file);
        }
    }

    /** Opens the recorded blocks, one JSON object per line. */
    public static InputStream open() throws IOException {
        InputStream in = RecordedBlocks.class.getResourceAsStream(RESOURCE);
        if (in == null) {
            throw new IOException("missing bundled resource " + RESOURCE);
        }
        return in;
    }

    /** Returns the headers of {@link #BASE} and the recorded blocks. */
    public static HeaderSource headers() {
        Map<Bytes32, BlockInfo> blocks = new HashMap<>();
        blocks.put(BASE.hash(), BASE);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(open(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode block = JSON.readTree(line);
                BlockInfo header = BlockInfo.parse(
                        Long.decode(block.get("number").asText()),
                        block.get("hash").asText(),
                        block.get("stateRoot").asText());
                blocks.put(header.hash(), header);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return (number, hash) -> Optional.ofNullable(blocks.get(hash)).map(BlockInfo::stateRoot);
    }
}
