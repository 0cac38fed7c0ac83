package io.foreshard.sidecar.changes;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.sidecar.routing.StoreWrites;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PublisherWakeUpsTest {

    private static final PartitionId PARTITION = new PartitionId("eu-1");

    private final Semaphore rounds = new Semaphore(0);

    @Test
    void aWriteOfACacheableKeyEndsThePauseOfItsPartitionsPublisher() throws InterruptedException {
        PartitionStore store = (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (proxy, method, arguments) -> method.getName().equals("id") ? PARTITION : List.of());
        var wakeUps = new PublisherWakeUps();
        try (Resources resources = new Resources()) {
            wakeUps.add(PARTITION, backedOff(new Supervisor(resources, Ticker.SYSTEM, List.of())));

            StoreWrites writes = wakeUps.after(PartitionStore::apply);
            BatchId batch = new BatchId(UUID.randomUUID(), 1, "", 0, 0);
            ItemId item = new ItemId("c", "i");

            writes.apply(store, batch, List.of(new PartitionStore.Write(item, 1, new Mutation.Add(1))));
            assertFalse(rounds.tryAcquire(100, TimeUnit.MILLISECONDS));
            writes.apply(
                    store,
                    batch,
                    List.of(new PartitionStore.Write(
                            item, 1, new Mutation.Add(1), false, false, /* isCacheable= */ true)));

            assertTrue(rounds.tryAcquire(30, SECONDS));
        }
    }

    private RunningTask backedOff(Supervisor supervisor) throws InterruptedException {
        Task idle = Task.every("publisher", Duration.ofHours(1), () -> {
            CurrentTask.reportIdle();
            rounds.release();
        });
        RunningTask task = supervisor.start(idle.idlingUpTo(Duration.ofDays(1)));
        assertTrue(rounds.tryAcquire(30, SECONDS));
        for (int i = 0; i < 2; i++) {
            task.wake();
            assertTrue(rounds.tryAcquire(30, SECONDS));
        }
        return task;
    }
}
