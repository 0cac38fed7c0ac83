package io.foreshard.controlplane.migrations;

import com.google.common.collect.Lists;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Trigger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the migrations that only wait for the end of their cooldown. There may be hundreds of thousands, so they lie apart from the records that executors hold
 * and list, and have no lock. Each has two keys: its record by item, and an entry in the queue of the partition that keeps the old copy, by time. A record
 * moves between the two places in one transaction, so it is never lost. Thread-safe. Methods that return a future do not block.
 */
public final class ParkedRecords {

    /** A transaction parks or resumes at most this many, since etcd allows 128 operations in one by default. */
    public static final int MAX_BATCH = 64;

    private static final Logger LOG = LoggerFactory.getLogger(ParkedRecords.class);

    private final EtcdClient client;
    private final EtcdKeys keys;

    /**
     * Some of the migrations that have left an old copy in one partition, the latest first.
     *
     * @param count how many there are in all
     */
    public record Page(List<ParkedRecord> records, long count) {}

    public ParkedRecords(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    /**
     * Parks migrations and gives their locks back. The answer says for each whether that has happened. It has not if the record was changed, if the lock is
     * not this process's, or if the item has a parked record already.
     */
    public CompletableFuture<List<Boolean>> park(List<ParkedRecord> batch, LockClaims claims) {
        return changeEach(
                        "park migrations",
                        batch.stream().map(parked -> parking(parked, claims)).toList())
                .thenApply(answer -> answer.getTxnResponses().stream()
                        .map(TxnResponse::isSucceeded)
                        .toList());
    }

    /**
     * Parks a migration, whoever holds it, so that its reverse can replace it. Nothing happens if the record has changed. If the item has another parked
     * record, nothing happens either, and the answer is false.
     */
    public CompletableFuture<Boolean> parkForReverse(StoredRecord cooling) {
        ItemId item = cooling.record().item();
        Op parking = parking(new ParkedRecord(cooling, 0, Optional.empty(), 0), List.of(), List.of());
        return changeEach("park the migration of " + item, List.of(parking, Ops.get(keys.parkedRecord(item))))
                .thenApply(answer -> Ops.found(answer, 0)
                        .map(MigrationCodec::decode)
                        .map(parked -> parked.epoch() == cooling.epoch())
                        .orElse(true));
    }

    private Op parking(ParkedRecord parked, LockClaims claims) {
        ItemId item = parked.stored().record().item();
        return parking(parked, List.of(claims.isOwn(item)), List.of(claims.giveBack(item)));
    }

    private Op parking(ParkedRecord parked, List<Cmp> furtherCompares, List<Op> furtherChanges) {
        MigrationRecord record = parked.stored().record();
        ItemId item = record.item();
        List<Cmp> compares = new ArrayList<>(furtherCompares);
        compares.add(Ops.unchanged(keys.record(item), parked.stored().revision()));
        compares.add(Ops.unchanged(keys.parkedRecord(item), 0));
        List<Op> changes = new ArrayList<>(furtherChanges);
        changes.add(Ops.delete(keys.record(item)));
        changes.add(Ops.put(keys.parkedRecord(item), MigrationCodec.encode(parked)));
        changes.add(Ops.put(keys.oldCopy(record), MigrationCodec.encodeOldCopy(record)));
        return Ops.nested(compares, changes, List.of());
    }

    /**
     * Makes parked migrations ordinary ones again, with a raised claim and under this process's lock. One stays parked if its item has another record.
     *
     * @param executor the holder of the new claims
     * @return those that are this process's now, as they are stored
     * @throws ControlPlaneException LEASE_LOST if this process holds no lease
     */
    public CompletableFuture<List<ParkedRecord>> resume(List<ParkedRecord> batch, LockClaims claims, String executor) {
        List<Op> changes = batch.stream()
                .map(parked -> resuming(parked.stored(), claims, executor))
                .toList();
        return changeEach("resume migrations", changes).thenApply(answer -> {
            List<TxnResponse> each = answer.getTxnResponses();
            long revision = answer.getHeader().getRevision();
            return IntStream.range(0, batch.size())
                    .filter(i -> each.get(i).isSucceeded())
                    .mapToObj(batch::get)
                    .map(parked -> parked.with(new StoredRecord(
                            parked.stored().record().claimedBy(executor),
                            parked.stored().epoch(),
                            revision)))
                    .toList();
        });
    }

    private Op resuming(StoredRecord parked, LockClaims claims, String executor) {
        MigrationRecord record = parked.record();
        ItemId item = record.item();
        List<Cmp> compares =
                List.of(Ops.unchanged(keys.parkedRecord(item), parked.revision()), Ops.unchanged(keys.record(item), 0));
        List<Op> changes = List.of(
                Ops.delete(keys.parkedRecord(item)),
                Ops.delete(keys.oldCopy(record)),
                claims.take(item),
                Ops.put(keys.record(item), MigrationCodec.encode(record.claimedBy(executor), parked.epoch())));
        return Ops.nested(compares, changes, List.of());
    }

    private CompletableFuture<TxnResponse> changeEach(String what, List<Op> nested) {
        List<Op> changes = new ArrayList<>(nested);
        changes.add(noteChange(keys));
        return client.transact(what, List.of(), changes, List.of());
    }

    public static Op noteChange(EtcdKeys keys) {
        return Ops.put(keys.parkedChange(), Json.bytes(Json.object()));
    }

    /** Returns an operation that removes this record if it is parked at its revision. */
    static Op removing(EtcdKeys keys, StoredRecord parked) {
        String key = keys.parkedRecord(parked.record().item());
        List<Op> deletions = List.of(Ops.delete(key), Ops.delete(keys.oldCopy(parked.record())), noteChange(keys));
        return Ops.nested(List.of(Ops.unchanged(key, parked.revision())), deletions, List.of());
    }

    /** Returns the parked records of up to {@value #MAX_BATCH} items. Those that this release cannot read are left out. */
    public List<ParkedRecord> get(List<ItemId> items) {
        return client.await(read(items));
    }

    /** Does the same as {@link #get} without blocking. */
    public CompletableFuture<List<ParkedRecord>> read(List<ItemId> items) {
        return readKeys(items)
                .thenApply(answer -> answer.getGetResponses().stream()
                        .flatMap(found -> Ops.first(found).flatMap(ParkedRecords::decode).stream())
                        .toList());
    }

    private CompletableFuture<TxnResponse> readKeys(List<ItemId> items) {
        return client.readAll(
                "parked records",
                items.stream().map(item -> Ops.get(keys.parkedRecord(item))).toList());
    }

    /** Returns the migrations whose cooldown began at a time or earlier. The work of etcd grows with their number only, and not with that of the later ones. */
    public Page upTo(PartitionId source, Instant time, int limit) {
        GetResponse entries = client.await(client.get(keys.oldCopiesUpTo(source, time), page(source, limit)));
        List<ParkedRecord> records = new ArrayList<>();
        int itemStart = keys.oldCopiesUpTo(source, time).length();
        for (List<KeyValue> batch : Lists.partition(entries.getKvs(), MAX_BATCH)) {
            List<ItemId> items = batch.stream()
                    .map(entry -> ItemId.parse(EtcdKeys.text(entry.getKey()).substring(itemStart)))
                    .toList();
            List<GetResponse> found = client.await(readKeys(items)).getGetResponses();
            for (int i = 0; i < batch.size(); i++) {
                recordOf(batch.get(i), Ops.first(found.get(i))).ifPresent(records::add);
            }
        }
        return new Page(records, entries.getCount());
    }

    /** Both keys are written at one revision. An entry without its record has just gone with it, or is left from an erasure that raced with the parking. */
    private Optional<ParkedRecord> recordOf(KeyValue entry, Optional<KeyValue> record) {
        if (record.isPresent() && record.get().getModRevision() == entry.getModRevision()) {
            return decode(record.get());
        }
        String key = EtcdKeys.text(entry.getKey());
        client.change("remove " + key, List.of(Ops.unchanged(key, entry.getModRevision())), Ops.delete(key));
        return Optional.empty();
    }

    /** Returns the latest migrations away from a partition. */
    public Page latest(PartitionId source, int limit) {
        return upTo(source, Instant.ofEpochMilli(Long.MAX_VALUE), limit);
    }

    /** Returns whether a migration with this trigger has left an old copy in a partition. */
    public boolean anyFrom(PartitionId source, Trigger trigger) {
        PagedRange range = PagedRange.of(keys.oldCopies(source), 0);
        while (true) {
            GetResponse page = client.await(client.get(range.from(), range.onePage()));
            if (page.getKvs().stream().anyMatch(entry -> MigrationCodec.triggerOfOldCopy(entry) == trigger)) {
                return true;
            }
            if (!page.isMore()) {
                return false;
            }
            range = range.after(page);
        }
    }

    /** Returns how many records are parked. etcd has to walk through all their keys, so a caller that repeats this asks for {@link #lastChange} first. */
    public long count() {
        GetOption counted =
                GetOption.builder().isPrefix(true).withCountOnly(true).build();
        return client.await(client.get(keys.parkedRecords(), counted)).getCount();
    }

    /** Returns a number that changes whenever {@link #count} does. */
    public long lastChange() {
        return client.find(keys.parkedChange()).map(KeyValue::getModRevision).orElse(0L);
    }

    private GetOption page(PartitionId source, int limit) {
        ByteSequence end = OptionsUtil.prefixEndOf(EtcdKeys.bytes(keys.oldCopies(source)));
        return GetOption.builder()
                .withRange(end)
                .withLimit(limit)
                .withKeysOnly(true)
                .build();
    }

    private static Optional<ParkedRecord> decode(KeyValue stored) {
        try {
            return Optional.of(MigrationCodec.decodeParked(stored));
        } catch (ControlPlaneException e) {
            LOG.debug("a parked record is left alone: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
