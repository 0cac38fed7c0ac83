package io.foreshard.controlplane.migrations;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdFailures;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Creation;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Update;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Conflict;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the migration records in etcd, with one key per item that changes only by compare-and-swap. A record is <em>active</em> unless it is
 * {@link ParkedRecords parked} for its cooldown. Thread-safe. Methods that return a future do not block,
 * and the others wait for one or two round trips. A failure whose outcome is unknown is marked ({@link ControlPlaneException#mayHaveHappened()}) and never
 * repeated here: the caller reads the record and then decides.
 */
public final class MigrationRecordStore {

    private static final int MAX_SEEN = 50_000;

    private final EtcdClient client;
    private final EtcdKeys keys;
    private final ShardMap map;
    private volatile Counted lastCounted = new Counted(0, 0);

    /** The map entries from which migrations began are kept, which spares a frozen item one read. A commit compares them, so an outdated one does no harm. */
    private final Cache<ItemId, ShardMap.Seen> begunFrom =
            Caffeine.newBuilder().maximumSize(MAX_SEEN).build();

    public MigrationRecordStore(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
        this.map = new ShardMap(client);
    }

    /** Returns the record of an item's present migration, active or parked, by a linearizable read. */
    public Optional<StoredRecord> get(ItemId item) {
        return client.await(read(item));
    }

    /** Does the same as {@link #get} without blocking. */
    public CompletableFuture<Optional<StoredRecord>> read(ItemId item) {
        List<Op> reads = List.of(Ops.get(keys.record(item)), Ops.get(keys.parkedRecord(item)));
        return client.readAll("the record of " + item, reads).thenApply(found -> either(found, 0, 1));
    }

    private static Optional<StoredRecord> either(TxnResponse found, int active, int parked) {
        return Ops.found(found, active).or(() -> Ops.found(found, parked)).map(MigrationCodec::decode);
    }

    /** Returns the record of an item's present migration unless it is parked. */
    public Optional<StoredRecord> getActive(ItemId item) {
        return client.await(readActive(item));
    }

    /** Does the same as {@link #getActive} without blocking. */
    public CompletableFuture<Optional<StoredRecord>> readActive(ItemId item) {
        return client.get(keys.record(item), GetOption.DEFAULT).thenApply(MigrationRecordStore::decode);
    }

    /**
     * Registers an attempt and takes the item's lock in one transaction, if the item has no record and the map still names the record's source at its
     * epoch. Fails with OVERLOADED, and nothing has happened, if another executor holds the lock or something changed meanwhile.
     */
    public CompletableFuture<Creation> create(MigrationRecord record, LockClaims claims) {
        return create(record, claims, replaced -> CompletableFuture.completedFuture(null));
    }

    /**
     * Does the same as {@link #create(MigrationRecord, LockClaims)}. A move back takes the place of a parked migration in that same transaction, so that some
     * record always answers for the old copy.
     *
     * @param beforeReplacing reports the end of the parked migration, which nobody could do once its record is gone
     */
    public CompletableFuture<Creation> create(
            MigrationRecord record,
            LockClaims claims,
            Function<StoredRecord, CompletableFuture<Void>> beforeReplacing) {
        ItemId item = record.item();
        List<Op> reads = new ArrayList<>(lookups(item));
        reads.add(claims.read(item));
        reads.add(Ops.get(keys.record(wholeCustomer(item))));
        blockers(record).map(Ops::get).forEach(reads::add);
        return client.readAll("what a migration starts from", reads).thenCompose(before -> {
            Optional<Creation> obstacle = obstacle(record, before);
            if (obstacle.isPresent()) {
                return CompletableFuture.completedFuture(obstacle.get());
            }
            Cmp free = claims.isStillFree(item, Ops.found(before, 6))
                    .filter(_ -> !isBlocked(record, before))
                    .orElseThrow(() -> notNow(item));
            return replacedBy(record, before)
                    .map(beforeReplacing)
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenCompose(reported -> create(record, before, free, claims.take(item)));
        });
    }

    private CompletableFuture<Creation> create(MigrationRecord record, TxnResponse before, Cmp free, Op lock) {
        ItemId item = record.item();
        ShardMap.Seen seen = seen(record, before);
        EpochBase base = EpochBase.of(keys.epochFloor(), Ops.found(before, 4));
        List<Cmp> compares = unchanged(record, seen);
        Optional<StoredRecord> replaced = replacedBy(record, before);
        compares.addAll(List.of(
                Ops.unchanged(keys.record(item), 0),
                Ops.unchanged(
                        keys.parkedRecord(item),
                        replaced.map(StoredRecord::revision).orElse(0L)),
                base.unchanged(),
                free));
        blockers(record).forEach(key -> compares.add(Ops.unchanged(key, 0)));
        compares.add(Ops.unchanged(
                keys.record(wholeCustomer(item)),
                Ops.found(before, 7).map(KeyValue::getModRevision).orElse(0L)));
        List<Op> changes = new ArrayList<>(
                List.of(lock, Ops.put(keys.record(item), MigrationCodec.encodeNew(record, base.value()))));
        replaced.ifPresent(parked -> changes.add(ParkedRecords.removing(keys, parked)));
        return client.transact("begin migration " + record.migrationId(), compares, changes, lookups(item))
                .thenApply(answer -> {
                    if (!answer.isSucceeded()) {
                        return obstacle(record, answer).orElseThrow(() -> notNow(item));
                    }
                    begunFrom.put(item, seen);
                    long revision = answer.getHeader().getRevision();
                    return new Creation.Created(new StoredRecord(record, revision + base.value(), revision));
                });
    }

    /** Returns the keys of which one exists while the item or its customer is being retired. A customer also waits for an assignment, and for its keys' retirement. */
    private Stream<String> blockers(MigrationRecord record) {
        ItemId item = record.item();
        return record.isOfCustomer()
                ? Stream.of(keys.retirementMark(item.customerId()), keys.assignment(item.customerId()))
                : Stream.of(item, wholeCustomer(item)).map(keys::retirementMark);
    }

    /** No key begins to move while its customer does. */
    private boolean isBlocked(MigrationRecord record, TxnResponse before) {
        boolean followsCustomer = Ops.found(before, 7)
                .map(stored -> MigrationCodec.decode(stored).record())
                .filter(other -> other.isOfCustomer()
                        && other.isUnsettled()
                        && !map.seen(before).rule().isOfTables(record.item()))
                .isPresent();
        return followsCustomer
                || Ops.found(before, 8).isPresent()
                || Ops.found(before, 9).isPresent();
    }

    private static ItemId wholeCustomer(ItemId item) {
        return new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER);
    }

    /** The entry of a key that is named like a whole customer does not count for that customer. */
    private ShardMap.Seen seen(MigrationRecord record, TxnResponse found) {
        ShardMap.Seen seen = map.seen(found);
        return record.isOfCustomer()
                ? new ShardMap.Seen(
                        Optional.empty(), seen.customer(), seen.rule(), seen.ruleRevision(), seen.revision())
                : seen;
    }

    private List<Cmp> unchanged(MigrationRecord record, ShardMap.Seen seen) {
        return record.isOfCustomer()
                ? seen.inheritanceUnchanged(keys, record.item())
                : seen.unchanged(keys, record.item());
    }

    /** Returns what prevents the migration, according to the item's {@link #lookups}. */
    private Optional<Creation> obstacle(MigrationRecord record, TxnResponse found) {
        Optional<StoredRecord> existing = either(found, 3, 5);
        if (existing.isPresent() && replacedBy(record, found).isEmpty()) {
            return Optional.of(new Creation.InProgress(existing.get()));
        }
        Home home = seen(record, found).located(record.item()).home();
        return home.equals(record.sourceHome()) ? Optional.empty() : Optional.of(new Creation.MapMoved(home));
    }

    /** Returns the item's only record if that is parked and gives way to this migration. */
    private static Optional<StoredRecord> replacedBy(MigrationRecord record, TxnResponse found) {
        return Ops.found(found, 5)
                .filter(parked -> Ops.found(found, 3).isEmpty())
                .map(MigrationCodec::decode)
                .filter(parked ->
                        Conflict.of(parked.record(), record, /* isCleanUpBlocked= */ false) == Conflict.REPLACES
                                && !Conflict.isOutdated(parked, record));
    }

    private static ControlPlaneException notNow(ItemId item) {
        return new ControlPlaneException(
                ControlPlaneException.Code.OVERLOADED,
                "another executor holds the lock of " + item + ", retires it, or moves its customer; try again");
    }

    /**
     * Writes the next state of a record if nobody changed it meanwhile. Whether the step is allowed is for the state machine to decide.
     *
     * @param epoch of the attempt, which stays as it is
     * @param revision mod-revision that the record must still have
     */
    public CompletableFuture<Update> replace(MigrationRecord next, long epoch, long revision) {
        String key = keys.record(next.item());
        String what = "update the record of migration " + next.migrationId();
        List<Cmp> compares = List.of(Ops.unchanged(key, revision));
        List<Op> changes = List.of(Ops.put(key, MigrationCodec.encode(next, epoch)));
        List<Op> otherwise = List.of(Ops.get(key));
        return client.transact(what, compares, changes, otherwise)
                .thenApply(answer -> answer.isSucceeded()
                        ? new Update.Updated(written(next, epoch, answer))
                        : new Update.Conflict(decode(answer.getGetResponses().get(0))));
    }

    /**
     * Commits a migration in one transaction, which is the point of no return. The record must still be at this revision, which fixes the state FROZEN and the
     * claim, and the map must still name the source. The item's entry then names the new home, and the record is COMMITTED.
     *
     * @param committed the record to write, in the state COMMITTED
     * @param newHome the record's target at the epoch of the attempt
     */
    public CompletableFuture<Commit> commit(MigrationRecord committed, long revision, Home newHome) {
        requireCommit(committed, newHome);
        ItemId item = committed.item();
        CompletableFuture<Commit> commit = Optional.ofNullable(begunFrom.getIfPresent(item))
                .filter(seen -> seen.located(item).home().equals(committed.sourceHome()))
                .map(seen -> tryCommit(committed, revision, newHome, seen)
                        .thenCompose(answer -> answer.isSucceeded()
                                ? CompletableFuture.completedFuture(done(committed, newHome, answer))
                                : commit(committed, revision, newHome, answer)))
                .orElseGet(() -> client.readAll("what a commit starts from", lookups(item))
                        .thenCompose(before -> commit(committed, revision, newHome, before)));
        return commit.exceptionally(failure -> {
            ControlPlaneException known = EtcdFailures.known(failure);
            if (known.mayHaveHappened()) {
                return new Commit.OutcomeUnknown(known);
            }
            throw known;
        });
    }

    /** @param before the item's {@link #lookups} */
    private CompletableFuture<Commit> commit(
            MigrationRecord committed, long revision, Home newHome, TxnResponse before) {
        ItemId item = committed.item();
        ShardMap.Seen seen = seen(committed, before);
        Home current = seen.located(item).home();
        Optional<StoredRecord> record = decode(before.getGetResponses().get(3));
        if (!current.equals(committed.sourceHome()) || !isAt(record, revision)) {
            return CompletableFuture.completedFuture(lost(record, revision, current));
        }
        return tryCommit(committed, revision, newHome, seen).thenApply(answer -> {
            if (answer.isSucceeded()) {
                return done(committed, newHome, answer);
            }
            Home moved = seen(committed, answer).located(item).home();
            return lost(decode(answer.getGetResponses().get(3)), revision, moved);
        });
    }

    private CompletableFuture<TxnResponse> tryCommit(
            MigrationRecord committed, long revision, Home newHome, ShardMap.Seen seen) {
        ItemId item = committed.item();
        List<Cmp> compares = unchanged(committed, seen);
        compares.add(Ops.unchanged(keys.record(item), revision));
        // A customer's entry names the move that was requested, of which this migration is a part.
        String name = committed.group().filter(move -> committed.isOfCustomer()).orElse(committed.migrationId());
        MapEntry entry =
                new MapEntry(newHome, Optional.of(committed.sourceHome().partition()), Optional.of(name), 0);
        return client.transact(
                "commit migration " + committed.migrationId(),
                compares,
                List.of(
                        Ops.put(
                                committed.isOfCustomer() ? keys.mapCustomer(item.customerId()) : keys.mapItem(item),
                                MapCodec.encode(entry)),
                        Ops.put(keys.record(item), MigrationCodec.encode(committed, newHome.epoch()))),
                lookups(item));
    }

    private Commit done(MigrationRecord committed, Home newHome, TxnResponse answer) {
        begunFrom.invalidate(committed.item());
        return new Commit.Committed(written(committed, newHome.epoch(), answer), newHome);
    }

    private static void requireCommit(MigrationRecord committed, Home newHome) {
        if (committed.state() != MigrationState.COMMITTED
                || !committed.target().equals(newHome.partition())
                || newHome.epoch() <= committed.sourceHome().epoch()) {
            throw new IllegalArgumentException("commit of " + committed.migrationId() + " to " + newHome + " in state "
                    + committed.state() + ": expected COMMITTED, its target and an epoch above the source's");
        }
    }

    private static Commit lost(Optional<StoredRecord> current, long revision, Home home) {
        return isAt(current, revision) ? new Commit.MapMoved(home) : new Commit.Conflict(current);
    }

    private static boolean isAt(Optional<StoredRecord> record, long revision) {
        return record.map(stored -> stored.revision() == revision).orElse(false);
    }

    /** Removes a record in COOLDOWN, whether it is active or parked. The answer says whether the record was still at its revision. */
    public CompletableFuture<Boolean> removeCooling(StoredRecord cooling) {
        String key = keys.record(cooling.record().item());
        return client.transact(
                        "remove the record of " + cooling.record().item(),
                        List.of(Ops.unchanged(key, cooling.revision())),
                        List.of(Ops.delete(key)),
                        List.of(ParkedRecords.removing(keys, cooling)))
                .thenApply(answer ->
                        answer.isSucceeded() || answer.getTxnResponses().get(0).isSucceeded());
    }

    /**
     * Removes an active record that ends. The history remains in the topic of migration events.
     *
     * @param revision the mod-revision that the record must still have
     */
    public CompletableFuture<Removal> remove(ItemId item, long revision) {
        return remove(item, revision, List.of(), List.of(Ops.delete(keys.record(item))));
    }

    /** Removes a record as {@link #remove(ItemId, long)} does, together with this process's lock on the item if it holds that. */
    public CompletableFuture<Removal> end(ItemId item, long revision, LockClaims claims) {
        List<Op> deletions = List.of(Ops.delete(keys.record(item)), claims.giveBack(item));
        return remove(item, revision, List.of(claims.isOwn(item)), deletions)
                .thenCompose(
                        removal -> removal instanceof Removal.Conflict conflict && isAt(conflict.current(), revision)
                                ? remove(item, revision)
                                : CompletableFuture.completedFuture(removal));
    }

    private CompletableFuture<Removal> remove(ItemId item, long revision, List<Cmp> further, List<Op> deletions) {
        List<Cmp> compares = new ArrayList<>(further);
        compares.add(Ops.unchanged(keys.record(item), revision));
        List<Op> otherwise = List.of(Ops.get(keys.record(item)));
        return client.transact("remove the record of " + item, compares, deletions, otherwise)
                .thenApply(answer -> answer.isSucceeded()
                        ? new Removal.Removed()
                        : new Removal.Conflict(decode(answer.getGetResponses().get(0))));
    }

    /**
     * All active records at one revision.
     *
     * @param unreadable messages about those that this release cannot read, as when a newer one wrote them
     */
    public record Listing(List<StoredRecord> records, List<String> unreadable, long revision) {}

    /** Returns all records, the parked ones included. These may be hundreds of thousands. */
    public List<StoredRecord> listAll() {
        Listing active = list();
        List<StoredRecord> all = new ArrayList<>(active.records());
        decodeInto(all, new ArrayList<>(), readAt(keys.parkedRecords(), active.revision()));
        return all;
    }

    /** Returns the records of one customer's items, the parked ones included. */
    public List<StoredRecord> ofCustomer(String customerId) {
        PagedRange.Content active = client.await(PagedRange.read(client, keys.recordsOf(customerId)));
        return Stream.concat(
                        active.entries().stream(), readAt(keys.parkedRecordsOf(customerId), active.revision()).stream())
                .map(MigrationCodec::decode)
                .toList();
    }

    /** Reads all keys with a prefix at one revision. A record may be parked or resumed between two reads, so they have to be of one revision. */
    private List<KeyValue> readAt(String prefix, long revision) {
        return client.await(PagedRange.of(prefix, revision).readInto(client, new ArrayList<>()))
                .entries();
    }

    /** Returns all active records, together with the revision at which they were read. */
    public Listing list() {
        PagedRange.Content content = client.await(PagedRange.read(client, keys.records()));
        List<StoredRecord> records = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        decodeInto(records, unreadable, content.entries());
        return new Listing(List.copyOf(records), List.copyOf(unreadable), content.revision());
    }

    private static void decodeInto(List<StoredRecord> records, List<String> unreadable, List<KeyValue> entries) {
        for (KeyValue stored : entries) {
            try {
                records.add(MigrationCodec.decode(stored));
            } catch (ControlPlaneException e) {
                unreadable.add(String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Returns the number of active records less the number of locks. A record and its lock are created and removed together, so 0 means, except for moments, that
     * every migration has a living executor. To count, etcd walks through the keys of all migrations since its last compaction, so it is only asked to if
     * anything has changed.
     */
    public long unlocked() {
        Counted last = lastCounted;
        if (client.revision() == last.revision()) {
            return last.unlocked();
        }
        GetResponse records = client.await(client.get(keys.records(), counted().build()));
        long revision = records.getHeader().getRevision();
        GetResponse locks = client.await(
                client.get(keys.locks(), counted().withRevision(revision).build()));
        Counted now = new Counted(revision, records.getCount() - locks.getCount());
        lastCounted = now;
        return now.unlocked();
    }

    private record Counted(long revision, long unlocked) {}

    private static GetOption.Builder counted() {
        return GetOption.builder().isPrefix(true).withCountOnly(true);
    }

    private List<Op> lookups(ItemId item) {
        List<Op> reads = new ArrayList<>(ShardMap.lookups(keys, item));
        reads.add(Ops.get(keys.record(item)));
        reads.add(Ops.get(keys.epochFloor()));
        reads.add(Ops.get(keys.parkedRecord(item)));
        return List.copyOf(reads);
    }

    private static Optional<StoredRecord> decode(GetResponse answer) {
        return Ops.first(answer).map(MigrationCodec::decode);
    }

    private static StoredRecord written(MigrationRecord record, long epoch, TxnResponse answer) {
        return new StoredRecord(record, epoch, answer.getHeader().getRevision());
    }

    /** The outcome of {@link #create}. */
    public sealed interface Creation {

        record Created(StoredRecord stored) implements Creation {}

        /** The item has a record: of another migration, or of this one if its request was delivered again. */
        record InProgress(StoredRecord existing) implements Creation {}

        /** The map names another home or epoch than the request expected. */
        record MapMoved(Home home) implements Creation {}
    }

    /** The outcome of {@link #replace}. */
    public sealed interface Update {

        record Updated(StoredRecord stored) implements Update {}

        /** Another process has changed or removed the record. The caller decides by what is there now. */
        record Conflict(Optional<StoredRecord> current) implements Update {}
    }

    /** The outcome of {@link #remove}. */
    public sealed interface Removal {

        record Removed() implements Removal {}

        /** The record has been replaced or removed already. */
        record Conflict(Optional<StoredRecord> current) implements Removal {}
    }

    /** The outcome of {@link #commit}. */
    public sealed interface Commit {

        record Committed(StoredRecord stored, Home home) implements Commit {}

        /** The record is not the expected one. If it is COMMITTED, the caller continues, and otherwise it stops. */
        record Conflict(Optional<StoredRecord> current) implements Commit {}

        /** The record is as expected, but the map names another home. */
        record MapMoved(Home home) implements Commit {}

        /** The commit may have happened. The caller reads the record, and repeats the commit with the same compare if it has not. */
        record OutcomeUnknown(ControlPlaneException cause) implements Commit {}
    }
}
