package io.foreshard.executor.customers;

import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Trigger;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the move of one customer to etcd, the stores and Kafka. Thread-safe. */
record CustomerServers(Move move, CustomerHomes homes, Outbox outbox, MigrationReporter reporter)
        implements CustomerMove.Servers {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerServers.class);
    private static final RecordCodec<MigrationRequest> CODEC = RecordCodec.of(MigrationRequest.class);

    @Override
    public Home home() {
        return homes.map().homeOfCustomer(move.customerId());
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
    public boolean migratesAsOne(Home home) {
        return homes.migratesAsOne(move.customerId(), home.partition(), move.target(), Trigger.named(move.trigger()));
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
    public void handOver() {
        homes.handOver(move.customerId(), move.target(), move.id());
    }

    @Override
    public void request(MigrationRequest request) {
        var _ = outbox.send(Topic.MIGRATION_REQUESTS, RecordKeys.ofCustomer(move.customerId()), CODEC.encode(request));
    }

    @Override
    public CompletableFuture<Void> reportMoved(Home home) {
        return reporter.customerMoved(move, home);
    }

    @Override
    public CompletableFuture<Void> reportNoData() {
        return reporter.customerHasNoData(move);
    }

    @Override
    public CompletableFuture<Void> reportStopped(String why) {
        return reporter.customerStopped(move, why);
    }

    @Override
    public void removeRecord() {
        new CustomerMoveRecords(homes.etcd()).remove(move);
    }
}
