package io.foreshard.controlplane.homes;

import com.google.common.collect.Lists;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.core.ItemId;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.retirement.RetirementPlan;
import io.foreshard.core.retirement.RetirementSignal;
import io.foreshard.core.retirement.RetirementSignal.Answered;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Performs the effects that a retirement has on etcd. Every change compares the head, so a process that is late changes nothing. Thread-safe; calls block. */
public record RetirementRegister(EtcdClient client) {
    /** By default etcd takes 128 operations in a transaction. */
    private static final int KEYS_PER_TRANSACTION = 100;

    public RetirementHead head() {
        return RetirementCodec.head(client.find(keys().retirement()));
    }

    public boolean isMarked(String customerId) {
        return client.find(keys().retirementMark(customerId)).isPresent();
    }

    public RetirementSignal.Seen look() {
        TxnResponse found = client.await(client.readAll(
                "the open retirement", List.of(Ops.get(keys().retirement()), Ops.get(keys().retirementPlan()))));
        return new RetirementSignal.Seen(
                RetirementCodec.head(Ops.found(found, 0)), RetirementCodec.plan(Ops.found(found, 1)));
    }

    public RetirementSignal write(RetirementHead next, RetirementPlan plan) {
        List<Cmp> compares = new ArrayList<>(List.of(unchanged(keys(), next)));
        long offset = 0;
        if (next.takesEpoch()) {
            EpochBase base = EpochBase.read(client);
            compares.add(base.unchanged());
            offset = base.value();
        }
        List<Op> changes = new ArrayList<>(List.of(Ops.put(keys().retirement(), RetirementCodec.encode(next, offset))));
        if (next.isOpen()) {
            changes.add(Ops.put(keys().retirementPlan(), RetirementCodec.encode(plan)));
        } else {
            changes.add(Ops.delete(keys().retirementPlan()));
            changes.add(Op.delete(
                    EtcdKeys.bytes(keys().retirementMarks()),
                    DeleteOption.builder().isPrefix(true).build()));
        }
        TxnResponse answer = client.change("record a step of a retirement", compares, changes.toArray(Op[]::new));
        long revision = answer.getHeader().getRevision();
        return answer.isSucceeded()
                ? new RetirementSignal.Seen(next.writtenAt(revision, revision + offset), plan)
                : Answered.REFUSED;
    }

    public Answered mark(RetirementHead head, Collection<String> customerIds, Collection<ItemId> items) {
        Stream<String> marks = Stream.concat(
                customerIds.stream().map(keys()::retirementMark), items.stream().map(keys()::retirementMark));
        return change(
                "mark the candidates of a retirement",
                head,
                marks.map(mark -> Ops.put(mark, Json.bytes(Json.object()))));
    }

    public Answered removeEntries(RetirementHead head, RetirementPlan plan) {
        Stream<String> entries = Stream.concat(
                plan.ended().stream().map(keys()::mapItem),
                plan.customers().stream().map(keys()::mapCustomer));
        return change("remove retired entries from the shard map", head, entries.map(Ops::delete));
    }

    /** Returns whether a reservation from before this head is still open. That of a customer who is closed for an erasure reaches no store, and does not count. */
    public boolean hasEarlierReservation(RetirementHead head) {
        GetOption earlier = GetOption.builder()
                .isPrefix(true)
                .withMaxModRevision(head.revision())
                .withKeysOnly(true)
                .withLimit(KEYS_PER_TRANSACTION)
                .build();
        GetResponse found = client.await(client.get(keys().assignments(), earlier));
        List<String> reserved = found.getKvs().stream()
                .map(stored -> EtcdKeys.afterBucket(EtcdKeys.text(stored.getKey()), keys().assignments()))
                .toList();
        return found.isMore()
                || (!reserved.isEmpty()
                        && !new ErasureRegister(client).closedCustomers().containsAll(reserved));
    }

    static Cmp unchanged(EtcdKeys keys, RetirementHead head) {
        return Ops.unchanged(keys.retirement(), head.revision());
    }

    private Answered change(String what, RetirementHead head, Stream<Op> changes) {
        List<CompletableFuture<TxnResponse>> answers = Lists.partition(changes.toList(), KEYS_PER_TRANSACTION).stream()
                .map(page -> client.transact(what, List.of(unchanged(keys(), head)), page, List.of()))
                .toList();
        return answers.stream().map(client::await).allMatch(TxnResponse::isSucceeded)
                ? Answered.DONE
                : Answered.REFUSED;
    }

    private EtcdKeys keys() {
        return client.keys();
    }
}
