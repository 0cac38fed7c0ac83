package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.simulation.SidecarCache.Copy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * A sidecar: its cache, and its way to the homes by its own, perhaps stale, view of the map, and on by core's routing. Mutable;
 * belongs to one thread.
 */
final class Sidecar extends Actor {

    private static final Routing ROUTING = new Routing(
            Duration.ofMillis(1_500), Duration.ofMillis(2_500), Duration.ofMillis(10), Duration.ofMillis(200));
    private static final long TIMEOUT_MICROS = 400_000;
    private static final double EVICTION_CHANCE = 0.2;
    private static final long PLACING_MICROS = 500_000;

    /** Stands for creating and deleting an item in one step: it raises the version of an absent item, and its value expires at once. */
    private static final Mutation TRACE =
            new Mutation.Put(new StringValue(Bytes.utf8("0")), new Expiry.After(1), Condition.IF_ABSENT, false);

    final SidecarCache cache = new SidecarCache(cluster);
    final ModelRefresher refresher = new ModelRefresher(
            cluster, node, item -> fetch(item, (itemVersion, read) -> {}, () -> {}, Bug.REFRESH_WITHOUT_TOKEN));
    private final ChangeFollower changes = new ChangeFollower(cluster, node, cache, refresher);
    private final Map<ItemId, Home> believed = new HashMap<>();
    private final ModelLookUps lookUps = new ModelLookUps(cluster, node);
    private long traces;

    /** Where it creates new customers. One without local first homes leaves that to the rule. */
    private final Optional<PartitionId> local =
            dice.chance(0.8) ? Optional.of(dice.pick(cluster.stores).id()) : Optional.empty();

    Sidecar(Cluster cluster, Node node) {
        super(cluster, node, TIMEOUT_MICROS);
        cluster.residency.subscribe(node);
        cluster.etcd.watch(
                node,
                "map/",
                key -> cluster.items().stream()
                        .filter(item -> ShardMapView.itemKey(item).equals(key))
                        .forEach(item -> refresh(item, home -> {})));
    }

    /** A strict read, which fills the cache. */
    void read(ItemId item, BiConsumer<ItemVersion, ReadOutcome.Answered> then, Runnable givenUp) {
        fetch(item, then, givenUp, Bug.CACHE_FILL_WITHOUT_TOKEN);
    }

    private void fetch(
            ItemId item, BiConsumer<ItemVersion, ReadOutcome.Answered> then, Runnable givenUp, Bug uncheckedWith) {
        long token = cache.token(item);
        run(new Operation<ReadOutcome>(item) {
            @Override
            Network.Service<ReadOutcome> request(StoreServer store, long epoch) {
                return answer -> answer.accept(store.read(item, epoch));
            }

            @Override
            void giveUp(Routing.Reason reason) {
                givenUp.run();
            }

            @Override
            void answered(ReadOutcome outcome, Home home, long askedAtMillis) {
                if (outcome instanceof ReadOutcome.Answered read) {
                    ItemVersion itemVersion = new ItemVersion(home.epoch(), read.version());
                    then.accept(itemVersion, read);
                    Copy copy = new Copy(read.value(), itemVersion, askedAtMillis, changes.watermark(home.partition()));
                    cache.fill(item, copy, token, nowMillis(), uncheckedWith);
                } else {
                    refused(((ReadOutcome.Refused) outcome).refusal(), home);
                }
            }
        });
    }

    /** @param earlier the attempts that were made under the same operation id */
    void write(
            Client.Write write,
            WriteAttempts earlier,
            BiConsumer<ItemVersion, WriteOutcome.Accepted> then,
            Consumer<Routing.Reason> givenUp) {
        long token = cache.token(write.item());
        run(new Writing(
                write,
                earlier,
                (itemVersion, accepted) -> {
                    cache.wrote(write.item(), itemVersion, token, nowMillis());
                    then.accept(itemVersion, accepted);
                },
                givenUp));
    }

    /** A write on its way, which may have to find a home for a new customer or a new item first. */
    private final class Writing extends Operation<WriteOutcome> {

        private final Client.Write write;
        private final BiConsumer<ItemVersion, WriteOutcome.Accepted> then;
        private final Optional<PartitionId> forbidden;
        private final Consumer<Routing.Reason> givenUp;
        private WriteAttempts earlier;
        private boolean isPlaced;
        private boolean isLate;
        private boolean hasTriedAssignment;

        Writing(
                Client.Write write,
                WriteAttempts earlier,
                BiConsumer<ItemVersion, WriteOutcome.Accepted> then,
                Consumer<Routing.Reason> givenUp) {
            super(write.item());
            this.earlier = earlier;
            this.givenUp = givenUp;
            this.write = write;
            this.then = then;
            this.forbidden = cluster.residency.forbiddenAt(node, write.item());
            this.isPlaced = local.isEmpty() || !write.mutation().creates();
        }

        /** At a forbidden home, only an item that exists is written. */
        @Override
        void askHome(Home home) {
            boolean unchecked = (isLate && world.has(Bug.LATE_FIRST_HOME_IGNORES_POLICY))
                    || (!mayBeFirst(home.epoch()) && !isLate && world.has(Bug.LATER_ITEMS_IGNORE_POLICY));
            if (!isForbidden(home.partition()) || !write.mutation().creates() || unchecked) {
                super.askHome(home);
                return;
            }
            StoreServer store = cluster.store(home.partition());
            send(
                    home,
                    (Consumer<ReadOutcome> answer) -> answer.accept(store.read(write.item(), home.epoch())),
                    read -> {
                        if (!(read instanceof ReadOutcome.Answered answered)) {
                            refused(((ReadOutcome.Refused) read).refusal(), home);
                        } else if (answered.value().isPresent()) {
                            super.askHome(home);
                        } else if (!ForgettingRules.hasRecord(answered.version()) && mayBeFirst(home.epoch())) {
                            place(home);
                        } else {
                            findAllowedHome(home, answered.version());
                            refused(new Refusal.AskMap(), home);
                        }
                    });
        }

        private boolean isForbidden(PartitionId store) {
            return forbidden.equals(Optional.of(store));
        }

        private boolean mayBeFirst(long epoch) {
            return !isPlaced && epoch == cluster.map.rule().epoch();
        }

        /** A customer without data gets another home as a whole. Otherwise the item alone is migrated, for which it must have existed. */
        private void findAllowedHome(Home home, long version) {
            PartitionId allowed = cluster.residency.otherThan(home.partition());
            Runnable migrate = () -> cluster.planner.request(write.item(), home, allowed, Optional.empty());
            if (ForgettingRules.hasRecord(version)) {
                migrate.run();
            } else if (!hasTriedAssignment) {
                hasTriedAssignment = true;
                HomeGoal goal = new HomeGoal.AllowedHome(home, allowed, store -> !store.equals(home.partition()));
                new HomeChanger(cluster, node, write.item(), goal).start();
            } else {
                StoreServer store = cluster.store(home.partition());
                PartitionStore.Write trace = new PartitionStore.Write(
                        write.item(), home.epoch(), new OperationId(node.name.hashCode(), ++traces), TRACE);
                call(
                        store.node,
                        "leave a trace",
                        (Consumer<WriteOutcome> answer) -> store.write(trace, answer),
                        left -> migrate.run());
            }
        }

        @Override
        Network.Service<WriteOutcome> request(StoreServer store, long epoch) {
            boolean mustBeRemembered = earlier.mustBeRemembered() && !world.has(Bug.IDLE_REPETITION_FORGOTTEN);
            Mutation mutation = world.has(Bug.PAUSED_TRANSACTION_COMMITS)
                            && write.mutation() instanceof Mutation.IfVersion conditional
                    ? new Mutation.IfVersion(new ItemVersion(epoch, conditional.version()), conditional.change())
                    : write.mutation();
            PartitionStore.Write attempt = new PartitionStore.Write(
                    write.item(), epoch, write.id(), mutation, mayBeFirst(epoch), mustBeRemembered);
            return answer -> store.write(attempt, outcome -> {
                if (isForbidden(store.id())) {
                    cluster.invariants.wroteWhereForbidden(store, write.item(), write.id(), outcome);
                }
                answer.accept(outcome);
            });
        }

        @Override
        void failed(StoreException.Code code) {
            earlier = earlier.after(code);
        }

        @Override
        void giveUp(Routing.Reason reason) {
            givenUp.accept(world.has(Bug.REFUSAL_HIDES_UNANSWERED_ATTEMPT) ? reason : earlier.reported(reason));
        }

        /** If the assignment takes too long, the write goes to the home by the rule and races with it. */
        private void place(Home byRule) {
            Consumer<Home> proceed = home -> {
                if (!isPlaced) {
                    isPlaced = true;
                    askHome(home);
                }
            };
            PartitionId near = local.orElseThrow();
            HomeGoal goal = new HomeGoal.FirstHome(isForbidden(near) ? cluster.residency.otherThan(near) : near);
            new HomeChanger(cluster, node, write.item(), goal).start(proceed);
            afterBetween(0, PLACING_MICROS, () -> {
                isLate = !isPlaced;
                proceed.accept(byRule);
            });
        }

        @Override
        void answered(WriteOutcome outcome, Home home, long askedAtMillis) {
            if (outcome instanceof WriteOutcome.Accepted accepted) {
                then.accept(new ItemVersion(home.epoch(), accepted.version()), accepted);
            } else if (outcome.equals(new WriteOutcome.Refused(new Refusal.UnknownCustomer()))) {
                place(home);
            } else {
                refused(((WriteOutcome.Refused) outcome).refusal(), home);
            }
        }
    }

    private void run(Operation<?> operation) {
        cluster.chaos.onOperation(this, operation.item);
        if (world.looksUp && dice.chance(EVICTION_CHANCE)) {
            believed.remove(operation.item);
        }
        cluster.staleHome(operation.item)
                .or(() -> Optional.ofNullable(believed.get(operation.item)))
                .ifPresentOrElse(operation::askHome, operation::askMap);
    }

    private Network.Call<Home> refresh(ItemId item, Consumer<Home> then) {
        BinaryOperator<Home> later = (old, fresh) -> old.epoch() > fresh.epoch() && !world.retires ? old : fresh;
        return askEtcd(
                "read map", () -> cluster.map.home(item), home -> then.accept(believed.merge(item, home, later)));
    }

    /** One operation on its way to the home, which answers an {@code R}. */
    private abstract class Operation<R> {
        private final ItemId item;
        private final long startedMicros = nowMicros();
        private int attempts;

        Operation(ItemId item) {
            this.item = item;
        }

        /** Returns what an attempt that is sent now does at the store. */
        abstract Network.Service<R> request(StoreServer store, long epoch);

        void failed(StoreException.Code code) {}

        abstract void giveUp(Routing.Reason reason);

        abstract void answered(R outcome, Home home, long askedAtMillis);

        void askMap() {
            Consumer<Optional<Home>> first = ModelLookUps.firstOf(
                    2, home -> home.ifPresentOrElse(this::askHome, () -> giveUp(Routing.Reason.UNREACHABLE)));
            refresh(item, home -> first.accept(Optional.of(home))).onFailure(code -> first.accept(Optional.empty()));
            lookUps.find(item, first);
        }

        void askHome(Home home) {
            long askedAtMillis = nowMillis();
            StoreServer store = cluster.store(home.partition());
            send(home, request(store, home.epoch()), outcome -> answered(outcome, home, askedAtMillis));
        }

        <T> void send(Home home, Network.Service<T> service, Consumer<T> then) {
            attempts++;
            Node store = cluster.store(home.partition()).node;
            Network.Call<T> sent = world.has(Bug.POOL_REPEATS_WRITE)
                    ? call(store, "operation", service, then)
                    : callOnce(store, "operation", service, then);
            sent.onFailure(code -> {
                failed(code);
                unlessArrived(home, () -> take(ROUTING.afterFailure(code, attempts, elapsedMillis()), home));
            });
        }

        /** The call to the silent home may still arrive there. */
        private void unlessArrived(Home silent, Runnable otherwise) {
            lookUps.find(
                    item,
                    claim -> claim.filter(home -> home.epoch() > silent.epoch())
                            .ifPresentOrElse(this::askHome, otherwise));
        }

        void refused(Refusal refusal, Home asked) {
            take(ROUTING.afterRefusal(refusal, asked, attempts, elapsedMillis()), asked);
        }

        private long elapsedMillis() {
            return (nowMicros() - startedMicros) / 1_000;
        }

        private void take(Routing.Step step, Home asked) {
            if (step instanceof Routing.Step.AskHome next) {
                askHome(next.home());
            } else if (step instanceof Routing.Step.AskMap next) {
                after(next.pauseMillis() * 1_000, this::askMap);
            } else if (step instanceof Routing.Step.Repeat next) {
                after(next.pauseMillis() * 1_000, () -> askHome(asked));
            } else if (step instanceof Routing.Step.GiveUp end) {
                giveUp(end.reason());
            }
        }
    }
}
