package io.foreshard.sidecar.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.items.Key;
import io.foreshard.simulation.ModelPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A write that is handed over to this region while the former home's answer is still on its way. */
class MissedMovesTest {

    private static final Key KEY = Key.of(new ItemId("anna", "cart"));
    private static final Home ABROAD = new Home(new PartitionId("us-1"), 1);
    private static final Home HERE = new Home(new PartitionId("eu-1"), 2);

    private final WriteStep delete = WriteStep.of(new Mutation.Delete(false), Delivery.of(KEY, List.of()));

    private void answerAt(Home home, HomeRequest.Write request) {
        try (var store = new ModelPartitionStore(home.partition(), InstantSource.system(), Duration.ofMinutes(1))) {
            store.initialize(new DefaultRule(List.of(home.partition()), home.epoch()));
            var write = new PartitionStore.Write(
                    KEY.item(), home.epoch(), delete.delivery().operation(), delete.mutation(), false);
            request.goTo(home);
            request.accepted(assertInstanceOf(
                    WriteOutcome.Accepted.class, store.apply(List.of(write)).get(0)));
            request.finish();
        }
    }

    @Test
    void a_late_answer_does_not_let_the_next_write_overtake_the_repetition() {
        var original = new HomeRequest.Write(List.of(delete), Map.of(), true);
        assertTrue(original.leaveRegion());
        var successor = (HomeRequest.Write) original.handOver().orElseThrow();

        answerAt(ABROAD, original);
        assertFalse(delete.written().isDone());
        assertFalse(original.result().isDone());

        answerAt(HERE, successor);
        assertEquals(HERE, delete.written().join().home());
        assertTrue(original.result().isDone());
    }
}
