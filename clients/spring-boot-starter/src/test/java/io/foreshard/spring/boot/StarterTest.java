package io.foreshard.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.jdbc.Home;
import io.foreshard.spring.CustomerResolver;
import io.foreshard.spring.FindCustomer;
import jakarta.servlet.DispatcherType;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeansException;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.userdetails.User;

/** What the starter does before it reaches any server. A connection of the data source connects at its first statement, so nothing here does. */
class StarterTest {

    static MockEnvironment environment(String... properties) {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("foreshard.sidecar", "redis://127.0.0.1:6400")
                .withProperty("foreshard.group", "shop");
        Stream.of(properties)
                .map(line -> line.split("=", 2))
                .forEach(pair -> environment.setProperty(pair[0], pair[1]));
        return environment;
    }

    private static AnnotationConfigApplicationContext start(String... properties) {
        var context = new AnnotationConfigApplicationContext();
        context.setEnvironment(environment(properties));
        context.register(ForeshardAutoConfiguration.class);
        context.refresh();
        return context;
    }

    /** Returns the status, and the name of the connection that the application gets. */
    private static String serve(MockHttpServletRequest request, String origin, CustomerResolver... own)
            throws Exception {
        try (var context = start("foreshard.customer-from[0]." + origin)) {
            ForeshardDataSource source = context.getBean(ForeshardDataSource.class);
            List<CustomerResolver> resolvers = new ArrayList<>(List.of(own));
            resolvers.add(new OriginResolver(
                    context.getBean(ForeshardProperties.class).customerFrom().get(0), source));
            var response = new MockHttpServletResponse();
            new CustomerFilter(source, resolvers)
                    .doFilter(request, response, (in, out) -> out.getWriter().print(connectionOf(source)));
            assertEquals("none", connectionOf(source), "the scope ends with the request");
            return response.getStatus() + " " + response.getContentAsString().strip();
        }
    }

    static String connectionOf(ForeshardDataSource source) {
        try (Connection connection = source.getConnection()) {
            return connection.toString();
        } catch (SQLException withoutScope) {
            return "none";
        }
    }

    @ParameterizedTest
    @CsvSource({
        "header=X-Tenant, 200 connection of customer 7",
        "header=X-Other, 200 none",
        "path=^/customers/([^/]+), 200 connection of customer a b",
        "path=/([^/]+)$, 400 expected a customer's id without a colon",
        "principal=name, 200 connection of customer ann",
        "principal=username, 200 connection of customer ann",
        "claim=userId, 200 none"
    })
    void aRequestWorksForTheCustomerThatItsOriginNames(String origin, String expected) throws Exception {
        var request = new MockHttpServletRequest("GET", "/shop/customers/a%20b/x:y");
        request.setContextPath("/shop");
        request.addHeader("X-Tenant", "7");
        request.setUserPrincipal(new TestingAuthenticationToken(new User("ann", "", List.of()), ""));

        assertEquals(expected, serve(request, origin));
    }

    @Test
    void anErrorPageKeepsTheCustomer() throws Exception {
        var request = new MockHttpServletRequest("GET", "/7");
        assertEquals("200 connection of customer 7", serve(request, "path=/(.+)"));
        request.setRequestURI("/error");
        request.setDispatcherType(DispatcherType.ERROR);

        assertEquals("200 connection of customer 7", serve(request, "path=/(.+)"));
    }

    @Test
    void aFailedLookUpDoesNotCountAsAnUnknownCustomer() throws Exception {
        CustomerResolver failing = request -> {
            throw new SQLTransientConnectionException("the partition is down");
        };

        assertEquals(
                "503 the customer could not be looked up; try again",
                serve(new MockHttpServletRequest("GET", "/7"), "path=/(.+)", failing));
    }

    @ParameterizedTest
    @CsvSource({
        "foreshard.group=, foreshard.enabled=false",
        "foreshard.maximum-weight=3s, foreshard.maximum-weight",
        "foreshard.customer-from[0].column=users.email, exactly one of",
        "foreshard.customer-from[0].path=/customers, expected a group",
        "spring.datasource.url=jdbc:h2:mem:shop, expected jdbc:postgresql:",
        "spring.datasource.hikari.data-source-class-name=org.postgresql.ds.PGSimpleDataSource, one server"
    })
    void aWrongPropertyStopsTheStart(String property, String expected) {
        String message = NestedExceptionUtils.getMostSpecificCause(
                        assertThrows(BeansException.class, () -> start(property)))
                .toString();

        assertTrue(message.contains(expected), message);
    }

    @Test
    void anApplicationThatWantsOnlyLocalSessionsGetsNoDataSource() {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.setEnvironment(new MockEnvironment().withProperty("foreshard.local-sessions", "true"));
            context.register(ForeshardAutoConfiguration.class);
            context.refresh();

            assertEquals(Map.of(), context.getBeansOfType(ForeshardDataSource.class));
        }
        try (var context = start("foreshard.local-sessions=true")) {
            assertEquals(1, context.getBeansOfType(ForeshardDataSource.class).size());
        }
    }

    @Test
    void localSessionsWithoutSpringSessionInRedisStopTheStart() {
        var context = new AnnotationConfigApplicationContext();
        context.setEnvironment(environment("foreshard.local-sessions=true"));
        context.register(LocalSessionsAutoConfiguration.class);

        String message =
                assertThrows(IllegalStateException.class, context::refresh).toString();
        assertTrue(message.contains("keep the sessions in Redis"), message);
    }

    @Test
    void aPartitionGetsTheSettingsOfThePoolAndKeepsItsAddress() {
        try (var context = start(
                "spring.datasource.hikari.jdbc-url=jdbc:postgresql://near/shop?currentSchema=s&sslmode=disable",
                "spring.datasource.hikari.data-source-properties.socketTimeout=60",
                "spring.datasource.hikari.auto-commit=false",
                "foreshard.urls.eu-2=jdbc:postgresql://pooler/eu-2")) {
            ApplicationPools pools = context.getBean(ApplicationPools.class);
            HikariConfig config = new HikariConfig();
            config.setJdbcUrl("jdbc:postgresql://far/shop");
            pools.configure(new Home("eu-1", "eu", "far", 5432, "shop", 1), config);

            assertFalse(config.isAutoCommit());
            assertEquals("jdbc:postgresql://far/shop", config.getJdbcUrl());
            assertEquals(Map.of("currentSchema", "s", "socketTimeout", "60"), config.getDataSourceProperties());
            pools.configure(new Home("eu-2", "eu", "far", 5432, "shop", 1), config);
            assertEquals("jdbc:postgresql://pooler/eu-2", config.getJdbcUrl());
        }
    }

    interface Misspelled {
        @FindCustomer(column = "users.email", value = "#mail.strip()")
        void login(String email);
    }

    interface Administration {
        @FindCustomer("#id")
        void show(String id);
    }

    /** The method then runs, and gives the application's own answer. */
    @Test
    void anIdThatNoCustomerCanHaveFindsNobody() throws Exception {
        var show = CustomerMethod.of(Administration.class.getMethod("show", String.class))
                .orElseThrow();
        try (var source =
                ForeshardDataSource.builder("redis://127.0.0.1:1", "shop").build()) {
            assertEquals(Optional.of("ab"), show.find(source, show.contextOf(this, new Object[] {"ab"})));
            assertEquals(Optional.empty(), show.find(source, show.contextOf(this, new Object[] {"a:b"})));
        }
    }

    @Test
    void anExpressionMustNameAParameter() throws NoSuchMethodException {
        Method login = Misspelled.class.getMethod("login", String.class);
        String message = assertThrows(IllegalStateException.class, () -> CustomerMethod.of(login))
                .toString();

        assertTrue(message.contains("names #mail: expected one of the parameters [email]"), message);
    }
}
