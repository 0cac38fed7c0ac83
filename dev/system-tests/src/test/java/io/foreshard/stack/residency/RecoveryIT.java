package io.foreshard.stack.residency;

import static io.foreshard.stack.residency.ShopCustomers.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.foreshard.controlplane.recovery.MapRepairs;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.operations.Servers;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;

/**
 * Stores and etcd go back, are replaced or are lost under running services, and the runbook's commands bring the deployment back. The tests share it: each has
 * customers of its own, and must leave it without a fault.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RecoveryIT {

    private static final String EU = "eu-pg";
    private static final String US = "us-1";
    private static final String REDIS = "us-redis";

    private ShopDeployment deployment;
    private ShopCustomers customers;

    @BeforeAll
    void start() throws Exception {
        deployment = new ShopDeployment(EU, US, REDIS);
        List.of(EU, US)
                .forEach(partition ->
                        deployment.sql(partition, "ALTER TABLE public.accounts ADD number bigserial UNIQUE"));
        deployment.run("tables", "sequences", "shop");
        deployment.restart("eu");
        customers = new ShopCustomers(deployment, "eu", EU);
        awaitStamps();
    }

    @AfterAll
    void stop() throws Exception {
        deployment.close();
    }

    @AfterEach
    void nothingIsLeftToRepair() {
        assertContains(deployment.run("reconcile"), "Each has one home.");
        deployment.run("check");
    }

    @Test
    @Order(0)
    void aReadOnlyServerThatHasRestartedIsNamedAsTheCause() throws Exception {
        customers.create("reader", "kept");
        deployment.sql(EU, "ALTER SYSTEM SET default_transaction_read_only = on");
        try {
            deployment.server(EU).stop();
            deployment.server(EU).restart();
            deployment.await(
                    "the cause",
                    () -> customers
                            .refusalOf(sidecar -> sidecar.set("reader:other", "refused"))
                            .matches("TRYAGAIN .* partition eu-pg (has restarted and )?is read-only.*"));
        } finally {
            deployment.sql(EU, "ALTER SYSTEM RESET default_transaction_read_only");
            deployment.sql(EU, "SELECT pg_reload_conf()");
        }
        customers.expect("reader", "kept");
    }

    @Test
    @Order(1)
    void aCrashNeedsNoOperatorAndNoEtcd() throws Exception {
        customers.write("crash", "kept");
        customers.move("crash", REDIS);
        customers.create("neighbour", "kept");
        deployment.etcd().stop();
        assertContains(deployment.run("tables", "verify", "neighbour"), "WARNING partition eu-pg is not verified");
        assertContains(deployment.run("tables", "check", "shop"), "us-1: installed");
        for (String partition : List.of(EU, REDIS)) {
            deployment.server(partition).kill();
            deployment.server(partition).restart();
        }

        customers.expect("crash", "kept");
        customers.expect("neighbour", "kept");
        deployment.etcd().restart();
        awaitStamps();
    }

    @Test
    @Order(2)
    void aRestoredPartitionGetsNoSecondHomeAndServesNothingErased() throws Exception {
        for (String customer : List.of("stays", "leaves", "arrives", "erased")) {
            customers.create(customer, "night");
        }
        customers.move("arrives", US);
        Backups.take(deployment.server(EU), deployment.path("night"));
        customers.write("arrives", "morning");
        customers.create("new", "day");
        customers.move("new", US);
        customers.move("leaves", US);
        customers.move("arrives", EU);
        deployment.run("erase", "erased", "--yes", "--timeout", "1");

        Backups.restore(deployment.server(EU), deployment.path("night"));

        // The data source has last served this customer in the restored partition.
        customers.write("leaves", "after");
        assertEquals(List.of("after"), deployment.sql(US, "SELECT note FROM public.accounts WHERE id = 'leaves'"));
        customers.expect("stays", "night");
        customers.expect("new", "day");
        customers.expectRefusal("arrives");
        customers.expectRefusal("erased");
        String partial = deployment.path("partial").toString();
        assertContains(failing("export", partial, "--customer", "arrives"), "2 failed");
        assertContains(
                failing("import", partial, "--sidecar", "redis://127.0.0.1:" + deployment.port(customers.region())),
                "the export is incomplete");
        assertContains(failing("import", partial + "-missing"), "is no folder that this user may open");
        assertContains(failing("status", "--timeout", "1"), "moves among them; run foreshard reconcile");
        assertContains(
                failing("reconcile"),
                "may lack writes since",
                "NO_HOME         arrives:shop",
                "ERASED          erased:shop");

        assertContains(repair(), "STALE_COPY      leaves:shop", "continues above");

        customers.expect("arrives", "morning");
        customers.expect("leaves", "after");
        assertEquals(
                List.of("leaves", "stays"),
                deployment.sql(
                        EU, "SELECT id FROM public.accounts WHERE note = 'night' AND id <> 'arrives' ORDER BY 1"));
        assertEquals("null", customers.get("erased:cart"));
        customers.write("erased", "anew");
        customers.move("erased", US); // it would collide with the number that "new" has drawn
        repair("--discard-stale");
        customers.move("leaves", EU);
        customers.expect("leaves", "after");
    }

    @Test
    @Order(3)
    void afterARecoveryToAPointInTimeTheOldCopyBecomesTheHomeAgain() throws Exception {
        customers.write("point", "before");
        customers.move("point", US);
        PostgresServer primary = deployment.postgresOf(EU);
        PostgresOptions untilThen = PostgresOptions.durable()
                .with("recovery_target_name", "then")
                .with("recovery_target_action", "promote");
        try (PostgresServer recovering = PostgresServer.startStandby(deployment.path("point"), untilThen, primary)) {
            customers.create("early", "replayed");
            deployment.sql(EU, "SELECT pg_create_restore_point('then')");
            customers.write("point", "moved");
            customers.move("point", EU);
            customers.write("point", "lost");
            deployment.await(
                    "the recovery", () -> Files.readString(recovering.log()).contains("archive recovery complete"));
        }

        Backups.restore(primary, deployment.path("point"));

        customers.expect("early", "replayed");
        customers.expectRefusal("point");
        assertContains(repair(), "NO_HOME         point:cart", "us-1 has it as of");
        customers.expect("point", "moved");
    }

    @Test
    @Order(4)
    void aRestoredRedisIsFencedAndRepairedAlike() throws Exception {
        for (String customer : List.of("out", "in", "gone")) {
            customers.create(customer, "night");
        }
        customers.move("out", REDIS);
        customers.move("gone", REDIS);
        Backups.take(deployment.server(REDIS), deployment.path("redis-night"));
        customers.move("out", EU);
        customers.move("in", REDIS);
        customers.write("out", "day");
        deployment.run("erase", "gone", "--yes", "--timeout", "1");

        Backups.restore(deployment.server(REDIS), deployment.path("redis-night"));

        assertContains(failing("check"), "FAILED  partition us-redis");
        assertContains(customers.get("in:cart"), ShopCustomers.IN_DOUBT);
        List<ItemId> keys = List.of(ItemId.parse("gone:cart"), ItemId.parse("out:cart"));
        assertEquals(
                List.of(List.of(), List.of(EU)),
                List.copyOf(deployment.owners(keys).values()));
        repair("--discard-stale");
        customers.expect("in", "night");
        customers.expect("out", "day");
        assertEquals("null", customers.get("gone:cart"));
    }

    @Test
    @Order(5)
    void swappedAddressesAndAStagingCopyAreRefused() throws Exception {
        customers.create("real", "production");
        deployment.set("tables.shop.lookUps", List.of("public.accounts.id"));
        deployment.run("tables", "install", "shop");
        dump(US, "staging");
        deployment.set("partitions.us-1.database", "staging");
        try {
            assertContains(failing("check"), "FAILED  partition us-1: has a copy of its store");
            assertContains(failing("erase", "real", "--yes"), "nothing was changed");
            assertCommandsRefuseTheCopy();
            deployment.restart("eu");
            var _ = failing("migrate", "real:cart", "--to", US, "--wait", "--timeout", "20");
            assertContains(customers.get("point:cart"), "partition us-1 has a copy of its store");
            customers.expect("real", "production");
            assertContains(
                    customers.refusalOf(sidecar -> sidecar.sendCommand(
                            () -> "FORESHARD.FIND".getBytes(UTF_8), "public.accounts.id:shop", "nobody")),
                    "UNAVAILABLE the value could not be looked up");
            assertContains(
                    Files.readString(deployment.process("eu").log())
                            .lines()
                            .filter(line -> line.contains("could not be looked up"))
                            .findFirst()
                            .orElse(""),
                    "has a copy of its store");

            deployment.set("partitions.us-1.database", "eu_pg");
            deployment.set("partitions.us-1.port", deployment.server(EU).port());
            deployment.set("partitions.eu-pg.database", "us_1");
            deployment.set("partitions.eu-pg.port", deployment.server(US).port());
            assertContains(failing("check"), "addresses are swapped");
        } finally {
            deployment.configure();
            deployment.run("tables", "install", "shop");
            deployment.restart("eu");
        }
    }

    private void assertCommandsRefuseTheCopy() {
        String cause = "has a copy of its store at this address";
        ShopDeployment.Outcome audit = deployment.attempt("policy", "violations");
        assertEquals(3, audit.code(), audit.text());
        assertContains(audit.text(), "UNKNOWN not looked through: partition us-1", cause);
        for (String command : List.of(
                "drain us-1 --evacuate --timeout 0",
                "tables verify real",
                "tables check shop",
                "tables sequences shop",
                "tables remove shop --dry-run",
                "tables set-up shop --partition eu-pg",
                "adopt shop --partition eu-pg",
                "migrate real --to us-1",
                "migrate real:cart --to us-1 --dry-run",
                "export " + deployment.path("of-copy"))) {
            assertContains(failing(command.split(" ")), cause, "reconcile --repair --accept us-1");
        }
        assertContains(deployment.attempt("explain", "real", "--timeout", "1").text(), cause);
        assertContains(deployment.run("tables", "install", "shop"), "WARNING partition us-1 " + cause);
        deployment.run("migrate", "real:cart", "--to", REDIS, "--dry-run"); // it does not need us-1
    }

    /** The customer would be in neither backup if it could move between the two. */
    @Test
    @Order(6)
    void backupsDuringAPauseHaveNoGapAndGiveOneCustomerBack() throws Exception {
        customers.write("commuter", "saved");
        customers.move("commuter", US);
        deployment.run("pause", "--reason", "backup");
        dump(EU, "side");
        var _ = failing("migrate", "commuter:shop", "--to", EU, "--wait", "--timeout", "2");
        dump(US, "side");
        deployment.run("resume");
        customers.write("commuter", "spoilt");
        String folder = deployment.path("commuter").toString();

        assertContains(
                deployment.run("export", folder, "--customer", "commuter", "--partition", US, "--database", "side"),
                "1 key and 1 row");

        assertContains(load(folder), "0 keys and 0 rows; 2 skipped");
        customers.expect("commuter", "spoilt");
        assertContains(load(folder, "--overwrite"), "1 key and 1 row");
        customers.expect("commuter", "saved");
        deployment.run("erase", "commuter", "--yes", "--timeout", "1");
        assertContains(load(folder), "has been erased", "0 keys and 0 rows");
    }

    @Test
    @Order(7)
    void anExportLoadsIntoPlainServersAndAnImportObeysPolicies() throws Exception {
        String odd = "tab\t\\.\n-- customer x\r\nä";
        customers.write("odd", odd);
        try (Jedis sidecar = deployment.connect("eu")) {
            sidecar.select(3);
            sidecar.hset("plain", Map.of("a", "1", "b", odd));
            sidecar.pexpireAt("plain", 4_000_000_000_000L);
            Path folder = deployment.path("all");
            deployment.run("export", folder.toString());
            assertLoadsIntoPlainServers(folder, odd);

            sidecar.del("plain");
            ShopDeployment.sql(customers.shop(), "odd", "DELETE FROM public.accounts WHERE id = 'odd'");
            deployment.run("policy", "set", "america", "--customers", "odd", "--regions", "us");
            assertContains(load(folder.toString()), "Imported 1 key and 1 row");

            assertEquals(Map.of("a", "1", "b", odd), sidecar.hgetAll("plain"));
            assertEquals(List.of(odd), deployment.sql(US, "SELECT note FROM public.accounts WHERE id = 'odd'"));
            assertEquals(List.of(), deployment.sql(EU, "SELECT note FROM public.accounts WHERE id = 'odd'"));
            Files.writeString(folder.resolve("shop.sql"), "");
            assertContains(failing("import", folder.toString()), "differs from its checksum");
        }
    }

    private void assertLoadsIntoPlainServers(Path folder, String odd) {
        try (RedisServer plain = RedisServer.start(
                        deployment.path("plain-redis"), RedisOptions.store().with("databases", "16"));
                Jedis redis = new Jedis("127.0.0.1", plain.port())) {
            assertContains(
                    Backups.shell("redis-cli -p %d --pipe < %s/keys.resp".formatted(plain.port(), folder)),
                    "errors: 0");
            assertEquals(List.of(odd, "kept", "moved"), redis.mget("odd:cart", "crash:cart", "point:cart"));
            redis.select(3);
            assertEquals(odd, redis.hget("plain", "b"));
            assertEquals(4_000_000_000_000L, redis.pexpireTime("plain"));
        }
        deployment.postgresOf(US).execute("CREATE DATABASE plain;");
        deployment.sql(
                "plain", "CREATE TABLE accounts (id text PRIMARY KEY, balance bigint, note text, number bigint)");
        var _ = Backups.shell(Backups.tool("psql", deployment.postgresOf(US), "plain") + " -v ON_ERROR_STOP=1 -1 -f "
                + folder + "/shop.sql");
        assertEquals(
                List.of("after", odd),
                deployment.sql("plain", "SELECT note FROM accounts WHERE id IN ('leaves', 'odd') ORDER BY id"));
    }

    @Test
    @Order(8)
    void aRestoredEtcdIsNoticedAndGetsItsMapBack() throws Exception {
        customers.create("later", "kept");
        Backups.take(deployment.etcd(), deployment.path("etcd-night"));
        awaitStamps();
        customers.move("later", US);
        deployment.run("tables", "sign-up", "rowless:shop", "--region", "us", "--wait");
        awaitStamps();

        Backups.restore(deployment.etcd(), deployment.path("etcd-night"));

        assertContains(failing("check"), "is newer than etcd");
        // The customer and the rows of both have entries, while the cart goes by its customer's.
        assertContains(deployment.run("map", "restore"), "us-1: 3 entries were missing or outdated");
        assertContains(repair(), "FORGOTTEN_COPY  later:shop");
        assertEquals(List.of(), deployment.sql(EU, "SELECT id FROM public.accounts WHERE id = 'later'"));
        assertContains(deployment.run("map", "get", "rowless:shop"), US);
        customers.move("later", EU);
        customers.expect("later", "kept");
    }

    @Test
    @Order(9)
    void aLostEtcdIsRebuiltFromTheStores() throws Exception {
        deployment.loseEtcd();

        assertContains(repair(), "etcd is older than the stores", "MAP_BEHIND");

        deployment.run("init");
        customers.expect("crash", "kept");
        customers.expect("point", "moved");
        customers.move("point", EU);
    }

    @Test
    @Order(10)
    void aDeadPartitionIsGivenUpAndStaysOutIfItReturns() throws Exception {
        assertContains(failing("reconcile", "--lost", EU), "answers, so it is not lost");
        deployment.server(EU).pause(); // Logins then wait, as they do in the queue of a pooler.
        try {
            assertContains(failing("reconcile", "--lost", EU), "If it is lost all the same");
        } finally {
            deployment.server(EU).resume();
        }
        deployment.server(EU).stop();
        assertContains(failing("reconcile"), "nothing was compared", "--lost");

        assertContains(repair("--lost", EU), "NO_HOME         point:shop", "LOST            later:shop", "is given up");

        deployment.server(EU).restart();
        assertContains(failing("check"), "was given up as lost");
        deployment.remove(EU);
        deployment.restart("us");
        customers = new ShopCustomers(deployment, "us", EU);
        customers.expect("point", "moved");
        customers.expect("new", "day");
        for (String customer : List.of("later", "a", "b", "c", "d", "e", "f")) {
            customers.write(customer, "fresh");
        }
    }

    /** Waits until every store has a stamp from after the latest change of etcd. */
    private void awaitStamps() throws Exception {
        try (Servers servers = new Servers(deployment.configuration(), new Region(customers.region()))) {
            long now = new MapRepairs(servers.etcd()).freshEpoch();
            deployment.await(
                    "the stamps",
                    () -> new StoreRegister(servers.etcd())
                                    .read().known().stores().values().stream()
                                            .filter(store -> store.confirmed() >= now)
                                            .count()
                            == 3);
        }
    }

    /** Loads a dump of a partition into another database of its server. */
    private void dump(String partition, String database) {
        PostgresServer server = deployment.postgresOf(partition);
        server.execute("CREATE DATABASE " + database + ";");
        var _ = Backups.shell(Backups.tool("pg_dump", server, partition.replace('-', '_')) + " | "
                + Backups.tool("psql", server, database) + " -q -v ON_ERROR_STOP=1");
    }

    private String repair(String... options) {
        return run(List.of("reconcile", "--repair", "--yes"), options);
    }

    private String load(String folder, String... options) {
        return run(List.of("import", folder, "--from", customers.region()), options);
    }

    private String run(List<String> command, String... options) {
        String output = deployment.run(
                Stream.concat(command.stream(), Stream.of(options)).toArray(String[]::new));
        System.out.println(output);
        return output;
    }

    private String failing(String... words) {
        ShopDeployment.Outcome outcome = deployment.attempt(words);
        assertNotEquals(0, outcome.code(), outcome.text());
        System.out.println(outcome.text());
        return outcome.text();
    }
}
