package io.foreshard.benchmarks.cost;

import io.foreshard.core.ItemId;
import io.foreshard.schemas.Operation;
import java.util.SplittableRandom;

/**
 * One read or write of the workload.
 *
 * @param region its index in {@link CostPlan#REGIONS}
 */
record CustomerRequest(long eventMillis, int customer, int item, int region, Operation operation) {
    static int homeOf(int customer) {
        return customer % CostPlan.REGIONS.size();
    }

    ItemId id() {
        return new ItemId("customer-" + customer, "item-" + item);
    }

    String key() {
        ItemId id = id();
        return id.customerId() + ":" + id.itemId();
    }

    boolean isWrite() {
        return operation == Operation.WRITE;
    }

    /** Returns random bytes, so that no compression gains more than it would on real values. */
    byte[] value() {
        byte[] value = new byte[CostPlan.VALUE_BYTES];
        new SplittableRandom(eventMillis).nextBytes(value);
        return value;
    }

    CustomerRequest at(long otherMillis) {
        return new CustomerRequest(otherMillis, customer, item, region, operation);
    }
}
