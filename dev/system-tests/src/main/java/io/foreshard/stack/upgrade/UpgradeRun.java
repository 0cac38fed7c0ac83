package io.foreshard.stack.upgrade;

import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Programs;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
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

/**
 * What {@code docs/operations/upgrade.md} says of an upgrade and of the way back, on a stack of the earlier release with clients. For one
 * thread.
 */
final class UpgradeRun {

    static final Duration STALENESS_BOUND = Duration.ofSeconds(5);

    private static final int CLIENTS = 16;

    /** For the scores of the first window after a start: the window's own minute, and two more. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** With all processes of one release. */
    private static final Duration PAUSE = Duration.ofSeconds(15);

    private final LocalStack stack;
    private final EarlierRelease from;
    private final Release earlier;
    private final ProgressLog progress;
    private final ScoreWatch scores = new ScoreWatch();
    private final List<Violation> violations = new ArrayList<>();

    UpgradeRun(LocalStack stack, EarlierRelease from, Release earlier, ProgressLog progress) {
        this.stack = stack;
        this.from = from;
        this.earlier = earlier;
        this.progress = progress;
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    /** Jobs that are stopped. */
    private record Savepoint(Map<String, String> paths, Set<ItemId> items) {}

    @SuppressWarnings("try") // the scores arrive in a thread of their own
    LoadResult run(long seed) throws IOException, InterruptedException {
        Path history = stack.runFolder().resolve("history.jsonl");
        List<ItemId> customers = from.hasTablesAndPolicies() ? ShopClients.items() : List.of();
        try (CheckedLoad load = new CheckedLoad(stack, history, seed, progress, customers);
                TopicTail<MobilityScore> tail = new TopicTail<>(
                        stack.configuration(), Topic.MOBILITY_SCORES, MobilityScore.class, scores::onScore)) {
            if (!from.hasTablesAndPolicies()) {
                load.start(CLIENTS, seed);
                upgradeAndReturn(load, () -> {});
                forgetAndStopJobs(load);
                return load.end(STALENESS_BOUND).with(violations);
            }
            try (TablesAndPolicy tables = new TablesAndPolicy(stack, load, seed, progress)) {
                tables.setPolicy();
                load.start(CLIENTS, seed);
                tables.startShop();
                upgradeAndReturn(load, tables::reinstall);
                tables.installBothReleases();
                forgetAndStopJobs(load);
                tables.stopShop();
                return load.end(STALENESS_BOUND).with(violations).with(tables.end());
            }
        }
    }

    /** @param afterChange runs each time when all processes are of one release again */
    private void upgradeAndReturn(CheckedLoad load, Step afterChange) throws InterruptedException {
        List<String> services = stack.services();
        List<String> sidecarsFirst = new ArrayList<>(services);
        Collections.reverse(sidecarsFirst);
        scores.awaitScores(TIMEOUT);
        pause(load, "release " + from);

        Savepoint first = stopJobs();
        change(Release.CURRENT, services, first, load);
        afterChange.run();
        pause(load, "this build");

        stopJobs();
        change(earlier, services, first, load);
        afterChange.run();
        pause(load, "release " + from + " again");

        change(Release.CURRENT, sidecarsFirst, stopJobs(), load);
        afterChange.run();
        pause(load, "this build again");
    }

    private void forgetAndStopJobs(CheckedLoad load) throws InterruptedException {
        startForgetting();
        pause(load, "this build, which forgets");

        requireStamps();
        violations.addAll(scores.violations());
        // The final audit waits for all moves to end, and a planner would go on requesting new ones.
        stopJobs();
    }

    private void startForgetting() {
        progress.log("foreshard start-forgetting");
        Programs.Result result = Release.CURRENT.foreshard(stack.configurationFile(), "start-forgetting", "--yes");
        if (result.exitCode() != 0) {
            violations.add(new Violation(Violation.Kind.STUCK, "start-forgetting", result.output()));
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
        Set<ItemId> items = scores.scored();
        progress.log("flink stop");
        return new Savepoint(stack.stopJobs(), items);
    }

    private void change(Release to, List<String> order, Savepoint savepoint, CheckedLoad load)
            throws InterruptedException {
        stack.install(to);
        progress.log("foreshard init");
        stack.initialize();
        for (String service : order) {
            progress.log("restarting " + service + "; " + load.summary());
            stack.restartUntilReady(service);
            if (to.equals(Release.CURRENT) && service.startsWith("sidecar ")) {
                violations.addAll(load.probe(service));
            }
        }
        progress.log("flink run -s");
        scores.onStart(savepoint.items(), System.currentTimeMillis());
        stack.startJobs(savepoint.paths());
        scores.awaitScores(TIMEOUT);
    }

    private void pause(CheckedLoad load, String release) throws InterruptedException {
        Thread.sleep(PAUSE.toMillis());
        progress.log("all of " + release + "; " + load.summary());
    }
}
