package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.PutOption;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What 'foreshard check' finds in a real etcd. */
class EtcdCheckIT {

    @Test
    void finds_a_history_that_is_never_compacted_and_a_quota_that_is_used_up() {
        try (TemporaryFolder folder = TemporaryFolder.create("etcd-check-it");
                EtcdServer etcd =
                        EtcdServer.start(folder.resolve("etcd"), 0, Map.of("quota-backend-bytes", "1000000"));
                EtcdClient client = EtcdClient.connect(Fixtures.options(etcd, "/foreshard"))) {
            EtcdCheck check = new EtcdCheck(client, 5);
            assertEquals(List.of(), check.warnings());
            for (int i = 0; i < 10; i++) {
                put(client, 1);
            }
            List<String> found = check.warnings();
            assertEquals(1, found.size(), found.toString());
            assertTrue(found.get(0).contains("--auto-compaction-retention"), found.toString());
            Fixtures.now(client.compact(client.revision(), CompactOption.DEFAULT));
            assertEquals(List.of(), check.warnings());
            assertEquals(List.of(), check.alarms());
            long before = check.largestDatabaseBytes().orElseThrow();
            fill(client);
            long full = check.largestDatabaseBytes().orElseThrow();
            assertTrue(before < 200_000 && full > 500_000, before + " and then " + full + " bytes");
            String alarms = check.alarms().toString();
            assertTrue(
                    alarms.matches(".*quota is used up.* compact .* defrag.* alarm disarm.* put unused 1.*"), alarms);

            etcd.stop();
            assertThrows(ControlPlaneException.class, check::largestDatabaseBytes);
        }
    }

    private static void fill(EtcdClient client) {
        for (int i = 0; i < 100; i++) {
            try {
                put(client, 100_000);
            } catch (ControlPlaneException e) {
                assertEquals(Code.NO_SPACE, e.code());
                return;
            }
        }
        fail("etcd does not get full");
    }

    private static void put(EtcdClient client, int bytes) {
        ByteSequence value = ByteSequence.from(new byte[bytes]);
        Fixtures.now(client.transact(
                "a change",
                List.of(),
                List.of(Op.put(EtcdKeys.bytes("/foreshard/x"), value, PutOption.DEFAULT)),
                List.of()));
    }
}
