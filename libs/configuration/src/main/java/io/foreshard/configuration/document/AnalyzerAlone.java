package io.foreshard.configuration.document;

import io.foreshard.configuration.Violation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Recognizes a configuration for the analyzer alone, and knows what it may leave out. Stateless. */
final class AnalyzerAlone {

    static final String REFUSAL =
            "This file names no server but Kafka. That is enough for the analyzer job and for foreshard init, check, scores and tail;"
                    + " everything else needs etcd and partitions (see docs/guides/analyzer-alone.md).";

    /** A file with one of these sections is meant for a whole deployment, and has merely forgotten what it lacks. */
    private static final Set<String> DEPLOYMENT_SECTIONS =
            Set.of("etcd", "partitions", "caches", "tables", "sidecars", "sidecar", "executor", "console", "shardMap");

    private static final String ETCD_ENDPOINTS = "etcd.endpoints";
    private static final String ROUND_TRIPS = "roundTrips";

    private AnalyzerAlone() {}

    /**
     * Returns whether neither the file nor the environment names a part of a whole deployment.
     *
     * @param sections the top-level keys of the file
     * @param violations what a whole deployment would be refused for
     */
    static boolean isMeantBy(Set<String> sections, List<Violation> violations) {
        return DEPLOYMENT_SECTIONS.stream().noneMatch(sections::contains)
                && violations.stream()
                        .anyMatch(violation ->
                                isMissing(violation) && violation.path().equals(ETCD_ENDPOINTS));
    }

    /** Returns the violations that also count for the analyzer alone. */
    static List<Violation> remaining(Set<String> sections, List<Violation> violations) {
        return violations.stream()
                .filter(violation -> !(isMissing(violation) && isOptional(violation.path(), sections)))
                .toList();
    }

    /** Round trips may only be left out as a whole, since an assumed one would distort those that were measured. */
    private static boolean isOptional(String path, Set<String> sections) {
        return path.equals(ETCD_ENDPOINTS)
                || path.equals("partitions")
                || (path.startsWith(ROUND_TRIPS + ".") && !sections.contains(ROUND_TRIPS));
    }

    private static boolean isMissing(Violation violation) {
        return violation.value().isEmpty();
    }

    /** Adds an etcd without members, so that the records can be built. */
    static Values completed(Values values) {
        Map<List<String>, Object> all = new LinkedHashMap<>(values.byPath());
        all.put(List.of("etcd", "endpoints"), List.of());
        return new Values(all);
    }
}
