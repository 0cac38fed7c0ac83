package io.foreshard.flink.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.functions.util.ListCollector;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MapChangesTest {

    @ParameterizedTest
    @CsvSource({"i:ann:cart:7, ITEM, ann, cart:7", "c:ann, CUSTOMER, ann,"})
    void aTombstoneIsTheRemovalOfItsEntry(String key, MapScope scope, String customerId, String itemId) {
        ShardMapChange removal = ofTombstone(key).get(0);

        assertEquals(scope, removal.getScope());
        assertEquals(customerId, removal.getCustomerId());
        assertEquals(itemId, removal.getItemId());
        assertTrue(MapChanges.isFromTombstone(removal));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rule", "", "i:ann", "c:ann:cart"})
    void aTombstoneOfAnotherKeyIsDropped(String key) {
        assertEquals(List.of(), ofTombstone(key));
    }

    private static List<ShardMapChange> ofTombstone(String key) {
        List<ShardMapChange> changes = new ArrayList<>();
        Received<ShardMapChange> tombstone =
                new Received<>(new RecordPosition("shard-map", 0, 7, 0), key.getBytes(UTF_8), null);
        new MapChanges().flatMap(tombstone, new ListCollector<>(changes));
        return changes;
    }
}
