package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
            assertEquals(scan(ordered, item), indexed.of(item), where);
            if (changed.equals(all.get(changed.id()))) {
                assertEquals(
                        scanWider(ordered, changed), indexed.widerThan(changed).toList(), where);
            }
        }
    }

    /** A cost that grows with the square of the policies would take hours here. */
    @Test
    void aHundredThousandPoliciesAreAddedAndComparedOneByOne() {
        PolicySet policies = onePerCustomer(100_000);
        OperatorPolicy wide = policy("wide", "*", "*");
        policies.put(wide);

        assertEquals(
                100_000,
                policies.deciding().stream()
                        .filter(policy -> policies.covering(policy).equals(Optional.of(wide)))
                        .count());
    }

    /**
     * Both sets are asked for the same ten customers, so only the number of policies differs. A customer whose policy is not in the processor's caches costs
     * several times more; that figure depends on the machine's memory, and is only printed.
     */
    @Test
    @Tag("release")
    void aLookUpAmongAHundredThousandCostsAtMostThreeTimesOneAmongTen() {
        PolicySet few = onePerCustomer(10);
        PolicySet many = onePerCustomer(100_000);
        double amongFew = Double.MAX_VALUE;
        double amongMany = Double.MAX_VALUE;
        double uncached = Double.MAX_VALUE;
        for (int round = 0; round < 10; round++) {
            amongFew = Math.min(amongFew, nanosPerLookUp(few, 10));
            amongMany = Math.min(amongMany, nanosPerLookUp(many, 10));
            uncached = Math.min(uncached, nanosPerLookUp(many, 100_000));
        }

        String result =
                "a look-up takes %.0f ns among 10 policies and %.0f ns among 100,000, or %.0f ns for customers drawn from all of those"
                        .formatted(amongFew, amongMany, uncached);
        System.out.println(result);
        assertTrue(amongMany <= 3 * amongFew, result);
    }

    private double nanosPerLookUp(PolicySet policies, int customers) {
        long start = System.nanoTime();
        int found = 0;
        for (int i = 0; i < LOOK_UPS; i++) {
            found += policies.of(new ItemId(customer(random.nextInt(customers)), "cart"))
                            .isPresent()
                    ? 1
                    : 0;
        }
        assertEquals(LOOK_UPS, found);
        return (double) (System.nanoTime() - start) / LOOK_UPS;
    }

    private static PolicySet onePerCustomer(int customers) {
        PolicySet policies = new PolicySet();
        IntStream.range(0, customers).forEach(i -> policies.put(policy("of-" + i, customer(i), "*")));
        return policies;
    }

    private static String customer(int number) {
        return Integer.toString(1_000_000 + number);
    }

    private static Optional<OperatorPolicy> scan(List<OperatorPolicy> ordered, ItemId item) {
        List<OperatorPolicy> matching =
                ordered.stream().filter(policy -> policy.matches(item)).toList();
        return matching.stream()
                .findFirst()
                .map(first -> matching.stream()
                        .filter(policy -> first.inheritsResidency() && !policy.inheritsResidency())
                        .findFirst()
                        .map(first::withResidencyOf)
                        .orElse(first));
    }

    private static List<OperatorPolicy> scanWider(List<OperatorPolicy> ordered, OperatorPolicy narrow) {
        return ordered.stream()
                .skip(ordered.indexOf(narrow) + 1L)
                .filter(wide -> !wide.inheritsResidency()
                        && new Glob(wide.customerPattern()).overlaps(new Glob(narrow.customerPattern()))
                        && new Glob(wide.itemPattern()).overlaps(new Glob(narrow.itemPattern())))
                .toList();
    }

    private OperatorPolicy randomPolicy() {
        OperatorPolicy policy =
                policy("p" + random.nextInt(40), text("aabb*?\\"), random.nextBoolean() ? "*" : text("ab*"));
        return random.nextInt(3) == 0 ? policy.inheritingResidency() : policy;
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
