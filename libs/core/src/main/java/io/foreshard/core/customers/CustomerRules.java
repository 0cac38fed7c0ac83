package io.foreshard.core.customers;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerStore.Work;
import io.foreshard.core.customers.Transfer.Stage;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Optional;

/**
 * Decides what each step of a customer's migration does to one store's record of it. Pure.
 *
 * <p>The epoch of the attempt is the only fence. The claims of executors do not count, because every step of an attempt is right whoever sends it.
 */
public record CustomerRules(PartitionId self, String customerId, long attempt) {
    /** @param next equals the present record if nothing changes */
    record Decision(boolean done, CustomerRecord next, Work work) {
        static Decision to(CustomerRecord next) {
            return new Decision(true, next, Work.NONE);
        }

        static Decision refused(CustomerRecord held) {
            return new Decision(false, held, Work.NONE);
        }
    }

    /** Returns the role of the keys that have none of their own. */
    OwnerRecord roleOf(CustomerRecord held) {
        return OwnerRules.effective(self, customerId, OwnerRecord.NONE, held.home(), held.rule());
    }

    /** The source notes all writes from now on for the next pass, so this pass may miss them. */
    Decision beginPass(CustomerRecord held, Home expected, long pass) {
        Optional<MoveMarker> own = held.markerOf(attempt).filter(MoveMarker::isAtSource);
        if (own.isPresent()) {
            long next = own.get() == MoveMarker.FROZEN ? held.pass() : Math.max(held.pass(), pass + 1);
            return Decision.to(
                    held.marked(held.home().orElseThrow(), held.transfer().orElseThrow(), next));
        }
        OwnerRecord role = roleOf(held);
        if (pass > 0 || role.role() != Role.OWNER || role.epoch() < expected.epoch() || !isNew(held, role)) {
            return Decision.refused(held);
        }
        MoveMarker marker = held.unmarked().isPresent() ? MoveMarker.COPYING : MoveMarker.COPYING_BY_RULE;
        return Decision.to(held.marked(marker.at(role.epoch()), begun(held, Stage.COPYING), 1));
    }

    Decision freeze(CustomerRecord held, KeyPosition from) {
        if (held.markerOf(attempt).filter(MoveMarker::isAtSource).isEmpty()) {
            return Decision.refused(held);
        }
        Home frozen = MoveMarker.FROZEN.at(roleOf(held).epoch());
        return new Decision(true, held.marked(frozen, held.transfer().orElseThrow(), held.pass()), new Work.Read(from));
    }

    /** A prepared copy of an earlier attempt is not replaced: etcd may have lost its commit. */
    Decision open(CustomerRecord held) {
        OwnerRecord role = roleOf(held);
        return (role.role() == Role.SHADOW || isElsewhere(role)) && isNew(held, role)
                ? Decision.to(held.marked(MoveMarker.SHADOW.at(attempt), begun(held, Stage.CLEARING), 0))
                : Decision.refused(held);
    }

    /** The caller must have cleared the target. A page that does not continue at the target's position changes nothing, and neither does one after the last. */
    Decision install(CustomerRecord held, KeyPage page) {
        Optional<KeyPosition> reached = positionOf(held);
        if (reached.isEmpty()) {
            return Decision.refused(held);
        }
        if (!reached.get().equals(page.from()) || reached.get().equals(KeyPosition.END)) {
            return Decision.to(held);
        }
        MoveMarker marker = page.isFinal() ? MoveMarker.PREPARED : MoveMarker.SHADOW;
        Transfer next = held.transfer().orElseThrow().in(Stage.COPYING, page.to());
        return new Decision(true, held.marked(marker.at(attempt), next, 0), new Work.Install(attempt, page.keys()));
    }

    /** Returns how far this store has got as the target, or empty if it is not the attempt's target. */
    Optional<KeyPosition> positionOf(CustomerRecord held) {
        return isActive(held)
                ? Optional.of(KeyPosition.END)
                : atTarget(held).filter(own -> own.stage() != Stage.DROPPING).map(Transfer::position);
    }

    boolean isIn(Stage stage, CustomerRecord held) {
        return atTarget(held).filter(own -> own.stage() == stage).isPresent();
    }

    Decision activate(CustomerRecord held) {
        return positionOf(held).equals(Optional.of(KeyPosition.END))
                ? Decision.to(held.settled(Optional.of(new Home(self, attempt))))
                : Decision.refused(held);
    }

    Decision gather(CustomerRecord held, List<String> itemIds) {
        return isActive(held) ? new Decision(true, held, new Work.Gather(attempt, itemIds)) : Decision.refused(held);
    }

    /** The commit proves that the customer has left, so a source that has lost its freeze gives it up too. */
    Decision release(CustomerRecord held, PartitionId successor) {
        boolean isLater = held.home().filter(home -> home.epoch() >= attempt).isPresent();
        // A retirement removes the later home, and leaves the horizon to stop this.
        boolean isRetired = held.unmarked().isEmpty() && held.markerOf(attempt).isEmpty() && attempt <= held.fence();
        return Decision.to((isLater || isRetired) ? held : held.settled(Optional.of(new Home(successor, attempt))));
    }

    Decision thaw(CustomerRecord held) {
        boolean isOwn = held.markerOf(attempt).filter(MoveMarker::isAtSource).isPresent();
        return Decision.to((isOwn ? held.settled(held.unmarked()) : held).fenced(attempt));
    }

    /** The target keeps its marker until its copies are gone, so that nothing takes them for the customer's keys. */
    Decision beginDrop(CustomerRecord held) {
        return Decision.to(atTarget(held)
                .map(own -> held.marked(MoveMarker.SHADOW.at(attempt), own.in(Stage.DROPPING, KeyPosition.START), 0))
                .orElseGet(() -> held.fenced(attempt)));
    }

    Decision endDrop(CustomerRecord held) {
        return Decision.to(isIn(Stage.DROPPING, held) ? held.settled(held.unmarked()) : held);
    }

    /**
     * Returns whether the attempt may delete the copies that inherit from the customer. After a later change of the home they may be keys that a handover
     * has not yet given a record of their own.
     */
    boolean mayDelete(CustomerRecord held) {
        OwnerRecord role = roleOf(held);
        return isIn(Stage.DROPPING, held) || (held.home().isPresent() && isElsewhere(role) && role.epoch() <= attempt);
    }

    /** A retirement can return the customer to the epoch of the default rule, under which no version of a key may recur. */
    boolean needsFloor(CustomerRecord held) {
        return held.rule().homeOf(customerId).partition().equals(self);
    }

    private boolean isNew(CustomerRecord held, OwnerRecord role) {
        return attempt > held.fence() && attempt > role.epoch();
    }

    private boolean isActive(CustomerRecord held) {
        return held.home().equals(Optional.of(new Home(self, attempt)));
    }

    private static boolean isElsewhere(OwnerRecord role) {
        return role.successor()
                .filter(home -> !home.equals(OwnerRules.CLOSED) && !home.equals(OwnerRules.IN_DOUBT))
                .isPresent();
    }

    private Optional<Transfer> atTarget(CustomerRecord held) {
        return held.markerOf(attempt).filter(marker -> !marker.isAtSource()).flatMap(any -> held.transfer());
    }

    private Transfer begun(CustomerRecord held, Stage stage) {
        return new Transfer(attempt, held.unmarked(), stage, KeyPosition.START);
    }
}
