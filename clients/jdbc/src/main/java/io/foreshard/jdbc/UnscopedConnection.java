package io.foreshard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * A connection of the application's own data source, for work without a customer. If it is used inside a scope, it does the customer's work in one fixed
 * database, wherever the customer is, so a {@link ScopeGuard} watches it. Not thread-safe.
 */
final class UnscopedConnection implements Proxies.Handler {

    private final Connection connection;
    private final ScopeGuard guard;

    /** The driver's connection, once a statement has been watched. */
    private @Nullable BaseConnection postgres;

    private UnscopedConnection(Connection connection, ScopeGuard guard) {
        this.connection = connection;
        this.guard = guard;
    }

    static Connection around(Connection connection, ScopeGuard guard) {
        return Proxies.create(Connection.class, new UnscopedConnection(connection, guard));
    }

    @Override
    public @Nullable Object handle(Call call) throws SQLException {
        if (Statement.class.isAssignableFrom(call.method().getReturnType())) {
            guard.reportMismatch();
            boolean watches = guard.checksWrites() && connection.isWrapperFor(BaseConnection.class);
            Object created = call.on(connection);
            return watches && created instanceof Statement statement ? watched(statement, call) : created;
        }
        boolean commits = call.name().equals("commit")
                || (call.name().equals("setAutoCommit") && Boolean.TRUE.equals(call.argument(0)));
        if (postgres != null && (commits || (call.name().equals("rollback") && call.count() == 0))) {
            SQLException refusal = guard.takeRefusal(postgres.getTransactionState() == TransactionState.FAILED);
            if (refusal != null && commits) {
                connection.rollback();
                throw refusal;
            }
        }
        return call.on(connection);
    }

    private Statement watched(Statement statement, Call factory) throws SQLException {
        BaseConnection driver = connection.unwrap(BaseConnection.class);
        postgres = driver;
        StatementTexts texts = new StatementTexts(factory);
        Proxies.Handler handler = call -> {
            if (call.name().startsWith("execute")) {
                return guard.execute(driver, statement, texts.take(call), () -> call.on(statement));
            }
            Object result = call.on(statement);
            texts.apply(call);
            return result;
        };
        Class<? extends Statement> type = factory.method().getReturnType().asSubclass(Statement.class);
        return statement instanceof PGStatement
                ? Proxies.create(type, handler, PGStatement.class)
                : Proxies.create(type, handler);
    }
}
