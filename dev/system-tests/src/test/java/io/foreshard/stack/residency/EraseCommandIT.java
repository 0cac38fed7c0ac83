package io.foreshard.stack.residency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.residency.ShopDeployment.Outcome;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** {@code foreshard erase} beside a running executor and two sidecars, one of which has a cache. No job runs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("stack")
final class EraseCommandIT {

    private final ShopDeployment deployment = new ShopDeployment("eu-1", "us-1", "us-redis");
    private final ForeshardDataSource shop;

    EraseCommandIT() throws Exception {
        deployment.addCache("us");
        for (String partition : List.of("eu-1", "us-1")) {
            deployment.sql(partition, "CREATE TABLE public.audit_log (account_id text, entry text)");
            deployment.sql(partition, "CREATE TABLE public.accounts_history (id text)");
        }
        deployment.set("tables.shop.key", "account_id");
        deployment.set("tables.shop.tables", List.of("public.accounts(id)"));
        deployment.set("tables.shop.stay", List.of("public.audit_log", "public.accounts_history"));
        deployment.run("tables", "install", "shop");
        // A sidecar on a slow machine would give up placing them, and leave them where the rule says.
        try (DirectStores direct = DirectStores.open(deployment.configuration())) {
            PartitionId home = new PartitionId("eu-1");
            new CustomerAssignments(direct.etcd(), direct.byPartition())
                    .assignNew(Map.of("zoe", home, "bob", home, "yan", home), (customer, settled) -> {});
        }
        deployment.restart("eu", "us");
        shop = deployment.dataSource("eu");
    }

    @AfterAll
    void stop() throws Exception {
        deployment.close();
    }

    @Test
    @SuppressWarnings("StringSplitter") // only the first word is used
    void noValueIsLeftAndTheIdOnlyWhereTheRecordSays() throws Exception {
        for (String customer : List.of("zoe", "bob")) {
            for (String key : List.of("profile", "cart", "wishes")) {
                set("eu", customer + ":" + key, "first of " + customer + "-secret");
            }
            try (Jedis eu = deployment.connect("eu")) {
                eu.setGet(customer + ":cart", customer + "-secret");
                eu.hset(customer + ":address", Map.of("street", customer + "-secret"));
            }
            ShopDeployment.sql(
                    shop,
                    customer,
                    "INSERT INTO public.accounts (id, note) VALUES ('%1$s', '%1$s-secret')".formatted(customer));
            deployment.run("migrate", customer + ":cart", "--to", "us-redis", "--wait");
            deployment.run("migrate", customer + ":shop", "--to", "us-1", "--wait");
        }
        deployment.run("hold", "zoe:wishes");
        deployment.run("migrate", "zoe:wishes", "--to", "us-1");
        deployment.run("policy", "set", "vip", "--customers", "zoe", "--cooldown", "1h");
        deployment.await("a shadow, a cached copy and the published map", () -> {
            get("us", "zoe:profile");
            RawSearch before = deployment.search();
            return before.places("zoe-secret").containsAll(List.of("us-1 foreshard.item", "cache-us fsc:zoe:profile"))
                    && before.places("zoe").contains("shard-map i:zoe:cart");
        });
        deployment.await(
                "both old copies to be set aside",
                () -> deployment
                        .sql("eu-1", "SELECT customer FROM foreshard_tables.old_row")
                        .containsAll(List.of("zoe", "bob")));
        List<String> bobBefore = deployment.search().find("bob-secret").stream()
                .filter(line -> !line.contains("foreshard.batch_receipt") && !line.contains("fs:r:"))
                .toList();

        JsonNode record =
                new ObjectMapper().readTree(deployment.run("erase", "zoe", "--yes", "--json", "--timeout", "6"));

        RawSearch after = deployment.search();
        assertEquals(List.of(), after.find("zoe-secret"));
        assertEquals(3, deployment.attempt("explain", "zoe", "--timeout", "1").code());
        assertTrue(after.lines().containsAll(bobBefore));
        // On a slow machine the sidecars may not have published the change log in time, and the record then says so.
        List<String> places = after.places("zoe").stream()
                .filter(place -> !(place.endsWith("change_log") || place.endsWith("fs:log"))
                        || texts(record, "expires", place.split(" ")[0]).isEmpty())
                .toList();
        assertEquals(
                List.of(
                        "etcd /foreshard/map/BUCKET/c/zoe",
                        "etcd /foreshard/map/BUCKET/i/zoe:shop",
                        "etcd /foreshard/policy-version/vip",
                        "eu-1 foreshard.customer_owner",
                        "eu-1 foreshard.item",
                        "eu-1 foreshard.item",
                        "eu-1 foreshard_tables.owner",
                        "placement-policies vip",
                        "shard-map c:zoe",
                        "shard-map i:zoe:shop",
                        "us-1 foreshard.customer_owner",
                        "us-1 foreshard.item",
                        "us-1 foreshard_tables.owner",
                        "us-redis fs:c:zoe",
                        "us-redis fs:i:zoe:cart"),
                places);
        assertEquals(
                List.of(
                        "the id with a home and an epoch, and the names of 2 keys that moved from or to here",
                        "the id in the fence of shop"),
                texts(record, "stays", "eu-1"));
        assertEquals(
                List.of("the id with a home and an epoch, and the name of 1 key that moved from or to here"),
                texts(record, "stays", "us-redis"));
        assertEquals(List.of("the id in 2 entries of the shard map"), texts(record, "stays", "etcd"));
        assertEquals(List.of("policy vip, which names the customer"), texts(record, "stays", "policies"));
        assertTrue(record.path("complete").asBoolean());
        assertEquals("[]", record.path("unconfirmed").toString());
        assertEquals("[]", record.path("tablesWithRows").toString());
        assertEquals("[]", record.path("notSearched").toString());
        assertEquals(0, record.path("largeObjects").asInt(-1));
        assertEquals(4, count(record, "eu-1", "values"));
        assertEquals(1, count(record, "eu-1", "rows of shop"));
        assertEquals(1, count(record, "us-1", "rows of shop"));
        assertEquals(1, count(record, "us-redis", "values"));

        deployment.await("the end of the cached copy", () -> get("us", "zoe:profile") == null);
        assertEquals("bob-secret", get("us", "bob:cart"));
        set("us", "zoe:cart", "fresh");
        deployment.run("migrate", "zoe:cart", "--to", "us-redis", "--wait");
        deployment.await("the new value", () -> "fresh".equals(get("eu", "zoe:cart")));
        ShopDeployment.sql(shop, "zoe", "INSERT INTO public.accounts (id, note) VALUES ('zoe', 'fresh')");
        assertEquals(List.of("fresh"), deployment.sql("us-1", "SELECT note FROM public.accounts WHERE id = 'zoe'"));
    }

    @Test
    @SuppressWarnings("NullAway") // the failure of a statement has its cause
    void aKilledCommandLeavesTheCustomerRefusedAndASidecarThatSleptThroughTheNextOneBringsNothingBack()
            throws Exception {
        set("eu", "yan:profile", "yan-secret");
        set("eu", "yan:cart", "yan-secret");
        ShopDeployment.sql(shop, "yan", "INSERT INTO public.accounts (id, note) VALUES ('yan', 'yan-secret')");
        deployment.run("migrate", "yan:cart", "--to", "us-1", "--wait");
        assertEquals("yan-secret", get("us", "yan:cart"));

        deployment.process("us").pause();
        String record;
        try {
            // No job answers, so the command waits until it is killed.
            deployment.start("erase", "io.foreshard.cli.Foreshard", "erase", "yan", "--yes", "--timeout", "600");
            deployment.await(
                    "the deletion",
                    () -> deployment
                            .sql("eu-1", "SELECT id FROM public.accounts WHERE id = 'yan'")
                            .isEmpty());
            deployment.process("erase").kill();
            try (Jedis eu = deployment.connect("eu")) {
                String refusal = String.valueOf(assertThrows(JedisDataException.class, () -> eu.set("yan:new", "x"))
                        .getMessage());
                assertTrue(refusal.startsWith("TRYAGAIN"), refusal);
            }
            IllegalStateException fence = assertThrows(
                    IllegalStateException.class,
                    () -> deployment.sql("eu-1", "INSERT INTO public.accounts (id) VALUES ('yan')"));
            assertEquals("FS001", ((SQLException) fence.getCause()).getSQLState());
            String status = deployment.attempt("status", "--timeout", "1").text();
            assertTrue(status.contains("erasure of yan"), status);
            String move = deployment.attempt("migrate", "yan", "--to", "us-1").text();
            assertTrue(move.contains("is being erased"), move);

            record = answering("yan", () -> deployment.run("erase", "yan", "--timeout", "1"));
            set("eu", "yan:cart", "fresh");
        } finally {
            deployment.process("us").resume();
        }

        assertTrue(record.contains("This completes a run of"), record);
        deployment.await("the new value", () -> {
            String value = get("us", "yan:cart");
            assertFalse("yan-secret".equals(value));
            return "fresh".equals(value);
        });
        assertNull(get("us", "yan:profile"));
        assertEquals(List.of(), deployment.search().find("yan-secret"));
    }

    @Test
    void binaryAndLongKeysAreErasedWithTheirCustomer() throws Exception {
        List<byte[]> keys =
                List.of("lea:\u00ff\u00fe".getBytes(ISO_8859_1), ("lea:" + "x".repeat(600)).getBytes(UTF_8));
        set("eu", "lea:cart", "lea-secret");
        for (byte[] key : keys) {
            repeated("eu", sidecar -> sidecar.set(key, "lea-secret".getBytes(UTF_8)));
        }

        String record = deployment.run("erase", "lea", "--yes", "--timeout", "1");

        assertFalse(record.contains("binary"), record);
        assertEquals(List.of(), deployment.search().find("lea-secret"));
    }

    @Test
    void aStoreThatMayHoldOperationIdsFailsAnErasureUntilInitHasRun() throws Exception {
        set("eu", "max:cart", "max-secret");
        int port = deployment
                .configuration()
                .partition(new PartitionId("us-redis"))
                .orElseThrow()
                .endpointFrom(new Region("us"))
                .port();
        try (Jedis store = new Jedis("127.0.0.1", port)) {
            store.hset("fs:meta", "schema", "2"); // as in a backup of release 0.6
        }

        Outcome erasure = deployment.attempt("erase", "max", "--yes", "--timeout", "1");

        assertEquals(4, erasure.code(), erasure.text());
        assertTrue(erasure.text().contains("partition us-redis may hold operation ids"), erasure.text());
        deployment.run("init");
        deployment.run("erase", "max", "--yes", "--timeout", "1");
    }

    @Test
    void itChangesNothingUnlessTheAnswerIsTheId() throws Exception {
        set("eu", "kim:profile", "kept");

        for (String answer : List.of("yes\n", "")) {
            Outcome outcome = answering(answer, () -> deployment.attempt("erase", "kim"));
            assertEquals(1, outcome.code());
            assertTrue(outcome.text().contains("This erases customer kim in all regions"), outcome.text());
        }
        assertEquals(2, deployment.attempt("erase", "kim:profile", "--yes").code());
        assertEquals(2, deployment.attempt("erase", "", "--yes").code());
        assertEquals(
                3, deployment.attempt("erase", "kmi", "--yes", "--timeout", "1").code());
        assertEquals("kept", get("eu", "kim:profile"));
    }

    @Test
    void aJobThatHasRunHereMustAnswerUnlessItIsGone() throws Exception {
        var kafka = deployment.configuration().kafka();
        String group = kafka.topicPrefix() + "foreshard-migration-planner";
        try (Servers servers = new Servers(deployment.configuration(), new Region("eu"))) {
            var checkpoint = Map.of(new TopicPartition(kafka.name(Topic.ACCESS_RUNS), 0), new OffsetAndMetadata(0));
            servers.admin().alterConsumerGroupOffsets(group, checkpoint).all().get();
            try {
                Outcome silent = deployment.attempt("erase", "kmj", "--yes", "--timeout", "1");
                assertEquals(4, silent.code(), silent.text());
                assertTrue(silent.text().contains("Customer kmj may still have data in the planner."), silent.text());
                assertEquals(
                        3,
                        deployment
                                .attempt("erase", "kmj", "--yes", "--timeout", "1", "--jobs-gone", "planner")
                                .code());
            } finally {
                servers.admin().deleteConsumerGroups(List.of(group)).all().get();
            }
        }
    }

    @Test
    void rowsThatStayFailAnErasureAndTheAuditOfAPolicyUntilTheyAreDeleted() throws Exception {
        ShopDeployment.sql(shop, "ida", "INSERT INTO public.accounts (id) VALUES ('ida')");
        deployment.sql("us-1", "INSERT INTO public.audit_log VALUES ('ida', 'address'), ('other', 'address')");
        deployment.run("policy", "set", "europe", "--customers", "ida", "--regions", "eu");

        Outcome audit = deployment.attempt("policy", "violations", "europe");
        assertEquals(3, audit.code(), audit.text());
        assertTrue(audit.text().contains("ida:shop\tus-1\teurope\tstays in public.audit_log"), audit.text());
        Outcome erasure = deployment.attempt("erase", "ida", "--yes", "--timeout", "1");
        assertEquals(4, erasure.code(), erasure.text());
        assertTrue(erasure.text().contains("Customer ida still has rows in public.audit_log"), erasure.text());

        deployment.sql("us-1", "DELETE FROM public.audit_log WHERE account_id = 'ida'");
        deployment.run("erase", "ida", "--yes", "--timeout", "1");
        assertEquals(
                "[]",
                new ObjectMapper()
                        .readTree(deployment.run("policy", "violations", "europe", "--json"))
                        .toString());
    }

    @Test
    void aTableWithoutTheKeyColumnThatMentionsTheIdFailsAnErasureUnlessItWasChecked() throws Exception {
        set("eu", "eva:cart", "eva-secret");
        deployment.sql("us-1", "INSERT INTO public.accounts_history VALUES ('eva')");
        try {
            deployment.run("policy", "set", "eva", "--customers", "eva-*", "--regions", "eu");
            Outcome audit = deployment.attempt("policy", "violations", "eva");
            assertEquals(3, audit.code(), audit.text());
            assertTrue(audit.text().contains("UNKNOWN us-1: public.accounts_history was not searched"), audit.text());
            deployment.run("policy", "violations", "eva", "--checked", "public.accounts_history");

            Outcome erasure = deployment.attempt("erase", "eva", "--yes", "--timeout", "1");
            assertEquals(4, erasure.code(), erasure.text());
            assertTrue(erasure.text().contains("eva may still have data in public.accounts_history"), erasure.text());
            deployment.run("erase", "eva", "--yes", "--timeout", "1", "--checked", "public.accounts_history");
        } finally {
            deployment.sql("us-1", "DELETE FROM public.accounts_history");
        }
    }

    /** This comes last, because it changes the default rule. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aPartitionWithRowsThatStayIsNotCalledEmpty() {
        deployment.sql("us-1", "INSERT INTO public.audit_log VALUES ('una', 'the only copy')");

        Outcome left = deployment.attempt("drain", "us-1", "--evacuate", "--timeout", "300");
        assertEquals(4, left.code(), left.text());
        assertTrue(left.text().contains("us-1: public.audit_log still has rows"), left.text());
        String confirmed = deployment.run("drain", "us-1", "--evacuate", "--abandon", "public.audit_log");
        assertTrue(confirmed.contains("us-1 can be removed, and the rows of public.audit_log are lost"), confirmed);

        deployment.sql("us-1", "DELETE FROM public.audit_log");
        assertTrue(deployment.run("drain", "us-1", "--evacuate").contains("us-1 is empty and can be removed"));
    }

    private static <T> T answering(String input, Callable<T> command) throws Exception {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
        try {
            return command.call();
        } finally {
            System.setIn(before);
        }
    }

    private static List<JsonNode> entries(JsonNode record, String section, String place) {
        return StreamSupport.stream(record.path(section).spliterator(), false)
                .filter(entry -> entry.path("place").asText().equals(place))
                .toList();
    }

    private static List<String> texts(JsonNode record, String section, String place) {
        return entries(record, section, place).stream()
                .map(entry -> entry.path("what").asText())
                .toList();
    }

    private static long count(JsonNode record, String place, String what) {
        return entries(record, "erased", place).stream()
                .filter(entry -> entry.path("what").asText().equals(what))
                .mapToLong(entry -> entry.path("count").asLong())
                .sum();
    }

    private void set(String region, String key, String value) throws Exception {
        repeated(region, sidecar -> sidecar.set(key, value));
    }

    private @Nullable String get(String region, String key) throws Exception {
        return repeated(region, sidecar -> sidecar.get(key));
    }

    /** A sidecar that has just started or woken up may answer with an error that asks for another try. */
    private @Nullable String repeated(String region, Function<Jedis, String> command) throws Exception {
        List<String> answer = new ArrayList<>();
        deployment.await("an answer of the sidecar of " + region, () -> {
            try (Jedis sidecar = deployment.connect(region)) {
                return answer.add(command.apply(sidecar));
            } catch (JedisDataException e) {
                assertFalse(String.valueOf(e.getMessage()).startsWith("ERR"), e::getMessage);
                return false;
            }
        });
        return answer.get(0);
    }
}
