package io.foreshard.executor.customers;

import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the requested move of one customer to etcd, the stores and Kafka. Thread-safe. */
record CustomerServers(
        Move move, CustomerHomes homes, MoveTracker tracker, MigrationReporter reporter, BooleanSupplier wanted)
        implements RequestedMove.Servers {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerServers.class);

    @Override
    public boolean isWanted() {
        return wanted.getAsBoolean();
    }

    @Override
    public Map<ItemId, Home> items(boolean withInherited, Consumer<String> unread) {
        Map<ItemId, Home> items = withInherited
                ? homes.items().values(move.customerId())
                : new TreeMap<>(homes.map().homesOfValues(move.customerId()));
        items.putAll(homes.items().rows(move.customerId(), (rows, why) -> {
            LOG.warn("{} is left out: {}", VisibleText.of(rows), why.getMessage());
            unread.accept(rows + " could not be read: " + why.getMessage());
        }));
        return items;
    }

    @Override
    public boolean hasKeys(Home home) {
        return homes.items().hasKeys(move.customerId(), home.partition());
    }

    @Override
    public List<MigrationRecord> migrations() {
        return new MigrationRecordStore(homes.etcd())
                .ofCustomer(move.customerId()).stream()
                        .map(stored -> stored.record())
                        .toList();
    }

    @Override
    public boolean isCleanUpBlocked(MigrationRecord migration) {
        return new CleanUpObstacles(homes.etcd()).get(migration).isPresent();
    }

    @Override
    public Optional<String> obstacleToLeaving(Home home) {
        return homes.obstacle(move.customerId(), home.partition(), move.target());
    }

    @Override
    public CompletableFuture<MoveTracker.Outcome> request(MigrationRequest request) {
        return tracker.request(request);
    }

    @Override
    public void reportMoved(Home home) {
        reporter.customerMoved(move, home).join();
    }

    @Override
    public void reportNoData() {
        reporter.customerHasNoData(move).join();
    }

    @Override
    public void reportStopped(String why) {
        reporter.customerStopped(move, why).join();
    }

    @Override
    public void removeRecord() {
        new CustomerMoveRecords(homes.etcd()).remove(move);
    }
}
