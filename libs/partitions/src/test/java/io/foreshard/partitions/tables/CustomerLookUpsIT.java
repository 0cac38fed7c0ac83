package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.servers.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CustomerLookUpsIT {
    private static final String CODE = "00000000-0000-0000-0000-00000000000a";

    @Test
    void aCustomerIsFoundInAnyPartitionAndUnknownValuesAreLimited() throws Exception {
        String group = "id users checks>users ?lower(users.email) ?checks.code ?checks.label";
        try (TwoRegions regions = new TwoRegions();
                CustomerLookUps lookUps = new CustomerLookUps(
                        Map.of("g", SchemaCase.group(group)),
                        TwoRegions.BOTH.stream()
                                .map(id -> regions.options(id, "mover"))
                                .toList())) {
            new SchemaCase(regions).run("""
                    look-ups
                    --! group %s
                    --! both
                    CREATE TABLE users (id int PRIMARY KEY, email varchar(15)); CREATE TABLE checks (code uuid PRIMARY KEY, owner int REFERENCES users, label text);
                    CREATE INDEX ON checks (label);
                    --! check: CREATE INDEX CONCURRENTLY ON users (lower(email));
                    --! both
                    CREATE INDEX ON users (lower(email));
                    --! a
                    INSERT INTO users VALUES (1, 'ann@example.org'), (2, 'Bo@example.org'), (3, 'twice'), (4, 'twice'); INSERT INTO checks VALUES ('%s', 1);
                    INSERT INTO checks SELECT gen_random_uuid(), 3 + n / 500, 'late' FROM generate_series(1, 500) n;
                    --! install
                    --! move b
                    """.formatted(group, CODE));
            Await.atMost(Duration.ofSeconds(30))
                    .until(
                            "the first connections",
                            () -> find(lookUps, "checks.code", CODE).equals("1"));
            assertEquals("2", find(lookUps, "users.email", "bo@EXAMPLE.org"));
            assertEquals("nobody", find(lookUps, "users.email", "ann@example.org.uk"));
            assertEquals("several", find(lookUps, "users.email", "twice"));
            assertEquals("several", find(lookUps, "checks.label", "late"), "behind many rows of one customer");
            assertEquals("nobody", find(lookUps, "checks.code", "' OR true --"));
            assertThrows(IllegalArgumentException.class, () -> find(lookUps, "users.id", "1"));

            insertPastTheFence(regions, TwoRegions.A, "(5, 'both'), (6, 'moving'), (7, 'near')");
            insertPastTheFence(regions, TwoRegions.B, "(8, 'both'), (6, 'moving')");
            assertEquals("several", find(lookUps, "users.email", "both"));
            assertEquals("6", find(lookUps, "users.email", "moving"));

            regions.server(TwoRegions.B).close();
            assertEquals("failed", find(lookUps, "users.email", "cy@example.org"));
            assertEquals("failed", find(lookUps, "users.email", "near"), "the other partition may have it too");
            assertEquals("failed", find(lookUps, "users.email", "both"));
            var confirmed = lookUps.find(new CustomerLookUps.Query("g", "users.email", "bo@EXAMPLE.org"), true);
            assertEquals(Set.of("2"), confirmed.join());
            long began = System.nanoTime();
            long asked = IntStream.range(0, 5_000)
                    .mapToObj(n -> lookUps.find(new CustomerLookUps.Query("g", "users.email", "guess" + n), false))
                    .filter(answer -> !answer.handle((customer, failure) -> String.valueOf(failure))
                            .getNow("")
                            .contains("per second"))
                    .count();
            assertTrue(
                    asked <= 200 * (2 + (System.nanoTime() - began) / 1e9), asked + " values reached the partitions");
            assertEquals("1", find(lookUps, "checks.code", CODE));
        }
    }

    private static void insertPastTheFence(TwoRegions regions, PartitionId partition, String users)
            throws SQLException {
        var _ = regions.asSuperuser(
                partition, "BEGIN; SET LOCAL foreshard.moving = 'on'; INSERT INTO users VALUES " + users + "; COMMIT");
    }

    private static String find(CustomerLookUps lookUps, String column, String value) {
        return lookUps.find(new CustomerLookUps.Query("g", column, value), false)
                .thenApply(customers -> customers.size() > 1
                        ? "several"
                        : customers.stream().findAny().orElse("nobody"))
                .exceptionally(failure -> "failed")
                .join();
    }
}
