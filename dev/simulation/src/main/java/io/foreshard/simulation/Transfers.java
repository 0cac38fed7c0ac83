package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.KeyReservation;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import java.util.List;
import java.util.function.Consumer;

/** Writes two keys of one customer jointly, at any home that one of them has ever had, while other clients change and move them. Belongs to one thread. */
final class Transfers extends Actor {
    private static final String NAME = "a transfer";
    private static final long MAX_GAP_MICROS = 400_000;

    private final Sidecar sidecar;
    private long operations;

    Transfers(Sidecar sidecar) {
        super(sidecar.cluster, sidecar.node);
        this.sidecar = sidecar;
    }

    void start() {
        afterBetween(0, MAX_GAP_MICROS, this::begin);
    }

    private void begin() {
        if (!world.profile().isTurmoil()) {
            return;
        }
        start();
        ItemId one = dice.pick(cluster.valuesInUse());
        ItemId other = dice.pick(cluster.itemsOf(one.customerId()));
        if (!one.equals(other) && cluster.valuesInUse().contains(other)) {
            read(one, first -> read(other, second -> commit(one, first, other, second)));
        }
    }

    private void read(ItemId item, Consumer<ItemVersion> ifPresent) {
        sidecar.read(item, (state, read) -> read.value().ifPresent(_ -> ifPresent.accept(state)), () -> {});
    }

    private void commit(ItemId one, ItemVersion first, ItemId other, ItemVersion second) {
        WriteId id = new WriteId(NAME, ++operations);
        List<PartitionStore.Write> writes = List.of(write(id, one, first, 1), write(id, other, second, 0));
        Truth truth = cluster.truth(one);
        StoreServer server =
                cluster.store((dice.chance(0.8) ? truth.latest() : dice.pick(truth.homesToTry())).partition());
        this.<Boolean>callOnce(
                server.node, "write jointly", answer -> server.writeJointly(id, writes, answer), _ -> {});
    }

    private PartitionStore.Write write(WriteId id, ItemId item, ItemVersion read, int joins) {
        cluster.truth(item).computedFrom.put(id, read);
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8(Long.toString(id.number()))),
                new Mutation.Expiry.Keep(),
                Mutation.Condition.ALWAYS,
                false);
        var conditional = new Mutation.IfVersion(read, Mutation.Condition.IF_PRESENT, KeyReservation.Request.NONE, put);
        return new PartitionStore.Write(item, read.epoch(), conditional, false, false, false, joins);
    }
}
