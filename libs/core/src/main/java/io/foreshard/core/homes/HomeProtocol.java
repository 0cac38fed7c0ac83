package io.foreshard.core.homes;

import io.foreshard.core.homes.HomeTable.Condition;
import io.foreshard.core.homes.HomeTable.Row;
import java.util.List;
import java.util.Optional;

/**
 * Changes where a customer's items are created, so that at no time two stores accept a first write. It reserves an epoch in etcd, closes the present home,
 * transfers the records of the items, opens the next home, and publishes the customer's entry. A customer without items has no records to transfer, and no
 * existing item changes its owner.
 *
 * <p>A driver performs {@link HomeChange#effect} and passes the answer to {@link #step}, until the change has ended. It may stop after any step, and any process
 * may repeat a step however late: several that work on one reservation end at the same home. Immutable.
 *
 * <p>First homes and handovers race with each other, and any process may complete either, so they are one state machine, to which a caller only names its
 * {@link HomeGoal}. Late steps of a handover do no harm: the present home keeps items only while its record of the customer is that of this handover, the
 * next home disowns items only until it has opened, and etcd takes entries only while the reservation exists. Disowning and the entries are harmless at any
 * time, so they may also precede the closing.
 *
 * <p>A customer has one reservation at a time, so two regions agree on one home. For a first home, the present home refuses the assignment if it has a
 * record of an item of the customer. A write that does not wait for the assignment is therefore safe: either it comes first and the assignment is refused,
 * or it is redirected. The reservation is removed when the entry is published.
 *
 * <p>The danger of a handover is that the next home takes an item that it has no record of for a new one, and creates it a second time. These steps
 * prevent that:
 *
 * <ol>
 *   <li>The present home closes for new items, so the list of the customer's items is final.
 *   <li>It gives each of its items an owner record of its own, also one that is frozen, because these items must no longer follow their customer.
 *   <li>The next home disowns every item that has ever existed, deleted ones included. It then refuses them instead of creating them.
 *   <li>The items that stay get entries in the map, which would otherwise find them through their customer.
 *   <li>The next home opens, and new items are created there from now on.
 * </ol>
 *
 * @param maxItemsWhileClosed the records of a customer with more items are transferred once before the closing too, so that little is left for the pause
 */
public record HomeProtocol(int maxItemsWhileClosed) {

    /** The entries of this many items fit into one transaction of etcd. */
    public static final HomeProtocol DEFAULT = new HomeProtocol(100);

    /** Each lost race means that another process has got further. */
    static final int MAX_ATTEMPTS = 10;

    /**
     * Returns the state that the answer to the change's effect leads to.
     *
     * @throws IllegalStateException if the signal is no answer to that effect
     */
    public HomeChange step(HomeChange change, HomeSignal signal) {
        List<Row> rows = HomeTable.ROWS.stream()
                .filter(row -> row.from() == change.phase() && row.on() == signal.kind())
                .toList();
        if (rows.isEmpty()) {
            throw new IllegalStateException(change + " does not expect " + signal.kind());
        }
        HomeChange informed = change.informedBy(signal);
        HomePhase to = rows.stream()
                .filter(row -> holds(row.when(), informed))
                .findFirst()
                .orElseThrow()
                .to();
        boolean givesUp = to == HomePhase.LOOKING && change.attempt() == MAX_ATTEMPTS;
        return informed.enter(givesUp ? HomePhase.CONTENDED : to);
    }

    private boolean holds(Condition condition, HomeChange change) {
        HomeGoal goal = change.goal();
        HomeFacts facts = change.facts();
        Optional<String> handover = facts.reservation().flatMap(Reservation::handover);
        return switch (condition) {
            case ALWAYS -> true;
            case MUST_BE_EMPTY -> goal instanceof HomeGoal.AllowedHome;
            case RULED_OUT_BY_MAP ->
                goal instanceof HomeGoal.AllowedHome && facts.view().hasItems();
            case HANDOVER_RESERVED -> handover.isPresent();
            case ASSIGNMENT_RESERVED -> facts.reservation().isPresent() && handover.isEmpty();
            case MAP_BEHIND -> change.lostHome().isPresent();
            case GOAL_MET -> facts.needed().isEmpty();
            case ANY_ITEM -> !facts.items().atPresent().isEmpty();
            case MANY_ITEMS -> facts.items().atPresent().size() > maxItemsWhileClosed;
            case LIST_FINAL -> facts.items().isFinal();
            case ANY_HOME_SUFFICES -> !(goal instanceof HomeGoal.AllowedHome || goal instanceof HomeGoal.Handover);
            case TARGET_REACHED ->
                goal instanceof HomeGoal.Handover wanted
                        && wanted.target().equals(facts.home().partition());
        };
    }
}
