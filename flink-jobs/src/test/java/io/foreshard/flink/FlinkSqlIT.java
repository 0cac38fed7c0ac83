package io.foreshard.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.types.Row;
import org.apache.flink.util.CloseableIterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the producer and the SQL of {@code docs/guides/json-topics.md}, with the jobs between them. */
@Tag("release")
@SuppressWarnings("try") // closing may be interrupted: then the test ends
class FlinkSqlIT {

    @TempDir
    Path folder;

    @Test
    void theGuidesQueryFindsTheTraveller() throws Exception {
        try (JsonDeployment deployment = new JsonDeployment(folder)) {
            String prefix = deployment.topics.prefix();
            deployment.startAnalyzer(true, null);
            JsonDeployment.GUIDE.runJava("ReportAccess", deployment.brokers, prefix + "access-logs");
            deployment.await("mobility-scores-json", "alice");
            long arrival = System.currentTimeMillis();
            deployment.access("us-east", arrival, 60);
            deployment.await("mobility-scores-json", "\"bestRegion\": \"us-east\"");

            try (CloseableIterator<Row> rows = query(deployment, "scores")) {
                Row row = rows.next();
                assertEquals("alice", row.getField("customerId"));
                assertEquals("profile", row.getField("itemId"));
                assertEquals("eu-west", row.getField("homeRegion"));
                assertEquals("us-east", row.getField("region"));
                assertTrue(row.<Double>getFieldAs("perHour") > 0, row::toString);
            }
        }
    }

    @Test
    void theGuidesQueryReadsAnAnomalysLatestSize() throws Exception {
        try (JsonDeployment deployment = new JsonDeployment(folder)) {
            deployment.accessForAWeek(System.currentTimeMillis());
            deployment.startAnalyzer(true, null);
            deployment.await("mobility-scores-json", "alice");
            long arrival = System.currentTimeMillis();
            deployment.access("us-east", arrival, 60);
            JsonNode alarm = deployment.await("access-anomalies-json", "NEW_REGION");
            deployment.access("us-east", arrival + 1, 1000);
            String id = alarm.required("id").asText();
            JsonNode update = deployment.await("anomaly-updates-json", id);

            try (CloseableIterator<Row> rows = query(deployment, "anomaly_updates")) {
                Row row = rows.next();
                assertEquals(id, row.getField("id"));
                assertEquals("alice", row.getField("customerId"));
                double observed = row.getFieldAs("observed");
                assertEquals(update.required("observed").asDouble(), observed);
                assertTrue(observed > alarm.required("observed").asDouble() && observed <= 1060, row::toString);
                assertEquals(false, row.getField("ended"));
            }
        }
    }

    @Test
    void theGuidesQueryReadsTheOutcomeOfEachMoveOnce() throws Exception {
        try (JsonDeployment deployment = new JsonDeployment(folder)) {
            deployment.report("alice", MigrationState.SHADOWING, MoveOutcome.PENDING);
            deployment.report("alice", MigrationState.COMMITTED, MoveOutcome.MOVED);
            deployment.report("alice", MigrationState.DONE, MoveOutcome.MOVED);
            deployment.startPlanner(true, null);
            deployment.await("migration-events-json", "DONE");
            deployment.report("bob", MigrationState.ABORTED, MoveOutcome.DROPPED);
            deployment.await("migration-events-json", "bob");

            try (CloseableIterator<Row> rows = query(deployment, "migration_events")) {
                assertEquals(
                        "+I[m-alice, alice, profile, us-east-1, MOVED]",
                        rows.next().toString());
                assertEquals(
                        "+I[m-bob, bob, profile, us-east-1, DROPPED]",
                        rows.next().toString());
            }
        }
    }

    /** Creates one of the guide's tables, and runs the query that follows it there. */
    private static CloseableIterator<Row> query(JsonDeployment deployment, String table) throws Exception {
        List<String> statements = JsonDeployment.GUIDE.blocks("sql").stream()
                .dropWhile(statement -> !statement.startsWith("CREATE TABLE " + table + " "))
                .toList();
        TableEnvironment sql = TableEnvironment.create(
                Configuration.fromMap(Map.of("parallelism.default", "1", "rest.bind-address", "127.0.0.1")));
        sql.executeSql(statements
                .get(0)
                .replace("kafka:9092", deployment.brokers)
                .replace("'topic' = '", "'topic' = '" + deployment.topics.prefix()));
        return sql.executeSql(statements.get(1)).collect();
    }
}
