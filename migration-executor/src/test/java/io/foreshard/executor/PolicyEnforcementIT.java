package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.ListeningAddress;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.Role;
import io.foreshard.schemas.Verdict;
import io.foreshard.servers.ChildProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Policies that come after the data: two executors, two kinds of stores, and clients that write all the time. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PolicyEnforcementIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");
    private static final PartitionId AP = new PartitionId("ap-1");
    private static final String CONTROLLED = "de-control";
    private static final String EXCLUDED = "de-excluded";

    private final List<ItemId> items = new ArrayList<>();
    private TestServers servers;
    private ForeshardConfiguration configuration;
    private Path file;
    private TestClient client;
    private ChildProcess first;
    private ChildProcess second;
    private Increments increments;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        // Within the test only a policy can end a cooldown.
        var document = servers.document().set("controlGroup.share", 0.3).set("executor.cooldown", Duration.ofHours(1));
        configuration = document.toConfiguration(Map.of());
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
        TestServers.createTopics(configuration);
        client = new TestClient(configuration);
        client.initialize();
        ControlGroup group = configuration.controlGroup();
        for (PartitionId home : List.of(US, AP)) {
            add(130, "de-", home, customer -> !group.contains(customer));
            add(15, CONTROLLED, home, group::contains);
            add(5, EXCLUDED, home, customer -> !group.contains(customer));
        }
        increments = new Increments(client, items, 2);
        first = servers.executor("executor-1", file);
        second = servers.executor("executor-2", file);
        increments.start();
    }

    private void add(int count, String prefix, PartitionId home, Predicate<String> suits) {
        DefaultRule rule = client.map().rule().orElseThrow();
        for (int i = 0, found = 0; found < count; i++) {
            String customer = prefix + i;
            if (rule.homeOf(customer).partition().equals(home) && suits.test(customer)) {
                items.add(new ItemId(customer, "visits"));
                found++;
            }
        }
    }

    @AfterAll
    void stop() {
        first.close();
        second.close();
        client.close();
        servers.close();
    }

    /** What a command printed and how it ended. */
    private record Outcome(int code, String out) {}

    private Outcome run(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--config", file.toString()));
        StringWriter out = new StringWriter();
        int code = Foreshard.run(new PrintWriter(out, true), arguments.toArray(String[]::new));
        return new Outcome(code, out.toString());
    }

    private void allow(String region) {
        Outcome excluded = run(
                "policy",
                "set",
                "only",
                "--customers",
                EXCLUDED + "*",
                "--regions",
                region,
                "--exclude",
                "--exempt-from",
                "only,de");
        assertEquals(0, excluded.code(), excluded.out());
        Outcome all = run("policy", "set", "de", "--customers", "de-*", "--regions", region, "--exempt");
        assertEquals(0, all.code(), all.out());
    }

    @Test
    @Order(1)
    void a_policy_that_comes_later_moves_all_items_and_leaves_no_copy() {
        String held = items.get(0).key();
        assertEquals(0, run("hold", held).code());
        ItemId followed = items.get(1);
        var unused = client.send(client.request(followed, AP)
                .setVerdict(Verdict.PROBATION)
                .setDeadline(client.eventMillis(Instant.now().plus(Duration.ofHours(1))))
                .build());
        TestClient.await(
                "a shadow where it will be forbidden",
                SOON,
                () -> client.store(AP).inspect(followed).own().role() == Role.SHADOW);
        ItemId moved = items.get(2);
        unused = client.send(client.request(moved, EU).build());
        TestClient.await(
                "a parked migration whose old copy will be forbidden",
                SOON,
                () -> !new ParkedRecords(client.etcd()).get(List.of(moved)).isEmpty());
        allow("eu-west");
        TestClient.await("all items but the held one at home", SOON, () -> at(EU) == items.size() - 1);
        TestClient.await(
                "no violation but the held item",
                SOON,
                () -> run("policy", "violations")
                                .out()
                                .lines()
                                .filter(line -> line.contains("\t"))
                                .count()
                        == 1);
        Outcome left = run("policy", "violations", "de");
        assertEquals(3, left.code(), left.out());
        assertTrue(left.out().startsWith(held + "\t"), left.out());
        assertTrue(left.out().contains("stays: an operator holds the item"), left.out());
        assertTrue(left.out().contains("policy de: 1 of 290 items and 0 copies"), left.out());

        assertEquals(0, run("hold", held, "--end").code());
        awaitAllAt(EU);
        awaitLines("policy de: all 290 items are where it allows them", 1);
        awaitLines("policy only: all 10 items are where it allows them", 1);
        assertEquals(0, present(US) + present(AP));
        Outcome none = run("policy", "violations");
        assertEquals(0, none.code(), none.out());
        assertTrue(none.out().contains("policy de: all 290 items are where it allows them"), none.out());
    }

    @Test
    @Order(2)
    void another_executor_continues_when_the_one_that_enforces_a_policy_is_killed() throws Exception {
        allow("ap-south");
        TestClient.await("the first moves", SOON, () -> at(AP) > 20);
        ChildProcess enforcing = log(first).contains("items are migrated now") ? first : second;
        assertTrue(at(AP) < items.size(), "too late to kill anything");
        enforcing.kill();
        awaitAllAt(AP);
        TestClient.await("no copy elsewhere", SOON, () -> present(EU) + present(US) == 0);
        awaitLines("policy de: all 290 items are where it allows them", 2);

        increments.stop();
        for (ItemId item : items) {
            assertEquals(
                    Long.toString(increments.acknowledged(item)),
                    client.get(item).orElseThrow());
            assertEquals(1, owners(item), () -> "owners of " + item);
        }
    }

    @Test
    @Order(3)
    void what_a_late_sidecar_has_created_moves_when_it_has_caught_up() {
        ItemId created = Stream.iterate(0, number -> number + 1)
                .map(number -> new ItemId("it-" + number, "visits"))
                .filter(item -> client.home(item).partition().equals(US))
                .findFirst()
                .orElseThrow();
        try (SessionLease lease = new SessionLease(client.etcd(), SOON, Duration.ZERO).start()) {
            acknowledgeAsSidecar(lease);
            assertEquals(
                    3,
                    run("policy", "set", "italy", "--customers", "it-*", "--regions", "eu-west", "--timeout", "5")
                            .code());
            awaitLines("policy italy: all 0 items", 1);
            client.put(created, "by the old policies");

            acknowledgeAsSidecar(lease);

            TestClient.await(
                    "its move", SOON, () -> client.home(created).partition().equals(EU));
        }
    }

    private void acknowledgeAsSidecar(SessionLease lease) {
        var sidecar =
                new PolicyAcks.Participant("us-east-7", new ListeningAddress("web-1", "127.0.0.1", servers.ap.port()));
        long revision = new PolicyRegister(client.etcd()).revision();
        assertTrue(new PolicyAcks(client.etcd())
                .acknowledge(new PolicyAcks.Ack(sidecar, lease.id().orElseThrow(), revision, Set.of())));
    }

    private void awaitAllAt(PartitionId home) {
        TestClient.await("all items at " + home, SOON, () -> at(home) == items.size());
    }

    private long at(PartitionId home) {
        return items.stream()
                .filter(item -> client.home(item).partition().equals(home))
                .count();
    }

    /** Items that a store holds a value of. */
    private long present(PartitionId partition) {
        PartitionStore store = client.store(partition);
        long present = 0;
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, 1_000);
            present += page.items().size();
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        return present;
    }

    private long owners(ItemId item) {
        return configuration.partitions().keySet().stream()
                .filter(id -> client.store(id).inspect(item).effective().role() == Role.OWNER)
                .count();
    }

    private void awaitLines(String line, int count) {
        TestClient.await(
                line,
                SOON,
                () -> (log(first) + log(second))
                                .lines()
                                .filter(logged -> logged.contains(line))
                                .count()
                        >= count);
    }

    private static String log(ChildProcess executor) {
        try {
            return Files.readString(executor.log());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
