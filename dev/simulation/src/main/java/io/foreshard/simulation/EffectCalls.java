package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.DeletionGuard;
import io.foreshard.core.migration.DeletionGuard.Evidence;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException.Code;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Performs one effect over the model network and signals its answers, late and repeated ones too. Mutable; belongs to one thread. */
final class EffectCalls extends Actor {

    private static final long TIMEOUT_MICROS = 300_000;

    private final Attempt attempt;
    private final Migration at;
    /** The latest answers to an effect of two calls. Each goes its own way: they arrive in any order, and either may be lost. */
    private final Signal[] halves = new Signal[2];

    EffectCalls(Attempt attempt, Migration at) {
        super(attempt.cluster, attempt.node, TIMEOUT_MICROS);
        this.attempt = attempt;
        this.at = at;
    }

    void send(Effect effect) {
        if (at.record().isOfCustomer()
                && new CustomerCalls(attempt, at).send(effect, attempt::signal).isPresent()) {
            return;
        }
        if (effect instanceof Effect.CreateRecord create) {
            records(attempt::signal).create(create.record());
        } else if (effect instanceof Effect.PersistRecord persist) {
            records(attempt::signal).persist(persist.record(), at.epoch(), persist.revision());
        } else if (effect instanceof Effect.Commit commit) {
            records(attempt::signal).commit(commit);
        } else if (effect instanceof Effect.RemoveRecord remove) {
            records(attempt::signal).remove(remove.revision());
        } else if (effect instanceof Effect.ReadRecord) {
            records(attempt::signal).read();
        } else if (effect instanceof Effect.Inspect inspect) {
            inspect(inspect);
        } else if (effect instanceof Effect.Send send) {
            command(send, attempt::signal);
        } else if (effect instanceof Effect.Delete deletion) {
            delete(deletion);
        } else if (effect instanceof Effect.SendBoth both) {
            command(both.first(), half(0, Signals::ofBothCommands));
            command(both.second(), half(1, Signals::ofBothCommands));
        } else if (effect instanceof Effect.CutOver both) {
            records(half(0, Signals::ofCutOver)).commit(both.commit());
            Consumer<Signal> target = half(1, Signals::ofCutOver);
            command(both.prepare(), target).onFailure(code -> target.accept(new Signal.Failed(at.ticket(), "")));
        }
    }

    private EtcdRecords records(Consumer<Signal> reply) {
        return new EtcdRecords(attempt.executor, attempt.item, at.ticket(), at.state(), reply);
    }

    private Consumer<Signal> half(int index, BinaryOperator<Signal> join) {
        return answer -> {
            halves[index] = answer;
            if (halves[1 - index] != null) {
                attempt.signal(join.apply(halves[0], halves[1]));
            }
        };
    }

    private void delete(Effect.Delete deletion) {
        boolean drops = deletion.send().command().kind() == StoreCommand.Kind.DROP;
        if (world.has(drops ? Bug.ABORT_DROPS_UNCONFIRMED : Bug.COOLDOWN_DELETES_UNCONFIRMED)) {
            command(deletion.send(), attempt::signal);
        } else {
            holding(deletion.send().partition(), copy -> confirm(deletion, copy, deletion.home()));
        }
    }

    /** Model stores have no standbys, and the look into the map takes no time. */
    private void confirm(Effect.Delete deletion, Holding copy, Home home) {
        holding(home.partition(), atHome -> {
            Evidence evidence = new Evidence(copy, home, atHome, List.of());
            Optional<Home> later = cluster.map
                    .entryFor(attempt.item)
                    .filter(present -> present.epoch() > home.epoch()
                            && !present.partition().equals(OwnerRules.CLOSED));
            if (DeletionGuard.lacksHome(deletion, evidence) && later.isPresent()) {
                confirm(deletion, copy, later.get());
            } else {
                DeletionGuard.objection(deletion, evidence, false, at.ticket())
                        .ifPresentOrElse(attempt::signal, () -> deleteConfirmed(deletion, copy));
            }
        });
    }

    private void deleteConfirmed(Effect.Delete deletion, Holding copy) {
        Optional<Effect.Send> first = DeletionGuard.inheritedCleanUp(deletion, copy);
        if (first.isEmpty()) {
            command(deletion.send(), attempt::signal);
            return;
        }
        if (at.record().isOfCustomer()) {
            command(first.get(), outcome -> command(deletion.send(), attempt::signal));
            return;
        }
        StoreServer to = cluster.store(first.get().partition());
        Network.Service<CommandOutcome> service =
                answer -> to.execute(attempt.item, first.get().command(), answer);
        call(to.node, "inherited clean-up", service, outcome -> command(deletion.send(), attempt::signal));
    }

    /**
     * A question changes nothing, so only the seeds that are about the last copy spend events on its way through the network. A late answer is dropped, as
     * the executor drops it, because it would be old evidence.
     */
    private void holding(PartitionId partition, Consumer<Holding> then) {
        StoreServer to = cluster.store(partition);
        Supplier<Holding> answer = () -> at.record().isOfCustomer()
                ? new CustomerCalls(attempt, at).holding(to)
                : Holding.of(to.store.inspect(attempt.item));
        if (world.endsWithItemRollback) {
            ask(to.node, "holding", answer, then);
        } else {
            then.accept(answer.get());
        }
    }

    private void inspect(Effect.Inspect inspect) {
        long asOf = nowMillis();
        if (inspect.pins() && world.forgets && !ModelRows.isOf(attempt.item) && !world.has(Bug.MOVE_PINS_NOTHING)) {
            inspectAndPin(inspect, asOf);
            return;
        }
        inspect(inspect.source(), source -> {
            Consumer<Optional<Held>> then =
                    target -> attempt.signal(new Signal.Read(at.ticket(), source, target, asOf));
            if (inspect.target().isEmpty()) {
                then.accept(Optional.empty());
            } else {
                inspect(inspect.target().get(), held -> then.accept(Optional.of(held)));
            }
        });
    }

    /** The two calls go their own ways, so either may reach the store first. */
    private void inspectAndPin(Effect.Inspect inspect, long asOf) {
        CompletableFuture<Held> source = new CompletableFuture<>();
        CompletableFuture<Boolean> pinned = new CompletableFuture<>();
        Runnable signalIfBoth = () -> {
            if (source.isDone() && pinned.isDone()) {
                attempt.signal(
                        new Signal.Read(at.ticket(), source.join().ifPinned(pinned.join()), Optional.empty(), asOf));
            }
        };
        inspect(inspect.source(), held -> {
            source.complete(held);
            signalIfBoth.run();
        });
        StoreServer to = cluster.store(inspect.source());
        ask(to.node, "pin", () -> !to.store.pinItems(List.of(attempt.item)).isEmpty(), isKnown -> {
            pinned.complete(isKnown);
            signalIfBoth.run();
        });
    }

    private void inspect(PartitionId partition, Consumer<Held> then) {
        StoreServer to = cluster.store(partition);
        ask(to.node, "inspect", () -> to.store.inspect(attempt.item), then).acceptLate();
    }

    private Network.Call<Signal> command(Effect effect, Consumer<Signal> then) {
        if (at.record().isOfCustomer()) {
            return new CustomerCalls(attempt, at).send(effect, then).orElseThrow();
        }
        Effect.Send send = (Effect.Send) effect;
        StoreServer to = cluster.store(send.partition());
        StoreCommand command = send.command();
        Network.Service<Signal> service = answer -> to.execute(send.item(), command, outcome -> {
            judge(outcome, to);
            answer.accept(Signals.ofCommand(at.ticket(), outcome));
        });
        return call(to.node, command.kind().toString(), service, then).acceptLate();
    }

    /** A command that its sender is still waiting for, of the claim that etcd holds, must be obeyed. */
    private void judge(CommandOutcome outcome, StoreServer by) {
        boolean isCurrent = cluster.record(attempt.item).filter(at::owns).isPresent();
        // The customer got another home after the record was created and before the item was.
        boolean isOutdated = by.store.item(attempt.item).effective().epoch() > at.epoch();
        // The customer has been given away, and the item is not kept yet. The refusal aborts the migration.
        boolean isHandedOver = at.phase() == Phase.FREEZING
                && outcome.record().role() == Role.INHERIT
                && by.store.item(attempt.item).effective().role() == Role.RELEASED;

        // The migration of the customer has taken the old copy over.
        boolean isOvertaken = at.phase() == Phase.DELETING
                && outcome.record().fence().epoch() > at.epoch()
                && world.migratesCustomers;
        if (!outcome.done()
                && attempt.awaits(at.ticket())
                && isCurrent
                && !world.hasRolledBack
                && !isOutdated
                && !isHandedOver
                && !isOvertaken) {
            throw new Violation(
                    "the current claim is never refused",
                    by.id() + " refused " + at.fence() + " of " + at.record().migrationId() + " in phase " + at.phase()
                            + ": it holds " + outcome.record());
        }
    }

    @Override
    void onNoAnswer(Node to, String what, Code code) {
        attempt.signal(new Signal.Failed(at.ticket(), to + ": " + code));
    }

    @Override
    Optional<MigrationState> state() {
        return Optional.of(at.state());
    }
}
