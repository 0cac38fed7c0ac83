package io.foreshard.core.types;

import io.foreshard.core.store.Bytes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The scores of sorted sets: as stored, in eight bytes that are ordered like the numbers, and as Redis 7.0 reads and prints them. Stateless. */
public final class Scores {

    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("(?i)[+-]?0x\\p{XDigit}++(\\.\\p{XDigit}*+)?+(p[+-]?\\d++)?");
    private static final Pattern INFINITE = Pattern.compile("(?i)[+-]?inf(inity)?");
    private static final Pattern ZERO = Pattern.compile("[+-]?(0[xX])?[0.]*+([eEpP].*)?");
    private static final int DIGITS = 17;

    private Scores() {}

    /** Both zeros have the same bytes. */
    public static Bytes encode(double score) {
        long bits = Double.doubleToLongBits(score + 0.0);
        return BigEndian.encode(bits < 0 ? ~bits : bits | Long.MIN_VALUE);
    }

    public static double decode(Bytes value) {
        long bits = BigEndian.decode(value);
        return Double.longBitsToDouble(bits < 0 ? bits & Long.MAX_VALUE : ~bits);
    }

    /** Returns the first place after all members with this score. */
    public static Bytes after(double score) {
        return BigEndian.encode(BigEndian.decode(encode(score)) + 1);
    }

    /** Reads a number as C's {@code strtod} does. It is empty for NaN, and for one that a double cannot hold. */
    public static OptionalDouble parse(String text) {
        if (INFINITE.matcher(text).matches()) {
            return OptionalDouble.of(text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
        }
        Matcher hexadecimal = HEXADECIMAL.matcher(text);
        boolean isHexadecimal = hexadecimal.matches();
        if (!isHexadecimal && !DECIMAL.matcher(text).matches()) {
            return OptionalDouble.empty();
        }
        double number = Double.parseDouble(isHexadecimal && hexadecimal.group(2) == null ? text + "p0" : text);
        boolean isOutOfRange =
                Double.isInfinite(number) || (number == 0 && !ZERO.matcher(text).matches());
        return isOutOfRange ? OptionalDouble.empty() : OptionalDouble.of(number);
    }

    public static String format(double score) {
        return format(score, DIGITS);
    }

    /** Prints a number that is not NaN as C's {@code %g} does with so many digits. Java's own pads it with zeros, and rounds twice. */
    public static String format(double number, int digits) {
        if (Double.isInfinite(number)) {
            return number < 0 ? "-inf" : "inf";
        }
        BigDecimal rounded = new BigDecimal(number)
                .round(new MathContext(digits, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        return exponent >= -4 && exponent < digits
                ? rounded.toPlainString()
                : rounded.scaleByPowerOfTen(-exponent).toPlainString() + String.format(Locale.ROOT, "e%+03d", exponent);
    }
}
