package io.foreshard.controlplane.homes;

import com.google.common.collect.Lists;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.homes.CustomerView;
import io.foreshard.core.homes.HomeEffect;
import io.foreshard.core.homes.HomeSignal;
import io.foreshard.core.homes.HomeSignal.Answered;
import io.foreshard.core.homes.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Performs the effects that a change of a customer's home has on etcd. A call for many customers has all its transactions in flight together, and answers in the
 * order asked. Thread-safe; calls block.
 */
public record Reservations(EtcdClient client) {

    /** By default etcd takes 128 operations in a transaction, those of a nested one included. */
    private static final int CHANGES_PER_TRANSACTION = 100;

    private static final int READS_PER_CUSTOMER = 3;
    private static final int CUSTOMERS_PER_READ = 40;

    /** Follows the revision of each reservation, under a name that {@link #customerOf} reads. */
    public WatchedKeys<Long> watchRevisions() {
        return WatchedKeys.shortLived(client, client.keys().assignments(), KeyValue::getModRevision);
    }

    public static String customerOf(String watchedName) {
        return EtcdKeys.afterBucket(watchedName, "");
    }

    public List<HomeSignal> look(List<HomeEffect.Look> looks) {
        return inParallel(looks.stream().map(HomeEffect.Look::customerId).toList(), CUSTOMERS_PER_READ, this::read);
    }

    private CompletableFuture<List<HomeSignal>> read(List<String> customerIds) {
        EtcdKeys keys = client.keys();
        List<Op> reads =
                new ArrayList<>(List.of(Ops.get(keys.rule()), Ops.get(keys.epochFloor()), Ops.get(keys.retirement())));
        int first = reads.size();
        for (String customerId : customerIds) {
            reads.add(Ops.get(keys.mapCustomer(customerId)));
            reads.add(PagedRange.of(keys.itemsOf(customerId), 0).firstPage());
            reads.add(Ops.get(keys.assignment(customerId)));
        }
        return client.readAll("the homes of customers", reads).thenApply(answer -> {
            DefaultRule rule = Ops.found(answer, 0).map(MapCodec::rule).orElseThrow(new ShardMap(client)::noRule);
            EpochBase base = EpochBase.of(keys.epochFloor(), Ops.found(answer, 1));
            long forgottenUpTo = RetirementCodec.head(Ops.found(answer, 2)).forgottenUpTo();
            List<GetResponse> all = answer.getGetResponses();
            List<List<GetResponse>> byCustomer = Lists.partition(all.subList(first, all.size()), READS_PER_CUSTOMER);
            return IntStream.range(0, customerIds.size())
                    .mapToObj(i -> seen(customerIds.get(i), byCustomer.get(i), rule, base, forgottenUpTo))
                    .toList();
        });
    }

    private HomeSignal seen(
            String customerId, List<GetResponse> reads, DefaultRule rule, EpochBase base, long forgottenUpTo) {
        Optional<MapEntry> own = Ops.first(reads.get(0)).map(MapCodec::entry);
        Home present = own.map(MapEntry::home).orElseGet(() -> rule.homeOf(customerId));
        long revision = own.map(MapEntry::modRevision).orElse(0L);
        int prefix = client.keys().itemsOf(customerId).length();
        boolean hasItems = reads.get(1).getKvs().stream()
                .map(stored ->
                        new ItemId(customerId, EtcdKeys.text(stored.getKey()).substring(prefix)))
                .anyMatch(item -> !rule.isOfTables(item));
        Optional<Reservation> reservation =
                Ops.first(reads.get(2)).map(stored -> ReservationCodec.decode(customerId, present, revision, stored));
        var offset = new CustomerView.EpochOffset(base.value(), base.modRevision());
        return new HomeSignal.Seen(
                new CustomerView(customerId, present, revision, hasItems, offset, forgottenUpTo, reservation));
    }

    public List<HomeSignal> reserve(List<HomeEffect.Reserve> wanted) {
        return inParallel(wanted, CHANGES_PER_TRANSACTION, this::reserveTogether);
    }

    private CompletableFuture<List<HomeSignal>> reserveTogether(List<HomeEffect.Reserve> wanted) {
        List<Op> changes = wanted.stream().map(this::reservation).toList();
        return client.transact("reserve an epoch for customers", List.of(), changes, List.of())
                .thenApply(answer -> {
                    List<TxnResponse> outcomes = answer.getTxnResponses();
                    long revision = answer.getHeader().getRevision();
                    return IntStream.range(0, wanted.size())
                            .<HomeSignal>mapToObj(i -> outcomes.get(i).isSucceeded()
                                    ? new HomeSignal.Reserved(wanted.get(i).madeAt(revision))
                                    : Answered.REFUSED)
                            .toList();
                });
    }

    private Op reservation(HomeEffect.Reserve wanted) {
        EtcdKeys keys = client.keys();
        CustomerView view = wanted.view();
        String key = keys.assignment(view.customerId());
        ItemId all = new ItemId(view.customerId(), ItemId.WHOLE_CUSTOMER);
        return Ops.nested(
                List.of(
                        Ops.unchanged(key, 0),
                        Ops.unchanged(keys.mapCustomer(view.customerId()), view.presentRevision()),
                        Ops.unchanged(keys.retirementMark(view.customerId()), 0),
                        // The next home could be a store that has copies of the customer's migration.
                        Ops.unchanged(keys.record(all), 0),
                        Ops.unchanged(keys.parkedRecord(all), 0),
                        // A sidecar may not know yet, and the partition may have been found empty already.
                        Ops.unchanged(keys.evacuate(wanted.next()), 0),
                        Ops.unchanged(keys.epochFloor(), view.offset().revision())),
                List.of(Ops.put(key, ReservationCodec.encode(wanted))),
                List.of());
    }

    public List<HomeSignal> end(List<HomeEffect.End> ends) {
        return inParallel(ends, CHANGES_PER_TRANSACTION, this::endTogether);
    }

    private CompletableFuture<List<HomeSignal>> endTogether(List<HomeEffect.End> ends) {
        List<Op> changes = ends.stream()
                .map(end -> end.publishes() ? publication(end.reservation()) : cancellation(end.reservation()))
                .toList();
        return client.transact("end the assignments of customers", List.of(), changes, List.of())
                .thenApply(answer -> answer.getTxnResponses().stream()
                        .<HomeSignal>map(outcome -> new Answered(outcome.isSucceeded()))
                        .toList());
    }

    private Op publication(Reservation reservation) {
        String entry = client.keys().mapCustomer(reservation.customerId());
        MapEntry value = new MapEntry(
                reservation.next(), Optional.of(reservation.present().partition()), reservation.handover(), 0);
        return Ops.nested(
                List.of(unchanged(reservation), Ops.unchanged(entry, reservation.presentRevision())),
                List.of(Ops.put(entry, MapCodec.encode(value)), Ops.delete(keyOf(reservation))),
                List.of());
    }

    private Op cancellation(Reservation reservation) {
        return Ops.nested(List.of(unchanged(reservation)), List.of(Ops.delete(keyOf(reservation))), List.of());
    }

    public void addEntries(Reservation reservation, List<ItemId> items) {
        ByteSequence entry = MapCodec.encode(reservation.present());
        for (List<ItemId> page : Lists.partition(items, CHANGES_PER_TRANSACTION)) {
            Op[] additions = page.stream()
                    .map(client.keys()::mapItem)
                    .map(key -> Ops.nested(List.of(Ops.unchanged(key, 0)), List.of(Ops.put(key, entry)), List.of()))
                    .toArray(Op[]::new);
            client.change(
                    "enter the items of customer " + reservation.customerId(),
                    List.of(unchanged(reservation)),
                    additions);
        }
    }

    public void restore(CustomerView view, Home known) {
        String entry = client.keys().mapCustomer(view.customerId());
        String reservation = client.keys().assignment(view.customerId());
        client.change(
                "restore the home of customer " + view.customerId(),
                List.of(Ops.unchanged(entry, view.presentRevision()), Ops.unchanged(reservation, 0)),
                Ops.put(entry, MapCodec.encode(known)));
    }

    private Cmp unchanged(Reservation reservation) {
        return Ops.unchanged(keyOf(reservation), reservation.revision());
    }

    private String keyOf(Reservation reservation) {
        return client.keys().assignment(reservation.customerId());
    }

    /** Returns the customers that have a reservation. */
    public List<String> customers() {
        String prefix = client.keys().assignments();
        return client.list(prefix).stream()
                .map(stored -> EtcdKeys.afterBucket(EtcdKeys.text(stored.getKey()), prefix))
                .toList();
    }

    private <T, R> List<R> inParallel(List<T> all, int perCall, Function<List<T>, CompletableFuture<List<R>>> call) {
        List<CompletableFuture<List<R>>> calls =
                Lists.partition(all, perCall).stream().map(call).toList();
        return calls.stream().flatMap(answer -> client.await(answer).stream()).toList();
    }
}
