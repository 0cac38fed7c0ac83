package io.foreshard.flink.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.flink.Turns;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannerSourcesTest {

    private static final MobilityScore SCORE =
            Turns.score(new ItemId("ann", "cart"), "eu-west-1", 1, Instant.parse("2026-01-05T00:00:00Z"));

    @Test
    void aSoundScorePasses() {
        assertEquals(Decoded.of(SCORE), decode(SCORE));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 2, 1, 1, windowMillis",
        "-1, 2, 1, 1, windowMillis",
        "3600000, NaN, 1, 1, eu-west",
        "3600000, 2, Infinity, 1, eu-west",
        "3600000, 2, -1, 1, eu-west",
        "3600000, 2, 1, NaN, eu-west",
    })
    void aForecastThatCannotBePlannedWithIsRejected(
            long windowMillis, double upper, float windowMean, double weight, String named) {
        MobilityScore score = MobilityScore.newBuilder(SCORE)
                .setWindowMillis(windowMillis)
                .setForecasts(List.of(
                        new RegionForecast("eu-west", 1.0, 0.0, upper, "any", List.of(windowMean), weight, List.of())))
                .build();
        Decoded.Rejected<?> rejected = assertInstanceOf(Decoded.Rejected.class, decode(score));
        assertTrue(rejected.detail().contains(named), rejected.detail());
    }

    @Test
    void alignedMeansThatCannotBePlannedWithAreRejected() {
        for (List<Float> means : List.of(List.of(-1f), List.of(Float.NaN), List.of(1f, 1f))) {
            MobilityScore score = MobilityScore.newBuilder(SCORE)
                    .setForecasts(List.of(new RegionForecast("eu-west", 1.0, 0.0, 2.0, "any", List.of(1f), 1.0, means)))
                    .build();

            Decoded.Rejected<?> rejected = assertInstanceOf(Decoded.Rejected.class, decode(score));
            assertTrue(rejected.detail().contains("alignedMeans"), rejected.detail());
        }
    }

    private static Decoded<MobilityScore> decode(MobilityScore score) {
        byte[] bytes = RecordCodec.of(MobilityScore.class).encode(score);
        List<Decoded<MobilityScore>> decoded = new ArrayList<>();
        PlannerSources.scores()
                .decoding()
                .open(fingerprint -> Optional.empty())
                .decode("mobility-scores", bytes, new RecordHeaders(), (result, region) -> decoded.add(result));
        return decoded.get(0);
    }
}
