package io.foreshard.analysis;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MobilityScore;

/** Takes what {@link ItemEvaluation} finds out. The job sends it to its topics and metrics, and {@code foreshard analyze} to its report. */
public interface ItemResults {

    /** Why something was not counted or not published. */
    enum Omission {
        /** An access was older than everything that is remembered. */
        OLDER_THAN_HISTORY,
        /** A result lies further back than {@code analyzer.catchUpBound}. */
        CATCHING_UP,
        /** There is no score, since the item's home is not in the configured topology. */
        UNKNOWN_HOME
    }

    void run(AccessRun run);

    void anomaly(AccessAnomaly anomaly);

    /** Takes the later figures of an anomaly that was reported. An update is no alarm, and the latest one of an id counts. */
    default void anomalyUpdate(AnomalyUpdate update) {}

    void score(MobilityScore score);

    /** Returns false if nobody reads the scores of accesses and windows, which are then not computed. That changes no other result. */
    default boolean wantsScores() {
        return true;
    }

    void windowsClosed(long count);

    void omitted(Omission reason);
}
