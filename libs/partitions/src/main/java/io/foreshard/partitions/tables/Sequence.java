package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.math.LongMath;
import io.foreshard.core.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A sequence in one partition. All numbers of a descending sequence are negated here, so that every sequence counts upwards; {@link #signed} converts
 * in both directions. Immutable.
 *
 * @param facts its definition and position, as {@code sequence-rule.sql} takes them
 * @param columns those that hold its numbers
 */
record Sequence(PartitionId partition, String name, JsonNode facts, List<IdColumn> columns) {

    /**
     * @param max the highest number of its type
     * @param isGuess whether the application may as well fill it from elsewhere
     * @param isSearchable whether this role can read all its values from an index
     * @param isEntityId whether it looks like the id of a JPA entity
     */
    record IdColumn(String table, String name, long max, boolean isGuess, boolean isSearchable, boolean isEntityId) {}

    /** Whether this role can see its position. If not, only its name and its columns may be used. */
    boolean isReadable() {
        return facts.path("is_readable").asBoolean();
    }

    /** Returns the columns that draw from it, or that own it and have no default, each with its table. */
    Set<String> filledColumns() {
        Set<String> filled = new HashSet<>();
        facts.path("columns").forEach(column -> filled.add(column.asText()));
        return filled;
    }

    boolean ascends() {
        return facts.path("increment").asLong() > 0;
    }

    long signed(long number) {
        return ascends() ? number : LongMath.saturatedSubtract(0, number);
    }

    long step() {
        return number("increment");
    }

    long start() {
        return number("start");
    }

    long min() {
        return number(ascends() ? "min" : "max");
    }

    /** Returns the highest number that the sequence can give and its columns can hold. */
    long max() {
        return Math.min(number(ascends() ? "max" : "min"), typeMax());
    }

    /** Returns the highest number of the narrowest type among the sequence and its columns. */
    long typeMax() {
        long own = switch (facts.path("type").asText()) {
            case "smallint" -> Short.MAX_VALUE;
            case "integer" -> Integer.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
        return columns.stream()
                .filter(column -> !column.isGuess())
                .mapToLong(IdColumn::max)
                .reduce(own, Math::min);
    }

    /** Returns the number that it gave last, or its first one if it is unused. */
    long last() {
        return number("last");
    }

    long next() {
        return isUsed() ? LongMath.saturatedAdd(last(), step()) : last();
    }

    boolean isUsed() {
        return facts.path("used").asBoolean();
    }

    boolean cycles() {
        return facts.path("cycles").asBoolean();
    }

    String comment() {
        return facts.path("comment").asText("");
    }

    /** Returns a statement that sets the step. It also empties the caches of other sessions, and keeps them from drawing until the transaction ends. */
    String alterStep(long step) {
        return "ALTER SEQUENCE %s INCREMENT BY %s;".formatted(name, signed(step));
    }

    /** Returns the statements that let it continue above this number with its present remainder. They never set it back. */
    String advancePast(long number) {
        return alterStep(step()) + " " + setPosition(number, step(), "last_value");
    }

    /**
     * Returns a statement that goes to the first position from this number on that is not behind the present one. It has to follow {@link #alterStep}.
     *
     * @param anchor SQL for a number whose remainder the position gets
     */
    String setPosition(long number, long step, String anchor) {
        return "SELECT setval(%s, (n + mod(mod(%s - n, %3$s) + %3$s, %3$s))::bigint) FROM %4$s, %5$s(last_value, %6$s.0) n;"
                .formatted(
                        Scripts.literal(name),
                        anchor,
                        signed(step),
                        name,
                        ascends() ? "greatest" : "least",
                        signed(number));
    }

    private long number(String fact) {
        return signed(facts.path(fact).asLong());
    }
}
