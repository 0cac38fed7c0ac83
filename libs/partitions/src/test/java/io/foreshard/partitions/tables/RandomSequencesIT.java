package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoRegions.A;
import static io.foreshard.partitions.tables.TwoRegions.B;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.Statements;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** An application draws ids from every {@link SequenceKind} between random commands, and remembers them. {@code -Dforeshard.test.seed=N} varies it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RandomSequencesIT {

    private static final long SEED = Long.getLong("foreshard.test.seed", 1);

    /** Each round adds two moves, an import, a repair and a region. */
    private static final int ROUNDS = Integer.getInteger("foreshard.test.rounds", 1);

    private static final List<SequenceKind> KINDS = List.of(SequenceKind.values());
    private static final TableGroupConfiguration GROUP =
            SchemaCase.group(KINDS.stream().map(SequenceKind::table).collect(joining(" ", "owner_id -narrow ", "")));

    /** Returns the statements that bring the definitions back. */
    private static final String DEFINITIONS = """
            SELECT string_agg(format('ALTER SEQUENCE %s INCREMENT %s MINVALUE %s MAXVALUE %s START %s RESTART; COMMENT ON SEQUENCE %1$s IS %6$L;',
                sequencename, increment_by, min_value, max_value, start_value, obj_description(sequencename::text::regclass)), '')
            FROM pg_sequences WHERE schemaname = 'public'""";

    private static final String POSITIONS = """
            SELECT string_agg(format('SELECT setval(%L, %s);', sequencename, last_value), '')
            FROM pg_sequences WHERE schemaname = 'public' AND last_value IS NOT NULL""";

    private enum Command {
        MOVE,
        IMPORT,
        REPAIR
    }

    private final TwoRegions regions = new TwoRegions();
    private final Map<PartitionId, TableGroupInstallation> partitions = new LinkedHashMap<>();

    /** The sessions stay open, so that they keep the numbers that they have cached. */
    private final Map<PartitionId, Connection> sessions = new HashMap<>();

    private final Map<PartitionId, String> backups = new HashMap<>();
    private final List<PartitionId> homes = new ArrayList<>();
    private final Set<String> given = new HashSet<>();
    private final Random random = new Random(SEED);

    RandomSequencesIT() throws SQLException {}

    @BeforeEach
    void start() throws SQLException {
        System.out.println("seed " + SEED);
        random.setSeed(SEED);
        regions.reset(false);
        join(A, regions.installation(A, GROUP), regions.connect(A, "app"));
        draw(A, 0);
        join(B, regions.installation(B, GROUP), regions.connect(B, "app"));
    }

    @AfterEach
    void disconnect() throws SQLException {
        partitions.values().forEach(TableGroupInstallation::close);
        for (Connection session : sessions.values()) {
            session.close();
        }
        partitions.clear();
        sessions.clear();
        given.clear();
    }

    @AfterAll
    void stop() throws SQLException {
        regions.close();
    }

    @Test
    void movesImportsAndRepairsGiveNoIdTwice(@TempDir Path folder) throws Exception {
        declareSomeStarts();
        separate();
        regions.install(GROUP);
        homes.addAll(List.of(A, A, A));
        move(0);
        for (PartitionId id : TwoRegions.BOTH) {
            backups.put(id, run(id, DEFINITIONS) + run(id, POSITIONS));
        }
        drawForAllCustomers();
        for (Command command : commands()) {
            int customer = random.nextInt(homes.size());
            switch (command) {
                case MOVE -> move(customer);
                case IMPORT -> exportAndImport(customer, folder.resolve("rows.sql"));
                case REPAIR -> restoreAndRepair(TwoRegions.BOTH.get(random.nextInt(2)));
            }
            drawForAllCustomers();
            assertEquals(List.of(), SequenceSeparation.plan(partitions, OptionalInt.empty()), "after " + command);
        }
    }

    @Test
    void regionsJoinFromMigrationsOrDumpsAndChangeNoOtherWhileThereIsRoom() throws SQLException {
        Set<String> scarce = Set.of(
                SequenceKind.SMALL.sequence(), SequenceKind.CYCLING.sequence(), SequenceKind.NEARLY_FULL.sequence());
        separate();
        for (int added = 0; added <= ROUNDS; added++) {
            drawEverywhere();
            PartitionId model = List.copyOf(partitions.keySet()).get(random.nextInt(partitions.size()));
            PartitionId id = addRegion("p" + added);
            if ((SEED + added) % 2 != 0) {
                run(id, run(model, DEFINITIONS));
            }
            separate().stream()
                    .filter(change -> !scarce.contains(change.sequence()))
                    .forEach(change ->
                            assertEquals(Set.of(id), change.statements().keySet(), change::toString));
        }
        drawEverywhere();
    }

    private List<Command> commands() {
        List<Command> commands = new ArrayList<>(Collections.nCopies(2 * ROUNDS, Command.MOVE));
        commands.addAll(Collections.nCopies(ROUNDS, Command.IMPORT));
        commands.addAll(Collections.nCopies(ROUNDS, Command.REPAIR));
        Collections.shuffle(commands, random);
        return commands;
    }

    /** Users give a partition a range by its start, and some forget to restart the sequence. */
    private void declareSomeStarts() throws SQLException {
        List<SequenceKind> kinds = new ArrayList<>(
                List.of(SequenceKind.SERIAL, SequenceKind.CACHED, SequenceKind.FREE_BLOCKS, SequenceKind.OWNED_BLOCKS));
        Collections.shuffle(kinds, random);
        run(B, "ALTER SEQUENCE " + kinds.get(0).sequence() + " START 1000000000 RESTART");
        run(B, "ALTER SEQUENCE " + kinds.get(1).sequence() + " START 1000000000");
    }

    private List<SequenceSeparation> separate() {
        List<SequenceSeparation> plan = SequenceSeparation.plan(partitions, OptionalInt.empty());
        for (SequenceSeparation change : plan) {
            assertTrue(change.numbersLeft() > 0, change::toString);
            change.apply(partitions);
        }
        assertEquals(List.of(), SequenceSeparation.plan(partitions, OptionalInt.empty()));
        return plan;
    }

    private void move(int customer) {
        homes.set(customer, TwoRegions.other(homes.get(customer)));
        Move move = regions.move(String.valueOf(customer), homes.get(customer));
        assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
    }

    private void exportAndImport(int customer, Path file) throws SQLException, IOException {
        ItemId item = new ItemId(String.valueOf(customer), TwoRegions.GROUP);
        regions.exportAndImport(homes.get(customer), item, file);
        catchUp(partitions.keySet(), 0);
    }

    /** The rows stay, as if the repair had found them all. Only the free sequence, whose ids no column shows, needs the repair's headroom. */
    private void restoreAndRepair(PartitionId id) throws SQLException {
        String free = SequenceKind.FREE.sequence();
        String position = run(id, "SELECT last_value FROM " + free);
        run(id, backups.get(id) + "SELECT setval('" + free + "', " + position + " - 16)");
        catchUp(Set.of(id), 16);
    }

    private void catchUp(Set<PartitionId> behind, long headroom) {
        SequenceCatchUp.advance(partitions, behind, headroom)
                .forEach(outcome -> assertEquals(SequenceCatchUp.Safety.ADVANCED, outcome.safety(), outcome::toString));
    }

    private void drawForAllCustomers() throws SQLException {
        for (int customer = 0; customer < homes.size(); customer++) {
            draw(homes.get(customer), customer);
        }
    }

    private void drawEverywhere() throws SQLException {
        for (PartitionId id : partitions.keySet()) {
            draw(id, 0);
        }
    }

    private void draw(PartitionId at, int customer) throws SQLException {
        for (SequenceKind kind : KINDS) {
            String insert = kind.insert(customer, 1 + random.nextInt(3));
            for (String id :
                    Statements.list(requireNonNull(sessions.get(at)), insert, row -> kind + " " + row.getString(1))) {
                assertTrue(given.add(id), () -> "with seed " + SEED + ", " + at + " gives " + id + " again");
            }
        }
    }

    /** Its database lies on the second server. */
    private PartitionId addRegion(String name) throws SQLException {
        PartitionId id = new PartitionId(name);
        regions.asSuperuser(B, "CREATE DATABASE " + name + " OWNER app");
        PartitionOptions options = PartitionOptions.of(
                        id,
                        PartitionOptions.Kind.POSTGRES,
                        "127.0.0.1",
                        regions.server(B).port(),
                        name)
                .withCredentials(Optional.of("app"), Optional.empty());
        String url = "jdbc:postgresql://" + regions.server(B).endpoint() + "/" + name;
        join(id, new TableGroupInstallation(options, GROUP, "mover"), DriverManager.getConnection(url, "app", ""));
        return id;
    }

    private void join(PartitionId id, TableGroupInstallation installation, Connection session) throws SQLException {
        partitions.put(id, installation);
        sessions.put(id, session);
        run(id, KINDS.stream().map(SequenceKind::schema).collect(joining()));
    }

    private String run(PartitionId id, String sql) throws SQLException {
        return TwoRegions.lastValue(requireNonNull(sessions.get(id)), sql);
    }
}
