package io.foreshard.controlplane.controls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.PolicyAcks.Ack;
import io.foreshard.controlplane.controls.PolicyAcks.Participant;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PolicyRegisterIT {

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("policy-register-it"));
    private final EtcdServer etcd = resources.add(EtcdServer.start(folder.resolve("etcd")));
    private final EtcdClient client = resources.add(EtcdClient.connect(Fixtures.options(etcd, "/foreshard")));
    private final PolicyRegister register = new PolicyRegister(client);

    @AfterEach
    void stop() {
        resources.close();
    }

    private static PolicyVersions policies(int count) {
        return PolicyVersions.NONE.with(IntStream.range(0, count)
                .mapToObj(number ->
                        PlacementPolicy.newBuilder().setId("ü " + number).build())
                .map(policy -> PolicyVersions.NONE.change(policy.getId(), PolicyJson.text(policy), Instant.EPOCH))
                .toList());
    }

    @Test
    void more_policies_than_fit_into_a_transaction_are_stored_and_a_late_writer_undoes_no_removal() {
        PolicyVersions all = policies(130);
        StoredPolicies first = register.store(StoredPolicies.NOTHING, all, true);
        assertEquals(new StoredPolicies(all, register.revision(), true, false), first);
        assertEquals(130, client.list(client.keys().policies()).size(), "sidecars of release 0.6 go by the names");

        StoredPolicies second = register.store(first, all.with(List.of(all.change("ü 1", null, Instant.EPOCH))), true);
        assertFalse(second.names().contains("ü 1"));
        assertEquals(129, client.list(client.keys().policies()).size());
        assertEquals(second, register.store(StoredPolicies.NOTHING, all, false));
    }

    @Test
    void only_the_latest_revision_is_signed_and_the_ack_of_a_sidecar_outlives_its_lease() {
        PolicyAcks acks = new PolicyAcks(client);
        SessionLease lease = resources.add(new SessionLease(client, Duration.ofMinutes(1), Duration.ZERO).start());
        Participant sidecar = new Participant("us-7", new ListeningAddress("web-1", "127.0.0.1", etcd.port()));
        long revision =
                register.store(StoredPolicies.NOTHING, policies(1), true).revision();
        Ack ack = new Ack(sidecar, lease.require(), revision, Set.of());

        assertFalse(acks.acknowledge(new Ack(sidecar, lease.require(), revision - 1, Set.of())));
        assertTrue(acks.acknowledge(ack));
        assertEquals(new PolicyAcks.Roll(List.of(ack), List.of(), List.of()), acks.roll());
        lease.close();
        acks.forget(new Ack(sidecar, ack.lease() - 1, revision, Set.of()));
        assertEquals(new PolicyAcks.Roll(List.of(), List.of(ack), List.of()), acks.roll());
        acks.forget(ack);
        assertEquals(List.of(), acks.roll().lapsed());
    }
}
