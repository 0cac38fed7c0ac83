package io.foreshard.core.homes;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a process wants for a customer. The goal decides whether a reservation is made, and when the process stops. The steps that complete a reservation depend
 * on the reservation alone, so that processes with different goals can work on the same one. Immutable.
 */
public sealed interface HomeGoal {

    /** Returns the reservation to ask for, given that the customer has none. It is empty if the present home meets the goal. */
    Optional<HomeEffect.Reserve> needs(CustomerView view);

    /** A new customer is to start in this partition. If it has a home of its own by now, or is getting one, it keeps that one. */
    record FirstHome(PartitionId wanted) implements HomeGoal {

        @Override
        public Optional<HomeEffect.Reserve> needs(CustomerView view) {
            boolean isNew = view.presentRevision() == 0 && !view.hasItems();
            return isNew && !wanted.equals(view.present().partition())
                    ? Optional.of(new HomeEffect.Reserve(view, wanted, Optional.empty()))
                    : Optional.empty();
        }
    }

    /**
     * A customer without data is to have a home that is allowed.
     *
     * @param known the home that has answered for a new item of the customer; the map may know an older one only, if etcd was restored
     * @param wanted the next home, if one is needed
     */
    record AllowedHome(Home known, PartitionId wanted, Predicate<PartitionId> isAllowed) implements HomeGoal {

        @Override
        public Optional<HomeEffect.Reserve> needs(CustomerView view) {
            return isAllowed.test(view.present().partition())
                    ? Optional.empty()
                    : Optional.of(new HomeEffect.Reserve(view, wanted, Optional.empty()));
        }
    }

    /**
     * The customer's future items are to be created in this partition. The items that exist stay where they are.
     *
     * @param name of the move, for the customer's entry in the map
     */
    record Handover(PartitionId target, String name) implements HomeGoal {

        @Override
        public Optional<HomeEffect.Reserve> needs(CustomerView view) {
            return target.equals(view.present().partition())
                    ? Optional.empty()
                    : Optional.of(new HomeEffect.Reserve(view, target, Optional.of(name)));
        }
    }

    /**
     * A customer without data is to return to the home of the default rule, after which its entry can be removed. If its home has changed meanwhile, it stays.
     *
     * @param seenRevision of the customer's entry
     */
    record RuleHome(PartitionId byRule, long seenRevision) implements HomeGoal {
        @Override
        public Optional<HomeEffect.Reserve> needs(CustomerView view) {
            return view.presentRevision() == seenRevision && !view.hasItems()
                    ? Optional.of(new HomeEffect.Reserve(view, byRule, Optional.empty()))
                    : Optional.empty();
        }
    }

    /** What another process has begun is to be completed. */
    record Completion() implements HomeGoal {

        @Override
        public Optional<HomeEffect.Reserve> needs(CustomerView view) {
            return Optional.empty();
        }
    }
}
