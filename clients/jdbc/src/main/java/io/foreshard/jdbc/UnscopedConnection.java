package io.foreshard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;

/**
 * A connection of the application's own data source, for work without a customer. If it is used inside a scope, it does the customer's work in one fixed
 * database, wherever the customer is, so a {@link ScopeGuard} watches it. Not thread-safe.
 */
final class UnscopedConnection implements Proxies.Handler {

    private final Connection connection;
    private final ScopeGuard guard;

    private UnscopedConnection(Connection connection, ScopeGuard guard) {
        this.connection = connection;
        this.guard = guard;
    }

    static Connection around(Connection connection, ScopeGuard guard) {
        return Proxies.create(Connection.class, new UnscopedConnection(connection, guard));
    }

    @Override
    public @Nullable Object handle(Call call) throws SQLException {
        if (!Statement.class.isAssignableFrom(call.method().getReturnType())) {
            return call.on(connection);
        }
        guard.check(null);
        return watched((Statement) Objects.requireNonNull(call.on(connection)), call);
    }

    /** A statement may be prepared before a scope is opened, and executed inside it. */
    private Statement watched(Statement statement, Call factory) {
        Proxies.Handler handler = call -> {
            if (call.name().startsWith("execute")) {
                check(statement, call);
            }
            return call.on(statement);
        };
        Class<? extends Statement> type = factory.method().getReturnType().asSubclass(Statement.class);
        return statement instanceof PGStatement
                ? Proxies.create(type, handler, PGStatement.class)
                : Proxies.create(type, handler);
    }

    /** A refused batch is emptied, as JDBC requires. Otherwise its entries would run with the next one. */
    private void check(Statement statement, Call execution) throws SQLException {
        try {
            guard.check(null);
        } catch (SQLException refused) {
            if (execution.name().endsWith("Batch")) {
                statement.clearBatch();
            }
            throw refused;
        }
    }
}
