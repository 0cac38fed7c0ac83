package io.foreshard.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;

class LimitedLogTest {

    private final List<String> lines = new ArrayList<>();

    private final Logger log = (Logger) Proxy.newProxyInstance(
            Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                lines.add(method.getName() + " "
                        + MessageFormatter.arrayFormat((String) arguments[0], (Object[]) arguments[1])
                                .getMessage());
                return null;
            });

    @Test
    void an_outage_is_logged_once_until_it_has_ended() {
        LimitedLog limited = LimitedLog.oncePerOutage(log);
        assertFalse(limited.recovered());
        limited.warn("{} is unavailable", "Kafka");
        limited.warn("{} is unavailable", "Kafka");
        assertTrue(limited.recovered());
        assertFalse(limited.recovered());
        limited.warn("{} is unavailable", "etcd");
        assertEquals(List.of("warn Kafka is unavailable", "warn etcd is unavailable"), lines);
    }

    @Test
    void a_line_after_the_interval_says_how_many_were_left_out() {
        AtomicLong nanos = new AtomicLong();
        LimitedLog limited = LimitedLog.oncePer(Duration.ofMillis(200), log, nanos::get);
        for (int i = 1; i <= 3; i++) {
            limited.warn("failure {}", i);
        }
        nanos.addAndGet(Duration.ofMillis(250).toNanos());
        limited.warn("failure {}", 4);
        assertEquals(List.of("warn failure 1", "warn failure 4 (and 2 more since the last such line)"), lines);
    }
}
