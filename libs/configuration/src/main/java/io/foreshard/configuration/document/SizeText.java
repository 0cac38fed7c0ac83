package io.foreshard.configuration.document;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Byte sizes as people write them: {@code 512B}, {@code 64KiB}, {@code 64MiB}, {@code 1GiB}, {@code 2TiB}. */
public final class SizeText {

    private static final Pattern FORM = Pattern.compile("(\\d{1,15})\\s*(B|KiB|MiB|GiB|TiB)?");
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private SizeText() {}

    /** @throws IllegalArgumentException if the text has another form */
    public static long parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a size");
        }
        String unit = matcher.group(2);
        long factor = unit == null ? 1 : 1L << (10 * UNITS.indexOf(unit));
        return Math.multiplyExact(Long.parseLong(matcher.group(1)), factor);
    }
}
