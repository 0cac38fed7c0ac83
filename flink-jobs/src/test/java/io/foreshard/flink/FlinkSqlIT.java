package io.foreshard.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** Runs the producer and the SQL of {@code docs/guides/json-topics.md}, with the analyzer between them. */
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

            List<String> statements = JsonDeployment.GUIDE.blocks("sql");
            TableEnvironment sql = TableEnvironment.create(
                    Configuration.fromMap(Map.of("parallelism.default", "1", "rest.bind-address", "127.0.0.1")));
            sql.executeSql(statements
                    .get(0)
                    .replace("kafka:9092", deployment.brokers)
                    .replace("mobility-scores-json", prefix + "mobility-scores-json"));
            try (CloseableIterator<Row> rows = sql.executeSql(statements.get(1)).collect()) {
                Row row = rows.next();
                assertEquals("alice", row.getField("customerId"));
                assertEquals("profile", row.getField("itemId"));
                assertEquals("eu-west", row.getField("homeRegion"));
                assertEquals("us-east", row.getField("region"));
                assertTrue(row.<Double>getFieldAs("perHour") > 0, row::toString);
            }
        }
    }
}
