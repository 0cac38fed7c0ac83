package io.foreshard.flink.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.TimeScale;
import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.LogCounts;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.ReceivedCodec;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.RejectionReason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.streaming.api.operators.ProcessOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.OneInputStreamOperatorTestHarness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What passes a source, and what becomes a dead letter with its bytes. */
class AcceptRecordsHarnessTest {

    private static final long HOUR = 3_600_000;
    private static final byte[] BYTES = "as it came".getBytes(UTF_8);
    private static final RecordPosition ORIGIN = new RecordPosition("access-logs", 3, 42, 7);

    private OneInputStreamOperatorTestHarness<Incoming<AccessEvent>, Received<AccessEvent>> harness;

    @BeforeEach
    void open() throws Exception {
        RecordTime<AccessEvent> windowEnd = event -> (event.getTimestamp() / HOUR + 1) * HOUR;
        harness = new OneInputStreamOperatorTestHarness<>(new ProcessOperator<>(new AcceptRecords<>(
                "analyzer",
                new RecordSource.Timing<>(AccessEvent::getTimestamp, Duration.ZERO, windowEnd, "the limit"),
                TimeScale.REAL)));
        harness.setup(ReceivedCodec.typeOf(AccessEvent.class).createSerializer(new SerializerConfigImpl()));
        harness.open();
    }

    @AfterEach
    void close() throws Exception {
        harness.close();
    }

    @Test
    void anAccessIsTakenUntilItsWindowHasEndedAndThenTooLate() throws Exception {
        harness.processWatermark(HOUR - 2);
        process(HOUR - 1);
        harness.processWatermark(HOUR - 1);
        process(HOUR - 1);
        process(HOUR);

        assertEquals(
                List.of(HOUR - 1, HOUR),
                harness.extractOutputValues().stream()
                        .map(received -> received.value().getTimestamp())
                        .toList());
        DeadLetter letter = letters().get(0);
        assertEquals(1, letters().size());
        assertEquals("TOO_LATE", letter.getReason());
        assertTrue(
                letter.getDetail().startsWith("its time 1970-01-01T00:59:59.999Z is older than the limit;"),
                letter::getDetail);
        assertEquals(ByteBuffer.wrap(BYTES), letter.getValue());
        assertEquals(List.of(3, 42L), List.of(letter.getPartition(), letter.getOffset()));
        assertEquals("analyzer", letter.getRejectedBy());
    }

    @Test
    void whatWasRejectedKeepsItsReasonAndAHugeOneIsCut() throws Exception {
        byte[] huge = new byte[2 * DeadLetters.MAX_VALUE_BYTES];
        Received<AccessEvent> nothing = new Received<>(ORIGIN, BYTES, null);
        harness.processElement(new StreamRecord<>(
                new Incoming<>(nothing, huge, new Incoming.Rejection(RejectionReason.OVERSIZE, "too big"), null)));
        harness.processElement(new StreamRecord<>(
                new Incoming<>(nothing, null, new Incoming.Rejection(RejectionReason.EMPTY, "no value"), null)));

        assertEquals(List.of(), harness.extractOutputValues());
        assertEquals(
                List.of("OVERSIZE", "EMPTY"),
                letters().stream().map(DeadLetter::getReason).toList());
        assertEquals(DeadLetters.MAX_VALUE_BYTES, letters().get(0).getValue().remaining());
        assertEquals(
                "too big; only the first 786432 bytes are kept",
                letters().get(0).getDetail());
        assertEquals(ByteBuffer.wrap(BYTES), letters().get(0).getKey());
    }

    @Test
    void eachBatchIsCountedByRegionWhenItEnds() throws Exception {
        harness.processWatermark(HOUR);
        harness.setProcessingTime(2 * HOUR);
        process(2 * HOUR - 1_000);
        process(2 * HOUR - 5_000);
        process(0);
        harness.processElement(new StreamRecord<>(new Incoming<>(
                new Received<>(ORIGIN, null, null),
                null,
                new Incoming.Rejection(RejectionReason.EMPTY, "no value"),
                null)));
        harness.processElement(new StreamRecord<>(Incoming.endOfBatch()));
        harness.processElement(new StreamRecord<>(Incoming.endOfBatch()));

        var accepted = new LogCounts.Accepted(2, 2 * HOUR - 1_000, 2 * HOUR, 6_000);
        assertEquals(
                List.of(
                        new LogCounts(null, 2 * HOUR, null, Map.of("EMPTY", 1L)),
                        new LogCounts("eu-west", 2 * HOUR, accepted, Map.of("TOO_LATE", 1L))),
                harness.getSideOutput(LogCounts.OUTPUT).stream()
                        .map(StreamRecord::getValue)
                        .sorted(Comparator.comparing(counts -> counts.regionOrNull() != null))
                        .toList());
    }

    @Test
    void anExcludedRecordIsOnlyCounted() throws Exception {
        harness.setProcessingTime(HOUR);
        harness.processElement(new StreamRecord<>(Incoming.excluded(ORIGIN, "eu-west")));
        assertEquals(List.of(), harness.extractOutputValues());
        harness.processElement(new StreamRecord<>(Incoming.endOfBatch()));

        assertEquals(List.of(), letters());
        assertEquals(
                new LogCounts("eu-west", HOUR, null, Map.of("EXCLUDED", 1L)),
                harness.getSideOutput(LogCounts.OUTPUT).element().getValue());
    }

    @Test
    void aCompressedReplayIsCountedInClockTime() {
        LogTally tally = new LogTally(new TimeScale(Instant.EPOCH, Instant.EPOCH, 60));
        tally.accept("eu-west", HOUR);

        assertEquals(
                new LogCounts.Accepted(1, 60_000, 62_000, 2_000),
                tally.take(62_000).get(0).acceptedOrNull());
    }

    private void process(long timestamp) throws Exception {
        AccessEvent event = AccessEvent.newBuilder()
                .setCustomerId("anna")
                .setItemId("cart")
                .setRegion("eu-west")
                .setTimestamp(timestamp)
                .build();
        harness.processElement(
                new StreamRecord<>(new Incoming<>(new Received<>(ORIGIN, null, event), BYTES, null, "eu-west")));
    }

    private List<DeadLetter> letters() {
        var output = harness.getSideOutput(AcceptRecords.DEAD_LETTERS);
        return output == null
                ? List.of()
                : output.stream().map(StreamRecord::getValue).toList();
    }
}
