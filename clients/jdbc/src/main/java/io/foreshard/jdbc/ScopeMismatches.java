package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a data source treats statements inside the scope of another customer than their connection's. Such a program may be correct. Thread-safe. */
final class ScopeMismatches {

    static final String INVALID_TRANSACTION_STATE = "25000";

    private static final Logger LOG = LoggerFactory.getLogger(ScopeMismatches.class);

    private final Refused refused;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Which of these statements are refused. */
    enum Refused {
        ALL,
        /** Those that {@link ScopeGuard} finds to have missed their rows. */
        MISSED_WRITES,
        NONE
    }

    ScopeMismatches(Refused refused) {
        this.refused = refused;
    }

    boolean refusesMissedWrites() {
        return refused == Refused.MISSED_WRITES;
    }

    void report(String mismatch) throws SQLException {
        if (refused == Refused.ALL) {
            throw new SQLException(mismatch, INVALID_TRANSACTION_STATE);
        }
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "a statement may miss its customer's rows; this is logged once, and strictScopes(true) refuses such statements",
                    new SQLException(mismatch, INVALID_TRANSACTION_STATE));
        }
    }
}
