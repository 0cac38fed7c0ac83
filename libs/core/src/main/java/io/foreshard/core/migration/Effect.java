package io.foreshard.core.migration;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.store.StoreCommand;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What the shell has to do for a migration, once; its answer is a {@link Signal.Answer} with the ticket. */
public sealed interface Effect {

    /**
     * Create-CAS: only if there is no record and the map names the source home of the record. Answers PERSISTED, SEEN, or
     * DECLINED.
     */
    record CreateRecord(MigrationRecord record) implements Effect {}

    /** Compare-and-swap of the record at this mod-revision. Answers PERSISTED or SEEN. */
    record PersistRecord(MigrationRecord record, long revision) implements Effect {}

    /**
     * One transaction: if the record is at this mod-revision and the map names the record's source home, the record becomes
     * this one and the map names the new home. Answers PERSISTED, SEEN, or DECLINED. Never repeated without being asked.
     */
    record Commit(MigrationRecord record, long revision, Home newHome) implements Effect {}

    /**
     * The commit and the command that gives the target the final copy, sent at the same time: they may happen in any order, or one of them not
     * at all. Once both have ended it answers as the commit does; PERSISTED also carries the target's answer.
     */
    record CutOver(Commit commit, Effect prepare) implements Effect {}

    /**
     * Removes the record at this mod-revision. Answers REMOVED or SEEN.
     *
     * @param record the record as it ends
     */
    record RemoveRecord(MigrationRecord record, long revision) implements Effect {
        public ItemId item() {
            return record.item();
        }
    }

    /** Linearizable read of the record. Answers SEEN. */
    record ReadRecord(ItemId item) implements Effect {}

    /** What the source holds, and the target too if it is named. Answers READ. */
    record Inspect(ItemId item, PartitionId source, Optional<PartitionId> target) implements Effect {

        /**
         * Whether the shell also pins the record at the source, at the same time. An aborted attempt leaves its target refusing the item, and only the source's
         * record keeps that target from becoming the item's first home.
         */
        public boolean pins() {
            return target.isEmpty();
        }
    }

    /** A fenced command to a store. Answers EXECUTED or REJECTED. */
    record Send(ItemId item, PartitionId partition, StoreCommand command) implements Effect {}

    /**
     * A command that deletes a copy. The shell first asks the stores, and sends the command only if {@link DeletionGuard} has no objection. It asks again for
     * every try. Answers as {@link Send} does, or FAILED with the objection.
     *
     * @param home has to confirm that it holds the item
     * @param ownedSince clock time by which that store had become the home; its standbys must have everything up to then
     */
    record Delete(Send send, Home home, Instant ownedSince) implements Effect {}

    /**
     * Two commands to two stores that may happen in any order, sent at the same time: one round trip for both. Answers REJECTED with the
     * refusal if either was refused, else EXECUTED with what the first one answered, and FAILED if either gave no answer.
     */
    record SendBoth(Send first, Send second) implements Effect {}

    /** A step of a customer's migration that only a store is asked for. {@link CustomerEffects} performs it. */
    sealed interface OnKeys extends Effect {
        PartitionId partition();
    }

    /** Reads a page of a customer's keys, after a freeze if that is asked for. Answers KEYS_READ or REJECTED. */
    record ReadKeys(PartitionId partition, KeyPosition from, boolean freezes) implements OnKeys {}

    /** Answers KEYS_WRITTEN or REJECTED. */
    record WriteKeys(PartitionId partition, KeyPage page) implements OnKeys {}

    /** Lets keys inherit from their customer. Answers EXECUTED or REJECTED. */
    record Gather(PartitionId partition, List<ItemId> keys) implements OnKeys {}

    /** Has the probations of the customer's keys dropped. Answers LISTED with the keys whose migrations are {@linkplain MigrationRecord#isUnsettled unsettled}. */
    record AwaitKeys() implements Effect {}

    /** Answers LISTED with the keys whose entries name this partition at an earlier epoch. */
    record FindEntries(Home home) implements Effect {}

    /** Removes the entries of these keys while the record is at this mod-revision. Answers REMOVED or SEEN. */
    record RemoveEntries(List<ItemId> keys, long revision) implements Effect {}
}
