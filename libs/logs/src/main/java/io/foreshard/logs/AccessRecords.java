package io.foreshard.logs;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.text.EncodedText;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the accesses in the records of Kafka topics: Foreshard's own records, and with a mapping the lines of users' logs between them. Bad data is
 * a value, never an exception. Not thread-safe.
 */
public final class AccessRecords {

    /** Kafka's own default limit. A batch of OpenTelemetry can be as large. */
    private static final int MAX_BYTES = 1 << 20;

    /** The serializers of a schema registry put a zero and the number of the schema in front of a record. */
    private static final int FRAME_BYTES = 5;

    private static final int REGION_FIELD =
            AccessEvent.getClassSchema().getField("region").pos();

    private static final String HINT = "; accessLogs in foreshard.yaml can map a log of your own";

    /** Takes the results of reading. */
    @FunctionalInterface
    public interface Receiver {
        void accept(Decoded<AccessEvent> result);

        /** Takes a rejected record whose region is known, by its topic or by one of its fields. */
        default void reject(Decoded<AccessEvent> rejection, Region region) {
            accept(rejection);
        }

        /** Gets the reason first if an access is rejected because its customer, item or region has bytes that are not valid text. */
        default void noteBadBytes(String detail) {}

        /**
         * Notes a refused request, or a record that {@code accessLogs.only} excludes.
         *
         * @param region looks up the region that its topic or one of its fields names
         */
        default void exclude(Supplier<Optional<Region>> region) {}
    }

    private final AccessEventDecoder own;
    private final RegionNames regions;
    private final Map<String, Region> topics = new HashMap<>();
    private final LineFormat format;
    private final @Nullable AccessMapping mapping;

    /** @throws IllegalArgumentException if a format or an alias of the mapping is malformed */
    public AccessRecords(AccessLogConfiguration configuration, List<Region> regions, AccessEventDecoder own) {
        this(configuration, regions, own, note -> {});
    }

    /** @param onNote gets one sentence for each kind of optional field that could not be used, when that first happens */
    public AccessRecords(
            AccessLogConfiguration configuration,
            List<Region> regions,
            AccessEventDecoder own,
            Consumer<String> onNote) {
        this.own = own;
        this.regions = RegionNames.of(regions, configuration.aliases()).locatingBy(AddressDatabase.of(configuration));
        this.format = LineFormat.of(configuration);
        this.mapping = configuration.customerOrNull() == null
                ? null
                : new AccessMapping(configuration, this.regions, new MappingNotes(onNote));
        configuration.topics().forEach((region, names) -> names.forEach(name -> topics.put(name, region)));
    }

    /**
     * Returns the mapping of a deployment. Where a customer's data is one table group, that group stands for the customer as a whole.
     *
     * @throws IllegalArgumentException if a format or an alias is malformed, so that a job is refused before it starts
     */
    public static AccessLogConfiguration mappingOf(ForeshardConfiguration configuration) {
        AccessLogConfiguration mapping = configuration.accessLogs();
        var unused = new AccessRecords(mapping, configuration.regions(), new AccessEventDecoder(SchemaSource.NONE));
        Set<String> groups = configuration.tables().keySet();
        return mapping.defaultItemOrNull() == null && groups.size() == 1
                ? mapping.with("defaultItem", groups.iterator().next())
                : mapping;
    }

    /** Passes on each access of a record, or the reason why it is none. A record usually holds one; a header holds none, and a batch many. */
    public void read(String topic, byte[] value, Receiver out) {
        if (mapping != null && isText(value)) {
            readText(mapping, value, topics.get(topic), out);
            return;
        }
        Decoded<AccessEvent> ownRecord = ownRecord(value);
        if (mapping != null && ownRecord instanceof Decoded.Rejected && isFramedJson(value)) {
            readText(mapping, Arrays.copyOfRange(value, FRAME_BYTES, value.length), topics.get(topic), out);
        } else {
            pass(ownRecord, () -> topics.get(topic), out);
        }
    }

    /** The region is only looked up for a rejection, since an access has its own. */
    static void pass(Decoded<AccessEvent> result, Supplier<@Nullable Region> source, Receiver out) {
        Region region = result instanceof Decoded.Rejected ? source.get() : null;
        if (region == null) {
            out.accept(result);
        } else {
            out.reject(result, region);
        }
    }

    private static boolean isFramedJson(byte[] value) {
        return value.length > FRAME_BYTES + 1
                && value[0] == 0
                && (value[FRAME_BYTES] == '{' || (value[FRAME_BYTES] == '[' && value[FRAME_BYTES + 1] == '{'));
    }

    private void readText(AccessMapping mapping, byte[] value, @Nullable Region source, Receiver out) {
        if (value.length > MAX_BYTES) {
            String detail = value.length + " bytes; a record of a log has at most " + MAX_BYTES;
            pass(Decoded.rejected(RejectionReason.OVERSIZE, detail), () -> source, out);
        } else {
            readLines(mapping, value, source, out);
        }
    }

    /** Avro begins with C3 01, and the records of a schema registry begin with 00. */
    private static boolean isText(byte[] value) {
        return value.length > 1 && value[0] != 0 && !(value[0] == (byte) 0xC3 && value[1] == 1);
    }

    private void readLines(AccessMapping mapping, byte[] value, @Nullable Region source, Receiver out) {
        String text = EncodedText.of(value);
        if (EncodedText.isFullOfZeros(text)) {
            String detail = "the record is full of zeros; if this is UTF-16, send it as UTF-8";
            pass(Decoded.rejected(RejectionReason.UNKNOWN_ENCODING, detail), () -> source, out);
            return;
        }
        List<Decoded<Map<String, String>>> records = mapping.records().ofLines(format, text.stripTrailing());
        if (records.size() == 1
                && records.get(0) instanceof Decoded.Value<Map<String, String>> single
                && mapping.leavesToOwnFields(single.value())) {
            pass(
                    ownRecord(value),
                    () -> source != null
                            ? source
                            : mapping.regionOf(single.value()).orElse(null),
                    out);
            return;
        }
        for (Decoded<Map<String, String>> record : records) {
            record.ifDecodedOrElse(
                    fields -> mapping.map(fields, source, out),
                    rejected -> pass(Decoded.rejected(rejected.reason(), rejected.detail()), () -> source, out));
        }
    }

    private Decoded<AccessEvent> ownRecord(byte[] value) {
        Decoded<AccessEvent> decoded = own.decode(value);
        if (decoded instanceof Decoded.Rejected<AccessEvent> rejected) {
            return mapping == null && isText(value) ? withHint(rejected, value) : rejected;
        }
        AccessEvent event = decoded.orElseThrow();
        Region region = regions.find(event.getRegion()).orElse(null);
        if (region == null) {
            return Decoded.rejected(RejectionReason.UNKNOWN_REGION, regions.refusal(event.getRegion()));
        }
        // All accesses of a region share one string, which makes comparing them cheap. Nothing else has the record yet.
        event.put(REGION_FIELD, region.name());
        return decoded;
    }

    private Decoded<AccessEvent> withHint(Decoded.Rejected<AccessEvent> rejected, byte[] value) {
        StringBuilder detail = new StringBuilder(rejected.detail());
        if (rejected.reason() == RejectionReason.MISSING_FIELD) {
            LogRecords.plain().ofRow(format, EncodedText.of(value)).stream()
                    .limit(1)
                    .forEach(record -> record.ifDecodedOrElse(
                            fields -> detail.append("; the fields are ").append(LogText.listed(fields.keySet())),
                            malformed -> {}));
        } else if (rejected.reason() != RejectionReason.UNKNOWN_ENCODING
                && rejected.reason() != RejectionReason.INVALID_FIELD) {
            return rejected;
        }
        return Decoded.rejected(rejected.reason(), detail + HINT);
    }
}
