package io.foreshard.core.policy;

import java.util.Set;

/**
 * What one reading of etcd has shown of the policies. Immutable.
 *
 * @param names of the policies that any release has set
 * @param revision of etcd at the latest change, or 0; the versions are at least as new
 * @param complete whether the policies of the topic have been taken over
 */
public record StoredPolicies(PolicyVersions versions, Set<String> names, long revision, boolean complete) {

    public static final StoredPolicies NOTHING = new StoredPolicies(PolicyVersions.NONE, Set.of(), 0, false);

    /** Returns whether these versions are all the policies, so that a snapshot of them hides none. */
    public boolean hasAllPolicies() {
        return complete && versions.unknownOf(names).isEmpty();
    }
}
