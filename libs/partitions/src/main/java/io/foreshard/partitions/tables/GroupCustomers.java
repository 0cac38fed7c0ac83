package io.foreshard.partitions.tables;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.RemnantSearch;
import io.foreshard.partitions.SignUpRefusedException;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.partitions.postgres.LazyMeasurement;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.postgres.SynchronousCommits;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Ticker;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the functions of {@code customers.sql} in one partition. Thread-safe. */
final class GroupCustomers implements TableCustomers {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCustomers.class);

    /** The empty array of a partition that no policy forbids tells its moves that other partitions may be forbidden. */
    private static final String RESTRICT = """
            UPDATE foreshard_tables.table_group g SET patterns = n.patterns, forbids = n.forbids
            FROM (SELECT nullif(?::text[], '{}'), CASE WHEN ? THEN ?::boolean[] END) n (patterns, forbids)
            WHERE g.name = ? AND (g.patterns, g.forbids) IS DISTINCT FROM (n.patterns, n.forbids)
            """;

    private static final String ADD_RECORDS = """
            INSERT INTO foreshard_tables.owner (table_group, customer)
            SELECT g.name, c FROM foreshard_tables.table_group g, unnest(?::text[]) c
            WHERE g.name = ? AND foreshard_tables.spelling(g.name, c) = c
            ON CONFLICT DO NOTHING""";

    private static final String IS_INSTALLED = "SELECT to_regclass('foreshard_tables.table_group') IS NOT NULL";
    private static final String WITH_ROWS =
            "SELECT name FROM foreshard_tables.table_group g WHERE EXISTS (SELECT FROM foreshard_tables.customers(g.name, '', 1)) ORDER BY name";

    private static final String KEY_TYPE = "SELECT key_type FROM foreshard_tables.table_group WHERE name = ?";

    /** It changes with the rows of the groups' tables and their partitions, and locks none of them. A server that keeps no statistics always counts as changed. */
    private static final String CHANGE_MARK = """
            WITH RECURSIVE part (id) AS (
                SELECT to_regclass(name)::oid FROM foreshard_tables.member
                UNION SELECT inhrelid FROM pg_inherits JOIN part ON inhparent = id)
            SELECT concat_ws(' ', pg_postmaster_start_time(), sum(pg_relation_filenode(id)::bigint),
                sum(pg_stat_get_tuples_inserted(id) + pg_stat_get_tuples_updated(id) + pg_stat_get_tuples_deleted(id)),
                CASE WHEN NOT current_setting('track_counts')::boolean THEN now() END)
            FROM part""";

    /** The SQLSTATE with which a sign-up refuses an id that the key column cannot hold. */
    private static final String WRONG_KEY = "22P02";

    private static final int PAGE = 1_000;

    /** Pages that are read of each table: 16 MiB, for an error of about two percent. */
    private static final int SAMPLED_PAGES = 2_000;

    private static final int TYPICAL_ROW_BYTES = 100;

    private static final Duration MEASURE_EVERY = Duration.ofSeconds(10);

    private final PartitionId id;
    private final PostgresPool pool;
    private final OldCopies oldCopies;
    private final LimitedLog failures = LimitedLog.oncePerOutage(LOG);
    private final Ticker ticker;
    private final LazyMeasurement<Long> measurement;
    private volatile long bytes;
    private volatile long measureAtNanos;

    GroupCustomers(PartitionId id, PostgresPool pool, OldCopies oldCopies, Ticker ticker) {
        this.ticker = ticker;
        this.measureAtNanos = ticker.nanos();
        this.measurement = new LazyMeasurement<>(this::measure, size -> size / TYPICAL_ROW_BYTES, ticker);
        this.oldCopies = oldCopies;
        this.id = id;
        this.pool = pool;
    }

    /** Only the first attempt to arrive records its wish, and every attempt returns that one. */
    @Override
    public Optional<PartitionId> signUp(ItemId item, PartitionId wanted) {
        try {
            return pool.writeDirectly(connection -> Statements.text(
                            connection,
                            "SELECT foreshard_tables.sign_up(?, ?, ?); " + SynchronousCommits.AWAIT_STANDBY,
                            item.itemId(),
                            item.customerId(),
                            wanted.name()))
                    .map(PartitionId::new);
        } catch (StoreException e) {
            if (e.getCause() instanceof SQLException cause && WRONG_KEY.equals(cause.getSQLState())) {
                throw new SignUpRefusedException("'" + item.customerId() + "' is no customer of " + item.itemId()
                        + ": the key column has the type " + keyType(item.itemId()));
            }
            throw e.code().isRetryable() || hasFunctions()
                    ? e
                    : new SignUpRefusedException(outdatedFence(item.itemId()));
        }
    }

    private String keyType(String group) {
        return pool.read(connection -> Statements.one(connection, KEY_TYPE, row -> row.getString(1), group));
    }

    @Override
    public void restrict(String group, List<Rule> rules) {
        List<Rule> effective = rules.stream().anyMatch(Rule::forbidden) ? rules : List.of();
        if (hasFunctions()) {
            String[] patterns =
                    effective.stream().map(rule -> rule.customers().toLike()).toArray(String[]::new);
            Boolean[] forbids = effective.stream().map(Rule::forbidden).toArray(Boolean[]::new);
            writeNeverLate(
                    connection -> Statements.call(connection, RESTRICT, patterns, !rules.isEmpty(), forbids, group));
        } else if (!effective.isEmpty()) {
            throw outdated(group);
        }
    }

    @Override
    public void addRecords(String group, Collection<String> customers) {
        if (!hasFunctions()) {
            throw outdated(group);
        }
        writeNeverLate(connection -> Statements.call(connection, ADD_RECORDS, customers.toArray(String[]::new), group));
    }

    @Override
    public void pin(String group, long epoch, Consumer<Map<String, OptionalLong>> pages) {
        if (!hasFunctions()) {
            throw outdated(group);
        }
        Optional<String> recorded = Optional.of("");
        while (recorded.isPresent()) {
            String after = recorded.get();
            recorded = pool.write(connection -> Statements.text(
                    connection, "SELECT foreshard_tables.record_customers(?, ?, ?)", group, after, PAGE));
        }
        List<Map.Entry<String, OptionalLong>> page = List.of();
        do {
            String after = page.isEmpty() ? null : page.getLast().getKey();
            page = writeNeverLate(connection -> Statements.list(
                    connection,
                    "SELECT * FROM foreshard_tables.pin_customers(?, ?::text, ?, ?)",
                    GroupCustomers::pinned,
                    group,
                    after,
                    PAGE,
                    epoch));
            pages.accept(page.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        } while (page.size() == PAGE);
    }

    private static Map.Entry<String, OptionalLong> pinned(ResultSet row) throws SQLException {
        Role role = Role.valueOf(row.getString("role"));
        boolean owns = role == Role.OWNER || role == Role.FROZEN;
        return Map.entry(
                row.getString("customer"), owns ? OptionalLong.of(row.getLong("epoch")) : OptionalLong.empty());
    }

    /**
     * Runs a statement that no comparison protects in a transaction. An attempt that arrives after the pool has repeated it then gets no commit. If only its
     * commit is late, it holds the locks of all that it has changed, and the repetition waits for those.
     */
    private <T> T writeNeverLate(PostgresPool.Work<T> work) {
        return pool.write(connection -> PostgresPool.transaction(connection, work));
    }

    @Override
    public void disown(String group, Collection<String> customers, Home home) {
        writeNeverLate(connection -> Statements.call(
                connection,
                "SELECT foreshard_tables.place(?, ?::text[], ?, ?)",
                group,
                customers.toArray(String[]::new),
                home.epoch(),
                home.partition().name()));
    }

    /** A late attempt finds the heir as the group's home, and does nothing. A transaction would hold up all writers for one more round trip. */
    @Override
    public void close(String group, PartitionId heir) {
        pool.write(connection ->
                Statements.call(connection, "SELECT foreshard_tables.close_group(?, ?)", group, heir.name()));
    }

    @Override
    public Optional<PartitionId> home(String group) {
        return isInstalled()
                ? pool.read(connection -> Statements.text(
                                connection, "SELECT min(home) FROM foreshard_tables.table_group WHERE name = ?", group))
                        .map(PartitionId::new)
                : Optional.empty();
    }

    /** A late attempt no longer finds the former partition, and does nothing. */
    @Override
    public void redirect(String group, PartitionId former, PartitionId next) {
        if (isInstalled()) {
            pool.write(connection -> Statements.call(
                    connection,
                    "UPDATE foreshard_tables.table_group SET home = ? WHERE name = ? AND home = ?",
                    next.name(),
                    group,
                    former.name()));
        }
    }

    @Override
    public List<String> groupsWithRows() {
        return isInstalled()
                ? pool.read(connection -> Statements.list(connection, WITH_ROWS, row -> row.getString(1)))
                : List.of();
    }

    @Override
    public RemnantSearch remnants() {
        return new GroupRemnants(pool);
    }

    @Override
    public void setOldCopiesAside() {
        oldCopies.setAside();
    }

    private boolean isInstalled() {
        return pool.read(connection -> Statements.one(connection, IS_INSTALLED, row -> row.getBoolean(1)));
    }

    /** A table that a schema change has locked does not make the partition unreachable: the last estimate stays. */
    @Override
    public long bytes() {
        if (ticker.nanos() - measureAtNanos >= 0) {
            measureAtNanos = ticker.nanos() + MEASURE_EVERY.toNanos();
            try {
                bytes = hasFunctions() ? measurement.at(changeMark()) : 0;
                failures.recovered();
            } catch (StoreException e) {
                failures.warn("the size of the table groups stays as it was last measured: {}", e.getMessage());
                CurrentTask.reportFailure();
            }
        }
        return bytes;
    }

    @Override
    public long measureBytes() {
        long measured = hasFunctions() ? measurement.measureNow() : 0;
        bytes = measured;
        return measured;
    }

    private String changeMark() {
        return pool.read(connection -> Statements.one(connection, CHANGE_MARK, row -> row.getString(1)));
    }

    private long measure() {
        return pool.read(connection ->
                Statements.one(connection, "SELECT foreshard_tables.size(?)", row -> row.getLong(1), SAMPLED_PAGES));
    }

    /** It does not ask for the latest revision, since policies have to reach the fence in the middle of an upgrade too. */
    private boolean hasFunctions() {
        return pool.read(connection -> Scripts.hasFunction(connection, "sign_up"));
    }

    private StoreException outdated(String group) {
        return new StoreException(StoreException.Code.BROKEN, outdatedFence(group), null);
    }

    private String outdatedFence(String group) {
        return "partition " + id + " lacks the fence of this release; run foreshard tables install " + group;
    }
}
