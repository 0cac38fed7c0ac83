package io.foreshard.core.policy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The newest known version of each policy. Versions may be added in any order and any number of times, with the same result. Immutable. */
public record PolicyVersions(Map<String, PolicyVersion> byName) {

    public static final PolicyVersions NONE = new PolicyVersions(Map.of());

    public PolicyVersions {
        byName = Collections.unmodifiableMap(new TreeMap<>(byName));
    }

    public PolicyVersions with(PolicyVersions others) {
        return with(others.byName.values());
    }

    public PolicyVersions with(Collection<PolicyVersion> others) {
        Map<String, PolicyVersion> merged = new HashMap<>(byName);
        for (PolicyVersion other : others) {
            merged.merge(other.name(), other, (own, offered) -> offered.isNewerThan(own) ? offered : own);
        }
        return new PolicyVersions(merged);
    }

    /**
     * Adds what the topic holds. A record without a version becomes the next version, unless it has counted before.
     *
     * @param topic must have been read after these versions were known, or a record that they have replaced could pass for a new one
     */
    public PolicyVersions importing(PublishedPolicies topic) {
        PolicyVersions merged = with(topic.versions());
        List<PolicyVersion> imports = new ArrayList<>();
        topic.unversioned().forEach((name, record) -> {
            PolicyVersion present = merged.of(name);
            if (record.position().isAfter(present.imported())) {
                imports.add(present.next(record.content(), record.position().timestampMillis(), record.position()));
            }
        });
        return merged.with(imports);
    }

    /** Returns the version that sets a policy, or removes it if the content is absent. */
    public PolicyVersion change(String name, @Nullable String content, Instant now) {
        PolicyVersion present = of(name);
        return present.next(content, now.toEpochMilli(), present.imported());
    }

    public List<PolicyVersion> newerThan(PolicyVersions others) {
        return byName.values().stream()
                .filter(version -> version.isNewerThan(others.of(version.name())))
                .toList();
    }

    private PolicyVersion of(String name) {
        return byName.getOrDefault(name, PolicyVersion.initial(name));
    }
}
