package io.foreshard.controlplane.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Fixtures;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Executors of several releases side by side. */
class MembershipIT {

    private final TemporaryFolder folder = TemporaryFolder.create("membership-it");
    private final EtcdServer etcd = EtcdServer.start(folder.resolve("etcd"));
    private final EtcdClient client = EtcdClient.connect(Fixtures.options(etcd, "/foreshard"));

    @AfterEach
    void stop() {
        client.close();
        etcd.close();
        folder.close();
    }

    @Test
    void the_earliest_executor_decides_the_level() {
        put(Membership.encode(new Membership.Member("present", "here", 1)));
        put(released("0.3").put("movesCustomers", true));
        put(released("later").put("protocolLevel", 99));
        assertTrue(Membership.allSupport(client, ProtocolLevel.CUSTOMER_MOVES));

        put(released("0.2"));
        assertFalse(Membership.allSupport(client, ProtocolLevel.CUSTOMER_MOVES));
        assertTrue(Membership.allSupport(client, ProtocolLevel.ITEM_MOVES));

        put(released("0.2").put("protocolLevel", "unreadable"));
        assertThrows(ControlPlaneException.class, () -> Membership.allSupport(client, ProtocolLevel.ITEM_MOVES));
    }

    @Test
    void executors_before_release_0_4_are_known_to_delete_during_a_pause() {
        put(Membership.encode(new Membership.Member("present", "here", 1)));
        put(released("0.4").put("movesCustomers", true).put("protocolLevel", 2));
        put(released("0.3").put("movesCustomers", true));
        assertEquals(List.of("0.3"), Membership.listDeletingDuringPauses(client));
    }

    @Test
    void a_member_has_the_flag_that_release_0_3_looks_for() {
        assertTrue(Membership.encode(new Membership.Member("present", "here", 1))
                .path("movesCustomers")
                .asBoolean());
    }

    private static ObjectNode released(String id) {
        return Json.object().put("id", id).put("address", "there").put("since", 1);
    }

    private void put(ObjectNode member) {
        client.change(
                "join",
                List.of(),
                Ops.put(client.keys().members() + member.path("id").asText(), Json.bytes(member)));
    }
}
