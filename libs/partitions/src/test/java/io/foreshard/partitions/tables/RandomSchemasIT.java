package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoRegions.A;
import static io.foreshard.partitions.tables.TwoRegions.BOTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The property of every move, on generated schemas with changes before, during and after it: the rows of all tables in both databases, taken together,
 * change only by what the application writes, all of the customer's arrive, and none goes to other rules.
 * {@code -Dforeshard.seeds=N} tries more schemas, beginning with {@code -Dforeshard.firstSeed}.
 */
class RandomSchemasIT {

    private static final int SEEDS = Integer.getInteger("foreshard.seeds", 36);
    private static final int FIRST_SEED = Integer.getInteger("foreshard.firstSeed", 1);
    private static final int MOVES_PER_SCHEMA = 4;
    private static final int DRIFT_PERCENT = 15;

    /** A refusal has to come from a proof or from a constraint, and not from a statement that does not work. */
    private static final String EXPLAINED = "(?s).*( refuses: | violates ).*";

    private enum Outcome {
        COMPLETED,
        REFUSED,
        OLD_COPY_KEPT
    }

    @Test
    void noMoveLosesOrChangesARowAndMostComplete() throws SQLException {
        Map<Outcome, Integer> outcomes = new TreeMap<>();
        int fewRows = TableGroupStore.fewRows;
        try (TwoRegions regions = new TwoRegions()) {
            for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                Trial trial = new Trial(regions, seed);
                try {
                    trial.run().forEach(outcome -> outcomes.merge(outcome, 1, Integer::sum));
                } catch (AssertionError | SQLException | RuntimeException e) {
                    throw new AssertionError("seed " + seed + ": " + e + "\n" + String.join("\n", trial.history), e);
                }
            }
        } finally {
            TableGroupStore.fewRows = fewRows;
        }
        System.out.println("random schemas: " + outcomes);
        int moves = outcomes.values().stream().mapToInt(Integer::intValue).sum();
        assertTrue(2 * outcomes.getOrDefault(Outcome.COMPLETED, 0) > moves, outcomes::toString);
    }

    /** One schema and its moves, until one of them does not complete. */
    private static final class Trial {

        private final TwoRegions regions;
        private final Random random;
        private final RandomSchema schema;
        private final Map<Integer, PartitionId> homes = new HashMap<>();
        private final List<String> history = new ArrayList<>();

        Trial(TwoRegions regions, int seed) {
            this.regions = regions;
            this.random = new Random(new SplittableRandom(seed).nextLong());
            this.schema = new RandomSchema(random);
        }

        List<Outcome> run() throws SQLException {
            regions.reset(schema.isPrivileged());
            String behaviour = schema.behaviour();
            for (PartitionId id : BOTH) {
                String sql = schema.definition() + (id.equals(A) ? schema.rows() : "") + behaviour;
                history.add(id + ": " + sql);
                regions.run(id, sql);
            }
            regions.install(schema.group());
            if (random.nextInt(100) < DRIFT_PERCENT) {
                attempt(BOTH.get(random.nextInt(2)), schema.drift());
                assertEquals(Outcome.REFUSED, move(1), "the partitions have other rules");
                return List.of(Outcome.REFUSED);
            }
            List<Outcome> outcomes = new ArrayList<>();
            do {
                outcomes.add(move(1 + random.nextInt(RandomSchema.CUSTOMERS)));
            } while (outcomes.size() < MOVES_PER_SCHEMA && outcomes.getLast() == Outcome.COMPLETED);
            return List.copyOf(outcomes);
        }

        private Outcome move(int customer) throws SQLException {
            PartitionId from = homes.getOrDefault(customer, A);
            PartitionId to = TwoRegions.other(from);
            boolean large = random.nextBoolean();
            TableGroupStore.fewRows = large ? 0 : 2_000;
            disturb(customer, from, BOTH, 8);
            history.add("move " + customer + " to " + to + (large ? " as a large customer" : ""));
            Move move = regions.move(Integer.toString(customer), to);
            List<String> expected = regions.rows();
            Optional<String> refusal = move.copy();
            if (refusal.isEmpty()) {
                assertEquals(expected, regions.rows());
                for (int i = random.nextInt(6); i > 0; i--) {
                    attempt(from, schema.write(customer));
                }
                // The open transaction of a large copy would make a schema change at the target wait.
                disturb(customer, from, large ? List.of(from) : BOTH, 8);
                expected = regions.rows();
                refusal = move.cutOver();
            }
            if (refusal.isPresent()) {
                assertExplained(refusal.get());
                assertEquals(expected, regions.rows());
                return Outcome.REFUSED;
            }
            String ids = schema.idsOf(customer);
            assertEquals(regions.asSuperuser(from, ids), regions.asSuperuser(to, ids), "the rows that have arrived");
            homes.put(customer, to);
            return coolDown(customer, from, move, new ArrayList<>(expected));
        }

        private Outcome coolDown(int customer, PartitionId from, Move move, List<String> expected) throws SQLException {
            history.add("cooldown");
            List<String> before = regions.rows();
            attempt(from, schema.insert(customer));
            disturb(customer, from, BOTH, 12);
            List<String> added = new ArrayList<>(regions.rows());
            if (!before.stream().allMatch(added::remove)) {
                // A trigger has changed a row as well. Then the old copy cannot be told from the new one, but no row
                // may vanish.
                expected.clear();
            }
            expected.addAll(added);
            Move last = move;
            Optional<String> refusal = Optional.empty();
            if (random.nextInt(5) == 0) {
                history.add("return");
                last = regions.move(Integer.toString(customer), from);
                refusal = last.commit();
                homes.put(customer, from);
            }
            refusal = refusal.or(last::cleanUp);
            refusal.ifPresent(this::assertExplained);
            List<String> after = regions.rows();
            if (expected.size() == added.size()) {
                assertTrue(after.containsAll(added), () -> added + " are not all in " + after);
            } else if (refusal.isPresent()) {
                assertEquals(new TreeSet<>(expected), new TreeSet<>(after));
            } else {
                assertEquals(expected.stream().sorted().toList(), after);
                assertLeft(customer, TwoRegions.other(homes.getOrDefault(customer, A)));
            }
            return refusal.isPresent() ? Outcome.OLD_COPY_KEPT : Outcome.COMPLETED;
        }

        private void assertLeft(int customer, PartitionId former) throws SQLException {
            String ownRow = ".*\"owner\": \"?" + customer + "\\b.*";
            assertEquals(
                    List.of(),
                    regions.rows(former).stream()
                            .filter(row -> row.matches(ownRow))
                            .toList());
        }

        private void assertExplained(String refusal) {
            history.add(refusal);
            assertTrue(refusal.matches(EXPLAINED), refusal);
        }

        /** With the given chance each, changes the schema and adds rows that are in danger. */
        private void disturb(int customer, PartitionId home, List<PartitionId> changed, int percent) {
            if (random.nextInt(100) < percent) {
                String change = schema.schemaChange();
                changed.forEach(id -> attempt(id, change));
            }
            if (random.nextInt(100) < percent) {
                attempt(home, schema.endangeredRows(customer));
            }
        }

        /** The fence or a constraint may refuse it. */
        private void attempt(PartitionId at, String sql) {
            try {
                regions.run(at, sql);
                history.add(at + ": " + sql);
            } catch (SQLException e) {
                history.add(at + ": " + sql + " -- " + e.getSQLState());
                assertTrue(String.valueOf(e.getSQLState()).matches("FS001|23...|55006"), e::getMessage);
            }
        }
    }
}
