package io.foreshard.executor.run;

import com.google.common.collect.Lists;
import io.foreshard.controlplane.members.Election;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Resumes parked migrations, which then delete their old copies. While this executor is elected, it does so for all whose cooldown is over. The election only
 * avoids futile work: a record is resumed by compare-and-swap, and the deletion is fenced. Each partition has its own queue, so a store that is down holds up no
 * other. Thread-safe; calls block.
 */
public final class OldCopySweeper {

    /** This many deletions of items are under way in a partition at a time, since more would delay the copies of new moves. */
    private static final int MAX_DELETIONS = 256;

    /** The deletion of a customer's rows counts as this many of items, because it cannot share a transaction. */
    private static final int WEIGHT_OF_ROWS = 8;

    /** Blocked and paused deletions stay in this executor's memory. Beyond this number in a partition, further old copies wait in etcd. */
    private static final int MAX_BLOCKED = 5_000;

    private static final Duration BUSY_PAUSE = Duration.ofMillis(50);
    private static final Duration COUNT_EVERY = Duration.ofSeconds(5);

    private final ControlPlane plane;
    private final MigrationRunner runner;
    private final Election election;
    private final Partitions partitions;
    private final Ticker ticker;
    private final Map<PartitionId, List<RunningMigration>> deletions = new HashMap<>();
    private volatile long parked;
    private long countedAtChange;
    private long countDueNanos;

    /** @param evacuating whether a partition is being emptied, so that its old copies have no cooldown */
    public record Partitions(Topology topology, Stores stores, Predicate<PartitionId> evacuating) {}

    public OldCopySweeper(
            ControlPlane plane, MigrationRunner runner, Election election, Partitions partitions, Ticker ticker) {
        this.plane = plane;
        this.runner = runner;
        this.election = election;
        this.partitions = partitions;
        this.ticker = ticker;
        this.countDueNanos = ticker.nanos();
    }

    /** Returns how many migrations were parked a few seconds ago, or 0 unless this executor is elected. */
    public long parked() {
        return parked;
    }

    /** Returns the task that resumes all migrations that are due. */
    public Task task() {
        return Task.every("old-copy-sweeper", Duration.ofSeconds(1), this::runRound)
                .whileLeading(election)
                .otherwise(this::forgetCount)
                .failureMeans("old copies are not deleted at present");
    }

    private void runRound() throws InterruptedException {
        while (election.term().isPresent() && sweep()) {
            CurrentTask.reportProgress();
            TimeUnit.NANOSECONDS.sleep(BUSY_PAUSE.toNanos());
        }
    }

    private void forgetCount() {
        parked = 0;
        countedAtChange = 0;
    }

    /** Returns whether more is due, and can be resumed soon. */
    private boolean sweep() {
        boolean more = false;
        if (!runner.isAllPaused()) {
            for (PartitionId source : partitions.stores().byPartition().keySet()) {
                more |= sweep(source);
            }
        }
        count();
        return more;
    }

    private boolean sweep(PartitionId source) {
        int room = room(source);
        if (room < ParkedRecords.MAX_BATCH) {
            return partitions.stores().status(source).reachable() && !isFull(source);
        }
        ParkedRecords.Page due = partitions.evacuating().test(source)
                ? plane.parked().latest(source, room)
                : plane.parked().upTo(source, runner.cooledIfSince(), room);
        int resumed = resume(source, due.records());
        return resumed > 0 && due.count() > resumed;
    }

    /**
     * Ends the cooldowns of these items in a partition early, as far as they are parked. It waits while the partition is busy with deletions.
     *
     * @return how many it has ended
     */
    public int endEarly(PartitionId source, List<ItemId> items) throws InterruptedException {
        int ended = 0;
        for (List<ItemId> batch : Lists.partition(items, MAX_DELETIONS / WEIGHT_OF_ROWS)) {
            List<ParkedRecord> found = plane.parked().get(batch).stream()
                    .filter(one ->
                            one.stored().record().sourceHome().partition().equals(source))
                    .toList();
            while (room(source) < found.stream().mapToInt(this::weight).sum()) {
                if (isFull(source) || !partitions.stores().status(source).reachable()) {
                    return ended;
                }
                TimeUnit.NANOSECONDS.sleep(BUSY_PAUSE.toNanos());
            }
            ended += resume(source, found);
            CurrentTask.reportProgress();
        }
        return ended;
    }

    /** Ends the cooldown of one item if it is parked, and its partition is not busy with deletions. */
    public void endSoon(ItemId item) {
        plane.parked()
                .get(List.of(item))
                .forEach(parked -> resume(parked.stored().record().sourceHome().partition(), List.of(parked)));
    }

    /** Resumes as many as there is room for, and returns their number. */
    private synchronized int resume(PartitionId source, List<ParkedRecord> due) {
        int room = room(source);
        List<ParkedRecord> taken = new ArrayList<>();
        for (ParkedRecord one : due) {
            room -= weight(one);
            if (room >= 0) {
                taken.add(one);
            }
        }
        int resumed = 0;
        for (List<ParkedRecord> batch : Lists.partition(taken, ParkedRecords.MAX_BATCH)) {
            for (RunningMigration migration : runner.resume(batch).join()) {
                deletionsIn(source).add(migration);
                resumed++;
            }
        }
        return resumed;
    }

    /** A deletion that is refused or paused leaves its place to others. One that gets no answer from a store that is down does not, as the next would fare no better. */
    private synchronized int room(PartitionId source) {
        boolean reachable = partitions.stores().status(source).reachable();
        int busy = deletionsIn(source).stream()
                .filter(one -> !reachable || (one.obstacle().isEmpty() && !one.isDeletionPaused()))
                .flatMap(one -> one.migration().stream())
                .mapToInt(at -> weight(at.record().item()))
                .sum();
        return isFull(source) ? 0 : MAX_DELETIONS - busy;
    }

    private synchronized boolean isFull(PartitionId source) {
        return deletionsIn(source).size() >= MAX_BLOCKED;
    }

    private List<RunningMigration> deletionsIn(PartitionId source) {
        List<RunningMigration> underWay = deletions.computeIfAbsent(source, id -> new ArrayList<>());
        underWay.removeIf(RunningMigration::hasEnded);
        return underWay;
    }

    private int weight(ParkedRecord parked) {
        return weight(parked.stored().record().item());
    }

    private int weight(ItemId item) {
        return partitions.topology().isTableGroup(item) ? WEIGHT_OF_ROWS : 1;
    }

    /** Counting costs etcd more the more there are, so an idle deployment does not count. */
    private void count() {
        if (ticker.nanos() - countDueNanos < 0) {
            return;
        }
        long change = plane.parked().lastChange();
        if (change != countedAtChange) {
            parked = plane.parked().count();
            countedAtChange = change;
        }
        countDueNanos = ticker.nanos() + COUNT_EVERY.toNanos();
    }
}
