package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Opens partitions, etcd and topics as each release left them, in the middle of migrations. A sidecar reads everything, an executor
 * completes the migrations, and what the release has stored can be written and moved. On the same data, {@link ReleasedBehaviour} compares the
 * answers of the present programs with those of the release.
 */
@Tag("stack")
class ReleasedStoresIT {

    private static final String TWO_REGIONS = """
            regions: [us-east, eu-west]
            roundTrips: {us-east: {eu-west: 76ms}}
            """;

    private static TemporaryFolder folder;
    private static KafkaServer kafka;
    private static PostgresServer postgres;

    @BeforeAll
    static void start() {
        folder = TemporaryFolder.create("released-stores-it");
        kafka = KafkaServer.start(folder.resolve("kafka"));
        postgres = PostgresServer.start(folder.resolve("postgres"));
    }

    @AfterAll
    static void stop() {
        postgres.close();
        kafka.kill(); // An orderly stop would write every topic to disk first.
        kafka.close();
        folder.close();
    }

    @Test
    void postgresPartitionsOfRelease01() throws Exception {
        Fixture fixture = new Fixture("0.1", "postgres");
        String settings =
                """
                regions: [us-east, eu-west, ap-northeast]
                roundTrips: {us-east: {eu-west: 76ms, ap-northeast: 148ms}, eu-west: {ap-northeast: 204ms}}
                """ + fixture.restore(postgres, folder.path(), List.of("us-east-1", "eu-west-1", "ap-northeast-1"));
        try (ReleasedDeployment deployment = deploy(fixture, "/foreshard", settings)) {
            deployment.load(fixture.text("keys.txt"), 2);
            deployment.loadTopics(fixture.topics());
            check(deployment, fixture, "rel", "us-east-1", "eu-west-1");
        }
    }

    @Test
    void redisPartitionsOfRelease01() throws Exception {
        Fixture fixture = new Fixture("0.1", "redis");
        try (RedisServer redis = fixture.restoreRedis(folder.path())) {
            String settings = TWO_REGIONS + """
                    partitions:
                      redis-a: {region: us-east, kind: redis, host: 127.0.0.1, port: %1$d, database: 0}
                      redis-b: {region: eu-west, kind: redis, host: 127.0.0.1, port: %1$d, database: 1}
                    """.formatted(redis.port());
            try (ReleasedDeployment deployment = deploy(fixture, "/rel1", settings)) {
                deployment.load(fixture.text("keys.txt"), 132);
                check(deployment, fixture, "relr", "redis-a", "redis-b");
            }
        }
    }

    @Test
    void tableGroupAndPolicyOfRelease02() throws Exception {
        Fixture fixture = new Fixture("0.2", "postgres");
        List<String> partitions = List.of("us-east-1", "eu-west-1");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), partitions) + """
                tables: {shop: {key: customer_id, tables: [customers(id), orders, {table: order_lines, through: orders}]}}
                controlGroup: {share: 0}
                """;
        StoredShop shop = new StoredShop(fixture, postgres, partitions);
        List<StoredItem.Line> manifest = StoredItem.manifest(fixture.text("manifest.jsonl"));
        assertEquals(4, shop.homes().size());
        assertEquals(5, manifest.size());
        assertTrue(shop.holds("us-east-1", "42"), "the customer's migration is in its cooldown");
        try (ReleasedDeployment deployment = deploy(fixture, "/foreshard", settings)) {
            deployment.load(fixture.text("keys.txt"), 3);
            deployment.loadTopics(fixture.topics());
            deployment.startServices();
            requireAll(deployment, manifest);
            requireHomes(deployment, manifest);
            requireShop(deployment, shop);
            requirePolicy(deployment);

            deployment.run("tables", "install", "shop");
            requireShop(deployment, shop);
            deployment.await("the old copy to be deleted", () -> !shop.holds("us-east-1", "42"));
            move(deployment, shop, Map.of("41", "eu-west-1", "42", "us-east-1"));
            requireShop(deployment, shop);
            deployment.run("policy", "violations");
            requireStampsAndOneHome(deployment);
        }
    }

    /** This deployment uses every part of an executor and a sidecar, so it also shows that they export the released metrics. */
    @Test
    void keyRulesHandoversAndControlsOfRelease03() throws Exception {
        Fixture fixture = new Fixture("0.3", "postgres");
        List<String> partitions = List.of("us-east-1", "eu-west-1");
        String restored = fixture.restore(postgres, folder.path(), partitions);
        StoredShop shop = new StoredShop(fixture, postgres, partitions);
        StoredAnswers answers = new StoredAnswers(fixture, "answers.jsonl");
        List<StoredItem.Line> manifest = StoredItem.manifest(fixture.text("manifest.jsonl"));
        assertEquals(5, shop.homes().size());
        assertEquals(25, answers.size());
        assertEquals(54, manifest.size());
        assertTrue(shop.holds("us-east-1", "42"), "the customer's cooldown is parked");
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                RedisServer cache = RedisServer.start(folder.resolve("cache"), RedisOptions.cache(16 << 20))) {
            String settings = TWO_REGIONS + restored + settingsOfRelease03(redis, cache);
            try (ReleasedDeployment deployment = deploy(fixture, "/foreshard", settings)) {
                deployment.load(fixture.text("keys.txt"), 3);
                deployment.loadTopics(fixture.topics());
                deployment.startServices();
                requireAll(deployment, manifest);
                requireItemsAndHomes(deployment, manifest);
                requireShop(deployment, shop);
                answers.requireAll(deployment, shop);

                deployment.run("tables", "install", "shop");
                for (String held : List.of("held:profile", "waiting:cart")) {
                    deployment.run("hold", "--end", held);
                    deployment.await(
                            held + " to move", () -> deployment.home(held).equals("eu-west-1"));
                }
                awaitNoOldCopy(deployment, shop);
                move(deployment, shop, Map.of("41", "eu-west-1", "42", "us-east-1"));
                requireShop(deployment, shop);
                requireAll(deployment, manifest);
                writeAndMove(deployment, "bert:count", "us-east-1", "eu-west-1");
                requireReleasedMetrics(deployment);
                requireStampsAndOneHome(deployment);
            }
        }
    }

    @Test
    void stampsCacheAndExportOfRelease04() throws Exception {
        Fixture fixture = new Fixture("0.4", "postgres");
        List<String> partitions = List.of("us-east-1", "eu-west-1");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), partitions);
        StoredShop shop = new StoredShop(fixture, postgres, partitions);
        StoredAnswers answers = new StoredAnswers(fixture, "answers.jsonl");
        List<StoredItem.Line> manifest = StoredItem.manifest(fixture.text("manifest.jsonl"));
        assertEquals(6, shop.homes().size());
        assertEquals(27, answers.size());
        assertEquals(44, manifest.size());
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                StoredCache cache = new StoredCache(fixture, folder.path());
                var deployment = deploy(fixture, "/foreshard", settings + Release04.settings(redis, cache))) {
            deployment.load(Release04.keys(fixture, postgres, redis), Release04.RULE_EPOCH);
            deployment.loadTopics(fixture.topics());
            deployment.startServices();
            Release04.requireStampsPoliciesAndErasures(deployment);
            StoredCache.requireFound(deployment, manifest, Release04.STANDING_COPIES);
            requireAll(deployment, manifest);
            requireItemsAndHomes(
                    deployment,
                    manifest.stream().filter(line -> !line.home().isEmpty()).toList());
            requireShop(deployment, shop);
            Release04.requireLookUps(deployment);
            answers.requireAll(deployment, shop);

            deployment.run("tables", "install", "shop");
            Release04.damageAndImport(deployment, fixture, shop, manifest);
            answers.requireAll(deployment, shop);
            Release04.requireHeldMoveAborted(deployment);
            awaitNoOldCopy(deployment, shop);
            move(deployment, shop, Map.of("41", "eu-west-1", "42", "us-east-1"));
            requireShop(deployment, shop);
            requireAll(deployment, manifest);
            requireStampsAndOneHome(deployment);
        }
    }

    /** No executor runs, since it would delete the old copies. */
    @Test
    void rowsThatRelease04HasSetAsideReturnWhenTheirHomeIsLost() throws Exception {
        Fixture fixture = new Fixture("0.4", "postgres", "0.4-lost");
        List<String> surviving = List.of("us-east-1");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), surviving);
        StoredShop shop = new StoredShop(fixture, postgres, surviving);
        StoredAnswers answers = new StoredAnswers(fixture, "set-aside.jsonl");
        assertEquals(2, answers.size());
        assertFalse(shop.holds("us-east-1", "42"), "the customer's rows are set aside");
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                StoredCache cache = new StoredCache(fixture, folder.path());
                var deployment = deploy(fixture, "/foreshard", settings + Release04.settings(redis, cache))) {
            deployment.loadKeys(Release04.keys(fixture, postgres, redis), Release04.RULE_EPOCH);
            deployment.run("reconcile", "--repair", "--yes", "--lost", "eu-west-1");
            answers.requireAll(deployment, shop);
        }
    }

    @Test
    void behaviourOfRelease03() throws Exception {
        Fixture fixture = new Fixture("0.3", "postgres", "0.3-behaviour");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), List.of("us-east-1", "eu-west-1"));
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                RedisServer cache = RedisServer.start(folder.resolve("0.3-cache"), RedisOptions.cache(16 << 20))) {
            compareBehaviour(fixture, settings + settingsOfRelease03(redis, cache), fixture.text("keys.txt"), 3);
        }
    }

    @Test
    void behaviourOfRelease04() throws Exception {
        Fixture fixture = new Fixture("0.4", "postgres", "0.4-behaviour");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), List.of("us-east-1", "eu-west-1"));
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                StoredCache cache = new StoredCache(fixture, folder.path())) {
            String keys = Release04.keys(fixture, postgres, redis);
            compareBehaviour(fixture, settings + Release04.settings(redis, cache), keys, Release04.RULE_EPOCH);
        }
    }

    /** The stored requests are left out, because the executor would answer them at some time among the steps. */
    private static void compareBehaviour(Fixture fixture, String settings, String keys, int ruleEpoch)
            throws Exception {
        ReleasedBehaviour behaviour = new ReleasedBehaviour(fixture, postgres);
        try (var deployment = ReleasedDeployment.start(
                behaviour.build(), folder.resolve(fixture.name()), kafka, "/foreshard", settings)) {
            deployment.load(keys, ruleEpoch);
            deployment.loadTopics(fixture.topics(), Topic.MIGRATION_REQUESTS);
            behaviour.compareOrRecord(deployment);
        }
    }

    /** Returns the lines of foreshard.yaml that follow the PostgreSQL partitions. */
    private static String settingsOfRelease03(RedisServer redis, RedisServer cache) {
        return """
                  eu-west-2: {region: eu-west, kind: redis, host: 127.0.0.1, port: %d, database: 0}
                caches: {us-east: {host: 127.0.0.1, port: %d}}
                tables:
                  shop:
                    key: customer_id
                    tables: [customers(id), orders, {table: order_lines, through: orders}, {table: remarks, through: order_lines}]
                    shared: [products]
                    stay: [audit_log]
                sidecar: {keyRules: ["sess:{customer}", "user:{customer}:* bounded", "*{{customer}}*"]}
                controlGroup: {share: 0}
                """.formatted(redis.port(), cache.port());
    }

    private static void awaitNoOldCopy(ReleasedDeployment deployment, StoredShop shop) throws Exception {
        String oldCopies = "SELECT count(*) FROM foreshard_tables.away";
        deployment.await(
                "the parked cooldowns to end",
                () -> StoredAnswers.query(shop, "us-east-1", oldCopies).equals("0"));
    }

    /** Some counters appear with their first event, so this causes a refused command and a dead letter. The old requests in Kafka are refused. */
    private static void requireReleasedMetrics(ReleasedDeployment deployment) throws Exception {
        try (Jedis sidecar = deployment.connect()) {
            assertThrows(JedisDataException.class, () -> sidecar.lpush("anna:list", "refused"));
        }
        deployment.write(Topic.MIGRATION_REQUESTS, new byte[] {1, 2, 3});
        Set<String> missing = new TreeSet<>();
        for (String release : List.of("0.1", "0.2", "0.3", "0.4")) {
            missing.addAll(Files.readAllLines(Path.of("src/test/resources/released", release, "metrics.txt")));
        }
        assertFalse(missing.isEmpty());
        deployment.await(() -> "the released metrics " + missing, () -> {
            missing.removeAll(deployment.metrics());
            return missing.isEmpty();
        });
    }

    /** Key rules make the same item of each key as in the release, and the sidecar finds it at the same home. */
    private static void requireItemsAndHomes(ReleasedDeployment deployment, List<StoredItem.Line> manifest) {
        try (Jedis sidecar = deployment.connect()) {
            for (StoredItem.Line line : manifest) {
                sidecar.select(line.database());
                assertEquals(line.itemName(), ReleasedDeployment.field(sidecar, "FORESHARD.KEY", line.key(), "item"));
                assertEquals(
                        line.home(),
                        ReleasedDeployment.field(sidecar, "FORESHARD.HOME", line.key(), "partition"),
                        line.itemName());
            }
        }
    }

    private static ReleasedDeployment deploy(Fixture fixture, String prefix, String settings) throws IOException {
        return ReleasedDeployment.start(Build.present(), folder.resolve(fixture.name()), kafka, prefix, settings);
    }

    /** A sidecar may name an outdated home for a moment, so this waits for the right one. */
    private static void requireShop(ReleasedDeployment deployment, StoredShop shop) throws Exception {
        for (Map.Entry<String, String> home : shop.homes().entrySet()) {
            String key = home.getKey() + ":shop";
            deployment.await(
                    key + " at its home", () -> deployment.homeAtSidecar(key).equals(home.getValue()));
        }
        shop.requireWholeAndFenced();
    }

    /** Without the policy, the default rule would create this customer in us-east. */
    private static void requirePolicy(ReleasedDeployment deployment) {
        assertEquals(List.of("germany: customers de-*: only in eu-west"), deployment.run("policy", "list"));
        String key = "de-12:profile";
        assertEquals("us-east-1", deployment.home(key));
        try (Jedis sidecar = deployment.connect()) {
            sidecar.set(key, "new");
        }
        assertEquals("eu-west-1", deployment.home(key));
    }

    /** @param targets the new partition of each customer */
    private static void move(ReleasedDeployment deployment, StoredShop shop, Map<String, String> targets)
            throws Exception {
        awaitNoMigration(deployment);
        targets.forEach((customer, target) -> deployment.run("migrate", customer + ":shop", "--to", target));
        targets.forEach(shop::expectAt);
        for (Map.Entry<String, String> target : targets.entrySet()) {
            String key = target.getKey() + ":shop";
            deployment.await(key + " to move", () -> deployment.home(key).equals(target.getValue()));
        }
        awaitNoMigration(deployment);
    }

    private static void awaitNoMigration(ReleasedDeployment deployment) throws Exception {
        deployment.await(
                "all migrations to complete",
                () -> deployment.run("migrations").stream().noneMatch(line -> line.contains(":shop")));
    }

    /** @param prefix of all customers in the manifest */
    private static void check(
            ReleasedDeployment deployment, Fixture fixture, String prefix, String homeOfHeld, String targetOfHeld)
            throws Exception {
        List<StoredItem.Line> manifest = StoredItem.manifest(fixture.text("manifest.jsonl"));
        assertEquals(314, manifest.size());
        deployment.startServices();
        requireAll(deployment, manifest);
        requireHomes(deployment, manifest);

        String held = prefix + "-04:profile";
        deployment.await("all migrations but the held one to complete", () -> {
            List<String> underWay = deployment.run("migrations");
            return underWay.size() == 1 && underWay.get(0).startsWith(held + "\t");
        });
        assertEquals(homeOfHeld, deployment.home(held));
        deployment.run("hold", "--end", held);
        deployment.await("the held one to move", () -> deployment.home(held).equals(targetOfHeld));
        requireAll(deployment, manifest);

        String counter = prefix + "-03:visits";
        writeAndMove(deployment, counter, targetOfHeld, homeOfHeld);
        confine(deployment, prefix, "eu-west");
        assertEquals(targetOfHeld, deployment.home(counter));
        requireAll(
                deployment,
                manifest.stream()
                        .filter(line -> !line.item().key().equals(counter))
                        .toList());
        requireStampsAndOneHome(deployment);
    }

    private static void requireStampsAndOneHome(ReleasedDeployment deployment) throws Exception {
        try (DirectStores stores = DirectStores.open(deployment.configuration())) {
            deployment.await(
                    "the stamps",
                    () -> new StoreRegister(stores.etcd())
                            .read()
                            .known()
                            .stores()
                            .keySet()
                            .equals(stores.byPartition().keySet()));
        }
        List<String> report = deployment.run("reconcile");
        assertTrue(report.toString().contains("Each has one home."), report::toString);
    }

    /** A policy that comes later moves what the release has stored elsewhere. */
    private static void confine(ReleasedDeployment deployment, String prefix, String region) throws Exception {
        deployment.run("resume", "--item", prefix + "-08:log"); // an operator had paused it in one of the two
        deployment.run("pause"); // or the executor may have moved everything before the first look
        deployment.run("policy", "set", "all", "--customers", prefix + "*", "--regions", region);
        assertFalse(deployment.succeeds("policy", "violations"));
        deployment.run("resume");
        deployment.await("all items to move", () -> deployment.succeeds("policy", "violations"));
    }

    private static void requireAll(ReleasedDeployment deployment, List<StoredItem.Line> manifest) {
        try (Jedis sidecar = deployment.connect()) {
            for (StoredItem.Line line : manifest) {
                assertEquals(line.item(), StoredItem.read(sidecar, line));
            }
        }
    }

    /** Of every item that has moved, and of one item that has not for each customer. */
    private static void requireHomes(ReleasedDeployment deployment, List<StoredItem.Line> manifest) {
        Set<String> customers = new HashSet<>();
        for (StoredItem.Line line : manifest) {
            String key = line.item().key();
            if (line.moved() || customers.add(key.substring(0, key.indexOf(':')))) {
                assertEquals(line.home(), deployment.home(key), key);
            }
        }
    }

    private static void writeAndMove(ReleasedDeployment deployment, String counter, String one, String other)
            throws Exception {
        try (Jedis sidecar = deployment.connect()) {
            long before = Long.parseLong(sidecar.get(counter));
            assertEquals(before + 1, sidecar.incr(counter));
            String target = deployment.home(counter).equals(one) ? other : one;
            deployment.run("migrate", counter, "--to", target);
            deployment.await("a new migration", () -> deployment.home(counter).equals(target));
            assertEquals(before + 2, sidecar.incr(counter));
        }
    }
}
