package io.foreshard.controlplane.shardmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a large shard map takes: room in etcd, time to list, memory where all of it is in use. The number of entries is the
 * system property {@code foreshard.mapEntries}; what one of them takes hardly depends on it.
 */
@Tag("release")
class MapSizeIT {

    private static final int ENTRIES = Integer.getInteger("foreshard.mapEntries", 20_000);
    private static final int ITEMS_PER_CUSTOMER = 10;
    private static final int PUTS_PER_TRANSACTION = 100;
    private static final int IN_FLIGHT = 32;

    /** Generous: the test is there to notice a value or an index that has grown several times over. */
    private static final int MAX_BYTES_PER_ENTRY = 1_500;

    @Test
    void anEntryTakesLittleRoomInEtcdAndInASidecar() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("map-size");
                EtcdServer etcd = EtcdServer.start(folder.resolve("etcd"));
                EtcdClient client = EtcdClient.connect(Fixtures.options(etcd, "/foreshard"))) {
            new ShardMap(client).initializeRule(Fixtures.PARTITIONS);
            long before = databaseBytes(etcd);
            double writing = seconds(() -> write(client));
            double inEtcd = (double) (databaseBytes(etcd) - before) / ENTRIES;
            double listing = seconds(() -> assertEquals(ENTRIES, list(client)));
            long usedBefore = usedHeap();
            try (ShardMapReader reader = new ShardMapReader(client, 2L * ENTRIES)) {
                double loading = seconds(() -> locateAll(reader));
                double inMemory = (double) (usedHeap() - usedBefore) / ENTRIES;
                System.out.printf(
                        "%d entries: written in %.1f s, %.0f bytes each in etcd, listed in %.1f s, loaded by customer in %.1f s,"
                                + " %.0f bytes each in memory%n",
                        ENTRIES, writing, inEtcd, listing, loading, inMemory);
                assertEquals(ENTRIES / ITEMS_PER_CUSTOMER, reader.heldCustomers());
                assertTrue(inEtcd < MAX_BYTES_PER_ENTRY, () -> inEtcd + " bytes in etcd");
                assertTrue(inMemory < MAX_BYTES_PER_ENTRY, () -> inMemory + " bytes in memory");
            }
        }
    }

    private static double seconds(Runnable work) {
        long begin = System.nanoTime();
        work.run();
        return (System.nanoTime() - begin) / 1e9;
    }

    private static ItemId item(int number) {
        return new ItemId("customer-" + number / ITEMS_PER_CUSTOMER, "item-" + number % ITEMS_PER_CUSTOMER);
    }

    private static void write(EtcdClient client) {
        Deque<CompletableFuture<TxnResponse>> writing = new ArrayDeque<>();
        for (int first = 0; first < ENTRIES; first += PUTS_PER_TRANSACTION) {
            List<Op> puts = new ArrayList<>();
            IntStream.range(first, Math.min(ENTRIES, first + PUTS_PER_TRANSACTION))
                    .forEach(i -> puts.add(Op.put(
                            EtcdKeys.bytes(client.keys().mapItem(item(i))),
                            MapCodec.encode(entry(i)),
                            PutOption.DEFAULT)));
            writing.add(client.transact("fill the map", List.of(), puts, List.of()));
            if (writing.size() >= IN_FLIGHT) {
                client.await(writing.remove());
            }
        }
        writing.forEach(client::await);
    }

    /** As a commit writes it. */
    private static MapEntry entry(int number) {
        return new MapEntry(
                new Home(Fixtures.US, 1_000_000 + number),
                Optional.of(Fixtures.EU),
                Optional.of("m-0123456789abcdef0123456789abcdef"),
                0);
    }

    private static int list(EtcdClient client) {
        return IntStream.range(0, EtcdKeys.BUCKETS)
                .map(bucket -> client.await(
                                PagedRange.read(client, client.keys().mapBucket(bucket)))
                        .entries()
                        .size())
                .sum();
    }

    private static void locateAll(ShardMapReader reader) {
        Deque<CompletableFuture<Located>> loading = new ArrayDeque<>();
        for (int i = 0; i < ENTRIES; i += ITEMS_PER_CUSTOMER) {
            loading.add(reader.locate(item(i)));
            if (loading.size() >= IN_FLIGHT) {
                assertEquals(Fixtures.US, loading.remove().join().home().partition());
            }
        }
        loading.forEach(CompletableFuture::join);
    }

    private static long usedHeap() {
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static long databaseBytes(EtcdServer etcd) throws IOException {
        try (var stream = URI.create(etcd.endpoint() + "/metrics").toURL().openStream()) {
            String name = "etcd_mvcc_db_total_size_in_use_in_bytes ";
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
