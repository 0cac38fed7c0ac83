package io.foreshard.schemas.upgrade;

import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.kafka.common.header.Headers;

/** Completes the scores that releases up to 0.6 have written. */
final class StoredScores {
    /** Base64 of big-endian 32-bit floats: for each forecast in turn, as many as it has {@code windowMeans}. */
    private static final String ALIGNED_MEANS = "foreshard-aligned-means";

    /** It was only written with {@code analyzer.jsonTopics}. */
    private static final String REASON = "foreshard-score-reason";

    private static final String ASSUMED_HOME_PREFIX = "first-used-in-";

    private StoredScores() {}

    static void fill(MobilityScore score, Schema written, Headers headers) {
        if (written.getField("homeAssumed") != null) {
            return;
        }
        score.put("homeAssumed", score.getHomePartition().startsWith(ASSUMED_HOME_PREFIX));
        HeaderTexts.find(headers, REASON).ifPresent(reason -> score.put("reason", reason));
        HeaderTexts.find(headers, ALIGNED_MEANS).ifPresent(text -> distribute(means(text), score.getForecasts()));
    }

    private static void distribute(List<Float> means, List<RegionForecast> forecasts) {
        int windows = forecasts.stream()
                .mapToInt(forecast -> forecast.getWindowMeans().size())
                .sum();
        if (windows != means.size()) {
            return;
        }
        int from = 0;
        for (RegionForecast forecast : forecasts) {
            int until = from + forecast.getWindowMeans().size();
            forecast.put("alignedMeans", List.copyOf(means.subList(from, until)));
            from = until;
        }
    }

    /** Returns none if the text holds anything but finite numbers from 0 on. */
    private static List<Float> means(String text) {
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
