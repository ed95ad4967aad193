package org.morphogen.bench.headline;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.morphogen.bench.building.MainnetLikeState;
import org.morphogen.bench.wave.PlacedTables;
import org.morphogen.bench.wave.WaveModel;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.coordinator.building.sizing.RowDemand;
import org.morphogen.coordinator.building.sizing.TrieForecast;
import org.morphogen.row.Account32;

/**
 * Computes how long a client waits for one read of mainnet at idle parties; docs/design-decisions.md explains the model.
 *
 * @param bytes the tables that it scans
 * @param clientMillis round trips, transfers and pauses on the home connection
 * @param speedUp what a number of equal nodes gains over one
 */
record MainnetRead(double bytes, double clientMillis, IntToDoubleFunction speedUp) {
    private static final int MAX_NODES = 256;

    /** One round trip of 40 ms and one pause. Its table is in no placement model, so nodes are taken to share it equally. */
    static final MainnetRead WITHOUT_PROOF = new MainnetRead(accountTableBytes(), 60, nodes -> nodes);

    static final MainnetRead ACCOUNT = proven(new WaveShape(1, 0, 0));
    static final MainnetRead ACCOUNT_AND_SLOT = proven(new WaveShape(1, 1, 0));

    private static double accountTableBytes() {
        long accounts = MainnetLikeState.MAINNET_ACCOUNTS;
        long grown = accounts * (100 + TrieForecast.growthPercent(accounts)) / 100;
        return (double) RowDemand.rowsForKeys(grown) * new Account32().rowBytes();
    }

    private static MainnetRead proven(WaveShape read) {
        long bytes = WaveModel.MAINNET.roundTrips(read).stream()
                .flatMap(List::stream)
                .mapToLong(message -> WaveModel.MAINNET.bytes(message.table()))
                .sum();
        return new MainnetRead(
                (double) bytes,
                170,
                nodes -> PlacedTables.published(WaveModel.MAINNET, nodes).speedUp(List.of(read)));
    }

    double millis(int nodes, double bytesPerMilli) {
        return bytes / bytesPerMilli / speedUp.applyAsDouble(nodes) + clientMillis;
    }

    /** Returns the fewest nodes that answer in this time; none if more nodes no longer help. */
    OptionalInt nodesFor(double millis, double bytesPerMilli) {
        int ifShared = (int) Math.ceil(bytes / bytesPerMilli / (millis - clientMillis));
        return IntStream.rangeClosed(ifShared, MAX_NODES)
                .filter(nodes -> millis(nodes, bytesPerMilli) <= millis)
                .findFirst();
    }
}
