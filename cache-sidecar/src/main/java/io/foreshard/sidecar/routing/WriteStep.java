package io.foreshard.sidecar.routing;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One change of one item, and its result.
 *
 * @param size bytes that it brings along, and something for its work
 * @param joins how many of the next steps take effect only together with this one
 */
record WriteStep(Delivery delivery, Mutation mutation, long size, int joins, CompletableFuture<WriteResult> written) {

    /** What a write adds to the size of its values: a batch of many small ones takes time too. */
    private static final long STEP_BYTES = 1 << 10;

    static WriteStep of(Mutation mutation, Delivery delivery, int joins) {
        return new WriteStep(delivery, mutation, STEP_BYTES + bytesOf(mutation), joins, new CompletableFuture<>());
    }

    /** Leaves out the last steps if others that they are joined with are missing. */
    static List<WriteStep> withoutPartOfJoint(List<WriteStep> steps) {
        int end = 0;
        while (end < steps.size() && end + steps.get(end).joins() < steps.size()) {
            end += 1 + steps.get(end).joins();
        }
        return end == steps.size() ? steps : steps.subList(0, end);
    }

    Key key() {
        return delivery.key();
    }

    long valueBytes() {
        return size - STEP_BYTES;
    }

    /** Fails it because an earlier write of its customer has failed, which it must not overtake. */
    void failBehind(Key failedKey, HomeException failure) {
        delivery.withdraw();
        written.completeExceptionally(
                delivery.mayHaveHappened()
                        ? HomeException.of(key(), Routing.Reason.UNKNOWN, "")
                        : failure.passedOn(failedKey, key()));
    }

    private static long bytesOf(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Put put -> put.value().size();
            case Mutation.Append append -> append.suffix().length();
            case Mutation.Patch patch ->
                patch.put().weight()
                        + patch.removed().stream().mapToLong(Bytes::length).sum();
            case Mutation.IfVersion conditional -> bytesOf(conditional.change());
            default -> 0;
        };
    }
}
