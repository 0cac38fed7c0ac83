package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.analysis.TrackedItem;
import io.foreshard.analysis.savepoint.OldTrackedItems;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.core.savepoint.OldProfiles;
import io.foreshard.flink.OldEntries;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.flink.streaming.util.OperatorSnapshotUtil;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The analysis continues from the state of each version that was released: its snapshot lies in the test resources with what that
 * version itself published when it continued. {@code -Dforeshard.state.store=NAME} writes those of the present version.
 */
class StoredStateTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String STORE = "foreshard.state.store";
    private static final Path FOLDER = Path.of("src/test/resources/state");
    private static final Map<String, String> SETTINGS =
            Map.of("analyzer.lateness", "0s", "analyzer.historyWindows", "48");

    private static final List<String> CUSTOMERS = List.of("anna", "ben", "cleo");
    private static final List<String> ITEMS = List.of("cart", "list");
    private static final int STORED_AT = 60;
    private static final int COMPARED_AT = 84;

    @Test
    void whatEachReleasedVersionKeptIsContinuedFrom() throws Exception {
        List<Path> snapshots;
        try (Stream<Path> files = Files.list(FOLDER)) {
            snapshots = files.filter(file -> file.toString().endsWith(".snapshot"))
                    .sorted()
                    .toList();
        }
        assertFalse(snapshots.isEmpty());
        for (Path snapshot : snapshots) {
            String name = snapshot.getFileName().toString().replace(".snapshot", "");
            JsonNode expected = JSON.readTree(FOLDER.resolve(name + ".json").toFile());
            compare(name, expected, JSON.readTree(continueFrom(snapshot).toString()));
        }
    }

    @Test
    void anOldItemLosesNothingInItsConversion() throws Exception {
        OldEntries.assertReadAsByRelease06(
                "tracked", bytes -> new TrackedItemSerializer().fromBytes(bytes).toBytes());
    }

    @Test
    void anOldProfileLosesNothingInItsConversion() throws Exception {
        OldEntries.assertReadAsByRelease06(
                "profile",
                bytes -> PopulationProfile.fromBytes(OldProfiles.toPresent(bytes))
                        .toBytes());
    }

    @Test
    void anItemOfTodayIsNotConvertedAndOneOfALaterReleaseIsRefused() throws Exception {
        byte[] bytes = new TrackedItem().toBytes();
        assertSame(bytes, OldTrackedItems.toPresent(bytes));
        bytes[0]++;
        IOException refusal = assertThrows(IOException.class, () -> new TrackedItemSerializer().fromBytes(bytes));
        assertTrue(String.valueOf(refusal.getMessage()).contains("resume with the release that wrote the savepoint"));
    }

    /** Run with the property to keep the state of today under the name that it gives. */
    @BeforeAll
    static void storeIfAskedTo() throws Exception {
        String name = System.getProperty(STORE);
        if (name != null) {
            store(name);
        }
    }

    private static void store(String name) throws Exception {
        Path snapshot = Files.createDirectories(FOLDER).resolve(name + ".snapshot");
        try (AnalysisHarness analysis = AnalysisHarness.open(SETTINGS)) {
            analysis.rule(5, "eu-west-1", "us-east-1", "ap-south-1")
                    .map(MapScope.ITEM, "anna", "cart", "ap-south-1", 9);
            drive(analysis, 0, STORED_AT);
            OperatorSnapshotUtil.writeStateHandle(analysis.snapshot(), snapshot.toString());
        }
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(FOLDER.resolve(name + ".json").toFile(), continueFrom(snapshot));
    }

    /** What is published at last of each item. */
    private static ObjectNode continueFrom(Path snapshot) throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.restore(
                SETTINGS,
                OperatorSnapshotUtil.readStateHandle(snapshot.toString()),
                1_000_000,
                START + STORED_AT * HOUR)) {
            ObjectNode published = JSON.createObjectNode();
            analysis.reach(START + STORED_AT * HOUR);
            drive(analysis, STORED_AT, COMPARED_AT);
            published.put("timers", analysis.timers());
            for (MobilityScore score : analysis.scores()) {
                ObjectNode item = published.withObject("/" + score.getCustomerId() + "~1" + score.getItemId());
                item.put("homeEpoch", score.getHomeEpoch());
                item.put("homePartition", score.getHomePartition());
                item.put("score", score.getScore());
                item.put("demandPerHour", score.getDemandPerHour());
            }
            countAccesses(analysis, published);
            for (AccessRun run : analysis.runs()) {
                ObjectNode item = published.withObject("/" + run.getCustomerId() + "~1" + run.getItemId() + "/run");
                item.put("region", run.getRegion());
                item.put("length", run.getLength());
                item.put("writes", run.getWrites());
            }
            return published;
        }
    }

    /** Timers of release 0.1 cannot be read: ticks have to do their work. */
    @Test
    void customersWhoNeverComeBackAreScoredAndForgottenAllTheSame() throws Exception {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("analyzer.stateTimeToLive", "10d");
        try (AnalysisHarness analysis = AnalysisHarness.restore(
                settings,
                OperatorSnapshotUtil.readStateHandle(
                        FOLDER.resolve("analyzer-0.1.snapshot").toString()),
                1_000_000,
                START + STORED_AT * HOUR)) {
            for (int hour = STORED_AT; hour < STORED_AT + 11 * 24; hour++) {
                analysis.reach(START + hour * HOUR).tick();
            }
            for (String customer : CUSTOMERS) {
                List<Double> demands = analysis.scores().stream()
                        .filter(score -> score.getCustomerId().equals(customer))
                        .map(MobilityScore::getDemandPerHour)
                        .toList();
                assertTrue(demands.size() > 2, customer);
                assertTrue(demands.getLast() < demands.get(0) / 10, customer + " " + demands);
            }
            assertEquals(2, analysis.stateEntries(), "an entry of the map, and that there is one");
            assertEquals(0, analysis.timers());
        }
    }

    /** A new home brings a score of each item, which names all accesses that were ever counted. */
    private static void countAccesses(AnalysisHarness analysis, ObjectNode published) throws Exception {
        for (String customer : CUSTOMERS) {
            for (String itemId : ITEMS) {
                analysis.map(MapScope.ITEM, customer, itemId, "us-east-1", 99);
                List<MobilityScore> scores = analysis.scores();
                published
                        .withObject("/" + customer + "~1" + itemId)
                        .put("accesses", scores.getLast().getAccesses());
            }
        }
    }

    private static void compare(String name, JsonNode expected, JsonNode got) {
        assertEquals(expected.path("timers"), got.path("timers"), name);
        for (String customer : CUSTOMERS) {
            for (String itemId : ITEMS) {
                String item = customer + "/" + itemId;
                JsonNode then = expected.path(item);
                JsonNode now = got.path(item);
                assertEquals(accesses(customer, itemId), now.path("accesses").asLong(), name + ": " + item);
                for (String counted : List.of("homeEpoch", "homePartition", "run")) {
                    assertFalse(then.path(counted).isMissingNode(), counted);
                    assertEquals(then.path(counted), now.path(counted), name + ": " + counted + " of " + item);
                }
                // Forecasts may get better from version to version: each item is accessed equally often in each hour.
                assertEquals(then.path("score").asDouble(), now.path("score").asDouble(), 0.1, item);
                double demand = (double) accesses(customer, itemId) / COMPARED_AT;
                assertEquals(demand, now.path("demandPerHour").asDouble(), 0.3 * demand, item);
            }
        }
    }

    /** How often {@link #drive} accesses an item in all. */
    private static long accesses(String customer, String itemId) {
        long accesses = 0;
        for (int hour = 0; hour < COMPARED_AT; hour++) {
            SplittableRandom random = new SplittableRandom(hour);
            for (int i = 0; i < 30; i++) {
                boolean same = ITEMS.get(random.nextInt(ITEMS.size())).equals(itemId);
                accesses += same && CUSTOMERS.get(i % CUSTOMERS.size()).equals(customer) ? 1 : 0;
                var _ = random.nextInt(10);
            }
        }
        return accesses;
    }

    private static void drive(AnalysisHarness analysis, int from, int to) throws Exception {
        String[] regions = {EUROPE, AMERICA, ASIA};
        for (int hour = from; hour < to; hour++) {
            SplittableRandom random = new SplittableRandom(hour);
            for (int i = 0; i < 30; i++) {
                String customer = CUSTOMERS.get(i % CUSTOMERS.size());
                String item = ITEMS.get(random.nextInt(ITEMS.size()));
                int away = random.nextInt(10) == 0 ? 1 : hour / 24;
                analysis.access(
                        customer, item, regions[(i + away) % regions.length], START + hour * HOUR + i * 60_000L);
            }
            analysis.reach(START + (hour + 1) * HOUR);
        }
    }
}
