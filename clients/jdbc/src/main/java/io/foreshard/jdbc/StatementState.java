package io.foreshard.jdbc;

import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The options, the parameters and the batch of a statement, from which an equal statement is built at the customer's next home. It holds
 * {@linkplain Call#snapshot snapshots} only. Not thread-safe.
 */
final class StatementState {

    private static final Set<String> CHANGES =
            Set.of("addBatch", "clearBatch", "clearParameters", "registerOutParameter", "closeOnCompletion");

    private final Map<String, Call> options = new LinkedHashMap<>();
    private final Map<String, Call> parameters = new LinkedHashMap<>();
    private final List<BatchEntry> batch = new ArrayList<>();

    private record BatchEntry(List<Call> parameters, Call addBatch) {}

    static boolean isChangedBy(Call call) {
        return call.isSetter() || CHANGES.contains(call.name());
    }

    /** Whether the driver writes the argument to the database during this setter's call, and keeps only its number. */
    static boolean writesLargeObject(Call call) {
        Object value = call.argument(1);
        boolean asLargeObject = call.name().equals("setBlob")
                || (call.name().equals("setObject")
                        && Integer.valueOf(Types.BLOB).equals(call.argument(2)));
        return call.isSetter() && value != null && (asLargeObject || value instanceof Blob || value instanceof Clob);
    }

    /** Takes note of a call that the driver has accepted. */
    void apply(Call call) {
        switch (call.name()) {
            case "addBatch" -> batch.add(new BatchEntry(List.copyOf(parameters.values()), call));
            case "clearBatch" -> clearBatch();
            case "clearParameters" -> parameters.clear();
            case "registerOutParameter" -> parameters.put("out " + call.argument(0), call);
            default -> {
                if (call.count() > 1) {
                    parameters.put("in " + call.argument(0), call);
                } else {
                    options.remove(call.name());
                    options.put(call.name(), call);
                }
            }
        }
    }

    /** A large object does not exist at another home. The parameter is not set there, so the driver refuses to execute the statement. */
    void forgetParameter(Call setter) {
        parameters.remove("in " + setter.argument(0));
    }

    boolean hasBatch() {
        return !batch.isEmpty();
    }

    void clearBatch() {
        batch.clear();
    }

    /** Brings a new statement into this state. */
    void restore(Statement statement) throws SQLException {
        repeat(options.values(), statement);
        for (BatchEntry entry : batch) {
            repeat(entry.parameters(), statement);
            var _ = entry.addBatch().on(statement);
            if (statement instanceof PreparedStatement prepared) {
                prepared.clearParameters();
            }
        }
        repeat(parameters.values(), statement);
    }

    private static void repeat(Iterable<Call> calls, Statement statement) throws SQLException {
        for (Call call : calls) {
            var _ = call.on(statement);
        }
    }
}
