package io.foreshard.partitions.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** The writes of a batch share an entry of the stream once the store forgets, and readers see no difference. */
class RedisChangeLogIT {
    private static final PartitionId ID = new PartitionId("here");

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-change-log");
    private final RedisServer server = RedisServer.start(folder.resolve("store"), RedisOptions.relaxedStore());
    private final RedisPartitionStore store = new RedisPartitionStore(
            PartitionOptions.of(ID, PartitionOptions.Kind.REDIS, "127.0.0.1", server.port(), "0"));
    private final List<ChangeLogPage.Entry> written = new ArrayList<>();

    RedisChangeLogIT() {
        store.initialize(new DefaultRule(List.of(ID), 1));
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
        folder.close();
    }

    @Test
    void aBatchIsLoggedAsOneEntry() {
        write(10);
        write(1);
        assertEquals(2, streamLength());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 20, 1_000})
    void pagesOfAnySizeShowEachWriteOnce(int limit) {
        List.of(1, 1, 1, 1, 1).forEach(this::write);
        List.of(20, 1, 70, 2).forEach(this::write);

        assertEquals(written, readFrom(0, limit));
        assertEquals(written.subList(12, written.size()), readFrom(13, limit));
    }

    @Test
    void aTrimWithinABatchHidesItsEarlierWrites() {

        write(20);

        store.trim(8);

        assertEquals(written.subList(7, 20), readFrom(0, 5));
    }

    @Test
    void theCapCountsWritesAndNotBatches() {

        List.of(10, 10, 10, 10).forEach(this::write);

        assertEquals(0, store.trimming().capLog(40));
        assertEquals(20, store.trimming().capLog(20));

        assertThrows(StoreException.class, () -> readFrom(0, 4));
    }

    /** Writes new items in one batch. Their names have a colon, and a character whose code is that of the separator. */
    private void write(int size) {
        List<PartitionStore.Write> batch = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ItemId item = new ItemId("c\u00ff" + written.size(), "a:b");
            batch.add(new PartitionStore.Write(item, 1, StoreFixture.put("v"), false, false, /* isCacheable= */ true));
            written.add(new ChangeLogPage.Entry(written.size() + 1, ChangeLogPage.Kind.WRITE, item, 1, 1));
        }
        store.apply(batch).forEach(StoreFixture::accepted);
    }

    private List<ChangeLogPage.Entry> readFrom(long sequence, int limit) {
        ChangeLogPage page = store.changesSince(sequence, limit);
        assertTrue(page.entries().size() <= limit);
        List<ChangeLogPage.Entry> entries = new ArrayList<>(page.entries());
        if (page.full()) {
            entries.addAll(readFrom(page.nextSequence(), limit));
        }
        return entries;
    }

    private long streamLength() {
        try (Jedis admin = new Jedis("127.0.0.1", server.port())) {
            return admin.xlen("fs:log");
        }
    }
}
