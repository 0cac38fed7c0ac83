package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool.Work;
import io.foreshard.partitions.postgres.Statements;
import java.io.ByteArrayOutputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/**
 * Brings the rows of one large customer into the target's open transaction, and proves that they are those of the source. The calls come in this order:
 * {@link #copy}, rounds, {@link #verify}, more rounds, and under the freeze {@link #finish}. Each throws a {@link StoreException} if a partition fails,
 * with the code BROKEN if the move is not safe; neither connection can be used after that. For one thread.
 *
 * <p>COPY streams the rows as text: in the binary format, arrays of the user's own types would carry numbers that differ between servers.
 *
 * <p>As in every move, a table's checksum is the sum of the first 64 bits of each row's SHA-256. A table that the copy enlarges by more than a tenth is
 * analyzed, so that the application's first queries are planned with these rows.
 */
final class RowTransfer {

    private static final int COPY_BUFFER_BYTES = 64 << 10;

    /** The source's transaction idles while the target checks the foreign keys of a table. */
    private static final String BEGIN_SNAPSHOT =
            "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL idle_in_transaction_session_timeout = '30min';"
                    + " SELECT foreshard_tables.fix_settings()";

    /** The key of an advisory lock that a copy shares for as long as it holds the tables. An installation waits for it without blocking the application. */
    static final String COPIES_LOCK = "1179861074, -3";

    private static final String SHARE_COPIES_LOCK = "SELECT pg_advisory_xact_lock_shared(" + COPIES_LOCK + ")";

    private static final String POSTPONE_MARKS =
            "SELECT foreshard_tables.postpone_marks(?, foreshard_tables.unmarked(?, foreshard_tables.all_rows(?, ?)))";

    private final String group;
    private final String customer;
    private final long log;
    private final End source;
    private final End target;
    private final LongConsumer pace;

    /** Stands for the definition of the source's tables when the copy began. */
    private String stamp = "";

    /** Count and checksum of the customer's rows in each table of the target, as JSON; empty until they were verified. */
    private Optional<String> manifest = Optional.empty();

    /** One of the two partitions. */
    record End(PartitionOptions options, Connection connection) {

        <T> T run(Work<T> work) {
            try {
                return work.on(connection);
            } catch (SQLException e) {
                throw PostgresFailures.answering(options, false, e);
            }
        }

        void call(String sql, @Nullable Object... arguments) {
            run(on -> Statements.call(on, sql, arguments));
        }

        Optional<String> text(String sql, Object... arguments) {
            return run(on -> Statements.text(on, sql, arguments));
        }
    }

    /** @param staged whether the rows go into a staging table first, and are inserted with the others of their stage */
    private record Table(String name, long stage, boolean staged, String copyIn) {}

    /**
     * @param log number of the copy, under which writers at the source log the rows that they touch
     * @param pace gets the number of bytes before they are sent; may wait, or end the transfer with an exception
     */
    RowTransfer(ItemId item, long log, End source, End target, LongConsumer pace) {
        this.group = item.itemId();
        this.customer = item.customerId();
        this.log = log;
        this.source = source;
        this.target = target;
        this.pace = pace;
    }

    /** Starts the log and copies the rows of one snapshot, in place of what an earlier stay has left. */
    void copy() {
        // A long leap locks a sequence, so it gets a short transaction of its own.
        advanceSequences(sequences(), true);
        target.run(on -> {
            on.commit();
            return true;
        });
        target.call(SHARE_COPIES_LOCK);
        stamp = source.text("SELECT foreshard_tables.stamp(?)", group).orElse("0");
        source.call("SELECT foreshard_tables.sweep_logs()");
        source.call("SELECT foreshard_tables.begin_log(?, ?, ?)", group, customer, log);
        String definition =
                source.text("SELECT foreshard_tables.definition(?)", group).orElseThrow();
        target.call(
                "SELECT foreshard_tables.begin_arrival(" + GroupRevision.CHECKED_GROUP + ", ?, ?::jsonb)",
                group,
                customer,
                definition);
        String sequences = sequences();
        target.call("SELECT foreshard_tables.require_separate_sequences(?, ?::jsonb)", group, sequences);
        advanceSequences(sequences, false);
        source.call(BEGIN_SNAPSHOT + "; " + SHARE_COPIES_LOCK);
        for (List<Table> stage : stages()) {
            Map<String, Long> counts = new LinkedHashMap<>();
            stage.forEach(table -> counts.put(table.name(), copy(table)));
            if (stage.stream().anyMatch(Table::staged)) {
                target.call("SELECT foreshard_tables.insert_staged(?)", group);
            }
            counts.forEach((table, rows) -> target.call("SELECT foreshard_tables.analyze_copied(?, ?)", table, rows));
        }
        source.call(POSTPONE_MARKS + "; COMMIT", log, group, group, customer);
        target.call("SET CONSTRAINTS ALL IMMEDIATE");
    }

    private String sequences() {
        return source.text("SELECT foreshard_tables.sequences(?)", group).orElseThrow();
    }

    private void advanceSequences(String ofSource, boolean mayLock) {
        target.call("SELECT foreshard_tables.advance_sequences(?, ?::jsonb, ?)", group, ofSource, mayLock);
    }

    private List<List<Table>> stages() {
        Map<Long, List<Table>> stages = new TreeMap<>();
        for (Table table : target.run(on -> Statements.list(
                on,
                "SELECT * FROM foreshard_tables.copy_plan(?)",
                row -> new Table(row.getString(1), row.getLong(2), row.getBoolean(3), row.getString(4)),
                group))) {
            stages.computeIfAbsent(table.stage(), first -> new ArrayList<>()).add(table);
        }
        return List.copyOf(stages.values());
    }

    /** @return the number of rows */
    private long copy(Table table) {
        String copyOut = source.text(
                        "SELECT foreshard_tables.copy_out(?, ?, ?, ?)", group, customer, table.name(), table.staged())
                .orElseThrow(() -> source.options()
                        .failure(StoreException.Code.BROKEN, "has just lost the table " + table.name(), null));
        CopyIn writing =
                target.run(on -> on.unwrap(PGConnection.class).getCopyAPI().copyIn(table.copyIn()));
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        source.run(on -> {
            CopyOut reading = on.unwrap(PGConnection.class).getCopyAPI().copyOut(copyOut);
            for (byte[] row = reading.readFromCopy(); row != null; row = reading.readFromCopy()) {
                buffer.writeBytes(row);
                if (buffer.size() >= COPY_BUFFER_BYTES) {
                    flush(buffer, writing);
                }
            }
            return true;
        });
        flush(buffer, writing);
        return target.run(on -> writing.endCopy());
    }

    private void flush(ByteArrayOutputStream buffer, CopyIn writing) {
        pace.accept(buffer.size());
        target.run(on -> {
            writing.writeToCopy(buffer.toByteArray(), 0, buffer.size());
            return true;
        });
        buffer.reset();
    }

    /**
     * Brings over the rows that were touched since the last round and compares them, in one round trip to each partition. The source forgets them, so
     * after a failure the whole copy is useless.
     *
     * @return their size in characters
     */
    long round() {
        return apply(takeRound());
    }

    private Optional<String> takeRound() {
        return source.text("SELECT foreshard_tables.take_round(?, ?, ?, ?::numeric)", group, customer, log, stamp);
    }

    private long apply(Optional<String> round) {
        if (round.isEmpty()) {
            return 0;
        }
        pace.accept(round.get().length());
        manifest = target.text("SELECT foreshard_tables.apply_round(?, ?, ?::jsonb)", group, customer, round.get());
        return round.get().length();
    }

    /** Compares all rows while writers continue. A round from the same snapshot brings the target to exactly the state that the source describes. */
    void verify() {
        // The target's transaction idles while the source reads all rows.
        target.call("SET LOCAL idle_in_transaction_session_timeout = '30min'");
        source.call(BEGIN_SNAPSHOT);
        Optional<String> round = takeRound();
        String evidence = source.text("SELECT foreshard_tables.full_evidence(?, ?)", group, customer)
                .orElseThrow();
        source.call("COMMIT");
        target.call("SET LOCAL idle_in_transaction_session_timeout = '2min'");
        apply(round);
        manifest = target.text("SELECT foreshard_tables.confirm_arrival(?, ?, ?::jsonb)", group, customer, evidence);
    }

    /** Runs the last round. The frozen source then checks its tables once more, and records what was copied. */
    void finish() {
        round();
        source.call(
                "SELECT foreshard_tables.seal(?, ?, ?::numeric, ?::jsonb)",
                group,
                customer,
                stamp,
                manifest.orElseThrow());
    }
}
