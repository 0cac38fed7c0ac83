package io.foreshard.controlplane.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.servers.EtcdMember;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Compares the identities of errors with a real etcd. EtcdCheckIT provokes a compacted revision and a full quota, and EtcdAuthIT the refused logins. */
class EtcdErrorIT {

    private static final String KEY = "/foreshard/x";

    @Test
    void theServerKnowsEveryIdentity() throws IOException {
        String program = Files.readString(Programs.require("etcd", "etcd-server"), ISO_8859_1);
        for (EtcdError error : EtcdError.values()) {
            assertTrue(program.contains(error.identity), error.identity);
        }
    }

    @Test
    void aChangeWithALostLeaseOrWithoutALeaderIsKnownNotToHaveHappened() {
        List<PortLease> ports = PortLease.take(4);
        List<EtcdMember> members = List.of(
                new EtcdMember("one", ports.get(0).port(), ports.get(1).port()),
                new EtcdMember("two", ports.get(2).port(), ports.get(3).port()));
        try (TemporaryFolder folder = TemporaryFolder.create("etcd-error-it")) {
            CompletableFuture<EtcdServer> starting = CompletableFuture.supplyAsync(
                    () -> EtcdServer.startMember(folder.resolve("two"), members.get(1), members),
                    task -> new Thread(task).start());
            try (EtcdServer one = EtcdServer.startMember(folder.resolve("one"), members.get(0), members);
                    EtcdServer two = starting.join();
                    EtcdClient client = EtcdClient.connect(Fixtures.options(one, "/foreshard"))) {
                PutOption unknownLease = PutOption.builder().withLeaseId(7).build();
                assertEquals(Code.LEASE_LOST, failureOfPut(client, unknownLease));
                assertEquals(Code.LEASE_LOST, failure(client, client.keepAlive(7)));

                two.kill();
                Fixtures.await(
                        "the member knows that it has no leader",
                        Duration.ofMinutes(1),
                        () -> failureOfPut(client, unknownLease) == Code.UNREACHABLE);
            }
        } finally {
            ports.forEach(PortLease::close);
        }
    }

    private static Code failureOfPut(EtcdClient client, PutOption option) {
        List<Op> put = List.of(Op.put(EtcdKeys.bytes(KEY), EtcdKeys.bytes("x"), option));
        return failure(client, client.transact("a change", List.of(), put, List.of()));
    }

    private static Code failure(EtcdClient client, CompletableFuture<?> call) {
        return assertThrows(ControlPlaneException.class, () -> client.await(call))
                .code();
    }
}
