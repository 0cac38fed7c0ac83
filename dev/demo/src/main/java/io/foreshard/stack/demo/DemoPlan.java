package io.foreshard.stack.demo;

import io.foreshard.core.Region;
import io.foreshard.stack.RegionDistances;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.shop.Shop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What will be replayed, how fast, and on which stack.
 *
 * @param factor event seconds for each second of the clock
 */
record DemoPlan(Workload workload, double factor, StackOptions stack) {

    /** A generated day in this time: long enough that a migration, a second or two of real time, stays small beside a stay. */
    private static final Duration CLOCK_PER_DAY = Duration.ofSeconds(45);
    /** Real check-ins are sparse; a day of them may pass faster. */
    private static final Duration CLOCK_PER_TRACE_DAY = Duration.ofSeconds(12);

    private static final int MIN_DAYS = 2;

    /** A move waits for distant answers most of its time, and a compressed day needs many moves per second. */
    private static final int EXECUTOR_CONCURRENCY = 64;

    private static final Duration ASSUMED_ROUND_TRIP = Duration.ofMillis(100);

    private static final List<Region> REGIONS = Stream.of(
                    "us-east", "eu-west", "ap-northeast", "us-west", "ap-south", "sa-east")
            .map(Region::new)
            .toList();

    /**
     * The same workload for every policy.
     *
     * @param runFolder of the stack
     * @throws IOException with a message for the user if the trace cannot be read
     */
    static DemoPlan of(DemoOptions options, String policy, Path runFolder) throws IOException {
        Workload workload = options.trace.isPresent() ? trace(options, options.trace.get()) : generated(options);
        List<Region> regions = options.trace.isPresent() ? workload.regions() : REGIONS.subList(0, options.regions);
        double factor = Math.max(1, workload.span().toMillis() / (double) options.duration.toMillis());
        StackOptions stackOptions = StackOptions.defaults(runFolder).with(stack -> {
            stack.regions = regions;
            stack.roundTrips = RegionDistances.between(regions, options.roundTrips.given(), DemoPlan::assumed);
            stack.startsWithoutDelays = true;
            stack.store = options.store;
            stack.flink = options.flink;
            // Items move several times as often as the customers of the shop.
            stack.executors = options.tables ? 1 : 2;

            stack.timeScale = ReplayStart.timeScale(Instant.now(), factor);
            stack.skipsTime = true;
            stack.settings.putAll(settings(options, policy, factor));
            if (options.tables) {
                stack.settings.putAll(Shop.SETTINGS);
                stack.setUp = Shop::open;
            }
            stack.settings.putAll(options.settings);
        });
        return new DemoPlan(options.tables ? workload.withItems(DemoPlan::inShop) : workload, factor, stackOptions);
    }

    /** The last item of a generated session is the wishlist, which makes a sixth of the pages. All others use the customer's rows. */
    private static String inShop(String item) {
        return item.equals(GeneratedWorkload.JOURNAL) ? Shop.WISHLIST : Shop.ITEM;
    }

    private static Workload generated(DemoOptions options) {
        int days = (int) Math.max(MIN_DAYS, options.duration.toMillis() / CLOCK_PER_DAY.toMillis());
        double accessesPerDay = options.rate() * (options.duration.toMillis() / 1000.0) / days;
        List<Region> regions = REGIONS.subList(0, options.regions);
        return GeneratedWorkload.generate(
                regions, options.customers(), options.historyDays, days, accessesPerDay, options.seed);
    }

    private static Workload trace(DemoOptions options, Path file) throws IOException {
        Duration past = Duration.ofDays(options.historyDays);
        Duration span = options.duration.multipliedBy(Duration.ofDays(1).dividedBy(CLOCK_PER_TRACE_DAY));
        int accesses = (int) Math.min(Integer.MAX_VALUE, options.rate() * Math.max(1, options.duration.toSeconds()));
        return TraceWorkload.read(
                file, options.encoding.charset(), options.regions, past, span, accesses, System.err::println);
    }

    /** A trace may name its regions as it likes. */
    private static Duration assumed(Region from, Region to) {
        System.err.println("Round trip between '" + from + "' and '" + to + "' not known: taken as "
                + ASSUMED_ROUND_TRIP.toMillis() + " ms; --round-trip " + from + ":" + to + "=TIME changes it");
        return ASSUMED_ROUND_TRIP;
    }

    /**
     * Options in event time that hide a delay of the machine, such as that of a migration, do not shrink with the replay's days:
     * they are given here in clock time. A cached value lives for an hour of event time, like an ordinary cache's.
     */
    private static Map<String, String> settings(DemoOptions options, String policy, double factor) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("controlGroup.share", Double.toString(options.control));
        settings.put("planner.policy", policy);
        settings.put("planner.leadTime", event(Duration.ofMillis(2500), factor));
        settings.put("planner.requestDeadline", event(Duration.ofSeconds(15), factor));
        settings.put("executor.freezeDeadline", "5s");
        settings.put("executor.concurrency", Integer.toString(EXECUTOR_CONCURRENCY));
        settings.put("planner.tickInterval", event(Duration.ofMillis(1250), factor));
        settings.put("planner.prefetchTimeToLive", event(Duration.ofSeconds(4), factor));
        settings.put("executor.cooldown", event(Duration.ofSeconds(1), factor));
        settings.put("analyzer.lateness", event(Duration.ofSeconds(1), factor));
        settings.put("analyzer.catchUpBound", event(Duration.ofSeconds(20), factor));
        settings.put("analyzer.idleTimeout", "2s");
        // A replay writes back nothing that it has read, so all its items may be stale, whatever a trace calls them.
        settings.put("sidecar.boundedKeys", "*");
        long hourMillis = Math.round(Duration.ofHours(1).toMillis() / factor);
        settings.put("sidecar.cacheTimeToLive", Math.max(1_000, hourMillis) + "ms");
        return settings;
    }

    private static String event(Duration clock, double factor) {
        return Math.round(clock.toMillis() * factor / 1000) + "s";
    }
}
