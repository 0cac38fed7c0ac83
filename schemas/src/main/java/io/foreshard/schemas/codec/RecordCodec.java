package io.foreshard.schemas.codec;

import io.foreshard.schemas.upgrade.RecordUpgrades;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificDatumReader;
import org.apache.avro.specific.SpecificDatumWriter;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One kind of record as Avro single-object bytes and back. A record of another writer's version is resolved by
 * its fingerprint in a {@link SchemaSource}, so old readers survive new writers and new readers old records.
 * The fields that an old record lacks are filled from what it has, as far as that is possible.
 *
 * <p>Thread-safe; a thread alone reuses one buffer, encoder and decoder. Remembers at most {@value #MAX_WRITERS}
 * versions of writers, and asks the source again for those beyond.
 */
public final class RecordCodec<T extends SpecificRecord> {

    private static final Logger LOG = LoggerFactory.getLogger(RecordCodec.class);
    private static final Headers NO_HEADERS = new RecordHeaders();
    private static final int MAX_WRITERS = 64;
    private static final int INITIAL_BUFFER_BYTES = 256;
    private static final int MAX_BUFFER_KEPT_BYTES = 1 << 20;

    private final Schema schema;
    private final long fingerprint;
    private final byte[] header;
    private final SpecificData model;
    private final SpecificDatumWriter<T> writer;
    private final DatumReader<T> reader;
    private final SchemaSource source;
    private final AtomicBoolean hasReportedUnknownSchema = new AtomicBoolean();
    private final Map<Long, Version<T>> otherVersions = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Workspace> idle = new AtomicReference<>();

    /** The schema of a writer, and the reader that turns its bytes into present records. */
    private record Version<T>(Schema written, DatumReader<T> reader) {}

    private RecordCodec(Class<T> type, SchemaSource source) {
        this.model = SpecificData.getForClass(type);
        this.schema = model.getSchema(type);
        this.fingerprint = SingleObject.fingerprintOf(schema);
        this.header = SingleObject.headerOf(fingerprint);
        this.writer = new SpecificDatumWriter<>(schema, generatedCoders(model));
        this.reader = new SpecificDatumReader<>(schema, schema, model);
        this.source = source;
    }

    /** The same model, but records write themselves by the code that was generated for them: a fraction of the price. */
    private static SpecificData generatedCoders(SpecificData model) {
        SpecificData fast = new SpecificData(model.getClassLoader());
        model.getConversions().forEach(fast::addLogicalTypeConversion);
        fast.setCustomCoders(true);
        return fast;
    }

    /** A codec that reads only the versions that are built in: the present one and all released ones. */
    public static <T extends SpecificRecord> RecordCodec<T> of(Class<T> type) {
        return of(type, SchemaSource.NONE);
    }

    /** A codec that finds the schemas of other writers in a source. */
    public static <T extends SpecificRecord> RecordCodec<T> of(Class<T> type, SchemaSource source) {
        return new RecordCodec<>(type, source);
    }

    public Schema schema() {
        return schema;
    }

    /** Header and body. */
    public byte[] encode(T datum) {
        Workspace workspace = take();
        try {
            workspace.buffer.reset();
            workspace.buffer.write(header, 0, header.length);
            BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(workspace.buffer, workspace.encoder);
            workspace.encoder = null; // if this fails, what it holds back belongs to no other record
            writer.write(datum, encoder);
            encoder.flush();
            workspace.encoder = encoder;
            return workspace.buffer.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("a buffer in memory failed", e);
        } finally {
            giveBack(workspace);
        }
    }

    /** @throws RecordRejectedException if the bytes are no record of this kind */
    public T decode(byte[] bytes) {
        return tryDecode(bytes).orElseThrow();
    }

    /** As {@link #tryDecode(byte[], Headers)}, for bytes that have no headers. */
    public Decoded<T> tryDecode(byte @Nullable [] bytes) {
        return tryDecode(bytes, NO_HEADERS);
    }

    /**
     * The record, or why there is none.
     *
     * @param headers those of the Kafka record, where a stored record may have facts that are now fields
     * @throws SchemaUnavailableException if the schema is unknown here and the source cannot be asked
     */
    public Decoded<T> tryDecode(byte @Nullable [] bytes, Headers headers) {
        if (bytes == null || bytes.length == 0) {
            return Decoded.rejected(RejectionReason.EMPTY, "no value; expected a record " + schema.getName());
        }
        if (!SingleObject.hasHeader(bytes)) {
            return Decoded.rejected(
                    RejectionReason.UNKNOWN_ENCODING,
                    "first bytes " + Excerpt.hex(bytes) + "; expected C3 01 and a schema fingerprint");
        }
        long writtenWith = SingleObject.fingerprintIn(bytes);
        if (writtenWith == fingerprint) {
            return read(reader, bytes);
        }
        Version<T> known = otherVersions.get(writtenWith);
        return known != null ? readAndFill(known, bytes, headers) : resolveAndRead(writtenWith, bytes, headers);
    }

    private Decoded<T> resolveAndRead(long writtenWith, byte[] bytes, Headers headers) {
        Optional<Schema> found = released(writtenWith).or(() -> source.find(writtenWith));
        if (found.isEmpty() && source.equals(SchemaSource.NONE)) {
            return rejectWithoutSource(writtenWith);
        }
        if (found.isEmpty()) {
            return Decoded.rejected(
                    RejectionReason.UNKNOWN_SCHEMA,
                    "schema " + SingleObject.hex(writtenWith) + " is not in the schemas topic; its writer must"
                            + " publish it at start");
        }
        Schema writtenSchema = found.get();
        var compatibility = SchemaCompatibility.checkReaderWriterCompatibility(schema, writtenSchema);
        if (compatibility.getType() != SchemaCompatibilityType.COMPATIBLE) {
            return Decoded.rejected(
                    RejectionReason.INCOMPATIBLE_SCHEMA,
                    "schema " + SingleObject.hex(writtenWith) + " (" + writtenSchema.getFullName()
                            + ") cannot be read as " + schema.getFullName());
        }
        Version<T> other = new Version<>(writtenSchema, new SpecificDatumReader<>(writtenSchema, schema, model));
        if (otherVersions.size() < MAX_WRITERS) {
            otherVersions.put(writtenWith, other);
        }
        return readAndFill(other, bytes, headers);
    }

    private Decoded<T> readAndFill(Version<T> version, byte[] bytes, Headers headers) {
        Decoded<T> decoded = read(version.reader(), bytes);
        if (decoded instanceof Decoded.Value<T> found) {
            RecordUpgrades.fill(found.value(), version.written(), headers);
        }
        return decoded;
    }

    /** After an upgrade of the writers this meets every record, and a consumer that skips rejections would not notice. */
    private Decoded<T> rejectWithoutSource(long writtenWith) {
        String why = "schema " + SingleObject.hex(writtenWith)
                + " is unknown to this jar, and may be a later version of " + schema.getName()
                + "; give the reader a SchemaDirectory, which looks it up in the schemas topic";
        if (!hasReportedUnknownSchema.getAndSet(true)) {
            LOG.error("records are rejected: {}", why);
        }
        return Decoded.rejected(RejectionReason.UNKNOWN_SCHEMA, why);
    }

    /** Released versions are built in, because savepoints hold them too, and their writers need not have published them. */
    private Optional<Schema> released(long writtenWith) {
        String name = "released/" + schema.getName() + "-" + SingleObject.hex(writtenWith) + ".avsc";
        try (InputStream json = RecordCodec.class.getResourceAsStream(name)) {
            return json == null ? Optional.empty() : Optional.of(new Schema.Parser().parse(json));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name + " from the class path", e);
        }
    }

    private Decoded<T> read(DatumReader<T> with, byte[] bytes) {
        Workspace workspace = take();
        try {
            BinaryDecoder decoder = DecoderFactory.get()
                    .binaryDecoder(
                            bytes,
                            SingleObject.HEADER_BYTES,
                            bytes.length - SingleObject.HEADER_BYTES,
                            workspace.decoder);
            workspace.decoder = decoder;
            T datum = with.read(null, decoder);
            return decoder.isEnd()
                    ? Decoded.of(datum)
                    : Decoded.rejected(
                            RejectionReason.MALFORMED_AVRO,
                            decoder.inputStream().available() + " bytes follow the record " + schema.getName());
        } catch (IOException | RuntimeException e) { // foreign bytes lead Avro into any of its exceptions
            return Decoded.rejected(
                    RejectionReason.MALFORMED_AVRO, "the body is no record " + schema.getName() + ": " + e);
        } finally {
            giveBack(workspace);
        }
    }

    private Workspace take() {
        Workspace workspace = idle.getAndSet(null);
        return workspace != null ? workspace : new Workspace();
    }

    private void giveBack(Workspace workspace) {
        if (workspace.buffer.size() <= MAX_BUFFER_KEPT_BYTES) {
            idle.set(workspace);
        }
    }

    /** What one encoding or decoding needs; belongs to one thread at a time. */
    private static final class Workspace {
        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(INITIAL_BUFFER_BYTES);
        private @Nullable BinaryEncoder encoder;
        private @Nullable BinaryDecoder decoder;
    }
}
