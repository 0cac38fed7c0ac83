package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.jdbc.ForeshardDataSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/** New customers of table groups that were adopted in us-1: by the data source, and in the Spring application of the manual. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("stack")
class SignUpIT {

    private final ShopDeployment deployment = new ShopDeployment("us-1", "eu-1", "eu-redis");
    private final ForeshardDataSource europe = deployment.dataSource("eu");
    private final ForeshardDataSource america = deployment.dataSource("us");
    private final BankInstance europeanBank = new BankInstance(deployment, "eu");

    /** This instance differs from the recipe: it has Spring's default for sessions and a cache, and finds a customer by a look-up. */
    private final BankInstance americanBank = new BankInstance(
            deployment,
            "us",
            "--spring.jpa.open-in-view=true",
            "--spring.jpa.properties.hibernate.cache.use_second_level_cache=true",
            "--foreshard.safe-caches=*.Branch",
            "--foreshard.customer-from[0].principal=name",
            "--foreshard.customer-from[0].column=bank.holders.id");

    SignUpIT() throws IOException {}

    @BeforeAll
    void start() throws Exception {
        deployment.await("the banks", () -> europeanBank.hasStarted() && americanBank.hasStarted());
        deployment.set("tables.bank.key", "holder_id");
        deployment.set("tables.bank.tables", List.of("bank.holders(id)", "bank.deposits"));
        deployment.set("tables.bank.stay", List.of("bank.branches", "bank.databasechangelog*"));
        deployment.set(
                "tables.bank.lookUps", List.of("bank.holders.id", "bank.holders.login", "lower(bank.holders.email)"));
        deployment.set("tables.club.key", "member_id");
        deployment.set("tables.club.tables", List.of("club.members(id)"));
        deployment.set("tables.club.stay", List.of("club.flyway_schema_history"));
        deployment.run("tables", "set-up", "bank", "--partition", "us-1");
        deployment.run("tables", "set-up", "club", "--partition", "us-1");
        deployment.restart("eu", "us");
        awaitLookUps("eu");
        awaitLookUps("us");
    }

    /** A look-up does not wait, and a sidecar's first one has to connect to every partition. */
    private void awaitLookUps(String region) throws Exception {
        ForeshardDataSource bank = deployment.dataSource(region, "bank");
        deployment.await("a look-up in " + region, () -> {
            try {
                return bank.findFresh("bank.holders.login", "nobody").isEmpty();
            } catch (SQLTransientException notYet) {
                return false;
            }
        });
    }

    @AfterAll
    void stop() throws Exception {
        europeanBank.close();
        americanBank.close();
        deployment.close();
    }

    private static void open(ForeshardDataSource shop, String customer) throws SQLException {
        ShopDeployment.sql(shop, customer, "INSERT INTO public.accounts (id) VALUES ('" + customer + "')");
    }

    private List<String> accounts(String partition, String pattern) {
        return deployment.sql(
                partition,
                "SELECT id FROM (SELECT id FROM public.accounts UNION SELECT customer FROM foreshard_tables.old_row) r WHERE id LIKE '"
                        + pattern + "' ORDER BY id");
    }

    @Test
    void a_customer_starts_in_the_region_of_the_first_sign_up() throws SQLException {
        assertEquals("eu-1", europe.signUp("new-1").partition());
        assertEquals("eu-1", america.signUp("new-1").partition());
        assertEquals("us-1", america.signUp("new-2").partition());
        assertEquals("us-1", europe.signUp("new-2").partition());
        open(america, "new-3");
        assertEquals("us-1", europe.signUp("new-3").partition());
        assertTrue(deployment
                .run("tables", "sign-up", "new-4:shop", "--region", "eu", "--wait")
                .contains("moved from us-1 to eu-1"));
        assertEquals(
                "new-4:shop is at home in eu-1\n", deployment.run("tables", "sign-up", "new-4:shop", "--region", "us"));

        for (String customer : List.of("new-1", "new-2", "new-4")) {
            open(america, customer);
        }
        assertEquals(List.of("new-1", "new-4"), accounts("eu-1", "new-%"));
        assertEquals(List.of("new-2", "new-3"), accounts("us-1", "new-%"));
    }

    @Test
    void two_regions_that_sign_up_the_same_customer_agree() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (int i = 0; i < 10; i++) {
                String customer = "both-" + i;
                Future<String> there =
                        threads.submit(() -> europe.signUp(customer).partition());
                Future<String> here =
                        threads.submit(() -> america.signUp(customer).partition());
                assertEquals(there.get(), here.get(), customer);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void a_policy_holds_from_the_first_row_whatever_the_application_does() throws Exception {
        deployment.run("policy", "set", "de", "--customers", "de-*", "--regions", "eu");
        deployment.run("policy", "set", "slow", "--customers", "de-2", "--cooldown", "1h");
        assertTrue(isRefusedInAmerica("de-0"));
        deployment.await("the policy in the sidecar", () -> {
            try (Jedis sidecar = deployment.connect("us")) {
                Object home = sidecar.sendCommand(() -> "FORESHARD.HOME".getBytes(StandardCharsets.UTF_8), "de-0:shop");
                return SafeEncoder.encodeObject(home).toString().contains("eu-1");
            }
        });

        assertEquals("eu-1", america.signUp("de-1").partition());
        open(america, "de-1");
        assertTrue(isRefusedInAmerica("de-2"));
        open(america, "de-2");
        assertFalse(isRefusedInAmerica("fr-1"));
        assertEquals(List.of("de-1", "de-2"), accounts("eu-1", "de-%"));
        assertEquals(List.of(), accounts("us-1", "de-%"), "an old copy would still be there");
    }

    /** As an application that knows nothing of Foreshard; the row is not kept. */
    private boolean isRefusedInAmerica(String customer) {
        try {
            deployment.sql("us-1", "BEGIN; INSERT INTO public.accounts (id) VALUES ('" + customer + "'); ROLLBACK");
            return false;
        } catch (IllegalStateException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("FS001"), e.getMessage());
            return true;
        }
    }

    @Test
    void a_spring_application_registers_logs_in_and_works_in_both_regions() throws Exception {
        String ann = europeanBank.create(200, "register", "ann", "ann@example.org");
        String token = americanBank.logIn(200, "Ann@example.org", "secret");
        assertEquals(List.of(ann), deployment.sql("eu-1", "SELECT id FROM bank.holders WHERE login = 'ann'"));
        americanBank.logIn(401, "ann", "wrong");
        americanBank.logIn(401, "nobody", "secret");
        americanBank.create(409, "register", "other", "ANN@example.org");
        assertEquals("100", americanBank.get(200, "/my/deposit?amounts=100", token));

        deployment.run("migrate", ann + ":bank", "--to", "us-1", "--wait");

        assertEquals("900", europeanBank.get(200, "/my/deposit?amounts=800", europeanBank.logIn(200, "ann", "secret")));
        assertEquals(
                List.of("900"),
                deployment.sql("us-1", "SELECT sum(amount) FROM bank.deposits WHERE holder_id = " + ann));
    }

    @Test
    void its_transactions_are_atomic_and_its_other_threads_keep_the_customer() throws Exception {
        americanBank.create(200, "register", "bob", "bob@example.org");
        String token = americanBank.logIn(200, "bob", "secret");

        europeanBank.get(200, "/my/deposit?amounts=1,2", token);
        europeanBank.get(500, "/my/deposit?amounts=40,-1", token);

        for (String path : List.of("/my/balance", "/my/balance/async", "/my/balance/callable")) {
            assertEquals("3", europeanBank.get(200, path, token), path);
        }
        assertTrue(europeanBank
                .get(200, "/actuator/metrics/hikaricp.connections.max?tag=pool:foreshard-us-1")
                .contains("\"value\":4.0"));
    }

    @Test
    void it_saves_a_customer_only_where_an_annotation_allows_that() throws Exception {
        americanBank.create(500, "save", "eve", "eve@example.org");
        assertTrue(americanBank.log().contains("is saved without a sign-up"));
        String eve = americanBank.create(200, "register", "eve", "eve@example.org");

        europeanBank.create(500, "replace-undeclared", "eve", "second@example.org");
        assertTrue(europeanBank.log().contains("set replacesFound"));
        assertEquals(eve, europeanBank.create(200, "replace", "eve", "third@example.org"));
        assertEquals(
                List.of("third@example.org"),
                deployment.sql("us-1", "SELECT email FROM bank.holders WHERE login = 'eve'"));
    }

    /** An application that trims its names would register the same name twice. {@code strip()} keeps this character. */
    @Test
    void a_name_is_also_looked_up_as_trim_leaves_it() throws Exception {
        europeanBank.create(200, "register", "tim", "tim@example.org");

        americanBank.create(500, "register", "tim%01", "other-tim@example.org");

        assertTrue(americanBank.log().contains("set replacesFound"));
    }

    /** The bank answers 409 for the name of an active holder, and otherwise 400 for the address of one. */
    @Test
    void the_application_itself_refuses_a_replacement_with_a_value_from_another_region() throws Exception {
        europeanBank.create(200, "register", "ida", "ida@example.org");
        europeanBank.create(200, "register", "active-jo", "jo@example.org");
        americanBank.create(200, "register", "active-max", "max@example.org");

        for (BankInstance bank : List.of(europeanBank, americanBank)) {
            bank.create(400, "replace", "ida", "max@example.org");
            bank.create(409, "replace", "active-max", "ida@example.org");
            bank.create(409, "replace", "active-jo", "max@example.org");
        }

        String addresses = "SELECT email FROM bank.holders WHERE login IN ('ida', 'active-max')";
        assertEquals(List.of("ida@example.org"), deployment.sql("eu-1", addresses));
        assertEquals(List.of("max@example.org"), deployment.sql("us-1", addresses));
    }

    @Test
    void a_replacement_cannot_take_the_address_of_a_customer_in_another_region() throws Exception {
        europeanBank.create(200, "register", "kim", "kim@example.org");
        americanBank.create(200, "register", "lee", "lee@example.org");

        europeanBank.create(500, "replace", "kim", "lee@example.org");

        assertEquals(
                List.of("kim@example.org"),
                deployment.sql("eu-1", "SELECT email FROM bank.holders WHERE login = 'kim'"));
        assertEquals(
                List.of("lee"),
                deployment.sql("us-1", "SELECT login FROM bank.holders WHERE email = 'lee@example.org'"));
    }

    @Test
    void flyway_migrates_the_database_of_each_region() {
        for (String partition : List.of("us-1", "eu-1")) {
            assertEquals(
                    List.of("V1__members.sql"),
                    deployment.sql(
                            partition,
                            "SELECT script FROM club.flyway_schema_history WHERE success AND version = '1'"));
        }
    }

    @Test
    @Tag("release")
    void a_customer_with_a_uuid_starts_in_its_region_and_is_found_after_a_move() throws Exception {
        try (BankInstance club = new BankInstance(deployment, "eu", "--foreshard.group=club")) {
            deployment.await("the club", club::hasStarted);
            String id = club.get(200, "/club/join?name=una");
            assertEquals(List.of(id), deployment.sql("eu-1", "SELECT id FROM club.members"));

            deployment.run("migrate", id + ":club", "--to", "us-1", "--wait");
            deployment.sql("us-1", "UPDATE club.members SET name = 'moved'");

            assertEquals("moved", club.get(200, "/club/name?id=" + id));
        }
    }

    /** The instance starts after the set-up, so its migrations use tables of groups. */
    @Test
    void without_a_customer_it_uses_the_tables_of_the_group_only_where_that_is_declared() throws Exception {
        try (BankInstance bank = new BankInstance(deployment, "eu")) {
            deployment.await("the bank", bank::hasStarted);
            americanBank.create(200, "register", "ned", "ned@example.org");

            assertTrue(bank.get(200, "/actuator/health").contains("UP"));
            assertEquals("0", bank.get(200, "/count/branches"));
            bank.get(500, "/count/undeclared");
            assertTrue(bank.log().contains("its statement on bank.holders would miss"));
            assertEquals(
                    deployment.sql("eu-1", "SELECT count(*) FROM bank.holders"),
                    List.of(bank.get(200, "/count/local")));
            assertEquals("1", bank.get(200, "/profiles/ned"));
            assertEquals("0", bank.get(200, "/profiles/nobody"));
            bank.logIn(401, "nobody", "secret");
        }
    }

    @Test
    void a_second_level_cache_that_is_not_declared_safe_stops_the_start() throws Exception {
        try (BankInstance bank = new BankInstance(
                deployment, "eu", "--spring.jpa.properties.hibernate.cache.use_second_level_cache=true")) {
            deployment.await(
                    "the refusal", () -> bank.log().contains("has the regions [io.foreshard.spring.bank.Branch]"));
            assertFalse(bank.log().contains("Started BankApplication"));
        }
    }

    @Test
    void a_look_up_for_a_registration_takes_no_remembered_answer() throws SQLException {
        ForeshardDataSource bank = deployment.dataSource("eu", "bank");
        deployment.sql("us-1", "INSERT INTO bank.holders VALUES (7, 'old', 'old@example.org', '')");
        assertEquals(Optional.of("7"), bank.find("bank.holders.login", "old"));
        deployment.sql("us-1", "UPDATE bank.holders SET login = 'new' WHERE id = 7");

        assertEquals(Optional.empty(), bank.findFresh("bank.holders.login", "old"));
        assertThrows(SQLNonTransientException.class, () -> bank.find("bank.holders.password", "secret"));
    }

    @Test
    void a_group_that_does_not_exist_is_an_error_that_is_not_repeated() {
        try (ForeshardDataSource other = deployment.dataSource("eu", "stock")) {
            SQLException refused = assertThrows(SQLNonTransientException.class, () -> other.signUp("1"));
            assertTrue(String.valueOf(refused.getMessage()).contains("stock is no table group"), refused.getMessage());
        }
        assertEquals(
                2,
                deployment
                        .attempt("tables", "sign-up", "1:stock", "--region", "eu")
                        .code());
    }
}
