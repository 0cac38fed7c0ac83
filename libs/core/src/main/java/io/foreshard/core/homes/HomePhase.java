package io.foreshard.core.homes;

import java.util.Arrays;
import java.util.List;

/** The answer that a change of a customer's home waits for, or how the change has ended. No phase is stored: every process begins with LOOKING. */
public enum HomePhase {
    /** The customer's entry and reservation are read from etcd. */
    LOOKING(Stage.RESERVATION),
    /** The map gets back a home that the stores know. */
    RESTORING(Stage.RESERVATION),
    /** The present home is asked for a value, which saves the reservation for most customers that have data. */
    PROBING(Stage.RESERVATION),
    /** An epoch is reserved for the next home. */
    RESERVING(Stage.RESERVATION),
    /** The present home closes for new items, provided that it has never held an item of the customer. */
    CLOSING_EMPTY(Stage.TRANSFER),
    /** The next home opens for a customer without items. */
    OPENING_EMPTY(Stage.TRANSFER),
    /** The present home lists the items while it is still open. */
    SURVEYING(Stage.TRANSFER),
    /** The present home pins the records of these items. While it is open, it could forget one that the next home and the map are about to name. */
    PINNING(Stage.TRANSFER),
    /** The present home closes for new items, whatever it holds. */
    CLOSING(Stage.TRANSFER),
    /** The present home lists the items after it has closed, so this list is final. */
    LISTING(Stage.TRANSFER),
    /** The entries of the items are read from the map. */
    READING_ENTRIES(Stage.TRANSFER),
    /** The items that stay at the present home get owner records of their own there. */
    KEEPING(Stage.TRANSFER),
    /** The next home lists the items that it knows already. */
    COMPARING(Stage.TRANSFER),
    /** The next home records that the other items exist elsewhere. */
    DISOWNING(Stage.TRANSFER),
    /** The items that the map finds through their customer get entries of their own. */
    ENTERING(Stage.TRANSFER),
    /** The next home opens, whatever it holds. */
    OPENING(Stage.TRANSFER),
    /** The customer's entry replaces the reservation. */
    PUBLISHING(Stage.PUBLICATION),
    /** The reservation is removed. That is safe only after the present home has refused it, since then no store has obeyed it. */
    CANCELLING(Stage.PUBLICATION),
    /** The change has ended, and the goal needs nothing more. */
    SETTLED(Stage.END),
    /** The change has ended, because its goal is for customers without data. */
    HAS_DATA(Stage.END),
    /** The change has ended, because it has used up its attempts. */
    CONTENDED(Stage.END);

    /** The parts of one attempt, by which a driver batches the work of many customers. */
    public enum Stage {
        /** A reservation is found or made. */
        RESERVATION,
        /** The customer passes from one store to the other. First writes may be waiting, so a driver must not delay these phases. */
        TRANSFER,
        /** The stores have decided, and etcd records the outcome. */
        PUBLICATION,
        /** Nothing is left to do. */
        END
    }

    private final Stage stage;

    HomePhase(Stage stage) {
        this.stage = stage;
    }

    public Stage stage() {
        return stage;
    }

    /** Returns the phases of a stage, in the order of their declaration. */
    public static List<HomePhase> of(Stage stage) {
        return Arrays.stream(values()).filter(phase -> phase.stage == stage).toList();
    }
}
