package org.morphogen.deploy.demo;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.deploy.demo.DemoReport.ChangedAccount;
import org.morphogen.deploy.demo.DemoReport.TokenBalance;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.trie.AccountLeaf;

/**
 * Looks up accounts that new blocks change, for the demo: first while the blocks arrive, then at several blocks
 * afterwards.
 */
final class NewBlockLookups {
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final MorphogenClient client;
    private final DemoChain chain;
    private final DemoPrinter story;
    private int lookups;

    NewBlockLookups(MorphogenClient client, DemoChain chain, DemoPrinter story) {
        this.client = client;
        this.chain = chain;
        this.story = story;
    }

    /** Returns the number of lookups that {@link #lookUpWhileBlocksArrive} made. */
    int lookups() {
        return lookups;
    }

    /**
     * Looks one account up again and again until both parties have applied the chain's last block. Returns the
     * account's balance after each block that was observed. Fails with UNAVAILABLE if blocks stop arriving.
     *
     * <p>Compares the balances with the execution client only after the last block: while anvil makes a block, it may
     * already report the balance after that block for the one before.
     */
    List<ChangedAccount> lookUpWhileBlocksArrive() {
        List<Answer> seen = new ArrayList<>();
        BlockProgress progress = new BlockProgress(MonotonicClock.SYSTEM);
        long newest = -1;
        while (newest < chain.last()) {
            progress.require(newest, chain.last());
            chain.requireHealthy();
            ProvenAccount lookup = client.account(Address.parse(chain.watched()));
            lookups++;
            if (lookup.asOf().block().number() != newest) {
                newest = lookup.asOf().block().number();
                seen.add(readAnswer(chain.watched(), lookup));
            }
            pause();
        }
        return seen.stream().map(this::compare).toList();
    }

    /** Looks several accounts up at a block in the middle of the chain and at the last block. */
    List<ChangedAccount> lookUpAtBlocks() {
        long middle = (chain.base().number() + chain.last()) / 2;
        List<ChangedAccount> found = new ArrayList<>();
        for (String address : chain.changed()) {
            for (long block : new long[] {middle, chain.last()}) {
                Answer answer = readAnswer(address, client.atBlock(block).account(Address.parse(address)));
                if (answer.block() != block) {
                    throw FailureReason.INTERNAL.because("An answer is for a different block than requested.");
                }
                found.add(compare(answer));
            }
        }
        return found;
    }

    /** Reads how many tokens their holder has, from the token contract's storage, at the first blocks and at the last. */
    List<TokenBalance> lookUpTokens() {
        DemoToken token = chain.token();
        List<TokenBalance> found = new ArrayList<>();
        for (long block : new long[] {chain.base().number() + 1, chain.base().number() + 2, chain.last()}) {
            Bytes32 amount = client.atBlock(block)
                    .storage(Address.parse(token.contract()), List.of(token.slot()))
                    .slots()
                    .getFirst()
                    .value();
            BigInteger units = new BigInteger(1, amount.bytes());
            story.printTokens(token, block, units);
            found.add(new TokenBalance(
                    token.contract(),
                    token.holder(),
                    block,
                    units.toString(),
                    amount.equals(chain.word(token.contract(), token.slot(), block))));
        }
        return found;
    }

    /** The balance of an account after a block, according to both parties' answers. */
    private record Answer(String address, long block, Optional<BigInteger> balance) {}

    private Answer readAnswer(String address, ProvenAccount lookup) {
        Optional<BigInteger> balance = lookup.leaf().map(AccountLeaf::balance);
        long block = lookup.asOf().block().number();
        story.printAccount(address, block, balance);
        return new Answer(address, block, balance);
    }

    private ChangedAccount compare(Answer answer) {
        return new ChangedAccount(
                answer.address(),
                answer.block(),
                answer.balance().map(BigInteger::toString),
                answer.balance().equals(chain.balance(answer.address(), answer.block())));
    }

    private static void pause() {
        try {
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The demo was stopped.");
        }
    }
}
