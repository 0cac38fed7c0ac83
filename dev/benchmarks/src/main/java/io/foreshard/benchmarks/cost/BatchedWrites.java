package io.foreshard.benchmarks.cost;

import static java.util.Objects.requireNonNull;

import io.foreshard.benchmarks.measure.ProcessCpu;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.schemas.Operation;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures PostgreSQL's CPU time for batches of 16 writes, through Foreshard's store and as a plain upsert. Both overwrite the same items, each of another
 * customer, and they take turns on one server. For one thread.
 */
final class BatchedWrites {
    private static final int BATCH = 16;
    private static final int BATCHES_PER_ROUND = 250;
    private static final int ROUNDS = 8;
    private static final Region REGION = CostPlan.REGIONS.get(0);

    private final PlainTables tables;
    private final PartitionStore store;
    private final long epoch;
    private final long processId;
    private final List<CustomerRequest> items;
    private final Random random = new Random(1);

    record Cost(double storeMicrosPerWrite, double plainMicrosPerWrite) {}

    private interface Writer {
        void write(List<CustomerRequest> batch) throws SQLException;
    }

    BatchedWrites(LocalStack stack, DirectStores stores, PlainTables tables) {
        PartitionId partition = CostStacks.partitionIn(REGION);
        this.tables = tables;
        this.store = requireNonNull(stores.byPartition().get(partition));
        this.epoch = stores.rule().epoch();
        this.processId = PlainTables.serverIn(REGION, stack).processId();
        this.items = Stream.iterate(0, customer -> customer + 1)
                .map(customer -> new CustomerRequest(0, customer, 0, 0, Operation.WRITE))
                .filter(write -> stores.rule()
                        .homeOf(write.id().customerId())
                        .partition()
                        .equals(partition))
                .limit((long) BATCH * BATCHES_PER_ROUND)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** The first round of each creates the items, and does not count. */
    Cost measure() throws IOException, SQLException {
        double storeSeconds = 0;
        double plainSeconds = 0;
        for (int round = 0; round <= ROUNDS; round++) {
            Collections.shuffle(items, random);
            items.replaceAll(write -> write.at(random.nextLong()));
            double ofStore = secondsOfRound(this::writeToStore);
            double ofPlain = secondsOfRound(batch -> tables.writeAll(0, batch));
            if (round > 0) {
                storeSeconds += ofStore;
                plainSeconds += ofPlain;
            }
        }
        double millions = ROUNDS * items.size() / 1e6;
        return new Cost(storeSeconds / millions, plainSeconds / millions);
    }

    private double secondsOfRound(Writer writer) throws IOException, SQLException {
        double before = ProcessCpu.secondsWithChildren(processId);
        for (int from = 0; from < items.size(); from += BATCH) {
            writer.write(items.subList(from, from + BATCH));
        }
        return ProcessCpu.secondsWithChildren(processId) - before;
    }

    private void writeToStore(List<CustomerRequest> batch) {
        for (WriteOutcome outcome :
                store.apply(batch.stream().map(this::toWrite).toList())) {
            if (!(outcome instanceof WriteOutcome.Accepted)) {
                throw new IllegalStateException("the store has not accepted a write: " + outcome);
            }
        }
    }

    private PartitionStore.Write toWrite(CustomerRequest request) {
        ItemValue value = new ItemValue.StringValue(Bytes.wrap(request.value()));
        Mutation put = new Mutation.Put(value, new Mutation.Expiry.Never(), Mutation.Condition.ALWAYS, false);
        return new PartitionStore.Write(request.id(), epoch, put);
    }
}
