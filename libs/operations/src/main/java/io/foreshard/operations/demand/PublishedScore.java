package io.foreshard.operations.demand;

import com.google.common.collect.Comparators;
import io.foreshard.core.TimeScale;
import io.foreshard.operations.kafka.TopicView;
import io.foreshard.schemas.MobilityScore;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A score without its forecasts, which take most of its memory. Immutable.
 *
 * @param countedUntil the clock time up to which it has counted the accesses
 * @param endsItem whether it is the last score of an item that has expired or was deleted
 */
record PublishedScore(ScoreRanking.Entry entry, Instant countedUntil, boolean endsItem) {

    String itemKey() {
        return entry.customer() + ":" + entry.item();
    }

    /** An erasure from this time on covers the score. */
    Instant origin() {
        return Comparators.min(countedUntil, entry.time());
    }

    /** Keeps the newest score of each item. */
    record NewestPerItem(TimeScale scale) implements TopicView.Reduction<MobilityScore, PublishedScore> {

        @Override
        public Optional<PublishedScore> valueOf(MobilityScore score, ConsumerRecord<byte[], byte[]> record) {
            ScoreRanking.Entry entry = new ScoreRanking.Entry(
                    Instant.ofEpochMilli(record.timestamp()),
                    score.getCustomerId(),
                    score.getItemId(),
                    score.getScore(),
                    score.getScoreLower(),
                    score.getScoreUpper(),
                    score.getHomeRegion(),
                    score.getBestRegion(),
                    score.getDemandPerHour(),
                    score.getReason());
            boolean endsItem = score.getAccesses() == 0 && score.getForecasts().isEmpty();
            return Optional.of(
                    new PublishedScore(entry, scale.toClockTime(Instant.ofEpochMilli(score.getWindowEnd())), endsItem));
        }

        @Override
        public String keyOf(PublishedScore score) {
            return score.itemKey();
        }

        /** Event time cannot decide: a late log, or the end of an item, gives a newer score an earlier one. */
        @Override
        public boolean replaces(PublishedScore added, PublishedScore known) {
            return !added.entry.time().isBefore(known.entry.time());
        }
    }
}
