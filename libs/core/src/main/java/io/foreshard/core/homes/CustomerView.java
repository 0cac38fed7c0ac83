package io.foreshard.core.homes;

import io.foreshard.core.Home;
import java.util.Optional;

/**
 * What etcd holds of a customer, at one revision. Immutable.
 *
 * @param present the home by the customer's entry, or else by the default rule
 * @param presentRevision mod-revision of the customer's entry, 0 if there is none
 * @param hasItems whether an item has an entry of its own; the rows of table groups do not count
 * @param forgottenUpTo an entry up to this epoch may have been removed on purpose
 */
public record CustomerView(
        String customerId,
        Home present,
        long presentRevision,
        boolean hasItems,
        EpochOffset offset,
        long forgottenUpTo,
        Optional<Reservation> reservation) {

    /**
     * What is added to a revision to make an epoch of it. It is 0 until etcd is restored from a backup.
     *
     * @param revision mod-revision of the key that holds it, 0 if there is none
     */
    public record EpochOffset(long value, long revision) {}
}
