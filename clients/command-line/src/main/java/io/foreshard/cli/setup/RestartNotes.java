package io.foreshard.cli.setup;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.StartOptions;
import io.foreshard.controlplane.members.RunningService;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.schemas.ReportingJob;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares a configuration with the options that the programs run with, and says what only a restart applies. Immutable. */
record RestartNotes(ForeshardConfiguration configuration) {

    /** A policy overrides these options of the planner while it runs. */
    private static final Map<String, String> POLICY_FLAGS =
            Map.of("planner.scoreHigh", "--threshold", "planner.cooldown", "--cooldown");

    private static final String NO_VALUE = "no value";

    private static final String NOT_REPORTED = "They are not reported in a form that this release can read";

    List<String> ofJob(ReportingJob job, StartOptions running) {
        return compare("the " + JobQueries.nameOf(job), StartOptions.of(job, configuration), Optional.of(running));
    }

    List<String> ofExecutors(List<RunningService> running) {
        return ofServices("executor", StartOptions.ofExecutor(configuration), running);
    }

    List<String> ofSidecars(List<RunningService> running) {
        return ofServices("sidecar", StartOptions.ofSidecar(configuration), running);
    }

    /** Processes that run with the same options share their lines. */
    private static List<String> ofServices(String kind, StartOptions wanted, List<RunningService> running) {
        if (running.isEmpty()) {
            return List.of("No " + kind + " is registered in etcd, so none was compared.");
        }
        Map<Optional<StartOptions>, List<String>> names = new LinkedHashMap<>();
        running.forEach(service ->
                names.computeIfAbsent(service.options(), _ -> new ArrayList<>()).add(service.name()));
        List<String> lines = new ArrayList<>();
        names.forEach((options, alike) -> {
            String subject = names.size() == 1 ? "the " + kind + "s" : kind + " " + String.join(", ", alike);
            lines.addAll(compare(subject, wanted, options));
        });
        return List.copyOf(lines);
    }

    private static List<String> compare(String subject, StartOptions wanted, Optional<StartOptions> running) {
        if (running.isEmpty()) {
            return unknown(subject, NOT_REPORTED);
        }
        List<String> changed = wanted.differencesFrom(running.get());
        if (changed.isEmpty()) {
            return List.of("No changed option needs a restart of " + subject + ".");
        }
        List<String> lines = new ArrayList<>(List.of("Restart " + subject + " to apply:"));
        changed.forEach(path -> lines.addAll(describe(path, wanted, running.get())));
        return List.copyOf(lines);
    }

    private static List<String> describe(String path, StartOptions wanted, StartOptions running) {
        String value = wanted.valueOf(path).orElse(NO_VALUE);
        String change = "  " + path + ": " + value + " (running with "
                + running.valueOf(path).orElse(NO_VALUE) + ")";
        String flag = POLICY_FLAGS.get(path);
        return flag == null
                ? List.of(change)
                : List.of(
                        change,
                        "    A policy needs no restart: foreshard policy set NAME --customers '*' " + flag + " "
                                + value);
    }

    static List<String> unknown(String subject, String why) {
        return List.of(Words.sentence("The options of " + subject + " could not be compared. " + why));
    }
}
