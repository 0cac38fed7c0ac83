package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.window.WindowSize;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.codec.CopyHeader;
import java.util.List;
import org.apache.flink.streaming.api.operators.ProcessOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.OneInputStreamOperatorTestHarness;
import org.apache.flink.util.InstantiationUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessCountingHarnessTest {

    private static final long HOUR = 3_600_000;

    private OneInputStreamOperatorTestHarness<Received<AccessEvent>, CustomerInput> harness;
    private AccessCounting counting;
    private long offset;

    @BeforeEach
    void open() throws Exception {
        counting = InstantiationUtil.clone(new AccessCounting(new WindowSize(HOUR)));
        harness = new OneInputStreamOperatorTestHarness<>(new ProcessOperator<>(counting));
        harness.open();
    }

    @AfterEach
    void close() throws Exception {
        harness.close();
    }

    @Test
    void accessesOfOneRegionAndWindowAreOneSegmentInTheOrderOfTheFirst() throws Exception {
        access("anna", EUROPE, 10, Operation.READ);
        access("ben", EUROPE, 11, Operation.READ);
        access("anna", EUROPE, 30, Operation.WRITE);
        access("anna", EUROPE, 20, Operation.READ);
        access("anna", AMERICA, 40, Operation.READ);
        access("anna", EUROPE, 50, Operation.READ);
        assertEquals(List.of(), harness.extractOutputValues());
        endBatch();
        assertEquals(
                List.of(
                        new CustomerInput.Accesses(
                                "anna",
                                "cart",
                                List.of(
                                        new AccessSegment(EUROPE, 10, 30, 2, 1, 3, 0),
                                        new AccessSegment(AMERICA, 40, 40, 1, 0, 3, 4),
                                        new AccessSegment(EUROPE, 50, 50, 1, 0, 3, 5))),
                        new CustomerInput.Accesses(
                                "ben", "cart", List.of(new AccessSegment(EUROPE, 11, 11, 1, 0, 3, 1)))),
                harness.extractOutputValues());
    }

    @Test
    void anItemThatIsNotUsedAgainLeavesTheMemoryAfterAMinute() throws Exception {
        harness.setProcessingTime(HOUR);
        endBatch();
        access("session", EUROPE, 10, Operation.READ);
        endBatch();
        assertEquals(1, counting.knownItems());

        harness.setProcessingTime(HOUR + 60_000);
        endBatch();

        assertEquals(0, counting.knownItems());
    }

    @Test
    void aSegmentEndsWithItsWindow() throws Exception {
        access("anna", EUROPE, HOUR - 1, Operation.READ);
        access("anna", EUROPE, HOUR, Operation.READ);
        access("anna", EUROPE, 5, Operation.READ);
        endBatch();
        CustomerInput.Accesses anna =
                (CustomerInput.Accesses) harness.extractOutputValues().get(0);
        assertEquals(
                List.of(HOUR - 1, HOUR, 5L),
                anna.segments().stream().map(AccessSegment::lastMillis).toList());
    }

    @Test
    void aBatchStartsWithoutTheAccessesOfTheLastOne() throws Exception {
        access("anna", EUROPE, 10, Operation.WRITE);
        access("anna", AMERICA, 15, Operation.READ);
        endBatch();
        endBatch();
        access("anna", AMERICA, 20, Operation.READ);
        access("anna", EUROPE, 30, Operation.READ);
        endBatch();
        assertEquals(
                List.of(
                        new CustomerInput.Accesses(
                                "anna",
                                "cart",
                                List.of(
                                        new AccessSegment(EUROPE, 10, 10, 0, 1, 3, 0),
                                        new AccessSegment(AMERICA, 15, 15, 1, 0, 3, 1))),
                        new CustomerInput.Accesses(
                                "anna",
                                "cart",
                                List.of(
                                        new AccessSegment(AMERICA, 20, 20, 1, 0, 3, 2),
                                        new AccessSegment(EUROPE, 30, 30, 1, 0, 3, 3)))),
                harness.extractOutputValues());
    }

    @Test
    void ticksComeOncePerSecondWhetherThereAreAccessesOrNot() throws Exception {
        for (long millis = 0; millis < 5000; millis += 100) {
            harness.setProcessingTime(millis);
            endBatch();
        }
        assertEquals(5, harness.getSideOutput(AccessCounting.TICKS).size());
    }

    @Test
    void theLatenciesOfRequestsToTheHomeAreSummedAndThoseOfCachesAreNot() throws Exception {
        for (ServedBy tier : List.of(ServedBy.REMOTE_HOME, ServedBy.LOCAL_CACHE, ServedBy.UNKNOWN)) {
            AccessEvent event = new AccessEvent("anna", "cart", 10L, EUROPE, Operation.READ, 0L, 400L, tier);
            harness.processElement(
                    new StreamRecord<>(new Received<>(new RecordPosition("access-logs", 3, offset++, 0), null, event)));
        }
        endBatch();
        assertEquals(
                List.of(new CustomerInput.Accesses(
                        "anna",
                        "cart",
                        List.of(new AccessSegment(
                                EUROPE,
                                10,
                                10,
                                3,
                                0,
                                3,
                                0,
                                new AccessSegment.Answers(2, 800, new AnswerCounts(1, 0, 0, 1, 0)))))),
                harness.extractOutputValues());
    }

    @Test
    void theLatestAccessOfABatchSaysHowLongTheItemLives() throws Exception {
        for (long[] timeAndLife : new long[][] {{10, 5000}, {12, 0}, {11, 4999}}) {
            AccessEvent event =
                    new AccessEvent("anna", "lock", timeAndLife[0], EUROPE, Operation.WRITE, 0L, null, null);
            harness.processElement(new StreamRecord<>(new Received<>(
                    new RecordPosition("access-logs", 3, offset++, 0), null, event, timeAndLife[1], CopyHeader.NONE)));
        }
        endBatch();
        assertEquals(0, ((CustomerInput.Accesses) harness.extractOutputValues().get(0)).timeToLiveMillis());
    }

    private void endBatch() throws Exception {
        harness.processElement(new StreamRecord<>(Received.endOfBatch()));
    }

    private void access(String customer, String region, long time, Operation operation) throws Exception {
        AccessEvent event = AccessEvent.newBuilder()
                .setCustomerId(customer)
                .setItemId("cart")
                .setRegion(region)
                .setTimestamp(time)
                .setOperation(operation)
                .build();
        harness.processElement(
                new StreamRecord<>(new Received<>(new RecordPosition("access-logs", 3, offset++, 0), null, event)));
    }
}
