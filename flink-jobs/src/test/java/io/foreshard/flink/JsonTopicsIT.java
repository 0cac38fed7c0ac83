package io.foreshard.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.Topic;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.flink.api.common.JobID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The analyzer repeats its results in JSON on request, and its savepoint does not depend on that. */
@SuppressWarnings("try") // closing may be interrupted: then the test ends
class JsonTopicsIT {

    @TempDir
    Path folder;

    @Test
    void resultsAreCopiedUntilTheOptionIsTurnedOff() throws Exception {
        try (JsonDeployment deployment = new JsonDeployment(folder);
                var scores = deployment.topics.tail(Topic.MOBILITY_SCORES, MobilityScore.class)) {
            long now = System.currentTimeMillis();
            for (int hours = 168; hours >= 0; hours--) {
                deployment.access("eu-west", now - Duration.ofHours(hours).toMillis(), 6);
            }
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
