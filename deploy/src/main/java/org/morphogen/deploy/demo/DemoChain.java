package org.morphogen.deploy.demo;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** The chain that both parties follow in the demo. It starts from the genesis state. Thread-safe. */
interface DemoChain extends AutoCloseable {
    /** The id of development chains. With mainnet's, what a wallet signs here would be valid there. */
    long ID = 1337;

    /** Returns the block at which the chain begins. Its state is Ethereum's genesis state. */
    BlockInfo base();

    /** Returns the number of the story's last block. */
    long last();

    /** Returns the number of the newest block; fails with UNAVAILABLE if the execution client does not tell it. */
    long head();

    /** Returns the line of the coordinators' settings that makes them follow this chain. */
    String setting();

    /** Returns a description of the chain for the demo's output. */
    String description();

    /** Returns the live execution client that makes the blocks, if there is one. */
    Optional<LiveNode> node();

    /**
     * A live execution client.
     *
     * @param url address of its JSON-RPC interface
     * @param pid id of its process
     */
    record LiveNode(String url, long pid) {}

    /** Returns an account from which a wallet can send, if the parties can follow whatever it sends. */
    default Optional<DemoWallet> wallet() {
        return Optional.empty();
    }

    /** Returns the chain's genesis file, if it has accounts beside those of Ethereum's genesis state. */
    default Optional<Path> genesis() {
        return Optional.empty();
    }

    /** Starts to make the chain's blocks, unless they exist already. */
    void begin();

    /**
     * Has the chain make blocks by itself after {@link #last}, if it can, and then returns their interval. The execution
     * client may be a new process afterwards.
     */
    default Optional<Duration> keepGoing() {
        return Optional.empty();
    }

    /** Returns the address of an account that changes in many blocks. */
    String watched();

    /** Returns addresses of accounts that change both in the first and in the second half of the chain. */
    List<String> changed();

    /**
     * Returns an account's balance in wei after a block, as the execution client reports it; empty if the account does
     * not exist.
     */
    Optional<BigInteger> balance(String address, long block);

    /** Returns the token contract, which the first block after {@link #base} creates, and somebody who receives tokens. */
    DemoToken token();

    /** Returns the word in a contract's storage slot after a block, as the execution client reports it. */
    Bytes32 word(String contract, Bytes32 slot, long block);

    /** Returns the headers of this chain, against which the demo's client checks proofs. */
    HeaderSource headers();

    /** Fails with UNAVAILABLE if the execution client has stopped making blocks before the chain's last one. */
    void requireHealthy();

    @Override
    void close();
}
