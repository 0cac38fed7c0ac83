package io.foreshard.sidecar;

import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notes the table groups for whose homes applications ask, and marks them in etcd in the background, so that no request waits for that. It does not remember
 * what it has marked, so the next question brings back a mark that etcd has lost. Thread-safe.
 */
final class AskedGroups {

    private static final Logger LOG = LoggerFactory.getLogger(AskedGroups.class);
    private static final Duration MARK_EVERY = Duration.ofSeconds(2);

    private final FollowedGroups followed;
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    AskedGroups(FollowedGroups followed) {
        this.followed = followed;
    }

    /** Does not block. Most calls only read. */
    void add(String group) {
        if (!asked.contains(group)) {
            asked.add(group);
        }
    }

    Task marking() {
        return Task.every("followed-groups", MARK_EVERY, this::mark)
                .failureMeans("the planner may not learn that an application follows its table group");
    }

    private void mark() {
        Set<String> groups = Set.copyOf(asked);
        for (String group : followed.unfollowedAmong(groups)) {
            followed.mark(group);
            LOG.info("an application has asked for a home in the table group {}, whose customers may now move", group);
        }
        asked.removeAll(groups);
    }
}
