package io.foreshard.partitions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What {@link Trimming} does in every kind of store. */
public interface TrimmingContract extends StoreFixture {

    private Trimming trimming() {
        return ((AsyncPartitionStore) here()).trimming();
    }

    @Test
    default void a_capped_log_cannot_be_read_to_its_end_until_its_latest_gap_is_closed() {
        ItemId item = trackedItem();
        overwrite(trackedItem(), 1); // so that the entries of earlier tests can be trimmed
        here().trim(Long.MAX_VALUE);
        assertFalse(trimming().backlog().hasEntries());
        long start = here().endOfChangeLog();
        overwrite(item, 3);
        assertTrue(trimming().backlog().hasEntries());
        assertEquals(0, trimming().capLog(3));
        assertEquals(OptionalLong.empty(), trimming().backlog().gap());

        overwrite(item, 4);
        assertEquals(4, trimming().capLog(3));
        long first = trimming().backlog().gap().orElseThrow();
        assertEquals(0, trimming().capLog(3), "the gap itself does not count");
        overwrite(item, 2);
        assertEquals(2, trimming().capLog(3));
        trimming().closeGap(first);
        here().trim(0);

        for (long position : List.of(0L, start)) {
            StoreException gap = assertThrows(StoreException.class, () -> here().changesSince(position, 100));
            assertEquals(StoreException.Code.OVERLOADED, gap.code());
        }
        trimming().closeGap(trimming().backlog().gap().orElseThrow());
        assertEquals(OptionalLong.empty(), trimming().backlog().gap());
        ChangeLogPage page = here().changesSince(start, 100);
        assertEquals(
                List.of(8L, 9L, 10L),
                page.entries().stream().map(ChangeLogPage.Entry::version).toList());
        assertTrue(page.oldestSequence() > start);
    }

    /** PostgreSQL shows an entry only when all older transactions of the server have ended. */
    private void overwrite(ItemId item, int times) {
        long start = here().endOfChangeLog();
        for (int i = 0; i < times; i++) {
            StoreFixture.write(here(), item, 1, StoreFixture.put("value"));
        }
        Await.atMost(Duration.ofMinutes(1))
                .until(
                        "the entries can be read",
                        () -> here().changesSince(start, 100).entries().size() >= times);
    }

    @Test
    default void the_turn_passes_to_another_holder_only_when_it_is_not_renewed() {
        Duration hour = Duration.ofHours(1);
        Duration moment = Duration.ofMillis(1);
        assertTrue(trimming().takeTurn("one", hour));
        assertFalse(trimming().takeTurn("other", hour));
        assertTrue(trimming().takeTurn("one", moment));

        Await.atMost(Duration.ofMinutes(1))
                .until("the turn passes", () -> trimming().takeTurn("other", moment));
    }
}
