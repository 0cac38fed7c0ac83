package io.foreshard.partitions;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * A partition whose commands take no thread while they wait. Answers fail as the blocking calls do; what follows them runs on a thread that serves
 * others too, so it must not block.
 */
public interface AsyncPartitionStore extends PartitionStore {

    /** As {@link #execute}, without blocking. */
    CompletableFuture<CommandOutcome> executeAsync(ItemId item, StoreCommand command);

    /** As {@link #pinItems} for one item, without blocking. Returns whether the store knows it. The item of a table group needs no pin. */
    default CompletableFuture<Boolean> pinAsync(ItemId item) {
        return executeAsync(item, ForgettingRules.PIN).thenApply(ForgettingRules::isKnown);
    }

    /** The commands share batches. */
    @Override
    default List<ItemId> pinItems(List<ItemId> items) {
        List<CompletableFuture<Boolean>> answers =
                items.stream().map(this::pinAsync).toList();
        return IntStream.range(0, items.size())
                .filter(i -> join(answers.get(i)))
                .mapToObj(items::get)
                .toList();
    }

    /** Requests a worker for the cutover of an item. Empty if the item needs none, because its commands share batches that leave immediately. */
    default Optional<CutoverWorker> reserveWorker(ItemId item) {
        return Optional.empty();
    }

    /** As {@link #inspect}, without blocking. */
    CompletableFuture<Held> inspectAsync(ItemId item);

    /** Returns what the store holds of an item, without reading its data. Does not block. */
    CompletableFuture<Holding> holdingAsync(ItemId item);

    Standbys standbys();

    /** Returns why the store takes no data, as of its latest proof or ping: see {@link Durability}. Does not block. */
    Optional<String> lackOfDurability();

    /** Returns a ping that the caller has to close. */
    StorePing openPing(PartitionOptions.Timeouts timeouts);

    /**
     * Returns a text that stays the same while the items do, without reading any of them. It is a hint for periodic work: it may show a change some seconds
     * late, and in rare cases not at all.
     */
    String changeMark();

    /** As {@link #size}, for a caller that asks every few seconds: a store that has to count does so only after a change, and up to a minute later. The store is asked in any case. */
    default Size recentSize() {
        return size();
    }

    /** As {@link #size}, but no part of it comes from an earlier measurement. */
    default Size measureSize() {
        return size();
    }

    /** Leaves these replication slots and their receivers out of the standbys and the warnings. Only PostgreSQL has slots. */
    default void ignoreSlots(List<String> names) {}

    @Override
    default CommandOutcome execute(ItemId item, StoreCommand command) {
        return join(executeAsync(item, command));
    }

    @Override
    default Held inspect(ItemId item) {
        return join(inspectAsync(item));
    }

    /**
     * Some customers of a store.
     *
     * @param next the cursor of the next page, as in {@link PartitionStore.ItemPage}
     */
    record CustomerPage(List<String> customers, String next) {}

    /** The customers that this store has any record of, table groups excepted. Cursor and limit are as in {@link #listAll}. */
    CustomerPage listCustomers(String cursor, int limit);

    /**
     * Records the homes of those customers that this store has no home for, so that it no longer goes by the default rule for them. The caller must
     * name no home that changes which store owns a customer.
     *
     * @param ruleEpoch of the rule that the store must hold, so that a late call has no effect
     * @param since an epoch from before the caller has read the homes. A later retirement may have removed them, and is not undone
     * @return the homes that the store has for these customers now
     * @throws StoreException OVERLOADED if it holds another rule, or has obeyed such a retirement
     */
    Map<String, Home> noteHomes(Map<String, Home> homes, long ruleEpoch, long since);

    /** Empty if this kind of store cannot hold tables. */
    default Optional<TableCustomers> tables() {
        return Optional.empty();
    }

    Stamps stamps();

    StoreConversion conversion();

    OperationIds operationIds();

    Trimming trimming();

    /**
     * Returns the owner records of the keys, or of a table group. It is empty if that group is not installed here.
     *
     * @throws StoreException if the store cannot be asked for that
     */
    Optional<OwnerRecords> records(Optional<String> group);

    ItemErasure itemErasure();

    /** Empty if this kind of store cannot hold tables. */
    default Optional<RowErasure> rowErasure() {
        return Optional.empty();
    }

    /** Refuses the first step of a move into a store that is not durable. The later steps are not refused, because the move may be committed by then. */
    default Optional<CommandOutcome> refusalOfCopy(StoreCommand command) {
        return lackOfDurability()
                .filter(lack -> command.kind() == StoreCommand.Kind.INSTALL_SHADOW)
                .map(this::refusal);
    }

    /** The refusal of a copy that only tables can take. */
    default Optional<CommandOutcome> refusalOfRows(StoreCommand command) {
        return command.carried().filter(ItemSnapshot::isOfRows).map(copy -> refusal("has no tables of this group"));
    }

    private CommandOutcome refusal(String why) {
        return new CommandOutcome(
                false, OwnerRecord.NONE, 0, Optional.empty(), Optional.of("partition " + id() + " " + why));
    }

    /** The answer, or what the call failed with. */
    static <T> T join(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
