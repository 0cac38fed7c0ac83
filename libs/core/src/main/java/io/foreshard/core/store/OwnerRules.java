package io.foreshard.core.store;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import java.util.Optional;

/** Decides what a store may do with an item, by the item's role there. All methods are pure functions. */
public final class OwnerRules {

    /** The home of a customer who is being erased, in the map and in the stores. */
    public static final PartitionId CLOSED = new PartitionId("closed-for-erasure");

    /** The home that a store names for data which it should own and has lost. Such data are refused until an operator repairs them. */
    public static final PartitionId IN_DOUBT = new PartitionId("closed-until-reconcile");

    private OwnerRules() {}

    /**
     * Returns the record that counts at this store. That is the item's own if it has a role, and otherwise follows from the customer's record or from the
     * rule. The fence and whether the attempt is closed always come from the item's own record.
     */
    public static OwnerRecord effective(
            PartitionId self, String customerId, OwnerRecord own, Optional<Home> customer, DefaultRule rule) {
        if (own.role() != Role.INHERIT) {
            return own;
        }
        Home home = customer.orElseGet(() -> rule.homeOf(customerId));
        Optional<MoveMarker> marker = MoveMarker.of(customer);
        if (marker.isPresent()) {
            return switch (marker.get()) {
                case COPYING -> effective(self, customerId, own, Optional.of(new Home(self, home.epoch())), rule);
                case COPYING_BY_RULE -> effective(self, customerId, own, Optional.empty(), rule);
                case FROZEN ->
                    new OwnerRecord(Role.FROZEN, home.epoch(), own.fence(), own.closed(), true, Optional.empty());
                case SHADOW ->
                    new OwnerRecord(Role.SHADOW, 0, new Fence(home.epoch(), 0), false, false, Optional.empty());
                case PREPARED ->
                    new OwnerRecord(Role.PREPARED, home.epoch(), own.fence(), own.closed(), false, Optional.empty());
            };
        }
        boolean isHere = home.partition().equals(self);
        return new OwnerRecord(
                isHere ? Role.OWNER : Role.RELEASED,
                home.epoch(),
                own.fence(),
                own.closed(),
                false,
                isHere ? Optional.empty() : Optional.of(home.partition()));
    }

    /**
     * Returns the role under which a store lists a key, so that the copies of a customer's migration do not pass for keys that live there.
     *
     * @param customersHome by the store's record; empty if it has none
     */
    public static Role listed(PartitionId self, Role own, String customersHome) {
        if (own != Role.INHERIT || customersHome.isEmpty() || customersHome.equals(self.name())) {
            return own;
        }
        return MoveMarker.named(customersHome)
                .map(marker -> switch (marker) {
                    case COPYING, COPYING_BY_RULE, FROZEN -> Role.INHERIT;
                    case SHADOW -> Role.SHADOW;
                    case PREPARED -> Role.PREPARED;
                })
                .orElse(Role.RELEASED);
    }

    /** Returns why this store refuses a write or a strict read that carries this epoch, or empty if it accepts them. */
    public static Optional<Refusal> refusal(PartitionId self, OwnerRecord effective, long epoch) {
        return switch (effective.role()) {
            case OWNER -> refusalOfOwner(self, effective.epoch(), epoch);
            case PREPARED -> refusalOfSilent(effective.epoch(), epoch, Optional.empty());
            case FROZEN -> refusalOfSilent(effective.epoch(), epoch, Optional.of(new Refusal.Frozen()));
            case RELEASED -> refusalOfReleased(effective, epoch);
            // A caller with the epoch of this very attempt has seen its commit, and the final copy is on its way.
            case SHADOW ->
                Optional.of(effective.fence().epoch() == epoch ? new Refusal.NotReady() : new Refusal.AskMap());
            case INHERIT -> Optional.of(new Refusal.AskMap());
        };
    }

    /** Returns the store's own record after it has accepted a write, whose epoch has proved the commit. */
    public static OwnerRecord afterWrite(OwnerRecord own) {
        return own.role() == Role.PREPARED
                ? new OwnerRecord(Role.OWNER, own.epoch(), own.fence(), own.closed(), false, Optional.empty())
                : own;
    }

    /** Returns whether this store may record this home for a customer of which it holds nothing. */
    public static boolean mayAssign(Home assigned, Optional<Home> known, DefaultRule rule) {
        return assigned.epoch() > known.map(Home::epoch).orElse(rule.epoch());
    }

    /**
     * Returns whether this store may record this home for a customer that may have items. A store gives away only what is its own: a map that was restored
     * from a backup may name a former home, whose consent would leave the true one open. The next home does not compare with the rule, whose epoch may have
     * grown since the present home gave the customer away.
     */
    public static boolean mayHandOver(
            PartitionId self, String customerId, Home next, Optional<Home> known, DefaultRule rule) {
        if (next.partition().equals(self)) {
            return next.epoch() > known.map(Home::epoch).orElse(0L);
        }
        Home present = known.orElseGet(() -> rule.homeOf(customerId));
        return present.partition().equals(self) && next.epoch() > present.epoch();
    }

    /**
     * Returns the record of an item that stays in this store when its customer is handed over. It no longer depends on the customer's, not even after a thaw.
     */
    public static OwnerRecord kept(OwnerRecord own, long heldVersion, long epoch) {
        boolean inherits = own.role() == Role.INHERIT ? heldVersion > 0 : own.role() == Role.FROZEN && own.inherited();
        Role role = own.role() == Role.INHERIT ? Role.OWNER : own.role();
        return inherits ? new OwnerRecord(role, epoch, own.fence(), own.closed(), false, Optional.empty()) : own;
    }

    /** Returns the record of an item that exists in another store. Without it, this store would create the item again once it is the customer's home. */
    public static OwnerRecord disowned(OwnerRecord own, long heldVersion) {
        return own.role() == Role.INHERIT && heldVersion == 0
                ? new OwnerRecord(Role.RELEASED, own.epoch(), own.fence(), own.closed(), false, Optional.empty())
                : own;
    }

    private static Optional<Refusal> refusalOfOwner(PartitionId self, long own, long carried) {
        if (carried == own) {
            return Optional.empty();
        }
        return Optional.of(carried < own ? new Refusal.Stale(new Home(self, own)) : new Refusal.NotReady());
    }

    /** Returns the refusal of a role that must not reveal its epoch, because that may not be committed. */
    private static Optional<Refusal> refusalOfSilent(long own, long carried, Optional<Refusal> ifEqual) {
        if (carried == own) {
            return ifEqual;
        }
        return Optional.of(carried < own ? new Refusal.AskMap() : new Refusal.NotReady());
    }

    /** Only a store that was released by a commit knows the next home; one that dropped its copy does not. */
    private static Optional<Refusal> refusalOfReleased(OwnerRecord effective, long carried) {
        if (effective.successor().isEmpty()) {
            return Optional.of(new Refusal.AskMap());
        }
        if (effective.successor().get().equals(IN_DOUBT)) {
            return Optional.of(new Refusal.Stale(new Home(IN_DOUBT, Math.max(1, effective.epoch()))));
        }
        Home successor = new Home(effective.successor().get(), effective.epoch());
        return Optional.of(carried > effective.epoch() ? new Refusal.NotReady() : new Refusal.Stale(successor));
    }
}
