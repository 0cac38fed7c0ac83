package io.foreshard.flink.topics;

import io.foreshard.core.TimeScale;
import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.LogCounts;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.RejectionReason;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;
import org.jspecify.annotations.Nullable;

/** Passes good records on; what is broken or too late goes to the dead letters, with its bytes, and is counted by reason. A source with event time is an access log, so its records are also counted by region. */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class AcceptRecords<T extends SpecificRecord> extends ProcessFunction<Incoming<T>, Received<T>> {

    static final OutputTag<DeadLetter> DEAD_LETTERS =
            new OutputTag<>("dead-letters", RecordType.ofRecord(DeadLetter.class));

    private final String rejectedBy;
    private final RecordSource.@Nullable Timing<T> timing;
    private final TimeScale timeScale;
    private transient Map<RejectionReason, Counter> rejected;
    private transient LogTally tally;

    AcceptRecords(String rejectedBy, RecordSource.@Nullable Timing<T> timing, TimeScale timeScale) {
        this.rejectedBy = rejectedBy;
        this.timing = timing;
        this.timeScale = timeScale;
    }

    @Override
    public void open(OpenContext context) {
        rejected = new EnumMap<>(RejectionReason.class);
        tally = new LogTally(timeScale);
    }

    @Override
    public void processElement(Incoming<T> incoming, Context context, Collector<Received<T>> out) {
        if (incoming.isExcluded()) {
            tally.exclude(incoming.regionOrNull());
            return;
        }
        Incoming.Rejection rejection = incoming.rejectionOrNull();
        if (rejection == null) {
            rejection = tooLate(incoming.received(), context.timerService().currentWatermark());
        }
        if (timing != null) {
            tally(incoming, rejection, timing.time(), context);
        }
        if (rejection == null) {
            out.collect(incoming.received());
            return;
        }
        rejected.computeIfAbsent(rejection.reason(), this::counter).inc();
        context.output(
                DEAD_LETTERS, DeadLetters.of(incoming.received(), incoming.bytesOrNull(), rejection, rejectedBy));
    }

    /** Counts a record as accepted or rejected. The counts leave at the end of each batch, and so before any checkpoint. */
    private void tally(
            Incoming<T> incoming, Incoming.@Nullable Rejection rejection, RecordTime<T> time, Context context) {
        T value = incoming.received().valueOrNull();
        if (rejection != null) {
            tally.reject(incoming.regionOrNull(), rejection.reason());
        } else if (value != null) {
            tally.accept(incoming.regionOrNull(), time.of(value));
        } else {
            tally.take(context.timerService().currentProcessingTime())
                    .forEach(counts -> context.output(LogCounts.OUTPUT, counts));
        }
    }

    private Incoming.@Nullable Rejection tooLate(Received<T> received, long watermark) {
        T value = received.valueOrNull();
        if (timing == null || value == null || timing.closing().of(value) - 1 > watermark) {
            return null;
        }
        return new Incoming.Rejection(
                RejectionReason.TOO_LATE,
                "its time " + Instant.ofEpochMilli(timing.time().of(value)) + " is older than " + timing.limit()
                        + "; it could be taken until event time "
                        + Instant.ofEpochMilli(timing.closing().of(value)) + ", and event time is "
                        + Instant.ofEpochMilli(watermark) + " already");
    }

    private Counter counter(RejectionReason reason) {
        MetricGroup metrics = getRuntimeContext().getMetricGroup();
        return metrics.addGroup("reason", reason.name()).counter("rejectedRecords");
    }
}
