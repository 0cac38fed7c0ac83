package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoRegions.A;
import static io.foreshard.partitions.tables.TwoRegions.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.servers.Programs;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipe of {@code docs/guides/table-regions.md}, from a partition that has a fence, separated sequences and customers. */
class NewRegionIT {

    private static final TableGroupConfiguration GROUP = SchemaCase.group("owner_id notes +icons -plans");

    /** The first notes are from before the sequence was separated, and note 900000 has come from a partition that is gone. */
    private static final String RUNNING = """
            CREATE TABLE plans (id int PRIMARY KEY); CREATE TABLE icons (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY);
            CREATE TABLE notes (id serial PRIMARY KEY, owner_id int NOT NULL, plan int REFERENCES plans, icon int REFERENCES icons);
            INSERT INTO plans VALUES (1); INSERT INTO icons DEFAULT VALUES;
            INSERT INTO notes (owner_id, plan, icon) SELECT 1, 1, 1 FROM generate_series(1, 40); INSERT INTO notes VALUES (900000, 1);
            ALTER SEQUENCE notes_id_seq INCREMENT BY 8; COMMENT ON SEQUENCE notes_id_seq IS 'one id per number'; SELECT setval('notes_id_seq', 10000)""";

    @Test
    void aRegionMadeFromDumpsTakesCustomersAndGivesNumbersOfItsOwn(@TempDir Path folder) throws SQLException {
        try (TwoRegions regions = new TwoRegions();
                TableGroupInstallation old = regions.installation(A, GROUP);
                TableGroupInstallation fresh = regions.installation(B, GROUP)) {
            regions.reset(false);
            regions.run(A, RUNNING);
            old.install(Optional.of(A));

            copy(
                    regions,
                    folder,
                    "--schema-only",
                    "--exclude-schema=foreshard",
                    "--no-publications",
                    "--no-subscriptions");
            copy(regions, folder, "--data-only", "--table=plans");
            Map<PartitionId, TableGroupInstallation> both = Map.of(A, old, B, fresh);
            SequenceSeparation.plan(both, OptionalInt.empty()).forEach(separation -> separation.apply(both));
            regions.install(GROUP);

            assertEquals(Optional.empty(), fresh.fault());
            assertEquals(List.of(), SequenceSeparation.plan(both, OptionalInt.empty()));
            String insert = "INSERT INTO notes (owner_id) VALUES (1) RETURNING id";
            assertEquals(
                    "FS001",
                    assertThrows(SQLException.class, () -> regions.run(B, insert))
                            .getSQLState());
            assertEquals("10008", regions.run(A, insert));
            Move there = regions.move("1", B);
            assertEquals(Optional.empty(), there.commit().or(there::cleanUp));
            long id = Long.parseLong(regions.run(B, insert));
            assertTrue(id > 900_000 && id % 8 != 0, () -> "the new region gives " + id);
            regions.run(A, "INSERT INTO icons DEFAULT VALUES");
            regions.run(B, "INSERT INTO icons DEFAULT VALUES; UPDATE notes SET icon = lastval()");
            Move back = regions.move("1", A);
            assertEquals(Optional.empty(), back.commit().or(back::cleanUp));
            assertEquals("(43,3)", regions.run(A, "SELECT (count(*), (SELECT count(*) FROM icons)) FROM notes"));
        }
    }

    private static void copy(TwoRegions regions, Path folder, String... options) {
        String file = "--file=" + folder.resolve("dump.sql");
        List<String> dump = new ArrayList<>(List.of(options));
        dump.add(file);
        run("pg_dump", dump, regions, A);
        run("psql", List.of("--single-transaction", "--set=ON_ERROR_STOP=1", file), regions, B);
    }

    private static void run(String program, List<String> options, TwoRegions regions, PartitionId id) {
        List<String> command = new ArrayList<>(options);
        command.add(0, Programs.requirePostgres(program).toString());
        command.add("postgresql://" + regions.server(id).endpoint() + "/foreshard?user=" + TwoRegions.SUPERUSER);
        Programs.Result result = Programs.run(command);
        assertEquals(0, result.exitCode(), result.output());
    }
}
