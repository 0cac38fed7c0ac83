package io.foreshard.core.recovery;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.recovery.Discrepancy.Kind;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares what etcd and all stores have of one customer. The home with the highest epoch counts, whoever names it. The caller applies the corrections in
 * their order and asks again, until none is left. After any prefix of them, the next call arrives at the same homes. Immutable.
 *
 * <p>If the store of that home does not have the item, the copy with the highest version becomes the home at a new epoch. All other stores are fenced
 * first, and the map changes last. Every correction compares what it replaces, so an interrupted repair leaves no second home.
 *
 * @param freshEpoch for the homes that the repair makes; it must be above all epochs in the evidence
 */
public record RepairPlanner(RepairEvidence evidence, long freshEpoch) {

    public List<Discrepancy> discrepancies() {
        MapRecords map = evidence.map();
        if (map.change() == MapRecords.Change.ERASURE) {
            return List.of(RepairEvidence.unfinishedErasure(subject()));
        }
        if (map.change() != MapRecords.Change.NONE) {
            return List.of(changing(subject(), evidence.rule()));
        }
        Optional<CustomerMigration> moving = CustomerMigration.in(map).filter(CustomerMigration::isUnsettled);
        if (moving.isPresent()) {
            return List.of(
                    moving.get().canEnd(evidence)
                            ? changing(subject(), evidence.rule())
                            : stuck(moving.get().stored()));
        }
        // An erased copy must be gone before anything could make it a home.
        List<Discrepancy> erased = erasedCopies();
        if (!erased.isEmpty()) {
            return erased;
        }
        return latestHome().map(this::withHome).orElseGet(() -> ofItems(map.homeBy(evidence.rule())));
    }

    /** Describes a customer that cannot be judged, because it does not stand still. */
    public static Discrepancy changing(ItemId subject, DefaultRule rule) {
        return new Discrepancy(
                Kind.UNKNOWN,
                subject,
                rule.homeOf(subject).partition(),
                "its home is being changed",
                "try again while a sidecar and an executor run, which complete such a change",
                List.of());
    }

    private Discrepancy stuck(StoredRecord migration) {
        return new Discrepancy(
                Kind.INTERRUPTED,
                subject(),
                migration.record().target(),
                "a store has lost what its migration needs",
                "end it",
                List.of(new Correction.RemoveMigration(migration)));
    }

    private List<Discrepancy> erasedCopies() {
        List<Discrepancy> found = new ArrayList<>();
        evidence.stores().forEach((partition, store) -> {
            List<Correction> steps = new TreeMap<>(store.items())
                    .entrySet().stream()
                            .filter(one -> evidence.map().predatesErasure(one.getValue(), store))
                            .map(one -> evidence.map().erase(partition, one.getKey(), one.getValue()))
                            .toList();
            if (!steps.isEmpty()) {
                found.add(new Discrepancy(
                        Kind.ERASED,
                        subject(),
                        partition,
                        partition + " has data from before the erasure",
                        "erase it again",
                        steps));
            }
        });
        return found;
    }

    /** The marker of a migration names no home. */
    private Optional<Home> latestHome() {
        Stream<Home> ofStores = evidence.stores().entrySet().stream()
                .filter(store -> !isMarked(store.getKey()))
                .flatMap(store -> store.getValue().customer().stream()
                        .map(home -> home.partition().equals(OwnerRules.IN_DOUBT)
                                ? new Home(store.getKey(), home.epoch())
                                : home));
        Stream<Home> ofSources = evidence.stores().entrySet().stream()
                .filter(store -> MoveMarker.of(store.getValue().customer())
                        .filter(MoveMarker::isAtSource)
                        .isPresent())
                .map(store -> new Home(store.getKey(), store.getValue().customerEpoch()));
        return Stream.of(evidence.map().customer().map(MapRecords.Entry::home).stream(), ofStores, ofSources)
                .flatMap(homes -> homes)
                .max(Comparator.comparingLong(Home::epoch))
                .or(() -> Optional.of(evidence.map().homeBy(evidence.rule())).filter(any -> isInterrupted()));
    }

    private boolean isMarked(PartitionId partition) {
        return MoveMarker.of(evidence.of(partition).customer()).isPresent();
    }

    /** Returns whether a store waits for a migration of the customer, which no longer exists. Only a new epoch replaces its marker. */
    private boolean isInterrupted() {
        return evidence.stores().keySet().stream().anyMatch(this::isMarked);
    }

    /** The old copies of a cooldown count only if the home has lost the move. */
    private RepairPlanner withoutOldCopies() {
        Map<PartitionId, StoreRecords> stores = new TreeMap<>(evidence.stores());
        CustomerMigration.in(evidence.map())
                .ifPresent(cooling -> stores.replaceAll(
                        (partition, store) -> cooling.explains(partition, store) ? store.withoutInherited() : store));
        return new RepairPlanner(
                new RepairEvidence(evidence.rule(), evidence.map(), stores, evidence.lost()), freshEpoch);
    }

    /** Other stores close first, and the home opens only when it has a record of every item that lives elsewhere. */
    private List<Discrepancy> withHome(Home latest) {
        Optional<Discrepancy> unknown = evidence.unknownHome(subject(), latest.partition());
        if (unknown.isPresent()) {
            return List.of(unknown.get());
        }
        boolean isHeld = evidence.of(latest.partition()).customer().equals(Optional.of(latest)) && !isInterrupted();
        Home home = isHeld ? latest : new Home(evidence.orSuccessor(latest.partition()), freshEpoch);
        List<Discrepancy> found = new ArrayList<>();
        evidence.stores()
                .keySet()
                .forEach(partition -> secondHome(partition, home).ifPresent(found::add));
        found.addAll((isHeld ? withoutOldCopies() : this).ofItems(home));
        if (!isHeld) {
            found.add(reopening(latest, home));
        } else if (!evidence.map().customer().map(MapRecords.Entry::home).equals(Optional.of(home))) {
            found.add(new Discrepancy(
                    Kind.MAP_BEHIND,
                    subject(),
                    home.partition(),
                    "the map lacks its home " + home.partition(),
                    "enter it",
                    List.of(entering(home))));
        }
        return List.copyOf(found);
    }

    private Optional<Discrepancy> secondHome(PartitionId partition, Home home) {
        PartitionId named = evidence.of(partition)
                .customer()
                .orElseGet(() -> evidence.map().homeBy(evidence.rule()))
                .partition();
        boolean isWrong = named.equals(partition) || named.equals(OwnerRules.IN_DOUBT) || isMarked(partition);
        if (partition.equals(home.partition()) || !isWrong) {
            return Optional.empty();
        }
        return Optional.of(new Discrepancy(
                Kind.MISSING_RECORD,
                subject(),
                partition,
                partition + " does not know that new keys belong in " + home.partition(),
                "record it",
                List.of(new Correction.SetHome(partition, subject().customerId(), home))));
    }

    private Discrepancy reopening(Home latest, Home home) {
        List<Correction> steps =
                List.of(new Correction.SetHome(home.partition(), subject().customerId(), home), entering(home));
        String remedy = "make " + home.partition() + " the home of new keys";
        PartitionId at = latest.partition();
        if (isInterrupted()) {
            return new Discrepancy(
                    Kind.INTERRUPTED, subject(), at, "a store waits for a move that no longer exists", remedy, steps);
        }
        return evidence.isReopened(latest)
                ? new Discrepancy(
                        Kind.ERASED, subject(), at, at + " has missed the erasure", "repeat it, and " + remedy, steps)
                : new Discrepancy(
                        Kind.LOST,
                        subject(),
                        at,
                        "any keys that were created since " + at + " became the home are gone",
                        remedy,
                        steps);
    }

    private Correction entering(Home home) {
        return new Correction.EnterCustomer(
                subject().customerId(), evidence.map().customer(), home);
    }

    private List<Discrepancy> ofItems(Home inherited) {
        return evidence.map().itemsWith(evidence.stores().values()).stream()
                .flatMap(item -> new ItemRepairPlanner(evidence, item, inherited, freshEpoch).discrepancies().stream())
                .toList();
    }

    private ItemId subject() {
        return new ItemId(evidence.map().customerId(), evidence.map().group().orElse(ItemId.WHOLE_CUSTOMER));
    }
}
