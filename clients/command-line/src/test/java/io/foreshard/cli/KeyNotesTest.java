package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyNotesTest {

    @Test
    void only_a_key_that_is_stored_as_another_item_gets_a_note() {
        KeyNotes notes = new KeyNotes(new KeyRules(List.of(KeyRule.parse("sess:{customer}"))), Set.of("shop"));
        String item = "abc:#key#0#sess:abc#0058f44a";

        assertTrue(notes.about(ItemId.parse("sess:abc")).orElseThrow().endsWith(" as the item " + item));
        for (String typed : List.of(item, "cust42:cart", "sess:shop", "sess:*")) {
            assertEquals(Optional.empty(), notes.about(ItemId.parse(typed)), typed);
        }
    }
}
