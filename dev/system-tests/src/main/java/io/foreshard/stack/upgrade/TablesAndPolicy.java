package io.foreshard.stack.upgrade;

import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.servers.Programs;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import io.foreshard.stack.chaos.CheckedLoad;
import io.foreshard.stack.chaos.Residency;
import io.foreshard.stack.chaos.ShopClients;
import io.foreshard.stack.chaos.Violation;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.shop.Shop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A table group whose customers buy all the time, and a placement policy. The release that runs first sets up both, and every
 * release that follows has to keep them working. For one thread.
 */
final class TablesAndPolicy implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final LocalStack stack;
    private final ProgressLog progress;
    private final ShopClients shop;
    private final Residency residency;
    private final List<Violation> violations = new ArrayList<>();

    /** Creates and adopts the shop's tables. */
    TablesAndPolicy(LocalStack stack, CheckedLoad load, long seed, ProgressLog progress) {
        this.stack = stack;
        this.progress = progress;
        this.shop = new ShopClients(stack, seed);
        this.residency = new Residency(stack, load, seed, progress::log);
    }

    /** Returns when the policy is in force. It must be release 0.6 that stores it, so the run cannot continue without it. */
    void setPolicy() throws InterruptedException {
        residency.begin();
        if (!residency.awaitEnforced()) {
            throw new StackException("release 0.6 did not set and confirm the placement policy in time");
        }
    }

    /** Starts the purchases, and returns when a customer has moved. */
    void startShop() throws InterruptedException {
        shop.start();
        awaitMove();
    }

    /** Installs the group with the release that is installed, while the customers buy. */
    void install() {
        progress.log("foreshard tables install");
        Programs.Result result = stack.installed().foreshard(stack.configurationFile(), "tables", "install", Shop.ITEM);
        if (result.exitCode() != 0) {
            throw new StackException("foreshard tables install failed: " + result.output());
        }
    }

    /** Returns when a customer has moved, or notes that none does. */
    void awaitMove() throws InterruptedException {
        var configuration = stack.configuration();
        var options = ConfiguredEtcd.options(
                configuration.etcd(), configuration.controlPlaneRegions().get(0));
        try (EtcdClient etcd = EtcdClient.connect(options)) {
            ShardMap map = new ShardMap(etcd);
            List<Home> before = homes(map);
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (homes(map).equals(before)) {
                if (System.nanoTime() > deadline) {
                    violations.add(
                            new Violation(Violation.Kind.STUCK, Shop.ITEM, "no customer of the table group moves"));
                    return;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
        progress.log("a customer of the shop has moved; " + shop.purchases() + " purchases");
    }

    private static List<Home> homes(ShardMap map) {
        List<ItemId> customers = ShopClients.items();
        return customers.stream().map(customer -> map.locate(customer).home()).toList();
    }

    void stopShop() throws InterruptedException {
        shop.stop();
        progress.log(shop.purchases() + " purchases in the shop");
    }

    /** Returns all that went wrong. The shop has stopped, and no migration may be under way any more. */
    List<Violation> end() throws InterruptedException {
        violations.addAll(shop.check());
        violations.addAll(residency.end());
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        residency.close();
        shop.close();
    }
}
