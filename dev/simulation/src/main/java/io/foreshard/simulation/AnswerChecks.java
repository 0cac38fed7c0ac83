package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.WriteOutcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What one connection may be answered: the history of all connections is linearizable, what comes from a cache is young enough
 * and never older than what this connection has seen. Each check takes constant time, since the home numbers every write.
 * Mutable; belongs to one thread.
 */
final class AnswerChecks {

    private final Cluster cluster;
    private final World world;
    private final String connection;
    private final Map<ItemId, ItemVersion> seen = new HashMap<>();

    AnswerChecks(Cluster cluster, String connection) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.connection = connection;
    }

    /** What a strict operation that begins now must not be answered below. */
    ItemVersion floor(ItemId item) {
        return cluster.truth(item).acknowledged();
    }

    /** Real time never goes backwards: what was answered to anybody before an operation began is at most its answer. */
    private void strict(ItemId item, ItemVersion itemVersion, ItemVersion floor, boolean tookEffect) {
        if (cluster.truth(item).isBelow(itemVersion, floor) || (tookEffect && itemVersion.equals(floor))) {
            throw new Violation(
                    "the history is linearizable",
                    connection + " was answered " + itemVersion + " of " + item + ", but " + floor
                            + " had been answered before it asked");
        }
        cluster.truth(item).acknowledge(itemVersion);
        see(item, itemVersion);
    }

    /** What the home answered to a read is what was written. */
    void read(ItemId item, ItemVersion itemVersion, ReadOutcome.Answered read, ItemVersion floor) {
        if (!matches(item, itemVersion, read.value())) {
            throw new Violation("a read matches its write", connection + " was answered " + read + " of " + item);
        }
        strict(item, itemVersion, floor, false);
    }

    void write(Client.Write write, ItemVersion itemVersion, WriteOutcome.Accepted accepted) {
        Truth truth = cluster.truth(write.item());
        Optional<Truth.Version> made = truth.madeBy(write.id());
        if (made.isPresent() && made.get().number() != accepted.version()) {
            throw appliedUnnoticed(write, accepted);
        }
        if (made.isPresent() && !made.get().reply().equals(accepted.reply())) {
            throw new Violation("an inquiry gets the answer of its write", connection + " was kept " + accepted);
        }
        truth.answered.add(write.id());
        strict(write.item(), itemVersion, write.floor(), made.isPresent());
    }

    /** Every reason but UNKNOWN promises that the write has not happened, and never will. */
    void givenUp(Client.Write write, Routing.Reason reason) {
        Truth truth = cluster.truth(write.item());
        if (reason != Routing.Reason.UNKNOWN) {
            if (truth.madeBy(write.id()).isPresent()) {
                throw appliedUnnoticed(write, reason);
            }
            truth.answered.add(write.id());
        }
    }

    private Violation appliedUnnoticed(Client.Write write, Object answer) {
        return new Violation(
                "a write that was applied is never reported as not done",
                connection + " was answered " + answer + " for " + write.mutation() + " of " + write.item());
    }

    /** At most as old as the bound, and never older than what this connection has seen. */
    void cached(ItemId item, SidecarCache.Copy copy) {
        if (cluster.truth(item).isBelow(copy.itemVersion(), seen.getOrDefault(item, new ItemVersion(0, 0)))) {
            throw new Violation(
                    "a connection never reads backwards and sees its own writes",
                    connection + " was served " + copy.itemVersion() + " of " + item + " after " + seen.get(item));
        }
        long oldestMicros = world.scheduler.nowMicros() - SidecarCache.BOUND.toMillis() * 1_000;
        if (isOverwrittenBefore(item, copy.itemVersion(), oldestMicros)
                || !matches(item, copy.itemVersion(), copy.value())) {
            throw new Violation(
                    "a cached copy is no older than its bound",
                    connection + " was served " + copy + " of " + item + ", overwritten long ago");
        }
        see(item, copy.itemVersion());
    }

    /** A shadow's answer was the home's at the time that it names, or later. */
    void shadow(ItemId item, ReadOutcome.Answered read) {
        long asOfMicros = world.scheduler.microsAt(read.asOfMillis().orElseThrow()) - skewMicros();
        ItemVersion itemVersion = new ItemVersion(Long.MAX_VALUE, read.version());
        if (isOverwrittenBefore(item, itemVersion, asOfMicros) || !matches(item, itemVersion, read.value())) {
            throw new Violation("a shadow reports how old it is", read + " of " + item);
        }
    }

    private void see(ItemId item, ItemVersion itemVersion) {
        seen.merge(item, itemVersion, (old, fresh) -> cluster.truth(item).isBelow(old, fresh) ? fresh : old);
    }

    private boolean isOverwrittenBefore(ItemId item, ItemVersion itemVersion, long micros) {
        return cluster.truth(item)
                .after(itemVersion)
                .filter(next -> next.atMicros() < micros)
                .isPresent();
    }

    /** The value of this version; none, if it may have expired by some store's clock. */
    private boolean matches(ItemId item, ItemVersion itemVersion, Optional<ItemValue> value) {
        ItemContent written = cluster.truth(item).contentAt(itemVersion);
        if (value.isPresent() || written.value().isEmpty()) {
            return value.equals(written.value());
        }
        long latest = world.scheduler.nowMicros() + skewMicros();
        return written.expiresAtMillis().isPresent()
                && world.scheduler.microsAt(written.expiresAtMillis().getAsLong()) <= latest;
    }

    private long skewMicros() {
        return (world.profile().skewMillis() + 1) * 1_000;
    }
}
