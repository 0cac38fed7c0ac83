package io.foreshard.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {

    private final AtomicLong now = new AtomicLong();
    private final FailedLogins logins = new FailedLogins(now::get);

    @Test
    void aMistakeDelaysOnlyItself() {
        assertEquals(FailedLogins.PAUSE, logins.pauseAfter("a", false));
        assertEquals(Duration.ZERO, logins.pauseAfter("a", true));
    }

    @Test
    void afterManyFailuresTheDelayDoesNotShowWhetherALoginIsCorrect() {
        failOften("a");
        assertEquals(FailedLogins.PAUSE, logins.pauseAfter("a", true));
        assertEquals(FailedLogins.PAUSE, logins.pauseAfter("a", true));
        assertEquals(Duration.ZERO, logins.pauseAfter("b", true));
        now.addAndGet(FailedLogins.FORGOTTEN_AFTER.toNanos() + 1);
        assertEquals(Duration.ZERO, logins.pauseAfter("a", true));
    }

    @Test
    void onlyTheLatestAddressesAreKept() {
        failOften("a");
        for (int i = 0; i < FailedLogins.MAX_ADDRESSES; i++) {
            logins.pauseAfter("other" + i, false);
        }
        assertEquals(Duration.ZERO, logins.pauseAfter("a", true));
    }

    private void failOften(String address) {
        for (int i = 0; i <= FailedLogins.TOLERATED_FAILURES; i++) {
            assertEquals(FailedLogins.PAUSE, logins.pauseAfter(address, false));
        }
    }
}
