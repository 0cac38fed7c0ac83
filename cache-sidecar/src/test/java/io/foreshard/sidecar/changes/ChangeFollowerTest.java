package io.foreshard.sidecar.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.Watermark;
import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.sidecar.access.LocalCache;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What records of item-changes that no publisher sends do to the watermarks. */
class ChangeFollowerTest {

    private static final long NOW = 1_000_000;
    private static final Duration SKEW = Duration.ofMillis(250);
    private static final PartitionId HOME = new PartitionId("eu-1");

    private final AtomicLong clockMillis = new AtomicLong(NOW);
    private final ChangeLogWatermarks watermarks = new ChangeLogWatermarks(Set.of(HOME), new ChangePartitioner(1));
    private final Watermark watermark = watermarks.of(HOME, new Key("c:x".getBytes(UTF_8)));
    private final ChangeFollower follower = new ChangeFollower(
            Map.of("bootstrap.servers", "127.0.0.1:1"),
            "item-changes",
            new ChangeFollower.Targets(
                    watermarks,
                    new LocalCache(0, new Floors(4, 0), key -> true),
                    RegionalCache.NONE,
                    key -> {},
                    () -> true),
            SettingRecords.defaults(SidecarSettings.class),
            SchemaSource.NONE,
            () -> Instant.ofEpochMilli(clockMillis.get()));

    private void accept(ItemChange.Builder change) {
        byte[] value = RecordCodec.of(ItemChange.class)
                .encode(change.setEpoch(1).setVersion(1).setSequence(1).build());
        follower.accept(new ConsumerRecord<>("item-changes", 0, 0, new byte[0], value));
    }

    private static ItemChange.Builder heartbeat(long untilMillis) {
        return ItemChange.newBuilder()
                .setPartition("eu-1")
                .setKind(ChangeKind.HEARTBEAT)
                .setWatermark(untilMillis);
    }

    @Test
    void a_heartbeat_from_the_future_does_not_keep_old_copies_fresh() {
        accept(heartbeat(NOW + 1_000_000_000));
        assertEquals(NOW + SKEW.toMillis(), watermark.completeUntilMillis());
    }

    @Test
    void a_gap_that_ended_while_the_clock_was_behind_still_counts_when_the_clock_is_right() {
        clockMillis.set(NOW - 8000);
        accept(heartbeat(NOW));
        clockMillis.set(NOW + 1000);
        accept(heartbeat(NOW + 1000));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));

        clockMillis.set(NOW + 9000);
        accept(heartbeat(NOW + 9000));
        assertTrue(watermark.vouchesFor(NOW + 2000, NOW + 9000), "a copy from after the gap");
    }

    @Test
    void a_gap_that_a_slow_clock_has_dated_is_dated_again() {
        clockMillis.set(NOW - 20_000);
        accept(heartbeat(NOW - 20_000));
        clockMillis.set(NOW - 8000); // the true time is NOW
        accept(heartbeat(NOW).setKind(ChangeKind.UNKNOWN));
        accept(heartbeat(NOW - 10_000)); // a long transaction holds the watermark back
        accept(heartbeat(NOW));
        clockMillis.set(NOW + 1000);
        accept(heartbeat(NOW + 1000));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_gap_is_dated_again_even_if_no_heartbeat_saw_the_slow_clock(boolean isReadable) {
        clockMillis.set(NOW - 20_000);
        accept(heartbeat(NOW - 20_000));
        clockMillis.set(NOW - 8000); // the true time is NOW
        if (isReadable) {
            accept(heartbeat(NOW).setKind(ChangeKind.UNKNOWN));
        } else {
            follower.accept(new ConsumerRecord<>("item-changes", 0, 0, new byte[0], "noise".getBytes(UTF_8)));
        }
        clockMillis.set(NOW + 1000);
        accept(heartbeat(NOW + 1000));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));

        clockMillis.set(NOW + 9000);
        accept(heartbeat(NOW + 9000));
        assertTrue(watermark.vouchesFor(NOW + 2000, NOW + 9000), "a copy from after the gap");
    }

    @Test
    void a_clock_that_goes_back_does_not_take_the_end_of_a_gap_with_it() {
        accept(heartbeat(NOW));
        clockMillis.set(NOW - 8000);
        accept(heartbeat(NOW + 500));
        accept(heartbeat(NOW + 1000));
        assertFalse(watermark.vouchesFor(NOW - 5000, NOW));
    }

    @Test
    void copies_from_before_another_server_are_not_vouched_for() {
        accept(heartbeat(NOW).setServer("first"));
        watermarks.followFrom(0, NOW - 1000);
        accept(heartbeat(NOW).setServer("first"));
        accept(heartbeat(NOW)); // by a publisher that does not know it
        assertTrue(watermark.vouchesFor(NOW - 500, NOW));
        accept(heartbeat(NOW).setServer("second"));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));
    }

    @Test
    void a_change_with_an_invalid_id_is_a_gap_and_does_not_stop_the_follower() {
        accept(heartbeat(NOW - 2000));
        watermarks.followFrom(0, NOW - 1000);
        accept(heartbeat(NOW));
        assertTrue(watermark.vouchesFor(NOW - 500, NOW));
        accept(ItemChange.newBuilder()
                .setPartition("eu-1")
                .setKind(ChangeKind.WRITE)
                .setCustomerId("a:b")
                .setItemId("")
                .setWatermark(0));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));
    }

    @Test
    void a_publisher_that_spreads_customers_otherwise_vouches_for_nothing() {
        accept(heartbeat(NOW - 2000));
        watermarks.followFrom(0, NOW - 1000);
        accept(heartbeat(NOW).setStreams(8));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));
    }

    @Test
    void copies_from_before_a_change_of_the_spread_are_not_vouched_for() {
        accept(heartbeat(NOW - 2000).setStreams(8));
        watermarks.followFrom(0, NOW - 1000);
        accept(heartbeat(NOW).setStreams(1));
        assertFalse(watermark.vouchesFor(NOW - 500, NOW));
        assertTrue(watermark.vouchesFor(NOW + SKEW.toMillis(), NOW));
    }
}
