package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Running sidecars erase what has expired in PostgreSQL and in Redis. {@code -Dforeshard.test.sessions=1000000} tries that at scale. */
class ExpirySweepIT {

    private static final int SESSIONS = Integer.getInteger("foreshard.test.sessions", 3_000);

    @Test
    @SuppressWarnings("try") // the sidecars only have to run
    void expired_sessions_leave_no_values_behind() throws Exception {
        try (SidecarWorld world = new SidecarWorld();
                PartitionStore postgres = world.store(SidecarWorld.EU_1);
                PartitionStore redis = world.store(SidecarWorld.US_1)) {
            long epoch = postgres.heldRule().orElseThrow().epoch();
            assertTrue(redis.assignCustomer("sessions", new Home(SidecarWorld.US_1, epoch + 1)));
            fill(postgres, epoch);
            fill(redis, epoch + 1);

            try (SidecarProcess eu = world.start(SidecarWorld.EU);
                    SidecarProcess us = world.start(SidecarWorld.US)) {
                for (PartitionStore store : List.of(postgres, redis)) {
                    SidecarWorld.await(
                            "only the lasting value is stored",
                            Duration.ofMinutes(2).plusMillis(SESSIONS),
                            () -> {
                                Thread.sleep(200 + SESSIONS / 100);
                                return holdsOnlyTheLastingValue(store);
                            });
                }
            }
            assertEquals(new PartitionStore.Size(1, "secret".length()), redis.size());
        }
    }

    private static void fill(PartitionStore store, long epoch) {
        for (int from = 0; from < SESSIONS; from += PartitionStore.MAX_WRITES) {
            store.apply(IntStream.range(from, from + PartitionStore.MAX_WRITES)
                            .mapToObj(i -> write(i, epoch))
                            .toList())
                    .forEach(outcome -> assertInstanceOf(WriteOutcome.Accepted.class, outcome));
        }
    }

    private static PartitionStore.Write write(int number, long epoch) {
        Mutation.Expiry expiry = new Mutation.Expiry.After(number == 0 ? 86_400_000 : 1_000);
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8("secret")), expiry, Mutation.Condition.ALWAYS, false);
        return new PartitionStore.Write(new ItemId("sessions", "id" + number), epoch, new OperationId(1, number), put);
    }

    /** This listing includes the values that have expired. */
    private static boolean holdsOnlyTheLastingValue(PartitionStore store) {
        Set<String> held = new HashSet<>();
        String cursor = PartitionStore.ItemPage.START;
        do {
            PartitionStore.ItemPage page = store.listAll(cursor, 2_000);
            page.items().forEach(listed -> held.add(listed.item().itemId()));
            cursor = page.next();
        } while (!cursor.equals(PartitionStore.ItemPage.END) && held.size() <= 1);
        return held.equals(Set.of("id0"));
    }
}
