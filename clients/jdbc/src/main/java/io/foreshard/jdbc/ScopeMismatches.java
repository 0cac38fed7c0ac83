package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles statements inside the scope of another customer than their connection's. Such a program may be correct, so refusing is an option. Thread-safe. */
final class ScopeMismatches {

    private static final Logger LOG = LoggerFactory.getLogger(ScopeMismatches.class);
    private static final String INVALID_TRANSACTION_STATE = "25000";

    private final boolean refuses;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    ScopeMismatches(boolean refuses) {
        this.refuses = refuses;
    }

    void report(String mismatch) throws SQLException {
        if (refuses) {
            throw new SQLException(mismatch, INVALID_TRANSACTION_STATE);
        }
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "a statement may miss its customer's rows; this is logged once, and strictScopes(true) refuses such statements",
                    new SQLException(mismatch, INVALID_TRANSACTION_STATE));
        }
    }
}
