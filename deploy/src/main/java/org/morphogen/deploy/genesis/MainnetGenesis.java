package org.morphogen.deploy.genesis;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.GZIPInputStream;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.row.Account32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.Manifest;

/**
 * The state of Ethereum's mainnet at block 0: {@value #ACCOUNTS} accounts with a balance, without nonces and code.
 * {@code deploy/genesis/derive.mjs} created the data; a test computes the block's state root from it.
 */
public final class MainnetGenesis {
    public static final int ACCOUNTS = 8893;

    /** Block 0 of Ethereum's mainnet. */
    public static final BlockInfo BLOCK = BlockInfo.parse(
            0,
            "0xd4e56740f876aef8c010b86a40d5f56745a118d0906a34e69aec8c0db1cb8fa3",
            "0xd7f8974fb5ac78d9ac099b9ad5018bedc2ce0a72dad1827a1709da30580f0544");

    /** Name of the only table in the snapshot of {@link #plan}. */
    public static final String TABLE = "accounts";

    private static final String RESOURCE = "mainnet-genesis.csv.gz";

    private MainnetGenesis() {}

    /**
     * Opens the list of genesis accounts: a gzipped CSV file with the columns address and balance (in wei), ordered by
     * address.
     */
    public static InputStream open() throws IOException {
        InputStream in = MainnetGenesis.class.getResourceAsStream(RESOURCE);
        if (in == null) {
            throw new IOException("missing bundled resource " + RESOURCE);
        }
        return in;
    }

    /** Returns the balance of each genesis account in wei, ordered by address. */
    public static Map<String, BigInteger> balances() throws IOException {
        Map<String, BigInteger> balances = new LinkedHashMap<>();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(new GZIPInputStream(open()), StandardCharsets.UTF_8))) {
            lines.readLine();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int comma = line.indexOf(',');
                balances.put(line.substring(0, comma), new BigInteger(line.substring(comma + 1)));
            }
        }
        return balances;
    }

    /** Returns the plan for a snapshot of the genesis accounts in one account-32 table, with default settings. */
    public static SnapshotPlan plan() {
        return plan(OptionalInt.empty());
    }

    /**
     * Returns the plan for a snapshot of the genesis accounts like {@link #plan()}. If {@code chunkRows} is present,
     * each chunk has that many rows; small chunks can spread over more nodes.
     */
    public static SnapshotPlan plan(OptionalInt chunkRows) {
        return plan(BLOCK, chunkRows);
    }

    /**
     * Returns the plan for a snapshot of the genesis accounts that is labelled with another block, such as
     * {@link RecordedBlocks#BASE}. The block must have the same state.
     */
    public static SnapshotPlan plan(BlockInfo block, OptionalInt chunkRows) {
        return new SnapshotPlan(block, List.of(accounts()), MasterSeed.of(block), LoadFactor.DEFAULT, chunkRows);
    }

    /**
     * Returns the plan for a snapshot of the whole genesis state with its tries, and the small table of accounts beside
     * them.
     *
     * @param block the block with which the snapshot is labelled
     * @param genesis the state as a genesis file
     * @param chunkRows rows in each chunk, if fewer than possible
     */
    public static SnapshotPlan statePlan(BlockInfo block, Path genesis, OptionalInt chunkRows) {
        return new SnapshotPlan(
                new SnapshotBlock.Given(block),
                Optional.of(new StatePlan(TableInput.file(genesis), Optional.empty(), Optional.empty(), true)),
                List.of(),
                Optional.empty(),
                LoadFactor.DEFAULT,
                chunkRows,
                Manifest.DEFAULT_RENEW_BLOCKS);
    }

    /** Returns the plan for a table of the genesis accounts. */
    public static TablePlan accounts() {
        return new TablePlan(TABLE, new Account32(), new Packed(), InputFormat.CSV);
    }

    private record Packed() implements TableInput {
        @Override
        public String name() {
            return RESOURCE;
        }

        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public InputStream open() throws IOException {
            return MainnetGenesis.open();
        }
    }
}
