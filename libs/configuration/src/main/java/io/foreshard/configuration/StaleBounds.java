package io.foreshard.configuration;

import io.foreshard.core.ItemId;
import io.foreshard.core.keys.ClientKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The option {@code staleIfError} of all key rules. Immutable. */
public record StaleBounds(BoundedKeys keys, List<KeyRuleEntry.WithBound> entries) {

    public static final StaleBounds NONE = of(List.of(), List.of());

    public StaleBounds {
        entries = List.copyOf(entries);
    }

    public static StaleBounds of(List<String> boundedKeys, List<KeyRuleEntry> all) {
        return new StaleBounds(
                new BoundedKeys(boundedKeys, all),
                all.stream()
                        .filter(KeyRuleEntry.WithBound.class::isInstance)
                        .map(KeyRuleEntry.WithBound.class::cast)
                        .toList());
    }

    public boolean isOn() {
        return !entries.isEmpty();
    }

    /** The first entry that covers the item's key counts. Of a key that is too long for an id, too little is known to match it. */
    public Optional<Duration> boundOf(ItemId item) {
        ClientKey key = ClientKey.of(item);
        if (!key.complete() || keys.of(item) == BoundedKeys.Caching.NEVER) {
            return Optional.empty();
        }
        return entries.stream()
                .filter(entry -> entry.covers(key, keys.rules()))
                .findFirst()
                .map(KeyRuleEntry.WithBound::staleIfError);
    }
}
