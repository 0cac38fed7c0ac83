package io.foreshard.core.store;

import io.foreshard.core.store.PartitionStore.Held;

/**
 * What a store holds of an item, without the data, so that asking for it costs the same for items of every size. Immutable.
 *
 * @param own the store's own record; {@link OwnerRecord#NONE} if it has none
 * @param effective the same after inheritance
 * @param version of the copy that it holds, a tombstone included; 0 if it holds none
 */
public record Holding(OwnerRecord own, OwnerRecord effective, long version) {

    /** A shadow of a table group holds no copy unless it has rows, because its rehearsal leaves none behind. */
    public static Holding of(Held held) {
        long version = held.snapshot()
                .filter(copy -> held.own().role() != Role.SHADOW || !isWithoutRows(copy))
                .map(ItemSnapshot::version)
                .orElse(0L);
        return new Holding(held.own(), held.effective(), version);
    }

    private static boolean isWithoutRows(ItemSnapshot copy) {
        return copy.value().orElse(null) instanceof ItemValue.RowsValue rows && rows.size() == 0;
    }

    public boolean hasCopy() {
        return version > 0;
    }
}
