package io.foreshard.sidecar;

import static io.foreshard.sidecar.ModelSidecar.EU_1;
import static io.foreshard.sidecar.ModelSidecar.US_1;
import static io.foreshard.sidecar.TransactionsIT.last;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.sidecar.routing.StoreWrites;
import io.foreshard.simulation.ModelPartitionStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A key moves, or begins a second life with the version of its first, between a read and the write that depends on it. It starts no server. */
class SecondLifeIT {

    private static final DefaultRule RULE = new DefaultRule(List.of(EU_1), 1);
    private static final ItemId ITEM = new ItemId("c", "n");
    private static final Home NEXT_HOME = new Home(US_1, 5);
    private static final Duration RETRY_WINDOW = Duration.ofMinutes(1);
    private static final String WATCHED = "WATCH c:n;MULTI;INCR c:n;EXEC";

    private volatile Duration clockAhead = Duration.ZERO;
    private final PartitionStore first =
            new ModelPartitionStore(EU_1, () -> Instant.now().plus(clockAhead), RETRY_WINDOW);
    private final PartitionStore second = new ModelPartitionStore(US_1, Instant::now, RETRY_WINDOW);

    /** Each takes the place of one call to a store. */
    private final Queue<StoreWrites> nextCalls = new ConcurrentLinkedQueue<>();

    private ModelSidecar sidecar;
    private RawConnection client;

    @BeforeEach
    void start() throws IOException {
        List.of(first, second).forEach(store -> store.initialize(RULE));
        sidecar = ModelSidecar.on(
                RULE,
                Map.of(EU_1, first, US_1, second),
                Map.of("sidecar.requestTimeout", "30s", "sidecar.freezeWaitBound", "30s"),
                (store, batch, writes) -> nextCalls.isEmpty()
                        ? store.apply(batch, writes)
                        : nextCalls.remove().apply(store, batch, writes));
        client = new RawConnection(sidecar.port());
        client.call("READWRITE");
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        sidecar.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                WATCHED + "| 100",
                "MULTI;INCR c:n;EXEC | 101",
                "INCRBYFLOAT c:n 0.5 | 100.5",
                "EVAL return(redis.call([[incr]],KEYS[1])) 1 c:n | 101",
                "EVAL return(redis.call([[get]],KEYS[1])==ARGV[1])and(redis.call([[del]],KEYS[1])) 1 c:n 10 | 100"
            })
    void a_paused_write_does_not_hit_the_second_life(String commands, String value) throws IOException {
        client.call("SET", "c:n", "10");
        beforeNextWrite(() -> beginSecondLife("100"));

        last(client, commands.split(";"));

        assertValue("c:n", value);
    }

    @Test
    void a_paused_rename_does_not_delete_the_second_life_unseen() throws IOException {
        client.call("SET", "c:n", "10");
        nextCalls.add(PartitionStore::apply);
        beforeNextWrite(() -> beginSecondLife("100"));

        assertEquals("+OK\r\n", client.call("RENAME", "c:n", "d:n"));

        assertValue("d:n", "100");
    }

    @Test
    void a_watch_notices_a_second_life_with_the_same_value_however_soon_it_begins() throws IOException {
        last(client, "SET c:n 10", "WATCH c:n");
        beginSecondLife("10");

        assertEquals("*-1\r\n", last(client, "MULTI", "INCR c:n", "EXEC"));
    }

    @Test
    void a_watch_survives_a_move() throws IOException {
        last(client, "SET c:n 10", "WATCH c:n");
        sidecar.move(ITEM, NEXT_HOME.epoch());

        assertEquals("*1\r\n:11\r\n", last(client, "MULTI", "INCR c:n", "EXEC"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_transaction_whose_key_moves_takes_effect_once(boolean isAppliedBefore) throws IOException {
        client.call("SET", "c:n", "10");
        nextCalls.add((store, batch, writes) -> {
            if (isAppliedBefore) {
                var _ = store.apply(batch, writes);
            }
            sidecar.move(ITEM, NEXT_HOME.epoch());
            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "the connection broke", null);
        });

        assertEquals("*1\r\n:11\r\n", last(client, WATCHED.split(";")));

        assertValue("c:n", "11");
    }

    @Test
    void the_first_transaction_of_a_new_customer_follows_it_to_its_first_home() throws IOException {
        beforeNextWrite(this::assignNextHome);

        assertEquals("*1\r\n:1\r\n", last(client, WATCHED.split(";")));
    }

    private void beforeNextWrite(Runnable meanwhile) {
        nextCalls.add((store, batch, writes) -> {
            meanwhile.run();
            return store.apply(batch, writes);
        });
    }

    private void beginSecondLife(String value) {
        var deleted = first.apply(ITEM, 1, new Mutation.Delete(false));
        clockAhead = RETRY_WINDOW.multipliedBy(2);
        first.trim(0);
        assertEquals(1, first.sweep("", 10, Duration.ZERO).forgotten(), deleted::toString);
        assignNextHome();
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8(value)),
                new Mutation.Expiry.Never(),
                Mutation.Condition.ALWAYS,
                false);
        var created = second.apply(ITEM, NEXT_HOME.epoch(), put);
        assertEquals(1, second.inspect(ITEM).snapshot().orElseThrow().version(), created::toString);
    }

    private void assignNextHome() {
        assertTrue(first.assignCustomer("c", NEXT_HOME) && second.assignCustomer("c", NEXT_HOME));
    }

    private void assertValue(String key, String value) throws IOException {
        assertEquals("$" + value.length() + "\r\n" + value + "\r\n", client.call("GET", key));
    }
}
