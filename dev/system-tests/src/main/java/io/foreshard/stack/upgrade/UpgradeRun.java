package io.foreshard.stack.upgrade;

import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackException;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.chaos.CheckedLoad;
import io.foreshard.stack.chaos.LoadResult;
import io.foreshard.stack.chaos.ShopClients;
import io.foreshard.stack.chaos.Violation;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What {@code docs/operations/upgrade.md} says of an upgrade and of the way back, on a stack of release 0.6 with clients. For one
 * thread.
 */
final class UpgradeRun {

    static final Duration STALENESS_BOUND = Duration.ofSeconds(5);

    private static final int CLIENTS = 16;

    /** For the scores of the first window after a start: the window's own minute, and two more. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** With all processes of one release. */
    private static final Duration OBSERVATION = Duration.ofSeconds(15);

    private final LocalStack stack;
    private final Release previous;
    private final ProgressLog progress;
    private final NamedPause namedPause;
    private final LongKeys longKeys;
    private final ScoreWatch scores = new ScoreWatch();
    private final List<Violation> violations = new ArrayList<>();

    UpgradeRun(LocalStack stack, Release previous, ProgressLog progress) {
        this.stack = stack;
        this.previous = previous;
        this.progress = progress;
        this.namedPause = new NamedPause(stack, previous);
        this.longKeys = new LongKeys(stack);
    }

    /** Jobs that are stopped. */
    private record Savepoint(Map<String, String> paths, Set<ItemId> items) {}

    @SuppressWarnings("try") // the scores arrive in a thread of their own
    LoadResult run(long seed) throws IOException, InterruptedException {
        Path history = stack.runFolder().resolve("history.jsonl");
        try (CheckedLoad load = new CheckedLoad(stack, history, seed, progress, ShopClients.items());
                TopicTail<MobilityScore> tail = new TopicTail<>(
                        stack.configuration(), Topic.MOBILITY_SCORES, MobilityScore.class, scores::onScore);
                TablesAndPolicy tables = new TablesAndPolicy(stack, load, seed, progress)) {
            tables.setPolicy();
            load.start(CLIENTS, seed);
            tables.startShop();
            upgradeAndReturn(load, tables);

            requireStamps();
            violations.addAll(scores.violations());
            violations.addAll(namedPause.violations());
            violations.addAll(longKeys.end());
            // The final audit waits for all moves to end, and a planner would go on requesting new ones.
            stopJobs();
            tables.stopShop();
            return load.end(STALENESS_BOUND).with(violations).with(tables.end());
        }
    }

    private void upgradeAndReturn(CheckedLoad load, TablesAndPolicy tables) throws InterruptedException {
        List<String> services = stack.services();
        List<String> sidecarsFirst = new ArrayList<>(services);
        Collections.reverse(sidecarsFirst);
        scores.awaitScores(TIMEOUT);
        observe(load, "release 0.6");

        Savepoint first = stopJobs();
        requireForgetting(false);
        initialize(Release.CURRENT);
        requireForgetting(true);
        tables.install();
        restart(services, first, load);
        tables.awaitMove();
        observe(load, "this build");

        stopJobs();
        initialize(previous);
        restart(services, first, load);
        tables.awaitMove();
        // The way back needs no installation, but the next schema migration may bring one.
        tables.install();
        tables.awaitMove();
        observe(load, "release 0.6 again");

        Savepoint second = stopJobs();
        initialize(Release.CURRENT);
        tables.install();
        restart(sidecarsFirst, second, load);
        tables.awaitMove();
        observe(load, "this build again");

        progress.log("foreshard init, now that release 0.6 has gone");
        stack.initialize();
        longKeys.count();
    }

    private void requireForgetting(boolean expected) {
        if (Forgetting.isOn(stack) != expected) {
            throw new StackException("the stores must forget keys from this build's init on, and not before");
        }
    }

    private void requireStamps() {
        try (DirectStores stores = DirectStores.open(stack.configuration())) {
            KnownStores known = new StoreRegister(stores.etcd()).read().known();
            stack.configuration().partitions().keySet().stream()
                    .filter(partition -> known.of(partition).isEmpty()
                            || new StoreRollbacks(stores.etcd()).of(partition).isPresent())
                    .forEach(partition -> violations.add(new Violation(
                            Violation.Kind.STUCK, partition.name(), "it has no stamp, or is said to have gone back")));
        }
    }

    private Savepoint stopJobs() {
        // The analyzer rightly forgets a key that was deleted.
        Set<ItemId> items = scores.scored().stream()
                .filter(item -> !CheckedLoad.isDeletedAtTimes(item))
                .collect(Collectors.toSet());
        progress.log("flink stop");
        return new Savepoint(stack.stopJobs(), items);
    }

    /** The named pause ends before the restarts, so that items move while the processes of both releases run. */
    private void initialize(Release next) {
        namedPause.begin();
        stack.install(next);
        progress.log("foreshard init");
        stack.initialize();
        namedPause.end();
    }

    private void restart(List<String> order, Savepoint savepoint, CheckedLoad load) throws InterruptedException {
        for (String service : order) {
            progress.log("restarting " + service + "; " + load.summary());
            stack.restartUntilReady(service);
            if (stack.installed().equals(Release.CURRENT) && service.startsWith("sidecar ")) {
                violations.addAll(load.probe(service));
            }
            longKeys.count();
        }
        progress.log("flink run -s");
        scores.onStart(savepoint.items(), System.currentTimeMillis());
        stack.startJobs(savepoint.paths());
        scores.awaitScores(TIMEOUT);
    }

    private void observe(CheckedLoad load, String release) throws InterruptedException {
        Thread.sleep(OBSERVATION.toMillis());
        longKeys.count();
        progress.log("all of " + release + "; " + load.summary());
    }
}
