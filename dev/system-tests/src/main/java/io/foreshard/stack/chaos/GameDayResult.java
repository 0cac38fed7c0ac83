package io.foreshard.stack.chaos;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The verdict of a game day, which is also its JSON. Immutable. */
record GameDayResult(
        List<OutageResult> outages, long acknowledgedWrites, long boundedReads, List<Violation> violations) {

    private static final int MAX_PRINTED_VIOLATIONS = 20;

    /** @param stored the value of each key at the end; a written key that is missing here could not be read */
    static GameDayResult of(
            List<OutageResult> outages, List<Operation> history, Map<String, String> stored, Duration stalenessBound) {
        List<Violation> violations = new ArrayList<>();
        history.stream().collect(Collectors.groupingBy(Operation::key)).forEach((key, operations) -> {
            Optional<String> value = Optional.ofNullable(stored.get(key));
            violations.addAll(new KeyCheck(key, operations, value, stalenessBound).run());
            if (value.isEmpty()) {
                violations.add(new Violation(Violation.Kind.STUCK, key, "it could not be read back"));
            }
        });
        List<Operation.Kind> answered = history.stream()
                .filter(Operation::isAcknowledged)
                .map(Operation::kind)
                .toList();
        long writes = answered.stream().filter(Operation.Kind::isWrite).count();
        return new GameDayResult(
                outages, writes, Collections.frequency(answered, Operation.Kind.READ_BOUNDED), violations);
    }

    GameDayResult with(List<Violation> more) {
        return new GameDayResult(
                outages,
                acknowledgedWrites,
                boundedReads,
                Stream.concat(more.stream(), violations.stream()).toList());
    }

    @JsonProperty("passed")
    boolean passed() {
        return violations.isEmpty() && failedOutages() == 0;
    }

    private long failedOutages() {
        return outages.stream()
                .filter(outage -> !outage.brokenPromises().isEmpty())
                .count();
    }

    void printVerdict(PrintWriter out) {
        out.printf(
                "%nChecked %d acknowledged writes and %d bounded reads. Violations: %d.%n",
                acknowledgedWrites, boundedReads, violations.size());
        violations.stream()
                .limit(MAX_PRINTED_VIOLATIONS)
                .forEach(violation ->
                        out.printf("! %s %s: %s%n", violation.kind().label(), violation.key(), violation.story()));
        out.printf(
                "%s: %d of %d outages fell below the promises.%n",
                passed() ? "PASSED" : "FAILED", failedOutages(), outages.size());
        out.flush();
    }
}
