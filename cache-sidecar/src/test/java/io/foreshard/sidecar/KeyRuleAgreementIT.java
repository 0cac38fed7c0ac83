package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.ListeningAddress;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.members.KeyLayoutRegister;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.members.UnconvertedItems;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.sidecar.policy.RegionPolicies;
import io.foreshard.workflows.policies.PolicyFollower;
import io.foreshard.workflows.policies.PolicySnapshotLease;
import io.foreshard.workflows.policies.PolicySnapshotWriter;
import io.foreshard.workflows.policies.PolicyTopic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Sidecars agree on key rules and policies on real servers, through etcd or through the snapshots in their stores. */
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
                awaitSnapshot(world);
                assertEquals("+OK\r\n", client.call("MSET", "sess:secret-id", "v", "cust42:cart", "w"));
                String running = refusal(world, MORE, "");
                assertTrue(running.contains("Sidecars that use those are running"), running);
            }
            try (SidecarProcess harmless = start(world, MORE, "");
                    RawConnection client = SidecarWorld.connect(harmless)) {
                assertTrue(awaitSnapshot(world)
                        .head()
                        .hasKeyRules(
                                new KeyRules(MORE.stream().map(KeyRule::parse).toList())));
                assertEquals("$1\r\nv\r\n", client.call("GET", "sess:secret-id"));
            }
            String hiding = refusal(world, List.of(), "rules-of-an-earlier-change");
            assertTrue(hiding.contains("may hide stored keys, such as [sess:se...]"), hiding);

            stopStoreThatHasSnapshot(world);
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

    @Test
    @SuppressWarnings("try") // the first sidecar only has to run
    void a_sidecar_that_is_cut_off_from_its_start_goes_by_the_snapshot_while_its_store_vouches() throws Exception {
        try (SidecarWorld world = new SidecarWorld();
                ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                EtcdClient etcd = EtcdClient.connect(
                        ConfiguredEtcd.options(world.configuration().etcd(), SidecarWorld.EU))) {
            world.send(Topic.PLACEMENT_POLICIES, PlacementPolicy.class, "ohio", onlyInAmerica("ohio"));
            try (SidecarProcess first = start(world, SESSIONS, "")) {
                awaitSnapshot(world);
                world.postgres.restart();
                awaitSnapshot(world);
            }
            assertFalse(startsWithoutEtcd(world, etcd, MORE));
            assertFalse(startsWithoutEtcd(world, etcd, List.of()));
            assertReadLeaseLastsUntilFirstAck(world, etcd);
            try (SidecarProcess alone = startCutOff(world, silent, SESSIONS);
                    RawConnection client = SidecarWorld.connect(alone)) {
                assertEquals("+OK\r\n", client.call("MSET", "sess:anna", "v", "utah-1:cart", "w"));
                assertEquals("+OK\r\n", client.call("SET", "utah-1:" + "q".repeat(600), "v"));
                assertNotCreated(client, "sess:ohio-1", "a placement policy forbids its home");

                setBehindItsBack(world, etcd, onlyInAmerica("utah"));
                assertNotCreated(client, "utah-1:other", "placement polic");

                world.postgres.restart();
                SidecarWorld.await(
                        "the end of the loan",
                        Duration.ofSeconds(60),
                        () -> client.call("SET", "anna:" + UUID.randomUUID(), "v")
                                        .startsWith("-TRYAGAIN")
                                && client.call("SET", "sess:anna", "w").equals("+OK\r\n"));
                assertNotCreated(client, "anna:new", "does not know the placement policies");
            }
        }
    }

    @Test
    void a_long_key_has_its_former_item_until_a_conversion_begins_and_is_refused_until_that_ends() throws Exception {
        String key = "anna:" + "q".repeat(600);
        try (SidecarWorld world = new SidecarWorld();
                EtcdClient etcd = EtcdClient.connect(
                        ConfiguredEtcd.options(world.configuration().etcd(), SidecarWorld.EU))) {
            String longCustomer = "c".repeat(120);
            String stored = longCustomer + ":" + "q".repeat(600);
            String fresh = stored + "2";
            var layouts = new KeyLayoutRegister(etcd);
            etcd.change("as in release 0.6", List.of(), Ops.delete(etcd.keys().keyLayout()));
            layouts.keepFormer();
            try (SidecarProcess sidecar = start(world, List.of(), "");
                    RawConnection client = SidecarWorld.connect(sidecar);
                    RawConnection queued = SidecarWorld.connect(sidecar);
                    RawConnection unstored = SidecarWorld.connect(sidecar)) {
                awaitReply(client, "+OK", "SET", key, "former");
                assertTrue(client.call("FORESHARD.KEY", key).contains("\r\nanna%3Aqqq"));
                assertEquals(1, layouts.permits());
                assertRefusedOnlyWhileEtcdIsSilent(world, client, key);
                assertEquals("+OK\r\n", queued.call("MULTI"));
                assertEquals("+QUEUED\r\n", queued.call("SET", key, "late"));
                assertEquals("+OK\r\n", client.call("SET", stored, "kept"));
                assertEquals("+OK\r\n", unstored.call("MULTI"));
                assertEquals("+QUEUED\r\n", unstored.call("SET", fresh, "late"));

                var conversion = layouts.begin(new KeyRuleRegister(etcd).read()).orElseThrow();

                SidecarWorld.await("the permit's return", Duration.ofSeconds(60), () -> layouts.permits() == 0);
                assertTrue(client.call("GET", key).startsWith("-TRYAGAIN"));
                assertEquals("+OK\r\n", client.call("SET", "anna:cart", "v"));

                long left = UnconvertedItems.hash(new FormerItems(KeyRules.NONE).of(0, stored.getBytes(UTF_8)));
                assertTrue(layouts.finish(
                        conversion,
                        new UnconvertedItems(
                                LongStream.concat(new SplittableRandom(1).longs(25_000), LongStream.of(left)))));

                awaitReply(client, "+OK", "SET", key, "present");
                String late = queued.call("EXEC");
                assertTrue(late.contains("TRYAGAIN"), late);
                assertTrue(client.call("FORESHARD.KEY", key).contains("\r\nanna\r\n"));
                assertTrue(client.call("KEYS", "anna:q*").startsWith("*1\r\n"));

                awaitReply(client, "$4\r\nkept", "GET", stored);
                assertTrue(client.call("FORESHARD.KEY", fresh).contains("\r\n" + longCustomer + "\r\n"));
                assertTrue(unstored.call("EXEC").contains("TRYAGAIN"));
                assertEquals("+OK\r\n", client.call("SET", fresh, "present"));
                assertEquals("+OK\r\n", client.call("SET", "q".repeat(600), "without a customer"));
            }
        }
    }

    /** The permit ends with the lease, and a conversion may begin unnoticed then. */
    private static void assertRefusedOnlyWhileEtcdIsSilent(SidecarWorld world, RawConnection client, String key)
            throws Exception {
        world.etcd.pause();
        try {
            awaitReply(client, "-TRYAGAIN", "GET", key);
        } finally {
            world.etcd.resume();
        }
        awaitReply(client, "$6\r\nformer", "GET", key);
    }

    private static void awaitReply(RawConnection client, String start, String... command) throws Exception {
        SidecarWorld.await(
                start, Duration.ofSeconds(60), () -> client.call(command).startsWith(start));
    }

    private static void stopStoreThatHasSnapshot(SidecarWorld world) throws InterruptedException {
        try (EtcdClient etcd = EtcdClient.connect(
                        ConfiguredEtcd.options(world.configuration().etcd(), SidecarWorld.EU));
                var store = (AsyncPartitionStore) world.store(SidecarWorld.US_1)) {
            assertTrue(new PolicySnapshotWriter(etcd, world.configuration())
                    .update(store, PolicySnapshotWriter.IfAbsent.CREATE));
        }
        world.usStore.stop();
    }

    /** The parts of a sidecar that decide how it starts. */
    private record Starting(LocalPolicySnapshots snapshots, KeyRuleAgreement keyRules) {}

    private static Starting starting(SidecarWorld world, EtcdClient etcd, List<String> rules, Resources resources)
            throws Exception {
        ForeshardConfiguration configuration =
                world.document().set("sidecar.keyRules", rules).toConfiguration(Map.of());
        var supervisor =
                new Supervisor(resources, Ticker.SYSTEM, List.of(StoreException.class, ControlPlaneException.class));
        var stores = new SidecarStores(configuration, SidecarWorld.EU, etcd, resources, supervisor);
        var snapshots = new LocalPolicySnapshots(stores, new PolicySnapshotWriter(etcd, configuration), supervisor);
        Await.atMost(Duration.ofSeconds(60))
                .until("the store vouches", () -> !snapshots.usable().isEmpty());
        DefaultRule rule = new ShardMap(etcd).rule().orElseThrow();
        return new Starting(
                snapshots, new KeyRuleAgreement(configuration, new KeyRuleRegister(etcd), List.of(), rule, snapshots));
    }

    private static boolean startsWithoutEtcd(SidecarWorld world, EtcdClient etcd, List<String> rules) throws Exception {
        try (Resources resources = new Resources()) {
            return starting(world, etcd, rules, resources).keyRules().mayStartWithoutEtcd();
        }
    }

    /** A sidecar without a lease can read etcd and still be unknown there, so only its read lease makes changes wait for it. */
    private static void assertReadLeaseLastsUntilFirstAck(SidecarWorld world, EtcdClient etcd) throws Exception {
        try (Resources resources = new Resources()) {
            var store = resources.add((AsyncPartitionStore) world.store(SidecarWorld.EU_1));
            var neverHeld = resources.add(new SessionLease(etcd, Duration.ofMinutes(1), Duration.ZERO));
            var topic = new PolicyTopic(world.configuration().kafka(), SidecarWorld.EU);
            var participant = new PolicyAcks.Participant(
                    "unknown", new ListeningAddress("web-1", "127.0.0.1", world.postgres.port()));
            var follower = resources.add(new PolicyFollower(etcd, neverHeld, topic, participant, applied -> {}));
            var policies =
                    new RegionPolicies(SidecarWorld.EU, world.configuration().controlGroup(), Optional.empty());
            Starting sidecar = starting(world, etcd, SESSIONS, resources);
            sidecar.snapshots().awaitPolicies(follower, policies, sidecar.keyRules(), Duration.ZERO);

            follower.followEtcd();

            Thread.sleep(3_000); // Less than seven of its ten seconds are then left of any earlier read lease.
            Await.atMost(Duration.ofSeconds(60))
                    .until(
                            "a further loan",
                            () -> store.stamps().snapshot().remainingLease().toSeconds() >= 8);
        }
    }

    private static SidecarProcess startCutOff(SidecarWorld world, ServerSocket silent, List<String> rules)
            throws InterruptedException {
        String nowhere = "127.0.0.1:" + silent.getLocalPort();
        ConfigurationDocument document = world.document()
                .set("sidecar.keyRules", rules)
                .set("etcd.endpoints", List.of(Endpoint.parse(nowhere)))
                .set("kafka.bootstrapServers", List.of(nowhere))
                .set("partitions.us-1.port", silent.getLocalPort());
        return new SidecarProcess(document.toConfiguration(Map.of()), SidecarWorld.EU, InstantSource.system());
    }

    private static void assertNotCreated(RawConnection client, String key, String cause) throws IOException {
        String answer = client.call("SET", key, "v");
        assertTrue(answer.startsWith("-TRYAGAIN") && answer.contains(cause), answer);
        assertEquals("$-1\r\n", client.call("GET", key));
    }

    private static PlacementPolicy onlyInAmerica(String state) {
        return PlacementPolicy.newBuilder()
                .setId(state)
                .setCustomerPattern(state + "-*")
                .setAllowedRegions(List.of("us-east"))
                .build();
    }

    private static void setInEtcd(EtcdClient etcd, PlacementPolicy policy) {
        PolicyRegister register = new PolicyRegister(etcd);
        StoredPolicies stored = register.read();
        PolicyVersion next = stored.versions().change(policy.getId(), PolicyJson.text(policy), Instant.now());
        var _ = register.store(stored, stored.versions().with(List.of(next)), true);
    }

    /** Does what the command does, which reaches the store and does not know of the sidecar. */
    private static void setBehindItsBack(SidecarWorld world, EtcdClient etcd, PlacementPolicy policy)
            throws InterruptedException {
        setInEtcd(etcd, policy);
        try (var store = (AsyncPartitionStore) world.store(SidecarWorld.EU_1)) {
            assertTrue(new PolicySnapshotWriter(etcd, world.configuration())
                    .update(store, PolicySnapshotWriter.IfAbsent.SKIP));
        }
    }

    private static PolicySnapshotLease.Content awaitSnapshot(SidecarWorld world) throws Exception {
        try (var store = (AsyncPartitionStore) world.store(SidecarWorld.EU_1)) {
            String server = store.stamps().prove().server();
            SidecarWorld.await(
                    "a snapshot of the present server",
                    Duration.ofSeconds(60),
                    () -> store.stamps()
                            .snapshot()
                            .head()
                            .filter(head -> head.server().equals(server))
                            .isPresent());
            return new PolicySnapshotLease(store, Ticker.SYSTEM).read();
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
