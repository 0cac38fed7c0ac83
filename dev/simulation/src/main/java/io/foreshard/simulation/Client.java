package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.ReadOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One connection to a sidecar, with one operation at a time: writes, and reads, strict, from the cache, and from shadows. Mutable; belongs to one thread.
 */
final class Client extends Actor {

    private static final long FINAL_RETRY_MICROS = 300_000;
    private static final long SHADOW_TIMEOUT_MICROS = 400_000;
    private static final long MAX_LIFE_MILLIS = 3_000;

    private final Sidecar sidecar;
    private final String name;
    private final AnswerChecks checks;
    private final long maxThinkMicros;
    private final double deletes;
    private final List<ItemId> toReadFinally = new ArrayList<>();
    private long operations;
    private boolean finishing;
    private boolean onlyUsesCache;

    /** One write, however often it is sent; the floor is what had been answered before it was first. */
    record Write(ItemId item, WriteId id, Mutation mutation, ItemVersion floor) {}

    Client(Sidecar sidecar, String name) {
        super(sidecar.cluster, sidecar.node, SHADOW_TIMEOUT_MICROS);
        this.sidecar = sidecar;
        this.name = name;
        this.checks = new AnswerChecks(cluster, name);
        this.maxThinkMicros = dice.between(20_000, world.forgets ? 1_200_000 : 400_000);
        this.deletes = world.forgets ? dice.oneOf(0.5, 0.8, 0.9) : 0;
        this.toReadFinally.addAll(cluster.values());
    }

    /** Makes it a client that never writes, and asks a home only if the cache has no copy. Its sidecar then keeps a copy for as long as it may. */
    Client onlyUsingCache() {
        onlyUsesCache = true;
        return this;
    }

    void start() {
        afterBetween(0, maxThinkMicros, this::next);
    }

    /** From now on it only makes sure that every item can be read. */
    void finish() {
        finishing = true;
    }

    boolean isFinished() {
        return finishing && toReadFinally.isEmpty();
    }

    private void thenNext() {
        afterBetween(1_000, finishing ? 2_000 : maxThinkMicros, this::next);
    }

    private void next() {
        if (finishing) {
            toReadFinally.stream().findFirst().ifPresent(this::read);
            return;
        }
        ItemId item = dice.pick(cluster.valuesInUse());
        if (onlyUsesCache) {
            readBounded(item);
            return;
        }
        switch (dice.below(5)) {
            case 0, 1 -> write(item);
            case 2 -> read(item);
            case 3 -> readBounded(item);
            default -> cluster.shadowOf(item).ifPresentOrElse(shadow -> readShadow(item, shadow), () -> read(item));
        }
    }

    private void write(ItemId item) {
        operations++;
        WriteId id = new WriteId(name, operations);
        ItemVersion floor = checks.floor(item);
        Write write = new Write(item, id, mutation(floor), floor);
        sidecar.write(
                write,
                (itemVersion, accepted) -> {
                    checks.write(write, itemVersion, accepted);
                    thenNext();
                },
                reason -> {
                    checks.givenUp(write, reason);
                    thenNext();
                });
    }

    /** @param seen the latest state that any client was answered, which a script would have read */
    private Mutation mutation(ItemVersion seen) {
        if (world.forgets && dice.chance(deletes)) {
            return new Mutation.Delete(false);
        }
        StringValue text = new StringValue(Bytes.utf8(Long.toString(operations)));
        long life = dice.between(1, MAX_LIFE_MILLIS);
        Expiry soon = dice.chance(0.5) ? new Expiry.After(life) : new Expiry.At(nowMillis() + life);
        return switch (dice.below(9)) {
            case 0 -> new Mutation.Delete(false);
            case 1 -> new Mutation.Append(Bytes.utf8("1"));
            case 2 -> new Mutation.Put(text, new Expiry.Never(), Condition.ALWAYS, true);
            case 3 -> new Mutation.Put(text, new Expiry.Keep(), Condition.IF_ABSENT, false);
            case 4 -> new Mutation.Put(text, soon, Condition.ALWAYS, false);
            case 5 -> new Mutation.Expire(dice.chance(0.5) ? soon : new Expiry.Never(), false);
            case 6 -> new Mutation.IfVersion(seen, new Mutation.Put(text, new Expiry.Keep(), Condition.ALWAYS, false));
            default -> new Mutation.Add(1);
        };
    }

    private void read(ItemId item) {
        ItemVersion floor = checks.floor(item);
        sidecar.read(item, (itemVersion, read) -> hasRead(item, itemVersion, read, floor), () -> {
            if (finishing) {
                after(FINAL_RETRY_MICROS, this::next);
            } else {
                thenNext();
            }
        });
    }

    private void hasRead(ItemId item, ItemVersion itemVersion, ReadOutcome.Answered read, ItemVersion floor) {
        checks.read(item, itemVersion, read, floor);
        if (finishing) {
            toReadFinally.remove(item);
        }
        thenNext();
    }

    private void readBounded(ItemId item) {
        sidecar.refresher.used(item);
        Optional<SidecarCache.Copy> copy = sidecar.cache.peek(item, nowMillis());
        if (copy.isEmpty()) {
            read(item);
            return;
        }
        world.log(() -> name + " is served " + copy.get().itemVersion() + " of " + item + " from the cache");
        checks.cached(item, copy.get());
        thenNext();
    }

    /** The demand that a shadow on probation waits for. */
    private void readShadow(ItemId item, PartitionId shadow) {
        StoreServer store = cluster.store(shadow);
        Supplier<ReadOutcome> service = () -> {
            ReadOutcome outcome = store.store.readShadow(item);
            if (outcome instanceof ReadOutcome.Answered answered) {
                checks.shadow(item, answered);
            }
            return outcome;
        };
        ask(store.node, "read shadow", service, outcome -> thenNext()).onFailure(code -> thenNext());
    }
}
