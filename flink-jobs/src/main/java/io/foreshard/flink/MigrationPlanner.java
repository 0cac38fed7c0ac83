package io.foreshard.flink;

import io.foreshard.flink.planner.PlannerGraph;
import io.foreshard.flink.submission.JobDescription;
import io.foreshard.flink.submission.JobSubmission;

/** The job that decides which item moves where and when, and what is prefetched. Takes {@code --config foreshard.yaml}. */
public final class MigrationPlanner {

    public static final JobDescription JOB = new JobDescription(
            "MigrationPlanner",
            "migration-planner",
            "Decides which items move, where and when, and what is prefetched.",
            configuration -> configuration.planner().parallelism(),
            configuration -> configuration.planner().checkpointInterval(),
            PlannerGraph::connect);

    private MigrationPlanner() {}

    public static void main(String[] arguments) throws Exception {
        JobSubmission.run(JOB, arguments);
    }
}
