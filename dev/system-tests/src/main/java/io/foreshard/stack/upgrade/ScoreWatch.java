package io.foreshard.stack.upgrade;

import io.foreshard.core.ItemId;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ScoreTrigger;
import io.foreshard.stack.chaos.Violation;
import io.foreshard.stack.chaos.Violation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Sees by the scores whether the analyzer works, and whether it still knows the items that it knew. Thread-safe. */
final class ScoreWatch {

    /** Each phase of the run waits for a window to end. */
    static final Duration WINDOW = Duration.ofMinutes(1);

    static final Duration LATENESS = Duration.ofSeconds(1);

    private static final long POLL_MILLIS = 200;

    private final Set<ItemId> scored = new HashSet<>();
    private final List<Violation> violations = new ArrayList<>();
    private Set<ItemId> inSavepoint = Set.of();
    private long startMillis;
    private boolean hasClosedWindow;

    /** Those of accesses before the last start say nothing about it. */
    synchronized void onScore(MobilityScore score) {
        if (score.getWindowEnd() <= startMillis) {
            return;
        }
        ItemId item = new ItemId(score.getCustomerId(), score.getItemId());
        if (score.getTrigger() == ScoreTrigger.NEW && inSavepoint.contains(item)) {
            violations.add(new Violation(Kind.LOST, item.key(), "the analyzer has forgotten this item"));
        }
        scored.add(item);
        hasClosedWindow |= isOfWindowSinceStart(score);
    }

    /** A move brings a scheduled score too. That of a window is dated exactly the lateness after the window's end. */
    private boolean isOfWindowSinceStart(MobilityScore score) {
        long end = score.getWindowEnd() - LATENESS.toMillis();
        return score.getTrigger() == ScoreTrigger.SCHEDULED && end % WINDOW.toMillis() == 0 && end > startMillis;
    }

    /** Those that a savepoint of this moment contains. */
    synchronized Set<ItemId> scored() {
        return Set.copyOf(scored);
    }

    /** The analyzer starts from a savepoint that contains these items. */
    synchronized void onStart(Set<ItemId> items, long nowMillis) {
        inSavepoint = Set.copyOf(items);
        scored.clear();
        scored.addAll(items);
        startMillis = nowMillis;
        hasClosedWindow = false;
    }

    /** Waits until a window that ended after the last start is scored. */
    synchronized void awaitScores(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!hasClosedWindow) {
            if (System.nanoTime() >= deadline) {
                violations.add(new Violation(
                        Kind.STUCK,
                        "analyzer",
                        "no window was scored in the " + timeout.toSeconds() + " s since its start"));
                return;
            }
            wait(POLL_MILLIS);
        }
    }

    synchronized List<Violation> violations() {
        return List.copyOf(violations);
    }
}
