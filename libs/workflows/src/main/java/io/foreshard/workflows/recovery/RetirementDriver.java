package io.foreshard.workflows.recovery;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.retirement.Retirement;
import io.foreshard.core.retirement.RetirementCandidates;
import io.foreshard.core.retirement.RetirementEffect;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.retirement.RetirementPlan;
import io.foreshard.core.retirement.RetirementSignal;
import io.foreshard.core.retirement.RetirementSignal.Answered;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.DeferredFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a {@link Retirement} on etcd and the stores. It decides nothing. After a failure the retirement may stay open, and the next call of any process ends it.
 * Thread-safe; calls block.
 *
 * @param stores all partitions but the lost ones; they stay the caller's to close
 * @param lost the partitions that an operator gives up
 */
public record RetirementDriver(
        EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores, Set<PartitionId> lost) {
    /** A reservation lasts for some round trips, unless its process has died. */
    private static final int LOOKS_AT_RESERVATIONS = 30;

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

    public RetirementDriver(EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores) {
        this(etcd, stores, Set.of());
    }

    /** Returns the plan that was carried out, which may leave any candidate out. */
    public RetirementPlan retire(RetirementCandidates candidates) {
        Retirement ended = run(Retirement.of(candidates));
        return ended.head().stage() == RetirementHead.Stage.DECIDED ? ended.plan() : RetirementPlan.NONE;
    }

    /** Ends the open retirement, if there is one. */
    public void finish() {
        var _ = run(Retirement.ofOpenOne(Retirement.Goal.FINISH));
    }

    /** Has the only store of this driver forget what the open retirement has decided, and cancels one that is undecided. Returns the latest head. */
    RetirementHead repeat() {
        return run(Retirement.ofOpenOne(Retirement.Goal.REPEAT)).head();
    }

    private Retirement run(Retirement begun) {
        DeferredFailure failure = new DeferredFailure();
        Retirement retirement = begun;
        while (!retirement.hasEnded()) {
            RetirementSignal answer = Answered.REFUSED;
            try {
                answer = perform(retirement.effect());
            } catch (StoreException e) {
                if (!retirement.mayGiveUp()) {
                    throw e;
                }
                failure.add(e);
            }
            retirement = retirement.after(answer);
        }
        failure.throwIfAny();
        return retirement;
    }

    private RetirementSignal perform(RetirementEffect effect) {
        RetirementRegister register = new RetirementRegister(etcd);
        if (effect instanceof RetirementEffect.Look) {
            return register.look();
        }
        if (effect instanceof RetirementEffect.Write write) {
            return register.write(write.head(), write.plan());
        }
        if (effect instanceof RetirementEffect.Mark mark) {
            return register.mark(mark.head(), mark.customers(), mark.items());
        }
        if (effect instanceof RetirementEffect.RemoveEntries remove) {
            return register.removeEntries(remove.head(), remove.plan());
        }
        if (effect instanceof RetirementEffect.AwaitReservations await) {
            return awaitReservations(register, await.head());
        }
        return performAtStores(effect);
    }

    private static Answered awaitReservations(RetirementRegister register, RetirementHead head) {
        for (int look = 0; look < LOOKS_AT_RESERVATIONS; look++) {
            if (!register.hasEarlierReservation(head)) {
                return Answered.DONE;
            }
            Uninterruptibles.sleepUninterruptibly(BETWEEN_LOOKS);
        }
        throw new StoreException(
                StoreException.Code.OVERLOADED, "a retirement waits for the change of a customer's home", null);
    }

    private RetirementSignal performAtStores(RetirementEffect effect) {
        if (effect instanceof RetirementEffect.Survey survey) {
            return survey(survey.candidates());
        }
        if (effect instanceof RetirementEffect.CatchUp) {
            stores.values().forEach(store -> new RetirementCatchUp(etcd, store).run());
            return Answered.DONE;
        }
        if (effect instanceof RetirementEffect.Raise raise) {
            return new RetirementSignal.Horizons(stores.values().stream()
                    .map(store -> store.removal().raiseHorizon(raise.atLeast()))
                    .toList());
        }
        return effect instanceof RetirementEffect.Send send ? send(send) : forget((RetirementEffect.Forget) effect);
    }

    private RetirementSignal survey(RetirementCandidates candidates) {
        RepairEvidenceReader reader = RepairEvidenceReader.ofKeys(etcd, stores);
        return new RetirementSignal.Surveyed(reader.readEach(candidates.keys()), reader.read(candidates.customers()));
    }

    /** All commands are sent before the first answer is awaited, so a store that fails leaves no key of another one frozen. */
    private RetirementSignal send(RetirementEffect.Send send) {
        Map<ItemId, CompletableFuture<CommandOutcome>> answers = new HashMap<>();
        DeferredFailure failure = new DeferredFailure();
        send.stores().forEach((item, partition) -> {
            try {
                if (!lost.contains(partition)) {
                    answers.put(item, store(partition).executeAsync(item, send.command()));
                }
            } catch (StoreException e) {
                failure.add(e);
            }
        });
        Map<ItemId, CommandOutcome> outcomes = new HashMap<>();
        answers.forEach((item, answer) -> outcomes.put(item, AsyncPartitionStore.join(answer)));
        failure.throwIfAny();
        return new RetirementSignal.Outcomes(outcomes);
    }

    /** A store that fails keeps no other one from opening its keys again. */
    private Answered forget(RetirementEffect.Forget forget) {
        DeferredFailure failure = new DeferredFailure();
        for (AsyncPartitionStore store : stores.values()) {
            try {
                for (List<ItemId> page : Lists.partition(forget.plan().ended(), RecordRemoval.MAX_REMOVED)) {
                    store.removal().forgetItems(page, forget.epoch());
                }
                for (List<String> page : Lists.partition(forget.plan().customers(), RecordRemoval.MAX_REMOVED)) {
                    store.removal().forgetCustomers(page, forget.epoch());
                }
            } catch (StoreException e) {
                failure.add(e);
            }
        }
        failure.throwIfAny();
        return Answered.DONE;
    }

    private AsyncPartitionStore store(PartitionId partition) {
        return Optional.<AsyncPartitionStore>ofNullable(stores.get(partition))
                .orElseThrow(() -> new StoreException(
                        StoreException.Code.BROKEN,
                        "a retirement waits for partition " + partition
                                + ", which is not in the configuration; add it, or give it up with foreshard reconcile --lost",
                        null));
    }
}
