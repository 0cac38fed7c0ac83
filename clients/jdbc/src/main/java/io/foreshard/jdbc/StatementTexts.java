package io.foreshard.jdbc;

import java.util.ArrayList;
import java.util.List;

/** Follows the calls of one statement, to know which SQL an execution sends. Not thread-safe. */
final class StatementTexts {

    private final List<String> prepared;
    private final List<String> batch = new ArrayList<>();

    /** @param factory a call of the connection, such as {@code prepareStatement} */
    StatementTexts(Call factory) {
        this.prepared = factory.argument(0) instanceof String sql ? List.of(sql) : List.of();
    }

    /** Takes note of a call that the driver has accepted. */
    void apply(Call call) {
        if (call.name().equals("addBatch") && call.argument(0) instanceof String sql) {
            batch.add(sql);
        } else if (call.name().equals("clearBatch")) {
            batch.clear();
        }
    }

    /** Returns the SQL of this execution. That of a batch is forgotten, since every execution empties the batch. */
    List<String> take(Call execution) {
        if (execution.argument(0) instanceof String sql) {
            return List.of(sql);
        }
        if (batch.isEmpty()) {
            return prepared;
        }
        List<String> entries = List.copyOf(batch);
        batch.clear();
        return entries;
    }
}
