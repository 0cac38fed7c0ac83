package io.foreshard.core.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FloorsTest {

    private static final long ITEM = 5;
    private static final long OTHER = 5 + 16;

    private final Floors floors = new Floors(16, 10);

    private static ItemVersion itemVersion(long epoch, long version) {
        return new ItemVersion(epoch, version);
    }

    @Test
    void an_invalidation_between_read_and_fill_wins() {
        long token = floors.token(ITEM);
        floors.raise(ITEM, itemVersion(1, 6), 1000);
        assertFalse(floors.admitsFill(ITEM, itemVersion(1, 5), token));
        assertTrue(floors.admitsFill(ITEM, itemVersion(1, 6), token));
        assertTrue(floors.admitsFill(ITEM, itemVersion(1, 7), token));
        assertTrue(floors.admitsFill(ITEM, itemVersion(2, 6), token));
    }

    @Test
    void the_next_life_of_a_key_is_cached_whether_its_epoch_or_its_version_has_fallen() {
        floors.raise(ITEM, itemVersion(70, 6), 1000);
        for (ItemVersion next : new ItemVersion[] {itemVersion(1, 1_000_000_001), itemVersion(90, 1)}) {
            long token = floors.token(ITEM);
            floors.confirm(ITEM, next, 2000, token);
            assertTrue(floors.admitsFill(ITEM, next, token), next.toString());
            assertFalse(floors.admitsCopy(ITEM, itemVersion(70, 6), 900));
        }
    }

    @Test
    void a_late_change_of_an_earlier_life_lets_in_nothing_that_was_read_before_it() {
        long token = floors.token(ITEM);
        floors.raise(ITEM, itemVersion(1, 1_000_000_001), 2000);
        floors.raise(ITEM, itemVersion(70, 6), 3000);

        assertFalse(floors.admitsFill(ITEM, itemVersion(70, 6), token));
        assertFalse(floors.admitsCopy(ITEM, itemVersion(70, 6), 1000));
    }

    @Test
    void ended_keys_are_evicted_and_their_old_copies_stay_refused() {
        long token = floors.token(ITEM);
        floors.close(ITEM, itemVersion(1, 6), 1000);
        floors.raise(OTHER, itemVersion(1, 6), 500);
        floors.close(OTHER + 16, itemVersion(1, 6), 5000);
        floors.raise(OTHER + 32, itemVersion(9, 0), 700);

        floors.evictEnded(2000);

        assertFalse(floors.supersedes(ITEM, itemVersion(1, 5), 900), "it is closed");
        assertFalse(floors.supersedes(OTHER + 32, itemVersion(1, 0), 600), "it has no record");
        assertTrue(floors.supersedes(OTHER, itemVersion(1, 5), 400), "it is alive");
        assertTrue(floors.supersedes(OTHER + 16, itemVersion(1, 5), 900), "it was closed later");
        assertFalse(floors.admitsCopy(ITEM, itemVersion(1, 6), 900));
        assertFalse(floors.admitsFill(ITEM, itemVersion(1, 6), token));
        assertTrue(floors.admitsCopy(OTHER, itemVersion(1, 6), 600));
    }

    @Test
    void a_token_does_not_let_in_what_is_known_to_be_old() {
        floors.raise(ITEM, itemVersion(1, 6), 1000);
        assertFalse(floors.admitsFill(ITEM, itemVersion(1, 5), floors.token(ITEM)));
    }

    @Test
    void an_echo_spoils_no_fill() {
        floors.raise(ITEM, itemVersion(1, 6), 1000);
        long token = floors.token(ITEM);
        floors.raise(ITEM, itemVersion(1, 6), 2000);
        floors.raise(ITEM, itemVersion(1, 4), 2000);
        assertTrue(floors.token(ITEM) == token);
    }

    @Test
    void items_that_share_a_place_do_not_disturb_each_other() {
        floors.raise(ITEM, itemVersion(1, 6), 1000);
        long token = floors.token(ITEM);
        for (int i = 1; i < 4; i++) {
            floors.raise(ITEM + 16L * i, itemVersion(1, 7), 2000);
        }
        assertTrue(floors.admitsFill(ITEM, itemVersion(1, 6), token));
        assertTrue(floors.admitsCopy(ITEM, itemVersion(1, 6), 1));
        assertFalse(floors.admitsCopy(ITEM, itemVersion(1, 5), 5000));
    }

    @Test
    void an_item_that_had_to_make_room_makes_a_fill_wait_for_the_next_time() {
        Floors ofOne = new Floors(1, 10);
        ofOne.raise(ITEM, itemVersion(1, 1), 1000);
        long token = ofOne.token(ITEM);
        ofOne.raise(OTHER, itemVersion(1, 1), 1000);
        assertFalse(ofOne.admitsFill(ITEM, itemVersion(9, 9), token));
        assertTrue(ofOne.admitsFill(ITEM, itemVersion(9, 9), ofOne.token(ITEM)));
    }

    @Test
    void what_was_forgotten_of_an_item_is_made_up_for_by_the_time_of_the_read() {
        Floors ofOne = new Floors(1, 10);
        ofOne.raise(ITEM, itemVersion(1, 6), 1000);
        ofOne.raise(OTHER, itemVersion(1, 1), 900);
        assertFalse(ofOne.admitsCopy(ITEM, itemVersion(1, 5), 999));
        assertFalse(ofOne.admitsCopy(ITEM, itemVersion(1, 5), 1009), "clocks may differ by 10 ms");
        assertTrue(ofOne.admitsCopy(ITEM, itemVersion(1, 6), 1010));
    }

    @Test
    void copies_of_a_known_item_are_judged_by_their_state() {
        floors.raise(ITEM, itemVersion(2, 6), 1000);
        assertFalse(floors.admitsCopy(ITEM, itemVersion(2, 5), 5000));
        assertFalse(floors.admitsCopy(ITEM, itemVersion(1, 7), 5000));
        assertTrue(floors.admitsCopy(ITEM, itemVersion(2, 6), 1));
    }

    @Test
    void after_a_freeze_only_what_was_read_later_counts() {
        long token = floors.token(ITEM);
        floors.close(ITEM, itemVersion(1, 6), 1000);
        assertFalse(floors.admitsFill(ITEM, itemVersion(1, 6), token), "a read from before the freeze");
        assertFalse(floors.admitsCopy(ITEM, itemVersion(1, 6), 999));
        assertTrue(floors.admitsCopy(ITEM, itemVersion(2, 6), 999), "the new home vouches for itself");
        assertTrue(floors.admitsFill(ITEM, itemVersion(2, 6), token));
        assertTrue(floors.admitsFill(ITEM, itemVersion(1, 6), floors.token(ITEM)), "read after the thaw");
    }

    @Test
    void a_late_answer_from_before_the_freeze_does_not_end_it() {
        long token = floors.token(ITEM);
        floors.close(ITEM, itemVersion(1, 6), 1000);
        floors.confirm(ITEM, itemVersion(1, 6), 1001, token);
        floors.raise(ITEM, itemVersion(1, 6), 1001);
        assertFalse(floors.admitsFill(ITEM, itemVersion(1, 6), token));
        assertFalse(floors.admitsCopy(ITEM, itemVersion(1, 6), 999));
    }

    @Test
    void an_answer_to_a_read_after_the_freeze_ends_it() {
        floors.close(ITEM, itemVersion(1, 6), 1000);
        floors.confirm(ITEM, itemVersion(1, 6), 1001, floors.token(ITEM));
        assertTrue(floors.admitsCopy(ITEM, itemVersion(1, 6), 999));
    }

    @Test
    void a_write_after_the_thaw_ends_a_freeze_and_a_repeated_freeze_holds() {
        floors.close(ITEM, itemVersion(1, 6), 1000);
        floors.raise(ITEM, itemVersion(1, 7), 1001);
        assertTrue(floors.admitsCopy(ITEM, itemVersion(1, 7), 1));
        floors.close(ITEM, itemVersion(1, 6), 1002);
        assertTrue(
                floors.admitsCopy(ITEM, itemVersion(1, 7), 1), "a repeated freeze of an older state says nothing new");
    }
}
