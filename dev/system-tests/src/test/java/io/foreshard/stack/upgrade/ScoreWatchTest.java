package io.foreshard.stack.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ScoreTrigger;
import io.foreshard.stack.chaos.Violation;
import io.foreshard.stack.chaos.Violation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScoreWatchTest {

    private static final ItemId CART = new ItemId("alice", "cart");
    private static final ItemId PROFILE = new ItemId("alice", "profile");

    /** The date of the scores of the first window: a minute, and a second of lateness. */
    private static final long FIRST_WINDOW = 61_000;

    private final ScoreWatch watch = new ScoreWatch();

    @Test
    void an_item_of_the_savepoint_that_is_new_again_was_lost() throws Exception {
        watch.onScore(score(CART, ScoreTrigger.NEW, 100));
        watch.onStart(watch.scored(), 200);
        watch.onScore(score(PROFILE, ScoreTrigger.NEW, 300));
        watch.onScore(score(CART, ScoreTrigger.SCHEDULED, FIRST_WINDOW));
        watch.awaitScores(Duration.ZERO);
        assertEquals(List.of(), watch.violations());
        watch.onScore(score(CART, ScoreTrigger.NEW, 400));
        assertEquals(List.of(Kind.LOST), kinds());
    }

    @Test
    void scores_of_earlier_accesses_do_not_show_that_the_job_works() throws Exception {
        watch.onStart(Set.of(CART), 200);
        watch.onScore(score(CART, ScoreTrigger.NEW, 200));
        watch.awaitScores(Duration.ZERO);
        assertEquals(List.of(Kind.STUCK), kinds());
        assertEquals(Set.of(CART), watch.scored());
    }

    @Test
    void scores_of_new_or_moved_items_do_not_show_that_windows_close() throws Exception {
        watch.onStart(Set.of(CART), 200);
        watch.onScore(score(PROFILE, ScoreTrigger.NEW, FIRST_WINDOW));
        watch.onScore(score(CART, ScoreTrigger.SCHEDULED, 12_345));
        watch.awaitScores(Duration.ZERO);
        assertEquals(List.of(Kind.STUCK), kinds());
    }

    @Test
    void a_window_that_ended_before_the_start_does_not_count() throws Exception {
        watch.onStart(Set.of(CART), FIRST_WINDOW - 500);
        watch.onScore(score(CART, ScoreTrigger.SCHEDULED, FIRST_WINDOW));
        watch.awaitScores(Duration.ZERO);
        assertEquals(List.of(Kind.STUCK), kinds());
    }

    private List<Kind> kinds() {
        return watch.violations().stream().map(Violation::kind).toList();
    }

    private static MobilityScore score(ItemId item, ScoreTrigger trigger, long windowEnd) {
        MobilityScore score = new MobilityScore();
        score.put("customerId", item.customerId());
        score.put("itemId", item.itemId());
        score.put("trigger", trigger);
        score.put("windowEnd", windowEnd);
        return score;
    }
}
