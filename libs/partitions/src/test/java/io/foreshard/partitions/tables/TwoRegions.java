package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Two PostgreSQL servers for many schemas, one after the other. The role {@code app} owns the tables of the group {@code g}, whose customers begin in
 * {@link #A}. Migrations use the ordinary role {@code mover}, or {@code privileged}, which has the two rights that only a superuser can give.
 */
final class TwoRegions implements AutoCloseable {

    static final PartitionId A = new PartitionId("a");
    static final PartitionId B = new PartitionId("b");
    static final List<PartitionId> BOTH = List.of(A, B);
    static final String GROUP = "g";
    static final String SUPERUSER = "foreshard";

    private static final String ROLES = """
            CREATE ROLE app LOGIN; CREATE ROLE mover LOGIN; CREATE ROLE privileged LOGIN BYPASSRLS; CREATE ROLE writer; GRANT writer TO app;
            GRANT CREATE ON DATABASE foreshard TO mover, privileged; GRANT mover TO privileged;
            DO $$ BEGIN EXECUTE CASE WHEN current_setting('server_version_num')::integer < 150000 THEN 'ALTER ROLE privileged SUPERUSER'
                ELSE 'GRANT SET ON PARAMETER session_replication_role TO privileged' END; END $$""";

    private static final String EMPTY = """
            SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; DROP PUBLICATION IF EXISTS everything;
            DROP SCHEMA IF EXISTS public, foreshard_tables CASCADE; DROP OWNED BY app, writer CASCADE; GRANT CREATE ON DATABASE foreshard TO app;
            CREATE SCHEMA public AUTHORIZATION app; GRANT USAGE ON SCHEMA public TO PUBLIC""";

    /** A column named extra is left out, so that a test can add one at any time. */
    private static final String ROWS = """
            SELECT coalesce(string_agg(format($$SELECT %L || ' ' || (to_jsonb(t.*) - 'extra') FROM ONLY %1$s t$$, oid::regclass), ' UNION ALL '), 'SELECT 1 WHERE false')
            FROM pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace""";

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-regions");
    private final Map<PartitionId, PostgresServer> servers = new HashMap<>();
    private final Map<PartitionId, Connection> superusers = new HashMap<>();
    private final Map<String, PartitionStore> stores = new HashMap<>();
    private String mover = "mover";

    TwoRegions() throws SQLException {
        for (PartitionId id : BOTH) {
            servers.put(
                    id,
                    PostgresServer.start(
                            folder.resolve(id.name()), PostgresOptions.relaxed().with("wal_level", "logical")));
            superusers.put(id, connect(id, SUPERUSER));
            asSuperuser(id, ROLES);
            var _ = store(id); // the ordinary role creates what both use
        }
    }

    /** Drops all tables and the fence, and closes the stores. */
    void reset(boolean privileged) throws SQLException {
        // A session keeps the plans of dropped functions and walks through them at every change of a schema, so each
        // case would be slower than the last.
        stores.values().forEach(PartitionStore::close);
        stores.clear();
        mover = privileged ? "privileged" : "mover";
        for (PartitionId id : BOTH) {
            asSuperuser(id, EMPTY);
        }
    }

    PostgresServer server(PartitionId id) {
        return Objects.requireNonNull(servers.get(id));
    }

    PartitionStore store(PartitionId id) {
        return stores.computeIfAbsent(id + " " + mover, first -> {
            PartitionStore store = PartitionStores.open(options(id, mover));
            store.initialize(new DefaultRule(BOTH, 1).withTableGroups(Map.of(GROUP, A)));
            return store;
        });
    }

    TableGroupInstallation installation(PartitionId id, TableGroupConfiguration group) {
        return new TableGroupInstallation(options(id, "app"), group, mover);
    }

    Set<Finding> check(TableGroupConfiguration group) {
        return withInstallations(group, TableGroupCheck::new).findings().keySet();
    }

    /** Without the check of the command line, so that the moves themselves have to refuse. */
    void install(TableGroupConfiguration group) {
        var _ = withInstallations(group, both -> {
            both.values().forEach(installation -> installation.install(Optional.of(A)));
            return true;
        });
    }

    <T> T withInstallations(TableGroupConfiguration group, Function<Map<PartitionId, TableGroupInstallation>, T> work) {
        try (TableGroupInstallation a = installation(A, group);
                TableGroupInstallation b = installation(B, group)) {
            return work.apply(new TreeMap<>(Map.of(A, a, B, b)));
        }
    }

    Move move(String customer, PartitionId to) {
        return new Move(store(other(to)), store(to), new ItemId(customer, GROUP));
    }

    /** Overwrites a customer's rows with their own export. */
    void exportAndImport(PartitionId home, ItemId item, Path file) throws SQLException, IOException {
        try (RowSession session = new RowSession(options(home, mover))) {
            long rows;
            try (OutputStream out = Files.newOutputStream(file)) {
                rows = session.export(item, owner -> true, out).orElseThrow();
            }
            try (RowFile in = new RowFile(file)) {
                assertEquals(Optional.of(item.customerId()), in.nextCustomer());
                assertEquals(rows, session.load(item, in, true).orElseThrow());
            }
        }
    }

    List<CustomerVerification.Report> verify(String customer) {
        return CustomerVerification.of(
                new ItemId(customer, GROUP),
                BOTH.stream().map(id -> options(id, mover)).toList());
    }

    static PartitionId other(PartitionId id) {
        return id.equals(A) ? B : A;
    }

    PartitionOptions options(PartitionId id, String user) {
        PostgresServer server = server(id);
        return PartitionOptions.of(id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                .withCredentials(Optional.of(user), Optional.empty());
    }

    Connection connect(PartitionId id, String user) throws SQLException {
        return DriverManager.getConnection(server(id).jdbcUrl(), user, "");
    }

    /** Runs statements as the owner of the tables, and returns the first value of the last result, or an empty text. */
    String run(PartitionId id, String sql) throws SQLException {
        try (Connection connection = connect(id, "app")) {
            return lastValue(connection, sql);
        }
    }

    String asSuperuser(PartitionId id, String sql) throws SQLException {
        return lastValue(Objects.requireNonNull(superusers.get(id)), sql);
    }

    static String lastValue(Connection connection, String sql) throws SQLException {
        String value = "";
        try (Statement statement = connection.createStatement()) {
            for (boolean isQuery = statement.execute(sql);
                    isQuery || statement.getUpdateCount() >= 0;
                    isQuery = statement.getMoreResults()) {
                try (ResultSet row = statement.getResultSet()) {
                    value = row != null && row.next() ? String.valueOf(row.getString(1)) : value;
                }
            }
        }
        return value;
    }

    /** Every row of every table of the application in both partitions, sorted, as a superuser sees them. */
    List<String> rows() throws SQLException {
        List<String> rows = new ArrayList<>(rows(A));
        rows.addAll(rows(B));
        return rows.stream().sorted().toList();
    }

    List<String> rows(PartitionId id) throws SQLException {
        return Statements.list(
                Objects.requireNonNull(superusers.get(id)), asSuperuser(id, ROWS), row -> row.getString(1));
    }

    @Override
    public void close() throws SQLException {
        stores.values().forEach(PartitionStore::close);
        for (Connection connection : superusers.values()) {
            connection.close();
        }
        servers.values().forEach(PostgresServer::close);
        folder.close();
    }
}
