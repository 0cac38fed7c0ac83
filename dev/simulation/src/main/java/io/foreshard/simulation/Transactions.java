package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.KeyWatch;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.ReadOutcome;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs transactions with and without a watch, many at a time. Each may be paused after any of its reads, for long enough that its key lives a whole life.
 * None has a timeout, so that nothing rests on a clock. Mutable; belongs to one thread.
 */
final class Transactions extends Actor {

    /** Seeds with any other bug run no transactions, so that its search takes no longer. */
    static final Set<Bug> BUGS =
            Set.of(Bug.PAUSED_TRANSACTION_COMMITS, Bug.SECOND_LIFE_TAKEN_FOR_MOVE, Bug.OLD_COPY_RAISES_NO_FLOOR);

    private static final String NAME = "a transaction";
    private static final long MAX_GAP_MICROS = 800_000;
    private static final long POLL_MICROS = 50_000;

    private final Sidecar sidecar;
    private final AnswerChecks checks = new AnswerChecks(cluster, NAME);
    private long operations;

    /** @param since the state after which the key must not have been written */
    private record Watch(KeyWatch rule, ItemVersion since) {}

    Transactions(Sidecar sidecar) {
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
        ItemId item = dice.pick(cluster.valuesInUse());
        if (dice.chance(0.5)) {
            round(item, Optional.empty());
        } else {
            read(item, (state, isPresent) -> round(item, Optional.of(new Watch(KeyWatch.of(state, isPresent), state))));
        }
    }

    private void round(ItemId item, Optional<Watch> watch) {
        read(item, (state, isPresent) -> {
            if (watch.isEmpty()) {
                commit(item, state, isPresent, () -> round(item, watch));
            } else {
                judge(item, watch.get(), state, isPresent);
            }
        });
    }

    private void judge(ItemId item, Watch watch, ItemVersion state, boolean isPresent) {
        KeyWatch next = watch.rule().afterRead(state, isPresent);
        Consumer<KeyWatch> repeat = rule -> round(item, Optional.of(new Watch(rule, watch.since())));
        if (next.stage() == KeyWatch.Stage.IN_DOUBT) {
            readSibling(item, sibling -> repeat.accept(next.afterReadOfSibling(sibling)));
        } else if (next.stage() == KeyWatch.Stage.HOLDS) {
            boolean hitsNoLife =
                    watch.rule().stage() == KeyWatch.Stage.HOLDS && !ForgettingRules.hasRecord(state.version());
            Truth truth = cluster.truth(item);
            if (truth.writesBefore(state) != truth.writesBefore(watch.since()) && !hitsNoLife) {
                throw new Violation(
                        "a watch notices every write", item + " was watched at " + watch.since() + ", and is " + state);
            }
            commit(item, state, isPresent, () -> repeat.accept(next));
        }
    }

    private void readSibling(ItemId item, Consumer<Optional<ItemVersion>> then) {
        if (world.has(Bug.SECOND_LIFE_TAKEN_FOR_MOVE)) {
            then.accept(Optional.of(new ItemVersion(0, 0)));
            return;
        }
        ItemId sibling = new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER);
        askEtcd("read map", () -> cluster.map.homeOfCustomer(item), home -> {
            StoreServer server = cluster.store(home.partition());
            ask(
                    server.node,
                    "read sibling",
                    () -> server.store.read(sibling, home.epoch()),
                    outcome -> then.accept(
                            outcome instanceof ReadOutcome.Answered read
                                    ? Optional.of(new ItemVersion(home.epoch(), read.version()))
                                    : Optional.empty()));
        });
    }

    private void commit(ItemId item, ItemVersion read, boolean isPresent, Runnable afterConflict) {
        WriteId id = new WriteId(NAME, ++operations);
        Mutation change = isPresent && dice.chance(0.5)
                ? new Mutation.Delete(false)
                : new Mutation.Put(
                        new StringValue(Bytes.utf8(Long.toString(operations))),
                        new Mutation.Expiry.Keep(),
                        isPresent ? Condition.IF_PRESENT : Condition.IF_ABSENT,
                        false);
        Client.Write write = new Client.Write(item, id, new Mutation.IfVersion(read, change), checks.floor(item));
        cluster.truth(item).computedFrom.put(id, read);
        sidecar.write(
                write,
                (itemVersion, accepted) -> {
                    checks.write(write, itemVersion, accepted);
                    if (accepted.reply() instanceof Mutation.Reply.NotPerformed) {
                        afterConflict.run();
                    }
                },
                reason -> checks.givenUp(write, reason));
    }

    private void read(ItemId item, BiConsumer<ItemVersion, Boolean> then) {
        if (!world.profile().isTurmoil()) {
            return;
        }
        ItemVersion floor = checks.floor(item);
        sidecar.read(
                item,
                (state, read) -> {
                    checks.read(item, state, read, floor);
                    Runnable next = () -> then.accept(state, read.value().isPresent());
                    if (dice.chance(0.6)) {
                        awaitLookAlike(item, state, next);
                    } else {
                        after(1, next);
                    }
                },
                () -> {});
    }

    /** Pauses until the worst moment, at which the key has the same version again: after a move, or in another life. */
    private void awaitLookAlike(ItemId item, ItemVersion read, Runnable then) {
        after(POLL_MICROS, () -> {
            Truth truth = cluster.truth(item);
            long version = cluster.store(truth.latest().partition()).store.versionOf(item);
            boolean hasLived = !truth.isLatest(read);
            boolean hasMoved = truth.latest().epoch() != read.epoch();
            if (version == read.version() && (hasLived || (hasMoved && dice.chance(0.1)))) {
                then.run();
            } else if (world.profile().isTurmoil()) {
                awaitLookAlike(item, read, then);
            }
        });
    }
}
