package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.Turns;
import io.foreshard.schemas.AccessForecast;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.ShardMapChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.junit.jupiter.api.Test;

class PlacementFunctionHarnessTest {

    private static final Map<String, Object> DEFAULTS = Map.of();
    private static final ItemId DOC = new ItemId(TestCustomers.treated("team"), "doc");
    private static final Instant BEGIN = MIDNIGHT.minus(Duration.ofDays(12));

    private static PlacementHarness taught(Map<String, Object> settings, ItemId... items) throws Exception {
        return PlacementHarness.open(settings).turns(List.of(items), "eu-west-1", 3, BEGIN, MIDNIGHT);
    }

    private static Instant hour(int hour) {
        return MIDNIGHT.plus(Duration.ofHours(hour));
    }

    private static List<MigrationRequest> since(PlacementHarness harness, Instant time) {
        return harness.requests().stream()
                .filter(request -> request.getCreatedAt() >= time.toEpochMilli())
                .toList();
    }

    @Test
    void a_request_ahead_of_demand_says_whence_whither_and_why() throws Exception {
        try (PlacementHarness harness = taught(DEFAULTS, DOC)) {
            harness.give(PlannerRecord.of(moved(DOC, "eu-west-1", 10)))
                    .turns(List.of(DOC), "eu-west-1", 10, MIDNIGHT, hour(8));
            MigrationRequest request = since(harness, MIDNIGHT).stream()
                    .filter(each -> each.getTargetPartition().equals("us-east-1"))
                    .findFirst()
                    .orElseThrow();
            assertEquals("eu-west-1", request.getSourcePartition());
            assertEquals(10, request.getExpectedEpoch());
            assertTrue(request.getPredictedArrival() > request.getCreatedAt(), request::toString);
            assertTrue(request.getDeadline() > request.getPredictedArrival(), request::toString);
            AccessForecast forecast = request.getForecast();
            assertEquals("us-east", forecast.getRegion());
            assertEquals(24, forecast.getMean(), 1e-3, "three an hour in its turn of eight hours within a day");
            assertTrue(forecast.getLower() < 20 && forecast.getUpper() > 28, forecast::toString);
            assertEquals(0.02, request.getScoreThreshold());
            assertTrue(
                    request.getReason().contains("from a forecast of 24.0 accesses from there")
                            && request.getReason().contains("score 0.667 (threshold"),
                    request::getReason);
        }
    }

    @Test
    void hints_come_before_the_demand_and_carry_what_is_needed() throws Exception {
        ItemId second = new ItemId(DOC.customerId(), "cart");
        try (PlacementHarness harness = taught(DEFAULTS, DOC, second)) {
            // The items may not leave Europe, so the tick before America's turn hints both.
            harness.demand(PlannerRecord.of(PlacementPolicy.newBuilder()
                    .setId("pin")
                    .setPinnedPartition("eu-west-1")
                    .build()));
            harness.reach(hour(0)).reach(hour(8).minusSeconds(1));
            assertTrue(harness.hints().stream().anyMatch(hint -> hint.getItems().equals(List.of("cart", "doc"))));
            assertTrue(harness.hints().stream().allMatch(hint -> hint.getExpectedTime() > hint.getCreatedAt()));
        }
    }

    @Test
    void what_is_restored_decides_the_same() throws Exception {
        try (PlacementHarness through = taught(DEFAULTS, DOC)) {
            through.demand(PlannerRecord.of(confined("us-east", "eu-west")));
            OperatorSubtaskState state = through.snapshot();
            int before = through.requests().size();
            try (PlacementHarness restored = PlacementHarness.restore(DEFAULTS, state)) {
                restored.reach(MIDNIGHT.minus(Duration.ofMillis(1)));
                through.turns(List.of(DOC), "eu-west-1", 3, MIDNIGHT, MIDNIGHT.plus(Duration.ofDays(3)));
                restored.turns(List.of(DOC), "eu-west-1", 3, MIDNIGHT, MIDNIGHT.plus(Duration.ofDays(3)));
                List<MigrationRequest> expected =
                        through.requests().subList(before, through.requests().size());
                assertFalse(expected.isEmpty());
                assertEquals(expected, restored.requests());
                assertTrue(restored.requests().stream()
                        .noneMatch(request -> request.getTargetPartition().equals("ap-south-1")));
            }
        }
    }

    @Test
    void items_that_are_due_together_share_a_timer_beside_their_customers_sweep() throws Exception {
        ItemId second = new ItemId(DOC.customerId(), "cart");
        ItemId other = new ItemId(TestCustomers.treated("another"), "doc");
        try (PlacementHarness harness = taught(DEFAULTS, DOC, second, other)) {
            assertEquals(4, harness.timers());
        }
    }

    @Test
    void an_item_that_leaves_the_map_leaves_neither_state_nor_timer() throws Exception {
        try (PlacementHarness harness = taught(DEFAULTS, DOC)) {
            assertTrue(harness.stateEntries() > 0);
            harness.give(PlannerRecord.of(moved(DOC, null, 11)));
            assertEquals(0, harness.stateEntries());
            assertEquals(0, harness.timers());
        }
    }

    @Test
    void an_item_without_news_is_forgotten_and_leaves_neither_state_nor_timer() throws Exception {
        try (PlacementHarness harness = taught(Map.of("analyzer.stateTimeToLive", "10d"), DOC)) {
            for (int day = 1; day <= 11; day++) {
                harness.reach(MIDNIGHT.plus(Duration.ofDays(day)));
            }
            assertEquals(0, harness.stateEntries());
            assertEquals(0, harness.timers());
        }
    }

    @Test
    void records_of_items_that_nobody_asked_for_leave_no_state() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            harness.reach(MIDNIGHT).give(PlannerRecord.of(moved(DOC, "us-east-1", 5)));
            assertEquals(0, harness.stateEntries());
        }
    }

    @Test
    void a_repeated_record_changes_nothing() throws Exception {
        List<AccessRun> runs = Turns.of(DOC, "eu-west-1", 3, MIDNIGHT.minus(Duration.ofDays(3)), MIDNIGHT);
        try (PlacementHarness once = PlacementHarness.open(DEFAULTS);
                PlacementHarness twice = PlacementHarness.open(DEFAULTS)) {
            for (AccessRun run : runs) {
                Instant time = Instant.ofEpochMilli(run.getLastAccess());
                once.reach(time).give(PlannerRecord.of(run));
                twice.reach(time).give(PlannerRecord.of(run)).give(PlannerRecord.of(run));
            }
            assertEquals(once.requests(), twice.requests());
            assertEquals(once.hints(), twice.hints());
        }
    }

    @Test
    void while_event_time_lags_the_clock_it_learns_and_emits_nothing() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            harness.clock(MIDNIGHT);
            for (AccessRun run : Turns.of(DOC, "eu-west-1", 3, BEGIN, MIDNIGHT)) {
                harness.watermark(Instant.ofEpochMilli(run.getLastAccess()));
                if (run.getLastAccess() < MIDNIGHT.minus(Duration.ofHours(3)).toEpochMilli()) {
                    harness.give(PlannerRecord.of(run));
                }
            }
            assertEquals(
                    List.of(),
                    since(harness, MIDNIGHT.minus(Duration.ofDays(30))).stream()
                            .filter(request -> request.getCreatedAt()
                                    < MIDNIGHT.minus(Duration.ofHours(2)).toEpochMilli())
                            .toList());
            harness.give(PlannerRecord.of(Turns.score(DOC, "eu-west-1", 3, MIDNIGHT)))
                    .reach(hour(8));
            assertFalse(since(harness, MIDNIGHT).isEmpty());
        }
    }

    /** In a backlog, one record reports a whole run. The item could not follow it, which must not discredit the rule that it started with. */
    @Test
    void long_visits_in_old_logs_leave_the_item_its_rule() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            harness.clock(MIDNIGHT);
            for (int day = 1; day <= 6; day++) {
                Instant start = BEGIN.plus(Duration.ofDays(day));
                harness.give(run(day % 2 == 1 ? "us-east" : "eu-west", start, 200));
            }
            harness.give(run("us-east", MIDNIGHT, 1));
            assertEquals(1, harness.requests().size());
            String reason = harness.requests().get(0).getReason();
            assertTrue(reason.contains("the leading rule is to follow the first access"), reason);
        }
    }

    @Test
    void an_old_run_moves_nothing_although_a_score_of_the_present_has_overtaken_it() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            harness.clock(MIDNIGHT).give(PlannerRecord.of(Turns.score(DOC, "eu-west-1", 3, MIDNIGHT)));
            harness.give(run("us-east", BEGIN, 200));
            assertEquals(List.of(), harness.requests());
        }
    }

    /** Returns a run with one access per second, of an item whose home is in Europe. */
    private static PlannerRecord run(String region, Instant start, int length) {
        AccessRun any = Turns.of(DOC, "eu-west-1", 3, BEGIN, MIDNIGHT).get(0);
        return PlannerRecord.of(AccessRun.newBuilder(any)
                .setId("run-" + start)
                .setRegion(region)
                .setStart(start.toEpochMilli())
                .setLastAccess(start.plusSeconds(length - 1L).toEpochMilli())
                .setLength(length)
                .setPrevious(null)
                .build());
    }

    @Test
    void a_request_that_is_never_answered_does_not_block_for_ever() throws Exception {
        try (PlacementHarness harness = taught(DEFAULTS, DOC)) {
            List<MigrationRequest> unanswered = harness.requests();
            assertTrue(unanswered.size() > 5, unanswered::toString);
            assertEquals(
                    unanswered.size(),
                    unanswered.stream().map(MigrationRequest::getId).distinct().count());
        }
    }

    @Test
    void a_refused_request_frees_the_item_before_the_deadline() throws Exception {
        Map<String, Object> patient = Map.of("planner.requestDeadline", "30d");
        try (PlacementHarness answered = taught(patient, DOC);
                PlacementHarness ignored = taught(patient, DOC)) {
            MigrationRequest last = answered.requests().getLast();
            answered.give(PlannerRecord.of(TestCustomers.event(last, MigrationState.REFUSED, 0, MIDNIGHT)));
            ignored.give(PlannerRecord.of(TestCustomers.event(
                    MigrationRequest.newBuilder(last).setId("another").build(), MigrationState.REFUSED, 0, MIDNIGHT)));
            Instant end = MIDNIGHT.plus(Duration.ofDays(1));
            answered.turns(List.of(DOC), "eu-west-1", 3, MIDNIGHT, end);
            ignored.turns(List.of(DOC), "eu-west-1", 3, MIDNIGHT, end);
            assertFalse(since(answered, MIDNIGHT).isEmpty());
            assertTrue(since(ignored, MIDNIGHT).isEmpty());
        }
    }

    @Test
    void a_commit_is_the_new_home_whichever_topic_tells_of_it_first() throws Exception {
        try (PlacementHarness byEvent = taught(DEFAULTS, DOC);
                PlacementHarness byMap = taught(DEFAULTS, DOC)) {
            MigrationRequest any = MigrationRequest.newBuilder(
                            byEvent.requests().get(0))
                    .setTargetPartition("eu-west-1")
                    .build();
            byEvent.give(PlannerRecord.of(TestCustomers.event(any, MigrationState.COMMITTED, 77, MIDNIGHT)));
            byMap.give(PlannerRecord.of(moved(DOC, "eu-west-1", 77)));
            for (PlacementHarness harness : List.of(byEvent, byMap)) {
                harness.reach(hour(8));
                assertEquals(77, since(harness, MIDNIGHT).get(0).getExpectedEpoch());
            }
        }
    }

    @Test
    void policies_hold_until_they_are_withdrawn() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            harness.demand(PlannerRecord.of(excluded(false)));
            harness.turns(List.of(DOC), "eu-west-1", 3, BEGIN, MIDNIGHT);
            assertEquals(List.of(), harness.requests());
            assertEquals(List.of(), harness.hints());
            harness.demand(PlannerRecord.of(excluded(true)));
            harness.turns(List.of(DOC), "eu-west-1", 3, MIDNIGHT, MIDNIGHT.plus(Duration.ofDays(2)));
            assertFalse(harness.requests().isEmpty());
        }
    }

    @Test
    void nothing_moves_into_a_partition_that_drains_is_full_or_unreachable() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            harness.demand(PlannerRecord.of(status("us-east-1", true, true, 0)));
            harness.demand(PlannerRecord.of(status("ap-south-1", false, false, 0)));
            harness.demand(PlannerRecord.of(status("eu-west-1", true, false, 95)));
            harness.turns(List.of(DOC), "eu-west-1", 3, BEGIN, MIDNIGHT);
            assertEquals(List.of(), harness.requests());
        }
    }

    @Test
    void the_control_group_is_left_alone() throws Exception {
        ItemId control = new ItemId(TestCustomers.control("control"), "doc");
        try (PlacementHarness harness = taught(DEFAULTS, control)) {
            assertEquals(List.of(), harness.requests());
            assertEquals(List.of(), harness.hints());
        }
    }

    @Test
    void a_customer_of_a_former_control_group_moves_after_a_restore_with_the_default_share() throws Exception {
        ItemId control = new ItemId(TestCustomers.control("control"), "doc");
        double share = TestConfiguration.with(Map.of()).controlGroup().share();
        assertEquals(0, share);
        try (PlacementHarness before = taught(DEFAULTS, control);
                PlacementHarness after =
                        PlacementHarness.restore(Map.of("controlGroup.share", share), before.snapshot())) {
            after.reach(MIDNIGHT.minus(Duration.ofMillis(1)));
            after.turns(List.of(control), "eu-west-1", 3, MIDNIGHT, MIDNIGHT.plus(Duration.ofDays(3)));
            assertTrue(after.requests().size() > 0);
        }
    }

    @Test
    void the_ledger_says_once_why_an_item_stays() throws Exception {
        try (PlacementHarness harness = taught(DEFAULTS, new ItemId(TestCustomers.control("control"), "doc"))) {
            List<LedgerEntry> reasons = harness.ledger().stream()
                    .filter(entry -> entry.getKind() == LedgerKind.REASON)
                    .toList();
            assertEquals(1, reasons.size(), reasons::toString);
            assertEquals("the customer is in the control group", reasons.get(0).getReason());
            assertEquals("eu-west", reasons.get(0).getPreviousRegion());
            assertEquals("us-east", reasons.get(0).getRegion());
            assertTrue(reasons.get(0).getControl());
        }
    }

    @Test
    void an_item_whose_move_has_copied_a_gigabyte_no_longer_follows_turns_of_24_accesses() throws Exception {
        try (PlacementHarness harness = taught(DEFAULTS, DOC)) {
            MigrationRequest any = MigrationRequest.newBuilder(
                            harness.requests().get(0))
                    .setTargetPartition("eu-west-1")
                    .build();
            MigrationEvent large = MigrationEvent.newBuilder(
                            TestCustomers.event(any, MigrationState.COMMITTED, 77, MIDNIGHT))
                    .setBytes(1L << 30)
                    .build();
            harness.give(PlannerRecord.of(large)).turns(List.of(DOC), "eu-west-1", 77, MIDNIGHT, hour(72));
            assertEquals(List.of(), since(harness, MIDNIGHT));
        }
    }

    @Test
    void advice_is_no_request() throws Exception {
        try (PlacementHarness harness = taught(Map.of("planner.mode", "advise"), DOC)) {
            assertEquals(List.of(), harness.requests());
            assertEquals(List.of(), harness.hints());
            LedgerEntry advice = harness.ledger().stream()
                    .filter(entry -> entry.getKind() == LedgerKind.ADVICE)
                    .findFirst()
                    .orElseThrow();
            assertEquals("us-east", advice.getRegion());
            assertFalse(advice.getReason().isEmpty());
        }
    }

    @Test
    void the_ledger_tells_what_a_move_brought() throws Exception {
        try (PlacementHarness harness = taught(DEFAULTS, DOC)) {
            harness.give(PlannerRecord.of(moved(DOC, "us-east-1", 10)))
                    .turns(List.of(DOC), "us-east-1", 10, MIDNIGHT, hour(30))
                    .give(PlannerRecord.of(moved(DOC, "eu-west-1", 20)));
            List<LedgerEntry> stays = harness.ledger().stream()
                    .filter(entry -> entry.getKind() == LedgerKind.STAY && entry.getEnd() > MIDNIGHT.toEpochMilli())
                    .toList();
            assertTrue(stays.get(0).getMoved(), stays::toString);
            assertEquals(24, stays.get(0).getExpectedAccesses(), 3, "one turn of us-east in its first day");
            assertEquals(
                    24.0, (double) (stays.get(0).getAccesses() - stays.get(0).getRemoteAccesses()), 4.0);
            assertEquals("eu-west", stays.get(0).getPreviousRegion());
            assertTrue(stays.stream().mapToLong(LedgerEntry::getAccesses).sum() > 5, stays::toString);
            assertEquals(MIDNIGHT.toEpochMilli() - 1, stays.get(0).getBegin());
            assertTrue(stays.stream().allMatch(stay -> stay.getLeastMillis() <= stay.getCostMillis()));
            assertEquals(
                    stays.size(),
                    stays.stream().map(LedgerEntry::getId).distinct().count());
        }
    }

    @Test
    void following_the_last_access_is_a_policy_of_its_own() throws Exception {
        try (PlacementHarness follow = taught(Map.of("planner.policy", "follow-last"), DOC);
                PlacementHarness adaptive = taught(DEFAULTS, DOC)) {
            MigrationRequest first = follow.requests().get(0);
            assertEquals(TestConfiguration.AMERICA + "-1", first.getTargetPartition());
            assertEquals(BEGIN.plus(Turns.TURN).toEpochMilli(), first.getCreatedAt());
            assertNotEquals(adaptive.requests(), follow.requests());
        }
    }

    static ShardMapChange moved(ItemId item, String partition, long epoch) {
        return ShardMapChange.newBuilder()
                .setScope(MapScope.ITEM)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setPartition(partition)
                .setEpoch(epoch)
                .setRevision(epoch)
                .build();
    }

    private static PlacementPolicy confined(String... regions) {
        return PlacementPolicy.newBuilder()
                .setId("confined")
                .setAllowedRegions(List.of(regions))
                .build();
    }

    private static PlacementPolicy excluded(boolean deleted) {
        return PlacementPolicy.newBuilder()
                .setId("excluded")
                .setCustomerPattern("team*")
                .setExcluded(true)
                .setDeleted(deleted)
                .build();
    }

    private static PartitionStatus status(String partition, boolean reachable, boolean draining, long bytes) {
        return PartitionStatus.newBuilder()
                .setPartition(partition)
                .setRegion(partition.substring(0, partition.length() - 2))
                .setTimestamp(0)
                .setReachable(reachable)
                .setItems(1)
                .setBytes(bytes)
                .setCapacityBytes(100)
                .setLatencyMicros(100)
                .setDraining(draining)
                .build();
    }
}
