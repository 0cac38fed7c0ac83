package io.foreshard.partitions.redis;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.PartitionStore.Located;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.codec.RuleText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Reads the answers of the scripts, and judges by the rules what they show. Immutable. */
record RedisAnswers(PartitionOptions options) {

    /** Columns of a row of {@code read.lua}. */
    private static final int HOME = 7;

    private static final int VERSION = 9;
    private static final int CONTENT = 10;
    private static final int SHADOW_AS_OF = 14;
    private static final int SHADOW_READS = 15;
    private static final int TIED_UNTIL = 16;

    /** Where the final copy begins in the answer to a freeze. Its version comes before it. */
    private static final int FINAL_CONTENT = 9;

    /** Where the items begin in the answers of both reading scripts; before it come time and rule. */
    private static final int FIRST_ROW = 3;

    /** {@code read_values.lua} answers so many columns per item, and the version in this one of them. */
    private static final int VALUE_COLUMNS = 5;

    private static final int VALUE_VERSION = 2;

    /** Empty if the store goes by another rule. */
    Optional<CommandOutcome> outcome(RedisRows answer) {
        String outcome = answer.text(0);
        return outcome.equals("RULE")
                ? Optional.empty()
                : Optional.of(new CommandOutcome(
                        outcome.equals("DONE"), answer.owner(1), answer.number(8), finalCopy(answer)));
    }

    private static boolean isTooLarge(RedisRows answer) {
        return answer.size() == FINAL_CONTENT + 1;
    }

    /** What the answer to a freeze brings along. */
    private static Optional<ItemSnapshot> finalCopy(RedisRows answer) {
        return answer.size() <= FINAL_CONTENT || isTooLarge(answer)
                ? Optional.empty()
                : snapshot(answer, FINAL_CONTENT - 1);
    }

    /** Reads version and content from this column on. */
    static Optional<ItemSnapshot> snapshot(RedisRows row, int first) {
        if (row.number(first) == 0) {
            return Optional.empty();
        }
        ItemContent content = row.content(first + 1);
        return Optional.of(new ItemSnapshot(content.value(), row.number(first), content.expiresAtMillis()));
    }

    /** Empty if its value is larger than asked for. */
    Optional<Held> held(RedisRows rows, ItemId item) {
        RedisRows row = rows.list(FIRST_ROW);
        if (row.text(CONTENT).equals("LARGE")) {
            return Optional.empty();
        }
        Optional<ItemSnapshot> snapshot = snapshot(row, VERSION);
        return Optional.of(new Held(
                row.owner(0),
                effective(rows, row, item),
                snapshot,
                row.number(SHADOW_READS),
                row.number(TIED_UNTIL) > rows.number(0)));
    }

    Holding holding(RedisRows rows, ItemId item) {
        RedisRows row = rows.list(FIRST_ROW);
        return new Holding(row.owner(0), effective(rows, row, item), row.number(VERSION));
    }

    /** Judges the answer of {@code read_values.lua} to the reads of these items. */
    List<ReadOutcome> values(RedisRows answer, List<Located> items) {
        if (items.isEmpty()) {
            return List.of();
        }
        DefaultRule rule = rule(answer);
        long nowMillis = answer.number(0);
        List<ReadOutcome> outcomes = new ArrayList<>(items.size());
        BitSet tracked = new BitSet();
        RedisRows places = answer.list(answer.size() - 1);
        for (int i = 0; i < places.size(); i++) {
            tracked.set((int) places.number(i));
        }
        int first = FIRST_ROW;
        for (Located located : items.subList(0, (answer.size() - FIRST_ROW) / VALUE_COLUMNS)) {
            OwnerRecord effective = effectiveOwner(answer, first, located.item(), rule);
            Optional<Refusal> refusal = OwnerRules.refusal(options.id(), effective, located.epoch());
            outcomes.add(
                    refusal.isPresent()
                            ? new ReadOutcome.Refused(refusal.get())
                            : value(answer, first + VALUE_VERSION, located, nowMillis, tracked.get(outcomes.size())));
            first += VALUE_COLUMNS;
        }
        return List.copyOf(outcomes);
    }

    private OwnerRecord effectiveOwner(RedisRows answer, int first, ItemId item, DefaultRule rule) {
        if (answer.isList(first)) {
            return answer.list(first).owner(0);
        }
        Optional<Home> entry = answer.isNil(first) ? Optional.empty() : answer.home(first);
        return OwnerRules.effective(options.id(), item.customerId(), OwnerRecord.NONE, entry, rule);
    }

    /** Reads version, expiry and value from this column on. */
    private static ReadOutcome value(RedisRows answer, int first, Located located, long nowMillis, boolean isTracked) {
        long version = answer.isNil(first) ? 0 : answer.number(first);
        OptionalLong expiry = answer.isNil(first + 1) ? OptionalLong.empty() : answer.optionalLong(first + 1);
        ItemContent current = answer.isNil(first + 2)
                ? ItemContent.ABSENT
                : new ItemContent(
                                Optional.of(
                                        located.loadsValue()
                                                ? answer.value(
                                                        first + 2,
                                                        located.probes().orElse(List.of()))
                                                : answer.outline(first + 2)),
                                expiry)
                        .at(nowMillis);
        return new ReadOutcome.Answered(
                current.value(), version, current.expiresAtMillis(), OptionalLong.empty(), isTracked);
    }

    static ReadOutcome shadow(RedisRows rows) {
        RedisRows row = rows.list(FIRST_ROW);
        if (row.owner(0).role() != Role.SHADOW) {
            return new ReadOutcome.Refused(new Refusal.AskMap());
        }
        ItemContent current = row.content(CONTENT).at(rows.number(0));
        OptionalLong asOfMillis = OptionalLong.of(row.number(SHADOW_AS_OF));
        return new ReadOutcome.Answered(current.value(), row.number(VERSION), current.expiresAtMillis(), asOfMillis);
    }

    private OwnerRecord effective(RedisRows rows, RedisRows row, ItemId item) {
        return OwnerRules.effective(options.id(), item.customerId(), row.owner(0), row.home(HOME), rule(rows));
    }

    DefaultRule rule(RedisRows rows) {
        if (rows.text(1).isEmpty()) {
            throw broken("has lost its data: it was initialized and is empty now; restore it from a backup");
        }
        return RuleText.parse(rows.number(1), rows.text(2));
    }

    /** Key, role, version, size and customer's home of each item, from this column on. */
    List<Listed> listed(RedisRows rows, int first, Function<String, ItemId> itemOfKey) {
        List<Listed> listed = new ArrayList<>();
        for (int i = first; i < rows.size(); i += 5) {
            ItemId item = itemOfKey.apply(rows.text(i));
            listed.add(new Listed(
                    item,
                    OwnerRules.listed(options.id(), Role.valueOf(rows.text(i + 1)), rows.text(i + 4)),
                    rows.number(i + 2),
                    rows.number(i + 3)));
        }
        return listed;
    }

    private static long knownVersion(StoreCommand command) {
        return command instanceof StoreCommand.Freeze freeze ? freeze.knownVersion() : 0;
    }

    /** Whether a freeze has to be repeated for its copy, which is too large to come along: unless the target has it. */
    static boolean lacksCopy(RedisRows answer, StoreCommand command) {
        return isTooLarge(answer) && answer.number(8) != knownVersion(command);
    }

    StoreException broken(String what) {
        return options.failure(Code.BROKEN, what, null);
    }
}
