package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.stack.DirectStores;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import redis.clients.jedis.Jedis;

/** What {@link ReleasedStoresIT} requires of a running deployment, and the operator's steps that it takes there. */
final class DeploymentChecks {

    /** By the beginning of the item under which the releases have stored a key that is long or binary, or that ends with its colon. */
    private static final Map<String, String> OWNERS_OF_CONVERTED_KEYS =
            Map.of("edge%3A", "edge", "long%3A", "long", "trailing%3A", "trailing", "bin%FF%00%3A", "bin%FF%00");

    private DeploymentChecks() {}

    /** Everything stays paused until the last name has ended. Then only the pause of one item remains, and none of the stand-ins that were stored. */
    static void endNamedPauses(ReleasedDeployment deployment, List<String> names) throws Exception {
        for (String name : names) {
            assertTrue(pauses(deployment).contains("PAUSE_ALL"), name);
            deployment.run("resume", "--name", name);
        }
        deployment.await("the named pauses to end", () -> pauses(deployment).equals(List.of("PAUSE_ITEM")));
    }

    private static List<String> pauses(ReleasedDeployment deployment) throws IOException {
        String status = deployment.attempt("status", "--json", "--timeout", "1").output();
        return new ObjectMapper()
                .readTree(status).path("controls").findValuesAsText("kind").stream()
                        .filter(kind -> kind.startsWith("PAUSE"))
                        .toList();
    }

    static void awaitNoOldCopy(ReleasedDeployment deployment, StoredShop shop) throws Exception {
        String oldCopies = "SELECT count(*) FROM foreshard_tables.away";
        deployment.await(
                "the parked cooldowns to end",
                () -> StoredAnswers.query(shop, "us-east-1", oldCopies).equals("0"));
    }

    /** Key rules make the same item of each key as in the release, and the sidecar finds it at the same home. Only converted keys differ. */
    static void requireItemsAndHomes(ReleasedDeployment deployment, List<StoredItem.Line> manifest) {
        try (Jedis sidecar = deployment.connect()) {
            for (StoredItem.Line line : manifest) {
                sidecar.select(line.database());
                Optional<String> owner = OWNERS_OF_CONVERTED_KEYS.entrySet().stream()
                        .filter(one -> line.itemName().startsWith(one.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst();
                if (owner.isPresent()) {
                    assertEquals(
                            owner.get(), ReleasedDeployment.field(sidecar, "FORESHARD.KEY", line.key(), "customer"));
                    continue;
                }
                assertEquals(line.itemName(), ReleasedDeployment.field(sidecar, "FORESHARD.KEY", line.key(), "item"));
                assertEquals(
                        line.home(),
                        ReleasedDeployment.field(sidecar, "FORESHARD.HOME", line.key(), "partition"),
                        line.itemName());
            }
        }
    }

    /** A sidecar may name an outdated home for a moment, so this waits for the right one. */
    static void requireShop(ReleasedDeployment deployment, StoredShop shop) throws Exception {
        for (Map.Entry<String, String> home : shop.homes().entrySet()) {
            String key = home.getKey() + ":shop";
            deployment.await(
                    key + " at its home", () -> deployment.homeAtSidecar(key).equals(home.getValue()));
        }
        shop.requireWholeAndFenced();
    }

    /** Without the policy, the default rule would create this customer in us-east. */
    static void requirePolicy(ReleasedDeployment deployment) {
        assertEquals(List.of("germany: customers de-*: only in eu-west"), deployment.run("policy", "list"));
        String key = "de-12:profile";
        assertEquals("us-east-1", deployment.home(key));
        try (Jedis sidecar = deployment.connect()) {
            sidecar.set(key, "new");
        }
        assertEquals("eu-west-1", deployment.home(key));
    }

    /** @param targets the new partition of each customer */
    static void move(ReleasedDeployment deployment, StoredShop shop, Map<String, String> targets) throws Exception {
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
    static void check(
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

    static void requireStampsAndOneHome(ReleasedDeployment deployment) throws Exception {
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

    static void requireAll(ReleasedDeployment deployment, List<StoredItem.Line> manifest) {
        try (Jedis sidecar = deployment.connect()) {
            for (StoredItem.Line line : manifest) {
                assertEquals(line.item(), StoredItem.read(sidecar, line));
            }
        }
    }

    /** Of every item that has moved, and of one item that has not for each customer. */
    static void requireHomes(ReleasedDeployment deployment, List<StoredItem.Line> manifest) {
        Set<String> customers = new HashSet<>();
        for (StoredItem.Line line : manifest) {
            String key = line.item().key();
            if (line.moved() || customers.add(key.substring(0, key.indexOf(':')))) {
                assertEquals(line.home(), deployment.home(key), key);
            }
        }
    }

    static void writeAndMove(ReleasedDeployment deployment, String counter, String one, String other) throws Exception {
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
