package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.Fence;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The numbered steps of {@code foreshard init}. Each test writes what the release that it names has stored. */
class InitStepsIT extends InitFixture {

    private static final String REMEDY = "lacks a step of this release; run foreshard init";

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
        assertEquals("3", redis.hget("fs:meta", "schema"), "no earlier release runs, so the last step is taken too");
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
}
