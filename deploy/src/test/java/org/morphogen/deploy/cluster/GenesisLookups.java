package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.deploy.genesis.Genesis;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.row.BasicAccount;

/** An honest client that looks up accounts of the genesis state. All answers must arrive and be right. */
final class GenesisLookups {
    private final MorphogenClient client;
    private final List<Address> addresses;
    private final List<BigInteger> expected;

    GenesisLookups(MorphogenClient client, int accounts) {
        this.client = client;
        Map<String, BigInteger> balances = balances();
        this.addresses =
                balances.keySet().stream().limit(accounts).map(Address::parse).toList();
        this.expected = balances.values().stream().limit(accounts).toList();
    }

    private static Map<String, BigInteger> balances() {
        try {
            return Genesis.balances();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Looks all accounts up once. */
    void once() {
        List<LookupOutcome> lookups = client.lookupAll(MainnetGenesis.TABLE, addresses);
        assertThat(lookups.stream()
                        .map(lookup -> ((BasicAccount) ((Found) lookup).value()).balance())
                        .toList())
                .isEqualTo(expected);
    }

    /** Looks all accounts up repeatedly, at least once, and returns how often. */
    int until(AtomicBoolean enough) {
        int rounds = 0;
        do {
            once();
            rounds++;
            Pace.pause();
        } while (!enough.get());
        return rounds;
    }
}
