package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForbiddenCopiesIT {

    private static final Await SOON = Await.atMost(Duration.ofMinutes(1)).everyMillis(100);
    private static final String FORBIDDEN = "fsc:ohio-1:card";
    private static final String ALLOWED = "fsc:ada:card";

    @Test
    @SuppressWarnings("try") // the sidecar only has to run
    void copies_that_come_back_with_the_snapshot_of_a_cache_are_purged_again() throws Exception {
        try (SidecarWorld world = new SidecarWorld()) {
            assertEquals("+OK\r\n", ask(world, "MSET", FORBIDDEN, "secret", ALLOWED, "public"));
            assertEquals("+OK\r\n", ask(world, "SAVE"));
            PlacementPolicy policy = PlacementPolicy.newBuilder()
                    .setId("ohio")
                    .setCustomerPattern("ohio-*")
                    .setAllowedRegions(List.of("us-east"))
                    .build();
            world.send(Topic.PLACEMENT_POLICIES, PlacementPolicy.class, "ohio", policy);
            try (SidecarProcess eu = world.start(SidecarWorld.EU)) {
                SOON.until(
                        "the first purge", () -> ask(world, "EXISTS", FORBIDDEN).equals(":0\r\n"));
                SOON.until(
                        "its repetition",
                        () -> !ask(world, "INFO", "commandstats").contains("cmdstat_scan:calls=1,"));

                world.euCache.kill();
                world.euCache.restart();

                SOON.until(
                        "the purge after the restart",
                        () -> ask(world, "EXISTS", FORBIDDEN).equals(":0\r\n"));
                assertEquals(":1\r\n", ask(world, "EXISTS", ALLOWED), "the snapshot was loaded");
            }
        }
    }

    private static String ask(SidecarWorld world, String... command) throws IOException {
        try (RawConnection cache = new RawConnection(world.euCache.port())) {
            return cache.call(command);
        }
    }
}
