package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.PartitionStore.Size;
import io.foreshard.core.store.Role;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the items of a {@link ModelPartitionStore}, under that store's lock. */
record ModelListings(PartitionId self, Map<ItemId, ModelItem> items, Map<String, Home> customers, InstantSource clock) {

    private static final Comparator<String> BY_UTF8_BYTES = Comparator.comparing(text -> Bytes.utf8(text));

    private static final Comparator<ModelItem> BY_ID = Comparator.comparing((ModelItem held) -> held.id.customerId())
            .thenComparing(held -> held.id.itemId(), BY_UTF8_BYTES);

    List<ItemId> known(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        return itemsOf(customerId)
                .filter(held -> BY_UTF8_BYTES.compare(held.id.itemId(), afterItemId.orElse("")) > 0)
                .filter(held -> held.version() > 0 || held.own().role() != Role.INHERIT)
                .sorted(BY_ID)
                .limit(limit)
                .map(held -> held.id)
                .toList();
    }

    List<Listed> present(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        long now = clock.millis();
        return itemsOf(customerId)
                .filter(held -> BY_UTF8_BYTES.compare(held.id.itemId(), afterItemId.orElse("")) > 0)
                .filter(held -> held.content().at(now).value().isPresent())
                .sorted(BY_ID)
                .limit(limit)
                .map(this::listed)
                .toList();
    }

    /** Whole customers, one after the other. */
    ItemPage all(String cursor, int limit) {
        PartitionStore.requirePage(limit);
        List<Listed> left = items.values().stream()
                .filter(held -> held.id.customerId().compareTo(cursor) > 0)
                .filter(held -> held.content().value().isPresent())
                .sorted(BY_ID)
                .map(this::listed)
                .toList();
        if (left.size() < limit) {
            return new ItemPage(left, ItemPage.END);
        }
        String last = left.get(limit - 1).item().customerId();
        Stream<Listed> page =
                left.stream().takeWhile(listed -> listed.item().customerId().compareTo(last) <= 0);
        return new ItemPage(page.toList(), last);
    }

    Size size() {
        long now = clock.millis();
        List<ItemValue> present = items.values().stream()
                .flatMap(held -> held.content().at(now).value().stream())
                .toList();
        return new Size(
                present.size(), present.stream().mapToLong(ItemValue::size).sum());
    }

    private Listed listed(ModelItem held) {
        long bytes = held.content().value().map(ItemValue::size).orElse(0L);
        String home = Optional.ofNullable(customers.get(held.id.customerId()))
                .map(one -> one.partition().name())
                .orElse("");
        return new Listed(held.id, OwnerRules.listed(self, held.own().role(), home), held.version(), bytes);
    }

    private Stream<ModelItem> itemsOf(String customerId) {
        return items.values().stream().filter(held -> held.id.customerId().equals(customerId));
    }
}
