package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Times to live are judged by the home's clock, whatever that of a sidecar shows. */
class ExpiryTest {

    private static final String DONE = "+OK\r\n";
    private static final String NOTHING = "$-1\r\n";

    private final AtomicLong nowMillis = new AtomicLong(System.currentTimeMillis());
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMillis.get());
    private final ModelSidecar exact = new ModelSidecar(List.of(ModelSidecar.EU_1), clock);

    @AfterEach
    void close() {
        exact.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {-5, 0, 5})
    void aLockHasOneHolder(int secondsAhead) throws IOException {
        try (ModelSidecar other = exact.withClock(Duration.ofSeconds(secondsAhead));
                RawConnection first = new RawConnection(other.port());
                RawConnection second = new RawConnection(other.port());
                RawConnection third = new RawConnection(exact.port())) {
            assertEquals(DONE, first.call("SET", "c1:lock", "a", "NX", "PX", "3000"));
            assertEquals(NOTHING, second.call("SET", "c1:lock", "b", "NX", "PX", "3000"));
            assertEquals(NOTHING, third.call("SET", "c1:lock", "c", "NX", "PX", "3000"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-5, 0, 5})
    void everyRelativeExpiryIsCountedFromTheWrite(int secondsAhead) throws Exception {
        try (ModelSidecar other = exact.withClock(Duration.ofSeconds(secondsAhead));
                RawConnection writer = new RawConnection(other.port());
                RawConnection reader = new RawConnection(exact.port())) {
            writer.call("SETEX", "c1:setex", "2", "1");
            writer.call("PSETEX", "c1:psetex", "2000", "1");
            for (String name : List.of("expire", "pexpire", "getex")) {
                writer.call("INCR", "c1:" + name);
            }
            writer.call("EXPIRE", "c1:expire", "2");
            writer.call("PEXPIRE", "c1:pexpire", "2000");
            writer.call("GETEX", "c1:getex", "EX", "2");
            String[] read = {"MGET", "c1:setex", "c1:psetex", "c1:expire", "c1:pexpire", "c1:getex"};
            assertEquals("*5\r\n" + "$1\r\n1\r\n".repeat(5), reader.call(read));
            nowMillis.addAndGet(2_050);
            assertEquals("*5\r\n" + NOTHING.repeat(5), reader.call(read));
        }
    }
}
