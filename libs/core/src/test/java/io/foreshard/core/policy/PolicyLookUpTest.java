package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The index of {@link PolicySet} finds what a scan of all policies finds, at a cost that does not grow with them. */
class PolicyLookUpTest {

    private static final long SEED = Long.getLong("foreshard.test.seed", 81);
    private static final Set<Region> EUROPE = Set.of(new Region("eu"));
    private static final int LOOK_UPS = 200_000;

    private final Random random = new Random(SEED);

    @Test
    @Tag("random")
    void theIndexAgreesWithAScanWhilePoliciesComeAndGo() {
        PolicySet indexed = new PolicySet();
        Map<String, OperatorPolicy> all = new HashMap<>();
        for (int step = 0; step < 3000; step++) {
            OperatorPolicy changed = randomPolicy();
            if (random.nextInt(3) == 0) {
                indexed.remove(changed.id());
                all.remove(changed.id());
            } else {
                indexed.put(changed);
                all.put(changed.id(), changed);
            }
            List<OperatorPolicy> ordered = all.values().stream()
                    .sorted(Comparator.comparing(OperatorPolicy::narrowness, Comparator.reverseOrder())
                            .thenComparing(OperatorPolicy::id))
                    .toList();
            String where = "seed " + SEED + ", step " + step;
            ItemId item = new ItemId(text("ab*\\"), text("ab"));
            assertEquals(scan(ordered, item), indexed.of(item).map(PolicyLookUpTest::names), where);
            assertEquals(
                    ordered.stream().filter(changed::overlaps).toList(),
                    indexed.overlapping(changed).toList(),
                    where);
            assertFenceForbids(indexed, item, where);
        }
    }

    /** The ids of policies break a tie, and a pattern for items ranks above any customer. */
    @Test
    void aPatternThatIsAsNarrowAsACustomersOwnPolicyCanComeFirst() {
        PolicySet policies = new PolicySet();
        policies.replaceAll(List.of(
                policy("own", "de-7", "*"),
                policy("wide", "de-*", "*"),
                policy("carts", "*", "cart"),
                policy("escaped", "a\\*", "*"),
                policy("before", "a?*", "*")));
        assertEquals("own", idOf(policies, "de-7:profile"));
        assertEquals("carts", idOf(policies, "de-7:cart"));
        assertEquals("escaped", idOf(policies, "a*:profile"));

        policies.put(policy("tie", "de-7*", "*"));
        assertEquals("own", idOf(policies, "de-7:profile"));
        policies.put(policy("earlier-tie", "de-7*", "*"));
        assertEquals("earlier-tie", idOf(policies, "de-7:profile"));
    }

    private static String idOf(PolicySet policies, String key) {
        return policies.of(ItemId.parse(key)).orElseThrow().id();
    }

    /** A cost that grows with the square of the policies would take hours here. */
    @Test
    void aHundredThousandPoliciesAreAddedAndComparedOneByOne() {
        PolicySet policies = onePerCustomer(100_000);
        OperatorPolicy wide = policy("wide", "*", "*");
        policies.put(wide);

        assertEquals(
                100_000,
                policies.all()
                        .filter(policy ->
                                policies.combinedWithCovering(policy).sources().contains(wide))
                        .count());
    }

    /**
     * Each look-up builds its item anew, as a request does, for a customer drawn evenly from all that have a policy. Both sides thus do the same work, and
     * the large one also pays for its misses in the processor's caches. The fastest round counts, because other processes can only add time.
     */
    @Test
    @Tag("release")
    void aLookUpAmongAHundredThousandCostsAtMostThreeTimesOneAmongTen() {
        PolicySet few = onePerCustomer(10);
        PolicySet many = onePerCustomer(100_000);
        double amongFew = Double.MAX_VALUE;
        double amongMany = Double.MAX_VALUE;
        for (int round = 0; round < 10; round++) {
            amongFew = Math.min(amongFew, nanosPerLookUp(few, 10));
            amongMany = Math.min(amongMany, nanosPerLookUp(many, 100_000));
        }

        String result =
                "a look-up takes %.0f ns among 10 policies and %.0f ns among 100,000".formatted(amongFew, amongMany);
        System.out.println(result);
        assertTrue(amongMany <= 3 * amongFew, result);
    }

    /** The thread's processor time includes its waits for memory, but not those for a processor. */
    private double nanosPerLookUp(PolicySet policies, int customers) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        int found = 0;
        for (int i = 0; i < LOOK_UPS; i++) {
            found += policies.of(new ItemId(customer(random.nextInt(customers)), "cart"))
                            .isPresent()
                    ? 1
                    : 0;
        }
        assertEquals(LOOK_UPS, found);
        return (double) (threads.getCurrentThreadCpuTime() - start) / LOOK_UPS;
    }

    private static PolicySet onePerCustomer(int customers) {
        PolicySet policies = new PolicySet();
        IntStream.range(0, customers).forEach(i -> policies.put(policy("of-" + i, customer(i), "*")));
        return policies;
    }

    private static String customer(int number) {
        return Integer.toString(1_000_000 + number);
    }

    /** Returns the name of the narrowest policy, and then those of the residencies that hold. */
    private static Optional<List<String>> scan(List<OperatorPolicy> ordered, ItemId item) {
        List<OperatorPolicy> matching =
                ordered.stream().filter(policy -> policy.matches(item)).toList();
        Stream<OperatorPolicy> holding = matching.stream()
                .filter(policy -> policy.restricts() && matching.stream().noneMatch(other -> other.lifts(policy)));
        return matching.stream()
                .findFirst()
                .map(first -> Stream.concat(Stream.of(first), holding)
                        .map(OperatorPolicy::id)
                        .toList());
    }

    private static List<String> names(OperatorPolicy combined) {
        return Stream.concat(Stream.of(combined), combined.residencies().stream())
                .map(OperatorPolicy::id)
                .toList();
    }

    private static void assertFenceForbids(PolicySet policies, ItemId item, String where) {
        boolean isFenced = FenceRules.of(policies, item.itemId(), OperatorPolicy::restricts).stream()
                .filter(rule -> rule.customers().matches(item.customerId()))
                .findFirst()
                .filter(FenceRules.Rule::forbids)
                .isPresent();
        assertTrue(
                isFenced || policies.of(item).filter(OperatorPolicy::restricts).isEmpty(), where);
    }

    private OperatorPolicy randomPolicy() {
        OperatorPolicy policy = new OperatorPolicy(
                "p" + random.nextInt(40),
                text("aabb*?\\"),
                random.nextBoolean() ? "*" : text("ab*"),
                random.nextInt(3) == 0 ? null : EUROPE,
                null,
                false,
                null,
                null);
        return policy.exempting(random.ints(10L * random.nextInt(2), 0, 40)
                .mapToObj(number -> "p" + number)
                .collect(Collectors.toSet()));
    }

    private static OperatorPolicy policy(String id, String customers, String items) {
        return new OperatorPolicy(id, customers, items, EUROPE, null, false, null, null);
    }

    private String text(String letters) {
        return random.ints(1L + random.nextInt(3), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
