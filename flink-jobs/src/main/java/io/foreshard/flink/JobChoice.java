package io.foreshard.flink;

import io.foreshard.flink.submission.JobRefusedException;

/** The main class of the jar. Flink runs it if a submission names no class, and shows its refusal to the user. */
public final class JobChoice {

    private JobChoice() {}

    @SuppressWarnings("DoNotCallSuggester") // Flink calls it for its exception
    public static void main(String[] arguments) {
        throw new JobRefusedException("this jar has two jobs, " + AccessPatternAnalyzer.class.getName() + " and "
                + MigrationPlanner.class.getName()
                + "; name one with 'flink run -c CLASS', as the entryClass of an upload, or with --job-classname");
    }
}
