package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The Kafka header in which a record of {@code mobility-scores} gives its forecasts for the windows in which accesses are counted, by default the full hours.
 * The record's own {@code windowMeans} begin at its {@code windowEnd}, so each of them mixes two such windows.
 *
 * <p>The text is Base64 of big-endian 32-bit floats. For each of the record's forecasts in turn, there are as many as it has {@code windowMeans}, and the first
 * is that of the window which holds {@code windowEnd}. The header is optional, and the analyzers of earlier releases do not write it.
 */
public final class AlignedMeansHeader {

    public static final String NAME = "foreshard-aligned-means";

    /** This is enough for 6,000 means, and fits into {@link java.io.DataOutput#writeUTF} whatever the bytes are. */
    private static final int MAX_LENGTH = 32_000;

    private AlignedMeansHeader() {}

    /** Returns the header's text, or nothing if there are no means or too many. */
    public static Optional<String> format(List<Float> means) {
        if (means.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.allocate(means.size() * Float.BYTES);
        means.forEach(bytes::putFloat);
        return Optional.of(Base64.getEncoder().encodeToString(bytes.array()))
                .filter(text -> text.length() <= MAX_LENGTH);
    }

    /** Returns the header's text. One that is too long counts as absent. */
    public static Optional<String> read(Headers headers) {
        Header header = headers.lastHeader(NAME);
        return header == null || header.value() == null || header.value().length > MAX_LENGTH
                ? Optional.empty()
                : Optional.of(new String(header.value(), ISO_8859_1));
    }

    /** Returns the means, or none if the text holds anything but finite numbers from 0 on. The record is complete without them. */
    public static List<Float> parse(String text) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException notBase64) {
            return List.of();
        }
        List<Float> means = new ArrayList<>();
        while (bytes.remaining() >= Float.BYTES) {
            means.add(bytes.getFloat());
        }
        boolean usable = !bytes.hasRemaining() && means.stream().allMatch(mean -> mean >= 0 && Float.isFinite(mean));
        return usable ? means : List.of();
    }
}
