package io.foreshard.executor.run;

import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.controls.OperatorControls.Cancellation;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Decides what holds a migration back: the operators' pauses, holds and cancellations, and the four limits of {@link Limit}. It counts each time that a limit
 * does so. Thread-safe.
 */
public final class MigrationThrottle {

    /** One partition may take this share of the migrations, so that a store that hangs delays only its own. */
    private static final double PARTITION_SHARE = 0.75;

    private static final Duration PAUSED_POLL = Duration.ofMillis(200);

    private final RunSettings settings;
    private final Supplier<OperatorControls> controls;
    private final IntSupplier executors;
    private final Map<PartitionId, CopyPace> copies = new ConcurrentHashMap<>();
    private final Map<Limit, Long> holds = new ConcurrentHashMap<>();
    private final AtomicInteger frozen = new AtomicInteger();
    private volatile boolean stopping;

    /**
     * A time for which a migration has to wait.
     *
     * @param by the limit that causes the wait; empty if an operator causes it
     */
    record Hold(Duration delay, Optional<Limit> by) {}

    /** @param executors returns how many executors are alive, including this one; they share the limit on copies */
    public MigrationThrottle(RunSettings settings, Supplier<OperatorControls> controls, IntSupplier executors) {
        this.settings = settings;
        this.controls = controls;
        this.executors = executors;
    }

    /** Returns how often a limit has held something back. */
    public long holds(Limit limit) {
        return holds.getOrDefault(limit, 0L);
    }

    /** Counts that a request or a migration has to wait for this limit. */
    public void held(Limit by) {
        holds.merge(by, 1L, Long::sum);
    }

    /** Returns whether an operator has paused the migrations of this item, or those between these partitions. */
    public boolean isPaused(ItemId item, PartitionId source, PartitionId target) {
        OperatorControls now = controls.get();
        Optional<Region> from = settings.topology().regionOf(source);
        Optional<Region> to = settings.topology().regionOf(target);
        return (from.isPresent() && to.isPresent()) ? now.isPaused(item, from.get(), to.get()) : now.allPaused();
    }

    boolean isPaused(Migration at) {
        return isPaused(at.record().item(), at.source(), at.target())
                || namesKeyOf(at, controls.get().items().keySet());
    }

    /** Returns whether an operator has stopped migrations into a partition. */
    public boolean isDraining(PartitionId partition) {
        return controls.get().isDraining(partition);
    }

    public boolean isAllPaused() {
        return controls.get().allPaused();
    }

    /** Stops all further freezes, because the executor is about to stop. */
    public void stop() {
        stopping = true;
    }

    /** Returns how many migrations may be in progress at a time. */
    public int migrations() {
        return capped(ControlKeys.MAX_MIGRATIONS, settings.executor().concurrency());
    }

    /** Returns how many of the migrations in progress may go from or into one partition. */
    int migrationsPerPartition() {
        return Math.max(1, (int) (migrations() * PARTITION_SHARE));
    }

    /** Returns whether an operator holds the item, so that it may be copied but not frozen. */
    boolean isHeld(Migration at) {
        return controls.get().isHeld(at.record().item())
                || namesKeyOf(at, controls.get().held().keySet());
    }

    /** Returns whether an operator has paused or holds a single key of the customer. */
    public boolean stopsKeyOf(String customerId) {
        OperatorControls now = controls.get();
        return namesKey(customerId, now.items().keySet())
                || namesKey(customerId, now.held().keySet());
    }

    /** A pause or a hold of one key stops its customer too, which would take the key along. */
    private boolean namesKeyOf(Migration at, Set<ItemId> items) {
        return at.record().isOfCustomer()
                && at.state().compareTo(MigrationState.FROZEN) < 0
                && namesKey(at.record().item().customerId(), items);
    }

    private boolean namesKey(String customerId, Set<ItemId> items) {
        return items.stream()
                .anyMatch(item -> item.customerId().equals(customerId)
                        && !item.itemId().equals(ItemId.WHOLE_CUSTOMER)
                        && !settings.topology().isTableGroup(item));
    }

    /** Returns the migrations that operators have cancelled, by item. */
    Map<ItemId, Cancellation> cancelled() {
        return controls.get().cancelled();
    }

    /** Returns how long a migration has to wait before it asks again, if an operator keeps it from freezing its item or the executor is stopping. */
    Optional<Hold> operatorHold(Migration at) {
        return stopping || isHeld(at) || isPaused(at)
                ? Optional.of(new Hold(PAUSED_POLL, Optional.empty()))
                : Optional.empty();
    }

    /** Lets a migration freeze its item, which then counts as frozen, or returns how long it has to wait before it asks again. */
    Optional<Hold> tryFreeze() {
        int most = capped(ControlKeys.MAX_FROZEN, settings.executor().maximumFrozen());
        if (frozen.getAndUpdate(now -> now < most ? now + 1 : now) < most) {
            return Optional.empty();
        }
        // The delay grows with the number of migrations, so together they poll at most 4,000 times per second.
        return Optional.of(new Hold(Duration.ofMillis(Math.max(5, migrations() / 4)), Optional.of(Limit.MAX_FROZEN)));
    }

    /** Counts an item that is frozen already, whatever the limit. */
    void froze() {
        frozen.incrementAndGet();
    }

    void thawed() {
        frozen.decrementAndGet();
    }

    int frozen() {
        return frozen.get();
    }

    /** Returns how long a copy has to wait, if at all. The copy of a frozen item never waits, but its bytes count. */
    Optional<Hold> copyHold(Effect effect, Migration at) {
        Effect sent = effect instanceof Effect.CutOver both ? both.prepare() : effect;
        if (sent instanceof Effect.WriteKeys keys) {
            Duration byBytes = pace(keys.partition()).reserveBytes(keys.page().bytes(), bytesPerSecond());
            return at.state().compareTo(MigrationState.FROZEN) < 0 ? longer(byBytes, at) : Optional.empty();
        }
        if (!(sent instanceof Effect.Send copy) || copy.command().carried().isEmpty()) {
            return Optional.empty();
        }
        CopyPace pace = pace(copy.partition());
        ItemSnapshot carried = copy.command().carried().get();
        // Rows are counted while they travel.
        long bytes = carried.isOfRows() ? 0 : carried.bytes();
        Duration byBytes = pace.reserveBytes(bytes * sends(at), bytesPerSecond());
        if (copy.command().kind() != StoreCommand.Kind.INSTALL_SHADOW) {
            return Optional.empty();
        }
        return longer(byBytes, at);
    }

    private Optional<Hold> longer(Duration byBytes, Migration at) {
        // A slower store delays new copies only, not the refreshing of those it has.
        Duration byLatency = at.phase() == Phase.COPYING ? pace(at.target()).reserveCopy() : Duration.ZERO;
        boolean slower = byLatency.compareTo(byBytes) > 0;
        Duration delay = slower ? byLatency : byBytes;
        return delay.isZero()
                ? Optional.empty()
                : Optional.of(new Hold(delay, Optional.of(slower ? Limit.STORE_LATENCY : Limit.COPY_BYTES_PER_SECOND)));
    }

    double bytesPerSecond() {
        long limit = controls.get()
                .limit(ControlKeys.COPY_BYTES_PER_SECOND)
                .orElse(settings.executor().copyBytesPerSecond());
        return (double) Math.max(1, limit) / executors.getAsInt();
    }

    /**
     * Adds the limit on bytes to a copy of a customer's rows, which the target fetches itself. Returns empty for other effects.
     *
     * @param held is notified of each wait
     * @param sent is notified of the bytes as they are sent
     */
    Optional<Effect> pacedRows(Effect effect, Consumer<Hold> held, LongConsumer sent) {
        if (!(effect instanceof Effect.Send send
                && send.command() instanceof StoreCommand.InstallShadow install
                && install.snapshot().value().orElse(null) instanceof RowsValue rows)) {
            return Optional.empty();
        }
        RowsValue paced = new RowsValue(rows.source(), rows.size(), bytes -> {
            sent.accept(bytes);
            Duration wait = pace(send.partition()).reserveBytes(bytes, bytesPerSecond());
            if (!wait.isZero()) {
                held.accept(new Hold(wait, Optional.of(Limit.COPY_BYTES_PER_SECOND)));
            }
            return wait;
        });
        ItemSnapshot copy =
                new ItemSnapshot(Optional.of(paced), install.snapshot().version(), OptionalLong.empty());
        return Optional.of(new Effect.Send(
                send.item(),
                send.partition(),
                new StoreCommand.InstallShadow(install.fence(), copy, install.asOfMillis())));
    }

    /** Returns how often a copy's bytes count. A small item pays for its final copy in advance, so that the freeze need not wait for the limit. */
    private int sends(Migration at) {
        long bytes = at.copy().snapshot().map(ItemSnapshot::bytes).orElse(0L);
        boolean cutsOver =
                bytes < settings.limits().comparedFromBytes() && at.record().verdict() == Verdict.CONFIDENT;
        return switch (at.phase()) {
            case COPYING -> cutsOver ? 2 : 1;
            case PREPARING, CUTTING_OVER -> cutsOver ? 0 : 1;
            default -> 1;
        };
    }

    /** Learns how long a store took for a call that carried no value and did not fail. */
    void answered(PartitionId partition, long tookNanos) {
        pace(partition).answered(tookNanos);
    }

    /** Returns how many new copies per second may go into a partition whose store has become slower, or infinity if none is held back. */
    public double copiesPerSecond(PartitionId partition) {
        return pace(partition).copiesPerSecond();
    }

    private CopyPace pace(PartitionId partition) {
        return copies.computeIfAbsent(
                partition, id -> new CopyPace(id, settings.executor().toleratedLatency(), Ticker.SYSTEM));
    }

    private int capped(String name, int configured) {
        return Math.toIntExact(
                Math.min(Integer.MAX_VALUE, controls.get().limit(name).orElse(configured)));
    }
}
