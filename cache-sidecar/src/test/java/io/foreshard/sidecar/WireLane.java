package io.foreshard.sidecar;

import static io.foreshard.sidecar.ModelSidecar.EU_1;
import static io.foreshard.sidecar.ModelSidecar.US_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.BreakingRelay.HeldRequest;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.policy.FirstHomes;
import io.foreshard.sidecar.routing.StoreWrites;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Plays one {@link WireCase} after the other. The writer's sidecar reaches the key's first home through a relay, and a second sidecar serves the other
 * client undisturbed. The lane gives the stores an executor's commands itself, so that each lands at a known point of the write. For one thread.
 */
final class WireLane implements AutoCloseable {

    static final DefaultRule RULE = new DefaultRule(List.of(EU_1, US_1), 1);

    private static final long TIMEOUT_SECONDS = 60;
    private static final AtomicLong CUSTOMERS = new AtomicLong();

    /** The item has one attempt, so any fence above the rule's epoch serves. */
    private static final Fence FENCE = new Fence(1000, 1);

    /** What becomes of the write's first request to the store. Its connection is always reset. */
    enum Fault {
        LOST_REQUEST,
        LOST_REPLY,
        /** Another client writes after the store has performed the request, and before the reset. */
        LOST_REPLY_AND_OTHER_WRITE,
        /** The request arrives after the writer's next write has been acknowledged. */
        LATE_REQUEST,
        /** As before, and another client writes before the reset. */
        LATE_REQUEST_AND_OTHER_WRITE
    }

    /** What the key has gone through when the connection is reset. */
    enum Situation {
        AT_REST,
        /** It is frozen, and is thawed after the store has answered the inquiry or the repetition. */
        THAWED_LATER,
        /** It is frozen until the writer has got its reply. */
        FROZEN,
        /** It is frozen, and moves to the other store after its home has answered the inquiry or the repetition. */
        COMMITTED_LATER,
        /** It has moved to the other store. */
        COMMITTED;

        /** The other client's write ahead of a late request only changes what the repetition finds, and a move adds nothing to that. */
        Set<Fault> faults() {
            return this == AT_REST
                    ? EnumSet.allOf(Fault.class)
                    : EnumSet.complementOf(EnumSet.of(Fault.LATE_REQUEST_AND_OTHER_WRITE));
        }
    }

    private final PartitionId home;
    private final Situation situation;
    private final BreakingRelay relay;
    private final ModelSidecar disturbed;
    private final ModelSidecar undisturbed;
    private final RawConnection writer;
    private final RawConnection other;
    private volatile @Nullable Disturbance disturbance;

    /** Completes its futures when the item's first write has been caught, and when a store has answered a further write of it, or an inquiry that has found it done. */
    private record Disturbance(
            ItemId item,
            AtomicBoolean armed,
            CompletableFuture<HeldRequest> held,
            CompletableFuture<Boolean> answered) {}

    /** @param undisturbed is shared by all lanes, and stays the caller's to close */
    WireLane(List<PartitionOptions> partitions, PartitionOptions home, Situation situation, ModelSidecar undisturbed)
            throws IOException {
        this.home = home.id();
        this.situation = situation;
        this.undisturbed = undisturbed;
        this.relay = BreakingRelay.to(home.port());
        List<PartitionOptions> relayed = partitions.stream()
                .map(one -> one.equals(home) ? one.withAddress(one.host(), relay.port(), one.database()) : one)
                .toList();
        this.disturbed =
                sidecar(relayed, situation == Situation.FROZEN ? "10ms" : "30s", this::apply, this::notingInquiries);
        this.writer = new RawConnection(disturbed.port());
        this.other = new RawConnection(undisturbed.port());
        other.call("READWRITE");
        disturbed.homes.jointHomes().gatherBy(this::gather);
    }

    static ModelSidecar sidecar(
            List<PartitionOptions> partitions,
            String freezeWait,
            StoreWrites writes,
            UnaryOperator<PartitionStore> watched) {
        Map<PartitionId, PartitionStore> stores = new HashMap<>();
        partitions.forEach(options -> stores.put(options.id(), watched.apply(PartitionStores.open(options))));
        stores.values().forEach(store -> store.initialize(RULE));
        return ModelSidecar.on(
                RULE,
                stores,
                Map.of(
                        "sidecar.requestTimeout",
                        "30s",
                        "sidecar.freezeWaitBound",
                        freezeWait,
                        "sidecar.multiAsBatch",
                        true),
                writes);
    }

    private PartitionStore notingInquiries(PartitionStore store) {
        return (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PartitionStore.class}, (_, method, given) -> {
                    try {
                        Object answer = method.invoke(store, given);
                        Disturbance current = disturbance;
                        if (current != null
                                && method.getName().equals("inquire")
                                && ((List<?>) answer).stream().anyMatch(WriteOutcome.Accepted.class::isInstance)) {
                            current.answered().complete(true);
                        }
                        return answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Sets the relay's trap only now, because a script's read of the key has to pass. */
    private List<WriteOutcome> apply(PartitionStore store, BatchId batch, List<PartitionStore.Write> writes) {
        Disturbance current = disturbance;
        if (current == null || writes.stream().noneMatch(write -> write.item().equals(current.item()))) {
            return store.apply(batch, writes);
        }
        if (!current.armed().getAndSet(true)) {
            var _ = relay.holdNext(current.item().itemId()).thenAccept(current.held()::complete);
        }
        List<WriteOutcome> outcomes = store.apply(batch, writes);
        if (!outcomes.stream().allMatch(WriteOutcome.Failed.class::isInstance)) {
            current.answered().complete(true);
        }
        return outcomes;
    }

    ClientHistory play(WireCase played, Fault fault) throws Exception {
        ItemId item = newItem();
        ClientHistory history = new ClientHistory(item);
        history.call(writer, played.before());
        Disturbance current =
                new Disturbance(item, new AtomicBoolean(), new CompletableFuture<>(), new CompletableFuture<>());
        disturbance = current;
        ClientHistory.Sent write = history.send(writer, played.write());
        try (HeldRequest request = await(current.held())) {
            if (fault == Fault.LOST_REPLY || fault == Fault.LOST_REPLY_AND_OTHER_WRITE) {
                request.deliver();
            }
            if (fault == Fault.LOST_REPLY_AND_OTHER_WRITE || fault == Fault.LATE_REQUEST_AND_OTHER_WRITE) {
                history.call(other, played.next());
            }
            resetInSituation(request, current);
            history.receive(write);
            if (situation == Situation.FROZEN) {
                execute(home, item, new StoreCommand.Thaw(FENCE));
            }
            history.readState(other);
            history.call(writer, played.next());
            if (fault == Fault.LATE_REQUEST || fault == Fault.LATE_REQUEST_AND_OTHER_WRITE) {
                request.deliver();
            }
            history.readState(other);
        }
        return history;
    }

    private void resetInSituation(HeldRequest request, Disturbance current) throws Exception {
        ItemId item = current.item();
        if (situation == Situation.AT_REST) {
            request.reset();
            return;
        }
        Optional<ItemSnapshot> finalCopy =
                execute(home, item, new StoreCommand.Freeze(FENCE)).finalCopy();
        if (situation == Situation.COMMITTED) {
            commit(item, finalCopy);
        }
        request.reset();
        if (situation == Situation.THAWED_LATER) {
            await(current.answered());
            execute(home, item, new StoreCommand.Thaw(FENCE));
        } else if (situation == Situation.COMMITTED_LATER) {
            await(current.answered());
            commit(item, finalCopy);
        }
    }

    /** The move of an item that was never written is aborted, as an executor does it. */
    private void commit(ItemId item, Optional<ItemSnapshot> finalCopy) {
        if (finalCopy.isEmpty() || finalCopy.get().version() == 0) {
            execute(home, item, new StoreCommand.Thaw(FENCE));
            return;
        }
        PartitionId target = home.equals(EU_1) ? US_1 : EU_1;
        execute(target, item, new StoreCommand.InstallShadow(FENCE, finalCopy.get(), 0));
        execute(target, item, new StoreCommand.Prepare(FENCE, finalCopy.get()));
        undisturbed.exceptions.put(item, new Home(target, FENCE.epoch()));
        disturbed.exceptions.put(item, new Home(target, FENCE.epoch()));
        execute(target, item, new StoreCommand.Activate(FENCE));
        execute(home, item, new StoreCommand.Release(FENCE, target));
    }

    /** Brings the sibling after the key, as an executor does when a sidecar asks for it. */
    private synchronized boolean gather(List<ItemCopy> keys, Home ofCustomer) {
        for (ItemCopy key : keys) {
            ItemId item = key.key().item();
            if (key.home().partition().equals(home) && !disturbed.exceptions.containsKey(item)) {
                FirstHomes.leaveTrace(Objects.requireNonNull(undisturbed.stores.get(home)), item, ofCustomer.epoch());
                commit(item, execute(home, item, new StoreCommand.Freeze(FENCE)).finalCopy());
            }
        }
        return true;
    }

    private CommandOutcome execute(PartitionId partition, ItemId item, StoreCommand command) {
        CommandOutcome outcome =
                Objects.requireNonNull(undisturbed.stores.get(partition)).execute(item, command);
        assertTrue(outcome.done(), () -> command + " was refused: " + outcome);
        return outcome;
    }

    /** The item's name is in no other request, so the relay can recognize it. */
    private ItemId newItem() {
        while (true) {
            long number = CUSTOMERS.incrementAndGet();
            ItemId item = new ItemId("customer-" + number, "disturbed-" + number + "-key");
            if (RULE.homeOf(item).partition().equals(home)) {
                return item;
            }
        }
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        writer.close();
        other.close();
        disturbed.close();
        relay.close();
    }
}
