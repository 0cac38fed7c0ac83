package io.foreshard.sidecar;

import static io.foreshard.sidecar.ModelSidecar.EU_1;
import static io.foreshard.sidecar.ModelSidecar.US_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScanIT {

    private ModelSidecar sidecar;
    private RawConnection client;

    @BeforeEach
    void start() throws IOException {
        sidecar = new ModelSidecar(List.of(EU_1));
        client = new RawConnection(sidecar.port());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        sidecar.close();
    }

    /** A page: its cursor, and its keys behind it. */
    private List<String> page(String... call) throws IOException {
        List<String> strings = new ArrayList<>();
        String reply = client.call(call);
        assertTrue(reply.startsWith("*2\r\n$"), reply);
        String[] lines = reply.split("\r\n", -1);
        for (String line : lines) {
            if (!line.isEmpty() && !line.startsWith("$") && !line.startsWith("*")) {
                strings.add(line);
            }
        }
        return strings;
    }

    private void move(ItemId item) {
        PartitionStore from = Objects.requireNonNull(sidecar.stores.get(EU_1));
        PartitionStore to = Objects.requireNonNull(sidecar.stores.get(US_1));
        Fence fence = new Fence(1000, 1);
        ItemSnapshot copy = from.inspect(item).snapshot().orElseThrow();
        from.execute(item, new StoreCommand.Freeze(fence));
        to.execute(item, new StoreCommand.InstallShadow(fence, copy, 0));
        to.execute(item, new StoreCommand.Prepare(fence, copy));
        sidecar.exceptions.put(item, new Home(US_1, 1000));
        to.execute(item, new StoreCommand.Activate(fence));
        from.execute(item, new StoreCommand.Release(fence, US_1));
    }

    @Test
    void it_lists_what_one_customer_has_wherever_that_lives() throws IOException {
        client.call("MSET", "cust42:a", "1", "cust42:b", "2", "cust42:c", "3", "cust421:a", "4", "d:a", "5");
        client.call("HSET", "cust42:h", "f", "v");
        move(new ItemId("cust42", "b"));
        move(new ItemId("cust42", "c"));
        assertEquals(":1\r\n", client.call("DEL", "cust42:c"));
        List<String> found = page("SCAN", "0", "MATCH", "cust42:*");
        assertEquals("0", found.get(0));
        assertEquals(
                Set.of("cust42:a", "cust42:b", "cust42:h"),
                new TreeSet<>(found.subList(1, found.size())),
                "c is deleted");
        assertEquals(
                List.of("0", "cust42:a"), page("scan", "0", "count", "5", "match", "cust42:?", "MATCH", "cust42:a*"));
        assertEquals(List.of("0"), page("SCAN", "0", "MATCH", "nobody:*"));
    }

    @Test
    void a_scan_in_pages_misses_nothing_that_was_there_all_the_time() throws IOException {
        Set<String> stay = new TreeSet<>();
        for (int i = 0; i < 3500; i++) {
            client.call("SET", "many:" + i, "v");
            if (i % 7 != 0) {
                stay.add("many:" + i);
            }
        }
        Set<String> found = new TreeSet<>();
        String cursor = "0";
        int pages = 0;
        sidecar.listings.set(0);
        do {
            List<String> page = page("SCAN", cursor, "MATCH", "many:*", "COUNT", "10");
            cursor = page.get(0);
            found.addAll(page.subList(1, page.size()));
            for (int i = 7 * 100 * pages; i < 7 * 100 * (pages + 1) && i < 3500; i += 7) {
                client.call("DEL", "many:" + i);
            }
            pages++;
        } while (!cursor.equals("0"));
        assertTrue(pages > 1, "pages " + pages);
        assertTrue(found.containsAll(stay));
        assertEquals(sidecar.stores.size(), sidecar.listings.get(), "one listing for all pages");
    }

    @Test
    void a_search_through_all_customers_is_bounded() throws IOException {
        PartitionStore store = Objects.requireNonNull(sidecar.stores.get(EU_1));
        for (int i = 0; i <= 10_000; i++) {
            store.apply(new ItemId("c" + i, "a"), 1, new Mutation.Add(1));
        }

        assertTrue(client.call("KEYS", "c*").startsWith("-UNSUPPORTED a pattern that names no customer is limited"));
        assertEquals(List.of("0", "c9999:a"), page("SCAN", "0", "MATCH", "c9999*"));
    }

    /** As at another sidecar. */
    @Test
    void another_connection_can_continue_and_sees_what_was_written_meanwhile() throws IOException {
        String[] items = new String[2 * 2_000 + 1];
        items[0] = "MSET";
        for (int i = 0; i < 2_000; i++) {
            items[2 * i + 1] = "many:" + i;
            items[2 * i + 2] = "v";
        }
        assertEquals("+OK\r\n", client.call(items));
        List<String> first = page("SCAN", "0", "MATCH", "many:*");
        assertEquals(1_001, first.size());
        try (RawConnection other = new RawConnection(sidecar.port())) {
            String rest = other.call("SCAN", first.get(0), "MATCH", "many:*");
            assertTrue(rest.startsWith("*2\r\n$1\r\n0\r\n*1000\r\n"), rest.substring(0, 40));
            first.subList(1, first.size()).forEach(key -> assertFalse(rest.contains("\n" + key + "\r")));
        }
    }

    @Test
    void what_it_cannot_do_is_refused() throws IOException {
        for (String pattern : List.of("[a-c]:*", "cust42:[ab]")) {
            String reply = client.call("SCAN", "0", "MATCH", pattern);
            assertTrue(reply.startsWith("-UNSUPPORTED a pattern may have"), pattern + reply);
        }
        assertEquals("-ERR invalid cursor\r\n", client.call("SCAN", "x", "MATCH", "c:*"));
        assertEquals("-ERR syntax error\r\n", client.call("SCAN", "0", "MATCH"));
        assertEquals("-ERR syntax error\r\n", client.call("SCAN", "0", "COUNT", "0", "MATCH", "c:*"));
    }
}
