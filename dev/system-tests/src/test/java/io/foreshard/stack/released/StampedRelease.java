package io.foreshard.stack.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisServer;
import io.foreshard.stack.DirectStores;
import io.foreshard.workflows.policies.PolicyTopic;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/**
 * Describes the saved deployment of a release whose stores have stamps, and checks the kinds of data that the releases up to 0.3 have not stored.
 *
 * @param sections the table group and the key rules, as lines of foreshard.yaml
 */
record StampedRelease(
        String number,
        String sections,
        String deploymentId,
        Epochs epochs,
        Map<String, Long> policyVersions,
        Counts counts) {

    /** The revisions of etcd at the default rule, at the last stamp, at the registration of the held move, and at the erasures of two customers. */
    record Epochs(int rule, long stamp, long heldMove, long goneErased, long againErased) {}

    /** How much must be found, so that a file that is read wrongly cannot pass for an empty one. */
    record Counts(int keys, int exportedKeys, int standingCopies, int customers, int answers) {}

    static final StampedRelease V0_4 = new StampedRelease(
            "0.4",
            """
            tables:
              shop:
                key: customer_id
                tables: [customers(id), orders, {table: order_lines, through: orders}, {table: remarks, through: order_lines}]
                shared: [products]
                stay: [audit_log, schema_migrations, settings]
                ignore: [products.created_at]
                lookUps: [lower(customers.email), orders.id]
            sidecar: {keyRules: ["sess:{customer}", "user:{customer}:* bounded", "*{{customer}}*"]}
            """,
            "eec660f3-a9d9-4493-ba31-1c938f3d2a4f",
            new Epochs(4, 397, 317, 288, 303),
            Map.of(
                    "germany", 1798627312054L,
                    "slow", 1798627323981L,
                    "free", 1798627334028L,
                    "pin", 1798627340847L,
                    "removed", 1798627352758L),
            new Counts(44, 40, 16, 6, 27));

    static final StampedRelease V0_5 = new StampedRelease(
            "0.5",
            """
            tables:
              shop:
                key: customer_id
                tables: [customers(id), orders, {table: order_lines, through: orders}, {table: remarks, through: order_lines}, notes]
                shared: [products]
                stay: [audit_log, schema_migrations, settings]
                ignore: [products.created_at]
                lookUps: [lower(customers.email), orders.id]
            sidecar:
              keyRules: ["sess:{customer}", {rule: "user:{customer}:* bounded", staleIfError: 365d}, "*{{customer}}*", {keys: "*:kept*", staleIfError: 1h}]
            """,
            "10bcfcb1-21f2-4526-83f8-fe2e5f10e039",
            new Epochs(4, 505, 490, 456, 463),
            Map.of(
                    "free", 1798848317742L,
                    "germany", 1798848283620L,
                    "one", 1798848340816L,
                    "pin", 1798848325116L,
                    "readers", 1798848333621L,
                    "removed", 1798848354667L,
                    "slow", 1798848306341L),
            new Counts(76, 72, 4, 8, 33));

    /** Its keys are forgotten so soon that the present code forgets some while it is checked. */
    static final StampedRelease V0_6 = new StampedRelease(
            "0.6",
            V0_5.sections() + "shardMap: {forgetAfter: 40s, operationRetryWindow: 40s}\n",
            "2a7a6440-6e1a-44bc-a973-2f943cdc26a0",
            new Epochs(5, 498, 474, 451, 458),
            Map.of(
                    "free", 1799151557482L,
                    "germany", 1799151554073L,
                    "one", 1799151563141L,
                    "pin", 1799151559287L,
                    "readers", 1799151561160L,
                    "removed", 1799151568375L,
                    "slow", 1799151555917L,
                    "still", 1799151566829L),
            new Counts(99, 79, 21, 8, 33));

    /** Returns the lines of foreshard.yaml that follow the PostgreSQL partitions. */
    String settings(RedisServer redis, StoredCache cache) {
        return """
                  eu-west-2: {region: eu-west, kind: redis, host: 127.0.0.1, port: %d, database: 0}
                caches: {us-east: {host: 127.0.0.1, port: %d}}
                controlGroup: {share: 0}
                """.formatted(redis.port(), cache.port()) + sections;
    }

    /**
     * Returns the keys of etcd. An upgrade leaves the stores at their addresses, so etcd must know them by those that they have in the test. The held move
     * keeps its epoch, which was the revision that created its key, because an abort drops only the shadow of the same epoch.
     */
    String keys(Fixture fixture, PostgresServer postgres, RedisServer redis) throws IOException {
        return fixture.text("keys.txt")
                .replace("\"base\":0}", "\"epoch\":" + epochs.heldMove() + "}")
                .replace(":64700/us_east_1", ":" + postgres.port() + "/" + fixture.database("us-east-1"))
                .replace(":64700/eu_west_1", ":" + postgres.port() + "/" + fixture.database("eu-west-1"))
                .replace(":64712/0", ":" + redis.port() + "/0");
    }

    static void requireLookUps(ReleasedDeployment deployment) {
        try (Jedis sidecar = deployment.connect()) {
            assertEquals("42", find(sidecar, "customers.email:shop", "MAIL-42@example.org"));
            assertEquals("41", find(sidecar, "orders.id:shop", "17d63b16-25c8-16c2-2647-a73e1482372b"));
        }
    }

    private static Object find(Jedis sidecar, String column, String value) {
        return SafeEncoder.encodeObject(sidecar.sendCommand(() -> "FORESHARD.FIND".getBytes(UTF_8), column, value));
    }

    /** The stores have restarted, and their audit aborts every undecided migration of which they have no record. */
    static void requireHeldMoveAborted(ReleasedDeployment deployment) throws Exception {
        String held = "held:profile";
        deployment.await(
                "the held move to end",
                () -> deployment.run("migrations").stream().noneMatch(line -> line.startsWith(held + "\t")));
        assertEquals("us-east-1", deployment.home(held));
    }

    /** Deletes every key and damages every customer's rows, and then imports the release's export. */
    void damageAndImport(
            ReleasedDeployment deployment, Fixture fixture, StoredShop shop, List<StoredItem.Line> manifest)
            throws Exception {
        long deleted = 0;
        try (Jedis sidecar = deployment.connect()) {
            for (StoredItem.Line line : manifest) {
                sidecar.select(line.database());
                deleted += sidecar.del(line.key());
            }
        }
        assertEquals(counts.exportedKeys(), deleted);
        shop.damageRows();
        deployment.run(
                "import", fixture.file("export").toString(), "--sidecar", deployment.sidecarUri(), "--overwrite");
    }

    void requireStampsPoliciesAndErasures(ReleasedDeployment deployment) throws Exception {
        try (DirectStores stores = DirectStores.open(deployment.configuration())) {
            requireRenewedStamps(deployment, stores);
            requirePolicyVersions(deployment, stores);
            ErasureRegister erasures = new ErasureRegister(stores.etcd());
            assertEquals(epochs.goneErased(), erasures.erasedAt("gone", Optional.empty()));
            assertEquals(epochs.goneErased(), erasures.erasedAt("gone", Optional.of("shop")));
            assertEquals(epochs.againErased(), erasures.erasedAt("again", Optional.empty()));
        }
    }

    /** A store whose stamp is not read would seem to have gone back. */
    private void requireRenewedStamps(ReleasedDeployment deployment, DirectStores stores) throws Exception {
        StoreRegister register = new StoreRegister(stores.etcd());
        for (PartitionId partition : stores.byPartition().keySet()) {
            deployment.await(
                    "a new stamp of " + partition,
                    () -> register.read().known().of(partition).orElseThrow().confirmed() > epochs.stamp());
            assertEquals(Optional.empty(), new StoreRollbacks(stores.etcd()).of(partition));
        }
        assertEquals(deploymentId, register.read().known().deployment());
    }

    /** A record of the topic whose header is not read would become a new version of its policy. */
    private void requirePolicyVersions(ReleasedDeployment deployment, DirectStores stores) {
        PolicyVersions inEtcd = new PolicyRegister(stores.etcd()).read().versions();
        Map<String, Long> expected = new HashMap<>(policyVersions);
        // This policy has lifted a wider one by being narrower, so init has rewritten it with an exemption.
        expected.computeIfPresent(
                "free", (name, stored) -> Math.max(stored + 1, numbers(inEtcd).getOrDefault(name, 0L)));
        assertEquals(expected, numbers(inEtcd));
        try (PolicyTopic topic = new PolicyTopic(deployment.configuration().kafka(), new Region("us-east"))) {
            PolicyTopic.Content content = topic.read();
            assertEquals(List.of(), content.unreadable());
            assertEquals(expected, numbers(PolicyVersions.NONE.importing(content.policies())));
        }
    }

    private static Map<String, Long> numbers(PolicyVersions versions) {
        return versions.byName().values().stream().collect(toMap(PolicyVersion::name, PolicyVersion::number));
    }
}
