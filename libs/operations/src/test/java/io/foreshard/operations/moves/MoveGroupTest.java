package io.foreshard.operations.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.operations.Samples;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveGroupTest {

    private final PastMoves moves = new PastMoves(new History.Filter("ann", null, Instant.EPOCH, null, 1_000), _ -> "");
    private int seconds;

    private MigrationEvent.Builder next(String item, MigrationState state, String trigger, String reason) {
        seconds++;
        return Samples.event("ann", state, Samples.NOW.plusSeconds(seconds))
                .setMigrationId("m-" + seconds)
                .setItemId(item)
                .setTrigger(trigger)
                .setReason(reason)
                .setBytes(10);
    }

    private MigrationEvent.Builder moved(String item, String trigger, String reason) {
        return next(item, MigrationState.COMMITTED, trigger, reason);
    }

    private List<String> subjects() {
        return MoveGroup.of(moves.list()).stream().map(MoveGroup::subject).toList();
    }

    @Test
    void thePlannersMovesAreOneGroupAlthoughTheirFiguresDiffer() {
        for (int key = 0; key < 300; key++) {
            moves.add(moved("key-" + key, "RUN", "a run of " + key).build());
        }

        MoveGroup group = MoveGroup.of(moves.list()).getFirst();
        assertEquals(List.of("300 items"), subjects());
        assertEquals(3_000, group.bytes());
        assertEquals(Samples.NOW.plusSeconds(1), group.first());
        assertEquals("a run of 299", group.latest().reason());
    }

    @Test
    void anotherWayReasonOrOutcomeAndTheWholeCustomerHaveGroupsOfTheirOwn() {
        moves.add(moved("a", "OPERATOR", "ticket 1").build());
        moves.add(moved("b", "OPERATOR", "ticket 2").build());
        moves.add(moved("c", "OPERATOR", "ticket 1").setTargetPartition("ap-1").build());
        moves.add(moved("*", "OPERATOR", "ticket 1").build());
        moves.add(next("d", MigrationState.REFUSED, "OPERATOR", "ticket 1")
                .setDetail("d is bound")
                .build());
        moves.add(next("e", MigrationState.REFUSED, "OPERATOR", "ticket 1")
                .setDetail("e is bound")
                .build());
        moves.add(moved("a", "OPERATOR", "ticket 1").build());

        assertEquals(List.of("b", "c", "the whole customer", "2 items", "a, 2 times"), subjects());
    }
}
