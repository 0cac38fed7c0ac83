package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.AbortFacts;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationLimits;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.Step;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.simulation.RequestQueue.Request;
import io.foreshard.simulation.SmallState.Clients;
import io.foreshard.simulation.SmallState.Delayed;
import io.foreshard.simulation.SmallState.Etcd;
import io.foreshard.simulation.SmallState.Runner;
import io.foreshard.simulation.SmallState.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Everything that can happen next in the smallest cluster. A takeover may happen at any time, whether the old executor is gone
 * or not: safety must not need the lease. Immutable.
 */
final class SmallCluster {

    static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final Duration NEVER = Duration.ofHours(1);

    private final Scope scope;
    private final MigrationProtocol protocol;
    private final SmallEffects effects;
    private final SmallClients clients;

    /**
     * How much of everything there is.
     *
     * @param waits whether the copy counts as a large one: compared before the freeze, and waited for before the commit
     */
    record Scope(int attempts, int claims, int writes, int crashes, int delays, boolean waits) {

        static Scope usual(boolean waits) {
            return new Scope(1, 2, 1, 1, 1, waits);
        }
    }

    /** What happened, and the state that it led to. */
    record Next(String what, SmallState state) {}

    SmallCluster(Scope scope, StoreRules rules) {
        this.scope = scope;
        long comparedFromBytes = scope.waits() ? 0 : Long.MAX_VALUE;
        this.protocol = new MigrationProtocol(
                new MigrationLimits(NEVER, Duration.ZERO, NEVER, 1, 1, comparedFromBytes, NEVER, 2));
        this.effects = new SmallEffects(rules);
        this.clients = new SmallClients(rules);
    }

    SmallState start() {
        Home home = SmallState.RULE.homeOf(SmallState.ITEM);
        Etcd etcd = new Etcd(home, Optional.empty(), 0, 0);
        List<Store> stores = Collections.nCopies(2, new Store(OwnerRecord.NONE, Optional.empty(), 0));
        int wanted = (1 << scope.writes()) - 1;
        Clients fresh = new Clients(wanted, 0, 1L << home.epoch(), 0, scope.crashes(), scope.delays());
        SmallState empty = new SmallState(etcd, stores, Collections.nCopies(2, Optional.empty()), List.of(), fresh);
        return clients.applied(empty, home.partition());
    }

    List<Next> successors(SmallState state) {
        List<Next> all = new ArrayList<>();
        for (int i = 0; i < state.executors().size(); i++) {
            Optional<Runner> runner = state.executors().get(i);
            if (runner.isEmpty()) {
                begin(state, i, all);
            } else {
                act(state, i, runner.get(), all);
            }
        }
        deliver(state, all);
        clients.act(state, all);
        return all;
    }

    private void begin(SmallState state, int executor, List<Next> all) {
        Etcd etcd = state.etcd();
        if (etcd.record().isEmpty() && etcd.attempts() < scope.attempts()) {
            all.add(next("begins", state, executor, protocol.begin(record(etcd, executor), NOW)));
        }
        Optional<StoredRecord> left = etcd.record().filter(stored -> !isLastClaim(stored));
        left.ifPresent(stored ->
                all.add(next("takes over", state, executor, protocol.takeOver(stored, "executor-" + executor, NOW))));
    }

    private static MigrationRecord record(Etcd etcd, int executor) {
        int source = SmallState.PARTITIONS.indexOf(etcd.home().partition());
        PartitionId target = SmallState.PARTITIONS.get(1 - source);
        Request request = new Request(
                "m" + etcd.attempts(), SmallState.ITEM, etcd.home(), target, Verdict.CONFIDENT, NOW, Optional.empty());
        return request.firstRecord("executor-" + executor, NOW);
    }

    private boolean isLastClaim(StoredRecord stored) {
        return stored.record().claim() >= scope.claims();
    }

    private void act(SmallState state, int executor, Runner runner, List<Next> all) {
        Migration at = runner.migration();
        Optional<Effect> pending = runner.pending();
        if (pending.isEmpty()) {
            all.add(signal("wakes", state, executor, new Signal.Woken()));
        } else if (pending.get() instanceof Effect.SendBoth both) {
            half(state, executor, at, both.first(), both.second(), all);
            half(state, executor, at, both.second(), both.first(), all);
        } else if (pending.get() instanceof Effect.CutOver both) {
            firstOf(state, executor, at, both.prepare(), both.commit(), all);
            firstOf(state, executor, at, both.commit(), both.prepare(), all);
        } else if (!effects.waits(state, pending.get())) {
            SmallEffects.Done done = perform(state, pending.get(), at);
            Signal answer =
                    runner.answered().map(half -> joined(half, done.answer())).orElse(done.answer());
            all.add(signal(name(pending.get()), done.state(), executor, answer));
        }
        if (pending.isPresent() && state.clients().delays() > 0) {
            all.add(delay(state, executor, runner, pending.get()));
        }
        if (at.phase().mayAbort()) {
            all.add(signal("is asked to abort", state, executor, new Signal.Abort("")));
        }
        boolean successor = !state.hasRecord(stored -> at.owns(stored) && isLastClaim(stored));
        if (state.clients().crashes() > 0 && successor) {
            all.add(next("crashes", state.with(state.clients().spending(1, 0)), executor, Optional.empty()));
        }
    }

    /**
     * One of two commands arrives, and the other is still to come. If both are obeyed, the versions that they answer are the same; after a
     * refusal the other arrives in the same step, since its answer no longer matters.
     */
    private void half(SmallState state, int executor, Migration at, Effect.Send now, Effect.Send then, List<Next> all) {
        SmallEffects.Done done = perform(state, now, at);
        if (done.answer() instanceof Signal.Executed) {
            Runner waiting = new Runner(at, Optional.of(then), Optional.empty());
            all.add(next(name(now), done.state(), executor, Optional.of(waiting)));
        } else {
            SmallState after =
                    effects.perform(done.state(), then, at.epoch(), at.ticket()).state();
            all.add(signal(name(now) + ", " + name(then), after, executor, done.answer()));
        }
    }

    /** The commit or the copy that goes with it has come to its end, and the other is still to come. */
    private void firstOf(SmallState state, int executor, Migration at, Effect now, Effect then, List<Next> all) {
        SmallEffects.Done done = perform(state, now, at);
        Runner waiting = new Runner(at, Optional.of(then), Optional.of(done.answer()));
        all.add(next(name(now), done.state(), executor, Optional.of(waiting)));
    }

    /** What a commit and the command that went with it answer together, in whatever order they came to their ends. */
    private static Signal joined(Signal one, Signal other) {
        return Signals.outcome(one).isPresent() ? Signals.ofCutOver(other, one) : Signals.ofCutOver(one, other);
    }

    private Next delay(SmallState state, int executor, Runner runner, Effect pending) {
        Migration at = runner.migration();
        List<Delayed> bag = new ArrayList<>(state.delayed());
        boolean changes = !(pending instanceof Effect.Inspect) && !(pending instanceof Effect.ReadRecord);
        if (pending instanceof Effect.SendBoth both) {
            bag.add(new Delayed(both.first(), at.epoch()));
            bag.add(new Delayed(both.second(), at.epoch()));
        } else if (pending instanceof Effect.CutOver both) {
            bag.add(new Delayed(both.commit(), at.epoch()));
            bag.add(new Delayed(both.prepare(), at.epoch()));
        } else if (pending instanceof Effect.Delete deletion) {
            bag.add(new Delayed(deletion.send(), at.epoch()));
        } else if (changes) {
            bag.add(new Delayed(pending, at.epoch()));
        }
        SmallState late = state.with(state.clients().spending(0, 1)).withDelayed(bag);
        // Of a commit and its copy only the commit has to answer.
        Signal answered = runner.answered()
                .filter(half -> Signals.outcome(half).isEmpty())
                .orElseGet(() -> new Signal.Failed(at.ticket(), ""));
        return signal("gives up waiting for " + name(pending), late, executor, answered);
    }

    private SmallEffects.Done perform(SmallState state, Effect effect, Migration at) {
        SmallEffects.Done done = effects.perform(state, effect, at.epoch(), at.ticket());
        if (done.answer() instanceof Signal.Rejected refused && done.state().hasRecord(at::owns)) {
            throw new Violation("the current claim is never refused", at.phase() + ": " + refused.outcome());
        }
        return done;
    }

    private Next signal(String what, SmallState state, int executor, Signal signal) {
        Migration at = state.executors().get(executor).orElseThrow().migration();
        return next(what, state, executor, Signals.step(protocol, at, signal, NOW));
    }

    private static Next next(String what, SmallState state, int executor, Step step) {
        Migration after = step.next();
        boolean over = after.phase().isEnd();
        Optional<Effect> pending = step.effect().map(SmallCluster::plain);
        if (over && state.hasRecord(after::owns)) {
            throw new Violation(
                    "the holder of the claim continues", after.phase() + " with its own record: " + state.etcd());
        }
        Runner runner = new Runner(plain(after), pending, Optional.empty());
        return next(what + " -> " + after.phase(), state, executor, over ? Optional.empty() : Optional.of(runner));
    }

    private static Next next(String what, SmallState state, int executor, Optional<Runner> runner) {
        return new Next("executor-" + executor + " " + what, state.withExecutor(executor, runner));
    }

    /** Without what no rule looks at, so that ways which led to the same are the same. */
    private static Migration plain(Migration at) {
        return new Migration(
                at.phase(),
                at.state(),
                plain(at.record()),
                at.epoch(),
                at.revision(),
                1,
                Math.min(at.attempt(), 1),
                NOW,
                NOW,
                at.abortAt(),
                at.copy(),
                at.pause(),
                Cause.REQUESTED,
                "",
                AbortFacts.NONE);
    }

    private static MigrationRecord plain(MigrationRecord record) {
        return record.moved(record.state(), Cause.REQUESTED.name(), NOW).withDropsShadow(false);
    }

    private static Effect plain(Effect effect) {
        return switch (effect) {
            case Effect.PersistRecord persist -> new Effect.PersistRecord(plain(persist.record()), persist.revision());
            case Effect.Commit commit -> new Effect.Commit(plain(commit.record()), commit.revision(), commit.newHome());
            case Effect.CutOver both -> new Effect.CutOver((Effect.Commit) plain(both.commit()), both.prepare());
            case Effect.RemoveRecord remove -> new Effect.RemoveRecord(plain(remove.record()), remove.revision());
            default -> effect;
        };
    }

    private void deliver(SmallState state, List<Next> all) {
        for (int i = 0; i < state.delayed().size(); i++) {
            Delayed late = state.delayed().get(i);
            List<Delayed> rest = new ArrayList<>(state.delayed());
            rest.remove(i);
            SmallState without = state.withDelayed(rest);
            all.add(new Next("a late " + name(late.effect()) + " is lost", without));
            if (!effects.waits(without, late.effect())) {
                SmallState after =
                        effects.perform(without, late.effect(), late.epoch(), 0).state();
                all.add(new Next("a late " + name(late.effect()) + " arrives", after));
            }
        }
    }

    private static String name(Effect effect) {
        if (effect instanceof Effect.Delete deletion) {
            return name(deletion.send());
        }
        return effect instanceof Effect.Send send
                ? send.command().kind() + " " + send.command().fence() + " at " + send.partition()
                : effect.getClass().getSimpleName();
    }

    /** What must hold in every state. */
    void check(SmallState state) {
        clients.check(state);
    }

    /** Where nothing more can happen, unless only because no claims are left, the item is free and no record is left. */
    void checkEnd(SmallState state) {
        Home home = state.etcd().home();
        boolean free = state.etcd().record().isEmpty() && Invariants.isOwner(home, state.effective(home.partition()));
        if (!free && !state.hasRecord(this::isLastClaim)) {
            throw new Violation("every migration ends, and nothing stays frozen for ever", state.toString());
        }
    }
}
