package io.foreshard.core.homes;

import io.foreshard.core.Home;
import java.util.Optional;

/**
 * What a change has learned since it last looked at etcd. Immutable.
 *
 * @param needed the reservation that the goal asks for; the goal is asked once per look, since a policy may change at any time
 * @param reservation the one that was found or made
 * @param home where the customer's items are created, as far as this process knows
 */
record HomeFacts(
        CustomerView view,
        Optional<HomeEffect.Reserve> needed,
        Optional<Reservation> reservation,
        KnownItems items,
        Home home) {

    static HomeFacts of(CustomerView view, HomeGoal goal) {
        Home present = view.reservation().map(Reservation::present).orElse(view.present());
        return new HomeFacts(view, goal.needs(view), view.reservation(), KnownItems.NONE, present);
    }

    HomeFacts after(HomePhase phase, HomeSignal signal) {
        if (signal instanceof HomeSignal.Reserved reserved) {
            return new HomeFacts(view, needed, Optional.of(reserved.reservation()), items, home);
        }
        if (signal instanceof HomeSignal.Entries entries) {
            return with(items.withEntries(entries.homes()));
        }
        if (signal instanceof HomeSignal.Listed listed) {
            return phase == HomePhase.COMPARING
                    ? with(items.withAtNext(listed.items()))
                    : with(KnownItems.listed(listed.items(), phase == HomePhase.LISTING));
        }
        return this;
    }

    HomeFacts opened() {
        return new HomeFacts(
                view, needed, reservation, items, reservation.orElseThrow().next());
    }

    private HomeFacts with(KnownItems known) {
        return new HomeFacts(view, needed, reservation, known, home);
    }
}
