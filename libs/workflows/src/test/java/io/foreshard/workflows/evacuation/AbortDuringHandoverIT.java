package io.foreshard.workflows.evacuation;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.tables.TwoShops;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A move of a customer without rows is aborted while its target inherits the table group. The abort leaves the target refusing the customer, so the
 * default rule must not send the customer there.
 */
class AbortDuringHandoverIT {

    private static final ItemId CUSTOMER = new ItemId("7", "shop");

    private final TemporaryFolder folder = TemporaryFolder.create("abort-during-handover");
    private final EtcdServer server = EtcdServer.start(folder.resolve("etcd"));
    private final EtcdClient etcd = EtcdClient.connect(
            EtcdOptions.of(List.of(URI.create(server.endpoint()))).withCallTimeout(Duration.ofSeconds(30)));
    private final SessionLease lease = new SessionLease(etcd, Duration.ofSeconds(60), Duration.ofSeconds(1)).start();
    private final ShardMap map = new ShardMap(etcd);
    private final TwoShops shops = new TwoShops();
    private final AsyncPartitionStore leaving = (AsyncPartitionStore) shops.store(EU);
    private final AsyncPartitionStore heir = (AsyncPartitionStore) shops.store(US);

    AbortDuringHandoverIT() throws SQLException, IOException {
        DefaultRule rule = map.changeRule(map.initializeRule(List.of(EU)).withTableGroups(Map.of("shop", EU)))
                .orElseThrow();
        leaving.initialize(rule);
        heir.initialize(rule);
    }

    @AfterEach
    void stop() {
        shops.close();
        lease.close();
        etcd.close();
        server.close();
        folder.close();
    }

    /** The first sign-up finds the group closed, and its abort leaves an owner record that the handover has not seen. */
    @Test
    void aSignUpThatIsRepeatedAfterTheLastCopyOfTheRecordsLeavesAHome() {
        Fence second = new Fence(1_001, 1);
        AtomicBoolean hasSignedUp = new AtomicBoolean();
        handOver(RuleHandoverIT.before(leaving, (method, arguments) -> {
            if (method.equals("initialize")
                    && !((DefaultRule) arguments[0]).tableGroups().containsValue(EU)) {
                var _ = leaving.tables().orElseThrow().signUp(CUSTOMER, US);
                abort(new Fence(1_000, 1));
                copyIfAny(second);
                hasSignedUp.set(true);
            }
        }));
        abort(second);

        assertTrue(hasSignedUp.get());
        assertOnlyHomeIs(US);
    }

    @Test
    void aCustomerWhoseLastRowIsDeletedDuringAMoveKeepsAHome() throws SQLException {
        shops.execute(EU, "INSERT INTO visits VALUES (7, 'page')");
        Fence fence = new Fence(1_000, 1);
        register(CUSTOMER);
        assertTrue(copyIfAny(fence));
        shops.execute(EU, "DELETE FROM visits WHERE customer_id = 7");
        handOver(leaving);
        abort(fence);

        assertOnlyHomeIs(EU);
    }

    @Test
    void aMoveOfAnIdThatTheKeyCannotHoldLeavesNoCustomerToEvacuate() {
        ItemId impossible = new ItemId("anna", "shop");
        register(impossible);
        handOver(leaving);

        assertEquals(US, map.locate(impossible).home().partition());
    }

    /** The record may be that of a customer without rows, who would get no entry in the map. */
    @Test
    void aMigrationRecordThatCannotBeReadHoldsTheHandoverUp() {
        String key = etcd.keys().record(CUSTOMER);
        Op newer = Op.put(EtcdKeys.bytes(key), EtcdKeys.bytes("{\"v\":2}"), PutOption.DEFAULT);
        etcd.change("write what a newer release may write", List.of(), newer);

        StoreException stopped = assertThrows(StoreException.class, () -> handOver(leaving));

        assertTrue(String.valueOf(stopped.getMessage()).contains(key), stopped::getMessage);
        assertOnlyHomeIs(EU);
    }

    private void handOver(AsyncPartitionStore from) {
        new RuleHandover(etcd, Map.of(EU, from, US, heir), EU, () -> true)
                .perform(old -> new DefaultRule(List.of(US), old.epoch()).withTableGroups(Map.of("shop", US)));
    }

    private void register(ItemId item) {
        Instant now = Instant.now();
        MigrationRecord record = new MigrationRecord(
                "m-1",
                item,
                map.locate(item).home(),
                US,
                MigrationState.REGISTERED,
                1,
                "executor-1",
                0,
                Verdict.CONFIDENT,
                now,
                now.plusSeconds(3600),
                Optional.empty(),
                now,
                "requested",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
        assertInstanceOf(
                MigrationRecordStore.Creation.Created.class,
                new MigrationRecordStore(etcd)
                        .create(record, new LockClaims(etcd, lease, "executor-1"))
                        .join());
    }

    /** Installs a shadow if the source shows something to move, as an executor does. */
    private boolean copyIfAny(Fence fence) {
        return leaving.inspect(CUSTOMER)
                .snapshot()
                .map(copy -> StoreFixture.done(heir, CUSTOMER, new StoreCommand.InstallShadow(fence, copy, 1)))
                .isPresent();
    }

    private void abort(Fence fence) {
        StoreFixture.done(leaving, CUSTOMER, new StoreCommand.Thaw(fence));
        StoreFixture.done(heir, CUSTOMER, new StoreCommand.Drop(fence));
    }

    private void assertOnlyHomeIs(PartitionId home) {
        PartitionId located = map.locate(CUSTOMER).home().partition();
        assertTrue(
                RuleHandoverIT.accepts(shops, located, 7), "the map names " + located + ", which refuses the customer");
        assertEquals(home, located);
        assertFalse(RuleHandoverIT.accepts(shops, home.equals(EU) ? US : EU, 7));
    }
}
