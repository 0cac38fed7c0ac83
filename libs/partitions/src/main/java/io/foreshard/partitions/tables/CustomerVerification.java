package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.PostgresPool.Work;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the proofs of a move for one customer without moving it: whether its rows may leave their home, whether they fit into each other partition, and
 * whether an old copy there is still what was copied. Every transaction is rolled back. Calls block.
 */
public final class CustomerVerification {

    /** A rehearsal holds the rows in memory. Of a larger customer, only the definition of the tables is compared with the other partitions. */
    public static final int MAX_REHEARSED_ROWS = 20_000;

    private static final int MAX_REHEARSED_BYTES = 64 << 20;

    private static final String ROLE = """
            SELECT CASE WHEN o.role <> 'INHERIT' THEN o.role WHEN g.home IS NULL THEN 'UNADOPTED' WHEN g.home = g.partition THEN 'OWNER' ELSE 'RELEASED' END,
                foreshard_tables.spelling(g.name, ?)
            FROM foreshard_tables.table_group g LEFT JOIN foreshard_tables.owner o ON o.table_group = g.name AND o.customer = foreshard_tables.spelling(g.name, ?)
            WHERE g.name = ?
            """;

    private static final String TABLES = """
            SELECT key, (value ->> 'count')::bigint, (value ->> 'sum')::numeric
            FROM (VALUES (?::text, ?::text)) a (name, customer), jsonb_each(
                coalesce((SELECT manifest FROM foreshard_tables.old_copy WHERE table_group = a.name AND customer = a.customer), '{}')
                || foreshard_tables.manifest(foreshard_tables.all_rows(a.name, a.customer))) ORDER BY key
            """;

    /** What a partition is to the customer. */
    public enum Standing {
        HOME,
        ELSEWHERE,
        /** A move is under way, so only the rows are counted. */
        MOVING
    }

    /** @param checksum the same for the same rows in every partition */
    public record TableRows(String table, long rows, long checksum) {}

    /**
     * @param tables those that have rows of the customer
     * @param rehearsed whether the rows of the home were written here, compared and rolled back
     * @param refusal why a move from or to this partition, or the deletion of its old copy, would be refused
     */
    public record Report(
            PartitionId partition,
            Standing standing,
            List<TableRows> tables,
            boolean rehearsed,
            Optional<String> refusal) {}

    /** @param customer in its one spelling */
    private record Place(PartitionOptions options, Standing standing, String customer) {}

    /** @param rows empty for a large customer */
    private record Departure(String definition, String sequences, Optional<String> rows) {}

    private final String group;
    private Optional<Departure> departure = Optional.empty();

    private CustomerVerification(String group) {
        this.group = group;
    }

    /**
     * Returns a report for each partition, the home first.
     *
     * @param partitions with the role that migrations use
     * @throws StoreException if a partition cannot be reached, or the group is not installed and adopted there
     */
    public static List<Report> of(ItemId item, List<PartitionOptions> partitions) {
        CustomerVerification verification = new CustomerVerification(item.itemId());
        List<Place> places = new ArrayList<>();
        for (PartitionOptions options : partitions) {
            Place place = rolledBack(options, connection -> place(connection, options, item));
            places.add(place.standing() == Standing.HOME ? 0 : places.size(), place);
        }
        return places.stream().map(verification::report).toList();
    }

    private static Place place(Connection connection, PartitionOptions options, ItemId item) throws SQLException {
        return Statements.list(
                        connection,
                        ROLE,
                        row -> place(options, item, row.getString(1), Optional.ofNullable(row.getString(2))),
                        item.customerId(),
                        item.customerId(),
                        item.itemId())
                .stream()
                .findFirst()
                .orElseThrow(() -> broken(options, "has no group " + item.itemId() + "; run foreshard tables install"));
    }

    private static Place place(PartitionOptions options, ItemId item, String role, Optional<String> spelling) {
        Standing standing = switch (role) {
            case "OWNER" -> Standing.HOME;
            case "RELEASED" -> Standing.ELSEWHERE;
            case "UNADOPTED" -> throw broken(options, "knows no home of " + item.itemId() + "; run foreshard adopt");
            default -> Standing.MOVING;
        };
        return new Place(
                options,
                standing,
                spelling.orElseThrow(
                        () -> broken(options, "has a key column that cannot hold the customer " + item.customerId())));
    }

    private static StoreException broken(PartitionOptions options, String what) {
        return options.failure(StoreException.Code.BROKEN, what, null);
    }

    private Report report(Place place) {
        return rolledBack(place.options(), connection -> {
            List<TableRows> tables = List.of();
            boolean rehearsed = false;
            Optional<String> refusal = Optional.empty();
            try {
                Statements.call(
                        connection,
                        "SELECT foreshard_tables.require_safe(" + GroupRevision.CHECKED_GROUP + ", ?)",
                        group,
                        place.standing() != Standing.HOME);
                tables = tables(connection, place.customer());
                if (place.standing() == Standing.HOME) {
                    departure = Optional.of(departure(connection, place.customer()));
                } else if (place.standing() == Standing.ELSEWHERE) {
                    rehearsed = rehearse(connection, place.customer());
                }
            } catch (SQLException e) {
                if (PostgresFailures.answering(place.options(), true, e).code() != StoreException.Code.BROKEN) {
                    throw e;
                }
                refusal = Optional.of(PostgresFailures.reason(e));
            }
            return new Report(place.options().id(), place.standing(), tables, rehearsed, refusal);
        });
    }

    private List<TableRows> tables(Connection connection, String customer) throws SQLException {
        return Statements.list(
                connection,
                TABLES,
                row -> new TableRows(
                        row.getString(1),
                        row.getLong(2),
                        row.getBigDecimal(3).toBigInteger().longValue()),
                group,
                customer);
    }

    private Departure departure(Connection home, String customer) throws SQLException {
        Optional<String> rows = Statements.text(
                home,
                "SELECT foreshard_tables.snapshot(?, ?, ?, ?)",
                group,
                customer,
                MAX_REHEARSED_ROWS,
                MAX_REHEARSED_BYTES);
        if (rows.isEmpty()) {
            Statements.call(home, "SELECT foreshard_tables.full_evidence(?, ?)", group, customer);
        }
        return new Departure(
                Statements.text(home, "SELECT foreshard_tables.definition(?)", group)
                        .orElseThrow(),
                Statements.text(home, "SELECT foreshard_tables.sequences(?)", group)
                        .orElseThrow(),
                rows);
    }

    private boolean rehearse(Connection other, String customer) throws SQLException {
        Statements.call(other, "SELECT foreshard_tables.verify_old_copy(?, ?)", group, customer);
        Optional<String> rows = departure.flatMap(Departure::rows);
        if (rows.isPresent()) {
            Statements.call(other, "SELECT foreshard_tables.import_rows(?, ?, ?::jsonb)", group, customer, rows.get());
        } else if (departure.isPresent()) {
            Statements.call(
                    other,
                    "SELECT foreshard_tables.require_safe(?, false), foreshard_tables.require_definition(?, ?::jsonb)",
                    group,
                    group,
                    departure.get().definition());
            Statements.call(
                    other,
                    "SELECT foreshard_tables.require_separate_sequences(?, ?::jsonb)",
                    group,
                    departure.get().sequences());
        }
        return rows.isPresent();
    }

    private static <T> T rolledBack(PartitionOptions options, Work<T> work) {
        try (PostgresPool pool = new PostgresPool(options.withMaximumConnections(1));
                Connection connection = pool.bulkConnection()) {
            connection.setAutoCommit(false);
            T result = work.on(connection);
            connection.rollback();
            return result;
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, true, e);
        }
    }
}
