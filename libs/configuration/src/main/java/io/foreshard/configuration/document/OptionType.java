package io.foreshard.configuration.document;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.KeyRuleEntry;
import io.foreshard.configuration.LogField;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.TimeSkipFile;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeSkip;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * How the text of an option becomes a value. Immutable.
 *
 * @param name for the reference page
 * @param expected the form in words, for violations
 * @param list whether a YAML list (or comma-separated text) is read
 * @param parser of the text, or of each element; throws IllegalArgumentException, ArithmeticException or DateTimeException on bad text
 */
public record OptionType(String name, String expected, boolean list, Function<String, ?> parser) {

    static final OptionType SECRET = scalar("secret", "text", Secret::new);

    /** The path of a file, as text; a relative one is looked for beside the configuration. */
    static final OptionType FILE = scalar("file", "the path of a file", text -> text);

    /** A pattern may contain commas, so only a YAML list names several fields. */
    static final OptionType FIELDS = new OptionType(
            "field",
            "the name of a field, perhaps followed by ~ and a regular expression, or a list of such",
            true,
            LogField::parse);

    private static final OptionType INTEGER =
            scalar("whole number", "a whole number", text -> Integer.valueOf(text.replace("_", "")));
    private static final OptionType NUMBER = scalar("number", "a number", OptionType::parseNumber);
    private static final OptionType BOOLEAN = scalar("true or false", "true or false", OptionType::parseBoolean);

    /** Whole numbers that need 64 bits are sizes in bytes. */
    private static final OptionType SIZE =
            scalar("size", "a size such as 512B, 64KiB, 64MiB or 1GiB", text -> SizeText.parse(text.replace("_", "")));

    private static final Map<Type, OptionType> SCALARS = Map.ofEntries(
            Map.entry(String.class, scalar("text", "text", text -> text)),
            Map.entry(Secret.class, SECRET),
            Map.entry(boolean.class, BOOLEAN),
            Map.entry(int.class, INTEGER),
            Map.entry(Integer.class, INTEGER),
            Map.entry(double.class, NUMBER),
            Map.entry(Double.class, NUMBER),
            Map.entry(long.class, SIZE),
            Map.entry(
                    Duration.class,
                    scalar("duration", "a duration such as 500ms, 30s, 5m, 1h or 7d", DurationText::parse)),
            Map.entry(Instant.class, scalar("instant", "an instant such as 2026-01-05T00:00:00Z", Instant::parse)),
            Map.entry(TimeSkip.class, scalar("file", "the absolute path of a file", TimeSkipFile::new)),
            Map.entry(ZoneId.class, scalar("time zone", "a time zone such as Europe/Dublin or UTC", ZoneId::of)),
            Map.entry(
                    Region.class,
                    scalar("region", "a region name of lower-case letters, digits and dashes", Region::new)),
            Map.entry(PartitionId.class, scalar("partition", "the name of a partition", PartitionId::new)),
            Map.entry(
                    LogField.class,
                    scalar(
                            "field",
                            "the name of a field, perhaps followed by ~ and a regular expression",
                            LogField::parse)),
            Map.entry(Endpoint.class, scalar("host:port", "host:port", Endpoint::parse)));

    private static final Map<Type, OptionType> LISTS = Map.of(
            LogField.class,
            FIELDS,
            Endpoint.class,
            new OptionType("list of host:port", "a list of host:port", true, Endpoint::parse),
            GroupedTable.class,
            new OptionType(
                    "list of tables",
                    "a list of tables such as orders, customers(id) or {table: order_lines, through: orders}",
                    true,
                    GroupedTable::parse),
            KeyRuleEntry.class,
            new OptionType(
                    "list of key rules",
                    "a list of patterns with {customer} once, such as \"sess:{customer}\" or \"user:{customer}:* bounded\","
                            + " or of mappings such as {rule: \"user:{customer}:* bounded\", staleIfError: 10m} and {keys: \"*:profile\", staleIfError: 1h}",
                    true,
                    KeyRuleEntry::parse),
            Region.class,
            new OptionType("list of regions", "a list of region names", true, Region::new),
            String.class,
            new OptionType("list of text", "a list of text", true, text -> text));

    /** The type of an option that a component of this type holds; empty for a section. */
    static Optional<OptionType> of(Type type) {
        if (type instanceof ParameterizedType list && list.getRawType() == List.class) {
            return Optional.ofNullable(LISTS.get(list.getActualTypeArguments()[0]));
        }
        return type instanceof Class<?> choice && choice.isEnum()
                ? Optional.of(choice(choice))
                : Optional.ofNullable(SCALARS.get(type));
    }

    private static OptionType scalar(String name, String expected, Function<String, ?> parser) {
        return new OptionType(name, expected, false, parser);
    }

    /** One of the constants, written in lower case with dashes. */
    private static OptionType choice(Class<?> type) {
        Map<String, Object> constants = new LinkedHashMap<>();
        for (Object constant : type.getEnumConstants()) {
            constants.put(choiceName(((Enum<?>) constant).name()), constant);
        }
        String names = String.join(", ", constants.keySet());
        return scalar("choice", "one of " + names, text -> {
            Object constant = constants.get(choiceName(text));
            if (constant == null) {
                throw new IllegalArgumentException("'" + text + "' is none of " + names);
            }
            return constant;
        });
    }

    static String choiceName(String text) {
        return text.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The value of these elements, one if it is no list. */
    Object parse(List<String> elements) {
        return list ? elements.stream().map(parser).toList() : parser.apply(elements.get(0));
    }

    /** As YAML has it, so that on and yes work. */
    private static boolean parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw new IllegalArgumentException("'" + text + "' is neither true nor false");
        };
    }

    private static double parseNumber(String text) {
        double number = Double.parseDouble(text.replace("_", ""));
        if (Double.isNaN(number) || Double.isInfinite(number)) {
            throw new IllegalArgumentException("'" + text + "' is not finite");
        }
        return number;
    }
}
