package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Step;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.simulation.RequestQueue.Request;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One executor process: takes requests, locks items under its lease, runs the real protocol, and takes over what others
 * left behind. All of it is lost in a crash. Mutable; belongs to one thread.
 */
final class ModelExecutor extends Actor {

    static final String LOCKS = "lock/";
    private static final long POLL_MICROS = 250_000;

    final Map<ItemId, Attempt> running = new LinkedHashMap<>();

    final Map<PartitionId, Map<String, CustomerRecord>> lastSeen = new HashMap<>();
    private final Set<ItemId> claiming = new TreeSet<>();
    private ExecutorLease lease = new ExecutorLease(cluster, node, this::onLeaseLost);

    ModelExecutor(Cluster cluster, Node node) {
        super(cluster, node);
    }

    long leaseId() {
        return lease.id();
    }

    /** The item's record, active or parked. */
    Optional<StoredRecord> anyRecord(ItemId item) {
        return cluster.record(item).or(() -> cluster.parked(item));
    }

    boolean hasLease() {
        return lease.isHeld();
    }

    void start() {
        node.start();
        world.log(() -> node + " starts");
        lease = new ExecutorLease(cluster, node, this::onLeaseLost);
        lease.beat();
        afterBetween(0, POLL_MICROS, this::poll);
        new Recovery(this).start();
        if (world.parks) {
            new Parking(this).start();
        }
    }

    void crash() {
        world.log(() -> node + " crashes with " + running.keySet());
        met(Fault.EXECUTOR_CRASHED);
        cluster.etcd.unwatch(node);
        node.crash();
        // Answers that come after its restart are dropped.
        running.clear();
        claiming.clear();
    }

    void met(Fault fault) {
        running.values().forEach(attempt -> attempt.met(fault));
    }

    private void onLeaseLost() {
        if (!running.isEmpty()) {
            world.log(() -> node + " holds no lease any more and drops " + running.keySet());
        }
        met(Fault.LEASE_LOST);
        running.clear();
    }

    boolean isAlive() {
        if (!lease.isHeld()) {
            onLeaseLost();
        }
        return lease.isHeld();
    }

    private void poll() {
        after(POLL_MICROS, this::poll);
        if (lease.isHeld()) {
            ask(cluster.requests.node, "poll", cluster.requests::poll, found -> found.ifPresent(this::take));
        }
    }

    private void take(Request request) {
        cluster.record(request.item())
                .filter(stored -> stored.record().migrationId().equals(request.id()))
                .ifPresent(stored -> cluster.met(request.item(), Fault.REQUEST_REPEATED));
        if (request.deadline().isBefore(now())) {
            commit(request);
        } else {
            request.reverses().ifPresentOrElse(reversed -> makeRoom(request, reversed), () -> begin(request));
        }
    }

    private void begin(Request request) {
        Attempt own = running.get(request.item());
        if (own == null) {
            lock(request.item(), () -> {
                Step first = cluster.protocol.begin(request.firstRecord(node.name, now()), now());
                run(first, () -> commit(request));
            });
        } else if (own.isOf(request)) {
            commit(request);
        }
    }

    /** The record of a move in its cooldown makes room for its reverse, no matter which executor holds the lock; the request comes again. */
    private void makeRoom(Request request, String reversed) {
        ItemId item = request.item();
        askEtcd("read record", () -> anyRecord(item), found -> {
            Optional<StoredRecord> cooling =
                    found.filter(stored -> stored.record().state() == MigrationState.COOLDOWN
                            && stored.record().migrationId().equals(reversed));
            if (cooling.isEmpty()) {
                begin(request);
                return;
            }
            dropCooling(item, cooling.get().epoch());
            new EtcdRecords(this, item, 0, MigrationState.COOLDOWN, removed -> begin(request)).replace(cooling.get());
        });
    }

    /** Stops caring for a move in its cooldown, whose record is another one by now. */
    void dropCooling(ItemId item, long epoch) {
        Attempt own = running.get(item);
        if (own != null
                && own.migration().phase() == Phase.COOLING
                && own.migration().epoch() == epoch) {
            end(item);
        }
    }

    void run(Step first, Runnable created) {
        Attempt attempt = new Attempt(this, first.next(), created);
        running.put(attempt.item, attempt);
        attempt.proceed(first, true);
    }

    /** Drops the attempt, if there is one, and releases the lock. */
    void end(ItemId item) {
        running.remove(item);
        askEtcd("unlock " + item, () -> cluster.etcd.unlock(LOCKS + item, node.name), done -> {});
    }

    private void commit(Request request) {
        ask(cluster.requests.node, "commit offset", () -> cluster.requests.commit(request), done -> {});
    }

    void lock(ItemId item, Runnable then) {
        if (!lease.isHeld() || !claiming.add(item)) {
            return;
        }
        long id = lease.id();
        askEtcd("lock " + item, () -> cluster.etcd.tryLock(LOCKS + item, node.name, id), locked -> {
                    claiming.remove(item);
                    if (locked && isAlive() && !running.containsKey(item)) {
                        then.run();
                    }
                })
                .onFailure(code -> claiming.remove(item));
    }

    void readRecord(ItemId item, Consumer<Optional<StoredRecord>> then) {
        askEtcd("read record", () -> cluster.record(item), then);
    }

    @Override
    void onNoAnswer(Node to, String what, Code code) {
        world.log(() -> node + ": no answer to '" + what + "': " + code);
    }
}
