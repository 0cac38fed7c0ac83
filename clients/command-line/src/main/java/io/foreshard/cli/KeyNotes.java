package io.foreshard.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.keys.KeyRules;
import java.util.Optional;
import java.util.Set;

/** Commands name items. An operator who types a client's key instead would get an answer about an item that nobody uses, so a note names the right one. */
public record KeyNotes(KeyRules rules, Set<String> tableGroups) {

    public static KeyNotes of(ForeshardConfiguration configuration) {
        return new KeyNotes(
                new KeyRules(configuration.sidecar().keyRules()),
                configuration.tables().keySet());
    }

    /** Empty if the key that spells this item leads to it. */
    public Optional<String> about(ItemId typed) {
        if (tableGroups.contains(typed.itemId()) || typed.itemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return Optional.empty();
        }
        ItemId used = rules.map(0, typed.key().getBytes(UTF_8)).item();
        return used.equals(typed)
                ? Optional.empty()
                : Optional.of("note: this command takes items, and sidecar.keyRules stores the key " + typed
                        + " as the item " + used);
    }
}
