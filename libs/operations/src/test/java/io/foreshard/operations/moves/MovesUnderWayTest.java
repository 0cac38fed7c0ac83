package io.foreshard.operations.moves;

import static io.foreshard.operations.Samples.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Verdict;
import io.foreshard.operations.Samples;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** By default a copy may take 5 minutes, and a cooldown lasts 30. */
class MovesUnderWayTest {

    private static MovesUnderWay with(List<Control> controls, Map<String, String> blocked, boolean anyExecutor) {
        return new MovesUnderWay(
                Samples.servers(Samples.document()), new Controls(controls), blocked, anyExecutor, NOW);
    }

    private static MigrationRecord record(String customer, MigrationState state, int minutes) {
        return Samples.record(customer, state, Verdict.CONFIDENT, NOW.minus(Duration.ofMinutes(minutes)));
    }

    @ParameterizedTest
    @CsvSource({
        "REGISTERED, CONFIDENT, 4, false",
        "REGISTERED, CONFIDENT, 8, true",
        "SHADOWING, PROBATION, 170, false",
        "SHADOWING, PROBATION, 185, true",
        "FROZEN, CONFIDENT, 0, false",
        "FROZEN, CONFIDENT, 2, true",
        "COOLDOWN, CONFIDENT, 31, false",
        "COOLDOWN, CONFIDENT, 40, true"
    })
    void aMoveIsStuckWhenItsStateShouldLongBeOver(MigrationState state, Verdict verdict, int minutes, boolean stuck) {
        MigrationRecord record = Samples.record("ann", state, verdict, NOW.minus(Duration.ofMinutes(minutes)));
        assertEquals(stuck, with(List.of(), Map.of(), true).describe(record).stuck());
    }

    @Test
    void aHeldMoveIsNotStuckAndNamesWhoHoldsIt() {
        LiveMove move = with(List.of(Samples.control(ControlEntry.Kind.HOLD, "ann:cart")), Map.of(), true)
                .describe(record("ann", MigrationState.REGISTERED, 60));
        assertFalse(move.stuck());
        assertTrue(move.held() && move.cancellable());
        assertEquals("ann:cart is held by ann since 2026-03-01T11:50:00Z (10 min ago): audit.", move.obstacle());
    }

    @Test
    void withoutAnExecutorEveryUnfinishedMoveIsStuck() {
        LiveMoves moves = with(List.of(), Map.of(), false)
                .summarize(
                        List.of(record("ann", MigrationState.REGISTERED, 0), record("bob", MigrationState.COOLDOWN, 1)),
                        List.of());
        assertEquals(List.of(1, 1, 1), List.of(moves.underWay(), moves.stuck(), moves.coolingDown()));
        assertEquals("No executor is running.", moves.moves().get(0).obstacle());
    }

    @Test
    void stuckMovesComeFirstHoweverManyOthersThereAre() {
        List<MigrationRecord> records = new ArrayList<>();
        IntStream.range(0, 30_000).forEach(n -> records.add(record("cool" + n, MigrationState.COOLDOWN, 1 + n % 29)));
        records.add(record("latest", MigrationState.COOLDOWN, 0));
        records.add(record("copying", MigrationState.REGISTERED, 3));
        records.add(record("blocked", MigrationState.COOLDOWN, 1));
        LiveMoves moves = with(List.of(), Map.of("m-blocked", "no right"), true).summarize(records, List.of());
        assertEquals(List.of(2, 1, 30_001), List.of(moves.underWay(), moves.stuck(), moves.coolingDown()));
        assertEquals(MovesUnderWay.MAX_LISTED, moves.moves().size());
        assertEquals(
                List.of("blocked", "copying", "latest"),
                moves.moves().stream().limit(3).map(LiveMove::customer).toList());
    }
}
