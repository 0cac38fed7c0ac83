package io.foreshard.partitions.redis;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.THERE;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.servers.Await;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Whatever frees the memory of a partition works when that has none left. */
class FullRedisIT {

    private static final ItemId ITEM = new ItemId("ada", "cart");
    private static final int WRITES = 10_000;
    private static final Await SOON = Await.atMost(Duration.ofMinutes(1));

    private final TemporaryFolder folder = TemporaryFolder.create("full-redis");
    private final RedisServer server = RedisServer.start(folder.resolve("redis"), RedisOptions.relaxedStore());
    private final Jedis admin = new Jedis("127.0.0.1", server.port(), 60_000);
    private final RedisPartitionStore store = new RedisPartitionStore(
            PartitionOptions.of(HERE, PartitionOptions.Kind.REDIS, "127.0.0.1", server.port(), "0"));

    private final UUID sender = UUID.randomUUID();
    private long batches;

    @BeforeEach
    void initialize() {
        store.initialize(new DefaultRule(List.of(HERE), 1));
    }

    @AfterEach
    void stop() {
        store.close();
        admin.close();
        server.close();
        folder.close();
    }

    @Test
    void it_takes_writes_again_once_its_records_are_trimmed() {
        overwrite();
        store.trim(store.endOfChangeLog());
        long empty = usedBytes();
        for (int i = 0; i < 9; i++) {
            overwrite();
        }
        limitTo((empty + usedBytes()) / 2);
        assertFull();

        store.trim(store.endOfChangeLog());

        assertEquals(0, admin.xlen("fs:log"));
        assertEquals(10L * (WRITES + 1) + 1, write(store, ITEM, 1, put("again")).version());
    }

    @Test
    void it_evicts_no_receipt_under_a_policy_for_keys_with_a_time_to_live() {
        admin.configSet("maxmemory-policy", "volatile-lru");
        BatchId batch = store.beginBatch(sender, 1);
        List<PartitionStore.Write> increment = List.of(new PartitionStore.Write(ITEM, 1, new Mutation.Add(1)));
        var _ = store.apply(batch, increment);
        limitTo(1);
        assertFull();

        assertEquals(
                new Mutation.Reply.Amount(1),
                StoreFixture.accepted(store.inquire(batch, increment).getFirst())
                        .reply());
    }

    @Test
    void it_removes_the_receipts_whose_time_is_over() {
        write(store, ITEM, 1, put("young"));
        for (int i = 0; i < 2_500; i++) {
            admin.hset("fs:r:gone" + i, "number", "1");
            admin.zadd("fs:receipts", 1, "fs:r:gone" + i);
        }
        limitTo(1);

        store.trim(0);

        assertEquals(1, admin.keys("fs:r:*").size());
        assertEquals(admin.keys("fs:r:*"), Set.copyOf(admin.zrange("fs:receipts", 0, -1)));
    }

    @Test
    void a_write_whose_script_fails_afterwards_is_not_reported_as_undone() {
        admin.aclSetUser("default", "-xadd");
        StoreFixture.write(store, ITEM, 1, new Mutation.Add(1));
        StoreFixture.track(store, ITEM, 1);
        BatchId batch = store.beginBatch(sender, 1);
        List<PartitionStore.Write> increment = List.of(new PartitionStore.Write(ITEM, 1, new Mutation.Add(1)));

        StoreException failure = assertThrows(StoreException.class, () -> store.apply(batch, increment));

        assertEquals(StoreException.Code.OUTCOME_UNKNOWN, failure.code());
        assertEquals(
                new Mutation.Reply.Amount(2),
                StoreFixture.accepted(store.inquire(batch, increment).getFirst())
                        .reply());
    }

    @Test
    void it_drops_its_whole_log_even_if_it_hides_its_memory() {
        overwrite();
        limitTo(1);
        admin.aclSetUser("default", "-info");

        assertTrue(store.trimming().takeTurn("one", Duration.ofMinutes(1)));
        assertEquals(WRITES, store.trimming().capLog(Long.MAX_VALUE));
        store.trimming().closeGap(store.trimming().backlog().gap().orElseThrow());

        assertFalse(store.trimming().backlog().hasEntries());
    }

    @Test
    void a_log_is_capped_before_it_has_taken_the_last_memory() {
        overwrite();
        assertEquals(0, store.trimming().capLog(WRITES));
        limitTo(usedBytes() + 1_000_000);

        long kept = WRITES - store.trimming().capLog(WRITES);

        assertTrue(kept > 1_000 && kept < 6_000, kept + " entries are kept");
    }

    @Test
    void it_erases_expired_values_and_removes_fields() {
        Map<Bytes, Bytes> fields = Map.of(Bytes.utf8("a"), Bytes.utf8("1"), Bytes.utf8("b"), Bytes.utf8("2"));
        write(
                store,
                ITEM,
                1,
                new Mutation.Put(
                        ItemValue.CollectionValue.hash(fields),
                        new Mutation.Expiry.Never(),
                        Mutation.Condition.ALWAYS,
                        false));
        write(store, new ItemId("ada", "session"), 1, put("brief", new Mutation.Expiry.After(1)));
        limitTo(1);

        SOON.until(
                "the value is erased",
                () -> store.sweep(PartitionStore.ItemPage.START, 100, Duration.ofHours(1))
                                .erased()
                        == 1);
        WriteOutcome.Accepted removed =
                write(store, ITEM, 1, Mutation.Patch.remove(ItemValue.Type.HASH, Set.of(Bytes.utf8("a"))));

        assertEquals(new Mutation.Reply.Amount(1), removed.reply());
        assertFull();
    }

    @Test
    void it_can_leave_the_default_rule_and_hand_its_customers_over() {
        write(store, ITEM, 1, put("one"));
        admin.hdel("fs:meta", "lists_complete");
        admin.hset("fs:meta", "schema", "1");
        limitTo(1);
        Map<String, Home> homes = Map.of("ada", new Home(HERE, 1));
        DefaultRule without = new DefaultRule(List.of(THERE), 2);
        Home next = new Home(THERE, 3);

        assertTrue(store.conversion().raiseSchemaVersion());
        assertTrue(store.conversion().completeLists());
        assertEquals(homes, store.noteHomes(homes, 1, 1));
        store.initialize(without);
        assertTrue(store.handOverCustomer("ada", next));
        store.keepItems(List.of(ITEM), 1, next);

        assertEquals(without, store.heldRule().orElseThrow());
        assertEquals(1, StoreFixture.answered(store.read(ITEM, 1)).version());
    }

    @Test
    void a_write_that_follows_a_deletion_gets_no_memory_either() {
        write(store, ITEM, 1, put("one"));
        limitTo(1);
        ItemId other = new ItemId("ada", "other");

        List<WriteOutcome> outcomes = store.apply(List.of(
                new PartitionStore.Write(ITEM, 1, new Mutation.Delete(false)),
                new PartitionStore.Write(other, 1, put("v"), false, /* follows= */ true, false)));

        assertEquals(
                new Mutation.Reply.Done(),
                StoreFixture.accepted(outcomes.get(0)).reply());
        assertEquals(
                StoreException.Code.OVERLOADED,
                ((WriteOutcome.Failed) outcomes.get(1)).failure().code());
    }

    @Test
    void it_answers_a_read_for_a_cache_and_an_inquiry() {
        write(store, ITEM, 1, put("one"));
        limitTo(1);
        BatchId batch = store.beginBatch(UUID.randomUUID(), 1);

        assertEquals(StoreFixture.answer(StoreFixture.text("one"), 1), StoreFixture.track(store, ITEM, 1));
        assertEquals(List.of(), store.inquire(batch, List.of()));
        assertThrows(
                StoreException.class,
                () -> store.apply(batch, List.of(new PartitionStore.Write(ITEM, 1, new Mutation.Delete(false)))));
    }

    private void overwrite() {
        write(store, ITEM, 1, put("first"));
        admin.hset("fs:i:ada:cart", "tracked", Integer.toString(WRITES));
        for (int done = 0; done < WRITES; done += PartitionStore.MAX_WRITES) {
            store.apply(
                            store.beginBatch(sender, ++batches),
                            IntStream.range(0, PartitionStore.MAX_WRITES)
                                    .mapToObj(i -> new PartitionStore.Write(ITEM, 1, put("value")))
                                    .toList())
                    .forEach(StoreFixture::accepted);
        }
    }

    private void assertFull() {
        StoreException full = assertThrows(StoreException.class, () -> write(store, ITEM, 1, put("refused")));
        assertEquals(StoreException.Code.OVERLOADED, full.code());
    }

    private long usedBytes() {
        return Long.parseLong(RedisRequirements.fields(admin.info("memory")).get("used_memory"));
    }

    private void limitTo(long bytes) {
        admin.configSet("maxmemory", Long.toString(bytes));
    }
}
