package org.morphogen.bench.wallet;

import org.morphogen.bench.measure.Unit;

/** A figure of a journey's waves. Bytes end with the burst, and the others with the answer. */
public enum Figure {
    WAVES("waves", Unit.COUNT),
    ROUND_TRIPS("round trips", Unit.COUNT),
    SCANS("scans", Unit.COUNT),
    MAINNET_SCANS("scans on mainnet, computed", Unit.COUNT),
    OSAKA_BYTES("bytes on mainnet, computed for Osaka", Unit.MEGABYTES),
    OSAKA_TIME("time there on the home line, computed for Osaka", Unit.SECONDS),
    AMSTERDAM_BYTES("bytes on mainnet, computed for Amsterdam", Unit.MEGABYTES),
    AMSTERDAM_TIME("time there on the home line, computed for Amsterdam", Unit.SECONDS);

    private final String text;
    private final Unit unit;

    Figure(String text, Unit unit) {
        this.text = text;
        this.unit = unit;
    }

    public double of(Traffic traffic) {
        return switch (this) {
            case WAVES -> traffic.waves();
            case ROUND_TRIPS -> traffic.roundTrips();
            case SCANS -> traffic.scans();
            case MAINNET_SCANS -> Mainnet.scans(traffic);
            case OSAKA_BYTES -> Mainnet.megabytes(traffic.under(Fork.OSAKA));
            case OSAKA_TIME -> Mainnet.seconds(traffic.under(Fork.OSAKA));
            case AMSTERDAM_BYTES -> Mainnet.megabytes(traffic.under(Fork.AMSTERDAM));
            case AMSTERDAM_TIME -> Mainnet.seconds(traffic.under(Fork.AMSTERDAM));
        };
    }

    public String text() {
        return text;
    }

    public Unit unit() {
        return unit;
    }
}
