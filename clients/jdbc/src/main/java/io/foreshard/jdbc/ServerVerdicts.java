package io.foreshard.jdbc;

import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the sidecar says of the servers that transactions reach. A server that is new or has restarted may have been restored to a state in which it admits
 * customers who have left, so only the sidecar's consent makes it trusted.
 *
 * <p>Recovery from a crash must not need more than the partition itself. While there is no verdict, the server is therefore used
 * unverified, with a warning, and its transactions keep asking. A sidecar also objects during the routine audit after a restart, so an objection
 * first holds back only new transactions. Once it has lasted, the server stays refused until a sidecar consents. Thread-safe.
 */
final class ServerVerdicts {

    private static final Logger LOG = LoggerFactory.getLogger(ServerVerdicts.class);
    private static final int MAX_SERVERS = 1000;

    /** An unverified server's transactions wait this long for an answer, so that a silent sidecar does not hold them up. */
    private static final long QUICK_ANSWER_NANOS = Duration.ofMillis(250).toNanos();

    /** A sidecar that answers without a verdict will do so again, until it is replaced. */
    private static final long PAUSE_AFTER_ERROR_NANOS = Duration.ofSeconds(1).toNanos();

    /** An objection that lasts this long is taken for more than a routine audit. */
    private static final long LASTING_OBJECTION_NANOS = Duration.ofSeconds(10).toNanos();

    private final Sidecar sidecar;
    private final Map<Identity, Server> servers = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Identity, Server> eldest) {
            return size() > MAX_SERVERS;
        }
    });

    /** Sends {@code FORESHARD.SERVER}, and returns if the sidecar trusts the server. */
    @FunctionalInterface
    interface Sidecar {
        void askAbout(String partition, String incarnation) throws IOException;
    }

    private enum State {
        NEW,
        UNVERIFIED,
        TRUSTED,
        DOUBTED,
        REFUSED
    }

    private record Identity(String partition, String address, String incarnation) {}

    private record Question(long askedNanos, CountDownLatch answered) {}

    ServerVerdicts(Sidecar sidecar) {
        this.sidecar = sidecar;
    }

    /** Returns if the session may use the server that it has reached. Otherwise the session is closed, since the next one may reach the right server. */
    void admit(PartitionSession session, String incarnation) throws SQLException {
        Location location = session.location();
        Server server = servers.computeIfAbsent(
                new Identity(location.partition(), location.server(), incarnation), Server::new);
        if (server.state != State.TRUSTED) {
            server.awaitAnswer();
            server.admit(session);
        }
    }

    /** One incarnation at one address. The sidecar is asked one question about it at a time, on a thread of its own. */
    private final class Server {

        private final Identity identity;
        private final RecurringWarning unverified = new RecurringWarning(LOG);

        /** They are closed if the server is refused, so that their open transactions do not commit there. */
        private final Set<PartitionSession> unverifiedSessions = Collections.newSetFromMap(new WeakHashMap<>());

        private volatile State state = State.NEW;
        private @Nullable Question question;
        private @Nullable Exception objection;
        private long nextQuestionNanos = System.nanoTime();
        private long doubtedSinceNanos;
        private boolean isSidecarSlow;

        Server(Identity identity) {
            this.identity = identity;
        }

        void awaitAnswer() throws SQLException {
            Question open;
            long waitNanos;
            synchronized (this) {
                long now = System.nanoTime();
                if (question == null && state != State.TRUSTED && now - nextQuestionNanos >= 0) {
                    question = ask(now);
                }
                open = question;
                if (open == null || (state == State.UNVERIFIED && isSidecarSlow)) {
                    return;
                }
                // The timeouts of the sidecar's connection bound the wait for a first verdict.
                waitNanos = state == State.UNVERIFIED ? open.askedNanos() + QUICK_ANSWER_NANOS - now : Long.MAX_VALUE;
            }
            try {
                var _ = open.answered().await(waitNanos, TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new SQLException("interrupted while the sidecar judged the server", "57014", e);
            }
        }

        private Question ask(long now) {
            Question asked = new Question(now, new CountDownLatch(1));
            Thread thread = new Thread(() -> obtainAnswer(asked), "foreshard-verify-" + identity.partition());
            thread.setDaemon(true);
            thread.start();
            return asked;
        }

        private void obtainAnswer(Question asked) {
            try {
                sidecar.askAbout(identity.partition(), identity.incarnation());
                trust();
            } catch (IOException | RuntimeException e) {
                if (e instanceof SidecarConnection.ErrorReply reply && reply.isTemporary()) {
                    refuse(e);
                } else {
                    noteNoVerdict(e, asked);
                }
            } finally {
                synchronized (this) {
                    question = null;
                }
                asked.answered().countDown();
            }
        }

        /** An address has one right server, so connections to the one that was trusted before have to ask again. */
        private synchronized void trust() {
            if (state != State.NEW) {
                LOG.info("the sidecar now trusts the server of partition {}", identity.partition());
            }
            servers.values()
                    .removeIf(other -> other.state == State.TRUSTED
                            && other.identity.partition().equals(identity.partition())
                            && other.identity.address().equals(identity.address()));
            state = State.TRUSTED;
            unverifiedSessions.clear();
        }

        private synchronized void refuse(Exception why) {
            objection = why;
            if (state != State.DOUBTED && state != State.REFUSED) {
                LOG.warn("the server of partition {} is not used: {}", identity.partition(), why.getMessage());
                state = State.DOUBTED;
                doubtedSinceNanos = System.nanoTime();
            } else if (System.nanoTime() - doubtedSinceNanos >= LASTING_OBJECTION_NANOS) {
                state = State.REFUSED;
                unverifiedSessions.forEach(PartitionSession::abortWithPool);
                unverifiedSessions.clear();
            }
        }

        private synchronized void noteNoVerdict(Exception why, Question asked) {
            if (state == State.REFUSED) {
                return;
            }
            long now = System.nanoTime();
            state = State.UNVERIFIED;
            isSidecarSlow = now - asked.askedNanos() > QUICK_ANSWER_NANOS;
            nextQuestionNanos = why instanceof SidecarConnection.ErrorReply ? now + PAUSE_AFTER_ERROR_NANOS : now;
            unverified.warn(
                    "the server of partition {} is used unverified, because the sidecar gives no verdict: {}",
                    identity.partition(),
                    why.toString());
        }

        synchronized void admit(PartitionSession session) throws SQLException {
            if (state == State.UNVERIFIED) {
                unverifiedSessions.add(session);
            } else if (state != State.TRUSTED) {
                session.abort();
                throw new SQLTransientConnectionException(
                        "the sidecar does not trust the server: "
                                + (objection == null ? "it was not asked" : objection.getMessage()),
                        "57P03",
                        objection);
            }
        }
    }
}
