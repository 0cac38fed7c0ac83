package io.foreshard.controlplane.controls;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Named pauses also beside a command line of release 0.6. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PauseKeysIT {

    private static final Region EU = new Region("eu");

    private static final ByteSequence STAND_IN =
            EtcdKeys.bytes("{\"v\":1,\"reason\":\"a named pause is in force\",\"since\":1000,\"standIn\":true}");
    private static final PauseName BACKUP = new PauseName("backup");
    private static final PauseName INCIDENT = new PauseName("incident");

    private final TemporaryFolder folder = TemporaryFolder.create("pause-keys-it");
    private final EtcdServer etcd = EtcdServer.start(folder.resolve("etcd"));
    private final EtcdClient client = EtcdClient.connect(Fixtures.options(etcd, "/foreshard"));
    private final ControlKeys keys = new ControlKeys(client, "ana");

    @BeforeEach
    void clear() {
        stored().forEach(this::delete);
    }

    @AfterAll
    void stop() {
        client.close();
        etcd.close();
        folder.close();
    }

    @Test
    void withdrawingACancellationLeavesALaterOne() {
        ItemId item = new ItemId("alice", "cart");
        long executors = new ControlKeys(client).cancel(item, "m1", "overruled");
        long operators = keys.cancel(item, "m2", "by mistake");

        keys.endCancel(item, executors);
        assertEquals("m2", requireNonNull(keys.read().cancelled().get(item)).migrationId());
        keys.endCancel(item, operators);
        assertEquals(List.of(), stored());
    }

    @Test
    void movesContinueOnlyWhenNoPauseIsLeftAndNoKeyStays() {
        keys.pause(BACKUP, "");
        keys.pause(INCIDENT, "");
        keys.pauseAll("disks");
        assertEquals(List.of("PAUSE_ALL", "PAUSE_ALL backup", "PAUSE_ALL incident"), listed());
        assertEquals(Map.of(), keys.read().regions());

        assertTrue(keys.resume(BACKUP));
        assertFalse(keys.resume(BACKUP));
        keys.resumeAll();
        keys.resume(EU);
        assertEquals(List.of("PAUSE_ALL incident"), listed());
        assertTrue(keys.read().allPaused());

        keys.resume(INCIDENT);
        assertFalse(keys.read().allPaused());
        assertEquals(List.of(), stored());
    }

    @Test
    void theStandInsOfRelease06EndWithTheNameAndAnOperatorsOwnPauseStays() {
        keys.pause(BACKUP, "");
        put("pause/all", STAND_IN);
        put("pause/region/eu", STAND_IN);
        put("pause/region/us", STAND_IN);
        keys.pause(EU, "meanwhile");

        assertTrue(keys.resume(BACKUP));

        assertEquals(List.of("pause/region/eu"), stored());
        assertFalse(keys.read().allPaused());
        assertEquals(Map.of(EU, "meanwhile"), keys.read().regions());
    }

    @Test
    void anEndThatWasInterruptedCanBeRepeated() {
        put("pause/all", STAND_IN);

        assertFalse(keys.resume(BACKUP));

        assertEquals(List.of(), stored());
    }

    @Test
    void whatCannotBeReadStillHoldsAndCanBeEnded() {
        put("pause/named/backup", EtcdKeys.bytes("damaged"));
        put("pause/all", EtcdKeys.bytes("damaged"));
        assertTrue(keys.resume(BACKUP));
        assertTrue(keys.read().allPaused());

        keys.resumeAll();
        assertFalse(keys.read().allPaused());
    }

    @Test
    void aPauseThatIsRepeatedKeepsItsAge() {
        put("pause/named/backup", Json.of("since", 1_000));
        keys.pause(BACKUP, "again");

        ControlEntry pause = keys.read().pauses().get(0);
        assertEquals("again", pause.reason());
        assertEquals(Optional.of(Instant.ofEpochMilli(1_000)), pause.since());
    }

    @Test
    void theNumberOfNamesIsBounded() {
        for (int i = 0; i < PauseName.MAX_IN_FORCE; i++) {
            assertTrue(keys.pause(new PauseName("p" + i), ""));
        }
        assertFalse(keys.pause(BACKUP, ""));
        assertTrue(keys.pause(new PauseName("p0"), ""));
        assertEquals(PauseName.MAX_IN_FORCE, listed().size());
    }

    private List<String> listed() {
        return keys.entries().stream()
                .map(entry ->
                        entry.kind() + entry.name().map(name -> " " + name).orElse(""))
                .toList();
    }

    private List<String> stored() {
        String prefix = client.keys().controls();
        return client.list(prefix).stream()
                .map(entry -> EtcdKeys.text(entry.getKey()).substring(prefix.length()))
                .toList();
    }

    private void put(String key, ByteSequence value) {
        client.change("set " + key, List.of(), Ops.put(client.keys().controls() + key, value));
    }

    private void delete(String key) {
        client.change("delete " + key, List.of(), Ops.delete(client.keys().controls() + key));
    }
}
