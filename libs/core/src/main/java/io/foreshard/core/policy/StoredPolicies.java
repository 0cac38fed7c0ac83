package io.foreshard.core.policy;

import java.util.List;

/**
 * What one reading of etcd has shown of the policies. Immutable.
 *
 * @param revision of etcd at the latest change, or 0; the versions are at least as new
 * @param complete whether the policies of the topic have been taken over
 * @param lacksStep whether {@code foreshard init} has yet to convert etcd. Until then, a policy may be lost without a trace in these versions
 */
public record StoredPolicies(PolicyVersions versions, long revision, boolean complete, boolean lacksStep) {

    public static final StoredPolicies NOTHING = new StoredPolicies(PolicyVersions.NONE, 0, false, false);

    /** Returns whether these versions are all the policies, so that a snapshot of them hides none. */
    public boolean hasAllPolicies() {
        return complete && !lacksStep;
    }

    /** Returns the names of the policies that are set, in order. */
    public List<String> names() {
        return versions.byName().values().stream()
                .filter(version -> version.content().isPresent())
                .map(PolicyVersion::name)
                .toList();
    }
}
