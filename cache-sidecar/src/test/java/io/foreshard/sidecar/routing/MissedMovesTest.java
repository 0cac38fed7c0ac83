package io.foreshard.sidecar.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.items.Key;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A write whose key turns out to be in this region while the former home is silent. */
class MissedMovesTest {

    private static final Key KEY = Key.of(new ItemId("anna", "cart"));
    private static final Home ABROAD = new Home(new PartitionId("us-1"), 1);
    private static final Home HERE = new Home(new PartitionId("eu-1"), 2);

    private final WriteStep delete = WriteStep.of(new Mutation.Delete(false), Delivery.of(KEY, List.of()), 0);

    private final HomeRequest.Write original = new HomeRequest.Write(List.of(delete), Map.of(), true);
    private final BatchId batch = new BatchId(UUID.randomUUID(), 1, "", 0, 0);

    MissedMovesTest() {
        original.goTo(ABROAD);
        assertTrue(original.leaveRegion());
    }

    @Test
    void a_write_that_still_waits_is_handed_over_and_never_goes_to_the_former_home() {
        var successor = (HomeRequest.Write) original.handOver().orElseThrow();
        successor.goTo(HERE);

        assertEquals(List.of(), original.begin(original.sendable(), batch));
        assertEquals(List.of(delete), successor.begin(successor.sendable(), batch));
    }

    @Test
    void a_write_that_the_former_home_may_have_done_stays_there() {
        List<WriteStep> begun = original.begin(original.sendable(), batch);
        assertTrue(original.handOver().isEmpty());

        original.end(
                begun, List.of(new WriteOutcome.Accepted(new Mutation.Reply.Done(), 2, OptionalLong.empty(), false)));
        assertTrue(original.handOver().isEmpty());
    }
}
