package io.foreshard.operations.explain;

import static io.foreshard.operations.Samples.NOW;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Verdict;
import io.foreshard.operations.Samples;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.operations.moves.PastMoves;
import io.foreshard.operations.sizes.Whereabouts;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ObservedDemand;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.ReportingJob;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemExplainerTest {

    private static final ItemId CART = new ItemId("ann", "cart");
    private static final Located HOME = new Located(new Home(Samples.EU, 3), Located.Level.CUSTOMER, 1, 1);

    private final ConfigurationDocument document = Samples.document();
    private final Map<ReportingJob, CustomerReport> reports = new EnumMap<>(ReportingJob.class);
    private final List<Control> controls = new ArrayList<>();
    private final SortedMap<String, PlacementPolicy> policies = new TreeMap<>();

    private final PastMoves moves =
            new PastMoves(new History.Filter(null, null, Instant.EPOCH, null, 10), partition -> "");

    private Explanation.Item explain(MigrationRecord... migration) {
        return explain(CART, migration);
    }

    private Explanation.Item explain(ItemId item, MigrationRecord... migration) {
        return explainer()
                .explain(new ItemFacts(
                        item, true, HOME, Optional.empty(), Stream.of(migration).findFirst()));
    }

    private ItemExplainer explainer() {
        return new ItemExplainer(
                new MovesUnderWay(Samples.servers(document), new Controls(controls), Map.of(), true, NOW),
                new JobReports(reports),
                Optional.of(new KnownPolicies.Content(policies, List.of(), false, List.of())),
                moves.list());
    }

    private Explanation.Stay stay() {
        return Objects.requireNonNull(explain().stay());
    }

    private static CustomerReport.Builder report(ReportingJob job) {
        return CustomerReport.newBuilder()
                .setQueryId("q")
                .setJob(job)
                .setTimestamp(0)
                .setEventTimeNow(0);
    }

    private void plannerReports(String item, String cause, @Nullable Instant until) {
        ItemStanding standing = ItemStanding.newBuilder()
                .setItemId(item)
                .setHomePartition("eu-1")
                .setHomeRegion("eu")
                .setScore(0.01234)
                .setScoreThreshold(0.3)
                .setCause(cause)
                .setWantedRegion("us")
                .setReason("the reason")
                .setOutlook("The outlook.")
                .setUntil(until == null ? null : until.toEpochMilli())
                .build();
        reports.put(
                ReportingJob.PLANNER,
                report(ReportingJob.PLANNER).setPlacements(List.of(standing)).build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NO_DEMAND|''",
                "PATIENCE|To move it now, run: foreshard migrate ann:cart --to us",
                "SCORE|The option planner.scoreHigh sets the threshold. To move it now, run: foreshard migrate ann:cart --to us",
                "BENEFIT|A lower planner.moveCostRoundTrips makes moves cheaper. To move it now, run: foreshard migrate ann:cart --to us",
                "COOLDOWN|The option planner.cooldown sets the interval. To move it now, run: foreshard migrate ann:cart --to us",
                "RETRY|To try again now, run: foreshard retry ann:cart",
                "POLICY|See: foreshard policy list",
                "NO_ROOM|A partition is full at planner.capacityHeadroom of its capacity. For drains and outages, see: foreshard status",
                "ADVISING|''",
                "CATCHING_UP|If that takes long, see: foreshard status"
            })
    void thePlannersReasonIsPassedOnWithItsEndAndWhatAnOperatorCanDo(String cause, String remedy) {
        plannerReports("cart", cause, NOW.plusSeconds(5));

        String text = ("It does not move now, though us asks for it: the reason. The outlook. " + remedy).strip();
        assertEquals(new Explanation.Stay(cause, text, NOW.plusSeconds(5)), stay());
    }

    @Test
    void aThresholdThatAPolicySetsNamesThePolicyInsteadOfTheOption() {
        plannerReports("cart", "SCORE", null);
        policies.put(
                "calm",
                PlacementPolicy.newBuilder()
                        .setId("calm")
                        .setScoreThreshold(0.3)
                        .build());

        assertTrue(stay().text().contains("Policy calm sets the threshold."), stay()::text);
    }

    @ParameterizedTest
    @CsvSource({
        "HOLD,ann:cart,foreshard hold ann:cart --end",
        "HOLD,ann:*,foreshard hold ann --end",
        "PAUSE_ITEM,ann:*,foreshard resume --item ann",
        "PAUSE_REGION,eu,foreshard resume --region eu",
        "PAUSE_ALL,'',foreshard resume"
    })
    void aHoldOrPauseNamesTheCommandThatEndsIt(ControlEntry.Kind kind, String subject, String command) {
        controls.add(Samples.control(kind, subject));

        assertTrue(stay().text().endsWith("That lasts until somebody runs: " + command), stay()::text);
    }

    @Test
    void aKeyInACommandIsQuotedForTheShell() {
        plannerReports("a b's", "RETRY", null);

        String text = requireNonNull(explain(new ItemId("ann", "a b's")).stay()).text();
        assertTrue(text.endsWith("foreshard retry 'ann:a b'\\''s'"), text);
    }

    @Test
    void theCustomerAsAWholeHasThePlannersReasonUnlessItIsHeld() {
        plannerReports("*", "PATIENCE", null);
        assertEquals(
                "The customer as a whole does not move now, though us asks for it: the reason. The outlook."
                        + " To move it now, run: foreshard migrate ann --to us",
                requireNonNull(explainCustomer().stay()).text());

        controls.add(Samples.control(ControlEntry.Kind.HOLD, "ann:cart"));
        assertFalse(explainCustomer().held());

        controls.add(Samples.control(ControlEntry.Kind.HOLD, "ann:*"));
        assertTrue(explainCustomer().held());
        assertEquals("HELD", requireNonNull(explainCustomer().stay()).code());
    }

    private Explanation.Whole explainCustomer() {
        return explainer()
                .explainCustomer(
                        new ItemFacts(new ItemId("ann", "*"), true, HOME, Optional.empty(), Optional.empty()),
                        new Whereabouts("ann", "eu-1", "eu", List.of()),
                        Optional.empty(),
                        new JobReports(reports).standingOf("*"));
    }

    @Test
    void whatRulesOutEveryMoveComesBeforeThePlannersReason() {
        plannerReports("cart", "PATIENCE", null);
        controls.add(Samples.control(ControlEntry.Kind.PAUSE_REGION, "ap"));
        controls.add(Samples.control(ControlEntry.Kind.HOLD, "ann:other"));
        assertEquals("PATIENCE", stay().code());
        controls.add(Samples.control(ControlEntry.Kind.PAUSE_REGION, "us"));
        assertEquals("PAUSED", stay().code());
        policies.put(
                "still",
                PlacementPolicy.newBuilder().setId("still").setExcluded(true).build());
        assertEquals("POLICY", stay().code());
        document.set("controlGroup.share", 1);
        assertEquals("CONTROL_GROUP", stay().code());
    }

    @Test
    void aSilentPlannerIsNotTakenForOneThatKnowsNoAccess() {
        assertEquals("UNKNOWN", stay().code());
        reports.put(ReportingJob.PLANNER, report(ReportingJob.PLANNER).build());
        assertEquals("NO_DEMAND", stay().code());
        plannerReports("*", "PATIENCE", null);
        assertEquals("WITH_CUSTOMER", stay().code());
    }

    @Test
    void anItemWithoutDemandOfItsOwnMovesWithItsCustomer() {
        plannerReports("cart", "NO_DEMAND", null);
        ItemStanding own = Objects.requireNonNull(reports.get(ReportingJob.PLANNER))
                .getPlacements()
                .get(0);
        ItemStanding whole = ItemStanding.newBuilder(own).setItemId("*").build();
        reports.put(
                ReportingJob.PLANNER,
                report(ReportingJob.PLANNER).setPlacements(List.of(own, whole)).build());

        assertEquals("WITH_CUSTOMER", stay().code());
    }

    @Test
    void anItemThatIsBeingMovedStaysOnlyIfItIsHeld() {
        plannerReports("cart", "MOVING", null);
        MigrationRecord copying = Samples.record("ann", MigrationState.REGISTERED, Verdict.CONFIDENT, NOW);
        assertNull(explain(copying).stay());
        controls.add(Samples.control(ControlEntry.Kind.HOLD, "ann:cart"));
        assertEquals("HELD", Objects.requireNonNull(explain(copying).stay()).code());
    }

    @Test
    void theForecastContinuesTheObservedWindowsAndCountsAccessesWithoutTheirWeight() {
        plannerReports("cart", "SCORE", null);
        analyzerReports();
        Explanation.Item item = explain();
        Instant eleven = Instant.parse("2026-03-01T11:00:00Z");
        Instant one = Instant.parse("2026-03-01T13:00:00Z");
        assertEquals(
                new Explanation.Demand(
                        "us",
                        List.of(new Explanation.Window(eleven, NOW, 4), new Explanation.Window(NOW, one, 1)),
                        List.of(
                                new Explanation.Window(NOW, one, 3),
                                new Explanation.Window(one, one.plusSeconds(3_600), 1.5)),
                        "ARIMA(1,0,1)"),
                item.demand().get(0));
        assertEquals(
                List.of(
                        "It lives in eu-1 in eu, the home of its customer.",
                        "Accesses in the last 2 h: 5 from us, 2 from eu.",
                        "Accesses expected in the next 2 h: 4.5 from us, 0.0 from eu.",
                        "Forecast model: ARIMA(1,0,1) for us.",
                        "Its mobility score is 0.012, and a move needs at least 0.3. The next regular score is due at"
                                + " 2026-03-01T13:05:00Z (in 65 min).",
                        "It does not move now, though us asks for it: the reason. The outlook. The option planner.scoreHigh"
                                + " sets the threshold. To move it now, run: foreshard migrate ann:cart --to us"),
                item.sentences());
    }

    private void analyzerReports() {
        RegionForecast forecast = RegionForecast.newBuilder()
                .setRegion("us")
                .setMean(0)
                .setLower(0)
                .setUpper(0)
                .setModel("ARIMA(1,0,1)")
                .setWindowMeans(List.of(6f, 3f))
                .setAccessWeight(2)
                .build();
        MobilityScore score = new MobilityScore();
        score.put("forecasts", List.of(forecast));
        ItemDemand demand = ItemDemand.newBuilder()
                .setItemId("cart")
                .setObservedFrom(NOW.minusSeconds(3_600).toEpochMilli())
                .setWindowMillis(3_600_000)
                .setObserved(List.of(
                        ObservedDemand.newBuilder()
                                .setRegion("eu")
                                .setCounts(List.of(2, 0))
                                .build(),
                        ObservedDemand.newBuilder()
                                .setRegion("us")
                                .setCounts(List.of(4, 1))
                                .build()))
                .setScore(score)
                .build();
        reports.put(
                ReportingJob.ANALYZER,
                report(ReportingJob.ANALYZER).setDemands(List.of(demand)).build());
    }

    @Test
    void theHomeOfAWholeCustomerHasTheReasonOfItsLatestMove() {
        customerMoved(600, "eu-1", "FORECAST", "a weekly trip");
        customerMoved(300, "eu-1", "DRAIN", "old disks");
        String why = "at 2026-03-01T11:50:00Z (10 min ago). The planner's reason: a weekly trip.";

        assertEquals(
                "It lives in eu-1 in eu, where it moved " + why,
                explain(new ItemId("ann", "*")).sentences().get(0));
        assertEquals(
                "It lives in eu-1 in eu, the home of its customer. The customer moved there " + why,
                explain().sentences().get(0));

        customerMoved(60, "us-1", "OPERATOR", "its way back is not on record");
        assertEquals(
                "It lives in eu-1 in eu, the home of its customer.",
                explain().sentences().get(0));
    }

    private void customerMoved(int secondsAgo, String target, String trigger, String reason) {
        moves.add(Samples.event("ann", io.foreshard.schemas.MigrationState.DONE, NOW.minusSeconds(secondsAgo))
                .setItemId("*")
                .setMigrationId(trigger)
                .setGroup(trigger)
                .setTargetPartition(target)
                .setTrigger(trigger)
                .setReason(reason)
                .build());
    }

    /** Returns the analyzer's present score, with a quarter of the demand from afar. */
    private MobilityScore analyzerReportsAQuarter() {
        analyzerReports();
        MobilityScore score = requireNonNull(reports.get(ReportingJob.ANALYZER))
                .getDemands()
                .get(0)
                .getScore();
        RegionForecast.Builder forecast =
                RegionForecast.newBuilder(score.getForecasts().get(0)).setModel("lags + smoothing");
        score.put(
                "forecasts",
                List.of(
                        forecast.setMean(1).build(),
                        forecast.setRegion("eu").setMean(3).build()));
        score.put("homeRegion", "eu");
        score.put("score", 0.25);
        return score;
    }

    @Test
    void anOlderScoreOfThePlannerDoesNotGetTheReasonOfThePresentOne() {
        analyzerReportsAQuarter().put("reason", "raised by a visit");
        plannerReports("cart", "SCORE", null);
        requireNonNull(reports.get(ReportingJob.PLANNER)).getPlacements().get(0).put("score", 2 / 3.0);

        Explanation.Item item = explain();

        assertNull(item.scoreReason());
        assertTrue(
                item.sentences()
                        .contains("That score is the last published one. By now it would be 0.25, raised by a visit."),
                item::toString);
    }

    @Test
    void aScoreThatAVisitHasRaisedSaysSoAndACombinedModelHasAShortName() {
        MobilityScore score = analyzerReportsAQuarter();
        assertNull(explain().scoreReason());

        score.put("score", 10 / 12.0);
        score.put("reason", "raised from 0.25 by a visit: the last 10 accesses came from us");
        Explanation.Item item = explain();

        String text = String.join(" ", item.sentences());
        assertTrue(
                text.contains("The score was raised from 0.25 by a visit: the last 10 accesses came from us."), text);
        assertTrue(text.contains("ensemble for us"), text);
        assertEquals("lags + smoothing", item.demand().get(0).model());
    }
}
