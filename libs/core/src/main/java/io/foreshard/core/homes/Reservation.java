package io.foreshard.core.homes;

import io.foreshard.core.Home;
import java.util.Optional;

/**
 * An epoch that is kept in etcd for the next home of a customer. A customer has at most one, and whichever process finds it may complete it. Immutable.
 *
 * @param present where the customer's items are created until then
 * @param presentRevision mod-revision of the customer's entry, 0 if there is none
 * @param next what the stores are to hold
 * @param revision mod-revision of the reservation
 * @param handover the name of the move if the customer may have items
 */
public record Reservation(
        String customerId, Home present, long presentRevision, Home next, long revision, Optional<String> handover) {}
