package io.foreshard.sidecar.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.redis.RedisPartitionStore;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the log of a real store is capped, by a clock that the test advances. */
class FallbackTrimmerIT {

    private static final PartitionId ID = new PartitionId("eu-1");
    private static final FallbackTrimmer.Limits LIMITS =
            new FallbackTrimmer.Limits(Duration.ZERO, Duration.ofHours(1), Duration.ofSeconds(80), 2);

    private final TemporaryFolder folder = TemporaryFolder.create("fallback-trimmer");
    private final RedisServer server = RedisServer.start(folder.resolve("redis"));
    private final RedisPartitionStore store = new RedisPartitionStore(
            PartitionOptions.of(ID, PartitionOptions.Kind.REDIS, "127.0.0.1", server.port(), "0"));
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private Duration now = Duration.ofDays(1);
    private final FallbackTrimmer trimmer = new FallbackTrimmer(store, LIMITS, () -> now.toNanos(), registry);

    @BeforeEach
    void initialize() {
        store.initialize(new DefaultRule(List.of(ID), 1));
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
        folder.close();
    }

    @Test
    void entries_wait_for_a_publisher_unless_a_gap_is_open() {
        assertEquals(0, droppedAfter(0, 0));
        assertEquals(0, droppedAfter(500, 0));
        assertEquals(0, droppedAfter(79, 5));
        assertEquals(3, droppedAfter(1, 0));
        assertEquals(4, droppedAfter(1, 4));
        assertEquals(0, droppedAfter(1, 0));

        store.trimming().closeGap(store.trimming().backlog().gap().orElseThrow());

        assertEquals(0, droppedAfter(79, 5));
        assertEquals(5, droppedAfter(1, 0));
    }

    @Test
    void a_log_that_a_publisher_trims_is_left_alone() {
        for (int minute = 0; minute < 5; minute++) {
            store.trim(store.endOfChangeLog() - 5);
            assertEquals(0, droppedAfter(60, 10));
        }
    }

    @Test
    void only_one_sidecar_has_the_turn() {
        FallbackTrimmer other = new FallbackTrimmer(store, LIMITS, () -> now.toNanos(), registry);
        other.trim();

        assertEquals(0, droppedAfter(0, 5));
        assertEquals(0, droppedAfter(500, 5));
        assertFalse(trimmer.hasTurn());
        assertTrue(other.hasTurn());
    }

    private double droppedAfter(int seconds, int writes) {
        for (int i = 0; i < writes; i++) {
            ItemId cached = new ItemId("ada", UUID.randomUUID().toString());
            var _ = store.apply(List.of(
                    new PartitionStore.Write(cached, 1, new Mutation.Add(1), false, false, /* isCacheable= */ true)));
        }
        now = now.plusSeconds(seconds);
        var dropped = registry.get("foreshard.sidecar.changes.dropped").counter();
        double before = dropped.count();
        trimmer.trim();
        return dropped.count() - before;
    }
}
