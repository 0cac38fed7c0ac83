package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.fail;

import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.servers.Await;
import io.foreshard.servers.EtcdServer;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** What the tests of this package share. */
public final class Fixtures {

    public static final PartitionId EU = new PartitionId("eu-west-1");
    public static final PartitionId US = new PartitionId("us-east-1");
    static final PartitionId AP = new PartitionId("ap-south-1");
    public static final List<PartitionId> PARTITIONS = List.of(EU, US, AP);
    static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    private Fixtures() {}

    public static EtcdOptions options(EtcdServer server, String prefix) {
        return EtcdOptions.of(List.of(URI.create(server.endpoint())))
                .withPrefix(prefix)
                .withCallTimeout(Duration.ofSeconds(3));
    }

    static PartitionId otherThan(PartitionId partition) {
        return PARTITIONS.stream()
                .filter(candidate -> !candidate.equals(partition))
                .findFirst()
                .orElseThrow();
    }

    public static MigrationRecord planned(String id, ItemId item, Home source) {
        return new MigrationRecord(
                id,
                item,
                source,
                otherThan(source.partition()),
                MigrationState.REGISTERED,
                1,
                "executor-1",
                0,
                Verdict.CONFIDENT,
                NOW,
                NOW.plusSeconds(600),
                Optional.of(NOW.plusSeconds(300)),
                NOW,
                "requested",
                Optional.of("group-1"),
                Optional.empty(),
                new Origin("RUN", "a run of 3"));
    }

    public static MigrationRecord in(MigrationState state, MigrationRecord old) {
        return new MigrationRecord(
                old.migrationId(),
                old.item(),
                old.sourceHome(),
                old.target(),
                state,
                old.claim(),
                old.executor(),
                old.finalVersion(),
                old.verdict(),
                old.createdAt(),
                old.deadline(),
                old.predictedArrival(),
                NOW,
                "test",
                old.group(),
                old.reverses(),
                old.origin());
    }

    /** Locks of an executor-1 that lives as long as its client. */
    public static LockClaims claims(EtcdClient client) {
        SessionLease lease = new SessionLease(client, Duration.ofSeconds(10), Duration.ofMillis(500)).start();
        return new LockClaims(client, lease, "executor-1");
    }

    public static StoredRecord register(MigrationRecordStore records, LockClaims claims, MigrationRecord record) {
        MigrationRecordStore.Creation creation = now(records.create(record, claims));
        return creation instanceof MigrationRecordStore.Creation.Created created
                ? created.stored()
                : fail("not created: " + creation);
    }

    public static StoredRecord update(MigrationRecordStore records, StoredRecord stored, MigrationState state) {
        MigrationRecordStore.Update update =
                now(records.replace(in(state, stored.record()), stored.epoch(), stored.revision()));
        return update instanceof MigrationRecordStore.Update.Updated updated
                ? updated.stored()
                : fail("not updated: " + update);
    }

    public static MigrationRecordStore.Commit commit(MigrationRecordStore records, StoredRecord frozen) {
        return records.commit(
                        in(MigrationState.COMMITTED, frozen.record()),
                        frozen.revision(),
                        new Home(frozen.record().target(), frozen.epoch()))
                .join();
    }

    /** A whole move of one item to another partition, as far as etcd sees it. */
    public static Home move(EtcdClient client, ItemId item) {
        MigrationRecordStore records = new MigrationRecordStore(client);
        Home source = new ShardMap(client).locate(item).home();
        StoredRecord created = register(records, claims(client), planned("move-of-" + item, item, source));
        StoredRecord frozen = update(records, created, MigrationState.FROZEN);
        MigrationRecordStore.Commit commit = commit(records, frozen);
        if (!(commit instanceof MigrationRecordStore.Commit.Committed committed)) {
            return fail("not committed: " + commit);
        }
        if (now(records.remove(item, committed.stored().revision()))
                instanceof MigrationRecordStore.Removal.Conflict conflict) {
            return fail("not removed: " + conflict);
        }
        return committed.home();
    }

    public static <T> T now(CompletableFuture<T> future) {
        try {
            return future.get(10, TimeUnit.SECONDS);
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    public static void await(String what, Duration atMost, BooleanSupplier condition) {
        Await.atMost(atMost).everyMillis(5).until(what, condition::getAsBoolean);
    }

    /** The latest value that a listener heard. */
    static final class Latest<T> {

        private volatile T value;

        Latest(T initial) {
            this.value = initial;
        }

        void set(T next) {
            value = next;
        }

        T get() {
            return value;
        }
    }
}
