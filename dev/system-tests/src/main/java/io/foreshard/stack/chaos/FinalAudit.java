package io.foreshard.stack.chaos;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.stack.DirectStores;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Once the faults are over and no planner runs: waits until every migration has ended, then asks stores, map and sidecars. For one thread. */
final class FinalAudit {

    /** Longer than any backoff, and than any deadline but that of a shadow for a predicted arrival. */
    static final Duration CONVERGENCE = Duration.ofMinutes(2);

    /** Such a shadow is cancelled if its deadline is further away than this. All others have to end by themselves. */
    private static final Duration LONG_PROBATION = Duration.ofMinutes(1);

    /** Requests that still lie in Kafka become records within it. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private static final Duration ANSWER = Duration.ofSeconds(30);

    /** Once an item has had no answer for that long, the others wait less: they are likely to have the same reason. */
    private static final Duration ANSWER_AFTER_FAILURE = Duration.ofSeconds(2);

    static final int POLL_MILLIS = 200;

    private final Items items;
    private final SidecarConnection connection;
    private final DirectStores stores;
    private final MigrationRecordStore records;
    private final ControlKeys controls;
    private Duration timeout = ANSWER;

    /** @param connection a strict one */
    FinalAudit(DirectStores stores, Items items, SidecarConnection connection) {
        this.items = items;
        this.connection = connection;
        this.stores = stores;
        this.records = new MigrationRecordStore(stores.etcd());
        this.controls = new ControlKeys(stores.etcd(), "final audit");
    }

    FinalState look() throws InterruptedException {
        List<String> left = awaitNoMigrations();
        Map<String, FinalState.Item> found = new HashMap<>();
        for (ItemId item : items.used()) {
            found.put(item.key(), look(item));
        }
        return new FinalState(found, left);
    }

    private List<String> awaitNoMigrations() throws InterruptedException {
        long deadline = System.nanoTime() + CONVERGENCE.toNanos();
        long quietSince = System.nanoTime();
        Instant latestDeadline = Instant.now().plus(LONG_PROBATION);
        List<String> left = left();
        while (System.nanoTime() < deadline && System.nanoTime() - quietSince < QUIET.toNanos()) {
            cancelProbationsBeyond(latestDeadline);
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            left = left();
            quietSince = left.isEmpty() ? quietSince : System.nanoTime();
        }
        return left;
    }

    /**
     * A shadow for a predicted arrival rightly waits until that arrival, which may be an hour away. It is cancelled as by an operator, and then has to end
     * like any other migration.
     */
    private void cancelProbationsBeyond(Instant latestDeadline) {
        try {
            for (StoredRecord stored : records.list().records()) {
                MigrationRecord move = stored.record();
                boolean waitsForArrival = move.verdict() == Verdict.PROBATION
                        && move.state() == MigrationState.SHADOWING
                        && move.predictedArrival().isPresent();
                if (waitsForArrival && move.deadline().isAfter(latestDeadline)) {
                    var _ = controls.cancel(move.item(), move.migrationId(), "the run is over");
                }
            }
        } catch (ControlPlaneException away) {
            // The next poll tries again, and a probation that remains is reported.
        }
    }

    private List<String> left() {
        try {
            return Stream.concat(records.listAll().stream(), new CustomerMoveRecords(stores.etcd()).list().stream())
                    .map(String::valueOf)
                    .toList();
        } catch (ControlPlaneException away) {
            return List.of("the records cannot be read: " + away.getMessage());
        }
    }

    /** It must still take a write; then what it holds is final. */
    private FinalState.Item look(ItemId item) throws InterruptedException {
        boolean writable = retry(() -> Items.isCounter(item.key())
                        ? connection.increment(item)
                        : connection.append(item, items.nextToken()))
                .isPresent();
        Optional<String> value = retry(() -> connection.readWhole(item));
        return FinalState.Item.of(item, value, writable, stores);
    }

    private <T> Optional<T> retry(Supplier<Optional<T>> attempt) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<T> answer = attempt.get();
        while (answer.isEmpty() && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            answer = attempt.get();
        }
        timeout = answer.isEmpty() ? ANSWER_AFTER_FAILURE : timeout;
        return answer;
    }
}
