package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one of the application's connections. Each one enters at the customer's home before its first statement. Until then
 * nothing of the application's has been sent, so it can wait or go to another home. From then on it stays on its session whatever happens,
 * and nothing is repeated. Not thread-safe.
 */
final class TransactionControl {

    private final String customer;
    private final Shared shared;
    private final OpenSessions sessions;
    private final ScopeGuard guard;

    /** The session on which the open transaction has entered. */
    private @Nullable PartitionSession entered;

    /** Whether the open transaction exists for one statement of a connection with autocommit, and ends with it. */
    private boolean implicit;

    private boolean wrote;
    private long databaseNanos;

    TransactionControl(String customer, Shared shared, OpenSessions sessions, ScopeGuard guard) {
        this.customer = customer;
        this.shared = shared;
        this.sessions = sessions;
        this.guard = guard;
    }

    /** @param timeoutSeconds the statement's timeout, or 0 if it has none */
    Wait newWait(int timeoutSeconds) {
        return new Wait(customer, shared.maximumWait(), timeoutSeconds);
    }

    /** Runs work of the application exactly once, in a transaction that has entered. */
    @Nullable
    Object run(Wait wait, PartitionSession.Work work) throws SQLException {
        return run(wait, List.of(), work);
    }

    /** @param sql what the work sends */
    @Nullable
    Object run(Wait wait, List<String> sql, PartitionSession.Work work) throws SQLException {
        sessions.checkOpen();
        guard.check(customer);
        TransactionEnds.check(sql);
        long since = System.nanoTime();
        PartitionSession session = enter(wait);
        PartitionSession.Work statement = same -> runStatement(session, wait, sql, work, since);
        if (wait.timeoutSeconds() == 0) {
            return statement.on(session);
        }
        // The driver enforces a timeout by asking the server to cancel, which a silent server never does.
        long silenceMillis = TimeUnit.SECONDS.toMillis(wait.timeoutSeconds()) + PartitionSession.ANSWER_MILLIS;
        return session.within((int) Math.min(silenceMillis, Integer.MAX_VALUE), statement);
    }

    private @Nullable Object runStatement(
            PartitionSession session, Wait wait, List<String> sql, PartitionSession.Work work, long since)
            throws SQLException {
        Object result;
        try {
            wait.checkNotCancelled();
            sessions.state().workBegins(session, sql);
            result = work.on(session);
        } catch (SQLException e) {
            statementFailed(e);
            throw e;
        } catch (RuntimeException | Error e) {
            abandonImplicit();
            throw e;
        }
        databaseNanos += System.nanoTime() - since;
        statementEnded();
        return result;
    }

    private PartitionSession enter(Wait wait) throws SQLException {
        forgetIfEnded();
        PartitionSession session = entered;
        if (session != null) {
            return session;
        }
        session = sessions.current();
        boolean wasBegun = session != null && hasUnseenWork(session);
        if (session != null && wasBegun) {
            // A rollback would lose that work, so a refusal is the application's to handle.
            FenceFunction.enter(session, shared.homes(), customer, wait);
        } else {
            session = (PartitionSession) Objects.requireNonNull(sessions.atHome(
                    wait, home -> home.within(wait.answerMillis(), same -> admit(home, wait))));
        }
        implicit = !wasBegun && Boolean.TRUE.equals(sessions.autoCommit());
        entered = session;
        return session;
    }

    private PartitionSession admit(PartitionSession session, Wait wait) throws SQLException {
        try {
            FenceFunction.enter(session, shared.homes(), customer, wait);
            return session;
        } catch (SQLException refused) {
            try {
                session.end(false);
            } catch (SQLException e) {
                session.abort();
                refused.addSuppressed(e);
            }
            throw refused;
        }
    }

    /** Whether the application has begun a transaction on an object of the driver. */
    private static boolean hasUnseenWork(PartitionSession session) {
        return session.isExposed() && !session.isIdle();
    }

    /** The application can end a transaction by SQL, too. */
    private void forgetIfEnded() {
        if (entered != null && entered.isIdle()) {
            forget(true);
        }
    }

    private void forget(boolean committed) {
        if (entered != null) {
            shared.accesses()
                    .ifPresent(
                            reports -> reports.add(shared.homes().itemOf(customer), wrote && committed, databaseNanos));
        }
        if (committed) {
            sessions.state().committed();
        } else {
            sessions.state().rolledBack();
        }
        entered = null;
        implicit = false;
        wrote = false;
        databaseNanos = 0;
    }

    /**
     * Makes a call that reads and writes no rows of the customer, such as a setter. It does not enter, and it goes to the next home if it
     * fails outside of a transaction.
     */
    @Nullable
    Object prepare(PartitionSession.Work work) throws SQLException {
        Wait wait = newWait(0);
        PartitionSession open = open();
        return open != null
                ? work.on(open)
                : withoutEntering(wait, session -> session.within(wait.answerMillis(), work));
    }

    /** As {@link #prepare}, for calls that may take long, such as queries of the catalog. */
    @Nullable
    Object withoutEntering(Wait wait, PartitionSession.Work work) throws SQLException {
        PartitionSession open = open();
        if (open != null) {
            return work.on(open);
        }
        return sessions.atHome(wait, session -> {
            // Without autocommit the driver begins a transaction for its own queries. No transaction is left open that
            // has not entered.
            session.end(!session.hasFailedTransaction());
            Object result = work.on(session);
            session.end(true);
            return result;
        });
    }

    /** The session of the application's open transaction, or null. */
    private @Nullable PartitionSession open() throws SQLException {
        sessions.checkOpen();
        forgetIfEnded();
        PartitionSession current = sessions.current();
        return entered == null && current != null && hasUnseenWork(current) ? current : entered;
    }

    boolean isImplicit() {
        return implicit;
    }

    /** The application has sent BEGIN itself, although autocommit is on, so it will also end the transaction. */
    void keepOpen() {
        implicit = false;
    }

    /** The open transaction counts as a write in the forecasts. */
    void countAsWrite() {
        wrote = true;
    }

    /** Ends an implicit transaction. A COPY keeps it until its last row, and then calls this again. */
    void statementEnded() throws SQLException {
        PartitionSession session = entered;
        if (session != null && implicit && !session.isCopying()) {
            end(!session.hasFailedTransaction());
        }
        forgetIfEnded();
    }

    /** As with the driver alone, a statement is committed if only the driver objects to it, for instance to a missing result. */
    void statementFailed(SQLException failure) {
        if (entered != null && entered.isIdle()) {
            sessions.state().rolledBack(); // The application's own COMMIT has failed.
        }
        try {
            statementEnded();
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    /** Rolls an implicit transaction back by closing its session, when the driver may have stopped in the middle of a message. */
    void abandonImplicit() {
        if (entered != null && implicit) {
            entered.abort();
            forget(false);
        }
    }

    /** Commits or rolls back. It reaches every session, since the application may have worked on objects of the driver. */
    void end(boolean commit) throws SQLException {
        long since = System.nanoTime();
        PartitionSession own = entered;
        boolean committed = false;
        SQLException failure = null;
        try {
            if (own != null) {
                boolean failed = own.hasFailedTransaction();
                failure = tryToEnd(own, commit, null);
                committed = commit && !failed && failure == null;
            }
            for (PartitionSession session : sessions.all()) {
                failure = tryToEnd(session, commit && failure == null, failure);
            }
        } finally {
            databaseNanos += System.nanoTime() - since;
            forget(committed);
        }
        sessions.releaseBroken();
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns the first failure. */
    private static @Nullable SQLException tryToEnd(
            PartitionSession session, boolean commit, @Nullable SQLException earlier) {
        try {
            session.end(commit);
            return earlier;
        } catch (SQLException e) {
            if (!session.isIdle()) {
                session.abort();
            }
            return earlier == null ? e : earlier;
        }
    }
}
