package io.foreshard.simulation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.simulation.ModelEtcd.Compare;
import java.util.List;
import java.util.Optional;

/** Who owns what, by the model etcd at this moment: the item's entry, else the customer's, else the rule. */
record ShardMapView(ModelEtcd etcd, DefaultRule rule) {

    Home home(ItemId item) {
        return etcd.get(itemKey(item), Home.class).orElseGet(() -> homeOfCustomer(item));
    }

    /** The item's own entry, which it has once it has moved. */
    Optional<Home> entry(ItemId item) {
        return etcd.get(itemKey(item), Home.class);
    }

    /** Returns the item's own entry, or else the one that it inherits. */
    Optional<Home> entryFor(ItemId item) {
        return entry(item).or(() -> etcd.get(customerKey(item), Home.class).filter(any -> !ModelRows.isOf(item)));
    }

    /** Where the customer's new items are created. */
    Home homeOfCustomer(ItemId item) {
        return etcd.get(customerKey(item), Home.class).orElseGet(() -> rule.homeOf(item.customerId()));
    }

    /** What a transaction has to compare so that the home is still the present one. */
    List<Compare> unchanged(ItemId item) {
        Compare own = etcd.unchanged(itemKey(item));
        return own.modified() > 0 ? List.of(own) : List.of(own, etcd.unchanged(customerKey(item)));
    }

    static ItemId wholeCustomer(ItemId item) {
        return new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER);
    }

    static boolean isWholeCustomer(ItemId item) {
        return item.itemId().equals(ItemId.WHOLE_CUSTOMER);
    }

    static String itemKey(ItemId item) {
        return "map/i/" + item.key();
    }

    static String customerKey(ItemId item) {
        return "map/c/" + item.customerId();
    }
}
