package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.core.Region;
import io.foreshard.flink.topics.RecordDecoding;
import io.foreshard.logs.AccessRecords;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.SchemaRegistry;
import io.foreshard.schemas.codec.SchemaSource;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.flink.util.function.SerializableSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and validates accesses: Foreshard's own records in Avro or JSON, and the lines of a user's log by its mapping.
 *
 * @param registryOrNull URL of the schema registry
 */
record AccessDecoding(
        AnalyzerSettings settings,
        AccessLogConfiguration mapping,
        @Nullable SerializableSupplier<String> registryOrNull)
        implements RecordDecoding<AccessEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(AccessDecoding.class);

    @Override
    public Decoder<AccessEvent> open(SchemaSource schemas) {
        AccessEventDecoder own = new AccessEventDecoder(
                schemas, registryOrNull == null ? null : new SchemaRegistry(registryOrNull.get()));
        AccessRecords records = new AccessRecords(
                mapping, settings.topology().regions(), own, note -> LOG.warn("accessLogs: {}", VisibleText.of(note)));
        AccessValidation validation = new AccessValidation(settings, InstantSource.system());
        return (topic, value, headers, out) -> records.read(topic, value, new Validated(validation, out));
    }

    /** An access that fails the validation still counts for its region. */
    private record Validated(AccessValidation validation, Output<AccessEvent> out) implements AccessRecords.Receiver {

        @Override
        public void accept(Decoded<AccessEvent> result) {
            String region = result instanceof Decoded.Value<AccessEvent> access
                    ? access.value().getRegion()
                    : null;
            out.accept(validation.check(result), region);
        }

        @Override
        public void reject(Decoded<AccessEvent> rejection, Region region) {
            out.accept(rejection, region.name());
        }

        @Override
        public void exclude(Supplier<Optional<Region>> region) {
            out.exclude(region.get().map(Region::name).orElse(null));
        }
    }
}
