package io.foreshard.flink.topics;

import io.foreshard.core.TimeScale;
import io.foreshard.flink.wire.Incoming;
import java.time.Clock;
import java.time.Duration;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.eventtime.BoundedOutOfOrdernessWatermarks;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;

/** How the records of one Kafka partition move event time. */
final class WatermarkStrategies {

    /** The time of a record without one; it moves nothing. */
    private static final long NO_TIME = Long.MIN_VALUE;

    private WatermarkStrategies() {}

    /**
     * Follows the records, between two batches of the source. A partition that is silent for the timeout of clock time no longer holds the others
     * back; after a start, and until the records are as young as the clock, only after {@value PartitionIdleness#TIMEOUTS_DURING_BACKLOG} times as long: it may hold
     * unread ones. So when old records come after a silence, all partitions of the instance are waited for again.
     *
     * <p>While all partitions of an instance are silent, event time follows the clock, so that windows end although nothing comes. It trails by a
     * bound: what was written during a shorter outage of a source is not late when it arrives. Before the first record it stands still, so that old logs
     * can be sent to a job that has been waiting for them.
     *
     * @param clock compared with the records, by the time scale, to see whether they are old
     * @param trail event time behind the clock in silence
     */
    static <T extends SpecificRecord> WatermarkStrategy<Incoming<T>> following(
            RecordSource.Timing<T> timing, Duration idleTimeout, TimeScale timeScale, Clock clock, Duration trail) {
        RecordTime<T> time = timing.time();
        Duration behind = timing.disorder().plus(timeScale.toEventDuration(idleTimeout.multipliedBy(2)));
        Backlog backlog = new Backlog(timeScale, clock, behind, idleTimeout);
        return WatermarkStrategy.<Incoming<T>>forGenerator(context -> {
                    backlog.measuredBy(context.getInputActivityClock());
                    return new Following<>(
                            timing.disorder(), backlog, new PartitionIdleness(backlog, idleTimeout), trail);
                })
                .withTimestampAssigner((incoming, kafkaTimestamp) -> {
                    T value = incoming.received().valueOrNull();
                    return value == null ? NO_TIME : time.of(value);
                });
    }

    /** Always idle: these records neither move event time nor hold it back. */
    static <T extends SpecificRecord> WatermarkStrategy<Incoming<T>> none() {
        return WatermarkStrategy.<Incoming<T>>forGenerator(context -> new Silent<>())
                .withTimestampAssigner((incoming, kafkaTimestamp) -> NO_TIME);
    }

    private static final class Following<T> implements WatermarkGenerator<T> {

        private final BoundedOutOfOrdernessWatermarks<T> bounded;
        private final Backlog backlog;
        private final PartitionIdleness idleness;
        private final long trailMillis;
        private long step = -1;

        Following(Duration disorder, Backlog backlog, PartitionIdleness idleness, Duration trail) {
            this.bounded = new BoundedOutOfOrdernessWatermarks<>(disorder);
            this.backlog = backlog;
            this.idleness = idleness;
            this.trailMillis = trail.toMillis();
        }

        @Override
        public void onEvent(T event, long timestamp, WatermarkOutput output) {
            if (timestamp != NO_TIME) {
                idleness.ends(timestamp, output);
                bounded.onEvent(event, timestamp, output);
            }
        }

        /** In silence each watermark comes between two changes of status, so that a silent instance never holds the others back. */
        @Override
        public void onPeriodicEmit(WatermarkOutput output) {
            if (!idleness.lasts(output)) {
                follow(output);
            } else if (backlog.hasBegun() && backlog.isSilent()) {
                output.emitWatermark(new Watermark(backlog.eventTimeByClock() - trailMillis));
                output.markIdle();
            }
        }

        /** Old records move event time once per second only: so an item's windows that end together are looked at together. */
        private void follow(WatermarkOutput output) {
            long second = backlog.second();
            if (backlog.isCurrent() || second != step) {
                step = second;
                bounded.onPeriodicEmit(output);
            }
        }
    }

    /** A watermark at the end of time would do too, but would end time when the other inputs are idle. */
    private static final class Silent<T> implements WatermarkGenerator<T> {

        @Override
        public void onEvent(T event, long timestamp, WatermarkOutput output) {
            output.markIdle();
        }

        @Override
        public void onPeriodicEmit(WatermarkOutput output) {
            output.markIdle();
        }
    }
}
