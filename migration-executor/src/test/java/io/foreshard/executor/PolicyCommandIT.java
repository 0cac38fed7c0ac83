package io.foreshard.executor;

import static io.foreshard.executor.Outcome.assertFields;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.ListeningAddress;
import io.foreshard.controlplane.controls.PartitionRegions;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.controls.SnapshotAcks;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PolicySnapshotSlot;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Server;
import io.foreshard.workflows.policies.PolicyFollower;
import io.foreshard.workflows.policies.PolicySnapshotLease;
import io.foreshard.workflows.policies.PolicySnapshotWriter;
import io.foreshard.workflows.policies.PolicyTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;

/** {@code foreshard policy} against real servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PolicyCommandIT {

    private TestServers servers;
    private ForeshardConfiguration configuration;
    private Path file;
    private RawPolicyTopic rawTopic;

    @BeforeAll
    void start() throws IOException {
        servers = new TestServers();
        ConfigurationDocument document = servers.document()
                .set("caches.ap-south.host", "127.0.0.1")
                .set("caches.ap-south.port", servers.ap.port());
        configuration = document.toConfiguration(Map.of());
        rawTopic = new RawPolicyTopic(configuration);
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
        assertEquals(0, run("init").code());
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    private Outcome run(String... words) {
        return Outcome.of(file, words);
    }

    private String succeed(String... words) {
        Outcome outcome = run(words);
        assertEquals(0, outcome.code(), outcome.out() + outcome.err());
        return outcome.out();
    }

    @Test
    void a_policy_is_set_shown_tested_replaced_and_removed() throws Exception {
        assertEquals(
                "in force: de: customers de-*: only in eu-west, cooldown 1h\n",
                succeed("policy", "set", "de", "--customers", "de-*", "--regions", "eu-west", "--cooldown", "1h"));
        succeed("policy", "set", "vip", "--customers", "de-vip", "--items", "cart", "--pin", "us-1", "--exempt");
        assertTrue(succeed("policy", "list").contains("vip: customers de-vip, items cart: pinned to us-1"));
        JsonNode listed = new ObjectMapper().readTree(succeed("policy", "list", "--json"));
        assertEquals("de", listed.get(0).get("id").asText());
        assertEquals(2, listed.size());
        assertFields("customerPattern itemPattern allowedRegions pinnedPartition cooldownMillis", listed.get(0));

        JsonNode cart = new ObjectMapper().readTree(succeed("policy", "test", "de-vip:cart", "--json"));
        assertEquals("vip", cart.at("/policy/id").asText(), "the narrowest counts");
        assertTrue(cart.at("/regions/us-east/home").asBoolean());
        assertFields("subject controlGroup residencyOf", cart);
        assertFields("partition epoch allowed", cart.path("home"));
        JsonNode other = new ObjectMapper().readTree(succeed("policy", "test", "de-vip", "--json"));
        assertEquals("de", other.at("/policy/id").asText());
        assertEquals(false, other.at("/regions/us-east/copies").asBoolean(true));
        assertEquals(true, other.at("/regions/eu-west/home").asBoolean(false));
        assertTrue(succeed("policy", "test", "fr-1:x").startsWith("policy  none"));

        succeed("policy", "set", "de", "--customers", "de-*", "--regions", "eu-west,us-east", "--exempt");
        assertTrue(succeed("policy", "show", "de").startsWith("de: customers de-*: only in eu-west, us-east\n"));
        succeed("policy", "remove", "de");
        Outcome gone = run("policy", "show", "de");
        assertEquals(1, gone.code());
        assertEquals("no policy 'de'; there are [vip]\n", gone.err());
        assertEquals(1, run("policy", "remove", "de").code());
        succeed("policy", "remove", "vip");
        assertEquals("no policy is in force\n", succeed("policy", "list"));
    }

    @Test
    void a_narrower_policy_keeps_the_regions_unless_it_is_exempt() throws Exception {
        succeed("policy", "set", "at", "--customers", "at-*", "--regions", "eu-west");
        assertEquals(
                "in force: slow: customers at-2: cooldown 1h\nkeeps at for customers at-*: only in eu-west\n",
                succeed("policy", "set", "slow", "--customers", "at-2", "--cooldown", "1h"));
        assertFalse(allowsCopiesInAmerica("at-2:x"));

        succeed("policy", "set", "slow", "--customers", "at-2", "--pin", "eu-1");
        assertFalse(allowsCopiesInAmerica("at-2:x"));

        String exemption = "exempt from at: customers at-2, by policy slow: in any region\n";
        assertEquals(
                new Outcome(0, "in force: slow: customers at-2: exempt from at\n" + exemption, ""),
                run("policy", "set", "slow", "--customers", "at-2", "--exempt"));
        assertTrue(allowsCopiesInAmerica("at-2:x"));
        assertTrue(succeed("policy", "list").endsWith(exemption));
        assertTrue(succeed("policy", "violations", "at").endsWith(exemption));
        succeed("policy", "remove", "slow");

        succeed("policy", "set", "carts", "--customers", "*", "--items", "cart", "--regions", "eu-west,us-east");
        assertFalse(allowsCopiesInAmerica("at-2:cart"));
        succeed("policy", "remove", "carts");
        Outcome replaced = run("policy", "set", "at", "--customers", "at-*", "--cooldown", "1h");
        assertEquals(1, replaced.code());
        assertTrue(replaced.err().contains("policy at (") && replaced.err().contains("--exempt"), replaced::toString);
        assertFalse(allowsCopiesInAmerica("at-2:x"));
        succeed("policy", "set", "at", "--customers", "at-*", "--cooldown", "1h", "--exempt-from", "at");
        assertTrue(allowsCopiesInAmerica("at-2:x"));
        succeed("policy", "remove", "at");
    }

    @Test
    void a_partition_gets_a_region_that_a_policy_allows_only_if_the_operator_confirms_it() throws IOException {
        succeed("policy", "set", "europe", "--customers", "eu-*", "--regions", "eu-west");
        Path edited = servers.folder.resolve("edited.yaml");
        ConfigurationDocument document = ConfigurationDocument.read(file).set("partitions.us-1.region", "eu-west");
        document.write(edited);
        try (EtcdClient client = etcd()) {
            var regions = new PartitionRegions(
                    client, document.toConfiguration(Map.of()).toTopology());
            String refusal = "partition us-1 was in us-east, which policy europe forbids";
            assertTrue(regions.admitProcess().orElseThrow().startsWith(refusal));
            Outcome refused = Outcome.of(edited, "init");
            assertTrue(refused.code() == 1 && refused.out().contains(refusal), refused::toString);

            Outcome confirmed = Outcome.of(edited, "init", "--relocated", "us-1");
            assertEquals(0, confirmed.code(), confirmed::toString);
            assertEquals(Optional.empty(), regions.admitProcess());
        } finally {
            succeed("policy", "remove", "europe");
            succeed("init");
        }
    }

    @Test
    void a_command_decides_by_the_result_of_one_that_has_begun_before() {
        PlacementPolicy first = PlacementPolicy.newBuilder()
                .setId("both")
                .setCustomerPattern("both-*")
                .setAllowedRegions(List.of("eu-west"))
                .build();
        CompletableFuture<Outcome> second = new CompletableFuture<>();
        try (Servers reached = new Servers(configuration, TestServers.EU)) {
            new KnownPolicies(reached).change(before -> {
                var _ = second.completeAsync(
                        () -> run("policy", "set", "both", "--customers", "both-*", "--cooldown", "1h"),
                        Thread.ofPlatform().daemon()::start);
                assertThrows(TimeoutException.class, () -> second.get(2, TimeUnit.SECONDS));
                return Map.of("both", Optional.of(first));
            });
        }
        assertTrue(second.join().err().contains("this would allow what policy both"), second.join()::toString);
        succeed("policy", "remove", "both");
    }

    @Test
    void policies_that_release_0_6_would_misread_wait_until_it_has_ended() {
        succeed("policy", "set", "wide", "--customers", "old-*", "--regions", "eu-west");
        String[] narrow = {"policy", "set", "narrow", "--customers", "old-1", "--regions", "eu-west,us-east"};
        try (EtcdClient client = etcd();
                SessionLease lease = lease(client)) {
            String ack = "{\"v\":1,\"name\":\"old\",\"lease\":1,\"revision\":1,\"fences\":[]}";
            client.change(
                    "acknowledge as release 0.6",
                    List.of(),
                    Ops.putUnderLease(client.keys().policyAcks() + "1", EtcdKeys.bytes(ack), lease.require()));
            Outcome refused = run(narrow);
            assertTrue(refused.code() == 1 && refused.err().contains("executor old"), refused::toString);
        }
        succeed(narrow);
        succeed("policy", "remove", "narrow");
        succeed("policy", "remove", "wide");
    }

    @Test
    void a_copy_that_no_sidecar_has_removed_from_a_cache_is_a_violation() throws IOException {
        succeed("policy", "set", "ch", "--customers", "ch-*", "--regions", "eu-west");
        try (Jedis cache = new Jedis("127.0.0.1", servers.ap.port())) {
            cache.mset("fsc:ch-1:cart", "1C and a copy", "fsc:ch-2:cart", "1L, a fill", "fsc:fr-1:cart", "1C, allowed");

            Outcome found = run("policy", "violations", "ch");
            assertEquals(3, found.code());
            assertTrue(found.out().startsWith("ch-1:cart\tcache of ap-south\tch\t"), found.out());
            assertTrue(found.out().contains("forbidden: 1\n"), found.out());

            cache.del("fsc:ch-1:cart");
            assertEquals(
                    "[]", run("policy", "violations", "ch", "--json").json().toString());
        } finally {
            succeed("policy", "remove", "ch");
        }
    }

    @Test
    void the_tables_of_a_database_without_a_group_fail_an_audit_and_an_erasure() {
        String connect = "\\connect " + servers.us.database() + "\n";
        servers.us.execute(connect + "CREATE TABLE public.invoices AS SELECT 'for LU-1, paid' AS note");
        succeed("policy", "set", "lu", "--customers", "lu-*", "--regions", "eu-west");
        try {
            Outcome audit = run("policy", "violations", "lu");
            assertEquals(3, audit.code());
            assertTrue(audit.err().contains("UNKNOWN us-1: public.invoices was not searched"), audit.err());
            succeed("policy", "violations", "lu", "--checked", "public.invoices");

            Outcome erasure = run("erase", "lu-1", "--yes", "--timeout", "1");
            assertEquals(4, erasure.code(), erasure::toString);
            assertTrue(erasure.out().contains("lu-1 may still have data in public.invoices"), erasure.out());
            assertEquals(3, run("erase", "lu-10", "--yes", "--timeout", "1").code());
        } finally {
            succeed("policy", "remove", "lu");
            servers.us.execute(connect + "DROP TABLE public.invoices");
        }
    }

    private boolean allowsCopiesInAmerica(String item) throws IOException {
        return new ObjectMapper()
                .readTree(succeed("policy", "test", item, "--json"))
                .at("/regions/us-east/copies")
                .asBoolean();
    }

    @Test
    void a_cache_that_was_not_looked_through_fails_the_audit() throws IOException {
        succeed("policy", "set", "li", "--customers", "li-*", "--regions", "eu-west");
        Path working = file;
        try (PortLease closed = PortLease.take()) {
            file = servers.folder.resolve("closed-cache.yaml");
            ConfigurationDocument.read(working)
                    .set("caches.ap-south.port", closed.port())
                    .write(file);
            Outcome audit = run("policy", "violations");
            assertEquals(3, audit.code());
            assertTrue(audit.err().contains("UNKNOWN the cache of ap-south"), audit.err());
            assertTrue(run("policy", "violations", "--json").out().contains("\"UNKNOWN the cache of ap-south"));
            succeed("policy", "violations", "--stores-only");
            assertTrue(run("check").out().contains("FAILED  cache of ap-south"));
        } finally {
            file = working;
            succeed("policy", "remove", "li");
        }
    }

    @Test
    void a_dry_run_and_a_request_report_what_the_policy_forbids() {
        succeed("policy", "set", "dry", "--customers", "dry-*", "--regions", "eu-west");
        String home = succeed("map", "get", "dry-1:x").split("\t", -1)[1];
        String target = home.equals("us-1") ? "ap-1" : "us-1";
        Outcome dry = run("migrate", "dry-1:x", "--to", target, "--dry-run");
        assertTrue(
                dry.out().contains("BLOCKED  policy dry does not allow the data in " + target), dry.out() + dry.err());
        assertEquals(
                new Outcome(
                        1, "", "dry-1:x stays in " + home + ": policy dry does not allow the data in " + target + "\n"),
                run("migrate", "dry-1:x", "--to", target),
                "although no executor runs");
        succeed("policy", "remove", "dry");
    }

    @Test
    void a_partition_that_a_policy_depends_on_is_not_evacuated() {
        succeed("policy", "set", "asia", "--customers", "jp-*", "--regions", "ap-south");
        Outcome refused = run("drain", "ap-1", "--evacuate");
        succeed("policy", "remove", "asia");
        assertEquals(1, refused.code());
        assertTrue(refused.err().startsWith("policy asia allows no other partition than ap-1"), refused.err());
        assertEquals("", succeed("limit"));

        assertEquals(3, run("drain", "ap-1", "--evacuate", "--timeout", "0").code());
        assertEquals("drain\tap-1\tevacuating\n", succeed("limit"));
        succeed("drain", "ap-1", "--end");
        assertEquals("", succeed("limit"));
    }

    @Test
    void what_makes_no_sense_is_refused_and_changes_nothing() {
        Outcome unknown = run("policy", "set", "x", "--customers", "*", "--regions", "mars");
        assertEquals(2, unknown.code());
        assertTrue(
                unknown.err().startsWith("region 'mars' is not in the configuration, which has [eu-west"),
                unknown.err());
        Outcome duration = run("policy", "set", "x", "--customers", "*", "--cooldown", "soon");
        assertTrue(duration.err().contains("'soon' is no duration"), duration.err());
        assertEquals(1, run("policy", "show", "x").code());
    }

    @Test
    void a_record_that_nobody_can_read_is_reported_with_its_key() throws Exception {
        Map<String, Object> client = Map.copyOf(configuration.kafka().clientProperties(TestServers.EU));
        String topic = configuration.kafka().name(Topic.PLACEMENT_POLICIES);
        try (var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            var _ = producer.send(new ProducerRecord<>(topic, "by-hand".getBytes(UTF_8), "{}".getBytes(UTF_8)))
                    .get(10, TimeUnit.SECONDS);
        }
        Outcome list = run("policy", "list");
        assertTrue(list.err().contains("'by-hand' has no effect: first bytes 7B 7D"), list.err());
        String tail = succeed("tail", "placement-policies");
        assertTrue(tail.contains("{\"error\":\"not in Avro, so nothing reads it\",\"value\":\"{}\"}"), tail);
    }

    @Test
    void what_a_program_publishes_replaces_and_removes_a_policy_of_the_command() throws Exception {
        succeed("policy", "set", "own", "--customers", "own-*", "--regions", "eu-west");
        PlacementPolicy policy = PlacementPolicy.newBuilder()
                .setId("own")
                .setAllowedRegions(List.of("us-east"))
                .build();
        List<Set<OperatorPolicy>> applied = new ArrayList<>();
        try (EtcdClient client = etcd();
                SessionLease lease = lease(client);
                PolicyFollower follower = follower(client, lease, applied)) {
            rawTopic.publish(policy);
            assertTrue(succeed("policy", "show", "own").contains("only in us-east"));
            follower.followEtcd();
            follower.followTopic();
            follower.followEtcd();
            assertEquals(
                    Map.of("own", policy),
                    PolicyJson.parseAll(new PolicyRegister(client).read().versions()));

            rawTopic.publish(PlacementPolicy.newBuilder(policy).setDeleted(true).build());
            follower.followTopic();
            follower.followEtcd();
            assertEquals(List.of(Set.of(PoliciesInForce.toPolicy(policy)), Set.of()), applied);
            assertEquals(List.of(), new PolicyRegister(client).read().names());
        }
    }

    @Test
    void a_sidecar_that_has_confirmed_nothing_and_one_that_has_vanished_on_another_host_are_missing() {
        try (EtcdClient client = etcd();
                SessionLease lease = lease(client)) {
            KeyRuleRegister members = new KeyRuleRegister(client);
            assertTrue(members.join(members.read(), KeyRules.NONE, "us-east-7", lease));
            assertMissing("sidecar us-east-7 has confirmed no policies");
            long revision = new PolicyRegister(client).revision();
            assertTrue(new PolicyAcks(client)
                    .acknowledge(new PolicyAcks.Ack(sidecar(), lease.id().orElseThrow(), revision, Set.of())));
            assertEquals(1, run("policy", "forget", "web-1").code(), "it holds its lease");
        }
        assertMissing("run: foreshard policy forget web-1");
        assertEquals("forgotten: sidecar us-east-7 on web-1\n", succeed("policy", "forget", "web-1"));
        succeed("policy", "remove", "late");
    }

    @Test
    void a_change_waits_only_for_stores_with_a_snapshot_and_writes_them_without_any_process() throws Exception {
        succeed("policy", "set", "late", "--customers", "early-*", "--exclude");
        try (Servers reached = new Servers(configuration, TestServers.EU)) {
            AsyncPartitionStore store = reached.store(new PartitionId("ap-1"));
            var writer = new PolicySnapshotWriter(reached.etcd(), configuration);
            var readLease = new PolicySnapshotLease(store, Ticker.SYSTEM);
            assertEquals(Optional.empty(), store.stamps().snapshot().head(), "only a sidecar creates it");
            assertTrue(writer.update(store, PolicySnapshotWriter.IfAbsent.CREATE));
            PolicySnapshotHead first = readLease.read().head();
            assertTrue(writer.update(store, PolicySnapshotWriter.IfAbsent.CREATE));
            assertEquals(first, readLease.read().head(), "nothing has changed");

            new SnapshotAcks(reached.etcd()).forget(store.id()); // as an etcd does that is restored
            store.stamps().snapshot().extendLease(Duration.ofSeconds(3));
            succeed("policy", "set", "late", "--customers", "later-*", "--exclude", "--exempt");
            assertEquals(Duration.ZERO, store.stamps().snapshot().remainingLease());
            assertEquals(
                    "later-*",
                    Objects.requireNonNull(PolicyJson.parseAll(readLease.read().policies())
                                    .get("late"))
                            .getCustomerPattern());

            EtcdClient etcd = reached.etcd();
            assertSnapshotHidesNoMissingStep(etcd, readLease.read().policies());
            assertSidecarThatJoinsDuringReadLeaseIsMissing(etcd, store);

            servers.ap.stop();
            try {
                assertMissing("the snapshot in partition ap-1 has revision");
                assertEquals("forgotten: the snapshot in partition ap-1\n", succeed("policy", "forget", "ap-1"));
                succeed("policy", "remove", "late");
            } finally {
                servers.ap.restart();
            }
        }
    }

    /** Only that step finds a policy of which etcd has nothing but the name. */
    private void assertSnapshotHidesNoMissingStep(EtcdClient etcd, PolicyVersions snapshot) {
        etcd.change("forget the steps", List.of(), Ops.delete(etcd.keys().initStep()));
        try (SessionLease lease = lease(etcd);
                PolicyFollower follower = follower(etcd, lease, new ArrayList<>())) {
            follower.assume(snapshot);
            follower.followTopic();
            follower.followEtcd();

            assertFalse(follower.knowledge().isTrusted(() -> true));
            assertFalse(follower.hasAcknowledged());

            succeed("init");
            follower.followEtcd();
            assertTrue(follower.knowledge().isTrusted(() -> true));
        }
    }

    private void assertSidecarThatJoinsDuringReadLeaseIsMissing(EtcdClient etcd, AsyncPartitionStore store) {
        try (SessionLease lease = lease(etcd)) {
            PolicySnapshotSlot slot = store.stamps().snapshot();
            Optional<PolicySnapshotHead> before = slot.head();
            slot.extendLease(Duration.ofSeconds(10));
            var change = CompletableFuture.runAsync(
                    () -> assertMissing("sidecar ap-south-9 has confirmed no"),
                    Thread.ofPlatform().daemon()::start);
            TestClient.await(
                    "the new snapshot",
                    Duration.ofMinutes(1),
                    () -> !slot.head().equals(before));
            KeyRuleRegister members = new KeyRuleRegister(etcd);
            assertTrue(members.join(members.read(), KeyRules.NONE, "ap-south-9", lease));
            change.join();
        }
    }

    private void assertMissing(String line) {
        Outcome set = run("policy", "set", "late", "--customers", "late*", "--exclude", "--timeout", "0");
        assertEquals(3, set.code(), set.out() + set.err());
        assertTrue(
                set.out().startsWith("stored, but not confirmed: late")
                        && set.out().contains(line),
                set.out());
    }

    @Test
    @Tag("release")
    void servers_that_only_give_no_answer_are_unknown() {
        List<Server> silent = List.of(servers.etcd, servers.us, servers.ap);
        silent.forEach(Server::pause);
        try {
            Outcome status = run("status", "--timeout", "1");
            assertEquals(1, status.code());
            for (String part : List.of("etcd", "partition us-1", "partition ap-1", "cache of ap-south")) {
                assertTrue(status.out().contains("UNKNOWN  " + part), status.out());
            }
            Outcome check = run("check");
            assertEquals(1, check.code());
            assertTrue(check.out().contains("UNKNOWN etcd"), check.out());
        } finally {
            silent.forEach(Server::resume);
        }
    }

    private EtcdClient etcd() {
        return EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), TestServers.EU));
    }

    private static SessionLease lease(EtcdClient client) {
        return new SessionLease(client, Duration.ofMinutes(1), Duration.ZERO).start();
    }

    private PolicyAcks.Participant sidecar() {
        return new PolicyAcks.Participant("us-east-7", new ListeningAddress("web-1", "127.0.0.1", servers.ap.port()));
    }

    private PolicyFollower follower(EtcdClient client, SessionLease lease, List<Set<OperatorPolicy>> applied) {
        return new PolicyFollower(
                client, lease, new PolicyTopic(configuration.kafka(), TestServers.EU), sidecar(), applied::add);
    }

    @Test
    void a_topic_that_forgets_gets_no_policy() throws Exception {
        rawTopic.setCleanupPolicy("delete");
        try {
            Outcome refused = run("policy", "set", "x", "--customers", "*", "--exclude");
            assertEquals(1, refused.code());
            assertTrue(refused.err().contains("cleanup.policy=delete"), refused.err());
            assertEquals(1, run("policy", "show", "x").code());
        } finally {
            rawTopic.setCleanupPolicy("compact");
        }
    }
}
