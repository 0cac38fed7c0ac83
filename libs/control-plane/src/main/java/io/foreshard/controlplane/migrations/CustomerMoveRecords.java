package io.foreshard.controlplane.migrations;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.core.PartitionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The moves of whole customers that were accepted and have not ended, at most one per customer. A record holds only the request: how far the move has got
 * follows from the map and the stores. Thread-safe; calls block.
 */
public final class CustomerMoveRecords {

    private final EtcdClient client;
    private final EtcdKeys keys;

    /**
     * A request to move a customer. Immutable.
     *
     * @param id of the request
     * @param trigger what led to it, as the request names it
     * @param deadline clock time until which the move waits for other migrations of its items
     */
    public record Move(
            String id,
            String customerId,
            PartitionId source,
            PartitionId target,
            String trigger,
            Instant deadline,
            String reason) {}

    public CustomerMoveRecords(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    /** Records the move unless its customer has one, and returns the one that is recorded now. */
    public Move add(Move move) {
        String key = keys.customerMove(move.customerId());
        TxnResponse answer = client.await(client.transact(
                "record the move of customer " + move.customerId(),
                List.of(Ops.unchanged(key, 0)),
                List.of(Ops.put(key, encode(move))),
                List.of(Ops.get(key))));
        return answer.isSucceeded() ? move : decode(Ops.found(answer, 0).orElseThrow());
    }

    /** The move of this customer that is under way. */
    public Optional<Move> of(String customerId) {
        return client.find(keys.customerMove(customerId)).map(CustomerMoveRecords::decode);
    }

    /** All moves that are under way, ordered by customer. */
    public List<Move> list() {
        return client.list(keys.customerMoves()).stream()
                .map(CustomerMoveRecords::decode)
                .toList();
    }

    /** Follows the moves, by their customer. The listener is called after each change and must not block. */
    public WatchedKeys<Move> watch(Runnable listener) {
        return new WatchedKeys<>(client, keys.customerMoves(), CustomerMoveRecords::decode, changed -> listener.run());
    }

    /** Removes the record of this move, but not that of a later one. */
    public void remove(Move move) {
        String key = keys.customerMove(move.customerId());
        client.find(key)
                .filter(stored -> decode(stored).id().equals(move.id()))
                .ifPresent(stored -> client.change(
                        "end the move of customer " + move.customerId(),
                        List.of(Ops.unchanged(key, stored.getModRevision())),
                        Ops.delete(key)));
    }

    private static ByteSequence encode(Move move) {
        return Json.bytes(Json.object()
                .put("id", move.id())
                .put("customer", move.customerId())
                .put("source", move.source().name())
                .put("target", move.target().name())
                .put("trigger", move.trigger())
                .put("deadline", move.deadline().toEpochMilli())
                .put("reason", move.reason()));
    }

    private static Move decode(KeyValue stored) {
        return Json.read(
                stored,
                node -> new Move(
                        Json.text(node, "id"),
                        Json.text(node, "customer"),
                        new PartitionId(Json.text(node, "source")),
                        new PartitionId(Json.text(node, "target")),
                        Json.text(node, "trigger"),
                        Json.instant(node, "deadline"),
                        Json.text(node, "reason")));
    }
}
