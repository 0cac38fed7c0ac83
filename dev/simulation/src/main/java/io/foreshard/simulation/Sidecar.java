package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Senders;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.simulation.SidecarCache.Copy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
    private final Map<PartitionId, Senders> senders = new HashMap<>();
    private final Map<PartitionId, String> servers = new HashMap<>();
    private long traces;
    private long senderIds;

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
        run(new Operation(item) {
            @Override
            void askHome(Home home) {
                long askedAtMillis = nowMillis();
                read(home, /* tracks= */ true, outcome -> answered(outcome, home, askedAtMillis));
            }

            @Override
            void giveUp(Routing.Reason reason) {
                givenUp.run();
            }

            private void answered(ReadOutcome outcome, Home home, long askedAtMillis) {
                if (outcome instanceof ReadOutcome.Answered read) {
                    ItemVersion itemVersion = new ItemVersion(home.epoch(), read.version());
                    then.accept(itemVersion, read);
                    boolean isVouchedFor = read.isTracked() || world.has(Bug.UNTRACKED_COPY_TRUSTED);
                    Copy copy = new Copy(
                            read.value(),
                            itemVersion,
                            askedAtMillis,
                            isVouchedFor ? changes.watermark(home.partition()) : Watermark.NONE);
                    cache.fill(item, copy, token, nowMillis(), uncheckedWith);
                } else {
                    refused(((ReadOutcome.Refused) outcome).refusal(), home);
                }
            }
        });
    }

    void write(
            Client.Write write, BiConsumer<ItemVersion, WriteOutcome.Accepted> then, Consumer<Routing.Reason> givenUp) {
        long token = cache.token(write.item());
        run(new Writing(
                write,
                (itemVersion, accepted) -> {
                    cache.wrote(write.item(), itemVersion, token, nowMillis());
                    then.accept(itemVersion, accepted);
                },
                givenUp));
    }

    /** A write on its way, which may have to find a home for a new customer or a new item first. */
    private final class Writing extends Operation {

        private final Client.Write write;
        private final BiConsumer<ItemVersion, WriteOutcome.Accepted> then;
        private final Optional<PartitionId> forbidden;
        private final Consumer<Routing.Reason> givenUp;
        private WriteAttempts earlier = WriteAttempts.WITHOUT_EFFECT;
        private boolean isPlaced;
        private boolean isLate;

        /** The life of the key in which it was last checked against the policy. */
        private int checkedLife;

        private boolean hasTriedAssignment;

        Writing(
                Client.Write write,
                BiConsumer<ItemVersion, WriteOutcome.Accepted> then,
                Consumer<Routing.Reason> givenUp) {
            super(write.item());
            this.givenUp = givenUp;
            this.write = write;
            this.then = then;
            this.forbidden = cluster.residency.forbiddenAt(node, write.item());
            this.isPlaced = local.isEmpty() || !write.mutation().creates();
        }

        /** At a forbidden home, only an item that exists is written. */
        @Override
        void askHome(Home home) {
            checkedLife = cluster.truth(write.item()).life();
            boolean unchecked = (isLate && world.has(Bug.LATE_FIRST_HOME_IGNORES_POLICY))
                    || (!mayBeFirst(home.epoch()) && !isLate && world.has(Bug.LATER_ITEMS_IGNORE_POLICY));
            if (!isForbidden(home.partition()) || !write.mutation().creates() || unchecked) {
                send(home);
                return;
            }
            read(
                    home,
                    /* tracks= */ false,
                    read -> {
                        if (!(read instanceof ReadOutcome.Answered answered)) {
                            refused(((ReadOutcome.Refused) read).refusal(), home);
                        } else if (answered.value().isPresent()) {
                            send(home);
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
                PartitionStore.Write trace = new PartitionStore.Write(write.item(), home.epoch(), TRACE);
                WriteId id = new WriteId(node.name, ++traces);
                BatchId batch = nextBatch(store);
                call(
                        store.node,
                        "leave a trace",
                        (Consumer<WriteOutcome> answer) -> store.write(id, batch, trace, answer),
                        left -> migrate.run());
            }
        }

        private void send(Home home) {
            if (!earlier.mayGoTo(home)) {
                giveUp(Routing.Reason.OVERLOADED);
                return;
            }
            attempts++;
            StoreServer store = cluster.store(home.partition());
            BatchId batch = nextBatch(store);
            Network.Service<WriteOutcome> service = request(store, batch, home.epoch());
            Consumer<WriteOutcome> onAnswer = outcome -> {
                if (dice.chance(world.profile().lostReply())) {
                    cluster.met(write.item(), Fault.REPLY_LOST);
                    inquire(batch, home, 1);
                } else if (earlier.after(outcome, home).isUnknown()) {
                    inquire(batch, home, 1);
                } else {
                    sendersOf(store).release(batch);
                    answered(outcome, home);
                }
            };
            Network.Call<WriteOutcome> sent = world.has(Bug.POOL_REPEATS_WRITE)
                    ? call(store.node, "write", service, onAnswer)
                    : callOnce(store.node, "write", service, onAnswer);
            sent.onFailure(code -> {
                if (code.mayHaveHappened()) {
                    inquire(batch, home, 1);
                } else {
                    failed(code, home);
                }
            });
        }

        private Network.Service<WriteOutcome> request(StoreServer store, BatchId batch, long epoch) {
            Mutation mutation = world.has(Bug.PAUSED_TRANSACTION_COMMITS)
                            && write.mutation() instanceof Mutation.IfVersion conditional
                    ? new Mutation.IfVersion(new ItemVersion(epoch, conditional.version()), conditional.change())
                    : write.mutation();
            var attempt = new PartitionStore.Write(write.item(), epoch, mutation, mayBeFirst(epoch), false, false);
            return answer -> store.write(write.id(), batch, attempt, outcome -> {
                // Sweepers forget at once here. A real store keeps an ended key for longer than it accepts a batch,
                // which is dated before the check.
                if (isForbidden(store.id()) && cluster.truth(write.item()).life() == checkedLife) {
                    cluster.invariants.wroteWhereForbidden(store, write.item(), write.id(), outcome);
                }
                answer.accept(outcome);
            });
        }

        private void inquire(BatchId batch, Home home, int failures) {
            StoreServer store = cluster.store(home.partition());
            ask(store.node, "inquiry", () -> store.store.find(batch), found -> {
                        servers.put(store.id(), found.server());
                        answered(StoreServer.RECEIPTS.resolve(batch, 1, found).getFirst(), home);
                    })
                    .onFailure(code -> {
                        if (ROUTING.afterFailure(code, failures + 1, elapsedMillis())
                                instanceof Routing.Step.Repeat next) {
                            after(next.pauseMillis() * 1_000, () -> inquire(batch, home, failures + 1));
                        } else {
                            answered(WriteOutcome.unknown("no answer"), home);
                        }
                    });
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

        private void answered(WriteOutcome outcome, Home home) {
            earlier = earlier.after(outcome, home);
            switch (outcome) {
                case WriteOutcome.Accepted accepted ->
                    then.accept(new ItemVersion(home.epoch(), accepted.version()), accepted);
                case WriteOutcome.Refused(Refusal.UnknownCustomer _) -> place(home);
                case WriteOutcome.Refused(Refusal refusal) -> refused(refusal, home);
                case WriteOutcome.Failed(StoreException failure) -> failed(failure.code(), home);
                case WriteOutcome.Missing _ -> failed(StoreException.Code.OVERLOADED, home);
            }
        }
    }

    /** The sidecar knows the store's clock, but learns of a restart only by an inquiry. */
    private BatchId nextBatch(StoreServer store) {
        String server = servers.computeIfAbsent(store.id(), _ -> store.store.server());
        return sendersOf(store).next((sender, number) -> new BatchId(sender, number, server, 0, store.nowMillis()));
    }

    private Senders sendersOf(StoreServer store) {
        return senders.computeIfAbsent(store.id(), _ -> new Senders(() -> new UUID(node.name.hashCode(), ++senderIds)));
    }

    private void run(Operation operation) {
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

    /** One operation on its way to the home. */
    private abstract class Operation {
        private final ItemId item;
        private final long startedMicros = nowMicros();
        int attempts;

        Operation(ItemId item) {
            this.item = item;
        }

        abstract void askHome(Home home);

        abstract void giveUp(Routing.Reason reason);

        void askMap() {
            Consumer<Optional<Home>> first = ModelLookUps.firstOf(
                    2, home -> home.ifPresentOrElse(this::askHome, () -> giveUp(Routing.Reason.UNREACHABLE)));
            refresh(item, home -> first.accept(Optional.of(home))).onFailure(code -> first.accept(Optional.empty()));
            lookUps.find(item, first);
        }

        void read(Home home, boolean tracks, Consumer<ReadOutcome> then) {
            attempts++;
            StoreServer store = cluster.store(home.partition());
            Network.Service<ReadOutcome> service = answer -> answer.accept(store.read(item, home.epoch(), tracks));
            callOnce(store.node, "read", service, then).onFailure(code -> failed(code, home));
        }

        void failed(StoreException.Code code, Home home) {
            unlessArrived(home, () -> take(ROUTING.afterFailure(code, attempts, elapsedMillis()), home));
        }

        private void unlessArrived(Home silent, Runnable otherwise) {
            lookUps.find(
                    item,
                    claim -> claim.filter(home -> home.epoch() > silent.epoch())
                            .ifPresentOrElse(this::askHome, otherwise));
        }

        void refused(Refusal refusal, Home asked) {
            take(ROUTING.afterRefusal(refusal, asked, attempts, elapsedMillis()), asked);
        }

        long elapsedMillis() {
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
