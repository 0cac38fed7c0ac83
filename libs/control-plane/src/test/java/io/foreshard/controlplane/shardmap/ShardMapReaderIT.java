package io.foreshard.controlplane.shardmap;

import static io.foreshard.controlplane.client.Fixtures.PARTITIONS;
import static io.foreshard.controlplane.client.Fixtures.now;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.etcd.jetcd.options.CompactOption;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.controlplane.members.Election;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardMapReaderIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final ItemId ITEM = new ItemId("c1", "profile");

    private TemporaryFolder folder;
    private EtcdServer etcd;
    private EtcdClient client;
    private ShardMap map;

    @BeforeEach
    void start() {
        folder = TemporaryFolder.create("shard-map-reader-it");
        etcd = EtcdServer.start(folder.resolve("etcd"));
        client = EtcdClient.connect(Fixtures.options(etcd, "/foreshard"));
        map = new ShardMap(client);
        map.initializeRule(PARTITIONS);
    }

    @AfterEach
    void stop() {
        client.close();
        etcd.close();
        folder.close();
    }

    @Test
    void itFollowsTheMovesOfWhatItHolds() {
        try (ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            ConcurrentLinkedQueue<ShardMapChange> heard = new ConcurrentLinkedQueue<>();
            reader.listen(heard::add);
            assertEquals(Optional.empty(), reader.peek(ITEM));
            Located byRule = now(reader.locate(ITEM));
            assertEquals(Located.Level.RULE, byRule.level());
            assertEquals(map.locate(ITEM).home(), byRule.home());
            Home moved = Fixtures.move(client, ITEM);
            Fixtures.await("the move is seen", SOON, () -> home(reader, ITEM).equals(moved));
            assertEquals(
                    1,
                    heard.stream()
                            .filter(change -> change instanceof ShardMapChange.OfItem item
                                    && item.item().equals(ITEM)
                                    && item.entry().orElseThrow().home().equals(moved))
                            .count());
            assertEquals(Duration.ZERO, reader.staleness());
        }
    }

    @Test
    void anUnusedCustomerIsDroppedOnlyIfItHasNoEntry() throws InterruptedException {
        ItemId session = new ItemId("session", "data");
        Home moved = Fixtures.move(client, ITEM);
        try (ShardMapReader reader = new ShardMapReader(client, 10_000, Duration.ofMillis(100))) {
            assertEquals(Located.Level.RULE, now(reader.locate(session)).level());
            assertEquals(moved, now(reader.locate(ITEM)).home());

            Thread.sleep(200);

            assertEquals(Optional.empty(), reader.peek(session));
            assertEquals(Optional.of(moved), reader.peek(ITEM).map(Located::home));
        }
    }

    @Test
    void afterARestoreOfAnOlderBackupItGoesByWhatEtcdHoldsNow() throws Exception {
        try (ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            Home moved = Fixtures.move(client, ITEM);
            Fixtures.move(client, new ItemId("c1", "other"));
            assertEquals(moved, now(reader.locate(ITEM)).home());
            Fixtures.await("a contact", SOON, () -> reader.staleness().isZero());
            Thread.sleep(1500);
            etcd.stop();
            TemporaryFolder.delete(folder.resolve("etcd").resolve("data")); // the oldest of all backups
            etcd.restart();
            Fixtures.await("etcd answers", SOON, () -> {
                try {
                    map.initializeRule(PARTITIONS);
                    return true;
                } catch (ControlPlaneException e) {
                    return false;
                }
            });
            Home byRule = map.locate(ITEM).home();
            Fixtures.await(
                    "the map is read anew",
                    SOON,
                    () -> now(reader.locate(ITEM)).home().equals(byRule));
            Home movedAgain = Fixtures.move(client, ITEM);
            Fixtures.await("it is followed", SOON, () -> home(reader, ITEM).equals(movedAgain));
        }
    }

    /** The reader's listener takes the rule over, so a process that stops waiting any earlier finds no rule. */
    @Test
    void theWaitForTheFirstListingEndsOnlyWhenTheListenerHasHadIt() {
        Semaphore entered = new Semaphore(0);
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        try (WatchedKeys<String> keys = new WatchedKeys<>(client, client.keys().rule(), entry -> "", listed -> {
            entered.release();
            mayReturn.join();
        })) {
            entered.acquireUninterruptibly();
            boolean hasEndedEarly = keys.awaitListing(Duration.ZERO);
            mayReturn.complete(true);

            assertFalse(hasEndedEarly);
            assertTrue(keys.awaitListing(SOON));
        }
    }

    @Test
    void aFloodOfUnknownCustomersLeavesCallsForTheOtherWork() {
        try (ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            assertTrue(reader.awaitRule(SOON));
            etcd.pause();
            long refusedAtOnce = IntStream.range(0, EtcdClient.MAX_IN_FLIGHT)
                    .filter(i -> reader.locate(new ItemId("new" + i, "profile")).isCompletedExceptionally())
                    .count();
            etcd.resume();

            assertTrue(refusedAtOnce >= EtcdClient.MAX_IN_FLIGHT / 2, refusedAtOnce + " were refused");
            Fixtures.await(
                    "the map is read again",
                    SOON,
                    () -> reader.locate(ITEM)
                            .handle((found, failure) -> failure == null)
                            .join());
        }
    }

    @Test
    void aRedirectIsAnsweredByAFreshRead() {
        try (ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            now(reader.locate(ITEM));
            Home moved = Fixtures.move(client, ITEM);
            assertEquals(moved, now(reader.refresh(ITEM, moved.epoch())).home());
            assertEquals(moved, reader.peek(ITEM).orElseThrow().home());
        }
    }

    @Test
    void loadsThatRaceWithMovesMissNothing() {
        try (ShardMapReader reader = new ShardMapReader(client, 100_000)) {
            Map<ItemId, Home> homes = new HashMap<>();
            for (int i = 0; i < 60; i++) {
                ItemId item = new ItemId("racing-" + i, "x");
                var loading = reader.locate(item);
                homes.put(item, Fixtures.move(client, item));
                now(loading);
            }
            homes.forEach((item, home) -> Fixtures.await(
                    "move of " + item, SOON, () -> home(reader, item).equals(home)));
        }
    }

    /** A large bucket is listed under its lock for long, and event loops ask for customers. */
    @Test
    void whoAsksForACustomerDoesNotWaitForAListing() {
        Cache<String, CustomerEntries> customers = Caffeine.newBuilder().build();
        try (MapBucket bucket =
                new MapBucket(EtcdKeys.bucket(ITEM.customerId()), client, new Semaphore(1), customers, changes -> {})) {
            CompletableFuture<CustomerEntries> loaded;
            synchronized (bucket) {
                loaded = assertTimeoutPreemptively(SOON, () -> bucket.load(ITEM.customerId()));
            }
            assertTrue(now(loaded).isEmpty());
        }
    }

    @Test
    void itListsAgainWhenTheEventsItMissedAreCompacted() {
        try (ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            ItemId other = new ItemId("c2", "cart");
            now(reader.locate(ITEM));
            now(reader.locate(other));
            ConcurrentLinkedQueue<ShardMapChange> heard = new ConcurrentLinkedQueue<>();
            reader.listen(heard::add);
            // The watch of the bucket is behind what will be compacted: as one that was cut off for long.
            client.dropConnection();
            Home moved = Fixtures.move(client, ITEM);
            compact();
            Fixtures.await("the move is seen", SOON, () -> home(reader, ITEM).equals(moved));
            Fixtures.await("the listener is called", SOON, () -> !heard.isEmpty());
            assertEquals(map.locate(other).home(), home(reader, other));
        }
    }

    @Test
    void whileEtcdIsDownItAnswersWhatItKnowsAndRecovers() {
        try (ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            Home known = Fixtures.move(client, ITEM);
            assertEquals(known, now(reader.refresh(ITEM, known.epoch())).home());
            ItemId unknown = new ItemId("c9", "never-asked");
            etcd.kill();
            ControlPlaneException failure =
                    assertThrows(ControlPlaneException.class, () -> now(reader.locate(unknown)));
            assertTrue(failure.isRetryable(), failure.getMessage());
            assertTrue(String.valueOf(failure.getMessage()).contains(etcd.endpoint()), failure.getMessage());
            assertFalse(String.valueOf(failure.getMessage()).contains("\n"), failure.getMessage());
            assertEquals(known, now(reader.locate(ITEM)).home());
            assertEquals(
                    map(reader).homeOf("c9"),
                    reader.guess(unknown).orElseThrow().home());
            Fixtures.await(
                    "the age is reported", SOON, () -> !reader.staleness().isZero());
            etcd.restart();
            Fixtures.await(
                    "it is up to date again", SOON, () -> reader.staleness().isZero());
            Home again = Fixtures.move(client, ITEM);
            Fixtures.await("the move is seen", SOON, () -> home(reader, ITEM).equals(again));
            assertEquals(known.partition().equals(again.partition()), false);
        }
    }

    @Test
    void itHoldsNoMoreThanItsBound() {
        try (ShardMapReader reader = new ShardMapReader(client, 50)) {
            for (int i = 0; i < 300; i++) {
                now(reader.locate(new ItemId("customer-" + i, "x")));
            }
            assertTrue(reader.heldCustomers() <= 50, "" + reader.heldCustomers());
        }
    }

    @Test
    void theFeedDeliversEverythingOnceAndListsAfterACompaction() {
        Home first = Fixtures.move(client, ITEM);
        List<ShardMapChange> got = new ArrayList<>();
        long publishedTo;
        try (ShardMapFeed feed = new ShardMapFeed(client, 0)) {
            publishedTo = drain(feed, got, first);
            assertTrue(got.stream().anyMatch(ShardMapChange.OfRule.class::isInstance));
            got.clear();
            Home second = Fixtures.move(client, ITEM);
            publishedTo = drain(feed, got, second);
            assertEquals(1, got.size());
        }
        Home third = Fixtures.move(client, ITEM);
        got.clear();
        try (ShardMapFeed feed = new ShardMapFeed(client, publishedTo)) {
            assertTrue(drain(feed, got, third) > publishedTo);
            assertEquals(1, got.size());
        }
        Home fourth = Fixtures.move(client, ITEM);
        compact();
        got.clear();
        try (ShardMapFeed feed = new ShardMapFeed(client, publishedTo)) {
            drain(feed, got, fourth);
            assertEquals(2, got.size());
            assertEquals(List.of(true, false), List.of(feed.takeLostRemovals(), feed.takeLostRemovals()));
        }
    }

    /** Publishing a batch takes tens of milliseconds: one revision each would let hundreds of moves per second pile up. */
    @Test
    void theFeedDeliversWhatWaitsTogether() {
        int moves = 200;
        List<ShardMapChange> got = new ArrayList<>();
        try (ShardMapFeed feed = new ShardMapFeed(client, client.revision())) {
            feed.poll(Duration.ofMillis(100));
            for (int i = 0; i < moves; i++) {
                Fixtures.move(client, new ItemId("mover-" + i, "x"));
            }
            int batches = 0;
            for (; got.size() < moves && batches < moves; batches++) {
                got.addAll(feed.poll(Duration.ofSeconds(1)).changes());
            }
            assertEquals(moves, got.size());
            assertTrue(batches < moves / 4, batches + " batches");
        }
    }

    @Test
    void onlyTheLeaderStoresHowFarItPublished() {
        try (SessionLease lease = lease(client);
                EtcdClient otherClient = EtcdClient.connect(client.options());
                SessionLease otherLease = lease(otherClient)) {
            Election election = new Election(client, lease, "publisher", "one");
            Election other = new Election(otherClient, otherLease, "publisher", "two");
            assertTrue(election.campaign());
            assertTrue(election.campaign());
            assertFalse(other.campaign());
            other.resign();
            assertEquals(Optional.of("one"), other.leader());
            assertTrue(ShardMapFeed.published(client, election, 7));
            assertFalse(ShardMapFeed.published(otherClient, other, 99));
            assertEquals(7, ShardMapFeed.published(client));
            election.resign();
            assertTrue(other.campaign());
            assertTrue(other.term().isPresent());
            assertFalse(ShardMapFeed.published(client, election, 8));
            assertTrue(ShardMapFeed.published(otherClient, other, 9));
        }
    }

    @Test
    void nobodyThereIsOneClearMessageWithoutWaitingForTheTimeout() {
        etcd.stop();
        EtcdOptions options =
                EtcdOptions.of(List.of(URI.create(etcd.endpoint()))).withCallTimeout(Duration.ofHours(1));
        ControlPlaneException failure = assertThrows(ControlPlaneException.class, () -> EtcdClient.connect(options));
        assertEquals(Code.UNREACHABLE, failure.code());
        assertTrue(String.valueOf(failure.getMessage()).contains("check that it runs"), failure.getMessage());
    }

    private static SessionLease lease(EtcdClient client) {
        return new SessionLease(client, Duration.ofSeconds(10), Duration.ofSeconds(1)).start();
    }

    private static DefaultRule map(ShardMapReader reader) {
        return reader.rule().orElseThrow();
    }

    private static Home home(ShardMapReader reader, ItemId item) {
        return reader.peek(item).orElseThrow().home();
    }

    private void compact() {
        client.await(client.compact(client.revision(), CompactOption.DEFAULT));
    }

    private static long drain(ShardMapFeed feed, List<ShardMapChange> into, Home until) {
        long[] completeTo = new long[1];
        Fixtures.await("the feed delivers " + until, SOON, () -> {
            ShardMapFeed.Batch batch = feed.poll(Duration.ofMillis(100));
            into.addAll(batch.changes());
            completeTo[0] = batch.completeTo();
            return batch.changes().stream()
                    .anyMatch(change -> change instanceof ShardMapChange.OfItem item
                            && item.entry().orElseThrow().home().equals(until));
        });
        return completeTo[0];
    }
}
