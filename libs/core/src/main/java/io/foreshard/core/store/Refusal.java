package io.foreshard.core.store;

import io.foreshard.core.Home;

/** Why a store did not do what a client asked. None of these has had an effect. */
public sealed interface Refusal {

    /** The epoch is too low; this is the home. Only an OWNER or a store released by a commit returns it. */
    record Stale(Home home) implements Refusal {}

    /** The item is frozen: a move is being decided. Wait a moment, then ask the map. */
    record Frozen() implements Refusal {}

    /** Another writer has its turn at the item, see {@link KeyReservation}. Retry. */
    record Reserved() implements Refusal {}

    /** This store does not own the item and does not know the owner. */
    record AskMap() implements Refusal {}

    /** The epoch is higher than this store has seen: its last copy or its activation is on the way. Retry. */
    record NotReady() implements Refusal {}

    /** This store is the home and would have taken the write, but that was only for a known customer, and the store has never held an item of this one. */
    record UnknownCustomer() implements Refusal {}
}
