package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Resources;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A sidecar beside an etcd or a store that lacks a step of {@code foreshard init}. */
class MissingStepsIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String OK = "+OK\r\n";

    private final Resources resources = new Resources();
    private final SidecarWorld world = resources.add(new SidecarWorld());
    private final AsyncPartitionStore store = resources.add((AsyncPartitionStore) world.store(SidecarWorld.EU_1));

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void it_starts_only_when_etcd_has_all_steps_and_refuses_a_store_that_goes_back_before_one() throws Exception {
        EtcdClient etcd = resources.add(
                EtcdClient.connect(ConfiguredEtcd.options(world.configuration().etcd(), SidecarWorld.EU)));
        etcd.change("forget the steps", List.of(), Ops.delete(etcd.keys().initStep()));
        FutureTask<SidecarProcess> starting = startSidecar();
        new StepRecord(etcd).record(StepRecord.LATEST - 1);
        assertThrows(TimeoutException.class, () -> starting.get(15, TimeUnit.SECONDS));

        new StepRecord(etcd).record(StepRecord.LATEST);
        RawConnection client = connect(starting);
        SidecarWorld.await(
                "a write", SOON, () -> client.call("SET", "anna:cart", "1").equals(OK));

        returnStoreToVersion3();
        SidecarWorld.await(
                "the refusal", SOON, () -> client.call("SET", "anna:cart", "2").contains("run foreshard init"));

        assertTrue(store.conversion().raiseSchemaVersion());
        SidecarWorld.await(
                "a write", SOON, () -> client.call("SET", "anna:cart", "3").equals(OK));
    }

    @Test
    void without_etcd_it_goes_by_the_steps_of_the_stores() throws Exception {
        returnStoreToVersion3();
        world.etcd.stop();
        FutureTask<SidecarProcess> starting = startSidecar();
        assertThrows(TimeoutException.class, () -> starting.get(20, TimeUnit.SECONDS));

        assertTrue(store.conversion().raiseSchemaVersion());

        RawConnection client = connect(starting);
        SidecarWorld.await("a read", SOON, () -> client.call("GET", "anna:cart").equals("$-1\r\n"));
    }

    private void returnStoreToVersion3() {
        world.postgres.execute(
                "\\connect " + world.postgres.database() + "\nUPDATE foreshard.schema_version SET version = 3");
    }

    private FutureTask<SidecarProcess> startSidecar() {
        FutureTask<SidecarProcess> starting = new FutureTask<>(() -> resources.add(world.start(SidecarWorld.EU)));
        resources.add(() -> starting.cancel(true));
        new Thread(starting, "starting-sidecar").start();
        return starting;
    }

    private RawConnection connect(FutureTask<SidecarProcess> starting) throws Exception {
        return resources.add(SidecarWorld.connect(starting.get(SOON.toSeconds(), TimeUnit.SECONDS)));
    }
}
