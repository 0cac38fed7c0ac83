package io.foreshard.stack.demo;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.Resources;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.demo.DemoResult.Owners;
import io.foreshard.stack.demo.DemoResult.Writes;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import io.foreshard.whatif.Access;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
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

    /** The shop opens accounts and takes the first requests of its customers at about this interval while its JVMs are still cold. */
    private static final Duration NEW_ACCOUNT = Duration.ofMillis(150);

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

    /** What reading back has found: for the items whose placements are compared, for the shop's wishlists, and for the owners of both. */
    private record Checks(Writes writes, Writes wishlists, Owners owners) {}

    DemoRun(DemoPlan plan, DemoOptions options, LocalStack stack) {
        this.plan = plan;
        this.options = options;
        this.stack = stack;
        this.configuration = stack.configuration();
        this.treated = Predicate.not(configuration.controlGroup()::contains);
        this.example = plan.workload().mostMobileItem(item -> treated.test(item.customerId()) && isCompared(item));
    }

    /** @param compared what other policies brought on the same workload */
    DemoResult run(List<DemoResult.Compared> compared) throws IOException, InterruptedException {
        TimeScale timeScale = configuration.timeScale();
        try (EvidenceCollector collector = new EvidenceCollector(configuration);
                PrefetchSampler prefetches = new PrefetchSampler(configuration);
                Resources open = new Resources()) {
            Optional<ShopPages> shop = options.tables ? Optional.of(startShop(open)) : Optional.empty();
            Replayer replayer = open.add(new Replayer(clients(shop), timeScale));
            Instant start = scheduleReplay();
            teach(open.add(new AccessHistory(configuration)), start);
            if (shop.isPresent()) {
                out.println("Opening the customers' accounts");
                shop.get().openAccounts(plan.workload());
            }
            load(replayer);
            TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), start).toMillis());
            List<Observation> observations = replay(replayer, collector, start);
            long end = timeScale.toEventTime(Instant.now()).toEpochMilli();
            Thread.sleep(SETTLE.toMillis());
            out.println("Reading back every acknowledged write");
            // Later moves have no distance to cover, so their pauses must not be counted.
            List<MoveObserved> moves = collector.moves();
            Checks checks = readBack(replayer);
            long from = timeScale.toEventTime(start).toEpochMilli();
            List<ServedAccess> served = collector.served(from, end);
            DemoEvidence evidence =
                    new DemoEvidence(options.seed, from, end, served, observations, moves, prefetches.samples());
            return result(evidence, collector.activity(evidence), checks, compared);
        }
    }

    /** Cold sidecars create all customers at once while the analyzer learns. With distant regions on top, two cores would not answer in time. */
    private void load(Replayer replayer) throws InterruptedException {
        stack.proxy().removeDelays();
        out.println("Loading " + plan.workload().items().size() + " items");
        replayer.load(plan.workload());
        out.println("Warming up");
        replayer.warmUp(plan.workload());
        stack.proxy().restoreDelays();
    }

    /** Nothing is timed here, so the checks need not wait for distant regions. */
    private Checks readBack(Replayer replayer) throws InterruptedException {
        stack.proxy().removeDelays();
        Region reader = configuration.regions().get(0);
        Writes writes = replayer.verify(reader, this::isCompared);
        Writes wishlists = replayer.verify(reader, Predicate.not(this::isCompared));
        Owners owners = OwnerAudit.check(configuration, replayer.written());
        stack.proxy().restoreDelays();
        return new Checks(writes, wishlists, owners);
    }

    /** In the shop, placements are compared by the customers' rows: a page that uses them takes several round trips, and a wishlist one at most. */
    private boolean isCompared(ItemId item) {
        return !options.tables || item.itemId().equals(Shop.ITEM);
    }

    /** A sign-up mostly waits for other regions, so the customers get their homes while the shop starts, and before the replay's start is fixed. */
    private ShopPages startShop(Resources open) throws InterruptedException {
        Shop shop = Shop.of(stack);
        Map<Region, ForeshardDataSource> rows = new HashMap<>();
        configuration.regions().forEach(region -> rows.put(region, open.add(shop.dataSource(region))));
        Tasks signUps = open.add(new Tasks("sign-up", ShopPages.SIGN_UPS_AT_ONCE));
        out.println("Starting the shop, and signing customers up");
        plan.workload()
                .firstRegions()
                .forEach((customer, region) -> signUps.start(() -> signUp(requireNonNull(rows.get(region)), customer)));
        Map<Region, Integer> ports = shop.start();
        signUps.awaitAll(ShopPages.SIGN_UP_TIMEOUT);
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Region first = configuration.regions().get(0);
        return new ShopPages(http, ports, sidecars(), requireNonNull(rows.get(first)), failures);
    }

    private static void signUp(ForeshardDataSource rows, String customer) {
        ShopCustomer newcomer = new ShopCustomer(customer, rows);
        for (int attempt = 1; !newcomer.signUp(); attempt++) {
            if (attempt == ShopPages.SIGN_UP_ATTEMPTS) {
                throw new StackException("customer " + customer + " could not sign up: " + newcomer.failure());
            }
        }
    }

    private Map<Region, Integer> sidecars() {
        return configuration.regions().stream().collect(Collectors.toMap(region -> region, stack::sidecarPort));
    }

    private Supplier<Client> clients(Optional<ShopPages> shop) {
        if (shop.isPresent()) {
            return shop::get;
        }
        Map<Region, Integer> sidecars = sidecars();
        return () -> new SidecarConnections(sidecars, failures);
    }

    /** Returns the clock time at which the replay begins. It leaves just the time to create the customers and learn the history. */
    private Instant scheduleReplay() throws IOException {
        int customers = plan.workload().firstRegions().size();
        Duration creating = options.tables
                ? NEW_ACCOUNT.multipliedBy(customers)
                : Duration.ofSeconds(customers / Replayer.WORKERS + 3);
        Instant start = Instant.now().plus(creating).plus(plan.workload().past().isEmpty() ? LOADING : LEARNING);
        ReplayStart.skipToMonday(configuration.timeScale(), start);
        return start;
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
                "Replayed %d of %d accesses; %d moves so far%n",
                sent.sum(), accesses.size(), collector.committedSince(startMillis));
        out.println("Replaying, and watching the customer " + example.customerId()
                + ". Minutes are compressed, and milliseconds are real.");
        try {
            var _ = timer.scheduleAtFixedRate(progress, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
            return replayer.replay(accesses, start, seen -> {
                sent.increment();
                narrator.observe(seen);
            });
        } finally {
            timer.shutdownNow();
            failures.inWords().ifPresent(causes -> out.println("Not answered: " + causes));
        }
    }

    private DemoResult result(
            DemoEvidence all, DemoResult.Activity activity, Checks checks, List<DemoResult.Compared> compared) {
        DemoEvidence evidence = options.tables ? all.ofTables(Shop.ITEM) : all;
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
                checks.writes().plus(checks.wishlists()),
                checks.owners(),
                all.latePrefetches(),
                activity,
                analysis.whole(),
                compared,
                options.tables ? analysis.tables(checks.writes(), failures.sum()) : null,
                analysis.timeline(),
                placements.load(),
                placements.story(example));
    }
}
