package io.foreshard.controlplane.migrations;

import static io.foreshard.controlplane.client.Fixtures.PARTITIONS;
import static io.foreshard.controlplane.client.Fixtures.now;
import static io.foreshard.controlplane.client.Fixtures.planned;
import static io.foreshard.controlplane.client.Fixtures.register;
import static io.foreshard.controlplane.client.Fixtures.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Commit;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Creation;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Removal;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lock and record in one transaction. */
class MigrationBeginningIT {

    private static final ItemId ITEM = new ItemId("c1", "profile");
    private static final Duration MARGIN = Duration.ofMillis(500);

    private static TemporaryFolder folder;
    private static EtcdServer etcd;
    private static final AtomicInteger TESTS = new AtomicInteger();

    private EtcdClient client;
    private ShardMap map;
    private MigrationRecordStore records;
    private SessionLease lease;
    private LockClaims claims;

    @BeforeAll
    static void startEtcd() {
        folder = TemporaryFolder.create("migration-beginning-it");
        etcd = EtcdServer.start(folder.resolve("etcd"));
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
        folder.close();
    }

    @BeforeEach
    void connect() {
        client = EtcdClient.connect(Fixtures.options(etcd, "/test-" + TESTS.incrementAndGet()));
        map = new ShardMap(client);
        map.initializeRule(PARTITIONS);
        records = new MigrationRecordStore(client);
        lease = new SessionLease(client, Duration.ofSeconds(10), MARGIN).start();
        claims = new LockClaims(client, lease, "executor-1");
    }

    @AfterEach
    void disconnect() {
        lease.close();
        client.close();
    }

    private MigrationRecord wanted(ItemId item) {
        return planned("move-of-" + item, item, map.locate(item).home());
    }

    private Creation begin(MigrationRecord record) {
        return now(records.create(record, claims));
    }

    @Test
    void lockAndRecordAreMadeTogether() {
        MigrationRecord wanted = wanted(ITEM);
        StoredRecord begun = register(records, claims, wanted);
        assertEquals(Optional.of(begun), records.get(ITEM));
        assertEquals(wanted, begun.record());
        assertEquals(begun.revision(), begun.epoch());
        assertEquals(Optional.of("executor-1"), claims.holder(ITEM));
        assertEquals(new Creation.InProgress(begun), begin(wanted));
    }

    @Test
    void whileAnotherExecutorHoldsTheLockNothingBegins() {
        LockClaims others = new LockClaims(client, lease, "executor-2");
        assertInstanceOf(LockClaims.Claim.Held.class, others.tryClaim(ITEM));
        ControlPlaneException refused = assertThrows(ControlPlaneException.class, () -> begin(wanted(ITEM)));
        assertFalse(refused.mayHaveHappened());
        assertEquals(Optional.empty(), records.get(ITEM));
        assertEquals(Optional.of("executor-2"), claims.holder(ITEM));
    }

    @Test
    void aLockOfTheSameExecutorBeforeItsRestartIsTakenOver() {
        assertInstanceOf(LockClaims.Claim.Held.class, claims.tryClaim(ITEM));
        assertInstanceOf(Creation.Created.class, begin(wanted(ITEM)));
    }

    @Test
    void theWayBackBeginsFromTheEntryOfTheMove() {
        StoredRecord there = register(records, claims, wanted(ITEM));
        Home moved = commitAndEnd(there);
        Home home = commitAndEnd(register(records, claims, planned("back", ITEM, moved)));
        assertEquals(home, map.locate(ITEM).home());
        assertTrue(home.epoch() > moved.epoch());
    }

    private Home commitAndEnd(StoredRecord begun) {
        StoredRecord frozen = update(records, begun, MigrationState.FROZEN);
        Commit.Committed committed = assertInstanceOf(Commit.Committed.class, Fixtures.commit(records, frozen));
        ItemId item = begun.record().item();
        assertEquals(
                new Removal.Removed(), now(records.end(item, committed.stored().revision(), claims)));
        assertEquals(Optional.empty(), records.get(item));
        assertEquals(Optional.empty(), claims.holder(item));
        return committed.home();
    }

    /** Another process began the migration. */
    @Test
    void aCommitOfATakenOverMigrationReadsTheMapFirst() {
        Home first = Fixtures.move(client, ITEM);
        StoredRecord created = register(new MigrationRecordStore(client), claims, planned("m2", ITEM, first));
        StoredRecord frozen = update(records, created, MigrationState.FROZEN);
        assertInstanceOf(Commit.Committed.class, Fixtures.commit(records, frozen));
        // It happened once: asked again it finds what it has written.
        assertInstanceOf(Commit.Conflict.class, Fixtures.commit(records, frozen));
    }

    @Test
    void aRecordGoesWithoutTheLockOfAnotherExecutor() {
        StoredRecord created = register(records, claims, wanted(ITEM));
        now(claims.release(ITEM));
        LockClaims others = new LockClaims(client, lease, "executor-2");
        assertInstanceOf(LockClaims.Claim.Held.class, others.tryClaim(ITEM));
        assertEquals(new Removal.Removed(), now(records.end(ITEM, created.revision(), claims)));
        assertEquals(Optional.empty(), records.get(ITEM));
        assertEquals(Optional.of("executor-2"), claims.holder(ITEM));
    }

    @Test
    void aRecordThatHasChangedStaysAndSoDoesTheLock() {
        StoredRecord created = register(records, claims, wanted(ITEM));
        StoredRecord changed = update(records, created, MigrationState.COPYING);
        assertEquals(new Removal.Conflict(Optional.of(changed)), now(records.end(ITEM, created.revision(), claims)));
        assertEquals(Optional.of("executor-1"), claims.holder(ITEM));
    }
}
