package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sidecars with different key rules on real servers. */
class KeyRuleAgreementIT {

    private static final List<String> SESSIONS = List.of("sess:{customer}");
    private static final List<String> MORE = List.of("sess:{customer}", "cart:{customer}");

    private static SidecarProcess start(SidecarWorld world, List<String> rules, String abandon)
            throws InterruptedException {
        ConfigurationDocument document =
                world.document().set("sidecar.keyRules", rules).set("sidecar.abandonKeysFor", abandon);
        return new SidecarProcess(document.toConfiguration(Map.of()), SidecarWorld.EU, InstantSource.system());
    }

    private static String refusal(SidecarWorld world, List<String> rules, String abandon) {
        return String.valueOf(assertThrows(IllegalStateException.class, () -> start(world, rules, abandon))
                .getMessage());
    }

    @Test
    void rules_change_only_while_no_sidecar_runs_and_hide_no_key_unnoticed() throws Exception {
        try (SidecarWorld world = new SidecarWorld()) {
            try (SidecarProcess first = start(world, SESSIONS, "");
                    RawConnection client = SidecarWorld.connect(first)) {
                assertEquals("+OK\r\n", client.call("MSET", "sess:secret-id", "v", "cust42:cart", "w"));
                String running = refusal(world, MORE, "");
                assertTrue(running.contains("Sidecars that use those are running"), running);
            }
            try (SidecarProcess harmless = start(world, MORE, "");
                    RawConnection client = SidecarWorld.connect(harmless)) {
                assertEquals("$1\r\nv\r\n", client.call("GET", "sess:secret-id"));
            }
            String hiding = refusal(world, List.of(), "rules-of-an-earlier-change");
            assertTrue(hiding.contains("may hide stored keys, such as [sess:se...]"), hiding);

            try (SidecarProcess confirmed = start(world, List.of(), hiding.substring(hiding.lastIndexOf(' ') + 1));
                    RawConnection client = SidecarWorld.connect(confirmed)) {
                assertEquals("*2\r\n$-1\r\n$1\r\nw\r\n", client.call("MGET", "sess:secret-id", "cust42:cart"));
                changeBehindItsBack(world);
                SidecarWorld.await(
                        "the sidecar refuses keys",
                        Duration.ofSeconds(60),
                        () -> client.call("GET", "cust42:cart").startsWith("-UNAVAILABLE sidecar.keyRules"));
            }
        }
    }

    /** What another sidecar does while this one is cut off from etcd. */
    private static void changeBehindItsBack(SidecarWorld world) {
        try (EtcdClient etcd = EtcdClient.connect(
                        ConfiguredEtcd.options(world.configuration().etcd(), SidecarWorld.EU));
                SessionLease lease = new SessionLease(etcd, Duration.ofSeconds(60), Duration.ofSeconds(1)).start()) {
            KeyRuleRegister register = new KeyRuleRegister(etcd);
            KeyRuleRegister.Registered seen = register.read();
            assertTrue(register.join(seen, new KeyRules(List.of(KeyRule.parse(SESSIONS.get(0)))), "other", lease));
            assertFalse(register.join(seen, KeyRules.NONE, "late", lease), "it has not seen the other sidecar");
        }
    }
}
