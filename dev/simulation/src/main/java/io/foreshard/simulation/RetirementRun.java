package io.foreshard.simulation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.retirement.Retirement;
import io.foreshard.core.retirement.RetirementEffect;
import io.foreshard.core.retirement.RetirementSignal;
import io.foreshard.core.retirement.RetirementSignal.Answered;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Drives the real {@link Retirement} over the model network, while clients write, items move and other processes drive the same one. It may stop or hesitate
 * between any two steps. Mutable; belongs to one thread.
 */
final class RetirementRun extends Actor {
    private static final long MAX_HESITATION_MICROS = 3_000_000;

    private final double stops = dice.oneOf(0, 0, 0.03);
    private final double hesitates = dice.oneOf(0, 0.03, 0.1);
    private Retirement retirement;

    /** One part of an effect that goes to several stores. */
    private record Part<R>(StoreServer server, Network.Service<R> service) {}

    RetirementRun(Cluster cluster, Node node, Retirement retirement) {
        super(cluster, node);
        this.retirement = retirement;
    }

    void perform() {
        RetirementEffect effect = retirement.effect();
        switch (effect) {
            case RetirementEffect.Raise raise -> {
                Horizon wanted = raise.atLeast();
                Horizon sent = world.has(Bug.RETIREMENT_RAISES_NO_FLOOR) ? new Horizon(0, wanted.homes(), 0) : wanted;
                gather(atEachStore(server -> server.store.raiseHorizon(sent)), RetirementSignal.Horizons::new);
            }
            case RetirementEffect.Send send ->
                gather(
                        commands(send),
                        all -> new RetirementSignal.Outcomes(
                                all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
            case RetirementEffect.Forget forget ->
                gather(atEachStore(server -> forget(server, forget)), all -> Answered.DONE);
            default ->
                askEtcd(
                        retirement.phase().name(),
                        () -> cluster.retirements.perform(effect),
                        signal -> answered(asRead(signal)));
        }
    }

    /** Waits for the writes in flight, as the locks of a real store do. */
    private <R> List<Part<R>> atEachStore(Function<StoreServer, R> step) {
        return cluster.stores.stream()
                .map(server ->
                        new Part<R>(server, answer -> server.whenDrained(() -> answer.accept(step.apply(server)))))
                .toList();
    }

    static boolean forget(StoreServer server, RetirementEffect.Forget forget) {
        server.store.removal().forgetItems(forget.plan().ended(), forget.epoch());
        server.store.removal().forgetCustomers(forget.plan().customers(), forget.epoch());
        server.world.log(() -> server.id() + " has got " + forget);
        return true;
    }

    private List<Part<Map.Entry<ItemId, CommandOutcome>>> commands(RetirementEffect.Send send) {
        List<Part<Map.Entry<ItemId, CommandOutcome>>> parts = new ArrayList<>();
        send.stores().forEach((item, partition) -> {
            StoreServer server = cluster.store(partition);
            parts.add(new Part<>(
                    server,
                    answer ->
                            execute(server, item, send.command(), outcome -> answer.accept(Map.entry(item, outcome)))));
        });
        return parts;
    }

    private void execute(StoreServer server, ItemId item, StoreCommand command, Consumer<CommandOutcome> answer) {
        if (world.has(Bug.RETIRED_WITHOUT_FREEZE)) {
            PartitionStore.Held held = server.store.inspect(item);
            answer.accept(
                    new CommandOutcome(true, held.own(), server.store.item(item).version(), held.snapshot()));
        } else if (world.has(Bug.LIVE_KEY_RETIRED)) {
            server.execute(item, command, outcome -> answer.accept(withoutValue(outcome)));
        } else {
            server.execute(item, command, answer);
        }
    }

    private static CommandOutcome withoutValue(CommandOutcome outcome) {
        Optional<ItemSnapshot> emptied = outcome.finalCopy()
                .map(copy -> new ItemSnapshot(Optional.empty(), copy.version(), OptionalLong.empty()));
        return new CommandOutcome(outcome.done(), outcome.record(), outcome.version(), emptied);
    }

    private RetirementSignal asRead(RetirementSignal signal) {
        return world.has(Bug.CUSTOMER_RETIRED_AWAY_FROM_RULE) && signal instanceof RetirementSignal.Surveyed surveyed
                ? new RetirementSignal.Surveyed(
                        surveyed.keys(),
                        surveyed.customers().stream()
                                .map(RetirementRun::withRuleAtEntry)
                                .toList())
                : signal;
    }

    private static RepairEvidence withRuleAtEntry(RepairEvidence evidence) {
        DefaultRule rule = evidence.map()
                .customer()
                .map(MapRecords.Entry::home)
                .map(Home::partition)
                .map(partition -> new DefaultRule(List.of(partition), 1))
                .orElse(evidence.rule());
        return new RepairEvidence(rule, evidence.map(), evidence.stores(), evidence.lost());
    }

    private <R> void gather(List<Part<R>> parts, Function<List<R>, RetirementSignal> signal) {
        List<Optional<R>> answers = new ArrayList<>();
        Runnable whenComplete = () -> {
            if (answers.size() < parts.size()) {
                return;
            }
            if (answers.stream().allMatch(Optional::isPresent)) {
                answered(
                        signal.apply(answers.stream().map(Optional::orElseThrow).toList()));
            } else if (retirement.mayGiveUp()) {
                answered(Answered.REFUSED);
            }
        };
        Consumer<Optional<R>> take = answer -> {
            answers.add(answer);
            whenComplete.run();
        };
        for (Part<R> part : parts) {
            call(
                            part.server().node,
                            retirement.phase().name(),
                            part.service(),
                            answer -> take.accept(Optional.of(answer)))
                    .onFailure(code -> take.accept(Optional.empty()));
        }
        whenComplete.run();
    }

    private void answered(RetirementSignal signal) {
        retirement = retirement.after(signal);
        if (retirement.hasEnded()) {
            return;
        }
        boolean turmoil = world.profile().isTurmoil();
        if (turmoil && dice.chance(hesitates)) {
            afterBetween(0, MAX_HESITATION_MICROS, this::perform);
        } else if (!turmoil || !dice.chance(stops)) {
            perform();
        }
    }
}
