package org.morphogen.bench.wallet;

import org.morphogen.bench.measure.Unit;

/** A figure of a journey's waves. Bytes end with the burst, and the others with the answer. */
public enum Figure {
    WAVES("waves", Unit.COUNT),
    ROUND_TRIPS("round trips", Unit.COUNT),
    SCANS("scans", Unit.COUNT),
    MAINNET_SCANS("scans on mainnet, computed", Unit.COUNT),
    MAINNET_BYTES("bytes on mainnet, computed", Unit.MEGABYTES),
    MAINNET_TIME("time there on the home line, computed", Unit.SECONDS),
    PROVIDER_TIME("time with the provider's roundPause, computed", Unit.SECONDS);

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
            case MAINNET_BYTES -> Mainnet.megabytes(traffic);
            case MAINNET_TIME -> Mainnet.seconds(traffic);
            case PROVIDER_TIME -> Mainnet.providerSeconds(traffic);
        };
    }

    public String text() {
        return text;
    }

    public Unit unit() {
        return unit;
    }
}
