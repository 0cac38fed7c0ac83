package io.foreshard.sidecar.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.Configured;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class RegionalInvalidationsTest {
    private final List<String> dropped = new ArrayList<>();
    private final AtomicBoolean holdsLease = new AtomicBoolean(true);
    private long nanos;
    private final RegionalInvalidations invalidations = new RegionalInvalidations(
            new InvalidationRecorder(),
            Configured.with(Map.of(
                            "caches.eu-west.host",
                            "127.0.0.1",
                            "caches.eu-west.port",
                            6379,
                            "sidecar.keyRules",
                            List.of("{keys: *:kept, staleIfError: 1h}")))
                    .sidecar()
                    .staleBounds(),
            holdsLease::get,
            () -> nanos);

    private void write(String item) {
        invalidations.accept(new RegionalCache.Logged(Key.of(new ItemId("anna", item)), new ItemVersion(1, 2), false));
    }

    @Test
    void only_a_key_with_stale_reads_does_not_wait_for_the_keeper() {
        write("kept");
        assertEquals(List.of("kept"), dropped);

        write("cart");
        invalidations.catchUp();
        assertEquals(List.of("kept"), dropped);
    }

    @Test
    void a_follower_that_takes_over_applies_the_skipped_writes_once_and_no_old_freeze() {
        write("before");
        invalidations.accept(
                new RegionalCache.Logged(Key.of(new ItemId("anna", "frozen")), new ItemVersion(1, 2), true));
        holdsLease.set(false);
        invalidations.catchUp();
        assertEquals(List.of(), dropped);

        nanos += Duration.ofSeconds(10).toNanos();
        invalidations.catchUp();
        invalidations.catchUp();
        write("after");

        assertEquals(List.of("before", "after"), dropped);
    }

    private final class InvalidationRecorder implements RegionalCache {
        @Override
        public void invalidate(Key key, ItemVersion itemVersion, boolean closing) {
            dropped.add(key.item().itemId());
        }

        @Override
        public void read(Key key, Consumer<Found> then) {
            then.accept(Found.NOTHING);
        }

        @Override
        public void fill(ItemCopy copy, Bytes token) {}

        @Override
        public void purge(List<String> globs, Predicate<Key> forbidden) {}

        @Override
        public void close() {}
    }
}
