package io.foreshard.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AwaitTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    @Test
    void the_condition_is_checked_in_the_callers_thread_until_it_holds() {
        Thread caller = Thread.currentThread();
        AtomicInteger checks = new AtomicInteger();
        Await.atMost(LONG).until("the third check", () -> {
            assertSame(caller, Thread.currentThread());
            return checks.incrementAndGet() == 3;
        });
        assertEquals(3, checks.get());
    }

    @Test
    void a_failure_quotes_the_log_of_a_server_that_has_died(@TempDir Path folder) throws InterruptedException {
        List<String> command = List.of("sh", "-c", "echo the disk is full; exit 3");
        try (ChildProcess server =
                ChildProcess.start(ChildProcess.Spec.of("store", command, folder, folder.resolve("log")))) {
            assertTrue(server.awaitExit(LONG));
            String message = String.valueOf(assertThrows(
                            AssertionError.class, () -> Await.atMost(SHORT).until("an answer", () -> false))
                    .getMessage());
            assertTrue(message.startsWith("not within 100 ms: an answer"), message);
            assertTrue(message.contains("store has ended with code 3"), message);
            assertTrue(message.contains("the disk is full"), message);
        }
    }

    @Test
    void an_exception_of_the_condition_ends_the_wait() {
        assertThrows(
                IOException.class,
                () -> Await.atMost(LONG).until("an answer", () -> {
                    throw new IOException("refused");
                }));
    }

    @Test
    void a_slow_check_that_succeeds_counts() {
        AtomicInteger checks = new AtomicInteger();
        Await.atMost(SHORT).until("a slow answer", () -> {
            Thread.sleep(2 * SHORT.toMillis());
            return checks.incrementAndGet() == 1;
        });
        assertEquals(1, checks.get());
    }
}
