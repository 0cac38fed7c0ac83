package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.relocation.HomeChoice;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.workflows.homes.CustomerAssignments.Destination;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands a customer over to the partition that all its items have moved to, one by one, so that its later items are created there too. It looks after the release
 * of each item, and again at the end of the cooldown, which makes up for an executor that has died in between. A handover alone takes more calls to etcd
 * than a move, so the customers that are due together share them. Thread-safe; nothing blocks the caller.
 */
public final class ItemFollower {

    private static final Logger LOG = LoggerFactory.getLogger(ItemFollower.class);

    /** The items of a customer tend to move together, and one look then serves them all. */
    private static final Duration DELAY = Duration.ofSeconds(2);

    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /** The map names the new homes only when a whole batch is done, so batches shrink if their stores are far away. */
    private static final Duration MAX_BATCH_TIME = Duration.ofMillis(500);

    private static final int MAX_WAITING = 100_000;
    private static final int THREADS = 4;

    private final CustomerHomes homes;
    private final KeyRules keyRules;
    private final BooleanSupplier ready;
    private final Ticker ticker;

    /** By customer, in the order in which they are due. */
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();

    private final LimitedLog overflows = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private int batchSize = 1;

    private record Waiting(MigrationRecord moved, long dueNanos) {}

    /** @param ready whether the policies are known */
    public ItemFollower(CustomerHomes homes, KeyRules keyRules, BooleanSupplier ready, Ticker ticker) {
        this.keyRules = keyRules;
        this.homes = homes;
        this.ready = ready;
        this.ticker = ticker;
    }

    /** Returns the tasks, which take turns so that a distant store does not delay the next batch. */
    public List<Task> tasks() {
        return IntStream.range(0, THREADS).mapToObj(this::task).toList();
    }

    private Task task(int index) {
        return Task.every("item-follower-" + (index + 1), LOOK_EVERY, this::lookAtDue)
                .after(LOOK_EVERY.multipliedBy(index).dividedBy(THREADS))
                .when(ready)
                .backingOff(Backoff.constant(LOOK_EVERY))
                .failureMeans("customers do not follow their items at present");
    }

    /** The migration has moved its item. */
    public synchronized void onMoved(MigrationRecord moved) {
        if (waiting.size() >= MAX_WAITING) {
            overflows.warn("{} customers wait to follow their items; others follow after their cooldown", MAX_WAITING);
        } else {
            waiting.merge(
                    moved.item().customerId(),
                    new Waiting(moved, ticker.nanos() + DELAY.toNanos()),
                    (earlier, later) -> new Waiting(moved, earlier.dueNanos()));
        }
    }

    private void lookAtDue() {
        DeferredFailure failure = new DeferredFailure();
        for (Map<String, MigrationRecord> batch = takeDue(); !batch.isEmpty(); batch = takeDue()) {
            long begin = ticker.nanos();
            look(batch, failure);
            adapt(batch.size(), ticker.nanos() - begin);
            CurrentTask.reportProgress();
        }
        failure.throwIfAny();
    }

    private synchronized Map<String, MigrationRecord> takeDue() {
        Map<String, MigrationRecord> due = new HashMap<>();
        long now = ticker.nanos();
        for (Map.Entry<String, Waiting> one : waiting.entrySet()) {
            if (due.size() == batchSize
                    || one.getValue().dueNanos() - now > 0
                    || Thread.currentThread().isInterrupted()) {
                break;
            }
            due.put(one.getKey(), one.getValue().moved());
        }
        due.keySet().forEach(waiting::remove);
        return due;
    }

    /** Chooses as many customers as would have fitted into the time, and at most twice as many as before. */
    private synchronized void adapt(int customers, long tookNanos) {
        long fitting = customers * MAX_BATCH_TIME.toNanos() / Math.max(1, tookNanos);
        batchSize = (int) Math.max(1, Math.min(fitting, Math.min(2L * batchSize, ShardMap.MAX_CUSTOMERS)));
    }

    private void look(Map<String, MigrationRecord> batch, DeferredFailure failure) {
        try {
            if (!ready.getAsBoolean()) {
                return;
            }
            Map<String, Destination> following = new HashMap<>();
            for (ShardMap.Customer customer : homes.map().customers(List.copyOf(batch.keySet()))) {
                MigrationRecord moved = Objects.requireNonNull(batch.get(customer.id()));
                if (shouldFollow(customer, moved, failure)) {
                    following.put(customer.id(), new Destination(moved.target(), moved.migrationId()));
                }
            }
            homes.handOverAll(following);
        } catch (StoreException | ControlPlaneException e) {
            failure.add(e);
        }
    }

    /** Deleted and expired items do not count: nothing would ever move them. */
    private boolean shouldFollow(ShardMap.Customer customer, MigrationRecord moved, DeferredFailure failure) {
        PartitionId target = moved.target();
        PartitionId present = customer.home().partition();
        if (customer.isBeingMoved()
                || !HomeChoice.mayFollow(moved.item(), target, present, customer.values(), startsAtHash(moved.item()))
                || homes.obstacle(customer.id(), present, target).isPresent()
                || new MigrationRecordStore(homes.etcd())
                        .get(new ItemId(customer.id(), ItemId.WHOLE_CUSTOMER))
                        .isPresent()) {
            return false;
        }
        try {
            return HomeChoice.otherHomes(target, present, customer.values()).stream()
                    .noneMatch(partition -> homes.items().ownsAnyValue(partition, customer.id()));
        } catch (StoreException e) {
            failure.add(e);
            return false;
        }
    }

    private boolean startsAtHash(ItemId item) {
        ClientKey key = ClientKey.of(item);
        return !keyRules.map(key.database(), key.name().array()).local();
    }
}
