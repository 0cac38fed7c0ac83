package io.foreshard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;

/**
 * A connection of the application's own data source, for work without a customer. It leads to one fixed database, where a statement would miss the rows
 * of customers who live elsewhere, and succeed. It therefore serves no customer's scope, and uses customers' tables only for work that is meant for the
 * local customers. Not thread-safe.
 */
final class UnscopedConnection implements Proxies.Handler {

    /**
     * A schema migration is meant for one database. These tools are known by their packages, because applications start them in many ways and on any
     * thread.
     */
    private static final List<String> SCHEMA_TOOLS = List.of(
            "org.flywaydb.", "liquibase.", "org.hibernate.tool.schema.", "org.springframework.jdbc.datasource.init.");

    private final Connection connection;
    private final ScopeGuard guard;
    private final GroupedTables tables;
    private final Connection proxy;

    private UnscopedConnection(Connection connection, ScopeGuard guard, GroupedTables tables) {
        this.connection = connection;
        this.guard = guard;
        this.tables = tables;
        this.proxy = Proxies.create(Connection.class, this);
    }

    static Connection around(Connection connection, ScopeGuard guard, GroupedTables tables) {
        return new UnscopedConnection(connection, guard, tables).proxy;
    }

    @Override
    public @Nullable Object handle(Call call) throws SQLException {
        if (!Statement.class.isAssignableFrom(call.method().getReturnType())) {
            return call.on(connection);
        }
        guard.check(null);
        return watched((Statement) Objects.requireNonNull(call.on(connection)), call);
    }

    /** A statement may be prepared in one scope, and executed in another. */
    private Statement watched(Statement statement, Call factory) {
        StatementTexts texts = new StatementTexts(factory);
        Proxies.Handler handler = call -> {
            if (call.name().startsWith("execute")) {
                check(statement, call, texts.take(call));
            }
            Object result = call.on(statement);
            texts.apply(call);
            return call.name().equals("getConnection") ? proxy : result;
        };
        Class<? extends Statement> type = factory.method().getReturnType().asSubclass(Statement.class);
        return statement instanceof PGStatement
                ? Proxies.create(type, handler, PGStatement.class)
                : Proxies.create(type, handler);
    }

    /** A refused batch is emptied, as JDBC requires. Otherwise its entries would run with the next one. */
    private void check(Statement statement, Call execution, List<String> sql) throws SQLException {
        try {
            guard.check(null);
            if (!guard.hasScope()) {
                checkTables(sql);
            }
        } catch (SQLException refused) {
            if (execution.name().endsWith("Batch")) {
                statement.clearBatch();
            }
            throw refused;
        }
    }

    private void checkTables(List<String> sql) throws SQLException {
        Optional<String> table = tables.usedBy(sql, connection);
        if (table.isEmpty() || StackWalker.getInstance().walk(UnscopedConnection::includeSchemaTool)) {
            return;
        }
        throw new SQLException("""
                this thread works for no customer, so its statement on %s would miss the rows of customers in other partitions. \
                Name the customer with customer(id) of the data source, or pass it to another thread with withCurrentCustomer. \
                With Spring's starter, use foreshard.customer-from for a request, @FindCustomer for a login or a queued job, \
                and foreshard.executors for an executor. If the work is meant for whichever customers are in this database, \
                declare that with localCustomers() or @ForLocalCustomers""".formatted(table.get()), ScopeGuard.INVALID_TRANSACTION_STATE);
    }

    private static boolean includeSchemaTool(Stream<StackWalker.StackFrame> callers) {
        return callers.anyMatch(caller -> SCHEMA_TOOLS.stream().anyMatch(caller.getClassName()::startsWith));
    }
}
