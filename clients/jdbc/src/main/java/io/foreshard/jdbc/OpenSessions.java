package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions behind one of the application's connections: the one at the customer's home, and those at former homes from which the
 * application still reads results, at most one for each partition. This is the only place that connects. Not thread-safe, except for
 * {@link #abort} and {@link #close}.
 */
final class OpenSessions {

    /** A home that was just learned is tried even if the time is over, but two partitions may name each other for a while. */
    private static final int MAX_LATE_ATTEMPTS = 2;

    private final String customer;
    private final HomeCache homes;
    private final Pools pools;
    private final SessionState state;
    private final Map<String, PartitionSession> held = new ConcurrentHashMap<>();
    private final Map<String, Call> settings = new LinkedHashMap<>();
    private volatile @Nullable PartitionSession current;
    private volatile boolean closed;

    /** Where the latest attempt went; null if the sidecar did not name a home. */
    private @Nullable Location tried;

    /** Null until the application sets it or the first session shows how its pool is configured. */
    private @Nullable Boolean autoCommit;

    OpenSessions(String customer, HomeCache homes, Pools pools) {
        this.customer = customer;
        this.homes = homes;
        this.pools = pools;
        this.state = new SessionState(customer, pools);
    }

    /**
     * Does work at the customer's home as far as it is known. If the work is refused or the home does not answer, it is repeated there or
     * at the next home until the wait is over. So the work must be harmless to repeat: none of the application's statements is.
     */
    @Nullable
    Object atHome(Wait wait, PartitionSession.Work work) throws SQLException {
        int lateAttempts = 0;
        while (true) {
            checkOpen();
            wait.checkNotCancelled();
            try {
                return work.on(connect(wait));
            } catch (SQLException e) {
                FenceFunction.Refusal refusal = FenceFunction.refusal(e);
                if (refusal == FenceFunction.Refusal.FINAL || closed) {
                    throw e;
                }
                boolean moved = follow(refusal, e);
                if (wait.isOver() && !(moved && lateAttempts++ < MAX_LATE_ATTEMPTS)) {
                    throw wait.expired(e);
                }
                if (!moved) {
                    wait.pause();
                }
            }
        }
    }

    private PartitionSession connect(Wait wait) throws SQLException {
        PartitionSession session = current;
        if (session != null && !session.isBroken()) {
            return session;
        }
        leave();
        tried = null;
        Location location = homes.of(customer);
        tried = location;
        session = held.get(location.server());
        if (session != null && session.isIdle() && session.isBroken()) {
            release(session);
            session = null;
        }
        boolean isBorrowedAnew = session == null;
        if (session == null) {
            session = state.hasWorked() ? pools.borrowUnused(location) : pools.borrow(location);
            held.put(location.server(), session);
        } else if (!session.isIdle()) {
            // The application has begun this transaction on an object of the driver, and only the application may end
            // it.
            throw new SQLException(
                    "customer '" + customer + "' has moved during the transaction; roll it back", "25000");
        }
        try {
            checkOpen();
            Call networkTimeout = settings.get("setNetworkTimeout");
            if (networkTimeout != null) {
                var _ = session.call(networkTimeout); // first, since it is the timeout that the next line restores
            }
            var _ = session.within(wait.answerMillis(), next -> configure(next, isBorrowedAnew));
        } catch (SQLException | RuntimeException e) {
            release(session);
            throw e;
        }
        current = session;
        return session;
    }

    private @Nullable Object configure(PartitionSession session, boolean isBorrowedAnew) throws SQLException {
        if (autoCommit == null) {
            autoCommit = session.driver().getAutoCommit();
        }
        if (isBorrowedAnew) {
            state.borrowed(session);
        }
        for (Call setting : settings.values()) {
            var _ = session.call(setting);
            session.end(true); // without autocommit, setSchema begins a transaction
        }
        session.setAutoCommit(autoCommit);
        state.restore(session);
        return null;
    }

    /** Returns whether another home is known after a refusal, and leaves the session if it is of no further use. */
    private boolean follow(FenceFunction.Refusal refusal, SQLException e) throws SQLException {
        PartitionSession session = current;
        // A move may be aborted, so a session with the application's state is kept until there is another home. Any
        // other serves other customers meanwhile.
        if (!state.hasWorked() || (session != null && session.isBroken())) {
            leave();
        }
        Location refused = tried;
        boolean moved = refusal == FenceFunction.Refusal.ELSEWHERE
                && refused != null
                && !homes.after(refused, customer, FenceFunction.successor(e)).equals(refused);
        if (moved) {
            leave();
        }
        return moved;
    }

    private void leave() throws SQLException {
        PartitionSession session = current;
        if (session != null) {
            state.save(session);
            if (session.isBroken()) {
                release(session);
            }
        }
        current = null;
        releaseUnneeded();
    }

    /** Returns the sessions at former homes to their pools, as soon as the application holds nothing of them. */
    void releaseUnneeded() {
        for (PartitionSession session : held.values()) {
            if (!session.equals(current) && !session.isNeeded()) {
                release(session);
            }
        }
    }

    /** Between two transactions, a session that has broken is given up, so that the next transaction gets a new one. */
    void releaseBroken() throws SQLException {
        for (PartitionSession session : held.values()) {
            if (session.isBroken()) {
                release(session);
            }
        }
    }

    private void release(PartitionSession session) {
        if (session.equals(current)) {
            current = null;
        }
        held.remove(session.location().server(), session);
        session.release();
    }

    /** The session of the latest call, which may be at a home that the customer has left since. */
    @Nullable
    PartitionSession current() {
        return current;
    }

    SessionState state() {
        return state;
    }

    Collection<PartitionSession> all() {
        return held.values();
    }

    /** Takes note of a setting that the current session has accepted, for the sessions after it. */
    void remember(Call setting) {
        String key = setting.argument(0) instanceof String name && setting.count() > 1
                ? setting.name() + " " + name
                : setting.name();
        settings.remove(key);
        settings.put(key, setting);
        state.setterCalled();
    }

    /** Null if it depends on a pool that has not been asked yet. */
    @Nullable
    Boolean autoCommit() {
        return autoCommit;
    }

    /** No transaction may be open when autocommit is switched on. */
    void setAutoCommit(boolean wanted) throws SQLException {
        autoCommit = wanted;
        for (PartitionSession session : held.values()) {
            if (!session.isBroken()) {
                session.setAutoCommit(wanted);
            }
        }
    }

    boolean isClosed() {
        return closed;
    }

    void checkOpen() throws SQLException {
        if (closed) {
            throw new SQLException("the connection is closed", "08003");
        }
    }

    /** Closes the sockets without waiting for a statement that is running. */
    void abort() {
        closed = true;
        held.values().forEach(PartitionSession::abort);
        close();
    }

    void close() {
        closed = true;
        held.values().forEach(this::release);
    }
}
