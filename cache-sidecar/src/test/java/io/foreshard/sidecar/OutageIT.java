package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.EU;
import static io.foreshard.sidecar.SidecarWorld.EU_1;
import static io.foreshard.sidecar.SidecarWorld.US;
import static io.foreshard.sidecar.SidecarWorld.US_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.Server;
import io.foreshard.sidecar.changes.FallbackTrimmer;
import io.foreshard.sidecar.items.Tier;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While no change log can be published, PostgreSQL and Redis free themselves, and the other region's caches serve nothing outdated afterwards. */
class OutageIT {

    private static final Await SOON = Await.atMost(Duration.ofMinutes(2)).everyMillis(100);
    private static final int CAP = 20;
    private static final FallbackTrimmer.Limits LIMITS =
            new FallbackTrimmer.Limits(Duration.ofSeconds(2), Duration.ofMillis(300), Duration.ofSeconds(1), CAP);
    private static final String OK = "+OK\r\n";

    private final Resources resources = new Resources();
    private final SidecarWorld world = resources.add(new SidecarWorld(List.of(EU_1, US_1), Duration.ofSeconds(2)));

    @AfterEach
    void stop() {
        resources.close();
    }

    /** The followers keep their connection to Kafka, so nothing but the announcement shows them the gap. */
    @Test
    void without_etcd_stores_stop_growing_and_followers_see_the_gap() throws Exception {
        surviveWithout(world.etcd);
    }

    @Test
    @Tag("release")
    void the_same_holds_without_kafka() throws Exception {
        surviveWithout(world.kafka);
    }

    @Test
    @Tag("release")
    void the_same_holds_without_both() throws Exception {
        surviveWithout(world.etcd, world.kafka);
    }

    private void surviveWithout(Server... servers) throws Exception {
        SidecarProcess eu = start(EU);
        SidecarProcess us = start(US);
        List<Partition> partitions = List.of(new Partition(EU_1, eu, us), new Partition(US_1, us, eu));
        for (Partition partition : partitions) {
            partition.set("cached", "old");
        }
        awaitVouchedCopies(partitions, "old");

        Stream.of(servers).forEach(Server::kill);
        try {
            for (Partition partition : partitions) {
                partition.awaitSilence();
                partition.set("cached", "new");
                partition.writeExpiringValue();
            }
            for (Partition partition : partitions) {
                partition.overwriteBeyondCap();
            }
            ageReceipts();
            for (Partition partition : partitions) {
                SOON.until(partition::records, partition::holdsNothingDue);
            }
        } finally {
            Stream.of(servers).forEach(Server::restart);
        }

        for (Partition partition : partitions) {
            SOON.until("heartbeats arrive again", () -> partition.lagSeconds() < 1);
            assertEquals("$3\r\nnew\r\n", partition.readFromAfar());
        }
        awaitVouchedCopies(partitions, "new");
    }

    /** A copy that is read after the first heartbeat stays valid for as long as the change log shows no write. */
    private static void awaitVouchedCopies(List<Partition> partitions, String value) {
        for (Partition partition : partitions) {
            SOON.until("heartbeats arrive", () -> partition.lagSeconds() < 1);
        }
        for (Partition partition : partitions) {
            SOON.until("the copy is served", () -> {
                long before = partition.far.metrics().reads(Tier.LOCAL_CACHE);
                return partition.readFromAfar().contains(value)
                        && partition.far.metrics().reads(Tier.LOCAL_CACHE) > before;
            });
        }
    }

    @Test
    @Tag("release")
    void a_sidecar_that_starts_without_etcd_and_kafka_frees_a_full_redis() throws Exception {
        String key = customerAt(US_1) + ":k";
        RawConnection redis = resources.add(new RawConnection(world.usStore.port()));
        try (SidecarProcess first = open(US);
                RawConnection client = SidecarWorld.connect(first)) {
            SOON.until("the first write", () -> client.call("SET", key, "1").equals(OK));
            SOON.until(
                    "the snapshot",
                    () -> redis.call("HEXISTS", "fs:meta", "snapshot_head").equals(":1\r\n"));
        }
        world.etcd.kill();
        world.kafka.kill();
        try {
            fillWithRecords(redis, ItemId.parse(key));
            RawConnection client = resources.add(SidecarWorld.connect(start(US)));

            SOON.until("writes are taken", () -> client.call("SET", key, "2").equals(OK));
        } finally {
            world.kafka.restart();
        }
    }

    /** The limit is so low that most of the log have to go. */
    private void fillWithRecords(RawConnection redis, ItemId item) throws IOException, SQLException {
        long used = Long.parseLong(redis.call("INFO", "memory").replaceAll("(?s).*\nused_memory:(\\d+).*", "$1"));
        try (PartitionStore store = world.store(US_1)) {
            long epoch = store.heldRule().orElseThrow().epoch();
            redis.call("HSET", "fs:i:" + item.key(), "tracked", "1000000");
            for (int batch = 0; batch < 100; batch++) {
                List<PartitionStore.Write> writes = Stream.generate(
                                () -> new PartitionStore.Write(item, epoch, new Mutation.Add(1)))
                        .limit(PartitionStore.MAX_WRITES)
                        .toList();
                store.apply(writes).forEach(outcome -> assertInstanceOf(WriteOutcome.Accepted.class, outcome));
            }
        }
        assertEquals(OK, redis.call("CONFIG", "SET", "maxmemory", Long.toString(used + 1_000_000)));
        String refusal = redis.call("SET", "probe", "1");
        assertTrue(refusal.startsWith("-OOM"), refusal);
    }

    private SidecarProcess start(Region region) throws InterruptedException {
        return resources.add(open(region));
    }

    private SidecarProcess open(Region region) throws InterruptedException {
        return new SidecarProcess(world.configuration(), region, InstantSource.system(), Duration.ofSeconds(3), LIMITS);
    }

    private static String customerAt(PartitionId partition) {
        DefaultRule rule = new DefaultRule(List.of(EU_1, US_1), 1);
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "customer" + i)
                .filter(customer -> rule.homeOf(customer).partition().equals(partition))
                .findFirst()
                .orElseThrow();
    }

    /** A customer of one partition, with a writer in its region and a reader in the other. */
    private final class Partition {
        private final PartitionId id;
        private final String customer;
        private final SidecarProcess near;
        private final SidecarProcess far;
        private final RawConnection writer;
        private final RawConnection reader;

        Partition(PartitionId id, SidecarProcess near, SidecarProcess far) throws IOException {
            this.id = id;
            this.customer = customerAt(id);
            this.near = near;
            this.far = far;
            this.writer = resources.add(SidecarWorld.connect(near));
            this.reader = resources.add(SidecarWorld.connect(far));
        }

        void set(String item, String value) {
            SOON.until(
                    "a write",
                    () -> writer.call("SET", customer + ":" + item, value).equals(OK));
        }

        void writeExpiringValue() {
            SOON.until(
                    "a write",
                    () -> writer.call("SET", customer + ":brief", "value", "PX", "100")
                            .equals(OK));
        }

        String readFromAfar() throws IOException {
            return reader.call("GET", customer + ":cached");
        }

        double lagSeconds() {
            return far.metrics()
                    .registry()
                    .get("foreshard.changes.lag.seconds")
                    .tag("partition", id.name())
                    .gauge()
                    .value();
        }

        void awaitSilence() {
            SOON.until(
                    "the heartbeats end", () -> lagSeconds() > LIMITS.silence().toSeconds());
        }

        void overwriteBeyondCap() throws IOException {
            for (int i = 0; i < 5 * CAP; i++) {
                set("busy", "value");
                // The read has the store track the key, so that its writes are logged.
                assertEquals("$5\r\nvalue\r\n", writer.call("GET", customer + ":busy"));
            }
        }

        private double dropped() {
            return near.metrics()
                    .registry()
                    .get("foreshard.sidecar.changes.dropped")
                    .counter()
                    .count();
        }

        /** The gap is one more entry, and the values are those of two items. */
        boolean holdsNothingDue() throws IOException, SQLException {
            Records records = count();
            return records.changes() <= CAP + 1
                    && records.receipts() == 0
                    && records.values() == 2
                    && dropped() >= 4 * CAP;
        }

        String records() {
            try {
                return id + " frees itself, but holds " + count() + " and has dropped " + dropped();
            } catch (IOException | SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        private Records count() throws IOException, SQLException {
            return id.equals(EU_1) ? countInPostgres() : countInRedis();
        }
    }

    /** Makes all receipts due, since the shortest retry window is half a minute. In Redis they expire by themselves. */
    private void ageReceipts() throws SQLException {
        try (Connection sql = connectToPostgres();
                Statement statement = sql.createStatement()) {
            assertTrue(
                    statement.executeUpdate("UPDATE foreshard.batch_receipt SET kept_until = 0 WHERE number > 0") > 0);
        }
    }

    private Connection connectToPostgres() throws SQLException {
        return DriverManager.getConnection(world.postgres.jdbcUrl(), world.postgres.user(), world.postgres.password());
    }

    private record Records(long changes, long receipts, long values) {}

    private Records countInPostgres() throws SQLException {
        try (Connection sql = connectToPostgres();
                Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery("""
                        SELECT (SELECT count(*) FROM foreshard.change_log), (SELECT count(*) FROM foreshard.batch_receipt WHERE number > 0),
                            (SELECT count(value) FROM foreshard.item WHERE customer <> '')""")) {
            assertTrue(row.next());
            return new Records(row.getLong(1), row.getLong(2), row.getLong(3));
        }
    }

    private Records countInRedis() throws IOException {
        try (RawConnection redis = new RawConnection(world.usStore.port())) {
            return new Records(
                    lastNumber(redis.call("XLEN", "fs:log")), 0, lastNumber(redis.call("HGET", "fs:size", "items")));
        }
    }

    private static long lastNumber(String reply) {
        return Long.parseLong(reply.replaceAll("(?s).*\\D(\\d+)\r\n", "$1"));
    }
}
