package io.foreshard.core.policy;

import io.foreshard.core.policy.PolicyVersion.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects what the topic of policies holds, from its records in their order. Not thread-safe. */
public final class PublishedPolicies {

    private final List<PolicyVersion> versions = new ArrayList<>();
    private final Map<String, Unversioned> unversioned = new HashMap<>();
    private final Map<String, Optional<String>> latestContent = new HashMap<>();

    record Unversioned(@Nullable String content, Position position) {}

    /** Takes a record that carries its version. */
    public void add(PolicyVersion version) {
        versions.add(version);
        latestContent.put(version.name(), version.content());
    }

    /**
     * Takes a record without a version, as programs publish it.
     *
     * @param content absent for a removal
     */
    public void add(String name, @Nullable String content, Position position) {
        unversioned.put(name, new Unversioned(content, position));
        latestContent.put(name, Optional.ofNullable(content));
    }

    /** Returns the versions that a reader would miss if it went by the last record of each name, as the planner does. */
    public List<PolicyVersion> lacking(PolicyVersions known) {
        return known.byName().values().stream()
                .filter(version -> !version.content().equals(latestContent.get(version.name())))
                .toList();
    }

    List<PolicyVersion> versions() {
        return versions;
    }

    Map<String, Unversioned> unversioned() {
        return unversioned;
    }
}
