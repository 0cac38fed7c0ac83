package io.foreshard.whatif;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.core.Region;
import io.foreshard.logs.AddressDatabase;
import io.foreshard.whatif.files.ReadOptions;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that say how logs are read. Most override the section {@code accessLogs}. */
public final class MappingOptions {

    @Option(names = "--customer", paramLabel = "FIELD", description = "The field that holds the customer")
    private @Nullable String customer;

    @Option(names = "--time", paramLabel = "FIELD", description = "The field that holds the time")
    private @Nullable String time;

    @Option(
            names = "--region",
            paramLabel = "FIELD",
            description = "The field that holds a region, a country, an edge code or an address")
    private @Nullable String region;

    @Option(
            names = "--item",
            paramLabel = "FIELD",
            description = "The field that holds the item; without one, each customer moves as a whole")
    private @Nullable String item;

    @Option(
            names = "--without-item",
            paramLabel = "CHOICE",
            description =
                    "customer counts a record that lacks its item for the customer as a whole, and reject skips it (default: customer)")
    private AccessLogConfiguration.@Nullable WithoutItem withoutItem;

    @Option(
            names = "--alias",
            paramLabel = "REGION=VALUES",
            description = "What stands for a region, such as eu-west=IE,DUB,198.51.100.0/24; may be repeated")
    private List<String> aliases = List.of();

    @Option(
            names = "--addresses",
            paramLabel = "FILE",
            description = "Gives addresses their countries: " + AddressDatabase.SOURCES)
    private @Nullable Path addresses;

    @Option(names = "--operation", paramLabel = "FIELD", description = "The field that distinguishes reads from writes")
    private @Nullable String operation;

    @Option(
            names = "--only",
            paramLabel = "FIELD",
            description = "Count only the records that have this; may be repeated")
    private List<String> only = List.of();

    @Option(names = "--count-refused", description = "Also count requests with an HTTP status of 400 or more")
    private boolean countsRefused;

    @Option(
            names = "--format",
            paramLabel = "TEXT",
            description =
                    "For lines that are not recognized: combined, alb, cloudfront, csv, tsv, logfmt, or the text of an nginx log_format")
    private @Nullable String format;

    @Option(
            names = "--time-format",
            paramLabel = "FORMAT",
            description = "A unit such as seconds, or a pattern such as 'dd/MM/yyyy HH:mm:ss'")
    private @Nullable String timeFormat;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The zone of times that name none (default: UTC)")
    private @Nullable String timeZone;

    @Mixin
    private EncodingOption encoding = new EncodingOption();

    /** @param regions those that the user has named anywhere; empty if there are none */
    ReadOptions over(AccessLogConfiguration configured, List<Region> regions) {
        Map<String, LogField> fields = new HashMap<>();
        put(fields, "customer", customer);
        put(fields, "time", time);
        put(fields, "region", region);
        put(fields, "item", item);
        put(fields, "operation", operation);
        AccessLogConfiguration mapping = configured.with("aliases", withAliases(configured.aliases()));
        mapping = withoutItem == null ? mapping : mapping.with("withoutItem", withoutItem);
        mapping = countsRefused ? mapping.with("countRefused", true) : mapping;
        mapping = format == null ? mapping : mapping.with("format", format);
        mapping = timeFormat == null ? mapping : mapping.with("timeFormat", timeFormat);
        mapping = timeZone == null ? mapping : mapping.with("timeZone", zone(timeZone));
        mapping = addresses == null
                ? mapping
                : mapping.with("addressDatabase", addresses.toAbsolutePath().toString());
        return new ReadOptions(
                mapping,
                fields,
                only.stream().map(LogField::parse).toList(),
                regions,
                countsRefused,
                encoding.charset());
    }

    private static void put(Map<String, LogField> fields, String option, @Nullable String text) {
        if (text != null) {
            fields.put(option, LogField.parse(text));
        }
    }

    private Map<Region, List<String>> withAliases(Map<Region, List<String>> configured) {
        Map<Region, List<String>> all = new HashMap<>();
        configured.forEach((name, values) -> all.put(name, new ArrayList<>(values)));
        for (String alias : aliases) {
            String[] sides = alias.split("=", 2);
            if (sides.length < 2 || sides[1].isBlank()) {
                throw new IllegalArgumentException("--alias " + alias + ": expected REGION=VALUE,VALUE");
            }
            all.computeIfAbsent(new Region(sides[0].strip()), unseen -> new ArrayList<>())
                    .addAll(List.of(sides[1].strip().split(" *, *")));
        }
        return all;
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("--time-zone " + name + ": expected a zone such as Europe/Dublin", e);
        }
    }
}
