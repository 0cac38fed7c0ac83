package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.run.StartResult;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts requests for the item {@link ItemId#WHOLE_CUSTOMER}. Once its record is in etcd, a move no longer depends on this executor or on Kafka's copy of the
 * request. Thread-safe; nothing blocks the caller.
 */
public final class CustomerRequests implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerRequests.class);
    private static final int THREADS = 4;

    private final CustomerMoveRecords records;
    private final ShardMap map;
    private final MigrationReporter reporter;
    private final TimeScale timeScale;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(THREADS, DaemonThreads.named("customer-requests"));
    private final AtomicInteger pending = new AtomicInteger();

    public CustomerRequests(EtcdClient etcd, MigrationReporter reporter, TimeScale timeScale) {
        this.records = new CustomerMoveRecords(etcd);
        this.map = new ShardMap(etcd);
        this.reporter = reporter;
        this.timeScale = timeScale;
    }

    /** Whether it asks for a whole customer. An item may be named {@code *} too; it moves with its customer, by a request that says so. */
    public static boolean isForCustomer(MigrationRequest request) {
        return request.getItemId().equals(ItemId.WHOLE_CUSTOMER)
                && !request.getPartOfCustomerMove()
                && !request.getKeysAtHome();
    }

    /** How many requests wait for etcd. */
    public int pending() {
        return pending.get();
    }

    /** @param result is called once, on any thread */
    public void accept(MigrationRequest request, Consumer<StartResult> result) {
        pending.incrementAndGet();
        threads.execute(() -> {
            try {
                result.accept(register(request));
            } catch (ControlPlaneException e) {
                LOG.debug("the move of a customer is not recorded yet", e);
                result.accept(StartResult.LATER);
            } finally {
                pending.decrementAndGet();
            }
        });
    }

    private StartResult register(MigrationRequest request) {
        String customerId = request.getCustomerId();
        if (map.customer(customerId).flatMap(MapEntry::migrationId).equals(Optional.of(request.getId()))) {
            return StartResult.REPEATED;
        }
        PartitionId source = new PartitionId(request.getSourcePartition());
        Home expected = new Home(source, request.getExpectedEpoch());
        Home home = map.homeOfCustomer(customerId);
        // A partition that is emptied may hold items of a customer whose home is another one. And a request that is
        // meant for an item named * names the home of that item.
        boolean isCurrent = request.getTrigger() == RequestTrigger.DRAIN
                || expected.equals(home)
                || expected.equals(map.locate(new ItemId(customerId, ItemId.WHOLE_CUSTOMER))
                        .home());
        if (!isCurrent) {
            return StartResult.mapChanged("the customer's home is " + home.partition() + " at epoch " + home.epoch());
        }
        Move recorded = records.add(new Move(
                request.getId(),
                customerId,
                source,
                new PartitionId(request.getTargetPartition()),
                request.getTrigger().name(),
                timeScale.toClockTime(Instant.ofEpochMilli(request.getDeadline())),
                request.getReason()));
        if (!recorded.id().equals(request.getId())) {
            return StartResult.inProgress(
                    "migration " + recorded.id() + " is moving the customer to " + recorded.target());
        }
        var _ = reporter.customerAccepted(recorded);
        return StartResult.REGISTERED;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
