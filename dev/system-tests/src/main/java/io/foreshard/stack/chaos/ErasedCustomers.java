package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.chaos.Violation.Kind;
import io.foreshard.stack.shop.ShopCustomer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Customers that {@code foreshard erase} erases while their items are cached, moved and written. What was acknowledged before the command must be gone
 * after it and stay gone, and what is written after it must be kept. A write without an answer may take effect at any later time, so nothing is required
 * of it. For one thread.
 */
final class ErasedCustomers implements AutoCloseable {

    private static final String BEFORE = "erase-me;";
    private static final String DURING = "overlaps;";
    private static final String AFTER = "returned;";
    private static final int KEYS = 4;
    private static final long WRITE_PAUSE_MILLIS = 200;

    /** The stack has no jobs, so each erasure waits this long for them. */
    private static final String TIMEOUT_SECONDS = "5";

    private final LocalStack stack;
    private final Operator operator;
    private final Consumer<ItemId> mover;
    private final List<ForeshardDataSource> shops;
    private final List<SidecarConnection> strict;
    private final List<SidecarConnection> bounded;
    private final ForbiddenPlaces everywhere;
    private final Tasks writer = new Tasks("chaos-erasure-writer", 1);
    private final List<Erased> erased = new ArrayList<>();
    private int round;

    /**
     * @param gone the keys and rows that were written before the erasure only
     * @param busy the key that was written before, during and after it
     */
    private record Erased(List<ItemId> gone, ItemId busy) {}

    /**
     * @param mover requests a migration
     * @param shops one per region, or none in a run without tables
     */
    ErasedCustomers(LocalStack stack, Operator operator, Consumer<ItemId> mover, List<ForeshardDataSource> shops) {
        this.stack = stack;
        this.operator = operator;
        this.mover = mover;
        this.shops = shops;
        this.strict = operator.connect("leaver", true);
        this.bounded = operator.connect("leaver-bounded", false);
        this.everywhere = ForbiddenPlaces.everywhere(stack.configuration());
    }

    void eraseOne() throws InterruptedException {
        String customer = "leaver." + ++round;
        ItemId busy = new ItemId(customer, "busy");
        if (sidecar(0).append(busy, BEFORE).isEmpty()) {
            return;
        }
        Erased one = new Erased(fill(customer), busy);
        mover.accept(round % 2 == 0 ? new ItemId(customer, ItemId.WHOLE_CUSTOMER) : busy);
        if (eraseWhileWriting(busy) && writeAgain(busy)) {
            check(one);
            erased.add(one);
        }
    }

    private SidecarConnection sidecar(int number) {
        return strict.get((round + number) % strict.size());
    }

    /** Returns the items whose writes were acknowledged. Some of them move, so that the erasure meets shadows and old copies. */
    private List<ItemId> fill(String customer) {
        List<ItemId> items = new ArrayList<>();
        for (int number = 0; number < KEYS; number++) {
            ItemId item = new ItemId(customer, "key" + number);
            if (sidecar(number).append(item, BEFORE).isPresent()) {
                items.add(item);
                bounded.forEach(sidecar -> sidecar.read(item));
                if (number % 2 == 0) {
                    mover.accept(item);
                }
            }
        }
        if (!shops.isEmpty()) {
            ShopCustomer buyer = new ShopCustomer(customer, shops.get(round % shops.size()));
            if (buyer.open(true).isPresent()) {
                buyer.buy(orders -> {});
                items.add(buyer.item());
                mover.accept(buyer.item());
            }
        }
        return items;
    }

    private boolean eraseWhileWriting(ItemId busy) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        writer.start(() -> {
            for (int number = 0; !ended.await(WRITE_PAUSE_MILLIS, TimeUnit.MILLISECONDS); number++) {
                sidecar(number).append(busy, DURING);
            }
        });
        boolean isErased = operator.run("erase", busy.customerId(), "--yes", "--timeout", TIMEOUT_SECONDS);
        ended.countDown();
        writer.awaitAll(Operator.TIMEOUT);
        return isErased;
    }

    private boolean writeAgain(ItemId busy) throws InterruptedException {
        return operator.repeat(
                busy.key(),
                "no write is accepted after the erasure",
                () -> sidecar(1).append(busy, AFTER).isPresent());
    }

    private void check(Erased one) throws InterruptedException {
        everywhere
                .findInAll(one.gone(), BEFORE)
                .forEach((item, place) -> operator.note(Kind.LEFT_BEHIND, item.key(), "erased, but " + place));
        for (SidecarConnection sidecar : strict) {
            operator.repeat(one.busy().key(), "no read is answered after the erasure", () -> {
                Optional<String> value = sidecar.readWhole(one.busy());
                value.ifPresent(read -> checkValue(one.busy(), read));
                return value.isPresent();
            });
        }
    }

    private void checkValue(ItemId busy, String value) {
        if (value.contains(BEFORE)) {
            operator.note(Kind.LEFT_BEHIND, busy.key(), "erased, but a strict read returns " + value);
        }
        if (!value.contains(AFTER)) {
            operator.note(Kind.LOST, busy.key(), "the write after the erasure is missing from '" + value + "'");
        }
    }

    /** Checks all customers again, because a stalled executor may have brought a value back. No migration may be under way. */
    void audit() throws InterruptedException {
        Map<String, FinalState.Item> owners = new HashMap<>();
        try (DirectStores stores = DirectStores.open(stack.configuration())) {
            for (Erased one : erased) {
                check(one);
                owners.put(one.busy().key(), FinalState.Item.of(one.busy(), Optional.of(AFTER), true, stores));
            }
        }
        new FinalState(owners, List.of())
                .violations()
                .forEach(found -> operator.note(found.kind(), found.key(), found.story()));
    }

    int count() {
        return erased.size();
    }

    @Override
    public void close() {
        writer.close();
        strict.forEach(SidecarConnection::close);
        bounded.forEach(SidecarConnection::close);
        everywhere.close();
    }
}
