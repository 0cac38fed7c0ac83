package io.foreshard.executor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;

/** The numbered steps of {@code foreshard init}. Each test begins with a new deployment, and writes what the release that it names has stored. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InitStepsIT {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");
    private static final PartitionId AP = new PartitionId("ap-1");
    private static final String REMEDY = "lacks a step of this release; run foreshard init";

    private final Resources resources = new Resources();
    private final TestServers servers = resources.add(new TestServers());
    private final ConfigurationDocument document = servers.document()
            .set("executor.leaseTimeToLive", Duration.ofSeconds(2))
            .set("caches.ap-south.host", "127.0.0.1")
            .set("caches.ap-south.port", servers.ap.port())
            .set("sidecars.ap-south.port", 6380);
    private final Path file = servers.folder.resolve("foreshard.yaml");
    private final ForeshardConfiguration configuration = document.toConfiguration(Map.of());
    private final TestClient client = resources.add(new TestClient(configuration));
    private final EtcdClient etcd = client.etcd();
    private final EtcdKeys keys = etcd.keys();
    private final Jedis redis = resources.add(new Jedis("127.0.0.1", servers.ap.port()));

    @BeforeEach
    void createDeployment() throws IOException {
        document.write(file);
        emptyEtcd();
        sql(servers.eu, "DROP SCHEMA IF EXISTS foreshard CASCADE");
        sql(servers.us, "DROP SCHEMA IF EXISTS foreshard CASCADE");
        redis.flushAll();
        assertEquals(List.of(), init(), "a new deployment has nothing to convert");
        client.initialize();
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    @Test
    void a_stopped_deployment_of_release_0_5_is_refused_until_init_has_converted_it() throws Exception {
        DefaultRule rule = returnToRelease05();
        for (String command : List.of("pause", "map get anna", "migrations", "check", "status --timeout 1")) {
            assertRefused(REMEDY, command.split(" ", -1));
        }

        try (ChildProcess executor = servers.executor("waiting", file)) {
            awaitLog(executor, "etcd " + REMEDY);
            assertEquals(List.of(), Membership.list(etcd));

            assertEquals(
                    List.of(
                            "etcd 1", "ap-1 1", "eu-1 1", "us-1 1", "etcd 2", "etcd 3", "etcd 4", "etcd 5", "etcd 6",
                            "etcd 7"),
                    init());

            awaitLog(executor, "takes requests");
        }
        assertEquals(StepRecord.LATEST, new StepRecord(etcd).reached());
        assertEquals(Optional.of(rule), client.map().rule(), "the rule keeps its epoch");
        assertEquals(2, versionOfRule(), "releases up to 0.5 read only version 1");
        assertEquals("2", redis.hget("fs:meta", "schema"));
        assertTrue(etcd.find(keys.forgetting()).isPresent(), "release 0.6 goes by this key");
        assertEquals(List.of(), init());
    }

    @Test
    void step_1_pins_the_sources_of_moves_and_completes_reservations_without_a_sidecar() {
        ItemId moving = itemAt(EU);
        client.put(moving, "value");
        beginMove(moving);
        String newcomer = itemAt(US).customerId();
        put(keys.assignment(newcomer), "\"home\":\"ap-1\",\"base\":0");
        returnToRelease05();
        assertEquals(new Fence(0, 0), fenceOf(moving));

        assertTrue(init().contains("etcd 1"));

        assertEquals(new Fence(1, 0), fenceOf(moving));
        assertEquals(List.of(), new Reservations(etcd).customers());
        assertEquals(AP, client.map().homeOfCustomer(newcomer).partition());
    }

    @Test
    void step_1_changes_nothing_while_an_earlier_release_runs_or_may_run() {
        returnToRelease05();
        put(keys.members() + "old", "\"id\":\"old\",\"address\":\"\",\"since\":1,\"protocolLevel\":2");
        put(keys.sidecars() + "1", "\"id\":\"ap-south-17\"");
        put(keys.election("change-publisher-eu-1"), "\"leader\":\"eu-west-3\"");
        assertStep1IsRefused("stop executor old, sidecar ap-south-17, sidecar eu-west-3");

        put(keys.members() + "old", "\"id\":\"old\",\"address\":\"\",\"since\":1,\"protocolLevel\":3");
        delete(keys.sidecars() + "1");
        delete(keys.election("change-publisher-eu-1"));
        assertStep1IsRefused("no sidecar of ap-south is in contact with etcd");

        put(keys.sidecars() + "1", "\"id\":\"ap-south-17\",\"protocolLevel\":3");
        put(keys.election("change-publisher-ap-1"), "\"leader\":\"ap-south-17\"");
        assertTrue(init().contains("etcd 1"), "it runs beside release 0.6");
    }

    @Test
    void step_1_changes_nothing_while_a_store_does_not_answer() {
        returnToRelease05();
        servers.us.stop();
        try {
            assertStep1IsRefused("once [us-1] can be used");
        } finally {
            servers.us.restart();
        }
    }

    @Test
    void a_store_that_returns_from_a_backup_of_release_0_1_is_refused_and_converted_alone() {
        ItemId away = itemAt(AP);
        redis.hset("fs:i:" + away.key(), Map.of("role", "RELEASED", "epoch", "7", "successor", "eu-1"));
        redis.hdel("fs:meta", "lists_complete");
        assertRefused("partition ap-1: " + REMEDY, "check");
        redis.hset("fs:meta", "schema", "1");
        assertRefused(REMEDY, "migrate", away.customerId(), "--to", "eu-1");

        assertEquals(List.of("ap-1 1", "ap-1 2"), init());

        assertEquals(List.of(away), client.store(AP).listKnown(away.customerId()));
        assertEquals(0, Outcome.of(file, "check").code());
    }

    @Test
    void step_3_copies_the_policies_of_release_0_3_and_fails_while_one_is_lost() {
        succeed("policy", "set", "kept", "--customers", "de-*", "--regions", "eu-west");
        delete(keys.policyVersions() + "kept");
        delete(keys.policyRevision());
        put(keys.policies() + "gone", "\"id\":\"gone\"");
        delete(keys.initStep());

        assertRefused("the policies [gone] were set and are lost", "init");
        assertEquals(2, new StepRecord(etcd).reached());
        assertRefused(REMEDY, "policy", "list");
        succeed("policy", "remove", "gone");

        assertEquals(List.of("etcd 3", "etcd 4", "etcd 5", "etcd 6", "etcd 7"), init());
        assertEquals(List.of("kept"), new PolicyRegister(etcd).read().names());
    }

    @Test
    void steps_4_and_5_date_the_pauses_of_release_0_2_and_delete_the_stand_ins_of_release_0_6() {
        put(keys.controls() + "pause/item/anna:cart", "\"reason\":\"undated\"");
        put(keys.controls() + "pause/named/backup", "\"reason\":\"named\",\"since\":1000");
        put(keys.controls() + "pause/all", "\"reason\":\"stands in\",\"since\":1000,\"standIn\":true");
        put(keys.controls() + "pause/region/eu-west", "\"reason\":\"stands in\",\"since\":1000,\"standIn\":true");
        delete(keys.initStep());
        Instant before = Instant.now().minusMillis(1);

        assertEquals(List.of("etcd 1", "etcd 2", "etcd 3", "etcd 4", "etcd 5", "etcd 6", "etcd 7"), init());

        var pauses = new ControlKeys(etcd).entries();
        assertEquals(
                List.of("named", "undated"),
                pauses.stream().map(pause -> pause.reason()).toList());
        assertEquals(Optional.of(Instant.ofEpochMilli(1000)), pauses.get(0).since());
        assertTrue(pauses.get(1).since().orElseThrow().isAfter(before));
        assertTrue(new ControlKeys(etcd).read().allPaused());
    }

    @Test
    void the_policies_of_release_0_6_keep_their_meaning_and_those_of_this_release_get_no_exemption() throws Exception {
        RawPolicyTopic topic = new RawPolicyTopic(configuration);
        topic.publish(earlierPolicy("wide", "at-*", "eu-west"));
        topic.publish(earlierPolicy("narrow", "at-1*", "us-east"));
        topic.publish(earlierPolicy("narrowest", "at-12", "eu-west"));
        succeed("policy", "set", "today", "--customers", "at-2", "--regions", "eu-west,us-east");
        delete(keys.initStep());

        assertTrue(init().contains("etcd 6"));

        assertEquals(
                List.of(
                        "exempt from wide: customers at-1*, by policy narrow: only in us-east",
                        "exempt from narrow: customers at-12, by policy narrowest: only in eu-west"),
                Outcome.of(file, "policy", "list")
                        .out()
                        .lines()
                        .filter(line -> line.startsWith("exempt"))
                        .toList());
        List.of("today", "wide", "narrow", "narrowest").forEach(name -> succeed("policy", "remove", name));
    }

    private static PlacementPolicy earlierPolicy(String name, String customers, String region) {
        return PlacementPolicy.newBuilder()
                .setId(name)
                .setCustomerPattern(customers)
                .setAllowedRegions(List.of(region))
                .build();
    }

    /** The executor stands for processes that have stayed up, while the region's sidecar waits for the steps. */
    @Test
    void a_lost_etcd_is_repaired_first_and_then_gets_its_steps_although_a_region_is_silent() {
        emptyEtcd();
        put(keys.members() + "up", "\"id\":\"up\",\"address\":\"\",\"since\":1,\"protocolLevel\":3");

        succeed("reconcile", "--repair", "--yes");
        succeed("map", "restore");
        assertRefused(REMEDY, "pause");

        assertEquals(List.of("etcd 1", "etcd 2", "etcd 3", "etcd 4", "etcd 5", "etcd 6", "etcd 7"), init());
        succeed("pause");
    }

    @Test
    void an_etcd_without_its_steps_gets_them_while_a_store_is_down_if_the_others_have_theirs() {
        delete(keys.initStep());
        delete(keys.forgetting());
        servers.us.stop();
        try {
            assertRefused("partition us-1", "init");

            succeed("pause");
        } finally {
            servers.us.restart();
        }
    }

    @Test
    void step_1_does_not_wait_for_a_partition_that_was_given_up() {
        servers.us.stop();
        try {
            succeed("reconcile", "--repair", "--yes", "--lost", "us-1");
            delete(keys.initStep());
            delete(keys.forgetting());
            redis.hset("fs:meta", "schema", "1");

            assertRefused("partition ap-1: step 1", "init");

            succeed("pause");
        } finally {
            servers.us.restart();
        }
    }

    @Test
    void a_partition_that_is_added_later_has_all_steps() {
        sql(servers.us, "DROP SCHEMA foreshard CASCADE");

        assertEquals(List.of(), init());

        assertFalse(client.store(US).stamps().prove().lacksStep());
    }

    @Test
    void long_and_binary_keys_go_to_their_customers_with_their_expiry_from_both_kinds_of_store() {
        returnToFormerKeys();
        var expiry = new Mutation.Expiry.At(System.currentTimeMillis() + 3_600_000);
        List<String> names = IntStream.range(0, 24)
                .mapToObj(n ->
                        "c" + n + ":" + List.of("\u00ff", "q".repeat(600), "").get(n % 3))
                .toList();
        for (String name : names) {
            var value = new ItemValue.StringValue(Bytes.utf8(name));
            client.write(former(name), new Mutation.Put(value, expiry, Mutation.Condition.ALWAYS, false));
        }
        assertEquals(
                Set.of(AP, EU, US),
                names.stream()
                        .map(name -> client.home(former(name)).partition())
                        .collect(Collectors.toSet()));
        client.put(former("gone:\u00ff"), "deleted");
        client.write(former("gone:\u00ff"), new Mutation.Delete(false));
        // A run that was killed has written this key, and not yet deleted it.
        client.put(present(names.get(0)), "half done");
        ItemId frozen = former(names.get(1));
        Fence fence = new Fence(client.map().currentEpoch() + 1, 1);
        assertTrue(
                storeOf(frozen).execute(frozen, new StoreCommand.Freeze(fence)).done());

        assertTrue(succeed("init").contains("belong to their customers; 24 converted"));

        for (String name : names) {
            assertEquals(name.substring(0, name.indexOf(':')), present(name).customerId());
            assertEquals(Optional.of(name), client.get(present(name)));
            ItemSnapshot stored =
                    storeOf(present(name)).inspect(present(name)).snapshot().orElseThrow();
            assertEquals(OptionalLong.of(expiry.epochMillis()), stored.expiresAtMillis());
            assertEquals(Optional.empty(), client.get(former(name)));
        }
        assertEquals(Optional.empty(), client.get(present("gone:\u00ff")));
        assertEquals(KeyLayout.CURRENT, new KeyRuleRegister(etcd).read().layout());
        assertFalse(succeed("init").contains("keys:"));
    }

    @Test
    void keys_are_converted_only_without_release_0_6_and_again_after_its_return() {
        returnToFormerKeys();
        String name = "anna:\u00ff";
        client.put(former(name), "first");
        PartitionId forbidden = client.home(present(name)).partition();
        PartitionId pin = client.otherThan(forbidden);
        succeed("policy", "set", "anna", "--customers", "anna", "--pin", pin.name());
        put(keys.sidecars() + "1", "\"id\":\"ap-south-17\",\"protocolLevel\":3");

        assertTrue(succeed("init").contains("release 0.6 is running; upgrade sidecar ap-south-17"));

        assertEquals(KeyLayout.FORMER, new KeyRuleRegister(etcd).read().layout());
        assertEquals(Optional.of("first"), client.get(former(name)));
        delete(keys.sidecars() + "1");
        assertTrue(succeed("check").contains("WARNING keys: long and binary keys do not belong"));
        assertRefused("run foreshard init once no process", "policy", "violations", "--stores-only");
        assertRefused("run foreshard init once no process", "erase", "bert", "--yes", "--timeout", "1");

        succeed("init");
        assertEquals(Optional.of("first"), client.get(present(name)));
        assertEquals(pin, client.home(present(name)).partition());
        succeed("policy", "remove", "anna");

        put(keys.keyRules(), "\"rules\":[]"); // as a sidecar of release 0.6 does when it starts
        assertEquals(KeyLayout.CHANGING, new KeyRuleRegister(etcd).read().layout());
        client.put(former(name), "second");
        succeed("init");
        assertEquals(Optional.of("second"), client.get(present(name)));
    }

    @Test
    void a_long_key_whose_customer_was_not_kept_stays_under_its_former_item() {
        returnToFormerKeys();
        String customer = "c".repeat(120);
        ItemId opaque = former(customer + ":" + "q".repeat(600));
        client.put(opaque, "kept");
        List<ItemId> many = IntStream.range(0, 2500)
                .mapToObj(n -> former("t".repeat(600) + n))
                .toList();
        many.parallelStream().forEach(item -> client.put(item, "v"));

        succeed("init");

        var left = new KeyRuleRegister(etcd).read().unconverted().orElseThrow();
        assertTrue(many.stream().allMatch(left::mayContain));
        assertTrue(left.mayContain(opaque) && !left.mayContain(former(customer + ":" + "r".repeat(600))));
        assertEquals(Optional.of("kept"), client.get(opaque));
        assertTrue(KeyStep.doubtAbout(customer, etcd).isPresent());
        assertEquals(Optional.empty(), KeyStep.doubtAbout("anna", etcd));
    }

    private void returnToFormerKeys() {
        delete(keys.keyLayout());
    }

    private static ItemId former(String key) {
        return new FormerItems(KeyRules.NONE).of(0, key.getBytes(ISO_8859_1));
    }

    private static ItemId present(String key) {
        return KeyRules.NONE.map(0, key.getBytes(ISO_8859_1)).item();
    }

    private AsyncPartitionStore storeOf(ItemId item) {
        return client.store(client.home(item).partition());
    }

    private DefaultRule returnToRelease05() {
        delete(keys.initStep());
        delete(keys.forgetting());
        long epoch = client.map().rule().orElseThrow().epoch();
        long base = epoch - (etcd.revision() + 1);
        put(keys.rule(), "\"base\":" + base + ",\"partitions\":[\"ap-1\",\"eu-1\",\"us-1\"]");
        sql(servers.eu, "UPDATE foreshard.schema_version SET version = 3");
        sql(servers.us, "UPDATE foreshard.schema_version SET version = 3");
        redis.hset("fs:meta", "schema", "1");
        return client.map().rule().orElseThrow();
    }

    private ItemId itemAt(PartitionId partition) {
        return IntStream.range(0, 100)
                .mapToObj(number -> new ItemId("customer-" + number, "cart"))
                .filter(item -> client.home(item).partition().equals(partition))
                .findFirst()
                .orElseThrow();
    }

    private Fence fenceOf(ItemId item) {
        return client.store(EU).inspect(item).own().fence();
    }

    private void beginMove(ItemId item) {
        Instant now = Instant.now();
        Home home = client.home(item);
        var move = new MigrationRecord(
                "move",
                item,
                home,
                US,
                MigrationState.REGISTERED,
                1,
                "gone",
                0,
                Verdict.CONFIDENT,
                now,
                now.plusSeconds(600),
                Optional.empty(),
                now,
                "requested",
                Optional.empty(),
                Optional.empty(),
                new Origin("RUN", "a run of 3"));
        try (SessionLease lease = new SessionLease(etcd, Duration.ofSeconds(10), Duration.ofSeconds(1)).start()) {
            var _ = etcd.await(new MigrationRecordStore(etcd).create(move, new LockClaims(etcd, lease, "gone")));
        }
    }

    /** Returns who has taken which step, such as {@code etcd 3}. */
    private List<String> init() {
        return succeed("init")
                .lines()
                .filter(line -> line.contains(": step "))
                .map(line -> line.replaceAll("CHANGED (?:partition )?(\\S+): step (\\d+),.*", "$1 $2"))
                .toList();
    }

    private String succeed(String... words) {
        Outcome outcome = Outcome.of(file, words);
        assertEquals(0, outcome.code(), outcome::toString);
        return outcome.out();
    }

    private void assertRefused(String reason, String... words) {
        Outcome refused = Outcome.of(file, words);
        assertTrue(refused.code() != 0 && (refused.out() + refused.err()).contains(reason), refused::toString);
    }

    private void assertStep1IsRefused(String reason) {
        Outcome refused = Outcome.of(file, "init");
        assertEquals(1, refused.code(), refused::toString);
        assertTrue(refused.out().contains(reason), refused::toString);
        assertEquals(0, new StepRecord(etcd).reached());
        assertEquals(Optional.empty(), etcd.find(keys.forgetting()));
        assertEquals("1", redis.hget("fs:meta", "schema"));
        assertEquals(1, versionOfRule());
    }

    private int versionOfRule() {
        return Json.read(
                etcd.find(keys.rule()).orElseThrow(), 2, node -> node.path("v").asInt());
    }

    private static void awaitLog(ChildProcess process, String text) {
        Await.atMost(Duration.ofSeconds(90))
                .until(text, () -> Files.readString(process.log()).contains(text));
    }

    private static void sql(PostgresServer server, String statement) {
        server.execute("\\connect " + server.database() + "\n" + statement);
    }

    private void emptyEtcd() {
        etcd.list(keys.prefix() + "/").forEach(entry -> delete(EtcdKeys.text(entry.getKey())));
    }

    private void put(String key, String fields) {
        etcd.change("set " + key, List.of(), Ops.put(key, EtcdKeys.bytes("{\"v\":1," + fields + "}")));
    }

    private void delete(String key) {
        etcd.change("delete " + key, List.of(), Ops.delete(key));
    }
}
