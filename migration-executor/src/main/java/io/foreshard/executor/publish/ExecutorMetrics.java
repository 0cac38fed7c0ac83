package io.foreshard.executor.publish;

import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Transition;
import io.foreshard.core.migration.Verdict;
import io.foreshard.executor.residency.RetirementRounds;
import io.foreshard.executor.run.Limit;
import io.foreshard.executor.run.MigrationRunner;
import io.foreshard.executor.run.MigrationTakeover;
import io.foreshard.executor.run.MigrationThrottle;
import io.foreshard.executor.run.OldCopySweeper;
import io.foreshard.executor.run.Stores;
import io.foreshard.partitions.ClockWatch;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Counts and times of one executor. Thread-safe; no customer or item in a label. */
public final class ExecutorMetrics {

    private static final String PREFIX = "foreshard.executor.";
    private static final Set<Cause> CAUSES_OF_ABORTS = EnumSet.of(
            Cause.DEADLINE,
            Cause.ABORT_REQUESTED,
            Cause.NOTHING_TO_MOVE,
            Cause.SOURCE_NOT_OWNER,
            Cause.STORE_REFUSED,
            Cause.STORE_FAILED,
            Cause.VERIFICATION_FAILED,
            Cause.PAUSE_TOO_LONG,
            Cause.MAP_CHANGED,
            Cause.TAKEN_OVER);
    private static final Duration[] PAUSES = {
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(20),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofSeconds(2),
        Duration.ofSeconds(10)
    };

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Timer pauses = Timer.builder(PREFIX + "pause")
            .description("How long writes of an item were frozen")
            .serviceLevelObjectives(PAUSES)
            .register(registry);

    private final MultiGauge violations = MultiGauge.builder(PREFIX + "policy.violations")
            .description("Items and copies that are where a placement policy forbids them")
            .register(registry);

    private final Counter copiedBytes = counter("copied.bytes", "Bytes copied by migrations that were committed");
    private final Counter shadowsConfirmed =
            counter("shadows.confirmed", "Shadows on probation that have led to a move");
    private final Map<String, Counter> transitions = new ConcurrentHashMap<>();

    public ExecutorMetrics() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        // Prometheus sees no increase in a counter's first sample, so an alert would miss the first aborts of a cause.
        CAUSES_OF_ABORTS.forEach(cause -> transitions(MigrationState.ABORTED.name(), cause));
        Stream.of(Cause.DEADLINE, Cause.NOTHING_TO_MOVE, Cause.ABORT_REQUESTED).forEach(this::shadowsDropped);
    }

    public void watch(SessionLease lease) {
        Gauge.builder("foreshard.etcd.up", () -> lease.isHeld() ? 1 : 0)
                .description("1 while this process holds its lease in etcd")
                .register(registry);
    }

    public void watch(EtcdSizeWatch size) {
        Gauge.builder("foreshard.etcd.database.bytes", size::bytes)
                .description("The size of the largest database among the members of etcd, which its quota limits")
                .register(registry);
    }

    public void watch(RetirementRounds retirements) {
        FunctionCounter.builder(PREFIX + "retired.keys", retirements, RetirementRounds::retiredKeys)
                .description("Keys that had ended after a move, and whose entries and records were removed")
                .register(registry);
        FunctionCounter.builder(PREFIX + "retired.customers", retirements, RetirementRounds::retiredCustomers)
                .description("Customers without keys whose entries and records were removed")
                .register(registry);
        gauge(
                "retirement.overdue.seconds",
                "For how long the search for keys to retire has been due without getting through",
                () -> retirements.overdue().toSeconds());
    }

    /** Shows what a runner has in work. The elected executor adds the parked migrations, so that the sum over all executors counts each migration once. */
    public void watch(MigrationRunner runner, OldCopySweeper sweeper) {
        gauge(
                "parked",
                "Migrations in cooldown that no executor holds; only the elected executor reports them",
                sweeper::parked);
        gauge(
                "migrations",
                "Migrations in the hands of this executor",
                () -> runner.list().size() + sweeper.parked());
        gauge(
                "cooling",
                "Migrations that are over and keep the old copy for the cooldown",
                () -> runner.cooling() + sweeper.parked());
        gauge(
                "resting",
                "Migrations that wait for demand, for the end of their cooldown, or to repeat a blocked deletion",
                () -> runner.resting() + sweeper.parked());
        gauge(
                "blocked.cleanups",
                "Migrations that cannot delete a copy, or thaw their item after an abort",
                () -> runner.obstacles().size());
        gauge("frozen", "Items whose writes wait for the end of a migration", runner::frozen);
        gauge("free", "Migrations that could be started now", runner::free);
        gauge(
                "longest.in.state.seconds",
                "How long the slowest migration has been in its state",
                () -> runner.longestInState().toMillis() / 1e3);
    }

    /** Shows how many pauses, holds and drains operators have set, and the age of the oldest pause. */
    public void watch(Supplier<OperatorControls> controls, InstantSource clock) {
        Map<String, ToIntFunction<OperatorControls>> counts = Map.of(
                "pause",
                now -> now.pauses().size(),
                "hold",
                now -> now.held().size(),
                "drain",
                now -> now.draining().size());
        String text = "Pauses, holds and drains that operators have set";
        counts.forEach((kind, count) -> gauge("controls", text, () -> count.applyAsInt(controls.get()), "kind", kind));

        gauge(
                "pause.age.seconds",
                "How long the oldest pause of an operator has lasted; 0 without one",
                () -> controls.get().ageOfOldestPause(clock.instant()).toSeconds());
    }

    /** Shows what holds migrations back: how often each limit did, and the copies per second that go into each partition, +Inf if none are held back. */
    public void watch(MigrationThrottle throttle, Collection<PartitionId> partitions) {
        for (Limit limit : Limit.values()) {
            FunctionCounter.builder(PREFIX + "held", throttle, all -> all.holds(limit))
                    .description("How often a limit has held a migration back")
                    .tag("limit", limit.label())
                    .register(registry);
        }
        String text = "New copies per second into a partition; +Inf if none are held back";
        for (PartitionId partition : partitions) {
            gauge("copies.allowed", text, () -> throttle.copiesPerSecond(partition), "partition", partition.name());
        }
    }

    /** Shows how many items and copies are where a policy forbids them: by policy, and nothing if another executor looks after them. */
    public void violations(Map<String, Long> byPolicy) {
        violations.register(
                byPolicy.entrySet().stream()
                        .map(one -> MultiGauge.Row.of(Tags.of("policy", one.getKey()), one.getValue()))
                        .toList(),
                true);
    }

    /** Shows how many migrations are left alone because this release cannot read their records. */
    public void watch(MigrationTakeover takeover) {
        gauge(
                "unreadable.records",
                "Migrations whose records a newer release has written",
                takeover::unreadableRecords);
    }

    /** Shows by how much this process's clock is ahead of those of the partitions. */
    public void watch(ClockWatch clocks, Collection<PartitionId> partitions) {
        for (PartitionId partition : partitions) {
            Gauge.builder("foreshard.clock.skew.seconds", () -> clocks.skewSeconds(partition))
                    .tag("partition", partition.name())
                    .register(registry);
        }
    }

    /** Shows which partitions have answered their last probe. A sidecar only notices an outage when a client needs that partition. */
    public void watch(Stores stores) {
        for (PartitionId partition : stores.byPartition().keySet()) {
            gauge(
                    "partition.up",
                    "1 if a partition has answered its last probe",
                    () -> stores.status(partition).reachable() ? 1 : 0,
                    "partition",
                    partition.name());
        }
    }

    /** Shows which stores have gone back and are not reconciled yet. */
    public void watch(StoreRollbackWatch rollbacks) {
        String text = "1 if a partition has gone back to an earlier state and is not reconciled yet";
        for (PartitionId partition : rollbacks.partitions()) {
            gauge("partition.gone.back", text, () -> rollbacks.gauge(partition), "partition", partition.name());
        }
    }

    /** Shows what waits for Kafka. */
    public void watch(Outbox outbox) {
        gauge("outbox.depth", "Records that wait for Kafka", outbox::depth);
        FunctionCounter.builder(PREFIX + "outbox.failed", outbox, Outbox::failed)
                .description("Records that Kafka did not take")
                .register(registry);
    }

    void transition(Migration migration, Transition transition) {
        transitions(transition.to().map(Enum::name).orElse("LET_GO"), transition.cause())
                .increment();
        if (transition.to().filter(MigrationState.COMMITTED::equals).isPresent()) {
            transition.pause().ifPresent(pauses::record);
            copiedBytes.increment((double) migration.copy().bytes());
        }
        if (migration.record().verdict() == Verdict.PROBATION && transition.cause() != Cause.TAKEN_OVER) {
            transition.to().ifPresent(to -> countShadow(migration, to, transition.cause()));
        }
    }

    private void countShadow(Migration migration, MigrationState state, Cause cause) {
        if (state == MigrationState.COOLDOWN) {
            shadowsConfirmed.increment();
        } else if (state == MigrationState.ABORTED && migration.abort().dropsShadow()) {
            shadowsDropped(cause).increment();
        }
    }

    private Counter shadowsDropped(Cause cause) {
        return counter("shadows.dropped", "Aborts of shadows on probation that were not needed", "cause", cause.name());
    }

    private Counter transitions(String to, Cause cause) {
        return transitions.computeIfAbsent(
                to + "/" + cause,
                key -> counter("transitions", "State changes of migrations", "to", to, "cause", cause.name()));
    }

    void refused(String cause) {
        counter("refusals", "Requests that were refused", "cause", cause).increment();
    }

    /** A record that could not be read. */
    public void deadLetter(String reason) {
        counter("dead.letters", "Requests that could not be read", "reason", reason)
                .increment();
    }

    /** In the text format of Prometheus. */
    public String scrape() {
        return registry.scrape();
    }

    private void gauge(String name, String text, Supplier<Number> value, String... tags) {
        Gauge.builder(PREFIX + name, value).description(text).tags(tags).register(registry);
    }

    private Counter counter(String name, String text, String... tags) {
        return Counter.builder(PREFIX + name).description(text).tags(tags).register(registry);
    }
}
