package io.foreshard.operations;

import java.time.Instant;
import java.util.List;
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
     */
    public record Part(
            Kind kind,
            String name,
            Health health,
            String text,
            @Nullable Long lagSeconds) {

        public Part(Kind kind, String name, Health health, String text) {
            this(kind, name, health, text, null);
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
        DEAD_LETTERS,
        MOVES
    }
}
