package io.foreshard.partitions.postgres;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.THERE;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.write;
import static io.foreshard.partitions.postgres.StoreDatabases.TIMEOUT;
import static io.foreshard.partitions.postgres.StoreDatabases.number;
import static io.foreshard.partitions.postgres.StoreDatabases.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares the statement for plain writes with the function that takes each write alone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlainWritesIT {

    private static final long SEED = Long.getLong("foreshard.test.seed", 78);
    private static final long FAR_MILLIS = 10_000_000_000_000L;
    private static final List<String> VALUES =
            List.of("", "text", "0", "-0", "07", "41", "-3", "1\n", " 1", "999999999999999999", "9223372036854775807");
    private static final List<String> ROLES =
            List.of("INHERIT", "INHERIT", "INHERIT", "OWNER", "OWNER", "FROZEN", "SHADOW", "PREPARED", "RELEASED");
    private static final String WAITING = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted";

    /** Times to live begin at different moments in the two databases, so expiries are compared roughly. */
    private static final List<String> CONTENTS = List.of(
            "SELECT (customer, item, kind, value, fields, size, version, expires_at / " + FAR_MILLIS
                    + ", role, epoch, tracked)::text FROM foreshard.item ORDER BY 1",
            "SELECT (number, (SELECT array_agg(c ORDER BY c) FROM unnest(customers) c))::text FROM foreshard.batch_receipt",
            "SELECT (kind, customer, item, epoch, version)::text FROM foreshard.change_log ORDER BY sequence");

    private static final String WITHOUT_PLAIN_WRITES =
            "DO $$ BEGIN EXECUTE replace(pg_get_functiondef('foreshard.apply_batch'::regproc), 'cardinality(p_plain) > 0', 'false'); END $$";

    private final Resources resources = new Resources();
    private final StoreDatabases databases = resources.add(new StoreDatabases());

    @AfterAll
    void stop() {
        resources.close();
    }

    private PostgresWrites writesTo(String database) throws SQLException {
        PartitionOptions options = databases.create(database).withMaximumConnections(1);
        open(options, Ticker.SYSTEM).close();
        return new PostgresWrites(options, resources.add(PostgresPool.ofStore(options, Ticker.SYSTEM)), () -> "");
    }

    /** The times to live begin at different moments, so only the first digits of an expiry count. */
    private static List<String> answers(PostgresWrites to, DefaultRule rule, long number, List<Write> batch) {
        var envelope = new WriteSender.Envelope(new UUID(0, 1), number, Long.MAX_VALUE, Long.MAX_VALUE);
        return to.apply(rule, envelope, batch).orElseThrow().lines().stream()
                .map(line -> line.strip().replaceFirst("^(\\+\\S+ \\d+ \\d+ \\d{3})\\d+", "$1"))
                .toList();
    }

    @Test
    void randomBatchesLeaveTheSameAnswersRowsAndLog() throws SQLException {
        Random random = new Random(SEED);
        PostgresWrites oneByOne = writesTo("expected");
        PostgresWrites together = writesTo("actual");
        try (Connection expected = databases.admin("expected");
                Connection actual = databases.admin("actual")) {
            Statements.run(expected, WITHOUT_PLAIN_WRITES);
            for (int round = 1; round <= 1_500; round++) {
                String where = "seed " + SEED + ", round " + round;
                String change = randomChange(random);
                Statements.run(expected, change);
                Statements.run(actual, change);
                DefaultRule rule = new DefaultRule(
                        List.of(random.nextInt(10) == 0 ? THERE : HERE), random.nextInt(10) == 0 ? 2 : 1);
                List<Write> batch = randomBatch(random);

                assertEquals(answers(oneByOne, rule, round, batch), answers(together, rule, round, batch), where);
                for (String query : CONTENTS) {
                    assertEquals(lines(expected, query), lines(actual, query), where);
                }
            }
        }
    }

    /** There are so few items that they repeat within a batch. */
    private static List<Write> randomBatch(Random random) {
        long epoch = randomEpoch(random);
        boolean onlyIfKnown = random.nextInt(4) == 0;
        List<Write> batch = new ArrayList<>();
        for (int left = pick(random, List.of(1, 1, 1, 3, 6, 16)); left > 0; left--) {
            boolean follows = !batch.isEmpty() && random.nextInt(3) == 0;
            String customer = follows ? batch.getLast().item().customerId() : "c" + random.nextInt(3);
            batch.add(new Write(
                    new ItemId(customer, "i" + random.nextInt(3)),
                    epoch,
                    randomMutation(random),
                    onlyIfKnown,
                    follows,
                    random.nextBoolean()));
        }
        return batch;
    }

    private static List<String> lines(Connection connection, String query) throws SQLException {
        return Statements.list(connection, query, row -> row.getString(1));
    }

    /** Returns SQL that leaves what a move, an expiry, another command, a handover, an erasure or a trim would. */
    private static String randomChange(Random random) {
        String customer = "'c" + random.nextInt(3) + "'";
        String item = " WHERE customer = " + customer + " AND item = 'i" + random.nextInt(3) + "'";
        String update = "UPDATE foreshard.item SET ";
        return pick(
                random,
                List.of(
                        update + "role = '" + pick(random, ROLES) + "', epoch = " + randomEpoch(random)
                                + " WHERE customer = " + customer,
                        update + "role = '" + pick(random, ROLES) + "', epoch = " + randomEpoch(random) + item,
                        update + "expires_at = 1" + item + " AND kind IS NOT NULL",
                        update + "kind = 'HASH', value = NULL, fields = '{\"61\": \"62\"}'" + item,
                        update + "kind = NULL, value = NULL, fields = NULL, expires_at = NULL, version = "
                                + random.nextInt(2) + item,
                        "INSERT INTO foreshard.customer_owner VALUES (%s, '%s', %d) ON CONFLICT DO NOTHING"
                                .formatted(customer, pick(random, List.of(HERE, HERE, THERE)), randomEpoch(random)),
                        "DELETE FROM foreshard.customer_owner WHERE customer = " + customer,
                        "DELETE FROM foreshard.item WHERE customer = " + customer,
                        update + "tracked = 2" + item,
                        "DELETE FROM foreshard.change_log"));
    }

    private static Mutation randomMutation(Random random) {
        List<Expiry> expiries = List.of(
                new Expiry.Never(),
                new Expiry.Never(),
                new Expiry.Keep(),
                new Expiry.At(1),
                new Expiry.At(FAR_MILLIS),
                new Expiry.After(3 * FAR_MILLIS - 1));
        return random.nextInt(3) == 0
                ? new Mutation.Add(pick(random, List.of(1L, 0L, -50L, 999_999_999_999_999_999L)))
                : put(pick(random, VALUES), pick(random, expiries));
    }

    private static long randomEpoch(Random random) {
        return random.nextInt(5) == 0 ? 2 : 1;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Test
    void aWriteWaitsForAFreezeOrAHandoverAndThenObeysIt() throws Exception {
        ItemId item = new ItemId("c", "i");
        Map<Long, String> changes = Map.of(
                ItemKeys.of(item).itemLock(),
                "UPDATE foreshard.item SET role = 'FROZEN', epoch = 1",
                ItemKeys.of(item).customerLock(),
                "INSERT INTO foreshard.customer_owner VALUES ('c', 'there-1', 2)",
                PostgresSchema.RULE_LOCK,
                "UPDATE foreshard.partition SET rule_epoch = 2");
        PostgresWrites writer = writesTo("waiting");
        AtomicLong numbers = new AtomicLong();
        try (Connection holder = databases.admin("waiting")) {
            for (var change : changes.entrySet()) {
                for (Mutation mutation : List.of(put("1"), new Mutation.Add(1))) {
                    Statements.run(
                            holder,
                            "TRUNCATE foreshard.item, foreshard.customer_owner; UPDATE foreshard.partition SET rule_epoch = 1");
                    Callable<List<String>> write = () -> answers(
                            writer,
                            StoreDatabases.RULE,
                            numbers.incrementAndGet(),
                            List.of(new Write(item, 1, mutation)));
                    assertTrue(write.call().getFirst().startsWith("+"));
                    Statements.run(
                            holder,
                            "BEGIN; SELECT pg_advisory_xact_lock(" + change.getKey() + "); " + change.getValue());
                    Future<?> late = started(write);
                    Await.atMost(TIMEOUT)
                            .until("the write waits or ends", () -> late.isDone() || number(holder, WAITING) == 1);
                    Statements.run(holder, "COMMIT");
                    late.get();
                    assertEquals(1, number(holder, "SELECT version FROM foreshard.item"), change + " " + mutation);
                }
            }
        }
    }

    private static <T> Future<T> started(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    /** A deadlock would fail one of the writers. */
    @Test
    void writersCountExactlyWhileItemsAreFrozenAndTracked() throws Exception {
        List<ItemId> items = IntStream.range(0, 6)
                .mapToObj(i -> new ItemId("c" + i % 2, "i" + i))
                .toList();
        try (var store = open(databases.create("mixed"), Ticker.SYSTEM);
                Connection admin = databases.admin("mixed")) {
            items.forEach(item -> write(store, item, 1, put("0")));
            List<Future<Long>> writers = IntStream.range(0, 4)
                    .mapToObj(writer -> started(() -> increment(store, items, writer)))
                    .toList();
            List<String> promised = new ArrayList<>();
            for (int attempt = 2; !writers.stream().allMatch(Future::isDone); attempt++) {
                ItemId item = items.get(attempt % items.size());
                ReadOutcome.Answered read = StoreFixture.track(store, item, 1);
                if (read.isTracked()) {
                    promised.add("('%s'::bytea, %d)".formatted(item.itemId(), read.version()));
                }
                long frozen = done(store, item, new StoreCommand.Freeze(new Fence(attempt, 1)))
                        .version();
                assertEquals(frozen, StoreFixture.snapshot(store, item).version());
                done(store, item, new StoreCommand.Thaw(new Fence(attempt, 1)));
            }
            long acknowledged = 0;
            for (Future<Long> writer : writers) {
                acknowledged += writer.get();
            }

            assertTrue(acknowledged > 0 && !promised.isEmpty());
            assertEquals(
                    acknowledged, number(admin, "SELECT sum(encode(value, 'escape')::bigint) FROM foreshard.item"));
            assertEquals(0, number(admin, """
                    SELECT count(*) FROM (VALUES %s) p (item, version) JOIN foreshard.item i ON i.item = p.item AND i.version > p.version
                    WHERE NOT EXISTS (SELECT FROM foreshard.change_log l WHERE l.kind = 'WRITE' AND l.item = p.item AND l.version = p.version + 1)
                    """.formatted(String.join(",", promised))));
        }
    }

    /** Returns how many increments were accepted. */
    private static long increment(PartitionStore store, List<ItemId> items, int writer) {
        Random random = new Random(SEED + writer);
        return Stream.generate(() -> Stream.generate(() -> new Write(pick(random, items), 1, new Mutation.Add(1)))
                        .limit(4)
                        .toList())
                .limit(100)
                .flatMap(batch -> store.apply(batch).stream())
                .filter(WriteOutcome.Accepted.class::isInstance)
                .count();
    }
}
