package io.foreshard.stack.residency;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Writes, reads and moves customers as an application in one region does, also while stores restart. Every customer has a key and a row, which move together.
 *
 * @param firstHome the PostgreSQL partition in which {@link #create} puts a customer
 */
record ShopCustomers(ShopDeployment deployment, String region, String firstHome, ForeshardDataSource shop) {

    static final String IN_DOUBT = "is in doubt";

    ShopCustomers(ShopDeployment deployment, String region, String firstHome) {
        this(deployment, region, firstHome, deployment.dataSource(region));
    }

    /** While a sidecar takes its own partition for down, it creates new customers elsewhere. */
    void create(String customer, String value) throws Exception {
        write(customer, value);
        move(customer, firstHome);
    }

    void write(String customer, String value) throws Exception {
        assertEquals("OK", ask(sidecar -> sidecar.set(customer + ":cart", value)));
        ShopDeployment.sql(
                shop,
                customer,
                "INSERT INTO public.accounts (id, note) VALUES ('%s', '%s') ON CONFLICT (id) DO UPDATE SET note = excluded.note"
                        .formatted(customer, value));
    }

    void expect(String customer, String value) throws Exception {
        assertEquals(value, get(customer + ":cart"));
        assertEquals(
                List.of(value),
                ShopDeployment.sql(shop, customer, "SELECT note FROM public.accounts WHERE id = '" + customer + "'"));
    }

    void expectRefusal(String customer) throws Exception {
        assertContains(get(customer + ":cart"), "UNAVAILABLE", IN_DOUBT, "run foreshard reconcile");
        var refused = assertThrows(
                IllegalStateException.class,
                () -> deployment.sql(firstHome, "SELECT foreshard_tables.enter('shop', '" + customer + "')"));
        assertContains(refused.toString(), "FS001", IN_DOUBT);
    }

    String get(String key) throws Exception {
        return ask(sidecar -> String.valueOf(sidecar.get(key)));
    }

    /** Returns the first answer that is a value or a refusal in doubt. Other errors belong to a store that is restarting. */
    private String ask(Function<Jedis, String> command) throws Exception {
        AtomicReference<String> answer = new AtomicReference<>("");
        Await.atMost(Duration.ofMinutes(1))
                .everyMillis(100)
                .until(() -> "an answer after " + answer + deployment.logs(), () -> {
                    try (Jedis sidecar = deployment.connect(region)) {
                        sidecar.readwrite();
                        answer.set(command.apply(sidecar));
                        return true;
                    } catch (JedisDataException e) {
                        answer.set(e.toString());
                        return e.toString().contains(IN_DOUBT);
                    }
                });
        return requireNonNull(answer.get());
    }

    /** An executor refuses moves for a moment after a store has restarted. */
    void move(String subject, String partition) {
        AtomicReference<String> said = new AtomicReference<>("");
        Await.atMost(Duration.ofMinutes(1))
                .everyMillis(500)
                .until(() -> "the move of " + subject + ": " + said + deployment.logs(), () -> {
                    ShopDeployment.Outcome outcome =
                            deployment.attempt("migrate", subject, "--to", partition, "--wait", "--timeout", "50");
                    said.set(outcome.text());
                    return outcome.code() == 0;
                });
    }

    /** Returns the sidecar's error, or an empty text if it has answered. */
    String refusalOf(Consumer<Jedis> command) {
        try (Jedis sidecar = deployment.connect(region)) {
            sidecar.readwrite();
            command.accept(sidecar);
            return "";
        } catch (JedisDataException e) {
            return String.valueOf(e.getMessage());
        }
    }

    static void assertContains(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), () -> "no '" + part + "' in: " + text));
    }
}
