package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Clients that write and read in all regions of a stack while their items migrate, and the check of all that they saw. Nothing is
 * promised of clients and migrations while it is closed early. For one thread.
 */
public final class CheckedLoad implements AutoCloseable {

    /** What clients wait for an item that is frozen. */
    private static final long PROBE_MICROS = 1_000_000;

    private static final int PROBE_MILLIS = 100;

    private final LocalStack stack;
    private final Path historyFile;
    private final ProgressLog progress;
    private final List<Integer> ports;
    private final Items items = new Items();
    private final History history;
    private final MigrationOutcomes outcomes;
    private final ChaosClients clients;
    private final MigrationPressure migrations;

    /**
     * @param historyFile gets every operation
     * @param others items that migrate as well
     */
    public CheckedLoad(LocalStack stack, Path historyFile, long seed, ProgressLog progress, List<ItemId> others)
            throws IOException {
        this.stack = stack;
        this.historyFile = historyFile;
        this.progress = progress;
        List<Region> regions = stack.configuration().regions();
        this.ports = regions.stream().map(stack::sidecarPort).toList();
        this.history = new History(historyFile);
        this.outcomes = new MigrationOutcomes(stack.configuration());
        this.clients = new ChaosClients(items, ports, history);
        this.migrations = new MigrationPressure(
                stack.configuration(),
                () -> Stream.concat(items.current().stream(), others.stream()).toList(),
                seed);
    }

    /** @param number of connections; half of them read strictly */
    public void start(int number, long seed) {
        clients.start(number, seed);
        migrations.start();
    }

    /** A sidecar that says it is ready must serve items of every partition. */
    public List<Violation> probe(String component) throws InterruptedException {
        List<Violation> violations = new ArrayList<>();
        int port = stack.component(component).describe().port();
        try (SidecarConnection connection = new SidecarConnection("probe", port, true, history)) {
            for (ItemId item : items.probes()) {
                long deadline = history.micros() + PROBE_MICROS;
                boolean answered = connection.increment(item).isPresent();
                while (!answered && history.micros() < deadline) {
                    TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
                    answered = connection.increment(item).isPresent();
                }
                if (!answered) {
                    violations.add(new Violation(
                            Violation.Kind.STUCK, item.key(), component + " says it is ready and refuses a write"));
                }
            }
        }
        return violations;
    }

    /** What has happened so far, in words. */
    public String summary() {
        return history.acknowledgedWrites() + " writes and " + history.answeredReads() + " reads answered, "
                + outcomes.counts();
    }

    /**
     * Ends clients and migrations, waits until everything has come to rest, and checks what was seen and what is left.
     *
     * @param stalenessBound of bounded reads
     */
    public LoadResult end(Duration stalenessBound) throws IOException, InterruptedException {
        migrations.stop();
        clients.stop();
        progress.log("waiting for all migrations to end, then reading every item back");
        FinalState state;
        try (SidecarConnection connection = new SidecarConnection("audit", ports.get(0), true, history);
                DirectStores stores = DirectStores.open(stack.configuration())) {
            state = new FinalAudit(stores, items, connection).look();
        }
        history.close();
        progress.log("checking the history");
        List<Operation> operations = History.read(historyFile);
        return new LoadResult(operations, outcomes.counts(), HistoryCheck.of(operations, state, stalenessBound));
    }

    Items items() {
        return items;
    }

    @Override
    public void close() {
        migrations.close();
        clients.close();
        outcomes.close();
        history.close();
    }
}
