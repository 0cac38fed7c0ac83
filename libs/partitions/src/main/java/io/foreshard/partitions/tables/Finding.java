package io.foreshard.partitions.tables;

import java.util.Comparator;

/**
 * Something about the tables of a group that their owner has to change, or should know. Findings sort with the most severe first.
 *
 * @param remedy a statement, or what to do
 */
public record Finding(Severity severity, String problem, String remedy) implements Comparable<Finding> {

    private static final Comparator<Finding> ORDER = Comparator.comparing(Finding::severity)
            .thenComparing(Finding::problem)
            .thenComparing(Finding::remedy);

    public enum Severity {
        /** No customer moves until it is corrected. */
        BLOCKS,
        /** Some moves will be refused, or the application can go wrong after a move. */
        WARNING,
        /** Moves are slower than they could be. */
        NOTE
    }

    public boolean blocks() {
        return severity == Severity.BLOCKS;
    }

    /** Whether the remedy is one statement that creates an index. */
    boolean needsIndex() {
        return remedy.startsWith("CREATE INDEX CONCURRENTLY ON ")
                || remedy.startsWith("CREATE UNIQUE INDEX CONCURRENTLY ON ");
    }

    @Override
    public int compareTo(Finding other) {
        return ORDER.compare(this, other);
    }
}
