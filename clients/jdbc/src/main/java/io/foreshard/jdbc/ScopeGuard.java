package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the scope of each thread, and refuses a statement on a connection that was obtained for other work. Such a statement could run where the scope's
 * customer has no rows, and succeed. Thread-safe.
 */
final class ScopeGuard {

    static final String INVALID_TRANSACTION_STATE = "25000";

    /** No scope is ever opened on this guard, so it suits a connection that no scope affects. */
    static final ScopeGuard IGNORING_SCOPES = new ScopeGuard();

    /** @param customer null if the thread works for the local customers */
    private record Work(@Nullable String customer) {}

    @SuppressWarnings(
            "ThreadLocalUsage") // each data source has its own scopes, and the outermost one removes the entry
    private final ThreadLocal<@Nullable Work> scopes = new ThreadLocal<>();

    /** @param customer null for work over the local customers */
    ForeshardDataSource.Scope open(@Nullable String customer) {
        Work before = scopes.get();
        scopes.set(new Work(customer));
        return () -> {
            if (before == null) {
                scopes.remove();
            } else {
                scopes.set(before);
            }
        };
    }

    boolean hasScope() {
        return scopes.get() != null;
    }

    Optional<String> customer() {
        return Optional.ofNullable(scopes.get()).map(Work::customer);
    }

    /**
     * Call it before a statement is sent.
     *
     * @param customer for whom the connection was obtained, or null if for none
     */
    void check(@Nullable String customer) throws SQLException {
        Work work = scopes.get();
        if (work == null || Objects.equals(work.customer(), customer)) {
            return;
        }
        throw new SQLException(
                "this thread works for "
                        + (work.customer() == null ? "the local customers" : "customer '" + work.customer() + "'")
                        + ", but the connection was obtained "
                        + (customer == null ? "without a customer" : "for customer '" + customer + "'")
                        + ": open the scope before the transaction begins, or begin a new one inside the scope."
                        + " With Spring's starter, move the annotation to the method that begins the transaction,"
                        + " or to the controller's method if spring.jpa.open-in-view is on",
                INVALID_TRANSACTION_STATE);
    }
}
