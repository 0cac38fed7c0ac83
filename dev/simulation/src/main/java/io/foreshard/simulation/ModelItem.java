package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandRules;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.KeyReservation;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.MutationResult;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.Tracking;
import io.foreshard.core.store.WriteOutcome.Accepted;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** What a model store holds of one item. Mutable; guarded by its store. */
final class ModelItem {

    final ItemId id;
    private final UnaryOperator<OwnerRecord> inheritance;
    private OwnerRecord own = OwnerRecord.NONE;
    private ItemContent content = ItemContent.ABSENT;
    private long version;
    private int tracked;
    private long shadowAsOfMillis;
    private long shadowReads;
    private long tiedUntilMillis;
    KeyReservation reservation = KeyReservation.NONE;
    private OptionalLong endedAtMillis = OptionalLong.empty();
    /** In place of a content, if it is the item of a table group. */
    private Optional<ModelRows> rows = Optional.empty();

    ModelItem(ItemId id, UnaryOperator<OwnerRecord> inheritance) {
        this.id = id;
        this.inheritance = inheritance;
    }

    /** Returns what a backup would keep. */
    ModelItem copy() {
        ModelItem copy = new ModelItem(id, inheritance);
        copy.own = own;
        copy.content = content;
        copy.version = version;
        copy.tracked = tracked;
        copy.rows = rows;
        return copy;
    }

    /** @param atHome whether the customer's rows are here at first */
    void adoptRows(boolean atHome) {
        rows = Optional.of(ModelRows.NONE);
        version = atHome ? 1 : 0;
    }

    ModelRows rows() {
        return rows.orElseThrow();
    }

    /** Whether a transaction of an application may write the rows: it carries no epoch, so the role alone decides. */
    boolean admitsRows() {
        return effective().role() == Role.OWNER;
    }

    /** The end of an admitted transaction; returns all orders that it saw, its own included. */
    ModelRows buy(long order) {
        Set<Long> orders = new TreeSet<>(rows().orders());
        orders.add(order);
        rows = Optional.of(new ModelRows(orders));
        return rows();
    }

    OwnerRecord effective() {
        return inheritance.apply(own);
    }

    OwnerRecord own() {
        return own;
    }

    ItemContent content() {
        return content;
    }

    /** 0 if no copy is held. */
    long version() {
        return version;
    }

    long versionOr(long floor) {
        return version > 0 ? version : floor;
    }

    /** Returns the time since the end of a record without a value, which counts from the first call unless the value has expired. */
    Duration sinceEnd(long nowMillis) {
        endedAtMillis = OptionalLong.of(endedAtMillis.orElse(nowMillis));
        return Duration.ofMillis(nowMillis - endedAtMillis.getAsLong());
    }

    int tracked() {
        return tracked;
    }

    /** Returns whether there is a record to track. */
    boolean track() {
        tracked = version > 0 ? Tracking.afterRead(tracked) : tracked;
        return version > 0;
    }

    boolean isTied(long nowMillis) {
        return tiedUntilMillis > nowMillis;
    }

    void tie(long nowMillis) {
        tiedUntilMillis = version > 0 ? JointWrites.tiedUntil(tiedUntilMillis, nowMillis) : 0;
    }

    long shadowReads() {
        return shadowReads;
    }

    ReadOutcome readShadow(long nowMillis) {
        if (own.role() != Role.SHADOW) {
            return new ReadOutcome.Refused(new Refusal.AskMap());
        }
        shadowReads++;
        return read(nowMillis, OptionalLong.of(shadowAsOfMillis), 0, false);
    }

    ReadOutcome read(long nowMillis, OptionalLong asOfMillis, long floor, boolean isTracked) {
        ItemContent current = content.at(nowMillis);
        return new ReadOutcome.Answered(
                current.value(), versionOr(floor), current.expiresAtMillis(), asOfMillis, isTracked);
    }

    void becomeOwnedBy(OwnerRecord record) {
        own = record;
    }

    Accepted write(Mutation mutation, long now, long floor) {
        MutationResult result = MutationRules.apply(mutation, content, versionOr(floor), now);
        if (result.change().isPresent()) {
            content = result.change().get();
            version = versionOr(floor) + 1;
            tracked = Tracking.afterWrite(tracked);
            endedAtMillis = OptionalLong.empty();
        }
        return new Accepted(
                result.reply(),
                versionOr(floor),
                content.at(now).expiresAtMillis(),
                result.change().isPresent() && tracked > 0);
    }

    void obey(CommandRules.Decision decision, StoreCommand command) {
        if (command.fence().epoch() != own.fence().epoch()) {
            shadowReads = 0;
        }
        // Writes do not number rows: a freeze does.
        version += rows.isPresent() && decision.record().role() == Role.FROZEN && own.role() != Role.FROZEN ? 1 : 0;
        own = decision.record();
        switch (decision.copy()) {
            case TAKE -> take(command.carried().orElseThrow(), command);
            case DELETE -> delete();
            case KEEP -> {}
        }
        if (command instanceof InstallShadow install) {
            shadowAsOfMillis = Math.max(shadowAsOfMillis, install.asOfMillis());
        }
    }

    Optional<ItemSnapshot> snapshot() {
        if (version == 0) {
            return Optional.empty();
        }
        if (rows.isPresent()) {
            RowsValue value = new RowsValue(rows.get(), rows.get().orders().size());
            return Optional.of(new ItemSnapshot(Optional.of(value), version, OptionalLong.empty()));
        }
        return Optional.of(new ItemSnapshot(content.value(), version, content.expiresAtMillis()));
    }

    /** Returns whether there was an expired value that this store may erase. */
    boolean eraseIfExpired(long nowMillis) {
        boolean expired =
                content.value().isPresent() && content.at(nowMillis).value().isEmpty();
        if (!expired || (own.role() != Role.INHERIT && own.role() != Role.OWNER)) {
            return false;
        }
        endedAtMillis = content.expiresAtMillis();
        content = ItemContent.ABSENT;
        version++;
        return true;
    }

    private void take(ItemSnapshot snapshot, StoreCommand command) {
        if (snapshot.value().orElse(null) instanceof RowsValue taken) {
            version = snapshot.version();
            // A shadow only tries whether they fit.
            rows = command instanceof InstallShadow ? rows : Optional.of((ModelRows) taken.source());
            return;
        }
        content = new ItemContent(snapshot.value(), snapshot.expiresAtMillis());
        version = snapshot.version();
    }

    void replaceBy(ItemSnapshot copy) {
        delete();
        content = new ItemContent(copy.value(), copy.expiresAtMillis());
        version = copy.version();
        untrack();
    }

    void untrack() {
        tracked = 0;
    }

    void delete() {
        content = ItemContent.ABSENT;
        rows = rows.map(deleted -> ModelRows.NONE);
        version = 0;
        endedAtMillis = OptionalLong.empty();
        shadowAsOfMillis = 0;
    }
}
