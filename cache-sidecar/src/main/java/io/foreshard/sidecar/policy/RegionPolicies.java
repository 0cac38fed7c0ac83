package io.foreshard.sidecar.policy;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which copies may be in this region. Until the policies have been read once, none may: homes answer everything. A listener gets every
 * change, and purges. Fed by one thread, read by any.
 */
public final class RegionPolicies {

    private static final Logger LOG = LoggerFactory.getLogger(RegionPolicies.class);

    /** Each glob costs a scan of the whole regional cache. With more than these, one scan asks the policies about every key instead. */
    private static final int MAX_PURGE_GLOBS = 16;

    private static final String ALL_KEYS = "*:*";

    private final Region region;
    private final ControlGroup controlGroup;
    private final PoliciesInForce policies = new PoliciesInForce();
    private final CountDownLatch known = new CountDownLatch(1);
    private volatile Consumer<List<String>> onChange = globs -> {};
    private volatile List<String> forbiddenGlobs = List.of();
    private volatile BooleanSupplier areCurrent = () -> true;

    /** The policies are known and forbid nothing here: true for most regions, and saves looking at each key. */
    private volatile boolean everythingMayBeHere;

    /** No policy restricts homes, or none was ever set: saves looking at each write. */
    private volatile boolean everyHomeIsAllowed;

    /**
     * @param registered names of the policies that operators have set, empty if that is not known: until they were read, nothing is created.
     *     Without any, a start does not depend on Kafka
     */
    public RegionPolicies(Region region, ControlGroup controlGroup, Optional<Set<String>> registered) {
        this.region = region;
        this.controlGroup = controlGroup;
        this.everyHomeIsAllowed = registered.map(Set::isEmpty).orElse(false);
    }

    /** @param listener gets globs, as Redis has them, that cover the keys that are forbidden now */
    public void listen(Consumer<List<String>> listener) {
        onChange = listener;
    }

    /** Lets the policies count as unknown whenever the condition does not hold. It is asked for every request. */
    public void trustOnlyWhile(BooleanSupplier condition) {
        areCurrent = condition;
    }

    /** Whether a copy may be in this region. */
    public boolean allows(Key key) {
        return (everythingMayBeHere && areCurrent.getAsBoolean()) || allows(key.item());
    }

    private boolean allows(ItemId item) {
        return areKnown()
                && policies.of(item)
                        .flatMap(OperatorPolicy::allowedRegions)
                        .map(allowed -> allowed.contains(region))
                        .orElse(true);
    }

    /** Whether a copy may be prefetched. */
    public boolean allowsPrefetch(ItemId item) {
        return policies.areKnown()
                && !controlGroup.contains(item.customerId())
                && !policies.of(item).map(OperatorPolicy::excluded).orElse(false)
                && allows(item);
    }

    /** Whether every item may have any home, as far as is known. */
    boolean isEveryHomeAllowed() {
        return everyHomeIsAllowed && areCurrent.getAsBoolean();
    }

    /** The policy that counts for an item; empty also as long as they are not known. */
    Optional<OperatorPolicy> of(ItemId item) {
        return policies.of(item);
    }

    /** Whether the policies were read, and may still be trusted. */
    public boolean areKnown() {
        return policies.areKnown() && areCurrent.getAsBoolean();
    }

    public void awaitKnown(Duration timeout) throws InterruptedException {
        var _ = known.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Obeys these policies from now on. */
    public void apply(Collection<OperatorPolicy> all) {
        policies.replaceAll(all);
        LOG.info("{} placement policies are in force", all.size());
        List<String> forbidden = all.stream()
                .filter(policy -> policy.allowedRegions()
                        .map(allowed -> !allowed.contains(region))
                        .orElse(false))
                .map(RegionPolicies::glob)
                .toList();
        everyHomeIsAllowed = all.stream()
                .allMatch(policy -> policy.allowedRegions().isEmpty()
                        && policy.pinnedPartition().isEmpty());
        everythingMayBeHere = forbidden.isEmpty(); // before the purge, which removes what was added until now
        forbiddenGlobs = forbidden.size() > MAX_PURGE_GLOBS ? List.of(ALL_KEYS) : forbidden;
        purge();
        known.countDown();
    }

    /** Returns whether a policy keeps some copies out of this region. */
    public boolean forbidsCopies() {
        return !forbiddenGlobs.isEmpty();
    }

    /** Has the listener remove the copies that are forbidden now. */
    public void purge() {
        onChange.accept(forbiddenGlobs);
    }

    /** The pattern for items is left out, since it also matches keys that are encoded in their items' ids. */
    private static String glob(OperatorPolicy policy) {
        return escaped(policy.customerPattern()) + ":*";
    }

    /** Unlike Redis, policies have no character classes, and take a backslash at the end literally. One character can be several bytes of a key. */
    private static String escaped(String pattern) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '\\' && i + 1 < pattern.length()) {
                escaped.append(c).append(pattern.charAt(++i));
            } else if (c == '[' || c == ']' || c == '\\') {
                escaped.append('\\').append(c);
            } else {
                escaped.append(c == '?' ? '*' : c);
            }
        }
        return escaped.toString();
    }
}
