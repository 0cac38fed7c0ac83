package io.foreshard.operations;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/** Writes times and amounts for people. Stateless. */
public final class Words {

    private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB");
    private static final double KIBI = 1024;

    private Words() {}

    /** For example {@code 2026-01-31T08:00:00Z (5 min ago)}. */
    public static String time(Instant time, Instant now) {
        String distance = duration(Duration.between(time, now).abs());
        return time(time) + (time.isAfter(now) ? " (in " + distance + ")" : " (" + distance + " ago)");
    }

    public static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Rounds down to the largest unit of which there are at least two. */
    public static String duration(Duration duration) {
        if (duration.toDays() >= 2) {
            return duration.toDays() + " days";
        }
        if (duration.toHours() >= 2) {
            return duration.toHours() + " h";
        }
        return duration.toMinutes() >= 2 ? duration.toMinutes() + " min" : Math.max(0, duration.toSeconds()) + " s";
    }

    /** For example {@code 1 move} or {@code 1,200 moves}. */
    public static String count(long count, String noun) {
        String plural = noun.endsWith("s") ? noun + "es" : noun + "s";
        return number(count) + " " + (count == 1 ? noun : plural);
    }

    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    public static String decimal(double number) {
        return String.format(Locale.ROOT, "%,.1f", number);
    }

    /** Rounds to two significant digits. */
    public static String significant(double number) {
        return new BigDecimal(number, new MathContext(2)).stripTrailingZeros().toPlainString();
    }

    public static String bytes(long bytes) {
        String text = count(bytes, "byte");
        double amount = bytes / KIBI;
        for (String unit : BYTE_UNITS) {
            if (amount >= 1) {
                text = decimal(amount) + " " + unit;
            }
            amount /= KIBI;
        }
        return text;
    }

    /** Ends the text with a full stop, unless it has one. */
    public static String sentence(String text) {
        return text.endsWith(".") ? text : text + ".";
    }
}
