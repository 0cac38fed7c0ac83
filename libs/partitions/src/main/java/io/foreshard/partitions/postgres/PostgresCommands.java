package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.calls.BatchQueue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What executors ask of the store. Small calls share a transaction, so that the server flushes its log once for all of them. Each command
 * keeps the lock of its item until the commit: they go in the order of their locks, so that two transactions never wait for each other. Thread-safe.
 */
final class PostgresCommands implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PostgresCommands.class);
    private static final int MAX_BATCH = 64;
    private static final Answer NOTHING = new Answer(Optional.empty(), Optional.empty(), Optional.empty(), false);

    private final PartitionOptions options;
    private final PostgresPool pool;
    private final PostgresReads reads;
    private final BatchQueue<StoreCall, Answer> shared;
    private final BatchQueue<StoreCall, Answer> single;
    private volatile boolean hasElements;

    /**
     * @param outcome nothing if there was no command, or if the store goes by another rule
     * @param held nothing if it was not asked for, or is too large to come along
     * @param holding is present whenever what is held was asked for, however large it is
     * @param isBusy whether the item is being written to: a freeze that waits for that would hold up the others
     */
    private record Answer(
            Optional<CommandOutcome> outcome, Optional<Held> held, Optional<Holding> holding, boolean isBusy) {}

    PostgresCommands(PartitionOptions options, PostgresPool pool, PostgresReads reads) {
        this.options = options;
        this.pool = pool;
        this.reads = reads;
        int connections = options.maximumConnections() / 2;
        this.shared = new BatchQueue<>(
                options.id().name(),
                MAX_BATCH,
                connections,
                calls -> send(calls, BatchQueue.MAX_SHARED_BYTES),
                options::overloaded);
        this.single = new BatchQueue<>(
                options.id().name(), 1, connections, calls -> send(calls, Long.MAX_VALUE), options::overloaded);
    }

    /** Empty if the store goes by another rule. */
    CompletableFuture<Optional<CommandOutcome>> execute(DefaultRule rule, ItemId item, StoreCommand command) {
        return answer(StoreCall.of(rule, item, command)).thenApply(answer -> {
            Optional<ItemSnapshot> copy = answer.held().flatMap(Held::snapshot);
            return answer.outcome()
                    .map(outcome -> outcome.done()
                            ? new CommandOutcome(true, outcome.record(), outcome.version(), copy)
                            : outcome);
        });
    }

    CompletableFuture<Held> inspect(DefaultRule rule, ItemId item) {
        return answer(new StoreCall(rule, item, Optional.empty()))
                .thenApply(answer -> answer.held().orElseThrow());
    }

    /** A shared batch leaves large values out, so its answer is enough. */
    CompletableFuture<Holding> holding(DefaultRule rule, ItemId item) {
        StoreCall call = new StoreCall(rule, item, Optional.empty());
        return shared(call).thenApply(answer -> answer.holding().orElseThrow());
    }

    private CompletableFuture<Answer> shared(StoreCall call) {
        return shared.call(call, call.isUrgent()).exceptionallyCompose(failure -> afterFailure(call, failure));
    }

    /** In a transaction of its own if it holds the others up, or might, or if one of them failed. */
    private CompletableFuture<Answer> answer(StoreCall call) {
        if (call.goesAlone()) {
            return single.call(call, call.isUrgent());
        }
        return shared(call)
                .thenCompose(answer -> isComplete(call, answer)
                        ? CompletableFuture.completedFuture(answer)
                        : single.call(call, call.isUrgent()));
    }

    private static boolean isComplete(StoreCall call, Answer answer) {
        return !answer.isBusy() && (answer.held().isPresent() || !call.wantsHeld() || isKnown(call, answer));
    }

    /** Whether a final copy that is too large to come along is at the target anyway. */
    private static boolean isKnown(StoreCall call, Answer answer) {
        return call.command().orElse(null) instanceof StoreCommand.Freeze freeze
                && answer.outcome()
                        .filter(outcome -> outcome.version() == freeze.knownVersion())
                        .isPresent();
    }

    private CompletableFuture<Answer> afterFailure(StoreCall call, Throwable failure) {
        if (failure instanceof StoreException known && known.code() != Code.BROKEN) {
            return CompletableFuture.failedFuture(failure);
        }
        LOG.warn("a batch of calls failed, each is repeated in a transaction of its own: {}", failure.getMessage());
        return single.call(call, call.isUrgent());
    }

    @Override
    public void close() {
        shared.close();
        single.close();
    }

    /** @param most how large a value may be that comes along */
    private List<Answer> send(List<StoreCall> calls, long most) {
        PostgresPool.Work<List<Answer>> work = connection -> perform(connection, calls, most);
        // A command that is done writes its item's record, also when it is repeated.
        return calls.stream().anyMatch(call -> call.command().isPresent()) ? pool.writeDirectly(work) : pool.read(work);
    }

    private List<Answer> perform(Connection connection, List<StoreCall> calls, long most) throws SQLException {
        List<StoreCall> commands = calls.stream()
                .filter(call -> call.command().isPresent())
                .sorted(Comparator.comparingLong(StoreCall::itemLock))
                .toList();
        List<StoreCall> looks = calls.stream().filter(StoreCall::wantsHeld).toList();
        IdentityHashMap<StoreCall, Answer> answers = new IdentityHashMap<>();
        try (PreparedStatement statement = connection.prepareStatement(sql(connection, commands, looks))) {
            Parameters set = new Parameters(statement);
            if (!commands.isEmpty()) {
                StoreCall.setCommands(set, commands, options.id().name());
            }
            if (!looks.isEmpty()) {
                set.items(looks, StoreCall::item);
                set.add(most);
            }
            long sentNanos = System.nanoTime();
            statement.execute();
            long receivedNanos = System.nanoTime();
            if (!commands.isEmpty()) {
                ResultSet row = statement.getResultSet();
                for (StoreCall call : commands) {
                    row.next();
                    answers.put(call, outcome(row));
                }
                var _ = statement.getMoreResults(Statement.CLOSE_CURRENT_RESULT);
            }
            ResultSet row = statement.getResultSet();
            for (StoreCall call : looks) {
                row.next();
                reads.clock().answered(row.getLong("now"), sentNanos, receivedNanos);
                Answer before = answers.getOrDefault(call, NOTHING);
                OwnerRecord own = PostgresRows.owner(row);
                Holding holding = new Holding(own, reads.effective(row, call.item(), own), row.getLong("version"));
                answers.put(
                        call, new Answer(before.outcome(), held(row, holding), Optional.of(holding), before.isBusy()));
            }
        }
        return calls.stream().map(call -> answers.getOrDefault(call, NOTHING)).toList();
    }

    private String sql(Connection connection, List<StoreCall> commands, List<StoreCall> looks) throws SQLException {
        if (commands.isEmpty()) {
            hasElements = hasElements
                    || Statements.one(
                            connection,
                            "SELECT to_regclass('foreshard.element') IS NOT NULL",
                            row -> row.getBoolean(1));
            return hasElements ? PostgresStatements.INSPECT : PostgresStatements.INSPECT_BEFORE_STEP_4;
        }
        return looks.isEmpty() ? PostgresStatements.EXECUTE : PostgresStatements.EXECUTE_AND_INSPECT;
    }

    private static Answer outcome(ResultSet row) throws SQLException {
        String name = row.getString("outcome");
        if (name.equals("BUSY") || name.equals("RULE")) {
            return new Answer(Optional.empty(), Optional.empty(), Optional.empty(), name.equals("BUSY"));
        }
        var outcome = new CommandOutcome(name.equals("DONE"), PostgresRows.owner(row), row.getLong("version"));
        return new Answer(Optional.of(outcome), Optional.empty(), Optional.empty(), false);
    }

    private static Optional<Held> held(ResultSet row, Holding holding) throws SQLException {
        if ("LARGE".equals(row.getString("kind"))) {
            return Optional.empty();
        }
        return Optional.of(new Held(
                holding.own(),
                holding.effective(),
                PostgresRows.snapshot(row),
                row.getLong("shadow_reads"),
                row.getLong("tied_until") > row.getLong("now")));
    }
}
