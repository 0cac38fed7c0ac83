package io.foreshard.operations.status;

import io.foreshard.operations.actions.Control;
import io.foreshard.operations.ledger.Benefit;
import io.foreshard.operations.moves.LiveMove;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a whole deployment. Immutable.
 *
 * @param health the worst of the parts
 * @param summary one sentence about the health
 * @param stuckMoves the oldest of the moves that need an operator
 * @param controls what operators have set; it is empty if etcd does not answer
 * @param benefit absent if the ledger cannot be read
 */
public record Status(
        Instant time,
        Health health,
        String summary,
        List<Part> parts,
        List<LiveMove> stuckMoves,
        List<Control> controls,
        @Nullable Benefit benefit) {

    public Status {
        parts = List.copyOf(parts);
        stuckMoves = List.copyOf(stuckMoves);
        controls = List.copyOf(controls);
    }

    /**
     * One server, one group of processes, or one thing to watch.
     *
     * @param name for example {@code partition us-east-1}
     * @param text what was found, and what to do if it is not well
     * @param lagSeconds how far a job is behind the clock; absent for other parts, and if it is not known
     * @param accessLog the figures of an access log; absent for other parts, and if they are not known
     * @param mode {@code act} or {@code advise}, as the running planner reports it; absent for other parts, and if it is not known
     * @param staleReads how many reads of a region were answered under {@code staleIfError} in the last hour; absent for other parts, and if it is not known
     * @param distantStrictReads how many reads of a region went to another region in the last hour, because no cache was allowed to answer; absent for other parts, and if it is not known
     */
    public record Part(
            Kind kind,
            String name,
            Health health,
            String text,
            @Nullable Long lagSeconds,
            @Nullable AccessLog accessLog,
            @Nullable String mode,
            @Nullable Long staleReads,
            @Nullable Long distantStrictReads) {

        public Part(
                Kind kind,
                String name,
                Health health,
                String text,
                @Nullable Long lagSeconds,
                @Nullable AccessLog accessLog,
                @Nullable String mode) {
            this(kind, name, health, text, lagSeconds, accessLog, mode, null, null);
        }

        public Part(
                Kind kind,
                String name,
                Health health,
                String text,
                @Nullable Long lagSeconds,
                @Nullable AccessLog accessLog) {
            this(kind, name, health, text, lagSeconds, accessLog, null);
        }

        public Part(Kind kind, String name, Health health, String text) {
            this(kind, name, health, text, null, null);
        }
    }

    /**
     * What the analyzer has read from one region.
     *
     * @param region absent for the records that were rejected before their region was known
     * @param latestAccess absent if the region has had none, as are the next two
     * @param latestArrival when the analyzer last accepted an access
     * @param delayMillis the mean age of the accesses when the analyzer read them, in the minute of the latest arrival
     * @param accepted accesses in the last hour
     * @param rejected records in the last hour, by reason, the most frequent first
     * @param rejectedShare from 0 to 1, of the region's records in the last hour; without a region, of all records
     * @param excluded the records of the last hour that were refused requests or lack {@code accessLogs.only}; they are in no other figure
     */
    public record AccessLog(
            @Nullable String region,
            @Nullable Instant latestAccess,
            @Nullable Instant latestArrival,
            @Nullable Long delayMillis,
            long accepted,
            Map<String, Long> rejected,
            double rejectedShare,
            long excluded) {

        public AccessLog {
            rejected = Collections.unmodifiableMap(new LinkedHashMap<>(rejected));
        }
    }

    /** What a part is. */
    public enum Kind {
        KAFKA,
        ETCD,
        PARTITION,
        CACHE,
        EXECUTORS,
        SIDECARS,
        JOB,
        ACCESS_LOG,
        DEAD_LETTERS,
        MOVES,
        POLICIES
    }
}
