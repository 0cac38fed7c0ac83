package io.foreshard.sidecar.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.Key;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a client reads when its time ends at a store that answers and does not serve. No request here has any time. */
class ClosedHomeTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final Home HOME = new Home(EU, 1);
    private static final String NOT_SERVED = "TRYAGAIN the home of 'anna:cart' cannot do this at present: ";
    private static final String IN_AUDIT =
            "partition eu-1 has restarted or was replaced, and is being compared with the shard map";
    private static final Routing NO_TIME =
            new Routing(Duration.ZERO, Duration.ZERO, Duration.ofMillis(1), Duration.ofMillis(1));

    private final StoreGate gate =
            new StoreGate(PartitionOptions.of(EU, PartitionOptions.Kind.REDIS, "unused.invalid", 1, "0"), () -> {});
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Delivery delivery = Delivery.of(Key.of(new ItemId("anna", "cart")), List.of());
    private final HomeRequest.Write write =
            new HomeRequest.Write(List.of(WriteStep.of(new Mutation.Add(1), delivery, 0)), Map.of(), true);
    private final HomeRouter homes = new HomeRouter(
            Map.of(),
            new OneHomeMap(),
            new RouterSettings(Set.of(), NO_TIME, 1, 1, 1, PartitionStore::apply),
            ChangeLogWatermarks.none(),
            timer,
            InstantSource.system());

    private static final class OneHomeMap implements HomeMap {
        @Override
        public CompletableFuture<Home> locate(ItemId item) {
            return CompletableFuture.completedFuture(HOME);
        }

        @Override
        public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
            return locate(item);
        }
    }

    ClosedHomeTest() {
        write.goTo(HOME);
        gate.closeForAudit();
    }

    @AfterEach
    void close() {
        homes.close();
        timer.shutdownNow();
    }

    private StoreException failureAtGate() {
        return assertThrows(StoreException.class, gate::requireOpen);
    }

    private String answer() {
        return write.result()
                .handle((done, failure) -> String.valueOf(failure.getMessage()))
                .getNow("none");
    }

    @Test
    void anAuditIsNamedAfterTheLastAttempt() {
        homes.answers().onFailure(write, failureAtGate());
        assertEquals(NOT_SERVED + IN_AUDIT, answer());
    }

    @Test
    void anAuditIsNamedIfTheTimeEndsInTheQueue() {
        write.nextAttemptAfter(failureAtGate());
        write.goTo(HOME);
        assertFalse(homes.isInTime(write));
        assertEquals(NOT_SERVED + IN_AUDIT, answer());
    }

    @Test
    void aReadOnlyServerIsNamed() {
        homes.answers()
                .onFailure(
                        write,
                        new StoreException(
                                StoreException.Code.OVERLOADED,
                                "gave up",
                                new SQLException("in any language", "25006")));
        assertEquals(NOT_SERVED + "partition eu-1 is read-only", answer());
    }

    @Test
    void aRefusedStoreIsNamed() {
        gate.refuse("was given up as lost");
        homes.answers().onFailure(write, failureAtGate());
        assertEquals("UNAVAILABLE the home of 'anna:cart' is in doubt: partition eu-1 was given up as lost", answer());
    }

    @Test
    void aWriteThatMayHaveHappenedStaysUnknown() {
        assertTrue(delivery.begin(HOME, new BatchId(UUID.randomUUID(), 1, "", 0, 0)));
        delivery.end(new Mutation.Add(1), WriteOutcome.unknown("no answer"));
        homes.answers().onFailure(write, failureAtGate());
        assertEquals("UNKNOWN whether the operation on 'anna:cart' was done; " + IN_AUDIT, answer());
    }

    @Test
    void aLaterFailureReplacesTheCause() {
        write.nextAttemptAfter(failureAtGate());
        homes.answers()
                .onFailure(write, new StoreException(StoreException.Code.OVERLOADED, "has no free connection", null));
        assertEquals("OVERLOADED the home of 'anna:cart' did not process the operation in time", answer());
    }
}
