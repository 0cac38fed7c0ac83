package io.foreshard.stack.released;

import static io.foreshard.stack.released.DeploymentChecks.awaitNoOldCopy;
import static io.foreshard.stack.released.DeploymentChecks.check;
import static io.foreshard.stack.released.DeploymentChecks.endNamedPauses;
import static io.foreshard.stack.released.DeploymentChecks.move;
import static io.foreshard.stack.released.DeploymentChecks.requireAll;
import static io.foreshard.stack.released.DeploymentChecks.requireHomes;
import static io.foreshard.stack.released.DeploymentChecks.requireItemsAndHomes;
import static io.foreshard.stack.released.DeploymentChecks.requirePolicy;
import static io.foreshard.stack.released.DeploymentChecks.requireShop;
import static io.foreshard.stack.released.DeploymentChecks.requireStampsAndOneHome;
import static io.foreshard.stack.released.DeploymentChecks.writeAndMove;
import static io.foreshard.stack.released.StampedRelease.V0_4;
import static io.foreshard.stack.released.StampedRelease.V0_5;
import static io.foreshard.stack.released.StampedRelease.V0_6;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Opens partitions, etcd and topics as each release left them, in the middle of migrations. After {@code foreshard init}, a sidecar reads everything,
 * an executor completes the migrations, and what the release has stored can be written and moved. The oldest and the latest release are
 * opened in every build, and the others before a release.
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
            deployment.loadKeys(fixture.text("keys.txt"), 2);
            deployment.loadTopics(fixture.topics());
            deployment.run("init");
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
                deployment.loadKeys(fixture.text("keys.txt"), 132);
                deployment.run("init");
                check(deployment, fixture, "relr", "redis-a", "redis-b");
            }
        }
    }

    @Test
    @Tag("release")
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
            deployment.loadKeys(fixture.text("keys.txt"), 3);
            deployment.loadTopics(fixture.topics());
            deployment.run("init");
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

    @Test
    @Tag("release")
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
                deployment.loadKeys(fixture.text("keys.txt"), 3);
                deployment.loadTopics(fixture.topics());
                deployment.run("init");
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
                requireStampsAndOneHome(deployment);
            }
        }
    }

    @Test
    @Tag("release")
    void stampsCacheAndExportOfRelease04() throws Throwable {
        restore(V0_4, restored -> {
            restored.deployment().startServices();
            restored.requireAsStored();
            restored.installAndImport();
            restored.move(Map.of("41", "eu-west-1", "42", "us-east-1"));
            requireStampsAndOneHome(restored.deployment());
        });
    }

    @Test
    @Tag("release")
    void batchesNamedPausesAndShadowsOfRelease05() throws Throwable {
        restore(V0_5, restored -> {
            assertEquals(4, shadowsOnProbation(restored.deployment()));
            restored.deployment().startServices();
            restored.requireAsStored();
            restored.installAndImport();
            resumeAndMove(restored);
        });
    }

    @Test
    void forgottenKeysRetirementsAndPinsOfRelease06() throws Throwable {
        restore(V0_6, restored -> {
            StoredForgetting forgetting = new StoredForgetting(restored.deployment(), restored.fixture());
            forgetting.requireAsStored();
            assertEquals(4, shadowsOnProbation(restored.deployment()));
            restored.deployment().startServices();
            forgetting.requireRetirementEnded();
            restored.requireAsStored();
            forgetting.requireVersionsPublished();
            restored.installAndImport();
            resumeAndMove(restored);
        });
    }

    private static void restore(StampedRelease release, ThrowingConsumer<RestoredRelease> steps) throws Throwable {
        Fixture fixture = new Fixture(release.number(), "postgres");
        List<String> partitions = List.of("us-east-1", "eu-west-1");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), partitions);
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                StoredCache cache = new StoredCache(fixture, folder.path());
                var deployment = deploy(fixture, "/foreshard", settings + release.settings(redis, cache))) {
            deployment.loadKeys(
                    release.keys(fixture, postgres, redis), release.epochs().rule());
            deployment.loadTopics(fixture.topics());
            deployment.run("init");
            steps.accept(new RestoredRelease(
                    release,
                    fixture,
                    deployment,
                    new StoredShop(fixture, postgres, partitions),
                    new StoredAnswers(fixture, "answers.jsonl"),
                    StoredItem.manifest(fixture.text("manifest.jsonl"))));
        }
    }

    private static void resumeAndMove(RestoredRelease restored) throws Exception {
        ReleasedDeployment deployment = restored.deployment();
        endNamedPauses(deployment, List.of("backup", "incident"));
        restored.move(Map.of("41", "eu-west-1", "bulk", "us-east-1"));
        deployment.await(
                "the audit of the restarted stores to abort the shadows", () -> shadowsOnProbation(deployment) == 0);
        requireAll(deployment, restored.manifest());
        requireStampsAndOneHome(deployment);
    }

    private static long shadowsOnProbation(ReleasedDeployment deployment) {
        return deployment.run("migrations").stream()
                .filter(line -> line.startsWith("glance-"))
                .count();
    }

    @Test
    @Tag("release")
    void rowsThatRelease04HasSetAsideReturnWhenTheirHomeIsLost() throws Exception {
        loseTheHome(V0_4, 2);
    }

    @Test
    @Tag("release")
    void batchesThatRelease05HasSetAsideReturnWhenTheirHomeIsLost() throws Exception {
        loseTheHome(V0_5, 4);
    }

    @Test
    void batchesThatRelease06HasSetAsideReturnWhenTheirHomeIsLost() throws Exception {
        loseTheHome(V0_6, 4);
    }

    /** No executor runs, since it would delete the old copies. */
    private static void loseTheHome(StampedRelease release, int customers) throws Exception {
        Fixture fixture = new Fixture(release.number(), "postgres", release.number() + "-lost");
        List<String> surviving = List.of("us-east-1");
        String settings = TWO_REGIONS + fixture.restore(postgres, folder.path(), surviving);
        StoredShop shop = new StoredShop(fixture, postgres, surviving);
        StoredAnswers answers = new StoredAnswers(fixture, "set-aside.jsonl");
        assertEquals(customers, answers.size());
        assertFalse(shop.holds("us-east-1", "42"), "the customer's rows are set aside");
        try (RedisServer redis = fixture.restoreRedis(folder.path());
                StoredCache cache = new StoredCache(fixture, folder.path());
                var deployment = deploy(fixture, "/foreshard", settings + release.settings(redis, cache))) {
            deployment.loadKeys(
                    release.keys(fixture, postgres, redis), release.epochs().rule());
            deployment.run("reconcile", "--repair", "--yes", "--lost", "eu-west-1");
            answers.requireAll(deployment, shop);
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

    private static ReleasedDeployment deploy(Fixture fixture, String prefix, String settings) throws IOException {
        return ReleasedDeployment.start(folder.resolve(fixture.name()), kafka, prefix, settings);
    }
}
