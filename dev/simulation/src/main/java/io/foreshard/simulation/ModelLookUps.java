package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.HomeClaim;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A sidecar's questions to the stores of its region, and the invariants of their answers. Mutable; belongs to one thread. */
final class ModelLookUps extends Actor {

    /** The search for any other bug runs without look-ups, so that they do not change its seeds. */
    static final Set<Bug> BUGS = Set.of(
            Bug.FROZEN_ITEM_CLAIMED,
            Bug.PREPARED_COPY_CLAIMED,
            Bug.SHADOW_CLAIMED,
            Bug.RELEASED_ITEM_CLAIMED,
            Bug.UNASSIGNED_ITEM_CLAIMED,
            Bug.LISTED_WITHOUT_CUSTOMERS_HOME);

    private final List<StoreServer> nearby;

    ModelLookUps(Cluster cluster, Node node) {
        super(cluster, node);
        this.nearby = cluster.stores.stream()
                .filter(store -> world.looksUp && dice.chance(0.6))
                .toList();
    }

    /** Continues with the first claim, or without one after all stores have answered or failed. */
    void find(ItemId item, Consumer<Optional<Home>> then) {
        if (nearby.isEmpty()) {
            then.accept(Optional.empty());
            return;
        }
        Consumer<Optional<Home>> first = firstOf(nearby.size(), then);
        nearby.forEach(store -> ask(store.node, "claim", () -> claim(store, item), first)
                .onFailure(code -> first.accept(Optional.empty())));
    }

    /** Passes on the first home of this many answers, or the last answer. */
    static Consumer<Optional<Home>> firstOf(int answers, Consumer<Optional<Home>> then) {
        return new Consumer<>() {
            private int pending = answers;

            @Override
            public void accept(Optional<Home> answer) {
                if (pending > 0) {
                    pending = answer.isPresent() ? 0 : pending - 1;
                    if (pending == 0) {
                        then.accept(answer);
                    }
                }
            }
        };
    }

    private Optional<Home> claim(StoreServer store, ItemId item) {
        if (world.hasRolledBack) {
            return Optional.empty();
        }
        Optional<Home> claim =
                HomeClaim.of(store.id(), asRead(store.store.item(item))).map(HomeClaim::home);
        claim.ifPresent(home -> {
            requireHome(item, home);
            requireCompleteListing(store, item.customerId());
        });
        return claim;
    }

    private Holding asRead(ModelItem held) {
        OwnerRecord record = held.effective();
        boolean isMistaken = switch (held.own().role()) {
            case FROZEN -> world.has(Bug.FROZEN_ITEM_CLAIMED);
            case PREPARED -> world.has(Bug.PREPARED_COPY_CLAIMED);
            case SHADOW -> world.has(Bug.SHADOW_CLAIMED);
            case RELEASED -> world.has(Bug.RELEASED_ITEM_CLAIMED);
            case INHERIT -> world.has(Bug.UNASSIGNED_ITEM_CLAIMED);
            case OWNER -> false;
        };
        OwnerRecord effective = isMistaken
                ? new OwnerRecord(
                        Role.OWNER, Math.max(1, record.epoch()), record.fence(), false, false, Optional.empty())
                : record;
        return new Holding(held.own(), effective, held.version());
    }

    /** The next home of a customer opens just before the map names it. */
    private void requireHome(ItemId item, Home claimed) {
        Home mapped = cluster.map.home(item);
        boolean isAheadOfMap = cluster.map.entry(item).isEmpty()
                && claimed.epoch() > mapped.epoch()
                && ModelHomeEffects.isAnyReserved(cluster.etcd);
        boolean losesEntry = claimed.partition().equals(mapped.partition())
                && (cluster.retirements.isMarked(item.customerId()) || cluster.isMigrating(item));
        if (!claimed.equals(mapped) && !isAheadOfMap && !losesEntry) {
            throw new Violation(
                    "a claim names the home", item + " is claimed at " + claimed + ", and the map names " + mapped);
        }
    }

    private void requireCompleteListing(StoreServer store, String customerId) {
        OwnerRecord unwritten = OwnerRules.effective(
                store.id(), customerId, OwnerRecord.NONE, store.store.customer(customerId), cluster.map.rule());
        boolean isCustomersHome = HomeClaim.of(store.id(), new Holding(OwnerRecord.NONE, unwritten, 0))
                .isPresent();
        if (!isCustomersHome && !world.has(Bug.LISTED_WITHOUT_CUSTOMERS_HOME)) {
            return;
        }
        List<ItemId> known = store.store.listKnown(customerId);
        for (ItemId item : cluster.itemsOf(customerId)) {
            if (cluster.truth(item).version() > 0 && !known.contains(item)) {
                throw new Violation(
                        "a listing within a region leaves no item out", store.id() + " does not know " + item);
            }
        }
    }
}
