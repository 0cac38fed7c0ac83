package io.foreshard.workflows.residency;

import io.foreshard.core.ItemId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.VisibleText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One look through all items of all stores. Items that are written or moved meanwhile may be counted twice or not at all. For one thread; blocks.
 */
public final class ViolationScan {

    private static final int PAGE = 1_000;

    private final AllowedHomes homes;
    private final Function<ItemId, Optional<OperatorPolicy>> policyOf;
    private final int maxViolations;
    private final Map<String, Count> counts = new TreeMap<>();
    private final Set<ResidencyViolation> violations = new LinkedHashSet<>();
    private final List<String> unread = new ArrayList<>();

    /**
     * How much there is of one policy.
     *
     * @param items all that it counts for, by their homes
     * @param homes those of them whose home it forbids
     * @param copies others that are where it forbids them
     */
    public record Count(long items, long homes, long copies) {

        public static final Count NONE = new Count(0, 0, 0);

        public long violations() {
            return homes + copies;
        }

        /** The same in words. */
        public String of(String policy) {
            String found = violations() == 0
                    ? String.format(Locale.ROOT, "all %,d items are where it allows them", items)
                    : String.format(
                            Locale.ROOT,
                            "%,d of %,d items and %,d copies are where it forbids them",
                            homes,
                            items,
                            copies);
            return "policy " + VisibleText.of(policy) + ": " + found;
        }

        private Count plus(Count more) {
            return new Count(items + more.items, homes + more.homes, copies + more.copies);
        }
    }

    /**
     * What was found.
     *
     * @param counts by policy, those that allow everything left out
     * @param violations the first ones, homes and copies
     * @param unread why the items of a partition are not known, for each that did not answer
     */
    public record Findings(Map<String, Count> counts, List<ResidencyViolation> violations, List<String> unread) {

        public boolean isClean() {
            return violations.isEmpty() && unread.isEmpty();
        }
    }

    /**
     * @param policyOf the policy that counts for an item
     * @param maxViolations how many are listed; all are counted
     */
    public ViolationScan(AllowedHomes homes, Function<ItemId, Optional<OperatorPolicy>> policyOf, int maxViolations) {
        this.homes = homes;
        this.policyOf = policyOf;
        this.maxViolations = maxViolations;
    }

    /**
     * Looks through the stores, one after the other.
     *
     * @param continues asked before each page; once false, the rest is left out
     */
    public Findings run(Collection<? extends PartitionStore> stores, BooleanSupplier continues) {
        for (PartitionStore store : stores) {
            try {
                look(store, continues);
            } catch (StoreException e) {
                unread.add(String.valueOf(e.getMessage()));
            }
        }
        return new Findings(counts, List.copyOf(violations), unread);
    }

    private void look(PartitionStore store, BooleanSupplier continues) {
        String cursor = ItemPage.START;
        do {
            if (!continues.getAsBoolean()) {
                return;
            }
            ItemPage page = store.listAll(cursor, PAGE);
            page.items().forEach(listed -> judge(store, listed));
            cursor = page.next();
            CurrentTask.reportProgress();
        } while (!cursor.equals(ItemPage.END));
    }

    private void judge(PartitionStore store, Listed listed) {
        Optional<OperatorPolicy> policy = policyOf.apply(listed.item()).filter(OperatorPolicy::restricts);
        if (policy.isEmpty()) {
            return;
        }
        ResidencyViolation suspect = new ResidencyViolation(policy.get(), listed.item(), store.id(), listed.role());
        boolean home = suspect.isHome();
        boolean allowed = allows(policy.get(), store, home);
        if (!allowed && violations.size() < maxViolations && !violations.add(suspect)) {
            return; // a store may list an item twice
        }
        for (OperatorPolicy residency : policy.get().residencies()) {
            int violated = allows(residency, store, home) ? 0 : 1;
            counts.merge(residency.id(), home ? new Count(1, violated, 0) : new Count(0, 0, violated), Count::plus);
        }
    }

    /** A pin is about the home, regions are about every copy. */
    private boolean allows(OperatorPolicy policy, PartitionStore store, boolean isHome) {
        return isHome
                ? homes.allows(policy, store.id())
                : homes.topology()
                        .regionOf(store.id())
                        .map(policy::allowsRegion)
                        .orElse(false);
    }
}
