package io.foreshard.stack.chaos;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Names the game day's customers of one region. Any {@link #MIX} successive numbers cover each default partition, with and without a policy, so that a small
 * sample holds every case. All keys are {@linkplain Items#isCounter counters}. Immutable.
 */
record RegionCustomers(Region region, DefaultRule rule, ControlGroup controlGroup) {

    static final int MIX = 6;
    static final String KEY_RULES =
            "counter-session:{customer}, counter-user:{customer}:*, {keys: *:kept, staleIfError: 1h}";

    private static final int MAX_CANDIDATES = 1_000;
    private static final int SESSION_CANDIDATES = 32;

    RegionCustomers in(Region other) {
        return new RegionCustomers(other, rule, controlGroup);
    }

    /** Returns the pattern of the customers whom a policy keeps in this region. */
    String residents() {
        return "counter-resident-" + region + "-*";
    }

    /** Leaves out the control group, whose customers stay in their default partition. */
    String customer(String group, int number) {
        String prefix = number % MIX < MIX / 2 ? "counter-free-" : "counter-resident-";
        PartitionId wanted = rule.partitions().get(number % rule.partitions().size());
        return IntStream.range(0, MAX_CANDIDATES)
                .mapToObj(candidate -> prefix + region + "-" + group + "-" + number + "-" + candidate)
                .filter(id -> rule.homeOf(id).partition().equals(wanted) && !controlGroup.contains(id))
                .findFirst()
                .orElseThrow();
    }

    String seen(int number) {
        return customer("seen", number % MIX);
    }

    /** Returns a key that keeps changing, and that other regions may copy. */
    ItemId changing(int number) {
        return counter(seen(number % (MIX / 2)));
    }

    /** Returns a key that is written only once, and that other regions may copy. */
    ItemId quiet(int number) {
        return counter(customer("quiet", number % (MIX / 2)));
    }

    /** Returns a second key of the same customer, whose copies may answer while its home is lost. */
    static ItemId kept(ItemId quiet) {
        return new ItemId(quiet.customerId(), "kept");
    }

    /** No policy applies to a session, so its hash alone decides where it lives. */
    ItemId session(String group, int number) {
        return new ItemId("counter-session", customer(group + "-" + number, number % (MIX / 2)));
    }

    /** Returns the keys among which the guide's recipes would choose. Their ids are made without regard to their hashes. */
    List<ItemId> sessionCandidates(String group, int number) {
        return IntStream.range(0, SESSION_CANDIDATES)
                .mapToObj(drawn -> new ItemId("counter-session", region + "-" + group + "-" + number + "-" + drawn))
                .toList();
    }

    static ItemId counter(String customer) {
        return new ItemId(customer, "n");
    }

    /** Every second key names its customer only through a key rule. */
    static ItemId newItem(String customer, int number) {
        return number % 2 == 0
                ? new ItemId(customer, "new-" + number)
                : new ItemId("counter-user", customer + ":new-" + number);
    }
}
