package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.partitions.Standbys;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which receivers of a real server's log count as standbys, for a role that sees their positions and for one that does not. */
class PostgresStandbysIT {

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("standbys"));
    private final PostgresServer server =
            resources.add(PostgresServer.start(folder.resolve("primary"), PostgresOptions.relaxed()));

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void onlyWhatMayBePromotedCounts() throws Exception {
        server.execute("CREATE ROLE services LOGIN");
        Connection admin = connect(server.user());
        Connection plain = connect("services");

        startArchiver("plain", "");
        startArchiver("barman", "application_name=barman_receive_wal");
        awaitReceivers(admin, 2);
        for (Connection role : List.of(admin, plain)) {
            assertEquals(List.of(), standbys(role));
            assertEquals(List.of(), PostgresStandbys.warnings(role, List.of()));
        }

        startArchiver("renamed", "application_name=vault");
        awaitReceivers(admin, 3);
        assertEquals(List.of(), standbys(admin));
        assertEquals(List.of("slot renamed"), standbys(plain));
        assertEquals(List.of(), PostgresStandbys.warnings(plain, List.of("renamed")));

        createSlot("abandoned");
        createSlot("real");
        resources.add(PostgresServer.startStandby(
                folder.resolve("standby"), PostgresOptions.relaxed().with("primary_slot_name", "real"), server));
        awaitReceivers(admin, 4);
        assertEquals(List.of("slot abandoned", "slot real"), standbys(admin));
        for (Connection role : List.of(admin, plain)) {
            assertEquals(List.of("slot real"), standbys(role, "renamed", "abandoned"));
            assertTrue(PostgresStandbys.warnings(role, List.of("renamed"))
                    .toString()
                    .contains("only asynchronous standbys"));
        }
    }

    private Connection connect(String user) throws SQLException {
        return resources.add(DriverManager.getConnection(server.jdbcUrl(), user, server.password()));
    }

    private static List<String> standbys(Connection connection, String... ignored) throws SQLException {
        return PostgresStandbys.progress(connection, List.of(ignored)).stream()
                .map(Standbys.Progress::standby)
                .sorted()
                .toList();
    }

    private void createSlot(String name) {
        server.execute("SELECT pg_create_physical_replication_slot('" + name + "', true)");
    }

    private void startArchiver(String slot, String settings) throws IOException {
        createSlot(slot);
        Path archive = Files.createDirectories(folder.resolve(slot));
        List<String> command = List.of(
                Programs.requirePostgres("pg_receivewal").toString(),
                "--dbname=host=127.0.0.1 port=%d user=%s %s".formatted(server.port(), server.user(), settings),
                "--slot=" + slot,
                "--status-interval=1",
                "--directory=" + archive);
        resources.add(ChildProcess.start(ChildProcess.Spec.of(slot, command, archive, folder.resolve(slot + ".log"))));
    }

    private static void awaitReceivers(Connection admin, int count) {
        String query = "SELECT pid FROM pg_stat_replication WHERE state = 'streaming' AND write_lsn IS NOT NULL";
        Await.atMost(Duration.ofMinutes(1))
                .until(
                        count + " receivers",
                        () -> Statements.list(admin, query, row -> row.getInt(1))
                                        .size()
                                == count);
    }
}
