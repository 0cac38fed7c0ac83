package io.foreshard.benchmarks.growth;

import io.foreshard.benchmarks.measure.RunningJobs;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.soak.Footprint;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures all that a stack with PostgreSQL partitions and both jobs keeps. For one thread. */
final class StackSizes implements AutoCloseable {
    private final LocalStack stack;
    private final RunningJobs jobs;
    private final Path savepoints;
    private final CompactedTopics topics;

    StackSizes(LocalStack stack, Path savepoints) {
        this.stack = stack;
        this.jobs = new RunningJobs(stack.component("flink").server().port());
        this.savepoints = savepoints;
        this.topics = new CompactedTopics(stack.configuration());
    }

    /** Returns the bytes of each part, by its name. */
    Map<String, Long> measure() throws IOException, SQLException, InterruptedException {
        Map<String, Long> bytes = new LinkedHashMap<>();
        for (PartitionConfiguration partition :
                stack.configuration().partitions().values()) {
            bytes.put("store " + partition.id(), tableBytes(partition));
        }
        String etcd = PrometheusText.read(stack.component("etcd").server().port());
        bytes.put("etcd", (long) PrometheusText.sum(etcd, "etcd_mvcc_db_total_size_in_use_in_bytes", ""));
        topics.liveBytes().forEach((topic, size) -> bytes.put("topic " + topic, size));
        for (String job : List.of("analyzer", "planner")) {
            bytes.put("state of the " + job, jobs.stateBytes(job, savepoints));
        }
        for (String name : stack.names("sidecar", "executor", "flink")) {
            bytes.put(
                    "heap of " + name,
                    Footprint.liveBytes(stack.component(name).server().processId()));
        }
        return bytes;
    }

    /** Leaves out the 8 MB of an empty database, behind which a growth could hide. */
    static long tableBytes(PartitionConfiguration partition) throws SQLException {
        try (Connection connection = Shop.connect(partition);
                Statement statement = connection.createStatement();
                ResultSet size =
                        statement.executeQuery("SELECT sum(pg_total_relation_size(relid)) FROM pg_stat_user_tables")) {
            size.next();
            return size.getLong(1);
        }
    }

    @Override
    public void close() {
        topics.close();
    }
}
