package io.foreshard.operations;

import io.foreshard.core.ItemId;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Writes times and amounts for people. Stateless. */
public final class Words {

    private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB");
    private static final double KIBI = 1024;
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w:./@+-]+");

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

    /** Writes the key of an item as a word of a shell command. A whole customer goes by its id alone. */
    public static String argument(String key) {
        String whole = ":" + ItemId.WHOLE_CUSTOMER;
        boolean isCustomer = key.endsWith(whole) && key.indexOf(':') == key.length() - whole.length();
        String word = isCustomer ? key.substring(0, key.indexOf(':')) : key;
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Ends the text with a full stop, unless it has one. */
    public static String sentence(String text) {
        return text.endsWith(".") ? text : text + ".";
    }
}
