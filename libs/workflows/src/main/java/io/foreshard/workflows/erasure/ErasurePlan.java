package io.foreshard.workflows.erasure;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.homes.ErasureRegister.Scope;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.HomeChoice;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.RemnantSearch;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.TableCustomers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What an erasure is going to do, as found before it changes anything. It closes only what knows the customer, since closing writes the id. Immutable.
 *
 * @param otherSpellings rows that a table group holds under another spelling of the id, which is another customer for Foreshard
 * @param interruptedSince when an earlier run began that has not ended
 */
public record ErasurePlan(
        Scope scope, DefaultRule rule, List<ItemId> otherSpellings, Optional<Instant> interruptedSince) {

    /**
     * Asks etcd and every store.
     *
     * @param stores all partitions
     * @throws StoreException if a store does not answer, or the erasure could not be completed as things are
     */
    public static ErasurePlan of(
            String customerId, EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores) {
        return new Survey(customerId, etcd, stores).plan();
    }

    /** Whether any store or the map has ever held something of the customer. */
    public boolean isKnown() {
        return scope.items().isPresent() || !scope.groups().isEmpty();
    }

    /** Searches all databases for what the customer has outside the groups. That is also done for a customer that no group knows, and in a database without a group. */
    public Map<PartitionId, List<Remnant>> findRemnants(Map<PartitionId, ? extends AsyncPartitionStore> stores) {
        Map<PartitionId, List<Remnant>> found = new TreeMap<>();
        stores.forEach((id, store) -> store.tables()
                .map(TableCustomers::remnants)
                .filter(search -> search.groups().isEmpty())
                .ifPresent(search -> found.put(id, new ArrayList<>(search.tablesMentioning(scope.customerId())))));
        for (String group : rule.tableGroups().keySet()) {
            if (ItemId.violation(scope.customerId(), group).isEmpty()) {
                ItemId item = new ItemId(scope.customerId(), group);
                installations(group, stores)
                        .keySet()
                        .forEach(id -> found.computeIfAbsent(id, none -> new ArrayList<>())
                                .addAll(searchOf(stores.get(id)).ofCustomer(item)));
            }
        }
        return found;
    }

    private static RemnantSearch searchOf(@Nullable AsyncPartitionStore store) {
        return Objects.requireNonNull(store).tables().orElseThrow().remnants();
    }

    boolean covers(ItemId item) {
        return rule.isOfTables(item)
                ? scope.groups().containsKey(item.itemId())
                : scope.items().isPresent();
    }

    /** The partitions in which a table group is installed. */
    static Map<PartitionId, RowErasure> installations(
            String group, Map<PartitionId, ? extends AsyncPartitionStore> stores) {
        Map<PartitionId, RowErasure> found = new TreeMap<>();
        stores.forEach((id, store) ->
                store.rowErasure().filter(rows -> rows.isInstalled(group)).ifPresent(rows -> found.put(id, rows)));
        return found;
    }

    private static final class Survey {

        private final String customerId;
        private final EtcdClient etcd;
        private final Map<PartitionId, ? extends AsyncPartitionStore> stores;
        private final ShardMap map;
        private final DefaultRule rule;
        private final Set<PartitionId> evacuating;
        private final Map<ItemId, MapEntry> entries = new HashMap<>();
        private final Set<ItemId> inEtcd = new HashSet<>();
        private final List<ItemId> otherSpellings = new ArrayList<>();

        Survey(String customerId, EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores) {
            this.customerId = customerId;
            this.etcd = etcd;
            this.stores = stores;
            this.map = new ShardMap(etcd);
            this.rule = map.rule().orElseThrow(() -> refused("etcd holds no default rule; run foreshard init"));
            this.evacuating = new ControlKeys(etcd).read().evacuating();
        }

        ErasurePlan plan() {
            if (stores.containsKey(ErasureRegister.CLOSED)) {
                throw refused("no partition may have the name " + ErasureRegister.CLOSED);
            }
            if (!new EvacuationRegister(etcd).handovers().isEmpty()) {
                throw refused("a partition is leaving the default rule; try again when its evacuation moves customers");
            }
            Set<PartitionId> named = readEtcd();
            named.remove(ErasureRegister.CLOSED);
            named.removeAll(stores.keySet());
            if (!named.isEmpty()) {
                throw refused("the configuration lacks " + named + ", where the customer may have data");
            }
            stores.values().forEach(store -> store.initialize(rule));

            Map<String, PartitionId> groups = new TreeMap<>();
            for (String group : rule.tableGroups().keySet()) {
                if (ItemId.violation(customerId, group).isEmpty()) {
                    homeOfRows(new ItemId(customerId, group)).ifPresent(home -> groups.put(group, home));
                }
            }
            return new ErasurePlan(
                    new Scope(customerId, homeOfItems(), groups),
                    rule,
                    List.copyOf(otherSpellings),
                    Optional.ofNullable(new ErasureRegister(etcd).unfinished().get(customerId)));
        }

        /** Returns the partitions that the rule, the customer's entries and its migrations name. */
        private Set<PartitionId> readEtcd() {
            Set<PartitionId> named = new HashSet<>(rule.partitions());
            named.addAll(rule.tableGroups().values());
            map.customer(customerId).ifPresent(entry -> named.add(entry.home().partition()));
            map.items(customerId).forEach(one -> one.entry().ifPresent(entry -> entries.put(one.item(), entry)));
            entries.values().forEach(entry -> named.add(entry.home().partition()));
            inEtcd.addAll(entries.keySet());
            new MigrationRecordStore(etcd).ofCustomer(customerId).forEach(stored -> {
                inEtcd.add(stored.record().item());
                named.addAll(List.of(
                        stored.record().sourceHome().partition(),
                        stored.record().target()));
            });
            return named;
        }

        private Optional<PartitionId> homeOfItems() {
            Optional<MapEntry> entry = map.customer(customerId);
            boolean isKnown = entry.isPresent()
                    || inEtcd.stream().anyMatch(item -> !rule.isOfTables(item))
                    || new ErasureRegister(etcd).isBeingAssigned(customerId)
                    || stores.values().stream()
                            .anyMatch(store -> !store.listKnown(customerId, Optional.empty(), 1)
                                    .isEmpty());
            return isKnown
                    ? Optional.of(nextHome(entry, rule.homeOf(customerId).partition(), stores.keySet()))
                    : Optional.empty();
        }

        private Optional<PartitionId> homeOfRows(ItemId item) {
            Map<PartitionId, RowErasure> installations = installations(item.itemId(), stores);
            PartitionId adopted = rule.homeOf(item).partition();
            RowErasure first = Optional.ofNullable(installations.get(adopted))
                    .orElseThrow(() -> refused("run foreshard tables install " + item.itemId() + " for " + adopted));
            // The search comes after the deletion. What would make it fail has to show before anything is changed.
            installations.keySet().forEach(id -> searchOf(stores.get(id)).requireCurrent(item.itemId()));
            Optional<ItemId> spelled = first.spelling(item)
                    .filter(id -> ItemId.violation(id, item.itemId()).isEmpty())
                    .map(id -> new ItemId(id, item.itemId()))
                    .filter(rows -> inEtcd.contains(rows)
                            || installations.values().stream().anyMatch(one -> one.knows(rows)));
            if (!spelled.equals(Optional.of(item))) {
                spelled.filter(rows -> installations.values().stream().anyMatch(one -> one.hasRows(rows)))
                        .ifPresent(otherSpellings::add);
                return Optional.empty();
            }
            installations.values().forEach(one -> one.requireErasable(item));
            return Optional.of(nextHome(Optional.ofNullable(entries.get(item)), adopted, installations.keySet()));
        }

        private PartitionId nextHome(Optional<MapEntry> entry, PartitionId byRule, Set<PartitionId> able) {
            Optional<PartitionId> present =
                    entry.flatMap(one -> one.home().partition().equals(ErasureRegister.CLOSED)
                            ? one.previous()
                            : Optional.of(one.home().partition()));
            return HomeChoice.afterErasure(present, byRule, able, evacuating)
                    .orElseThrow(
                            () -> refused(byRule + " is being evacuated; try again when it has left the default rule"));
        }

        private static StoreException refused(String why) {
            return new StoreException(StoreException.Code.BROKEN, why, null);
        }
    }
}
