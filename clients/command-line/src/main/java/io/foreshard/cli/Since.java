package io.foreshard.cli;

import io.foreshard.configuration.DurationText;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a point in time as people write it; a day begins at midnight UTC. */
final class Since implements ITypeConverter<Instant> {

    static final String FORMS =
            "a time ago such as 30m, 12h or 7d, today, yesterday, 2026-01-31 or 2026-01-31T08:00:00Z";

    private static final Pattern AGO = Pattern.compile("\\d{1,6}(s|m|h|d)");

    @Override
    public Instant convert(String text) {
        if (AGO.matcher(text).matches()) {
            return Instant.now().minus(DurationText.parse(text));
        }
        LocalDate today = LocalDate.now(ZoneOffset.UTC);
        try {
            return switch (text) {
                case "today" -> startOf(today);
                case "yesterday" -> startOf(today.minusDays(1));
                default -> text.contains("T") ? Instant.parse(text) : startOf(LocalDate.parse(text));
            };
        } catch (DateTimeParseException e) {
            throw new TypeConversionException("'" + text + "': expected " + FORMS);
        }
    }

    private static Instant startOf(LocalDate day) {
        return day.atStartOfDay(ZoneOffset.UTC).toInstant();
    }
}
