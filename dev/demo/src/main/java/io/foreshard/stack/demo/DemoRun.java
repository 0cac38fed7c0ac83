package io.foreshard.stack.demo;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.Resources;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.demo.DemoResult.Owners;
import io.foreshard.stack.demo.DemoResult.Writes;
import io.foreshard.stack.shop.Shop;
import io.foreshard.whatif.Access;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One replay on a stack that runs: load, replay, settle, check. */
final class DemoRun {

    /** From the start of the history's transfer to that of the replay; meanwhile the items are loaded. */
    private static final Duration LEARNING = Duration.ofSeconds(12);

    private static final Duration LOADING = Duration.ofSeconds(3);

    /** The shop signs its customers up at about this interval while its JVMs are still cold. */
    private static final Duration SIGN_UP = Duration.ofMillis(200);

    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final long PROGRESS_SECONDS = 30;

    private final DemoPlan plan;
    private final DemoOptions options;
    private final LocalStack stack;
    private final PrintStream out = System.out;
    private final ForeshardConfiguration configuration;
    private final Predicate<String> treated;
    private final ItemId example;
    private final Failures failures = new Failures();

    DemoRun(DemoPlan plan, DemoOptions options, LocalStack stack) {
        this.plan = plan;
        this.options = options;
        this.stack = stack;
        this.configuration = stack.configuration();
        this.treated = Predicate.not(configuration.controlGroup()::contains);
        this.example = plan.workload().mostMobileItem(treated);
    }

    /** @param compared what other policies brought on the same workload */
    DemoResult run(List<DemoResult.Compared> compared) throws InterruptedException {
        TimeScale timeScale = configuration.timeScale();
        try (EvidenceCollector collector = new EvidenceCollector(configuration);
                PrefetchSampler prefetches = new PrefetchSampler(configuration);
                Resources open = new Resources()) {
            Optional<ShopPages> shop = options.tables ? Optional.of(startShop(open)) : Optional.empty();
            Replayer replayer = open.add(new Replayer(clients(shop), timeScale));
            Instant start = start();
            teach(open.add(new AccessHistory(configuration)), start);
            if (shop.isPresent()) {
                out.println("Signing customers up");
                shop.get().signUp(plan.workload());
            }
            out.println("Loading " + plan.workload().items().size() + " items");
            replayer.load(plan.workload());
            TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), start).toMillis());
            List<Observation> observations = replay(replayer, collector, start);
            long end = timeScale.toEventTime(Instant.now()).toEpochMilli();
            Thread.sleep(SETTLE.toMillis());
            out.println("Reading back every acknowledged write");
            Writes writes = replayer.verify(configuration.regions().get(0));
            Owners owners = OwnerAudit.check(configuration, replayer.written());
            long from = timeScale.toEventTime(start).toEpochMilli();
            List<ServedAccess> served = collector.served(from, end);
            DemoEvidence evidence = new DemoEvidence(
                    options.seed, from, end, served, observations, collector.moves(), prefetches.samples());
            return result(evidence, writes, owners, compared);
        }
    }

    private ShopPages startShop(Resources open) throws InterruptedException {
        Shop shop = Shop.open(stack);
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Region first = configuration.regions().get(0);
        return new ShopPages(http, shop.start(), open.add(shop.dataSource(first)), failures);
    }

    private Supplier<Client> clients(Optional<ShopPages> shop) {
        if (shop.isPresent()) {
            return shop::get;
        }
        Map<Region, Integer> sidecars =
                configuration.regions().stream().collect(Collectors.toMap(region -> region, stack::sidecarPort));
        return () -> new SidecarConnections(sidecars, failures);
    }

    /** Returns when the replay begins: at the first full hour of event time by which the customers will have been created and the history learned. */
    private Instant start() {
        int customers = plan.workload().firstRegions().size();
        Duration creating =
                options.tables ? SIGN_UP.multipliedBy(customers) : Duration.ofSeconds(customers / Replayer.WORKERS + 3);
        Instant ready = Instant.now().plus(creating).plus(plan.workload().past().isEmpty() ? LOADING : LEARNING);
        TimeScale timeScale = configuration.timeScale();
        Instant eventTime = timeScale.toEventTime(ready);
        Duration toFullHour = timeScale.toClockDuration(Duration.between(
                eventTime, eventTime.truncatedTo(ChronoUnit.HOURS).plus(1, ChronoUnit.HOURS)));
        return toFullHour.compareTo(LOADING) <= 0 ? ready.plus(toFullHour) : ready;
    }

    private void teach(AccessHistory history, Instant start) {
        List<Access> past = plan.workload().past();
        if (!past.isEmpty()) {
            out.printf("Learning from %d accesses of %d days%n", past.size(), options.historyDays);
            history.publish(past, start);
        }
    }

    private List<Observation> replay(Replayer replayer, EvidenceCollector collector, Instant start)
            throws InterruptedException {
        List<Access> accesses = plan.workload().accesses();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("progress"));
        long startMillis = configuration.timeScale().toEventTime(start).toEpochMilli();
        Narrator narrator = new Narrator(example, startMillis, collector::moves, out::println);
        LongAdder sent = new LongAdder();
        Runnable progress = () -> out.printf(
                "Replayed %d of %d accesses; %d moves so far%n", sent.sum(), accesses.size(), collector.committed());
        out.println("Replaying, and watching the customer " + example.customerId());
        try {
            var unused = timer.scheduleAtFixedRate(progress, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
            return replayer.replay(accesses, start, seen -> {
                sent.increment();
                narrator.observe(seen);
            });
        } finally {
            timer.shutdownNow();
            failures.inWords().ifPresent(causes -> out.println("Not answered: " + causes));
        }
    }

    private DemoResult result(DemoEvidence evidence, Writes writes, Owners owners, List<DemoResult.Compared> compared) {
        DemoAnalysis analysis = new DemoAnalysis(evidence, configuration.controlGroup());
        Placements placements = new Placements(evidence, Placements.Rules.of(configuration, !options.tables), treated);
        return new DemoResult(
                plan.workload().description(),
                options.seed,
                options.duration.toMillis() / 1000.0,
                plan.factor() / 3600,
                placements.measured(),
                placements.firstRegion(),
                placements.followLast(),
                placements.optimum(),
                analysis.treated(),
                analysis.control(),
                analysis.migrations(),
                writes,
                owners,
                evidence.latePrefetches(),
                analysis.whole(),
                compared,
                options.tables ? analysis.tables(writes, failures.sum()) : null,
                analysis.timeline(),
                placements.load(),
                placements.story(example));
    }
}
