package io.foreshard.configuration;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.configuration.document.YamlText;
import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import java.io.Serializable;
import java.lang.reflect.RecordComponent;
import java.time.ZoneId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The mapping that turns the records of a user's own access log into accesses, for the analyzer and for replays. Immutable. */
public record AccessLogConfiguration(
        @Setting(
                value = "auto",
                text =
                        "Form of a line that is not JSON: `combined`, `alb`, `cloudfront`, `csv`, `tsv`, `logfmt`, or the text of an nginx `log_format`. `auto` recognizes the first two. See [logs.md](guides/logs.md)")
        String format,

        @Setting(value = ",", text = "The character between the cells of the format `csv`")
        String separator,

        @Setting(
                value = "",
                text = "Names of the columns of CSV or TSV that has no header; by default 1, 2, 3 and so on")
        List<String> columns,

        @Setting(text = "Field of a log shipper's JSON that holds the original line, such as `message`") @Nullable
        String envelopeOrNull,

        @Setting(
                text =
                        "Only records that have this field count, such as `path ~ ^/tenants/`, or all fields of a YAML list. The others are counted as excluded, and are no dead letters")
        @Nullable
        List<LogField> onlyOrNull,

        @Setting(value = "false", text = "Whether requests with an HTTP status of 400 or more count as accesses")
        boolean countRefused,

        @Setting(text = "Field that holds the customer. Without this option, only Foreshard's own records are read")
        @Nullable
        LogField customerOrNull,

        @Setting(text = "Field that holds the item; without it, the customer as a whole counts") @Nullable
        LogField itemOrNull,

        @Setting(
                value = "customer",
                text =
                        "What becomes of a record in which `accessLogs.item` finds no item: `customer` counts it for the customer as a whole, and `reject` makes it a dead letter")
        WithoutItem withoutItem,

        @Setting(
                text =
                        "Item that stands for the customer as a whole; by default the table group if there is exactly one, and otherwise `*`")
        @Nullable
        String defaultItemOrNull,

        @Setting(text = "Field that holds the time; by default `time`") @Nullable
        LogField timeOrNull,

        @Setting(
                value = "auto",
                text =
                        "`seconds`, `milliseconds`, `microseconds` or `nanoseconds` since 1970, or a pattern such as `dd/MM/yyyy HH:mm:ss`. `auto` recognizes the usual forms")
        String timeFormat,

        @Setting(value = "UTC", text = "Time zone of the times that name none")
        ZoneId timeZone,

        @Setting(text = "Field that shows where the access came from; by default `region`") @Nullable
        LogField regionOrNull,

        @Setting(text = "What stands for this region in a log: other names, countries, edge codes and address ranges")
        Map<Region, List<String>> aliases,

        @Setting(text = "Further Kafka topics, by their full names, whose accesses all come from this region")
        Map<Region, List<String>> topics,

        @Setting(text = "Field that distinguishes reads from writes; by default `method`, and without it all are reads")
        @Nullable
        LogField operationOrNull,

        @Setting(text = "Field that holds how long the request took") @Nullable
        LogField durationOrNull,

        @Setting(value = "seconds", text = "Unit of `accessLogs.duration`")
        Unit durationUnit,

        @Setting(
                text =
                        "Absolute path of an MMDB file, or of a CSV file of ranges, that gives each address its country. It must be on every machine of Flink")
        @Nullable
        String addressDatabaseOrNull)
        implements Serializable {

    /** No mapping: only Foreshard's own records are read. */
    public static final AccessLogConfiguration NONE = SettingRecords.defaults(AccessLogConfiguration.class);

    /** The name of this section in {@code foreshard.yaml}. */
    public static final String SECTION = "accessLogs";

    /** What becomes of a record in which the mapping finds no item. */
    public enum WithoutItem {
        CUSTOMER,
        REJECT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A unit of the times and durations in a log. */
    public enum Unit {
        SECONDS,
        MILLISECONDS,
        MICROSECONDS,
        NANOSECONDS;

        /** The number of decimal places of a second that this unit counts. */
        public int decimals() {
            return switch (this) {
                case SECONDS -> 0;
                case MILLISECONDS -> 3;
                case MICROSECONDS -> 6;
                case NANOSECONDS -> 9;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public AccessLogConfiguration {
        columns = List.copyOf(columns);
        onlyOrNull = onlyOrNull == null ? null : List.copyOf(onlyOrNull);
        aliases = Collections.unmodifiableMap(new TreeMap<>(aliases));
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
    }

    /** Returns the fields that a record must have in order to count. */
    public List<LogField> only() {
        return onlyOrNull == null ? List.of() : onlyOrNull;
    }

    /** Whether records in which {@code item} finds nothing count for the customer as a whole, beside the records that name an item. */
    public boolean countsRecordsWithoutItem() {
        return itemOrNull != null && withoutItem == WithoutItem.CUSTOMER;
    }

    /** Returns the names of the further topics of all regions. */
    public List<String> allTopics() {
        return topics.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the names of the fields that the options read, without the envelope. */
    public List<String> fieldNames() {
        return Stream.concat(
                        only().stream(),
                        Stream.of(
                                customerOrNull, itemOrNull, timeOrNull, regionOrNull, operationOrNull, durationOrNull))
                .filter(Objects::nonNull)
                .map(LogField::name)
                .toList();
    }

    /** Whether the envelope is a cell of a table. If the table has the needed fields itself, a column merely shares the name of the envelope around the row. */
    public boolean hasEnvelopeInCell() {
        return envelopeOrNull != null
                && columns.contains(envelopeOrNull)
                && Stream.of(customerOrNull, timeOrNull, regionOrNull)
                        .filter(Objects::nonNull)
                        .map(LogField::name)
                        .anyMatch(name -> !columns.contains(name) && !name.matches("[0-9]+"));
    }

    /** Returns a copy in which one option, named as in the file, has another value. */
    public AccessLogConfiguration with(String option, @Nullable Object value) {
        Map<String, @Nullable Object> values = values();
        if (!values.containsKey(option)) {
            throw new IllegalStateException(SECTION + " has no option " + option);
        }
        values.put(option, value);
        return SettingRecords.construct(
                AccessLogConfiguration.class, values.values().toArray());
    }

    /** Returns the options that differ from their defaults, by their names in the file. The values are text, lists, or lists by region. */
    public Map<String, Object> given() {
        Map<String, @Nullable Object> defaults = NONE.values();
        Map<String, Object> given = new LinkedHashMap<>();
        values().forEach((option, value) -> {
            if (value != null && !value.equals(defaults.get(option))) {
                given.put(option, written(value));
            }
        });
        return given;
    }

    private static Object written(Object value) {
        if (value instanceof Map<?, ?> byRegion) {
            Map<String, Object> byName = new LinkedHashMap<>();
            byRegion.forEach((region, list) -> byName.put(region.toString(), written(list)));
            return byName;
        }
        return value instanceof List<?> list
                ? SettingRecords.soleField(list)
                        .<Object>map(LogField::toString)
                        .orElseGet(() -> list.stream().map(String::valueOf).toList())
                : value.toString();
    }

    /** Returns this section as it can be pasted into {@code foreshard.yaml}. */
    public String toYaml() {
        return YamlText.formatWithShortLists(Map.of(SECTION, given()));
    }

    private Map<String, @Nullable Object> values() {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (RecordComponent component : getClass().getRecordComponents()) {
            values.put(SettingRecords.nameOf(component), SettingRecords.valueOf(component, this));
        }
        return values;
    }
}
