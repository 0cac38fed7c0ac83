package io.foreshard.core.store;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * One partition: the data of its items, its durable right to each of them, and the log of their changes. Role and data are
 * checked and changed in one atomic step. Thread-safe; calls block.
 *
 * <p>Expected answers are values. What did not work is a {@link StoreException}; one whose outcome is unknown is marked. A command may then be repeated
 * under the same fence. A write may not: its sender has to {@link #inquire}.
 */
public interface PartitionStore extends AutoCloseable {

    /** The most items of one {@link #read(List)}. */
    int MAX_READS = 1_000;

    /** The most writes of one {@link #apply(List)}. */
    int MAX_WRITES = 1_000;

    /** The most items of one {@link #keepItems} or {@link #disownItems}. */
    int MAX_HANDED_OVER = 200;

    /** The largest page of {@link #list} and {@link #changesSince}. */
    int MAX_PAGE = 10_000;

    /** A store ignores a batch of writes that has been on its way for longer than this. */
    Duration MAX_WRITE_DELAY = Duration.ofSeconds(20);

    PartitionId id();

    /**
     * Creates what the store needs and takes over the rule if its epoch is higher than the one held. Idempotent; several
     * processes may call it concurrently. Comes before everything else, which fails as UNREACHABLE until it has succeeded once.
     *
     * @throws StoreException BROKEN if the store belongs to another partition, or holds another rule of the same epoch
     */
    void initialize(DefaultRule rule);

    /**
     * The default rule that the store goes by, whoever gave it; works before {@link #initialize}. Empty if it was never initialized, or is of a kind
     * that cannot report its rule.
     *
     * @throws StoreException if it cannot be reached
     */
    default Optional<DefaultRule> heldRule() {
        return Optional.empty();
    }

    /** Dates a batch. The caller does this before it decides that its writes are still in time, since it may be paused before it sends them. Does not block. */
    BatchId beginBatch(UUID sender, long number);

    /**
     * Writes in one round trip and one atomic step, each judged and answered for itself, in the order given. Once a write of an item is refused or
     * fails, the later ones of that item are not done and get the same outcome, so that none overtakes it. A write that
     * {@link Write#follows} one which was not accepted gets {@link WriteOutcome#notTried}. At most {@link #MAX_WRITES}.
     *
     * @throws StoreException OUTCOME_UNKNOWN if no answer has come, or if the store holds this or a later number of the sender
     */
    List<WriteOutcome> apply(BatchId batch, List<Write> writes);

    /** Writes for a caller that will not ask about a batch without an answer. */
    default List<WriteOutcome> apply(List<Write> writes) {
        return apply(beginBatch(UUID.randomUUID(), 1), writes);
    }

    /** As {@link #apply(List)} for a single write, whose failure is thrown. */
    default WriteOutcome apply(ItemId item, long epoch, Mutation mutation) {
        WriteOutcome outcome = apply(List.of(new Write(item, epoch, mutation))).get(0);
        if (outcome instanceof WriteOutcome.Failed failed) {
            throw failed.failure();
        }
        return outcome;
    }

    /**
     * Returns what has become of a batch, by the {@link ReceiptRules}. The batch cannot take effect afterwards. The call may be repeated.
     *
     * @param writes those that were sent, or none if the caller only wants to cancel the batch
     */
    List<WriteOutcome> inquire(BatchId batch, List<Write> writes);

    static void requireBatch(List<Write> writes) {
        if (writes.size() > MAX_WRITES) {
            throw new IllegalArgumentException(writes.size() + " writes in one call: at most " + MAX_WRITES);
        }
    }

    static void requirePage(int limit) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new IllegalArgumentException("limit " + limit + ": expected 1 to " + MAX_PAGE);
        }
    }

    /** A strict read at the home. */
    default ReadOutcome read(ItemId item, long epoch) {
        return read(List.of(new Located(item, epoch))).get(0);
    }

    /** Strict reads of one moment in one round trip, each judged and answered for itself, in the order asked. At most {@link #MAX_READS}. */
    List<ReadOutcome> read(List<Located> items);

    /** Reads like {@link #read}, but may stop after the item with which the values exceed this many bytes. The first item is always answered. */
    default List<ReadOutcome> readUpTo(List<Located> items, long maxBytes) {
        return read(items);
    }

    /** A bounded-staleness read from a shadow, counted for its attempt; refused with ASK_MAP in any other role. */
    ReadOutcome readShadow(ItemId item);

    /** What this store holds of an item whatever its role: for executors, never for clients. */
    Held inspect(ItemId item);

    /** Obeys an executor, or refuses. */
    CommandOutcome execute(ItemId item, StoreCommand command);

    /**
     * Sets the owner of a customer that has no entry yet: OWNER here, or RELEASED towards another
     * partition. Refused if the store has ever held a copy (a tombstone included) of an item of the customer, even if that has moved away, or if the
     * epoch is not above the one that it knows: the customer's, else the rule's. Forgotten items do not count, so a refusal pins one of the customer's
     * records. A late copy of the call would otherwise redirect to a home that never opens.
     *
     * @return whether it is so now
     */
    boolean assignCustomer(String customerId, Home home);

    /**
     * As {@link #assignCustomer} for several customers, in one round trip if the store can do that.
     *
     * @param homes by customer, at most {@link #MAX_WRITES}
     * @return the customers for which it is so now
     */
    default Set<String> assignCustomers(Map<String, Home> homes) {
        return homes.entrySet().stream()
                .filter(one -> assignCustomer(one.getKey(), one.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Sets the owner of a customer although it may have items, as {@link OwnerRules#mayHandOver} allows. The caller must call {@link #keepItems} at the
     * present home afterwards, and {@link #disownItems} at the next home before.
     *
     * @return whether it is so now
     */
    default boolean handOverCustomer(String customerId, Home next) {
        throw cannotHandOver();
    }

    /**
     * Makes this store the owner in its own right of those items that it has owned through their customer, see {@link OwnerRules#kept}. It has no effect
     * unless the customer's owner is {@code next}, so a late call is harmless.
     *
     * @param items of one customer, at most {@link #MAX_HANDED_OVER}
     * @param epoch at which this store has owned them
     */
    default void keepItems(List<ItemId> items, long epoch, Home next) {
        throw cannotHandOver();
    }

    /**
     * Records that these items exist in other stores, so that this one never takes them for new ones, see {@link OwnerRules#disowned}. It has no effect
     * once this store has taken {@code next} or a later home over. A late call could name an item that was created after the handover, and the next handover
     * would then take that item for one that stays here.
     *
     * @param items of one customer, at most {@link #MAX_HANDED_OVER}
     */
    default void disownItems(List<ItemId> items, Home next) {
        throw cannotHandOver();
    }

    /**
     * Keeps the records of these items from being forgotten, see {@link ForgettingRules#PIN}.
     *
     * @param items at most {@link #MAX_HANDED_OVER}, and none of a table group
     * @return those that the store still knows, in the same order
     */
    default List<ItemId> pinItems(List<ItemId> items) {
        return items.stream()
                .filter(item -> ForgettingRules.isKnown(execute(item, ForgettingRules.PIN)))
                .toList();
    }

    /**
     * The customer's items that this store knows to exist or to have existed, here or elsewhere. Unlike {@link #list} it includes those that were deleted, have
     * expired, have moved away or were disowned. Order and pages are the same.
     */
    default List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        throw cannotHandOver();
    }

    /** All pages of {@link #listKnown(String, Optional, int)}. */
    default List<ItemId> listKnown(String customerId) {
        List<ItemId> all = new ArrayList<>();
        List<ItemId> page;
        do {
            Optional<String> after = all.isEmpty()
                    ? Optional.empty()
                    : Optional.of(all.get(all.size() - 1).itemId());
            page = listKnown(customerId, after, MAX_PAGE);
            all.addAll(page);
        } while (page.size() == MAX_PAGE);
        return all;
    }

    private StoreException cannotHandOver() {
        return new StoreException(
                StoreException.Code.BROKEN, "partition " + id() + " cannot hand customers over", null);
    }

    /**
     * The customer's items that are present here, ordered by item id (by its bytes in UTF-8), whatever their role.
     *
     * @param afterItemId where to continue, exclusive; empty for the start
     * @param limit 1 to {@link #MAX_PAGE}
     */
    List<Listed> list(String customerId, Optional<String> afterItemId, int limit);

    /**
     * The items that this store holds a value of, of all customers, whatever their role, and past their expiry too: the value is there until it is erased.
     * In no particular order. What is held from the first page to the last is on one of them, and may be on several.
     *
     * @param cursor {@link ItemPage#START}, then the one that the page before gave
     * @param limit items looked at, 1 to {@link #MAX_PAGE}; a page may hold a few more, and fewer or none before the last
     */
    ItemPage listAll(String cursor, int limit);

    /**
     * The change log from a sequence on, inclusive; 0 for its start.
     *
     * @param limit 1 to {@link #MAX_PAGE}
     */
    ChangeLogPage changesSince(long sequence, int limit);

    /** The sequence from which entries are still to come: where a new follower starts. */
    long endOfChangeLog();

    /** Forgets the entries of the change log below this sequence, and the receipts that are due. */
    void trim(long belowSequence);

    /**
     * Looks at some records and erases the values that have expired. Each leaves a tombstone of the next version, as a delete does, so that one version never has
     * two contents. The owner record stays. Nothing is logged, since a cached copy expires by its own time. Copies and frozen items
     * are left alone: only an item's home makes versions.
     *
     * <p>It also removes the records of keys that have ended, by the {@link ForgettingRules}. The time of a deletion counts from the first sweep that sees it.
     * Each removal leaves a FREEZE entry in the change log, since the key may be created at another home next.
     *
     * @param cursor {@link ItemPage#START}, then the one that the call before returned
     * @param limit records to look at, 1 to {@link #MAX_WRITES}
     * @param forgetAfter how long the record of an ended key is kept
     */
    Sweep sweep(String cursor, int limit, Duration forgetAfter);

    RecordRemoval removal();

    CustomerStore customers();

    Size size();

    /** What its operator should know: settings that may lose data, or what holds back its change log; empty if all is well. */
    default List<String> warnings() {
        return List.of();
    }

    /** What its answers have shown of its clock. */
    default StoreClock clock() {
        return StoreClock.UNKNOWN;
    }

    @Override
    void close();

    /**
     * One attempt of a write.
     *
     * @param mutation if it is {@link Mutation.IfVersion conditional}, it can take effect only under the epoch of its read
     * @param onlyIfKnown asks the store to answer {@link Refusal.UnknownCustomer} rather than create a new customer. It must be the same for all writes of a
     *     customer in one batch
     * @param follows asks the store to do it only if it has accepted the write before it in the batch. Both must be of one customer
     * @param isCacheable whether caches answer reads of the key by default, see {@link Tracking#isLogged}
     * @param joins how many of the next writes take effect only together with this one, see {@link JointWrites}. Those must follow, and join none
     */
    record Write(
            ItemId item,
            long epoch,
            Mutation mutation,
            boolean onlyIfKnown,
            boolean follows,
            boolean isCacheable,
            int joins) {
        public Write {
            mutation = mutation instanceof Mutation.IfVersion conditional ? conditional.under(epoch) : mutation;
        }

        public Write(ItemId item, long epoch, Mutation mutation) {
            this(item, epoch, mutation, false, false, false);
        }

        public Write(
                ItemId item, long epoch, Mutation mutation, boolean onlyIfKnown, boolean follows, boolean isCacheable) {
            this(item, epoch, mutation, onlyIfKnown, follows, isCacheable, 0);
        }
    }

    /**
     * An item and the epoch at which the caller believes this store to own it.
     *
     * @param probes if present, the store may answer a collection with an {@link ItemValue.Excerpt}
     */
    record Located(ItemId item, long epoch, ReadPurpose purpose, Optional<List<Probe>> probes) {

        public Located(ItemId item, long epoch, ReadPurpose purpose) {
            this(item, epoch, purpose, Optional.empty());
        }

        public Located(ItemId item, long epoch) {
            this(item, epoch, ReadPurpose.VALUE);
        }

        public boolean tracks() {
            return purpose == ReadPurpose.CACHE;
        }

        public boolean loadsValue() {
            return purpose != ReadPurpose.OUTLINE;
        }
    }

    /**
     * @param own the record of its own; {@link OwnerRecord#NONE} if it has none
     * @param effective the same after inheritance: OWNER at the inherited epoch, or RELEASED; equal to own if that has a
     *     role
     * @param snapshot the copy held, a tombstone included; absent if there is none
     * @param shadowReads how often {@link #readShadow} was answered for the attempt of the fence
     * @param isTied whether it is written together with other keys, see {@link JointWrites}
     */
    record Held(
            OwnerRecord own, OwnerRecord effective, Optional<ItemSnapshot> snapshot, long shadowReads, boolean isTied) {

        public Held(OwnerRecord own, OwnerRecord effective, Optional<ItemSnapshot> snapshot, long shadowReads) {
            this(own, effective, snapshot, shadowReads, false);
        }

        /** Leaves the copy out unless a pin has found its record. The store may have forgotten it between the two calls. */
        public Held ifPinned(boolean isKnown) {
            return isKnown ? this : new Held(own, effective, Optional.empty(), shadowReads);
        }
    }

    record Listed(ItemId item, Role role, long version, long bytes) {}

    /**
     * Some items of a store.
     *
     * @param next the cursor of the next page; {@link #END} after the last
     */
    record ItemPage(List<Listed> items, String next) {
        public static final String START = "";
        public static final String END = "";

        public ItemPage {
            items = List.copyOf(items);
        }

        public boolean isLast() {
            return next.equals(END);
        }
    }

    /**
     * What one call of {@link #sweep} has done and seen.
     *
     * @param erased the expired values
     * @param forgotten the records that were removed
     * @param next the cursor at which to continue; {@link ItemPage#END} once all records were looked at
     * @param untilNextExpiry how long these records need no further look unless they change; empty if none of them expires or is to be forgotten
     */
    record Sweep(int erased, int forgotten, String next, Optional<Duration> untilNextExpiry) {

        /** For a store that does not know when its next value expires. */
        public Sweep(int erased, String next) {
            this(erased, 0, next, Optional.of(Duration.ZERO));
        }
    }

    /** Items present and the bytes of their values; may be an estimate. */
    record Size(long items, long bytes) {}
}
