package io.foreshard.logs;

import io.foreshard.configuration.AccessLogConfiguration.Unit;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the times of a log. The size of a number shows its unit, since the years 2000 to 2100 do not overlap in seconds, milliseconds, microseconds
 * and nanoseconds. A date such as 01/02/2026 is ambiguous and needs a pattern. Not thread-safe.
 */
public final class LogTime {

    /** The beginning of the year 2000. Below it, the size of a number does not show its unit. */
    public static final long MIN_SECONDS = 946_684_800L;

    private static final long MAX_SECONDS = 4_102_444_800L;

    /** The end of the year 9999. */
    private static final double MAX_MILLIS = 253_402_300_800_000.0;

    private static final int MAX_LENGTH = 64;

    private static final List<DateTimeFormatter> USUAL = List.of(
            dateAndTime("uuuu-MM-dd['T'][' ']"),
            dateAndTime("d/MMM/uuuu:"),
            dateAndTime("uuuu/M/d[' ']['T']"),
            dateAndTime("d.M.uuuu[','][' ']['T']"),
            dateAndTime("[EEE', ']d[' ']['-']MMM[' ']['-']uuuu[','][' ']['T']"),
            dateAndTime("MMM d, uuuu[','][' @'][' ']['T']"));

    /** As milliseconds, such digits would lie in the 27th century. */
    private static final Pattern COMPACT =
            Pattern.compile("(20[0-9]{2})([01][0-9])([0-3][0-9])([0-2][0-9])([0-5][0-9])([0-5][0-9](?:\\.[0-9]+)?)");

    private final @Nullable Unit unit;
    private final List<DateTimeFormatter> formatters;
    private final ZoneId zone;
    private final MappingNotes notes;

    /** Whether the user's pattern has the name of a zone. */
    private final boolean hasZoneName;

    /** All lines of a log have the same form, so the formatter that fitted last is tried first. */
    private int last;

    /**
     * @param format as {@code accessLogs.timeFormat} has it
     * @param zone of the times that name none
     * @throws IllegalArgumentException if the format is neither a unit nor a pattern
     */
    public LogTime(String format, ZoneId zone) {
        this(format, zone, new MappingNotes(note -> {}));
    }

    LogTime(String format, ZoneId zone, MappingNotes notes) {
        this.notes = notes;
        this.hasZoneName = format.replaceAll("'[^']*'", "").matches(".*[zv].*");
        this.zone = zone;
        this.unit = Arrays.stream(Unit.values())
                .filter(known -> known.toString().equals(format))
                .findFirst()
                .orElse(null);
        this.formatters = unit != null || format.equals("auto") ? USUAL : List.of(pattern(format));
    }

    private static DateTimeFormatter pattern(String format) {
        try {
            return new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern(format)
                    .toFormatter(Locale.ENGLISH);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "accessLogs.timeFormat is " + LogText.quoted(format) + "; expected auto, seconds, milliseconds,"
                            + " microseconds, nanoseconds or a pattern such as dd/MM/yyyy HH:mm:ss",
                    e);
        }
    }

    private static DateTimeFormatter dateAndTime(String date) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(date + "H:mm[:ss]")
                .optionalStart()
                .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
                .optionalEnd()
                .appendPattern("[' '][XXX][XX][X][' UTC']")
                .optionalStart()
                .appendZoneId()
                .optionalEnd()
                .toFormatter(Locale.ENGLISH)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** Returns the milliseconds since 1970, or nothing if the text is no time. */
    public OptionalLong parse(String text) {
        if (text.length() > MAX_LENGTH) {
            return OptionalLong.empty();
        }
        boolean hasPattern = formatters.size() == 1;
        if (!hasPattern && text.indexOf(':') < 0) {
            Matcher compact = COMPACT.matcher(text);
            return unit == null && compact.matches() ? parse(compact.replaceFirst("$1-$2-$3 $4:$5:$6")) : number(text);
        }
        String bare = hasPattern ? text : plain(text);
        boolean mayNameZone =
                hasPattern ? hasZoneName : !bare.endsWith("Z") && Character.isLetter(bare.charAt(bare.length() - 1));
        ZoneAbbreviation abbreviation =
                mayNameZone ? ZoneAbbreviation.find(bare).orElse(null) : null;
        String parsable = abbreviation == null ? bare : abbreviation.replaceByUtc(bare);
        for (int tried = 0; tried < formatters.size(); tried++) {
            try {
                return millis(formatters.get(last).parse(parsable), bare, abbreviation);
            } catch (DateTimeException | ArithmeticException anotherForm) {
                last = (last + 1) % formatters.size();
            }
        }
        return OptionalLong.empty();
    }

    /** Removes brackets, and replaces the comma that Python and Log4j write in front of the fraction of a second. */
    private static String plain(String text) {
        String bare = text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
        int comma = bare.indexOf(',', bare.indexOf(':'));
        return comma < 0 ? bare : bare.substring(0, comma) + '.' + bare.substring(comma + 1);
    }

    /** Explains why a text is no time, and what the user can do. */
    String refusal(String text) {
        return "the time is " + LogText.quoted(text)
                + ZoneAbbreviation.find(text)
                        .filter(found -> found.offsets().size() > 1
                                && parse(found.replaceByUtc(text)).isPresent())
                        .map(found -> ", and " + found.name() + " is ambiguous: it may be any of " + found.offsets()
                                + "; name the log's zone or offset in accessLogs.timeZone (--time-zone)")
                        .orElse("; expected a time such as 2026-01-31T08:00:00Z, a number since 1970, or what"
                                + " accessLogs.timeFormat (--time-format) describes, such as dd/MM/yyyy HH:mm:ss");
    }

    private OptionalLong millis(TemporalAccessor parsed, String text, @Nullable ZoneAbbreviation abbreviation) {
        LocalDateTime local = localTime(parsed);
        ZoneId found = parsed.query(TemporalQueries.offset());
        if (found == null) {
            found = abbreviation == null ? zoneOf(parsed, text) : offsetOf(abbreviation, local);
        }
        return found == null
                ? OptionalLong.empty()
                : OptionalLong.of(local.atZone(found).toInstant().toEpochMilli());
    }

    /** A date alone stands for the start of its day. An incomplete time of day, as from hh without AM or PM, is no time. */
    private static LocalDateTime localTime(TemporalAccessor parsed) {
        boolean hasTime =
                parsed.isSupported(ChronoField.HOUR_OF_AMPM) || parsed.isSupported(ChronoField.MINUTE_OF_HOUR);
        return hasTime ? LocalDateTime.from(parsed) : LocalDate.from(parsed).atStartOfDay();
    }

    /** A mapping whose pattern names the zone must keep its accesses, so there an ambiguity is only a warning. */
    private @Nullable ZoneOffset offsetOf(ZoneAbbreviation abbreviation, LocalDateTime local) {
        ZoneOffset offset = abbreviation.resolve(local, zone).orElse(null);
        if (offset == null && hasZoneName) {
            offset = abbreviation.offsets().get(0);
            notes.add(MappingNotes.Kind.AMBIGUOUS_ZONE, abbreviation.name() + " = UTC" + offset);
        }
        return offset;
    }

    /** For a name that {@link ZoneAbbreviation} does not list, Java has picked one of the zones that have it. */
    private ZoneId zoneOf(TemporalAccessor parsed, String text) {
        ZoneId picked = Objects.requireNonNullElse(parsed.query(TemporalQueries.zoneId()), zone);
        if (!hasZoneName
                || picked.equals(zone)
                || text.contains(picked.getId())
                || picked.getRules().isFixedOffset()) {
            return picked;
        }
        ZonedDateTime configured = localTime(parsed).atZone(zone);
        if (text.contains(ZoneAbbreviation.nameAt(configured))) {
            return zone;
        }
        if (!configured.isEqual(configured.withZoneSameLocal(picked))) {
            notes.add(MappingNotes.Kind.AMBIGUOUS_ZONE, picked.getId());
        }
        return picked;
    }

    private OptionalLong number(String text) {
        BigDecimal number;
        try {
            number = new BigDecimal(text);
        } catch (NumberFormatException noNumber) {
            return OptionalLong.empty();
        }
        double size = number.doubleValue();
        Unit found = unit != null ? unit : unitOf(size);
        if (found == null
                || Math.abs(number.scale()) > MAX_LENGTH
                || Math.abs(size) * Math.pow(10, 3 - found.decimals()) > MAX_MILLIS) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(number.scaleByPowerOfTen(3 - found.decimals()).longValue());
    }

    private static @Nullable Unit unitOf(double size) {
        if (size < MAX_SECONDS) {
            return size < MIN_SECONDS ? null : Unit.SECONDS;
        }
        if (size < MIN_SECONDS * 1e6) {
            return Unit.MILLISECONDS;
        }
        return size < MIN_SECONDS * 1e9 ? Unit.MICROSECONDS : Unit.NANOSECONDS;
    }
}
