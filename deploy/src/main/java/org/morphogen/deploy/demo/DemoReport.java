package org.morphogen.deploy.demo;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.deploy.demo.DemoChain.LiveNode;

/**
 * The demo's results, which {@code --output json} prints.
 *
 * @param accounts number of accounts in the snapshot
 * @param stateRoot state root of the snapshot's block
 * @param snapshotDigests digests of both parties' snapshots; they should be equal
 * @param processes processes of both parties
 * @param chain chain that both parties follow
 * @param lookups lookups in the genesis state, in the order of the requests
 * @param sameShape whether both parties saw messages of the same sizes, numbers and destinations for every lookup
 * @param changed accounts at later blocks
 * @param tokens what the holder of a token has at later blocks
 * @param lieNoticed whether the client noticed a party that changed its answers
 */
record DemoReport(
        long accounts,
        String stateRoot,
        List<String> snapshotDigests,
        List<ProcessLine> processes,
        ChainLine chain,
        List<LookupLine> lookups,
        boolean sameShape,
        List<ChangedAccount> changed,
        List<TokenBalance> tokens,
        boolean lieNoticed) {

    /** One process of a party in the demo. */
    record ProcessLine(String name, long pid) {}

    /**
     * The chain that both parties follow in the demo.
     *
     * @param what description of the chain
     * @param why why no live execution client could be used; empty if one is used or none was wanted
     * @param node live execution client that makes the blocks, if there is one
     */
    record ChainLine(String what, String why, Optional<LiveNode> node) {}

    /**
     * One lookup of an account in the genesis state.
     *
     * @param who description of the account
     * @param balanceWei decimal; empty if the account does not exist
     * @param expected whether the answer matches the published genesis allocation
     * @param millis duration of the lookup
     * @param seen messages that the shard nodes of both parties received
     * @param scannedChunks how many chunks of those tables each node holds and so has scanned, by its id
     */
    record LookupLine(
            String address,
            String who,
            Optional<String> balanceWei,
            Optional<String> nonce,
            long blockNumber,
            boolean expected,
            double millis,
            List<ReceivedMessage> seen,
            Map<String, Integer> scannedChunks) {}

    /**
     * An account after a block that the parties applied while lookups ran.
     *
     * @param balanceWei decimal; empty if the account does not exist
     * @param expected whether the answer matches what the execution client reports
     */
    record ChangedAccount(String address, long blockNumber, Optional<String> balanceWei, boolean expected) {}

    /**
     * How many tokens somebody had after a block, according to a proof.
     *
     * @param amount decimal, in the contract's smallest unit
     * @param expected whether the answer matches what the execution client reports
     */
    record TokenBalance(String contract, String holder, long blockNumber, String amount, boolean expected) {}

    /**
     * Whether the demo succeeded: all answers were right, both snapshots equal, and all lookups looked alike to the
     * parties.
     */
    boolean allAsExpected() {
        return sameShape
                && lieNoticed
                && !tokens.isEmpty()
                && tokens.stream().allMatch(TokenBalance::expected)
                && !changed.isEmpty()
                && changed.stream().allMatch(ChangedAccount::expected)
                && lookups.stream().allMatch(LookupLine::expected)
                && snapshotDigests.stream().distinct().count() == 1;
    }
}
