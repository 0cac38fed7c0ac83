package io.foreshard.sidecar.routing;

import io.foreshard.configuration.BoundedKeys.Caching;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Senders;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.Reachability;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.memory.HeapShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Sends writes to one partition in numbered batches, and asks about a batch that gets no answer. Thread-safe; calls block. */
final class HomeWriter {
    private final PartitionStore store;
    private final HomeRouter homes;
    private final RouterSettings settings;
    private final Reachability reachability;
    private final Inquiries inquiries;
    private final LimitedLog warnings;
    private final Senders senders = new Senders(UUID::randomUUID);

    /** A request, and those of its writes that are in the batch. */
    private record Part(HomeRequest.Write request, List<WriteStep> steps) {}

    HomeWriter(
            PartitionStore store,
            RouterSettings settings,
            HomeRouter homes,
            Reachability reachability,
            LimitedLog warnings) {
        this.store = store;
        this.homes = homes;
        this.settings = settings;
        this.reachability = reachability;
        this.inquiries = new Inquiries(store, reachability, settings.routing());
        this.warnings = warnings;
    }

    /** Sends the requests in one batch, unless large {@link ReturnedStrings} take further ones. */
    void write(List<HomeRequest.Write> requests) {
        List<HomeRequest.Write> others = requests;
        while (!others.isEmpty()) {
            others = writeSome(others);
        }
    }

    /** @throws StoreException if the batch may still take effect */
    void cancel(BatchId batch, Deadline deadline) {
        var _ = inquiries.ask(batch, List.of(), () -> !deadline.isOver());
    }

    /** Returns the requests that need another batch. */
    private List<HomeRequest.Write> writeSome(List<HomeRequest.Write> candidates) {
        BatchId batch = senders.next(store::beginBatch);
        List<HomeRequest.Write> inTime = new ArrayList<>(candidates);
        inTime.removeIf(write -> !homes.isInTime(write));
        ReturnedStrings strings = ReturnedStrings.of(inTime, this::countFitting);
        List<Part> parts = new ArrayList<>(inTime.size());
        List<HomeRequest.Write> others = new ArrayList<>();
        for (HomeRequest.Write write : inTime) {
            List<WriteStep> admitted = strings.admit(write.sendable());
            List<WriteStep> begun = write.begin(admitted, batch);
            if (admitted.isEmpty()) {
                others.add(write);
            } else if (begun.isEmpty()) {
                homes.giveUp(write, Routing.Reason.OVERLOADED, "");
            } else {
                parts.add(new Part(write, begun));
            }
        }
        if (parts.isEmpty()) {
            senders.release(batch);
        } else {
            send(batch, parts);
        }
        return others;
    }

    /** If the store fails, the first write goes alone and meets that failure itself. */
    private int countFitting(List<PartitionStore.Located> items) {
        List<PartitionStore.Located> first = items.subList(0, Math.min(items.size(), PartitionStore.MAX_READS));
        try {
            return Math.max(
                    1,
                    reachability
                            .request(() -> store.readUpTo(first, HeapShare.ONE_READ.bytes()))
                            .size());
        } catch (StoreException e) {
            warn(e);
            return 1;
        }
    }

    private void send(BatchId batch, List<Part> parts) {
        try {
            List<WriteOutcome> outcomes = outcomesOf(batch, parts);
            AnswerBatch.run(() -> end(parts, outcomes));
        } catch (StoreException e) {
            warn(e);
            parts.forEach(part -> fail(part, e, parts.size() > 1));
        } catch (RuntimeException e) {
            parts.forEach(part -> homes.answers().onDefect(part.request(), e));
        }
    }

    private List<WriteOutcome> outcomesOf(BatchId batch, List<Part> parts) {
        List<PartitionStore.Write> writes = writesOf(parts);
        try {
            List<WriteOutcome> outcomes =
                    reachability.request(() -> settings.writes().apply(store, batch, writes));
            senders.release(batch);
            return outcomes;
        } catch (StoreException e) {
            parts.forEach(part -> part.request().failedCalls++);
            if (!e.code().mayHaveHappened()) {
                senders.release(batch);
                throw e;
            }
            if (!isAwaited(parts)) {
                throw e;
            }
            warn(e);
            return inquiries.ask(batch, writes, () -> isAwaited(parts));
        }
    }

    private static boolean isAwaited(List<Part> parts) {
        return parts.stream()
                .map(Part::request)
                .anyMatch(write -> !write.result().isDone() && !write.isLate());
    }

    private void end(List<Part> parts, List<WriteOutcome> outcomes) {
        int first = 0;
        for (Part part : parts) {
            end(part, outcomes.subList(first, first + part.steps().size()));
            first += part.steps().size();
        }
    }

    private void end(Part part, List<WriteOutcome> outcomes) {
        part.request().end(part.steps(), outcomes);
        homes.answers().onWrite(part.request(), outcomes);
    }

    /** One write can break a whole batch, so the requests of a broken one try again, soon alone. */
    private void fail(Part part, StoreException failure, boolean hasShared) {
        boolean mayBeInnocent = hasShared && failure.code() == StoreException.Code.BROKEN;
        StoreException own = mayBeInnocent
                ? new StoreException(
                        StoreException.Code.OVERLOADED, String.valueOf(failure.getMessage()), failure.getCause())
                : failure;
        end(part, Collections.nCopies(part.steps().size(), new WriteOutcome.Failed(own)));
    }

    private void warn(StoreException failure) {
        warnings.warn("partition '{}' failed: {}", store.id(), failure.getMessage());
    }

    private List<PartitionStore.Write> writesOf(List<Part> parts) {
        Set<String> perhapsNew = perhapsNewCustomers(parts);
        List<PartitionStore.Write> writes = new ArrayList<>(parts.size());
        for (Part part : parts) {
            boolean follows = false;
            int joined = 0;
            for (WriteStep step : part.steps()) {
                writes.add(new PartitionStore.Write(
                        step.key().item(),
                        part.request().homeOf(step).epoch(),
                        step.mutation(),
                        perhapsNew.contains(step.key().item().customerId()),
                        follows,
                        step.key().caching() == Caching.BY_DEFAULT,
                        step.joins()));
                joined = Math.max(joined - 1, step.joins());
                follows = joined > 0 || part.request().hasSeveralKeys();
            }
        }
        return writes;
    }

    /** Returns the customers that this batch might create although they belong elsewhere. A write whose customer was placed is never refused for that again. */
    private Set<String> perhapsNewCustomers(List<Part> parts) {
        Set<String> customers = new HashSet<>();
        for (Part part : parts) {
            if (settings.newCustomers().mayBelongElsewhere(part.request().home())
                    && part.steps().stream()
                            .anyMatch(step ->
                                    step.key().isLocal() && step.mutation().creates())) {
                customers.add(part.request().key().item().customerId());
            }
        }
        for (Part part : parts) {
            if (part.request().customerIsPlaced) {
                customers.remove(part.request().key().item().customerId());
            }
        }
        return customers;
    }
}
