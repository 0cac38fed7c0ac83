package io.foreshard.executor.http;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.controlplane.migrations.CleanUpObstacles.Obstacle;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Migration;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;

/**
 * The migrations of one executor as JSON: {@code {"executor": …, "migrations": [{"id": …, "state": …}, …]}}. The page has no login, and a key may be the id
 * of a session, so it has no item, and no message that could quote one.
 */
public final class MigrationsJson {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private MigrationsJson() {}

    public static String of(
            String executor, Collection<Migration> migrations, Map<ItemId, Obstacle> obstacles, Instant now) {
        ObjectNode root = MAPPER.createObjectNode().put("executor", executor);
        ArrayNode all = root.putArray("migrations");
        migrations.forEach(migration -> add(all.addObject(), migration, now)
                .put("blocked", obstacles.containsKey(migration.record().item())));
        return root + "\n";
    }

    private static ObjectNode add(ObjectNode node, Migration migration, Instant now) {
        return node.put("id", migration.record().migrationId())
                .put("source", migration.source().name())
                .put("target", migration.target().name())
                .put("state", migration.state().name())
                .put("phase", migration.phase().name())
                .put("verdict", migration.record().verdict().name())
                .put("epoch", migration.epoch())
                .put("claim", migration.record().claim())
                .put("attempt", migration.attempt())
                .put(
                        "millisInState",
                        Duration.between(migration.stateSince(), now).toMillis())
                .put("bytes", migration.copy().bytes())
                .put("shadowReads", migration.copy().shadowReads());
    }
}
