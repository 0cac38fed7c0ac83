package io.foreshard.whatif;

import io.foreshard.core.prefetch.StandingRule;
import java.util.function.BooleanSupplier;

/** One region's standing copy of an item, in a replay. {@link StandingRule} decides as in a sidecar. Not thread-safe. */
public final class StandingCopy {

    private final StandingRule rule;
    private long lastUse = Long.MIN_VALUE;
    private int unreadRefreshes;
    private long fetchedAt = Long.MIN_VALUE;
    private long currentFrom = Long.MAX_VALUE;

    public StandingCopy(StandingRule rule) {
        this.rule = rule;
    }

    public void use(long now, boolean isRead) {
        if (isRead || !rule.keeps(lastUse, now)) {
            unreadRefreshes = 0;
            currentFrom = isRead ? now : Long.MAX_VALUE;
        }
        lastUse = now;
    }

    public boolean isCurrent(long now) {
        return now >= currentFrom && rule.keeps(lastUse, now);
    }

    /**
     * The item has changed. A refresh is taken to begin as late as the merging of changes can make it, and brings all changes until then.
     *
     * @return whether this change has caused one
     */
    public boolean changed(long now, long roundTripMillis, BooleanSupplier isAffordable) {
        boolean fetches =
                now >= fetchedAt && rule.fetchesAgain(lastUse, unreadRefreshes, now) && isAffordable.getAsBoolean();
        if (fetches) {
            fetchedAt = now + StandingRule.MERGE_MILLIS;
            unreadRefreshes++;
        }
        currentFrom = now < fetchedAt ? fetchedAt + roundTripMillis : Long.MAX_VALUE;
        return fetches;
    }
}
