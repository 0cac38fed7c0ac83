package io.foreshard.operations.demand;

import com.google.common.collect.Comparators;
import io.foreshard.core.TimeScale;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.TopicView;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.codec.AnomalyFigures;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * An anomaly with what its Kafka record adds.
 *
 * @param evidence the event time that its figures cover; absent if the record does not say it
 * @param update the one whose figures it has; absent if they are those of the first report
 */
record PublishedAnomaly(
        AccessAnomaly anomaly,
        Instant published,
        @Nullable Duration evidence,
        @Nullable AnomalyUpdate update) {

    /** Returns this first report with the figures of its update. */
    PublishedAnomaly updatedBy(AnomalyUpdate latest) {
        Duration longer = evidence == null ? null : evidence.plusMillis(latest.getUntil() - anomaly.getTimestamp());
        return new PublishedAnomaly(AnomalyFigures.updated(anomaly, latest), published, longer, latest);
    }

    double excess() {
        return AnomalyFigures.excessOf(anomaly);
    }

    String itemKey() {
        return anomaly.getCustomerId() + ":" + anomaly.getItemId();
    }

    Instant eventTime() {
        return Instant.ofEpochMilli(anomaly.getTimestamp());
    }

    /** An erasure from this time on covers the anomaly. */
    Instant origin(TimeScale scale) {
        return Comparators.min(scale.toClockTime(eventTime()), published);
    }

    AnomalyList.Entry describe(TimeScale scale) {
        Instant until = update == null ? eventTime() : Instant.ofEpochMilli(update.getUntil());
        return new AnomalyList.Entry(
                anomaly.getId(),
                scale.toClockTime(eventTime()),
                anomaly.getCustomerId(),
                anomaly.getItemId(),
                anomaly.getRegion(),
                anomaly.getKind().name(),
                evidence == null ? null : scale.toClockTime(until.minus(evidence)),
                scale.toClockTime(until),
                anomaly.getObserved(),
                anomaly.getExpected(),
                anomaly.getLower(),
                anomaly.getUpper(),
                excess(),
                update == null ? null : update.getEnded(),
                anomaly.getSeverity(),
                anomaly.getPartOf(),
                text());
    }

    private String text() {
        String period = evidence == null || evidence.toSeconds() < 1 ? "" : " in " + Words.duration(evidence);
        String observed = Words.count(Math.round(anomaly.getObserved()), "access")
                + period
                + (update == null || update.getEnded() ? "" : " so far");
        String interval =
                Words.number(Math.round(anomaly.getLower())) + " to " + Words.number(Math.round(anomaly.getUpper()));
        return "It had " + phrase(anomaly.getKind(), anomaly.getRegion()) + ": " + observed + ", where "
                + mean(anomaly.getExpected()) + " (" + interval + ") were expected."
                + (anomaly.getPartOf() == null ? "" : " This is part of an alarm of the region.");
    }

    /** A mean far below 1 must not look like 0. */
    static String mean(double value) {
        return value < 1 ? Words.significant(value) : Words.decimal(value);
    }

    /** Returns what an item with such an anomaly has had, such as "a spike from eu-west". */
    static String phrase(AnomalyKind kind, String region) {
        return switch (kind) {
            case SPIKE -> "a spike from " + region;
            case DROP -> "a drop from " + region;
            case NEW_REGION -> "a first access from " + region;
            case REGION_SHIFT -> "a shift to " + region;
            case UNKNOWN -> "an anomaly in " + region;
        };
    }

    /** Keeps the first record of each id. */
    record FirstPerId() implements TopicView.Reduction<AccessAnomaly, PublishedAnomaly> {

        @Override
        public Optional<PublishedAnomaly> valueOf(AccessAnomaly anomaly, ConsumerRecord<byte[], byte[]> record) {
            Long start = anomaly.getEvidenceSince();
            Duration evidence = start != null && start <= anomaly.getTimestamp()
                    ? Duration.ofMillis(anomaly.getTimestamp() - start)
                    : null;
            return Optional.of(new PublishedAnomaly(anomaly, Instant.ofEpochMilli(record.timestamp()), evidence, null));
        }

        @Override
        public String keyOf(PublishedAnomaly value) {
            return value.anomaly.getId();
        }

        @Override
        public boolean replaces(PublishedAnomaly added, PublishedAnomaly known) {
            return false;
        }
    }

    /** Keeps the update of each anomaly that was published last. */
    record LatestUpdatePerId<T>(Function<T, Optional<AnomalyUpdate>> updateIn)
            implements TopicView.Reduction<T, AnomalyUpdate> {
        @Override
        public Optional<AnomalyUpdate> valueOf(T decoded, ConsumerRecord<byte[], byte[]> record) {
            return updateIn.apply(decoded);
        }

        @Override
        public String keyOf(AnomalyUpdate update) {
            return update.getId();
        }

        /** The updates of one anomaly share a Kafka partition, and a job that recovers repeats all of them in order. */
        @Override
        public boolean replaces(AnomalyUpdate added, AnomalyUpdate known) {
            return true;
        }
    }
}
