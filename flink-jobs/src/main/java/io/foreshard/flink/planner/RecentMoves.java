package io.foreshard.flink.planner;

import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.StateTtlConfig;
import org.apache.flink.api.common.typeinfo.Types;

/**
 * How the last migrations of the customer at hand have ended, so that they can be reported without a search of the topic. A customer can be moved without ever
 * being accessed, so this state also expires by itself. Not thread-safe.
 */
final class RecentMoves {

    static final int MAX_MOVES = 10;

    private final MapStateDescriptor<String, MigrationEvent> descriptor;
    private final MapState<String, MigrationEvent> byMigration;

    /** @param timeToLive clock time */
    RecentMoves(RuntimeContext context, Duration timeToLive) {
        descriptor = new MapStateDescriptor<>("recent-moves", Types.STRING, RecordType.ofRecord(MigrationEvent.class));
        descriptor.enableTimeToLive(
                StateTtlConfig.newBuilder(timeToLive).cleanupFullSnapshot().build());
        byMigration = context.getMapState(descriptor);
    }

    MapStateDescriptor<String, MigrationEvent> descriptor() {
        return descriptor;
    }

    /** Keeps the event if it is an outcome. A request that is delivered again is refused as a repeat, so a refusal replaces nothing. */
    void add(MigrationEvent event) throws Exception {
        if (!(PlannerRecord.isSwitchOfHome(event) || OutcomeRules.endsWithoutMove(event))
                || event.getRedundant()
                || (event.getOutcome() == MoveOutcome.REFUSED && byMigration.contains(event.getMigrationId()))) {
            return;
        }
        byMigration.put(event.getMigrationId(), event);
        List<MigrationEvent> all = all();
        if (all.size() > MAX_MOVES) {
            byMigration.remove(dispensable(all).getMigrationId());
        }
    }

    /** Many failed attempts must not push out the move that says why the customer is where it is. */
    private static MigrationEvent dispensable(List<MigrationEvent> oldestFirst) {
        long successes =
                oldestFirst.stream().filter(PlannerRecord::isSwitchOfHome).count();
        return successes == 1 && PlannerRecord.isSwitchOfHome(oldestFirst.get(0))
                ? oldestFirst.get(1)
                : oldestFirst.get(0);
    }

    /** Returns the outcomes, oldest first. */
    List<MigrationEvent> all() throws Exception {
        List<MigrationEvent> events = new ArrayList<>();
        byMigration.values().forEach(events::add);
        events.sort(Comparator.comparingLong(MigrationEvent::getEventTime).thenComparing(MigrationEvent::getId));
        return events;
    }

    /** Forgets the outcomes of an item that has ended. */
    void forget(String itemId) throws Exception {
        for (MigrationEvent event : all()) {
            if (event.getItemId().equals(itemId)) {
                byMigration.remove(event.getMigrationId());
            }
        }
    }

    void clear() {
        byMigration.clear();
    }
}
