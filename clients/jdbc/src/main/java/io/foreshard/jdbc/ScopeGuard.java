package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a statement inside the scope of another customer than its connection's. Such a statement could run where the scope's customer has no rows, and
 * succeed. Thread-safe.
 */
final class ScopeGuard {

    private static final String INVALID_TRANSACTION_STATE = "25000";

    private static final Logger LOG = LoggerFactory.getLogger(ScopeGuard.class);

    private final Supplier<@Nullable String> scopes;
    private final boolean isStrict;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /**
     * @param scopes returns the customer of the calling thread's scope, or null if it has none
     * @param isStrict whether such statements are refused; otherwise the first one is logged
     */
    ScopeGuard(Supplier<@Nullable String> scopes, boolean isStrict) {
        this.scopes = scopes;
        this.isStrict = isStrict;
    }

    /** Returns a guard for a connection that no scope affects. */
    static ScopeGuard ignoringScopes() {
        return new ScopeGuard(() -> null, false);
    }

    /**
     * Call it before a statement is sent.
     *
     * @param customer for whom the connection was obtained, or null if for none
     */
    void check(@Nullable String customer) throws SQLException {
        String ofScope = scopes.get();
        if (ofScope == null || ofScope.equals(customer)) {
            return;
        }
        if (isStrict) {
            throw mismatch(ofScope, customer);
        }
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "a statement may miss its customer's rows; this is logged once, and strictScopes(true) refuses such statements",
                    mismatch(ofScope, customer));
        }
    }

    private static SQLException mismatch(String ofScope, @Nullable String customer) {
        String connection = customer == null
                ? "was obtained without a customer: open the scope before the transaction begins"
                : "for customer '" + customer
                        + "': a transaction serves one customer, so begin a new one inside the scope";
        return new SQLException(
                "this thread works for customer '" + ofScope + "', but the connection " + connection,
                INVALID_TRANSACTION_STATE);
    }
}
