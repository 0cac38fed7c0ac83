package io.foreshard.controlplane.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.PartitionId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Remembers which stores have gone back to an earlier state, until an operator has reconciled them. Thread-safe; calls block. */
public record StoreRollbacks(EtcdClient client) {

    /**
     * @param stateOf the time of the stamp that the store came back with, if it had one; writes before it are not lost
     * @param hasLostMoves whether the store had also missed changes of homes
     */
    public record Rollback(Instant noticed, Optional<Instant> stateOf, boolean hasLostMoves) {

        /** Continues a sentence that begins with the partition. */
        public String describe() {
            return "was found at " + noticed.truncatedTo(ChronoUnit.SECONDS)
                    + " to have gone back, and may lack writes since "
                    + stateOf.map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                            .orElse("before its first stamp");
        }
    }

    public Optional<Rollback> of(PartitionId partition) {
        return client.find(key(partition)).map(StoreRollbacks::decode);
    }

    /** Several processes notice the same rollback. The first report stays, unless a later one knows of lost moves. */
    public void note(PartitionId partition, Rollback rollback) {
        if (of(partition)
                .filter(known -> known.hasLostMoves() || !rollback.hasLostMoves())
                .isPresent()) {
            return;
        }
        ObjectNode node = Json.object()
                .put("noticed", rollback.noticed().toEpochMilli())
                .put("lostMoves", rollback.hasLostMoves());
        rollback.stateOf().ifPresent(time -> node.put("stateOf", time.toEpochMilli()));
        List<Cmp> compares = rollback.hasLostMoves() ? List.of() : List.of(Ops.unchanged(key(partition), 0));
        client.change("note that " + partition + " has gone back", compares, Ops.put(key(partition), Json.bytes(node)));
    }

    public void forget(PartitionId partition) {
        client.change("forget that " + partition + " has gone back", List.of(), Ops.delete(key(partition)));
    }

    private static Rollback decode(KeyValue stored) {
        return Json.read(
                stored,
                node -> new Rollback(
                        Json.instant(node, "noticed"),
                        Json.optionalInstant(node, "stateOf"),
                        node.path("lostMoves").asBoolean()));
    }

    private String key(PartitionId partition) {
        return client.keys().rollbacks() + partition;
    }
}
