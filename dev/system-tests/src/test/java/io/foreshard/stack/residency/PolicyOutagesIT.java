package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.SharedKafka;
import io.foreshard.stack.residency.ShopDeployment.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Policies keep customers out of Europe while processes are cut off and servers lose their data. Each step continues with the state of the one before. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("stack")
class PolicyOutagesIT {

    private static final int CUSTOMERS = 10;
    private static final String KAFKA_FROM_EUROPE = "kafka.bootstrapServersFrom.eu";

    private final ShopDeployment deployment = new ShopDeployment("eu-1", "us-1");
    private final ServerSocket stalledLink = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    PolicyOutagesIT() throws IOException {}

    @AfterAll
    void stop() throws Exception {
        try (stalledLink) {
            deployment.close();
        }
    }

    @Test
    @Order(1)
    void without_any_process_the_command_writes_the_fences() {
        assertEquals(0, confine("ohio", 60).code());
        assertFenced("ohio-1");
    }

    @Test
    @Order(2)
    void a_sidecar_without_kafka_obeys_as_soon_as_the_command_has_ended() throws Exception {
        deployment.set(KAFKA_FROM_EUROPE, List.of("127.0.0.1:" + stalledLink.getLocalPort()));
        deployment.restart("eu");
        Outcome set = confine("texas", 120);
        assertTrue(set.code() == 0 && set.text().startsWith("in force: "), set::text);
        assertFenced("texas-1");
        assertCreatedInAmerica("texas-");
    }

    @Test
    @Order(3)
    void a_sidecar_that_hears_nothing_is_missing_also_after_its_lease_has_ended() throws Exception {
        deployment.process("eu").pause();
        try (Servers servers = servers()) {
            deployment.await(
                    "the end of its lease",
                    () -> new KeyRuleRegister(servers.etcd()).sidecars().isEmpty());
            Outcome set = confine("utah", 1);
            assertEquals(3, set.code(), set.text());
            assertTrue(
                    set.text().contains("missing: sidecar eu-") && !set.text().contains("in force"), set.text());
            String status = deployment.attempt("status", "--timeout", "1").text();
            assertTrue(status.contains("WARNING  policies"), status);
            Outcome audit = deployment.attempt("policy", "violations");
            assertTrue(audit.code() == 3 && audit.text().contains("memory of a process: sidecar eu-"), audit::text);
        } finally {
            deployment.process("eu").kill();
        }
        assertEquals(0, confine("utah", 60).code(), "its port is closed");
    }

    @Test
    @Order(4)
    void a_lost_topic_lifts_nothing_and_is_filled_again() throws Exception {
        deployment.set(KAFKA_FROM_EUROPE, List.of(SharedKafka.get().bootstrapServers()));
        startSidecar();
        assertEquals(0, confine("iowa", 120).code());
        try (Servers servers = servers()) {
            String topic = deployment.configuration().kafka().name(Topic.PLACEMENT_POLICIES);
            servers.admin().deleteTopics(List.of(topic)).all().get();
            deployment.await(
                    "the topic to be gone",
                    () -> !servers.admin().listTopics().names().get().contains(topic));
            assertEquals(3, deployment.attempt("policy", "violations").code());

            TopicCreation.create(
                    servers.admin(),
                    List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))));
            KnownPolicies policies = new KnownPolicies(servers);
            deployment.await(
                    "the executor to fill the topic",
                    () -> policies.gaps().inTopic().isEmpty());
        }
        assertFenced("iowa-1");
        assertCreatedInAmerica("iowa-");
        assertEquals(
                1, deployment.attempt("migrate", "iowa-1:name", "--to", "eu-1").code());
        assertTrue(deployment.run("policy", "violations").contains("policy iowa: all 10 items"));
    }

    @Test
    @Order(5)
    void a_lost_etcd_gets_the_policies_back_although_no_process_remembers_them() {
        deployment.run("policy", "remove", "utah");
        String before = deployment.run("policy", "list");
        deployment.process("eu").kill();
        deployment.process("executor").kill();
        deployment.loseEtcd();

        assertEquals(before, deployment.run("policy", "list"));
        assertTrue(deployment.run("init").contains("CHANGED etcd: it lacked the policies"));
        try (Servers servers = servers()) {
            PolicyVersions stored = new PolicyRegister(servers.etcd()).read().versions();
            assertEquals(
                    Set.of("iowa", "ohio", "texas"), PolicyJson.parseAll(stored).keySet());
        }
    }

    private Servers servers() {
        return new Servers(deployment.configuration(), new Region("us"));
    }

    private void startSidecar() throws Exception {
        deployment.start("eu", "io.foreshard.sidecar.CacheSidecar", "--region", "eu");
        deployment.await(
                "the sidecar",
                () -> Files.readString(deployment.process("eu").log()).contains("listens on"));
    }

    private Outcome confine(String name, int timeoutSeconds) {
        return deployment.attempt(
                "policy",
                "set",
                name,
                "--customers",
                name + "-*",
                "--regions",
                "us",
                "--timeout",
                String.valueOf(timeoutSeconds));
    }

    private void assertFenced(String customer) {
        var refused = assertThrows(
                IllegalStateException.class,
                () -> deployment.sql("eu-1", "INSERT INTO public.accounts (id) VALUES ('" + customer + "')"));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("a placement policy does not allow"), refused::toString);
    }

    /** The pause keeps the executor from moving what was created in the wrong place. */
    private void assertCreatedInAmerica(String prefix) throws Exception {
        List<ItemId> items = IntStream.range(0, CUSTOMERS)
                .mapToObj(number -> new ItemId(prefix + number, "name"))
                .toList();
        deployment.run("pause");
        try (Jedis sidecar = deployment.connect("eu")) {
            for (ItemId item : items) {
                deployment.await("the write of " + item, () -> isWritten(sidecar, item));
            }
        }
        assertEquals(
                Set.of(List.of("us-1")), Set.copyOf(deployment.owners(items).values()));
        deployment.run("resume");
    }

    /** A sidecar that has just started may need longer for a first home than a write waits. */
    private static boolean isWritten(Jedis sidecar, ItemId item) {
        try {
            return sidecar.set(item.key(), "x").equals("OK");
        } catch (JedisDataException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("TRYAGAIN"), e::toString);
            return false;
        }
    }
}
