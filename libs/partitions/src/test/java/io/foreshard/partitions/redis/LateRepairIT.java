package io.foreshard.partitions.redis;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.THERE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.BreakingRelay.HeldRequest;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A repair deletes a surplus copy, and the first attempt of that call arrives when the store has become the key's home. */
class LateRepairIT {

    private static final ItemId ITEM = new ItemId("anna", "surplus-cart");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void aLateDeletionSparesWhatWasWrittenAfterTheCustomerArrived() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("late-repair-it");
                RedisServer server = RedisServer.start(folder.resolve("redis"), RedisOptions.relaxedStore());
                BreakingRelay relay = BreakingRelay.to(server.port());
                AsyncPartitionStore store = PartitionStores.open(PartitionOptions.of(
                                HERE, PartitionOptions.Kind.REDIS, "127.0.0.1", relay.port(), "0")
                        .withTimeouts(new PartitionOptions.Timeouts(PATIENCE, PATIENCE, PATIENCE.multipliedBy(2))))) {
            store.initialize(new DefaultRule(List.of(HERE), 1));
            StoreFixture.write(store, ITEM, 1, StoreFixture.put("outdated"));
            assertTrue(store.handOverCustomer(ITEM.customerId(), new Home(THERE, 2)));
            OwnerRecords records = store.records(Optional.empty()).orElseThrow();

            CompletableFuture<HeldRequest> request = relay.holdNext(ITEM.itemId());
            CompletableFuture<Boolean> deleted = CompletableFuture.supplyAsync(
                    () -> records.replace(
                            ITEM, new ItemRecord(OwnerRecord.NONE, 1), OwnerRecord.NONE, OwnerRecords.Data.DISCARD),
                    task -> new Thread(task).start());
            try (HeldRequest late = request.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                late.reset();
                assertTrue(deleted.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
                assertTrue(store.handOverCustomer(ITEM.customerId(), new Home(HERE, 3)));
                StoreFixture.write(store, ITEM, 3, StoreFixture.put("book"));
                late.deliver();
            }

            assertEquals(StoreFixture.answer(StoreFixture.text("book"), 1), store.read(ITEM, 3));
        }
    }
}
