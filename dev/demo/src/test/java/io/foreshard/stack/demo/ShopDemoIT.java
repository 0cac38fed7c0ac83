package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shop of examples/shop in three regions, while its customers' rows follow them. */
@Tag("stack")
@Tag("release")
class ShopDemoIT {

    @TempDir
    private Path folder;

    @Test
    void customers_move_while_they_buy_and_every_purchase_is_found() throws IOException {
        Path json = folder.resolve("demo.json");
        int code = Demo.commandLine().execute("--tables", "--run-folder=" + folder.resolve("run"), "--json=" + json);
        assertEquals(0, code);
        JsonNode result = new ObjectMapper().readTree(json.toFile());
        JsonNode activity = result.required("activity");
        assertTrue(activity.required("forecasts").asLong() > 0, activity::toString);
        assertTrue(activity.required("prefetched_reads").asLong() > 0, activity::toString);
        JsonNode tables = result.required("tables");
        assertTrue(tables.required("customers_moved").asLong() > 0, tables::toString);
        assertTrue(tables.required("purchases").asLong() > 100, tables::toString);
        assertEquals(
                0, tables.required("lost").asLong() + tables.required("doubled").asLong(), tables::toString);
        // On an overloaded machine a customer may wait for longer than the data source does.
        assertTrue(tables.required("errors").asLong() <= 5, tables::toString);
    }
}
