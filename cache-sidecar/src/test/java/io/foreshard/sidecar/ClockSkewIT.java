package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.EU;
import static io.foreshard.sidecar.SidecarWorld.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.sidecar.items.Tier;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Three sidecars of one region on real stores: one with the right clock, one 5 s behind, one 5 s ahead. */
class ClockSkewIT {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String DONE = "+OK\r\n";

    @Test
    void expiriesHoldAndCachesAreUsedOnlyWithARightClock() throws Exception {
        try (SidecarWorld world = new SidecarWorld();
                SidecarProcess exact = world.start(EU);
                SidecarProcess behind = start(world, Duration.ofSeconds(-5));
                SidecarProcess ahead = start(world, Duration.ofSeconds(5))) {
            for (SidecarProcess sidecar : new SidecarProcess[] {exact, behind, ahead}) {
                timesToLiveAreThoseOfTheHome(sidecar, exact);
            }
            await("answers from the cache", SOON, () -> hits(exact) > 0);
            TimeUnit.SECONDS.sleep(1);
            assertEquals(0, hits(behind));
            assertEquals(0, hits(ahead));
            assertEquals(-5, skewSeconds(behind), 0.25);
            assertEquals(5, skewSeconds(ahead), 0.25);
            assertEquals(0, skewSeconds(exact), 0.25);
        }
    }

    private static SidecarProcess start(SidecarWorld world, Duration ahead) throws InterruptedException {
        return new SidecarProcess(world.configuration(), EU, () -> Instant.now().plus(ahead));
    }

    private static void timesToLiveAreThoseOfTheHome(SidecarProcess writer, SidecarProcess reader) throws IOException {
        try (RawConnection writing = SidecarWorld.connect(writer);
                RawConnection reading = SidecarWorld.connect(reader)) {
            String key = "c1:" + writing.hashCode();
            assertEquals(DONE, writing.call("SET", key, "a", "NX", "PX", "4000"));
            assertEquals("$-1\r\n", reading.call("SET", key, "b", "NX", "PX", "4000"));
            assertEquals("$1\r\na\r\n", writing.call("GET", key));
            for (RawConnection connection : new RawConnection[] {writing, reading}) {
                long left =
                        Long.parseLong(connection.call("PTTL", key).substring(1).trim());
                assertTrue(left > 1000 && left <= 4100, left + " ms left of 4000");
            }
        }
    }

    /** Answers from the cache to two reads of one item, of which the first fills it. */
    private static long hits(SidecarProcess sidecar) throws IOException {
        try (RawConnection client = SidecarWorld.connect(sidecar)) {
            client.call("SET", "c1:cached", "1");
            long before = sidecar.metrics().reads(Tier.LOCAL_CACHE);
            client.call("GET", "c1:cached");
            client.call("GET", "c1:cached");
            return sidecar.metrics().reads(Tier.LOCAL_CACHE) - before;
        }
    }

    private static double skewSeconds(SidecarProcess sidecar) {
        return sidecar.metrics()
                .registry()
                .get("foreshard.clock.skew.seconds")
                .tag("partition", "eu-1")
                .gauge()
                .value();
    }
}
