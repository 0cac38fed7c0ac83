package io.foreshard.whatif.analyze;

import java.time.Instant;
import java.util.Comparator;

/** Which anomalies are listed first. */
enum AnomalyRanking {
    LATEST("latest"),
    EXCESS("largest");

    private final String adjective;

    AnomalyRanking(String adjective) {
        this.adjective = adjective;
    }

    String adjective() {
        return adjective;
    }

    Comparator<AnomalyRow> order() {
        Comparator<AnomalyRow> ascending = switch (this) {
            case LATEST -> Comparator.comparing(anomaly -> Instant.parse(anomaly.time()));
            case EXCESS -> Comparator.comparingDouble(anomaly -> Math.abs(anomaly.excess()));
        };
        return ascending.reversed();
    }
}
