package org.morphogen.gateway.dashboard;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Locale;

/** Writes numbers for people, alike in every locale. */
public final class Figures {
    private static final int ETHER_DECIMALS = 18;

    private Figures() {}

    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Writes an amount exactly, without trailing zeros. */
    static String amount(BigInteger units, int decimals) {
        BigDecimal value = new BigDecimal(units, decimals).stripTrailingZeros();
        return String.format(Locale.ROOT, "%,." + Math.max(0, value.scale()) + "f", value);
    }

    static String ether(BigInteger wei) {
        return amount(wei, ETHER_DECIMALS) + " ETH";
    }

    static String bytes(long bytes) {
        if (bytes < 1_000_000) {
            return bytes / 1000 + " kB";
        }
        return bytes < 1_000_000_000
                ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
                : String.format(Locale.ROOT, "%,.2f GB", bytes / 1e9);
    }

    static String ago(Duration age) {
        if (age.toMinutes() < 1) {
            return "within a minute";
        }
        return (age.toHours() < 1 ? count(age.toMinutes(), "minute") : count(age.toHours(), "hour")) + " ago";
    }
}
