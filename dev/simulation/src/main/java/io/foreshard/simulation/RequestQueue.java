package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The topic of migration requests with its one consumer group: a request is handed out, and again if its offset is not
 * committed in time; sometimes also one whose offset was. Mutable; belongs to one thread.
 */
final class RequestQueue {

    private static final long SESSION_MICROS = 700_000;

    private final World world;
    final Node node = new Node("kafka", 0);
    private final List<Request> topic = new ArrayList<>();
    /** By id, with the time until which each is handed out. */
    private final Map<String, Long> uncommitted = new HashMap<>();

    /** What a planner asks for. */
    record Request(
            String id,
            ItemId item,
            Home source,
            PartitionId target,
            Verdict verdict,
            Instant deadline,
            Optional<String> reverses) {

        MigrationRecord firstRecord(String executor, Instant now) {
            MigrationRecord record = new MigrationRecord(
                    id,
                    item,
                    source,
                    target,
                    MigrationState.REGISTERED,
                    1,
                    executor,
                    0,
                    verdict,
                    now,
                    deadline,
                    Optional.empty(),
                    now,
                    Cause.REQUESTED.name(),
                    Optional.empty(),
                    reverses,
                    Origin.UNKNOWN);
            return ShardMapView.isWholeCustomer(item) ? record.ofCustomer() : record;
        }
    }

    RequestQueue(World world) {
        this.world = world;
    }

    void add(Request request) {
        topic.add(request);
        uncommitted.put(request.id(), 0L);
        world.log(() -> "planner asks for " + request);
    }

    /** The next request that no executor works on, if there is one. */
    Optional<Request> poll() {
        long now = world.scheduler.nowMicros();
        for (Request request : topic) {
            Long untilMicros = uncommitted.get(request.id());
            if (untilMicros == null ? world.dice.chance(world.profile().duplicate() / 4) : untilMicros <= now) {
                uncommitted.replace(request.id(), now + SESSION_MICROS);
                return Optional.of(request);
            }
        }
        return Optional.empty();
    }

    /** False if it was committed before. */
    boolean commit(Request request) {
        return uncommitted.remove(request.id()) != null;
    }

    boolean isWorkedOff() {
        return uncommitted.isEmpty();
    }
}
