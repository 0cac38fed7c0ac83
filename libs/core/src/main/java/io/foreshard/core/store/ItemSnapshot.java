package io.foreshard.core.store;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One version of an item, complete enough to travel: value or tombstone, expiry, and the operations still remembered, or those of them that
 * its receiver lacks. An item written a hundred times per second has thousands, which must not all travel while no home takes its writes.
 *
 * @param value absent for a tombstone
 * @param version at least 1
 * @param expiresAtMillis absolute, if it expires
 * @param operations writes whose retry window is not over, oldest first
 * @param operationsAfter the version up to which operations are left out; 0 if they are all here
 */
public record ItemSnapshot(
        Optional<ItemValue> value,
        long version,
        OptionalLong expiresAtMillis,
        List<AppliedOperation> operations,
        long operationsAfter) {

    /** What an operation takes beside the text of its reply, roughly. */
    private static final long OPERATION_BYTES = 100;

    public ItemSnapshot {
        operations = List.copyOf(operations);
        if (version < 1) {
            throw new IllegalArgumentException("version " + version + ": expected at least 1");
        }
    }

    /** With all its operations. */
    public ItemSnapshot(
            Optional<ItemValue> value, long version, OptionalLong expiresAtMillis, List<AppliedOperation> operations) {
        this(value, version, expiresAtMillis, operations, 0);
    }

    /**
     * A write that a home has judged, remembered so that a retry gets the same answer and no second effect.
     *
     * @param appliedAtMillis when, by the clock of the store that applied it
     * @param version the version that the item had afterwards
     */
    public record AppliedOperation(OperationId id, long appliedAtMillis, long version, Mutation.Reply reply) {}

    /** The same for a store that has the operations up to this version. */
    public ItemSnapshot without(long operationsUpTo) {
        List<AppliedOperation> later = operations.stream()
                .filter(operation -> operation.version() > operationsUpTo)
                .toList();
        return new ItemSnapshot(value, version, expiresAtMillis, later, operationsUpTo);
    }

    /** Whether it stands for rows that the target has to fetch, which may fail for reasons of their own. */
    public boolean isOfRows() {
        return value.filter(ItemValue.RowsValue.class::isInstance).isPresent();
    }

    /** Whether value and expiry are the same, whatever the version. */
    public boolean hasContentOf(ItemSnapshot other) {
        return value.equals(other.value) && expiresAtMillis.equals(other.expiresAtMillis);
    }

    /** What has to be sent with it, roughly. */
    public long bytes() {
        long bytes = value.map(ItemValue::size).orElse(0L);
        for (AppliedOperation operation : operations) {
            bytes += OPERATION_BYTES;
            if (operation.reply() instanceof Mutation.Reply.Text text) {
                bytes += text.value().map(Bytes::length).orElse(0);
            }
        }
        return bytes;
    }
}
