package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The Kafka header by which a record of {@code customer-reports} states when its job was submitted, in ISO 8601. It separates two jobs of one kind, also in
 * different clusters, where Flink's own ids may be equal. The jobs of release 0.5 and earlier do not write it.
 */
public final class SubmissionHeader {

    public static final String NAME = "foreshard-submitted-at";

    private SubmissionHeader() {}

    /** Returns the time. A header that holds none counts as absent. */
    public static Optional<Instant> read(Headers headers) {
        try {
            return Optional.ofNullable(headers.lastHeader(NAME))
                    .map(Header::value)
                    .map(bytes -> Instant.parse(new String(bytes, UTF_8)));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
