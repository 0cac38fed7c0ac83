package io.foreshard.controlplane.homes;

import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Marks the table groups whose application follows moves, which it shows by asking a sidecar for a home. An application that does not would find no rows of a
 * customer who has left, so nothing moves automatically in a group without the mark. A lost mark only delays moves. Thread-safe; calls block.
 */
public record FollowedGroups(EtcdClient client) {

    /** Returns those of the groups that have no mark. Without groups, etcd is not asked. */
    public SortedSet<String> unfollowedAmong(Collection<String> groups) {
        SortedSet<String> unfollowed = new TreeSet<>(groups);
        if (!unfollowed.isEmpty()) {
            String prefix = client.keys().followedGroups();
            for (KeyValue mark : client.list(prefix)) {
                unfollowed.remove(EtcdKeys.text(mark.getKey()).substring(prefix.length()));
            }
        }
        return unfollowed;
    }

    public void mark(String group) {
        client.change("mark the table group " + group, List.of(), Ops.put(keyOf(group), Json.bytes(Json.object())));
    }

    public void unmark(String group) {
        client.change("unmark the table group " + group, List.of(), Ops.delete(keyOf(group)));
    }

    private String keyOf(String group) {
        return client.keys().followedGroups() + group;
    }
}
