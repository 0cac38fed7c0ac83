package io.foreshard.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.core.ItemId;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apache.flink.api.common.JobID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jobs repeat records in JSON on request, and their savepoints do not depend on that. */
@SuppressWarnings("try") // closing may be interrupted: then the test ends
class JsonTopicsIT {

    @TempDir
    Path folder;

    @Test
    void resultsAreCopiedUntilTheOptionIsTurnedOff() throws Exception {
        try (JsonDeployment deployment = new JsonDeployment(folder);
                var scores = deployment.topics.tail(Topic.MOBILITY_SCORES, MobilityScore.class)) {
            long now = System.currentTimeMillis();
            deployment.accessForAWeek(now);
            JobID job = deployment.startAnalyzer(true, null);
            JsonNode score = deployment.await("mobility-scores-json", "alice");
            assertEquals("eu-west", score.at("/forecasts/0/region").asText());
            assertABurstIsOneAnomalyWithUpdates(deployment);
            JsonNode raised = deployment.await("mobility-scores-json", "by a visit");
            assertTrue(raised.required("reason").asText().endsWith("came from us-east"), raised::toString);

            String savepoint = deployment.flink.stop(job, folder.resolve("savepoints"));
            int copies = deployment.topics.readFurther("mobility-scores-json").size();
            Eventually.holds(
                    JsonDeployment.SOON, () -> scores.read().size() == copies, () -> copies + " scores in Avro");

            job = deployment.startAnalyzer(false, savepoint);
            deployment.topics.sendLine(
                    deployment.topics.prefix() + "access-logs",
                    "{\"customerId\":\"bob\",\"itemId\":\"cart\",\"region\":\"eu-west\",\"timestamp\":" + now + "}");
            Eventually.holds(JsonDeployment.SOON, () -> scores.read().size() > copies, () -> "a further score");
            assertEquals(
                    copies,
                    deployment.topics.readFurther("mobility-scores-json").size());
            assertFalse(deployment.flink.wasRestarted(job));
        }
    }

    @Test
    void thePlannerCopiesItsOwnRefusalsAndTheExecutorsEventsWhileTheOptionIsOn() throws Exception {
        try (JsonDeployment deployment = new JsonDeployment(folder);
                var events = deployment.topics.tail(Topic.MIGRATION_EVENTS, MigrationEvent.class)) {
            // The run is so old that its request has expired when it comes up for admission.
            Instant past = Instant.now().minus(Duration.ofMinutes(10));
            Instant day = past.truncatedTo(ChronoUnit.DAYS);
            AccessRun any = Turns.of(new ItemId("alice", "profile"), "eu-west-1", 3, day, day.plus(Duration.ofDays(1)))
                    .get(0);
            AccessRun run = AccessRun.newBuilder(any)
                    .setRegion("us-east")
                    .setStart(past.toEpochMilli() - 100)
                    .setLastAccess(past.toEpochMilli())
                    .setLength(100)
                    .setPrevious(null)
                    .build();
            deployment.topics.write(
                    Topic.ACCESS_RUNS, "alice", RecordCodec.of(AccessRun.class).encode(run));

            JobID job = deployment.startPlanner(true, null);
            JsonNode refusal = deployment.await("migration-events-json", "EXPIRED");
            assertEquals("planner", refusal.required("executor").asText());
            assertEquals("REFUSED", refusal.required("outcome").asText());

            job = deployment.startPlanner(false, deployment.flink.stop(job, folder.resolve("savepoints")));
            deployment.flink.awaitCheckpoint(job);
            job = deployment.startPlanner(true, deployment.flink.stop(job, folder.resolve("savepoints")));
            deployment.report("bob", MigrationState.COMMITTED, MoveOutcome.MOVED);
            assertEquals(
                    "MOVED",
                    deployment
                            .await("migration-events-json", "bob")
                            .required("outcome")
                            .asText());

            Eventually.holds(
                    JsonDeployment.SOON, () -> events.read().size() == 2, () -> "each event once: " + events.read());
            assertEquals(
                    2, deployment.topics.readFurther("migration-events-json").size());
            assertFalse(deployment.flink.wasRestarted(job));
        }
    }

    private static void assertABurstIsOneAnomalyWithUpdates(JsonDeployment deployment) throws Exception {
        long arrival = System.currentTimeMillis();
        deployment.access("us-east", arrival, 60);
        JsonNode anomaly = deployment.await("access-anomalies-json", "NEW_REGION");
        String id = anomaly.required("id").asText();
        assertEquals("us-east", anomaly.required("region").asText());
        assertEquals(arrival, anomaly.required("evidenceSince").asLong());

        deployment.access("us-east", arrival + 1, 1000);
        JsonNode update = deployment.await("anomaly-updates-json", id);
        assertTrue(
                update.required("observed").asDouble()
                        > anomaly.required("observed").asDouble(),
                update::toString);
        try (var updates = deployment.topics.tail(Topic.ANOMALY_UPDATES, AnomalyUpdate.class)) {
            Eventually.holds(
                    JsonDeployment.SOON,
                    () -> updates.read().stream()
                            .anyMatch(inAvro -> inAvro.getId().equals(id)),
                    () -> "the update in Avro");
        }
        assertEquals(
                1,
                deployment.topics.readFurther("access-anomalies-json").stream()
                        .filter(json -> json.contains(id))
                        .count());
    }
}
