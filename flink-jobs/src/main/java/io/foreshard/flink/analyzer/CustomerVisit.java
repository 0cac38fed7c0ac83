package io.foreshard.flink.analyzer;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.CustomerContext;
import io.foreshard.analysis.Due;
import io.foreshard.analysis.FirstUseHomes;
import io.foreshard.analysis.ItemContext;
import io.foreshard.analysis.ItemEvaluation;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.analysis.TrackedItem;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.state.BoundedVisits;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call of {@link ItemAnalysis} for one customer: accesses are counted, or kept for the ends of their windows, and items that are due are looked at. */
record CustomerVisit(
        Customer customer,
        OperatorTime operatorTime,
        ResultEmitter results,
        ItemEvaluation evaluation,
        HomeSource homes,
        DefaultRule rule,
        int maximumItems) {

    /** Segments of one item that wait for event time; with more, all are counted. */
    static final int MAX_PENDING = 1000;

    /** An item that begins anew under a longer window has no first use. This home is in no region, so the item gets no score before its next access. */
    private static final Home NOT_USED_YET = new Home(new PartitionId("not-used-yet"), 1);

    void onAccesses(CustomerInput.Accesses accesses) throws Exception {
        if (Lifetimes.isDead(accesses)) {
            onEnd(accesses);
            return;
        }
        String itemId = accesses.itemId();
        List<AccessSegment> segments = accesses.segments();
        Due before = customer.dueOf(itemId);
        TrackedItem item = before == null ? new TrackedItem() : item(itemId);
        if (before == null) {
            results.metrics().newItems.inc();
        }
        item.pending().addAll(segments);
        if (!evaluation.isBacklog(segments, operatorTime) || item.pending().size() > MAX_PENDING) {
            countPending(context(itemId, item, rule));
        }
        // Accesses that later ones have overtaken do not know when the item ends.
        long forgetAt = before != null && accesses.lastMillis() < before.lastAccessMillis()
                ? before.forgetAtMillis()
                : forgetAt(accesses, item);
        customer.put(
                itemId,
                item,
                evaluation.dueAfter(segments, before, operatorTime).forgottenAt(forgetAt));
        for (String oldest : customer.surplus(maximumItems)) {
            evaluation.endAnomalies(context(oldest, item(oldest), rule));
            forget(oldest);
        }
    }

    private void forget(String itemId) throws Exception {
        customer.forget(itemId);
        results.metrics().forgottenItems.inc();
    }

    /** An item that is not known gets no state. One that is known is forgotten earlier, and further misses do not put that off. */
    private void onEnd(CustomerInput.Accesses accesses) throws Exception {
        results.metrics().deadAccesses.inc(accesses.count());
        Due due = customer.dueOf(accesses.itemId());
        if (due != null && accesses.lastMillis() >= due.lastAccessMillis()) {
            long forgetAt = Math.min(due.forgetAtMillis(), forgetAt(accesses, item(accesses.itemId())));
            customer.schedule(accesses.itemId(), due.forgottenAt(forgetAt));
        }
    }

    private long forgetAt(CustomerInput.Accesses latest, TrackedItem item) {
        return Lifetimes.of(evaluation.settings())
                .forgetAtMillis(latest, item.state.accesses() + item.pending().size());
    }

    private void countPending(ItemContext context) {
        List<AccessSegment> pending = context.tracked().takePending(Long.MAX_VALUE);
        if (!pending.isEmpty()) {
            evaluation.onAccesses(context, pending);
        }
    }

    void onMapChange(ShardMapChange change) throws Exception {
        List<String> concerned =
                change.getScope() == MapScope.ITEM ? List.of(requireNonNull(change.getItemId())) : customer.itemIds();
        for (String itemId : concerned) {
            countPending(itemId); // with the home that it had
        }
        if (!customer.apply(change)) {
            return;
        }
        boolean isRetired = change.getScope() == MapScope.CUSTOMER && change.getPartition() == null;
        for (String itemId : concerned) {
            if (isRetired && !rule.isOfTables(new ItemId(customer.id, itemId))) {
                end(itemId);
            } else {
                rescore(itemId);
            }
        }
        if (change.getScope() != MapScope.ITEM || customer.dueOf(concerned.get(0)) == null) {
            customer.forgetIfRemoved(change);
        }
    }

    /** A customer loses its entry only when it has no key. The planner has to forget them too, since it would refuse the lower epoch of their next life. */
    private void end(String itemId) throws Exception {
        evaluation.onEnd(context(itemId, item(itemId), rule), evaluation.endOfOpenWindow(operatorTime));
        forget(itemId);
    }

    private void countPending(String itemId) throws Exception {
        Due due = customer.dueOf(itemId);
        if (due != null) {
            TrackedItem item = item(itemId);
            if (!item.pending().isEmpty()) {
                countPending(context(itemId, item, rule));
                customer.put(itemId, item, due);
            }
        }
    }

    /** Counts what is pending, since no window ends any more. */
    void countAllPending() throws Exception {
        for (String itemId : customer.itemIds()) {
            countPending(itemId);
        }
    }

    /** Publishes scores for homes by a new rule; what is pending is counted with the homes that items had. A large customer is left to {@link #catchUp}. */
    void onNewRule(DefaultRule before) throws Exception {
        if (customer.itemCount() > BoundedVisits.ITEMS_PER_STEP) {
            return;
        }
        for (String itemId : customer.itemIds()) {
            Due due = requireNonNull(customer.dueOf(itemId));
            TrackedItem item = item(itemId);
            countPending(context(itemId, item, before));
            evaluation.onHomeChange(context(itemId, item, rule));
            customer.put(itemId, item, due);
        }
    }

    private void rescore(String itemId) throws Exception {
        Due due = customer.dueOf(itemId);
        if (due != null) {
            TrackedItem item = item(itemId);
            evaluation.onHomeChange(context(itemId, item, rule));
            customer.put(itemId, item, due);
        }
    }

    /**
     * Describes the demand for an item. It works on a copy, since forecasting brings an item's models up to date.
     *
     * @param wanted the item's id, or null for the items that were used last
     */
    List<ItemDemand> describe(@Nullable String wanted) throws Exception {
        List<ItemDemand> demands = new ArrayList<>();
        for (String itemId : wanted == null ? customer.usedLast(Queries.MAX_ITEMS) : List.of(wanted)) {
            if (customer.dueOf(itemId) != null) {
                TrackedItem copy = inPresentWindows(customer.copyOf(itemId));
                demands.add(evaluation.describe(context(itemId, copy, rule)));
            }
        }
        return demands;
    }

    /**
     * Makes the items due if the rule or the parameters have changed since the customer last caught up. They join a window's end that is about to be handled,
     * and otherwise wait for that of the open window.
     */
    void catchUp(long revision) throws Exception {
        if (operatorTime.endOfTime() || !customer.takeRevision(revision)) {
            return;
        }
        long windowMillis = evaluation.settings().windowSize().millis();
        long openWindowEnd = evaluation.endOfOpenWindow(operatorTime);
        boolean closing = customer.earliestDue() - 1 <= operatorTime.watermark();
        customer.advanceTo(closing ? openWindowEnd - windowMillis : openWindowEnd, windowMillis);
    }

    /** Looks at the items whose windows have ended. */
    void closeWindows() throws Exception {
        long due = customer.earliestDue();
        while (due - 1 <= operatorTime.watermark() && !operatorTime.endOfTime()) {
            long windowEnd = evaluation.closedUpTo(due, operatorTime);
            for (String itemId : customer.dueAt(windowEnd)) {
                onWindowEnd(itemId, windowEnd);
            }
            due = customer.earliestDue();
        }
    }

    private void onWindowEnd(String itemId, long windowEnd) throws Exception {
        Due due = requireNonNull(customer.dueOf(itemId));
        TrackedItem item = item(itemId);
        ItemContext context = context(itemId, item, rule);
        if (windowEnd >= due.forgetAtMillis()) {
            evaluation.onEnd(context, windowEnd);
            forget(itemId);
            return;
        }
        if (evaluation.expired(due, windowEnd)) {
            evaluation.endAnomalies(context);
            forget(itemId);
            return;
        }
        long begin = System.nanoTime();
        Due next = evaluation.onWindowEnd(context, due, windowEnd);
        results.metrics().forecastNanos.inc(System.nanoTime() - begin);
        customer.put(itemId, item, next);
    }

    private TrackedItem item(String itemId) throws Exception {
        return inPresentWindows(customer.item(itemId));
    }

    private TrackedItem inPresentWindows(TrackedItem item) {
        if (!evaluation.hasShorterWindows(item, operatorTime)) {
            return item;
        }
        TrackedItem begun = new TrackedItem();
        begun.pending().addAll(item.pending());
        return begun;
    }

    private ItemContext context(String itemId, TrackedItem item, DefaultRule byRule) throws Exception {
        ItemId id = new ItemId(customer.id, itemId);
        Home home = homes == HomeSource.SHARD_MAP ? customer.homeOf(id, byRule) : firstUseOf(item);
        CustomerContext whole =
                homes == HomeSource.SHARD_MAP ? customer.context(byRule).orElse(null) : null;
        return new ItemContext(id, item, home, operatorTime, results, whole);
    }

    private static Home firstUseOf(TrackedItem item) {
        return item.state.accesses() == 0 && item.pending().isEmpty() ? NOT_USED_YET : FirstUseHomes.homeOf(item);
    }
}
