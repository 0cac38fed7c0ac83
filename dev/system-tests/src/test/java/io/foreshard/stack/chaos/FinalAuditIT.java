package io.foreshard.stack.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The audit at the end of {@code scripts/upgrade-test} meets the moves that the planner has left. */
@Tag("release")
class FinalAuditIT {

    private static final Region NEAR = new Region("us-east");
    private static final Region FAR = new Region("eu-west");

    @Test
    void aShadowThatWaitsForAnArrivalInAnHourIsNotStuck() throws Exception {
        Items items = new Items();
        ItemId item = items.probes().get(0);
        try (TemporaryFolder folder = TemporaryFolder.create("final-audit-it");
                LocalStack stack = LocalStack.start(twoRegions(folder), Progress.SILENT);
                DirectStores stores = DirectStores.open(stack.configuration());
                History history = new History(folder.resolve("history.jsonl"));
                SidecarConnection client = new SidecarConnection("audit", stack.sidecarPort(NEAR), true, history);
                MigrationPressure planner = new MigrationPressure(stack.configuration(), List::of, 1)) {
            assertTrue(client.increment(item).isPresent());
            Instant arrival = Instant.now().plus(Duration.ofHours(1));
            MigrationRecordStore records = new MigrationRecordStore(stores.etcd());
            Await.atMost(Duration.ofMinutes(1)).everyMillis(2_000).until("the shadow", () -> {
                Optional<MigrationState> reached =
                        records.get(item).map(stored -> stored.record().state());
                if (reached.isEmpty()) {
                    planner.askAhead(item, arrival); // a request that Kafka does not take at once is left out
                }
                return reached.equals(Optional.of(MigrationState.SHADOWING));
            });

            FinalState state = new FinalAudit(stores, items, client).look();

            assertEquals(List.of(), state.violations());
        }
    }

    private static StackOptions twoRegions(TemporaryFolder folder) {
        return StackOptions.defaults(folder.resolve("run")).with(stack -> {
            stack.regions = List.of(NEAR, FAR);
            stack.roundTrips = Map.of(NEAR, Map.of(FAR, Duration.ofMillis(12)));
            stack.flink = FlinkMode.NONE;
            stack.settings.put("controlGroup.share", "0");
        });
    }
}
