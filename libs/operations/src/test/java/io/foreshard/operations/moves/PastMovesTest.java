package io.foreshard.operations.moves;

import static io.foreshard.operations.Samples.NOW;
import static io.foreshard.operations.Samples.event;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PastMovesTest {

    private static PastMoves since(Instant since, int limit) {
        return new PastMoves(
                new History.Filter(null, null, since, null, limit), partition -> partition.substring(0, 2));
    }

    @Test
    void theEventsOfAMoveMakeOneEntryInWhateverOrderTheyCome() {
        List<MigrationEvent> events = new ArrayList<>();
        for (MigrationState state : EnumSet.range(MigrationState.PLANNED, MigrationState.DONE)) {
            events.add(event("ann", state, NOW.plusSeconds(state.compareTo(MigrationState.COMMITTED)))
                    .setTrigger("RUN")
                    .setReason("a run of 3")
                    .setBytes(state == MigrationState.FROZEN || state == MigrationState.COOLDOWN ? 512 : 0)
                    .setPauseMicros(state == MigrationState.COOLDOWN ? 9_500 : 0)
                    .build());
        }
        events.addAll(List.copyOf(events));
        PastMove expected = new PastMove(
                "m-ann",
                NOW,
                "ann",
                "cart",
                "eu-1",
                "us-1",
                "eu",
                "us",
                PastMove.Outcome.MOVED,
                "RUN",
                "a run of 3",
                null,
                512,
                9.5,
                null,
                "Moved from eu-1 to us-1. The planner's reason: a run of 3.");
        for (int seed = 0; seed < 20; seed++) {
            Collections.shuffle(events, new Random(seed));
            PastMoves moves = since(Instant.EPOCH, 10);
            events.forEach(moves::add);
            assertEquals(List.of(expected), moves.list(), "seed " + seed);
        }
    }

    @Test
    void anAbortKeepsTheDetailOfItsFirstEvent() {
        PastMoves moves = since(Instant.EPOCH, 10);
        moves.add(event("ann", MigrationState.ABORTED, NOW.plusSeconds(1))
                .setCause("STORE_FAILED")
                .build());
        moves.add(event("ann", MigrationState.ABORTING, NOW)
                .setCause("STORE_FAILED")
                .setDetail("disk full")
                .build());
        assertEquals(
                List.of("The move from eu-1 to us-1 was aborted: STORE_FAILED (disk full)."),
                moves.list().stream().map(PastMove::text).toList());
    }

    @Test
    void theEndOfACooldownShowsTheMoveAtItsOwnTime() {
        MigrationEvent cleaning = event("ann", MigrationState.CLEANING, NOW.plusSeconds(1_800))
                .setFromState("COOLDOWN")
                .setMillisInState(1_800_000)
                .build();
        PastMoves all = since(Instant.EPOCH, 10);
        all.add(cleaning);
        assertEquals(List.of(NOW), all.list().stream().map(PastMove::time).toList());
        PastMoves later = since(NOW.plusSeconds(60), 10);
        later.add(cleaning);
        later.add(event("ann", MigrationState.DONE, NOW.plusSeconds(1_801))
                .setFromState("CLEANING")
                .build());
        assertEquals(List.of(), later.list());
    }

    @Test
    void aRequestThatIsDeliveredAgainIsNoFailedAttempt() {
        PastMoves moves = since(Instant.EPOCH, 10);
        moves.add(event("ann", MigrationState.COMMITTED, NOW).build());
        moves.add(event("ann", MigrationState.REFUSED, NOW.plusSeconds(1)).build());
        moves.add(event("bob", MigrationState.REFUSED, NOW.plusSeconds(2)).build());
        assertEquals(
                List.of(PastMove.Outcome.MOVED, PastMove.Outcome.REFUSED),
                moves.list().stream().map(PastMove::outcome).toList());
    }

    @Test
    void theMoveOfACustomerIsListedOnce() {
        PastMoves moves = since(Instant.EPOCH, 10);
        moves.add(ofCustomer("ann", "keys", MigrationState.COMMITTED)
                .setBytes(700)
                .build());
        moves.add(ofCustomer("ann", "ann", MigrationState.DONE).build());
        moves.add(ofCustomer("bob", "bob", MigrationState.DONE).build());
        assertEquals(
                List.of("bob 0", "ann 700"),
                moves.list().stream()
                        .map(move -> move.customer() + " " + move.bytes())
                        .toList());
    }

    @Test
    void aCancelledMoveOfACustomerIsOneFailedAttempt() {
        PastMoves moves = since(Instant.EPOCH, 10);
        moves.add(ofCustomer("ann", "keys", MigrationState.ABORTED)
                .setCause("ABORT_REQUESTED")
                .build());
        moves.add(ofCustomer("ann", "ann", MigrationState.ABORTED)
                .setCause("INCOMPLETE")
                .build());
        assertEquals(List.of("keys"), moves.list().stream().map(PastMove::id).toList());
    }

    @Test
    void aKeyThatItsCustomerHasTakenAlongIsNoFailedAttempt() {
        PastMoves moves = since(Instant.EPOCH, 10);
        moves.add(ofCustomer("ann", "keys", MigrationState.COMMITTED).build());
        for (String customer : List.of("ann", "bob")) {
            moves.add(event(customer, MigrationState.REFUSED, NOW.plusSeconds(1))
                    .setCause("MAP_CHANGED")
                    .build());
        }
        assertEquals(
                List.of("ann", "bob"),
                moves.list().stream().map(PastMove::customer).toList());
    }

    private static MigrationEvent.Builder ofCustomer(String customer, String id, MigrationState state) {
        return event(customer, state, NOW).setItemId("*").setMigrationId(id).setGroup(customer);
    }

    @Test
    void theLimitKeepsTheLatestMoves() {
        PastMoves moves = since(Instant.EPOCH, 2);
        for (int second : new int[] {2, 4, 1, 3}) {
            moves.add(event("c" + second, MigrationState.COMMITTED, NOW.plusSeconds(second))
                    .build());
        }
        assertEquals(
                List.of("c3", "c4"),
                moves.list().stream().map(PastMove::customer).toList());
        assertTrue(moves.hasOverflowed());
    }
}
