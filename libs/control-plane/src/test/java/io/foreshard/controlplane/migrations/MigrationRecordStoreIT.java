package io.foreshard.controlplane.migrations;

import static io.foreshard.controlplane.client.Fixtures.PARTITIONS;
import static io.foreshard.controlplane.client.Fixtures.in;
import static io.foreshard.controlplane.client.Fixtures.now;
import static io.foreshard.controlplane.client.Fixtures.planned;
import static io.foreshard.controlplane.client.Fixtures.register;
import static io.foreshard.controlplane.client.Fixtures.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Commit;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Creation;
import io.foreshard.controlplane.migrations.MigrationRecordStore.Update;
import io.foreshard.controlplane.shardmap.EpochFloor;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.retirement.RetirementCandidates;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MigrationRecordStoreIT {

    private static final ItemId ITEM = new ItemId("c1", "profile");

    private static TemporaryFolder folder;
    private static EtcdServer etcd;
    private static final AtomicInteger TESTS = new AtomicInteger();

    private EtcdClient client;
    private ShardMap map;
    private MigrationRecordStore records;
    private LockClaims claims;

    @BeforeAll
    static void startEtcd() {
        folder = TemporaryFolder.create("migration-records-it");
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
        claims = Fixtures.claims(client);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aRecordSurvivesTheWayThroughEtcd() {
        ItemId odd = new ItemId("Zoë/%00", "a:b c\u0000\uD83D\uDE80");
        StoredRecord created =
                register(records, claims, planned("m1", odd, map.locate(odd).home()));
        assertEquals(Optional.of(created), records.get(odd));
        assertEquals(created.epoch(), created.revision());
        assertEquals(List.of(created), records.listAll());
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // the winner is one of these very outcomes
    void ofManyCreatorsOneWins() throws Exception {
        Home source = map.locate(ITEM).home();
        ConcurrentLinkedQueue<Creation> outcomes = new ConcurrentLinkedQueue<>();
        race(8, number -> outcomes.add(now(records.create(planned("m" + number, ITEM, source), claims))));
        List<Creation> winners =
                outcomes.stream().filter(Creation.Created.class::isInstance).toList();
        assertEquals(1, winners.size());
        StoredRecord winner = ((Creation.Created) winners.get(0)).stored();
        outcomes.stream()
                .filter(outcome -> outcome != winners.get(0))
                .forEach(outcome -> assertEquals(new Creation.InProgress(winner), outcome));
    }

    /** A store that fails keeps a retirement open, and that must not hold up the keys that are in use. */
    @Test
    void aRetirementKeepsOnlyItsCandidatesFromMoving() {
        ItemId ended = new ItemId(ITEM.customerId(), "ended");
        ItemId ofEmptyCustomer = new ItemId("c2", "new");
        var candidates = new RetirementCandidates(List.of(ended), List.of("c2"), 0);
        var _ = new RetirementRegister(client)
                .mark(RetirementHead.NONE, candidates.concerned(), candidates.immovable());

        for (ItemId item : List.of(ended, ofEmptyCustomer)) {
            assertThrows(
                    ControlPlaneException.class,
                    () -> now(
                            records.create(planned("m1", item, map.locate(item).home()), claims)));
        }
        assertInstanceOf(
                Creation.Created.class,
                now(records.create(planned("m2", ITEM, map.locate(ITEM).home()), claims)));
    }

    @Test
    void anAttemptAgainstAnotherHomeOrEpochIsRefused() {
        Home source = map.locate(ITEM).home();
        assertEquals(
                new Creation.MapMoved(source),
                now(records.create(planned("m1", ITEM, new Home(source.partition(), source.epoch() + 1)), claims)));
        assertEquals(
                new Creation.MapMoved(source),
                now(records.create(
                        planned("m1", ITEM, new Home(new PartitionId("elsewhere"), source.epoch())), claims)));
        assertEquals(Optional.empty(), records.get(ITEM));
    }

    @Test
    void aCommitMovesTheItemAtTheEpochOfItsAttempt() {
        Home before = map.locate(ITEM).home();
        StoredRecord created = register(records, claims, planned("m1", ITEM, before));
        StoredRecord frozen = update(records, created, MigrationState.FROZEN);
        Commit.Committed committed = assertInstanceOf(Commit.Committed.class, Fixtures.commit(records, frozen));
        assertEquals(new Home(created.record().target(), created.epoch()), committed.home());
        Located located = map.locate(ITEM);
        assertEquals(committed.home(), located.home());
        assertEquals(Located.Level.ITEM, located.level());
        assertEquals(Optional.of(committed.stored()), records.get(ITEM));
        assertEquals(created.epoch(), committed.stored().epoch());
        // The other items of the customer stay where they were.
        assertEquals(before, map.locate(new ItemId("c1", "other")).home());
        ShardMapChange.OfItem entry = map.items("c1").get(0);
        assertEquals(
                Optional.of(before.partition()), entry.entry().orElseThrow().previous());
        assertEquals(Optional.of("m1"), entry.entry().orElseThrow().migrationId());
    }

    @Test
    void aSecondMoveStartsFromTheEntryOfTheFirst() {
        Home first = Fixtures.move(client, ITEM);
        Home second = Fixtures.move(client, ITEM);
        assertTrue(second.epoch() > first.epoch());
        assertEquals(second, map.locate(ITEM).home());
        assertEquals(Optional.empty(), records.get(ITEM));
    }

    @Test
    void aTakeoverFencesTheOldClaim() {
        StoredRecord mine =
                register(records, claims, planned("m1", ITEM, map.locate(ITEM).home()));
        StoredRecord frozen = update(records, mine, MigrationState.FROZEN);
        Update.Updated theirs = assertInstanceOf(
                Update.Updated.class,
                now(records.replace(frozen.record().claimedBy("executor-2"), frozen.epoch(), frozen.revision())));
        assertEquals(2, theirs.stored().record().claim());
        assertEquals("executor-2", theirs.stored().record().executor());
        assertEquals(frozen.epoch(), theirs.stored().epoch());
        Update late =
                now(records.replace(in(MigrationState.ABORTING, frozen.record()), frozen.epoch(), frozen.revision()));
        assertEquals(new Update.Conflict(Optional.of(theirs.stored())), late);
        assertEquals(new Commit.Conflict(Optional.of(theirs.stored())), Fixtures.commit(records, frozen));
        assertInstanceOf(Commit.Committed.class, Fixtures.commit(records, theirs.stored()));
    }

    @Test
    void aCommitLosesAgainstAChangeOfTheMap() {
        StoredRecord created =
                register(records, claims, planned("m1", ITEM, map.locate(ITEM).home()));
        StoredRecord frozen = update(records, created, MigrationState.FROZEN);
        long epoch = map.rule().orElseThrow().epoch();
        List<PartitionId> more = new ArrayList<>(PARTITIONS);
        more.add(new PartitionId("sa-east-1"));
        assertTrue(map.changeRule(new DefaultRule(more, epoch)).isPresent());
        assertTrue(map.changeRule(new DefaultRule(PARTITIONS, epoch)).isEmpty());
        assertEquals(new Commit.MapMoved(map.locate(ITEM).home()), Fixtures.commit(records, frozen));
        assertEquals(Optional.of(frozen), records.get(ITEM));
    }

    @Test
    void commitAndAbortExcludeEachOther() throws Exception {
        for (int round = 0; round < 20; round++) {
            ItemId item = new ItemId("c1", "item-" + round);
            StoredRecord created = register(
                    records, claims, planned("m" + round, item, map.locate(item).home()));
            StoredRecord frozen = update(records, created, MigrationState.FROZEN);
            AtomicInteger committed = new AtomicInteger();
            AtomicInteger aborted = new AtomicInteger();
            race(2, number -> {
                if (number == 0) {
                    committed.addAndGet(Fixtures.commit(records, frozen) instanceof Commit.Committed ? 1 : 0);
                } else {
                    Update update = now(records.replace(
                            in(MigrationState.ABORTING, frozen.record()), frozen.epoch(), frozen.revision()));
                    aborted.addAndGet(update instanceof Update.Updated ? 1 : 0);
                }
            });
            assertEquals(1, committed.get() + aborted.get());
            boolean moved = map.locate(item).level() == Located.Level.ITEM;
            assertEquals(committed.get() == 1, moved);
        }
    }

    @Test
    void onlyTheRecordThatIsExpectedGoes() {
        StoredRecord created =
                register(records, claims, planned("m1", ITEM, map.locate(ITEM).home()));
        assertThrows(
                IllegalArgumentException.class,
                () -> records.commit(
                        created.record(),
                        created.revision(),
                        new Home(created.record().target(), created.epoch())));
        StoredRecord aborting = update(records, created, MigrationState.ABORTING);
        StoredRecord aborted = update(records, aborting, MigrationState.ABORTED);
        assertEquals(
                new MigrationRecordStore.Removal.Conflict(Optional.of(aborted)),
                now(records.remove(ITEM, aborting.revision())));
        assertEquals(new MigrationRecordStore.Removal.Removed(), now(records.remove(ITEM, aborted.revision())));
        assertEquals(
                new MigrationRecordStore.Removal.Conflict(Optional.empty()),
                now(records.remove(ITEM, aborted.revision())));
        StoredRecord again =
                register(records, claims, planned("m2", ITEM, map.locate(ITEM).home()));
        assertTrue(again.epoch() > created.epoch());
    }

    @Test
    void aRaisedEpochFloorLiftsEveryEpochToCome() {
        EpochFloor floor = new EpochFloor(client);
        StoredRecord before =
                register(records, claims, planned("m1", ITEM, map.locate(ITEM).home()));
        assertTrue(floor.next() > before.epoch());
        assertTrue(floor.next() < 1_000_000);
        assertTrue(floor.raise(1_000_000) > 1_000_000);
        assertTrue(floor.next() > 1_000_000);
        assertEquals(Optional.of(before), records.get(ITEM));
        StoredRecord frozen = update(records, before, MigrationState.FROZEN);
        assertEquals(before.epoch(), frozen.epoch());
        ItemId other = new ItemId("c2", "x");
        StoredRecord after =
                register(records, claims, planned("m2", other, map.locate(other).home()));
        assertTrue(after.epoch() > 1_000_000);
        assertTrue(map.changeRule(new DefaultRule(
                                PARTITIONS, map.rule().orElseThrow().epoch()))
                        .orElseThrow()
                        .epoch()
                > 1_000_000);
    }

    @Test
    void aRecordWithoutALockIsNoticedAndListed() {
        assertEquals(0, records.unlocked());
        StoredRecord created =
                register(records, claims, planned("m1", ITEM, map.locate(ITEM).home()));
        assertEquals(0, records.unlocked());
        now(claims.release(ITEM));
        assertEquals(1, records.unlocked());
        assertEquals(List.of(created), records.list().records());
        assertTrue(records.list().revision() >= created.revision());
        assertEquals(new MigrationRecordStore.Removal.Removed(), now(records.remove(ITEM, created.revision())));
        assertEquals(0, records.unlocked());
    }

    @Test
    void aRecordOfANewerReleaseHidesNoOther() {
        StoredRecord readable =
                register(records, claims, planned("m1", ITEM, map.locate(ITEM).home()));
        String key = client.keys().record(new ItemId("c2", "x"));
        for (String value : List.of("{\"v\":2}", "{\"v\":1,\"state\":\"VERIFYING\"}", "no JSON")) {
            client.await(client.transact(
                    "write what a newer release may write",
                    List.of(),
                    List.of(Op.put(EtcdKeys.bytes(key), EtcdKeys.bytes(value), PutOption.DEFAULT)),
                    List.of()));
            MigrationRecordStore.Listing listing = records.list();
            assertEquals(List.of(readable), listing.records());
            assertEquals(1, listing.unreadable().size());
            assertTrue(listing.unreadable().get(0).contains("do not delete the key"));
        }
    }

    private interface Runner {
        void run(int number);
    }

    private static void race(int runners, Runner runner) throws InterruptedException {
        CountDownLatch start = new CountDownLatch(1);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < runners; i++) {
            int number = i;
            Thread thread = new Thread(() -> {
                try {
                    start.await();
                    runner.run(number);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            thread.start();
            threads.add(thread);
        }
        start.countDown();
        for (Thread thread : threads) {
            thread.join(20_000);
        }
    }
}
