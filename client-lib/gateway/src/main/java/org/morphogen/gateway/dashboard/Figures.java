package org.morphogen.gateway.dashboard;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Writes numbers for people, alike in every locale. */
public final class Figures {
    private static final int ETHER_DECIMALS = 18;
    private static final int SHOWN_DECIMALS = 6;
    private static final BigDecimal MIN_SHOWN = BigDecimal.ONE.movePointLeft(SHOWN_DECIMALS);
    private static final BigDecimal MAX_SHOWN = BigDecimal.TEN.pow(15);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Figures() {}

    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Writes an amount exactly, without trailing zeros. */
    private static String exact(BigDecimal amount) {
        return withAllDecimals(amount.stripTrailingZeros());
    }

    private static String withAllDecimals(BigDecimal value) {
        return String.format(Locale.ROOT, "%,." + Math.max(0, value.scale()) + "f", value);
    }

    /** Writes an amount so that it fits a phone's line. It is never rounded up, and its title is exact. */
    static Html amount(BigInteger units, int decimals) {
        BigDecimal value = new BigDecimal(units, decimals);
        return Html.of(
                "<data value=\"{}\" title=\"{}\">{}</data>",
                value.stripTrailingZeros().toPlainString(),
                exact(value),
                brief(value));
    }

    private static String brief(BigDecimal value) {
        if (value.signum() > 0 && value.compareTo(MIN_SHOWN) < 0) {
            return "< " + exact(MIN_SHOWN);
        }
        if (value.compareTo(MAX_SHOWN) >= 0) {
            return "≥ " + exact(MAX_SHOWN);
        }
        int wholeDigits = Math.max(1, value.precision() - value.scale());
        BigDecimal cut =
                value.setScale(Math.clamp(SHOWN_DECIMALS + 1 - wholeDigits, 2, SHOWN_DECIMALS), RoundingMode.DOWN);
        // Zeros stay before the ellipsis, or it would seem to stand for digits of the whole part.
        return cut.compareTo(value) == 0 ? exact(cut) : withAllDecimals(cut) + "…";
    }

    static Html ether(BigInteger wei) {
        return Html.of("{} ETH", amount(wei, ETHER_DECIMALS));
    }

    static String bytes(long bytes) {
        if (bytes < 1_000_000) {
            return bytes / 1000 + " kB";
        }
        return bytes < 1_000_000_000
                ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
                : String.format(Locale.ROOT, "%,.2f GB", bytes / 1e9);
    }

    static String time(Instant instant) {
        return TIME.format(instant);
    }

    static String ago(Duration age) {
        if (age.toMinutes() < 1) {
            return "within a minute";
        }
        return (age.toHours() < 1 ? count(age.toMinutes(), "minute") : count(age.toHours(), "hour")) + " ago";
    }
}
