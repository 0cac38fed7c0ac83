package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyDual;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.copy.CopyOperation;
import org.postgresql.copy.CopyOut;

/**
 * The driver's COPY for a customer: each one is a statement of a transaction that has entered, wherever the customer is by then. The
 * superclass builds all its other methods on the three that are replaced here. Not thread-safe.
 */
final class CustomerCopies extends CopyManager {

    private final TransactionControl transactions;

    @FunctionalInterface
    private interface Start {
        CopyOperation on(CopyManager copies) throws SQLException;
    }

    /** @param any gives the superclass its encoding, which is the same in every session */
    CustomerCopies(PartitionSession any, TransactionControl transactions) throws SQLException {
        super(any.postgres());
        this.transactions = transactions;
    }

    @Override
    public CopyIn copyIn(String sql) throws SQLException {
        return start(CopyIn.class, copies -> copies.copyIn(sql));
    }

    @Override
    public CopyOut copyOut(String sql) throws SQLException {
        return start(CopyOut.class, copies -> copies.copyOut(sql));
    }

    @Override
    public CopyDual copyDual(String sql) throws SQLException {
        return start(CopyDual.class, copies -> copies.copyDual(sql));
    }

    private <T extends CopyOperation> T start(Class<T> type, Start start) throws SQLException {
        CopyOperation operation =
                type.cast(Objects.requireNonNull(transactions.run(transactions.newWait(0), session -> {
                    CopyOperation started = start.on(session.postgres().getCopyAPI());
                    session.copyStarted(started);
                    if (started instanceof CopyIn) {
                        transactions.countAsWrite();
                    }
                    return started;
                })));
        return Proxies.create(type, call -> operation.isActive() ? proceed(operation, call) : call.on(operation));
    }

    /** With autocommit, the call that ends the COPY also ends its transaction. */
    private @Nullable Object proceed(CopyOperation operation, Call call) throws SQLException {
        Object result;
        try {
            result = call.on(operation);
        } catch (SQLException e) {
            transactions.statementFailed(e);
            throw e;
        }
        if (call.name().equals("cancelCopy") && operation instanceof CopyOut) {
            transactions.abandonImplicit(); // the server may still be sending rows
        }
        transactions.statementEnded();
        return result;
    }
}
