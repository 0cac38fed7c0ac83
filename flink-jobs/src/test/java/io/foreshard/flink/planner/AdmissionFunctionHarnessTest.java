package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.streaming.api.operators.co.KeyedCoProcessOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.KeyedTwoInputStreamOperatorTestHarness;
import org.junit.jupiter.api.Test;

class AdmissionFunctionHarnessTest {

    static final Map<String, Object> TWO_CREDITS = Map.of("planner.creditsPerPartition", 2);

    static final class Harness implements AutoCloseable {

        private final KeyedTwoInputStreamOperatorTestHarness<
                        Integer, MigrationRequest, MigrationEvent, MigrationRequest>
                harness;

        Harness(Map<String, Object> settings) throws Exception {
            PlannerSettings given = PlannerSettings.of(TestConfiguration.with(settings));
            harness = new KeyedTwoInputStreamOperatorTestHarness<>(
                    new KeyedCoProcessOperator<>(new AdmissionFunction(given)), request -> 0, event -> 0, Types.INT);
            harness.setup(RecordType.ofRecord(MigrationRequest.class).createSerializer(new SerializerConfigImpl()));
        }

        Harness open() throws Exception {
            harness.open();
            return clock(MIDNIGHT);
        }

        Harness restored(OperatorSubtaskState state) throws Exception {
            harness.initializeState(state);
            return open();
        }

        OperatorSubtaskState snapshot() throws Exception {
            return harness.snapshot(1, 1);
        }

        Harness clock(Instant time) throws Exception {
            harness.setProcessingTime(time.toEpochMilli());
            return this;
        }

        Harness offer(MigrationRequest... requests) throws Exception {
            for (MigrationRequest request : requests) {
                harness.processElement1(new StreamRecord<>(request));
            }
            return this;
        }

        Harness hear(MigrationRequest request, MigrationState state) throws Exception {
            harness.processElement2(new StreamRecord<>(TestCustomers.event(request, state, 9, MIDNIGHT)));
            return this;
        }

        List<String> admitted() {
            return harness.extractOutputValues().stream()
                    .map(MigrationRequest::getId)
                    .toList();
        }

        List<String> refused() {
            Queue<StreamRecord<MigrationEvent>> events = harness.getSideOutput(PlannerGraph.REFUSALS);
            return events == null
                    ? List.of()
                    : events.stream()
                            .map(StreamRecord::getValue)
                            .map(event -> event.getMigrationId() + " " + event.getState() + " " + event.getCause())
                            .toList();
        }

        @Override
        public void close() {
            try {
                harness.close();
            } catch (Exception e) {
                throw new IllegalStateException("the operator did not close", e);
            }
        }
    }

    static MigrationRequest request(String id, double benefit) {
        return MigrationRequest.newBuilder()
                .setId(id)
                .setCustomerId("c")
                .setItemId(id)
                .setSourcePartition("eu-west-1")
                .setTargetPartition("us-east-1")
                .setExpectedEpoch(1)
                .setBenefitMillis(benefit)
                .setVerdict(Verdict.CONFIDENT)
                .setCreatedAt(MIDNIGHT.toEpochMilli())
                .setDeadline(MIDNIGHT.plus(Duration.ofHours(3)).toEpochMilli())
                .build();
    }

    private static Instant second(int second) {
        return MIDNIGHT.plusSeconds(second);
    }

    @Test
    void the_most_worthy_of_an_interval_go_first_and_the_others_when_credits_come_back() throws Exception {
        try (Harness harness = new Harness(TWO_CREDITS).open()) {
            MigrationRequest best = request("best", 9);
            harness.offer(request("least", 1), request("good", 5), best).clock(second(1));
            assertEquals(List.of("best", "good"), harness.admitted());
            harness.clock(second(2));
            assertEquals(2, harness.admitted().size());
            harness.hear(best, MigrationState.COPYING).clock(second(3));
            assertEquals(2, harness.admitted().size());
            harness.hear(best, MigrationState.COMMITTED).clock(second(4));
            assertEquals(List.of("best", "good", "least"), harness.admitted());
            assertEquals(0, harness.harness.numProcessingTimeTimers());
        }
    }

    @Test
    void a_request_that_comes_again_waits_once_and_with_its_later_benefit() throws Exception {
        try (Harness harness = new Harness(TWO_CREDITS).open()) {
            harness.offer(request("again", 9), request("good", 5), request("fair", 3), request("again", 1))
                    .clock(second(1));
            assertEquals(List.of("good", "fair"), harness.admitted());
        }
    }

    @Test
    void a_shadow_that_waits_for_its_first_access_holds_no_credit() throws Exception {
        try (Harness harness = new Harness(TWO_CREDITS).open()) {
            MigrationRequest shadowed = request("shadowed", 9);
            harness.offer(shadowed, request("copying", 8), request("waiting", 7))
                    .clock(second(1));
            harness.hear(shadowed, MigrationState.CATCHING_UP).clock(second(2));
            assertEquals(List.of("shadowed", "copying"), harness.admitted());

            harness.hear(shadowed, MigrationState.SHADOWING).clock(second(3));
            assertEquals(List.of("shadowed", "copying", "waiting"), harness.admitted());

            harness.offer(request("next", 6))
                    .hear(shadowed, MigrationState.COMMITTED)
                    .clock(second(4));
            assertEquals(3, harness.admitted().size(), "its credit comes back only once");
        }
    }

    @Test
    void what_expires_is_refused_with_an_event() throws Exception {
        try (Harness harness = new Harness(TWO_CREDITS).open()) {
            harness.offer(request("a", 9), request("b", 8)).clock(second(1));
            harness.offer(request("d", 2), request("e", 3));
            harness.clock(MIDNIGHT.plus(Duration.ofHours(3)).plusSeconds(2));
            assertEquals(List.of("e REFUSED EXPIRED", "d REFUSED EXPIRED"), harness.refused());
            assertEquals(0, harness.harness.numProcessingTimeTimers());
        }
    }

    @Test
    void the_lowest_benefit_is_refused_when_too_many_wait() throws Exception {
        AdmissionQueue queue = new AdmissionQueue(PlannerSettings.of(TestConfiguration.with(TWO_CREDITS)));
        for (int i = 0; i < AdmissionQueue.MAX_WAITING + 2; i++) {
            queue.offer(request("r" + i, 5), MIDNIGHT);
        }
        queue.offer(request("low", 1), MIDNIGHT);
        AdmissionQueue.Outcome outcome = queue.admit(MIDNIGHT);
        assertEquals(2, outcome.admitted().size());
        assertEquals(
                List.of("low QUEUE_FULL"),
                outcome.refused().stream()
                        .map(event -> event.getMigrationId() + " " + event.getCause())
                        .toList());
        assertEquals(AdmissionQueue.MAX_WAITING, queue.waiting().size());
    }

    /**
     * The queue is full when a whole region's items are to move. Whatever ranks requests has to read their benefits, so the test counts those readings: a
     * search in a balanced tree takes a few dozen, and a walk through the queue 50,000.
     */
    @Test
    void a_request_costs_no_walk_through_the_queue_when_that_is_full() throws Exception {
        AdmissionQueue queue = new AdmissionQueue(PlannerSettings.of(TestConfiguration.with(TWO_CREDITS)));
        AtomicLong readings = new AtomicLong();
        int requests = 3 * AdmissionQueue.MAX_WAITING;
        // A red-black tree is at most twice as deep as a perfect one, and a comparison reads two benefits.
        int maxReadings = 2 * 2 * (Integer.SIZE - Integer.numberOfLeadingZeros(requests));
        for (int i = 0; i < requests; i++) {
            readings.set(0);
            queue.offer(new CountedRequest(request("r" + i, i), readings), MIDNIGHT);
            assertTrue(readings.get() <= maxReadings, () -> "one request took " + readings + " readings");
        }
        assertTrue(readings.get() > 0, "the readings are not counted");
        assertEquals(
                2 * AdmissionQueue.MAX_WAITING - 2,
                queue.admit(MIDNIGHT).refused().size());
    }

    /** A copy of a request that counts how often its benefit is read. */
    @SuppressWarnings("serial") // It is never serialized.
    private static final class CountedRequest extends MigrationRequest {

        private final AtomicLong readings;

        CountedRequest(MigrationRequest original, AtomicLong readings) {
            this.readings = readings;
            original.getSchema().getFields().forEach(field -> put(field.pos(), original.get(field.pos())));
        }

        @Override
        public double getBenefitMillis() {
            readings.incrementAndGet();
            return super.getBenefitMillis();
        }
    }

    /** Two moves share a partition only if both have a credit there. */
    @Test
    void each_partition_takes_part_in_a_limited_number_of_migrations() {
        Credits credits = new Credits(2);
        Instant expiry = second(60);
        assertTrue(credits.take("a", "eu", "us", expiry));
        assertTrue(credits.take("a", "eu", "us", expiry));
        assertTrue(credits.take("b", "ap", "eu", expiry));
        assertFalse(credits.take("c", "eu", "ap", expiry));
        assertTrue(credits.take("d", "ap", "us", expiry));
        credits.giveBack("b");
        credits.giveBack("b");
        assertTrue(credits.take("c", "eu", "ap", second(90)));
        credits.expire(second(60));
        assertTrue(credits.take("e", "eu", "us", expiry));
        assertFalse(credits.take("f", "eu", "us", expiry));
    }

    @Test
    void credits_and_waiting_requests_survive_a_restart() throws Exception {
        MigrationRequest out = request("out", 9);
        try (Harness before = new Harness(TWO_CREDITS).open()) {
            before.offer(out, request("out too", 8)).clock(second(1));
            before.offer(request("waiting", 5));
            OperatorSubtaskState state = before.snapshot();
            try (Harness after = new Harness(TWO_CREDITS).restored(state)) {
                after.clock(second(5));
                assertEquals(List.of(), after.admitted());
                after.hear(out, MigrationState.ABORTED).clock(second(6));
                assertEquals(List.of("waiting"), after.admitted());
            }
        }
    }

    /** An operator may take a partition out of the configuration while requests wait: the job has to start again all the same. */
    @Test
    void what_can_no_longer_be_carried_out_is_refused_and_stops_nothing() throws Exception {
        MigrationRequest strange = MigrationRequest.newBuilder(request("strange", 5))
                .setTargetPartition("gone-1")
                .build();
        try (Harness harness = new Harness(TWO_CREDITS).open()) {
            harness.offer(strange, request("good", 5)).clock(second(1));
            assertEquals(List.of("strange REFUSED UNKNOWN_PARTITION"), harness.refused());
            assertEquals(List.of("good"), harness.admitted());
        }
        PlannerSettings settings = PlannerSettings.of(TestConfiguration.with(TWO_CREDITS));
        AdmissionQueue queue = new AdmissionQueue(settings);
        queue.restore(List.of(), List.of(strange));
        assertEquals(1, queue.waiting().size());
        assertEquals("UNKNOWN_PARTITION", queue.admit(MIDNIGHT).refused().get(0).getCause());
        assertEquals(0, queue.waiting().size());
    }

    private static MigrationRequest onProbation(String id, double benefit) {
        return MigrationRequest.newBuilder(request(id, benefit))
                .setVerdict(Verdict.PROBATION)
                .build();
    }

    @Test
    void probations_wait_behind_confident_moves_and_give_their_place_to_their_confirmation() throws Exception {
        try (Harness harness = new Harness(TWO_CREDITS).open()) {
            MigrationRequest sure = request("sure", 2);
            harness.offer(onProbation("a", 9), onProbation("b", 8), sure, request("fair", 1))
                    .clock(second(1));
            assertEquals(List.of("sure", "fair"), harness.admitted());
            MigrationRequest confirmation = MigrationRequest.newBuilder(request("confirmation", 1))
                    .setConfirms("a")
                    .build();
            harness.offer(confirmation).hear(sure, MigrationState.COMMITTED).clock(second(2));
            harness.hear(confirmation, MigrationState.REFUSED).clock(second(3));
            assertEquals(List.of("sure", "fair", "confirmation", "b"), harness.admitted());
            assertEquals(List.of("a REFUSED CONFIRMED_EARLY"), harness.refused());
        }
    }
}
