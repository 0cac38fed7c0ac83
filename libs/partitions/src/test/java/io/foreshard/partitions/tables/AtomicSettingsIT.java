package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.ChildProcess;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * With the option {@code atomic}, a rollback undoes what a request has set for its session. The request for {@code /show} stands for any code that then runs on
 * the connection, such as an error page. In Express, no query can follow the rollback.
 */
@SuppressWarnings("try") // most shops only have to run
class AtomicSettingsIT extends MiddlewareFixture {
    private static final String NEW_CONNECTION = "shop||\"$user\", public";

    AtomicSettingsIT() throws SQLException {}

    @BeforeAll
    void createRoles() throws SQLException {
        var _ = regions.asSuperuser(TwoRegions.A, """
                CREATE ROLE shop SUPERUSER ROLE app; CREATE ROLE tenant_2 SUPERUSER ROLE app; CREATE ROLE tenant_5 SUPERUSER ROLE app""");
    }

    @BeforeEach
    void createFunctions() throws SQLException {
        regions.run(TwoRegions.A, """
                CREATE OR REPLACE FUNCTION choose(id text) RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', id, false)$$;
                CREATE OR REPLACE FUNCTION settings() RETURNS text LANGUAGE sql
                    AS $$SELECT concat(current_user, '|', current_setting('app.tenant', true), '|', current_setting('search_path'))$$""");
    }

    @ParameterizedTest
    @EnumSource(names = {"DJANGO", "RAILS"})
    void aRequestThatSetsItsTenantForTheSessionIsWarnedOnce(Framework framework) throws Exception {
        try (ChildProcess process = startAtomic(framework)) {
            assertEquals(200, set("local", "7"));
            assertEquals(200, set("local", "7"));
            assertEquals(0, linesWith(process, "use SET LOCAL"));
            assertEquals(200, set("session", "7"));
            assertEquals(200, set("session", "7"));
            assertEquals(1, linesWith(process, "use SET LOCAL"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DJANGO, session parameters composed",
        "DJANGO, function",
        "DJANGO, driver role path",
        "RAILS, session parameters",
        "RAILS, function",
        "RAILS, driver role path"
    })
    void aRollbackDoesNotBringThePreviousTenantBack(Framework framework, String ways) throws Exception {
        try (var _ = startAtomic(framework)) {
            for (String way : ways.split(" ", -1)) {
                for (String failure : List.of("/failed", "/swallowed")) {
                    assertEquals(200, set(way, "2"));
                    assertTrue(settings().contains("2"), way);
                    assertEquals(500, set(way + failure, "5"));
                    assertEquals(NEW_CONNECTION, settings(), way + failure);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DJANGO", "RAILS"})
    void aRollbackDoesNotBringBackWhatARequestWithoutACustomerHasSet(Framework framework) throws Exception {
        try (var _ = startAtomic(framework)) {
            for (String way : List.of("role", "path", "session")) {
                assertEquals(
                        200, post("/set/" + way, NAMED, "false", CUSTOMER, "2").statusCode());
                assertEquals(500, set(way + "/failed", "5"));
                assertEquals(NEW_CONNECTION, settings(), way);
            }
        }
    }

    /** Neither the text of such a request nor a comparison shows what it has set. */
    @ParameterizedTest
    @CsvSource({"DJANGO, function", "DJANGO, driver", "RAILS, function", "RAILS, driver"})
    void aNamedSettingIsResetFromTheFirstRequestOn(Framework framework, String way) throws Exception {
        try (var _ = startAtomic(framework, "App.Tenant")) {
            assertEquals(NEW_CONNECTION, settings());
            assertEquals(200, post("/set/" + way, NAMED, "false", CUSTOMER, "2").statusCode());
            assertTrue(settings().contains("2"));
            assertEquals(500, set(way + "/failed", "5"));
            assertEquals(NEW_CONNECTION, settings());
        }
    }

    /** A request without a customer has no transaction, like the middlewares before Foreshard's. */
    @ParameterizedTest
    @EnumSource(names = {"DJANGO", "RAILS"})
    void whatWasSetOutsideTheTransactionStays(Framework framework) throws Exception {
        try (var _ = startAtomic(framework)) {
            assertEquals(200, set("local", "2"));
            assertEquals(
                    200, post("/set/session", NAMED, "false", CUSTOMER, "2").statusCode());
            assertEquals(500, set("local/failed", "5"));
            assertEquals("shop|2|\"$user\", public", settings(), "a value that a SET LOCAL also had");

            assertEquals(
                    200, post("/set/session", NAMED, "false", CUSTOMER, "5").statusCode());
            assertEquals(200, set("localrole", "2"));
            assertEquals(500, set("localrole/swallowed", "2"));
            assertEquals("shop|5|\"$user\", public", settings());

            assertEquals(200, set("role", "2"));
            assertEquals(500, set("role/failed", "5"));
            assertEquals("shop|5|\"$user\", public", settings());
        }
    }

    /** The shop takes the role {@code shop} when it connects. */
    private ChildProcess startAtomic(Framework framework, String... sessionSettings) throws Exception {
        Map<String, String> options = Map.of(
                "ATOMIC",
                "1",
                "CONN_MAX_AGE",
                "600",
                "AT_CONNECT",
                "1",
                "SESSION_SETTINGS",
                String.join(" ", sessionSettings));
        ChildProcess process = start(framework, regions.server(TwoRegions.A).port(), "foreshard", options);
        try {
            awaitStart(process);
            return process;
        } catch (Exception e) {
            process.close();
            throw e;
        }
    }

    private int set(String way, String tenant) throws Exception {
        return post("/set/" + way, FOUND, "true", CUSTOMER, tenant).statusCode();
    }

    private String settings() throws Exception {
        return post("/show", NAMED, "false").body();
    }
}
