package io.foreshard.core.recovery;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.recovery.Discrepancy.Kind;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a {@link RepairPlanner} that concerns one item. Immutable.
 *
 * @param inherited the item's home unless it has one of its own
 */
record ItemRepairPlanner(RepairEvidence evidence, ItemId item, Home inherited, long freshEpoch) {

    List<Discrepancy> discrepancies() {
        Optional<Home> own = latestHome();
        Home home = own.orElse(inherited);
        Optional<Discrepancy> alone =
                evidence.unknownHome(item, home.partition()).or(this::entryFromBeforeErasure);
        if (alone.isPresent()) {
            return List.of(alone.get());
        }
        if (!(own.isPresent() ? holdsOwn(home) : holdsInherited())) {
            return List.of(homeless(home));
        }
        List<Discrepancy> found = new ArrayList<>();
        ofMap(own, home).ifPresent(found::add);
        othersThan(home.partition())
                .forEach(other -> (needsRelease(other) ? Optional.of(release(other, own)) : leftOver(other, home))
                        .ifPresent(found::add));
        return List.copyOf(found);
    }

    private Optional<Home> latestHome() {
        Stream<Home> ofStores = evidence.stores().keySet().stream().flatMap(partition -> claimOf(partition).stream());
        return Stream.concat(entry().map(MapRecords.Entry::home).stream(), ofStores)
                .max(Comparator.comparingLong(Home::epoch))
                .filter(home ->
                        !evidence.of(inherited.partition()).hasGathered(inherited.partition(), item, home.epoch()));
    }

    /** A prepared copy proves no commit. Neither does a redirect that an evacuation has written, which has no fence of its epoch. */
    private Optional<Home> claimOf(PartitionId partition) {
        ItemRecord record = at(partition);
        OwnerRecord own = record.own();
        if (own.role() == Role.OWNER || (own.role() == Role.FROZEN && !own.inherited())) {
            return Optional.of(new Home(partition, own.epoch()));
        }
        return own.successor()
                .filter(successor -> !record.isInDoubt() && own.fence().epoch() == own.epoch())
                .map(successor -> new Home(successor, own.epoch()));
    }

    /** A restored etcd may name an item that has been erased since. Its home then has nothing but the erasure's fence. */
    private Optional<Discrepancy> entryFromBeforeErasure() {
        return entry().map(MapRecords.Entry::home)
                .filter(home -> {
                    ItemRecord record = at(home.partition());
                    return record.role() == Role.INHERIT
                            && record.isStale()
                            && record.own().fence().epoch() > home.epoch();
                })
                .map(home -> new Discrepancy(
                        Kind.MAP_BEHIND,
                        item,
                        home.partition(),
                        "the map has an entry from before the erasure",
                        "remove it",
                        afterMigration(List.of(new Correction.EnterItem(item, entry(), Optional.empty())))));
    }

    private boolean holdsOwn(Home home) {
        ItemRecord record = at(home.partition());
        return switch (record.role()) {
            case OWNER -> record.own().epoch() == home.epoch();
            case FROZEN, PREPARED -> record.own().epoch() >= home.epoch() && isMoving(record);
            case SHADOW ->
                isMoving(record) && migration().orElseThrow().record().finalVersion() <= evidence.newestVersion(item);
            case INHERIT ->
                record.hasCopy()
                        && inherited.partition().equals(home.partition())
                        && entry().filter(entry ->
                                        !entry.hasMoved() && entry.home().equals(home))
                                .isPresent();
            case RELEASED -> false;
        };
    }

    private boolean holdsInherited() {
        ItemRecord record = at(inherited.partition());
        // A home that has to be reopened may have been receiving the keys, and not have all writes.
        long needed = inherited.epoch() == freshEpoch
                ? evidence.newestVersion(item)
                : Math.min(1, evidence.newestVersion(item));
        return record.role() == Role.INHERIT
                ? record.version() >= needed
                : record.role() == Role.FROZEN && isMoving(record);
    }

    /** Versions grow across moves, so the highest one is the newest copy. */
    private Discrepancy homeless(Home former) {
        PartitionId preferred = evidence.orSuccessor(former.partition());
        PartitionId best = Collections.max(
                evidence.stores().keySet(),
                Comparator.comparingLong(
                                (PartitionId partition) -> at(partition).version())
                        .thenComparing(preferred::equals)
                        .thenComparing(PartitionId::name));
        Home home = new Home(best, freshEpoch);
        List<Correction> steps = new ArrayList<>();
        othersThan(best)
                .filter(other -> needsRelease(other) || isMoving(at(other)))
                .forEach(other -> steps.add(replacing(other, at(other).releasedTo(home))));
        steps.add(replacing(best, at(best).ownedAt(freshEpoch)));
        steps.add(new Correction.EnterItem(item, entry(), Optional.of(home)));
        return describeHomeless(former, best, afterMigration(steps));
    }

    private Discrepancy describeHomeless(Home former, PartitionId best, List<Correction> steps) {
        PartitionId at = former.partition();
        if (!at(best).hasCopy()) {
            String remedy = "give it an empty home in " + best;
            return evidence.isReopened(former)
                    ? new Discrepancy(Kind.ERASED, item, at, at + " has missed the erasure", remedy, steps)
                    : new Discrepancy(
                            Kind.LOST,
                            item,
                            at,
                            "its home " + at + " has lost it, and no store has a copy",
                            remedy,
                            steps);
        }
        if (at(at).own().epoch() >= former.epoch()
                && (at(at).role() == Role.FROZEN || at(at).role() == Role.PREPARED)) {
            return new Discrepancy(
                    Kind.INTERRUPTED,
                    item,
                    at,
                    at + " waits for a move that no longer exists",
                    "make " + best + " its home",
                    steps);
        }
        String age = migration()
                .map(StoredRecord::record)
                .filter(move -> move.state() == MigrationState.COOLDOWN
                        && move.sourceHome().partition().equals(best))
                .map(move -> "it as of " + move.stateSince().truncatedTo(ChronoUnit.SECONDS))
                .orElse("an earlier copy");
        return new Discrepancy(
                Kind.NO_HOME,
                item,
                at,
                "its home " + at + " has lost it, and " + best + " has " + age,
                "make that copy the home",
                steps);
    }

    private Optional<Discrepancy> ofMap(Optional<Home> own, Home home) {
        if (!own.equals(entry().map(MapRecords.Entry::home))) {
            return Optional.of(new Discrepancy(
                    Kind.MAP_BEHIND,
                    item,
                    home.partition(),
                    "the map lacks its home " + home.partition(),
                    "enter it",
                    afterMigration(List.of(new Correction.EnterItem(item, entry(), own)))));
        }
        return migration()
                .filter(this::needsLostPartition)
                .map(dead -> new Discrepancy(
                        Kind.INTERRUPTED,
                        item,
                        home.partition(),
                        "its migration waits for a lost partition",
                        "end it",
                        afterMigration(List.of())));
    }

    /** Returns whether a store that is not the home does anything but send callers elsewhere. */
    private boolean needsRelease(PartitionId other) {
        ItemRecord record = at(other);
        return switch (record.role()) {
            case OWNER -> true;
            case INHERIT -> record.hasCopy() || other.equals(inherited.partition());
            case FROZEN, PREPARED, SHADOW -> !isMoving(record);
            case RELEASED -> record.isInDoubt();
        };
    }

    private Discrepancy release(PartitionId other, Optional<Home> own) {
        ItemRecord record = at(other);
        PartitionId home = own.orElse(inherited).partition();
        List<Correction> steps =
                List.of(replacing(other, own.map(record::releasedTo).orElseGet(record::released)));
        if (record.role() != Role.OWNER && record.role() != Role.INHERIT) {
            return new Discrepancy(
                    Kind.INTERRUPTED,
                    item,
                    other,
                    other + " waits for a move that no longer exists",
                    "send its callers to " + home,
                    steps);
        }
        return record.hasCopy()
                ? new Discrepancy(
                        Kind.TWO_HOMES,
                        item,
                        other,
                        other + " claims it beside its home " + home,
                        "fence that copy and keep it",
                        steps)
                : new Discrepancy(
                        Kind.MISSING_RECORD,
                        item,
                        other,
                        other + " does not know that it is in " + home,
                        "record it",
                        steps);
    }

    private Optional<Discrepancy> leftOver(PartitionId other, Home home) {
        ItemRecord record = at(other);
        boolean hasMigration = migration()
                .map(StoredRecord::record)
                .filter(move -> move.target().equals(other)
                        || move.sourceHome().partition().equals(other))
                .isPresent();
        if (!record.hasCopy() || (hasMigration && !record.isStale())) {
            return Optional.empty();
        }
        boolean isStale =
                record.isStale() || record.version() > at(home.partition()).version();
        List<Correction> steps = List.of(new Correction.Delete(other, item, record, home, isStale));
        return Optional.of(
                isStale
                        ? new Discrepancy(
                                Kind.STALE_COPY,
                                item,
                                other,
                                other + " keeps a fenced copy beside its home " + home.partition(),
                                "delete it with --discard-stale",
                                steps)
                        : new Discrepancy(
                                Kind.FORGOTTEN_COPY,
                                item,
                                other,
                                other + " has an old copy that no migration will delete",
                                "delete it",
                                steps));
    }

    /** The migration goes first, so that it can commit nothing during these steps. */
    private List<Correction> afterMigration(List<Correction> steps) {
        return Stream.concat(migration().<Correction>map(Correction.RemoveMigration::new).stream(), steps.stream())
                .toList();
    }

    private boolean isMoving(ItemRecord record) {
        return evidence.map().explains(item, record)
                && migration().filter(this::needsLostPartition).isEmpty();
    }

    private boolean needsLostPartition(StoredRecord migration) {
        return evidence.lost().contains(migration.record().target())
                || evidence.lost().contains(migration.record().sourceHome().partition());
    }

    private Correction replacing(PartitionId partition, OwnerRecord next) {
        return new Correction.Replace(partition, item, at(partition), next);
    }

    private Stream<PartitionId> othersThan(PartitionId home) {
        return evidence.stores().keySet().stream().filter(partition -> !partition.equals(home));
    }

    private ItemRecord at(PartitionId partition) {
        return evidence.of(partition).of(item);
    }

    private Optional<MapRecords.Entry> entry() {
        return evidence.map().entry(item);
    }

    private Optional<StoredRecord> migration() {
        return evidence.map().migration(item);
    }
}
