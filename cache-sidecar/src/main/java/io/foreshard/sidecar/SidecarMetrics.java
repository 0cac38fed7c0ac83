package io.foreshard.sidecar;

import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.partitions.ClockWatch;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.log.AccessLogProducer;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.server.RequestLog;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Counts commands and accesses, and adds the accesses to the log. Thread-safe; no customer or item in a label. */
final class SidecarMetrics implements RequestLog {

    /** The analyzer counts no access that leaves its key at most this long to live. */
    private static final long SHORT_LIFE_MILLIS = 60_000;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Tier, Counter> reads = counters("reads", "Items read, by what answered");
    private final Map<Tier, Counter> writes = counters("writes", "Items written, by where their home is");
    private final CommandTimes commands = new CommandTimes();
    private final Counter errors = Counter.builder("foreshard.sidecar.errors")
            .description("Commands answered with an error")
            .register(registry);
    private final RefusalLog refusals = new RefusalLog(registry);
    private final AccessLogProducer log;
    private volatile BiConsumer<ItemCopy, Tier> accesses = (copy, tier) -> {};
    private volatile LongSupplier staleReads = () -> 0;
    private final InstantSource clock;

    SidecarMetrics(AccessLogProducer log, InstantSource clock) {
        this.log = log;
        this.clock = clock;
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        registry.getPrometheusRegistry().register(commands);
        Gauge.builder("foreshard.sidecar.access.log.depth", log, AccessLogProducer::depth)
                .description("Access events that wait to be sent to Kafka")
                .register(registry);
        FunctionCounter.builder("foreshard.sidecar.access.log.dropped", log, AccessLogProducer::dropped)
                .description("Access events not sent: above sidecar.accessLogPerSecond, or Kafka did not accept them")
                .register(registry);
        FunctionCounter.builder("foreshard.sidecar.access.log.sent", log, AccessLogProducer::sent)
                .description("Access events sent to Kafka")
                .register(registry);
    }

    PrometheusMeterRegistry registry() {
        return registry;
    }

    /** The label is not called "region", because many installations give that name to a label of the scraped target. */
    void watch(Region region, SessionLease lease) {
        Gauge.builder("foreshard.sidecar.region", () -> 1)
                .description("Always 1; its label names the region that this sidecar serves")
                .tag("sidecar_region", region.name())
                .register(registry);
        Gauge.builder("foreshard.etcd.up", () -> lease.isHeld() ? 1 : 0)
                .description("1 while this process holds its lease in etcd")
                .register(registry);
    }

    void watch(ReadPath path) {
        staleReads = path::staleReads;
        FunctionCounter.builder("foreshard.sidecar.stale.reads", path, ReadPath::staleReads)
                .description("Items that a copy has answered under staleIfError, because their home was unreachable")
                .register(registry);
        FunctionCounter.builder("foreshard.sidecar.distant.strict.reads", path, ReadPath::distantStrictReads)
                .description("Items read in another region, because no cache was allowed to answer")
                .register(registry);
    }

    long staleReads() {
        return staleReads.getAsLong();
    }

    /** Reports whether a home answers, and what waits for it. */
    void watch(PartitionId partition, HomeRouter homes) {
        gauge("foreshard.home.up", "1 while a partition answers", partition, () -> homes.isDown(partition) ? 0 : 1);
        gauge("foreshard.home.queue", "Operations that wait for a partition", partition, () -> homes.depth(partition));
    }

    /** Reports how this process's clock differs from those of the partitions. */
    void watch(ClockWatch clocks, Set<PartitionId> partitions) {
        String help = "By how much the clock here is ahead of a partition's";
        partitions.forEach(id -> gauge("foreshard.clock.skew.seconds", help, id, () -> clocks.skewSeconds(id)));
    }

    private void gauge(String name, String help, PartitionId partition, Supplier<Number> value) {
        Gauge.builder(name, value)
                .description(help)
                .tag("partition", partition.name())
                .register(registry);
    }

    /** @param listener gets every read; must not block */
    void listen(BiConsumer<ItemCopy, Tier> listener) {
        accesses = listener;
    }

    @Override
    public void read(ReadResult served, long nanos) {
        ItemCopy copy = served.copy();
        Tier tier = served.tier();
        counter(reads, tier).increment();
        accesses.accept(copy, tier);
        note(new AccessLogProducer.Access(
                copy.key(), false, served.loggedTier(), copy.size(), nanos / 1000, copy.endMillis(), served.header()));
    }

    @Override
    public void hits(String command, ItemCopy[] copies, int count, Tier tier, long nanos, long nowMillis) {
        counter(reads, tier).increment(count);
        BiConsumer<ItemCopy, Tier> listener = accesses;
        commands.record(command, nanos, count);
        int logged = log.admit(count, nowMillis);
        for (int i = 0; i < count; i++) {
            ItemCopy copy = copies[i];
            listener.accept(copy, tier);
            if (i < logged) {
                log.add(
                        new AccessLogProducer.Access(
                                copy.key(), false, tier, copy.size(), nanos / 1000, copy.endMillis()),
                        nowMillis);
            }
        }
    }

    private void note(AccessLogProducer.Access access) {
        long now = clock.millis();
        if (log.admit(1, now) == 1) {
            log.add(access, now);
        }
    }

    @Override
    public void written(WriteResult written, Tier tier, long bytes, long nanos) {
        counter(writes, tier).increment();
        note(new AccessLogProducer.Access(written.key(), true, tier, bytes, nanos / 1000, written.endMillis()));
    }

    @Override
    public void readWithoutDemand(Tier tier) {
        counter(reads, tier).increment();
    }

    /** The end of a key is logged all the same, because the jobs learn of it from nothing else. */
    @Override
    public void writtenWithoutDemand(WriteResult written, Tier tier, long nanos) {
        if (written.endMillis() <= clock.millis() + SHORT_LIFE_MILLIS) {
            written(written, tier, 0, nanos);
        } else {
            counter(writes, tier).increment();
        }
    }

    @Override
    public void reported(Key key, boolean write, Tier tier, long micros) {
        note(new AccessLogProducer.Access(key, write, tier, 0, micros, ItemCopy.NEVER));
    }

    @Override
    public void command(String name, long nanos, boolean failed) {
        commands.record(name, nanos, 1);
        if (failed) {
            errors.increment();
            commands.failed(name);
        }
    }

    @Override
    public void refused(String command, String refusal) {
        refusals.add(command, refusal);
    }

    private Map<Tier, Counter> counters(String name, String help) {
        Map<Tier, Counter> counters = new EnumMap<>(Tier.class);
        for (Tier tier : Tier.values()) {
            counters.put(
                    tier,
                    Counter.builder("foreshard.sidecar." + name)
                            .description(help)
                            .tag("tier", tier.name())
                            .register(registry));
        }
        return counters;
    }

    private static Counter counter(Map<Tier, Counter> counters, Tier tier) {
        return Objects.requireNonNull(counters.get(tier));
    }

    /** Calls and durations per command, for INFO. */
    List<String> commandLines() {
        return commands.lines();
    }

    /** Accesses answered by one tier. */
    long reads(Tier tier) {
        return (long) counter(reads, tier).count();
    }
}
