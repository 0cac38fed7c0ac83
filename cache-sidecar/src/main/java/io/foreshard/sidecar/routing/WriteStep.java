package io.foreshard.sidecar.routing;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import java.util.concurrent.CompletableFuture;

/**
 * One change of one item, and its result.
 *
 * @param size bytes that it brings along, and something for its work
 */
record WriteStep(Delivery delivery, Mutation mutation, long size, CompletableFuture<WriteResult> written) {

    /** What a write adds to the size of its values: a batch of many small ones takes time too. */
    private static final long STEP_BYTES = 1 << 10;

    static WriteStep of(Mutation mutation, Delivery delivery) {
        return new WriteStep(delivery, mutation, STEP_BYTES + bytesOf(mutation), new CompletableFuture<>());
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
            case Mutation.HashPut put -> new ItemValue.HashValue(put.fields()).size();
            case Mutation.IfVersion conditional -> bytesOf(conditional.change());
            default -> 0;
        };
    }
}
