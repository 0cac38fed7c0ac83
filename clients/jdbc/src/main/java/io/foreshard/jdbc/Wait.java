package io.foreshard.jdbc;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call's wait for a customer who is being moved or whose home does not answer. It ends with {@code maximumWait}, with the statement's
 * timeout, or when the statement is cancelled. Only {@link #cancel} may be called by another thread.
 */
final class Wait {

    private static final String CANCELLED = "57014";
    private static final long MAX_PAUSE_MILLIS = 50;

    /** However little time is left, a server on another continent gets enough for its answer. */
    private static final int MIN_ANSWER_MILLIS = 1000;

    private final long since = System.nanoTime();
    private final String customer;
    private final int timeoutSeconds;
    private final boolean endsWithTimeout;
    private final long limitMillis;
    private long pauseMillis = 1;
    private volatile boolean cancelled;
    private volatile @Nullable Statement running;

    /** @param timeoutSeconds the statement's timeout, or 0 if it has none */
    Wait(String customer, Duration maximumWait, int timeoutSeconds) {
        long timeoutMillis = TimeUnit.SECONDS.toMillis(timeoutSeconds);
        this.customer = customer;
        this.timeoutSeconds = timeoutSeconds;
        this.endsWithTimeout = timeoutSeconds > 0 && timeoutMillis < maximumWait.toMillis();
        this.limitMillis = endsWithTimeout ? timeoutMillis : maximumWait.toMillis();
    }

    int timeoutSeconds() {
        return timeoutSeconds;
    }

    private long remainingMillis() {
        return limitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    }

    boolean isOver() {
        return remainingMillis() <= 0;
    }

    /** How long the next attempt waits for the server's answer. */
    int answerMillis() {
        return (int) Math.max(MIN_ANSWER_MILLIS, Math.min(remainingMillis(), PartitionSession.ANSWER_MILLIS));
    }

    /** Names the statement that waits in the server on the caller's behalf, so that it is cancelled too. */
    void running(@Nullable Statement statement) {
        running = statement;
    }

    void cancel() throws SQLException {
        cancelled = true;
        Statement statement = running;
        if (statement != null) {
            statement.cancel();
        }
    }

    void checkNotCancelled() throws SQLException {
        if (cancelled) {
            throw new SQLException(
                    "the statement was cancelled while it waited for customer '" + customer + "'", CANCELLED);
        }
    }

    void pause() throws SQLException {
        try {
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while waiting for customer '" + customer + "'", CANCELLED, e);
        }
        pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
    }

    /** The error when the time is over. Frameworks recognize a transient error by these three classes, and not by their superclass. */
    SQLException expired(SQLException last) {
        // The timeout of a pool says nothing by itself. Its cause is the reason why no connection was opened.
        String reason =
                last.getMessage() + (last.getCause() instanceof SQLException cause ? ": " + cause.getMessage() : "");
        String message = "customer '" + customer + "' could not be served within " + limitMillis
                + " ms; nothing was done, so try again: " + reason;
        if (endsWithTimeout) {
            return new SQLTimeoutException(message, CANCELLED, last);
        }
        return FenceFunction.isUnreachable(last)
                ? new SQLTransientConnectionException(message, last.getSQLState(), last)
                : new SQLTransactionRollbackException(message, last.getSQLState(), last);
    }
}
