package io.foreshard.runtime;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows the guessing of passwords down, by saying how long the answer to a login has to wait. It never refuses a login, so nobody can lock a user out.
 * Thread-safe; it does not wait itself.
 *
 * <p>If only failures waited, a guesser could hang up whenever the answer is not immediate. So correct logins wait too, once their address has failed often.
 * Only the latest 10,000 addresses are remembered.
 */
public final class FailedLogins {

    /** This is well below the timeouts of common clients, which therefore still report the wrong password. */
    public static final Duration PAUSE = Duration.ofMillis(250);

    static final int TOLERATED_FAILURES = 10;
    static final int MAX_ADDRESSES = 10_000;
    static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(FailedLogins.class);

    private record Failures(long count, long lastNanos) {}

    private final LimitedLog warnings = LimitedLog.oncePer(FORGOTTEN_AFTER, LOG);
    private final LongSupplier nanoTime;

    /** The address whose last failure is the oldest comes first. */
    private final Map<String, Failures> byAddress = new LinkedHashMap<>();

    public FailedLogins() {
        this(System::nanoTime);
    }

    FailedLogins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Notes a login, and returns how long its answer has to wait.
     *
     * @param address the client's host, without a port
     */
    public synchronized Duration pauseAfter(String address, boolean correct) {
        long now = nanoTime.getAsLong();
        Failures known = byAddress.get(address);
        long count = known == null || now - known.lastNanos() > FORGOTTEN_AFTER.toNanos() ? 0 : known.count();
        if (correct) {
            return count > TOLERATED_FAILURES ? PAUSE : Duration.ZERO;
        }
        byAddress.remove(address);
        byAddress.put(address, new Failures(count + 1, now));
        if (byAddress.size() > MAX_ADDRESSES) {
            byAddress.remove(byAddress.keySet().iterator().next());
        }
        if (count >= TOLERATED_FAILURES) {
            warnings.warn("{} logins from {} have failed, so all its logins are slowed down", count + 1, address);
        }
        return PAUSE;
    }
}
