package io.foreshard.controlplane.homes;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import java.util.List;
import java.util.Optional;

/** Keeps the names of a group's shared tables whose rows differed between partitions when an executor last compared them. Thread-safe; calls block. */
public record DifferingTables(EtcdClient client) {

    /** Returns the names, separated by commas. */
    public Optional<String> of(String group) {
        return client.find(keyOf(group)).map(stored -> Json.text(stored, "tables"));
    }

    /** Writes only if the result is another one than before. */
    public void note(String group, List<String> tables) {
        String names = String.join(", ", tables);
        if (!of(group).orElse("").equals(names)) {
            client.change(
                    "note the differing tables of " + group,
                    List.of(),
                    tables.isEmpty() ? Ops.delete(keyOf(group)) : Ops.put(keyOf(group), Json.of("tables", names)));
        }
    }

    private String keyOf(String group) {
        return client.keys().differingTables() + group;
    }
}
