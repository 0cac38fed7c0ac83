package io.foreshard.core.customers;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.customers.CustomerRules.Decision;
import io.foreshard.core.customers.CustomerStore.Keys;
import io.foreshard.core.customers.CustomerStore.Status;
import io.foreshard.core.customers.CustomerStore.Swap;
import io.foreshard.core.customers.CustomerStore.Work;
import io.foreshard.core.customers.Transfer.Stage;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Performs the steps of one attempt at one store, by the {@link CustomerRules}. Each may be interrupted and repeated. Thread-safe, if the map is; calls block.
 *
 * @param lastSeen the records that this store has answered, by customer. They save the freeze a round trip, and an outdated one costs one
 */
public record CustomerCommands(CustomerStore store, Map<String, CustomerRecord> lastSeen, CustomerRules rules) {
    /** Each lost race means that another executor has got further. */
    private static final int MAX_SWAPS = 8;

    /** Each of these keys may take a lock, and PostgreSQL's table of locks is small. */
    private static final int MAX_GATHERED = 200;

    /** @param value is empty if the store has refused */
    public record Answer<T>(Optional<T> value, CommandOutcome outcome) {}

    private record Applied(boolean done, Swap swap) {
        CustomerRecord record() {
            return swap.record();
        }
    }

    /** Reads the next page while writes continue. */
    public Answer<KeyPage> read(Home expected, KeyPosition from) {
        CommandOutcome outcome = new CommandOutcome(true, OwnerRecord.NONE, 0);
        if (from.beginsPass()) {
            outcome = outcome(apply(held -> rules.beginPass(held, expected, from.pass())));
        }
        return outcome.done()
                ? new Answer<>(Optional.of(page(from, store.read(customerId(), from), false)), outcome)
                : new Answer<>(Optional.empty(), outcome);
    }

    /** Freezes the customer and reads the next page. A pass is the last one if it has begun after the freeze. */
    public Answer<KeyPage> freeze(KeyPosition from) {
        Applied applied = apply(held -> rules.freeze(held, from));
        boolean isLastPass = from.pass() >= applied.record().pass();
        return new Answer<>(applied.swap().read().map(keys -> page(from, keys, isLastPass)), outcome(applied));
    }

    private static KeyPage page(KeyPosition from, Keys read, boolean isLastPass) {
        KeyPosition to = read.continuesAfter()
                .map(last -> new KeyPosition(from.pass(), last))
                .orElseGet(() -> isLastPass ? KeyPosition.END : new KeyPosition(from.pass() + 1, ""));
        return new KeyPage(from, to, read.keys());
    }

    /** Gives the target a page, and returns the position that it has afterwards. */
    public Answer<KeyPosition> write(KeyPage page) {
        CustomerRecord seen = seen();
        CustomerRecord opened = rules.positionOf(seen).isPresent()
                ? seen
                : apply(seen, rules::open).record();
        // An attempt never returns to this stage, so a record that is in it now has been in it since it was seen.
        boolean hasCleared = deleteCopies(opened, held -> rules.isIn(Stage.CLEARING, held), true);
        Applied applied = apply(
                opened,
                held -> rules.isIn(Stage.CLEARING, held) && !hasCleared
                        ? Decision.to(held)
                        : rules.install(held, page));
        return new Answer<>(rules.positionOf(applied.record()).filter(any -> applied.done()), outcome(applied));
    }

    /** Lets keys that have come to this store by moves of their own inherit from their customer. */
    public CommandOutcome gather(List<String> itemIds) {
        for (int from = 0; ; from += MAX_GATHERED) {
            List<String> some = itemIds.subList(from, Math.min(from + MAX_GATHERED, itemIds.size()));
            Applied applied = apply(held -> rules.gather(held, some));
            if (!applied.done() || from + MAX_GATHERED >= itemIds.size()) {
                return outcome(applied);
            }
        }
    }

    /** Obeys one of the commands that carry no copy. */
    public CommandOutcome execute(StoreCommand command) {
        return outcome(
                switch (command.kind()) {
                    case ACTIVATE -> apply(rules::activate);
                    case RELEASE -> apply(held -> rules.release(held, ((StoreCommand.Release) command).successor()));
                    case THAW -> apply(rules::thaw);
                    case DROP, DELETE_RELEASED -> drop();
                    case INSTALL_SHADOW, FREEZE, PREPARE ->
                        throw new IllegalArgumentException(command.kind() + " is for one item");
                });
    }

    /** The target of an abort that was never opened may hold the old copies of the move before, which are then this attempt's to delete. */
    private Applied drop() {
        Applied begun = apply(rules::beginDrop);
        return deleteCopies(begun.record(), rules::mayDelete, false) ? apply(rules::endDrop) : begun;
    }

    /** Returns the customer's state as that of an item. The store is not searched for copies, so it counts as holding some. */
    public Holding holding() {
        OwnerRecord role = rules.roleOf(store.record(customerId()));
        OwnerRecord own = new OwnerRecord(
                role.role(), role.epoch(), new Fence(rules.attempt(), 1), false, false, role.successor());
        return new Holding(own, own, 1);
    }

    /** Returns whether the record has allowed that to the end. */
    private boolean deleteCopies(CustomerRecord seen, Predicate<CustomerRecord> isAllowed, boolean withRedirects) {
        Optional<String> after = Optional.empty();
        boolean continues = isAllowed.test(seen);
        while (continues) {
            List<String> itemIds = store.listKnown(customerId(), after, CustomerStore.MAX_KEYS).stream()
                    .map(ItemId::itemId)
                    .toList();
            Work deletion = new Work.Delete(rules.attempt(), itemIds, withRedirects, rules.needsFloor(seen));
            continues = itemIds.isEmpty()
                    || apply(
                                    seen,
                                    held -> isAllowed.test(held)
                                            ? new Decision(true, held, deletion)
                                            : Decision.refused(held))
                            .done();
            if (itemIds.size() < CustomerStore.MAX_KEYS) {
                break;
            }
            after = Optional.of(itemIds.get(itemIds.size() - 1));
        }
        return continues;
    }

    private Applied apply(Function<CustomerRecord, Decision> rule) {
        return apply(seen(), rule);
    }

    /** A refusal is swapped too, since only that shows that it was decided on the present record. */
    private Applied apply(CustomerRecord expected, Function<CustomerRecord, Decision> rule) {
        CustomerRecord seen = expected;
        for (int swaps = 0; swaps < MAX_SWAPS; swaps++) {
            Decision decision = rule.apply(seen);
            Swap swap = store.swap(customerId(), seen, decision.next(), decision.work());
            seen = swap.record();
            lastSeen.put(customerId(), seen);
            if (swap.status() != Status.OUTDATED) {
                return new Applied(decision.done() && swap.status() == Status.DONE, swap);
            }
        }
        throw new StoreException(
                StoreException.Code.OVERLOADED, "the customer's record in " + rules.self() + " keeps changing", null);
    }

    private CustomerRecord seen() {
        CustomerRecord known = lastSeen.get(customerId());
        return known != null ? known : store.record(customerId());
    }

    private CommandOutcome outcome(Applied applied) {
        Optional<String> why = applied.swap().status() == Status.CONFLICT
                ? Optional.of("both stores claim a key of the customer; run foreshard reconcile")
                : Optional.empty();
        return new CommandOutcome(applied.done(), rules.roleOf(applied.record()), 0, Optional.empty(), why);
    }

    private String customerId() {
        return rules.customerId();
    }
}
