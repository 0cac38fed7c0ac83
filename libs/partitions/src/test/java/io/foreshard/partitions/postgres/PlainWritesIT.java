package io.foreshard.partitions.postgres;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.THERE;
import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.operation;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.write;
import static io.foreshard.partitions.postgres.StoreDatabases.TIMEOUT;
import static io.foreshard.partitions.postgres.StoreDatabases.number;
import static io.foreshard.partitions.postgres.StoreDatabases.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares the functions for plain writes with {@link PostgresWrites}, whose statements are those of release 0.4. */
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
                    + ", role, epoch)::text FROM foreshard.item ORDER BY 1",
            "SELECT (customer, item, operation, version, reply, reply_amount, reply_text)::text FROM foreshard.operation ORDER BY 1",
            "SELECT (kind, customer, item, epoch, version)::text FROM foreshard.change_log ORDER BY sequence");

    private final PostgresWrites rowByRow = new PostgresWrites(HERE, clockBehindBy(Duration.ZERO));
    private final PlainWrites plain = new PlainWrites(rowByRow, Ticker.SYSTEM);
    private final StoreDatabases databases = new StoreDatabases();

    @AfterAll
    void stop() {
        databases.close();
    }

    private static StoreClock clockBehindBy(Duration lag) {
        StoreClock clock = new StoreClock();
        long nanos = System.nanoTime();
        clock.answered(System.currentTimeMillis() - lag.toMillis(), nanos, nanos);
        return clock;
    }

    private Connection initialized(String name) throws SQLException {
        open(databases.create(name).withMaximumConnections(1), Ticker.SYSTEM).close();
        return databases.admin(name);
    }

    @Test
    void randomBatchesLeaveTheSameAnswersRowsAndLog() throws SQLException {
        Random random = new Random(SEED);
        try (Connection expected = initialized("expected");
                Connection actual = initialized("actual")) {
            for (int round = 0; round < 1_500; round++) {
                String where = "seed " + SEED + ", round " + round;
                String change = randomChange(random);
                Statements.run(expected, change);
                Statements.run(actual, change);
                DefaultRule rule = new DefaultRule(
                        List.of(random.nextInt(10) == 0 ? THERE : HERE), random.nextInt(10) == 0 ? 2 : 1);
                List<Write> batch = randomBatch(random);
                assertEquals(
                        roughly(rowByRow.apply(expected, rule, batch)),
                        roughly(plain.apply(actual, rule, batch)),
                        where);
                for (String query : CONTENTS) {
                    assertEquals(lines(expected, query), lines(actual, query), where);
                }
            }
        }
    }

    /** A deadline from a clock that is behind is that of a write which has been on its way for as long. */
    @Test
    void noStatementJudgesAWriteThatArrivesAfterItsDeadline() throws SQLException {
        Duration delay = PartitionStore.MAX_WRITE_DELAY.plusSeconds(1);
        PlainWrites late = new PlainWrites(new PostgresWrites(HERE, clockBehindBy(delay)), Ticker.SYSTEM);
        ItemId item = new ItemId("c", "i");
        List<Mutation> mutations = List.of(
                put("2"),
                new Mutation.Add(1),
                new Mutation.Delete(false),
                new Mutation.Expire(new Mutation.Expiry.After(FAR_MILLIS), false, Mutation.ExpiryCondition.IF_NONE),
                new Mutation.IfVersion(new ItemVersion(1, 1), put("2")));
        try (Connection connection = initialized("late")) {
            var _ = plain.apply(connection, StoreDatabases.RULE, List.of(new Write(item, 1, operation(), put("1"))));
            for (Mutation mutation : mutations) {
                for (boolean isRepetition : List.of(false, true)) {
                    Write write = new Write(item, 1, operation(), mutation, false, isRepetition);
                    assertEquals(
                            List.of(Optional.empty()), late.apply(connection, StoreDatabases.RULE, List.of(write)));
                    assertEquals(
                            List.of(Optional.empty(), Optional.empty()),
                            late.apply(connection, StoreDatabases.RULE, List.of(write, write)));
                }
            }
            assertEquals(1, number(connection, "SELECT count(*) FROM foreshard.operation"));
        }
    }

    private static List<String> lines(Connection connection, String query) throws SQLException {
        return Statements.list(connection, query, row -> row.getString(1));
    }

    private static List<Optional<WriteOutcome>> roughly(List<Optional<WriteOutcome>> outcomes) {
        return outcomes.stream()
                .map(outcome -> outcome.map(PlainWritesIT::roughly))
                .toList();
    }

    private static WriteOutcome roughly(WriteOutcome outcome) {
        return outcome instanceof WriteOutcome.Accepted done
                ? new WriteOutcome.Accepted(
                        done.reply(),
                        done.version(),
                        done.expiresAtMillis().stream()
                                .map(millis -> millis / FAR_MILLIS)
                                .findAny(),
                        done.repeated())
                : outcome;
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
                        "DELETE FROM foreshard.operation; DELETE FROM foreshard.change_log"));
    }

    /** There are so few items and operation ids that both repeat, within a batch too. */
    private static List<Write> randomBatch(Random random) {
        long epoch = randomEpoch(random);
        boolean onlyIfKnown = random.nextInt(4) == 0;
        return Stream.generate(() -> new Write(
                        new ItemId("c" + random.nextInt(3), "i" + random.nextInt(3)),
                        epoch,
                        new OperationId(1, random.nextInt(8)),
                        randomMutation(random),
                        onlyIfKnown))
                .limit(pick(random, List.of(1, 1, 1, 3, 6, 16)))
                .toList();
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
        try (Connection holder = initialized("waiting");
                Connection writer = databases.admin("waiting")) {
            for (var change : changes.entrySet()) {
                for (Mutation mutation : List.of(put("1"), new Mutation.Add(1))) {
                    Statements.run(
                            holder,
                            "TRUNCATE foreshard.item, foreshard.customer_owner; UPDATE foreshard.partition SET rule_epoch = 1");
                    accepted(
                            plain.apply(writer, StoreDatabases.RULE, List.of(new Write(item, 1, operation(), mutation)))
                                    .get(0)
                                    .orElseThrow());
                    Statements.run(
                            holder,
                            "BEGIN; SELECT pg_advisory_xact_lock(" + change.getKey() + "); " + change.getValue());
                    Future<?> late = started(() -> plain.apply(
                            writer, StoreDatabases.RULE, List.of(new Write(item, 1, operation(), mutation))));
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
    void bothKindsOfWritersCountExactlyWhileItemsAreFrozen() throws Exception {
        List<ItemId> items = IntStream.range(0, 6)
                .mapToObj(i -> new ItemId("c" + i % 2, "i" + i))
                .toList();
        try (var store = open(databases.create("mixed"), Ticker.SYSTEM);
                Connection admin = databases.admin("mixed")) {
            items.forEach(item -> write(store, item, 1, put("0")));
            Set<OperationId> acknowledged = new HashSet<>();
            List<Future<Set<OperationId>>> writers = IntStream.range(0, 4)
                    .mapToObj(writer -> started(() -> increment(items, writer)))
                    .toList();
            for (int attempt = 2; !writers.stream().allMatch(Future::isDone); attempt++) {
                ItemId item = items.get(attempt % items.size());
                long frozen = done(store, item, new StoreCommand.Freeze(new Fence(attempt, 1)))
                        .finalCopy()
                        .orElseThrow()
                        .version();
                assertEquals(frozen, StoreFixture.snapshot(store, item).version());
                done(store, item, new StoreCommand.Thaw(new Fence(attempt, 1)));
            }
            for (var writer : writers) {
                acknowledged.addAll(writer.get());
            }
            assertFalse(acknowledged.isEmpty());
            assertEquals(
                    acknowledged.size(),
                    number(admin, "SELECT sum(encode(value, 'escape')::bigint) FROM foreshard.item"));
            assertEquals(
                    acknowledged.size(),
                    number(admin, "SELECT count(*) FROM foreshard.change_log WHERE kind = 'WRITE' AND version > 1"));
        }
    }

    /** Two writers, one of each kind, send the same operations. Returns those that were accepted. */
    private Set<OperationId> increment(List<ItemId> items, int writer) throws SQLException {
        Random random = new Random(SEED + writer / 2);
        Set<OperationId> acknowledged = new HashSet<>();
        try (Connection connection = databases.admin("mixed")) {
            for (int round = 0; round < 100; round++) {
                List<Write> batch = Stream.generate(() -> new Write(
                                pick(random, items), 1, new OperationId(1, random.nextLong()), new Mutation.Add(1)))
                        .limit(4)
                        .toList();
                List<Optional<WriteOutcome>> outcomes = writer % 2 == 0
                        ? plain.apply(connection, StoreDatabases.RULE, batch)
                        : rowByRow.apply(connection, StoreDatabases.RULE, batch);
                IntStream.range(0, batch.size())
                        .filter(i -> outcomes.get(i).orElseThrow() instanceof WriteOutcome.Accepted)
                        .forEach(i -> acknowledged.add(batch.get(i).operation()));
            }
        }
        return acknowledged;
    }
}
