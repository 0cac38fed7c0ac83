package io.foreshard.sidecar.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What happens to an item while an older copy of it is being filled, after the fill has looked at the floor. */
class LocalCacheTest {

    private static final Key KEY = new Key("german:x".getBytes(UTF_8));
    private static final Home HOME = new Home(new PartitionId("us-1"), 1);
    private static final ItemVersion NEWER = new ItemVersion(1, 5);

    private final LocalCache local = new LocalCache(1 << 20, new Floors(1024, 0), this::isAllowed);
    private final CompletableFuture<Void> changed = new CompletableFuture<>();
    private Runnable change = () -> {};

    /** The last that a fill asks: the change begins now, in another thread, and may have to wait for the fill. */
    private boolean isAllowed(Key key) {
        CompletableFuture<Void> running =
                CompletableFuture.runAsync(change, Thread.ofPlatform().daemon()::start);
        var _ = running.thenRun(() -> changed.complete(null));
        Void unusedAnswer = running.copy()
                .completeOnTimeout(null, 300, TimeUnit.MILLISECONDS)
                .join();
        return true;
    }

    @Test
    void a_write_drops_the_copy() throws Exception {
        change = () -> local.wrote(KEY, NEWER, 0, 0);
        fillOlderCopy();
        assertNull(local.get(KEY));
    }

    @Test
    void a_change_that_was_published_drops_the_copy() throws Exception {
        change = () -> local.written(KEY, NEWER, 0);
        fillOlderCopy();
        assertNull(local.get(KEY));
    }

    @Test
    void a_home_that_is_about_to_change_drops_the_copy() throws Exception {
        change = () -> local.closing(KEY, NEWER, 0);
        fillOlderCopy();
        assertNull(local.get(KEY));
    }

    @Test
    void a_sweep_drops_a_copy_whose_time_is_over() {
        change = () -> {};
        var watermark = ChangeLogWatermarks.none().of(HOME.partition(), KEY);
        ItemCopy copy = new ItemCopy(KEY, null, HOME, 4, ItemCopy.NEVER, 0, watermark).keptUntil(1000);
        assertTrue(local.fill(copy, local.token(KEY), 0));

        local.sweep(999, Duration.ofSeconds(1));
        assertEquals(copy, local.get(KEY));
        local.sweep(1000, Duration.ofSeconds(1));
        assertNull(local.get(KEY));
    }

    private void fillOlderCopy() throws Exception {
        var watermark = ChangeLogWatermarks.none().of(HOME.partition(), KEY);
        ItemCopy older = new ItemCopy(KEY, null, HOME, 4, ItemCopy.NEVER, 0, watermark);
        var _ = local.fill(older, local.token(KEY), 0);
        changed.get(60, TimeUnit.SECONDS);
    }
}
