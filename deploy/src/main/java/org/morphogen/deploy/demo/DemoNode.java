package org.morphogen.deploy.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/** The execution client that makes the demo's blocks. Its first state has Ethereum's genesis accounts. */
interface DemoNode extends AutoCloseable {
    String name();

    DemoChain.LiveNode process();

    /** Returns the block at which the chain begins. */
    BlockInfo base();

    /** Calls a JSON-RPC method; fails with UNAVAILABLE if there is no result. */
    JsonNode call(String method, Object... parameters);

    /** Returns the creation code of the token. */
    String tokenCode();

    /** Returns the decimals of the token's amounts. */
    int tokenDecimals();

    /** Makes one block. The transactions lack sender and fees; the token's creator sends those with data. */
    void mine(List<Map<String, Object>> transactions);

    /** See {@link DemoChain#keepGoing}. */
    Optional<Duration> keepGoing();

    /** See {@link DemoChain#wallet}. */
    Optional<DemoWallet> wallet();

    /** See {@link DemoChain#genesis}. */
    Optional<Path> genesis();

    @Override
    void close();
}
