package io.foreshard.core.homes;

import static io.foreshard.core.homes.HomePhase.*;
import static io.foreshard.core.homes.HomeSignal.Kind.*;
import static io.foreshard.core.homes.HomeTable.Condition.*;

import java.util.List;

/** The transition table of {@link HomeProtocol}. Of the rows for a phase and a signal, the first whose condition holds is taken. */
final class HomeTable {

    /** What must hold for a row to be taken. */
    enum Condition {
        ALWAYS,
        /** The goal is for customers without data only. */
        MUST_BE_EMPTY,
        /** The goal is for customers without data only, and the map names an item. */
        RULED_OUT_BY_MAP,
        HANDOVER_RESERVED,
        ASSIGNMENT_RESERVED,
        /** A store has answered for a later home than the map names. */
        MAP_BEHIND,
        GOAL_MET,
        ANY_ITEM,
        /** The customer has more items than should be transferred while it is closed. */
        MANY_ITEMS,
        /** The items were listed after the present home had closed. */
        LIST_FINAL,
        /** The goal accepts the outcome of any reservation. */
        ANY_HOME_SUFFICES,
        /** The goal is a handover to the partition of the reservation. */
        TARGET_REACHED
    }

    record Row(HomePhase from, HomeSignal.Kind on, Condition when, HomePhase to) {}

    static final List<Row> ROWS = List.of(
            // A reservation that exists is completed first, whatever its target.
            new Row(LOOKING, SEEN, RULED_OUT_BY_MAP, HAS_DATA),
            new Row(LOOKING, SEEN, HANDOVER_RESERVED, SURVEYING),
            new Row(LOOKING, SEEN, ASSIGNMENT_RESERVED, CLOSING_EMPTY),
            new Row(LOOKING, SEEN, MAP_BEHIND, RESTORING),
            new Row(LOOKING, SEEN, GOAL_MET, SETTLED),
            new Row(LOOKING, SEEN, MUST_BE_EMPTY, PROBING),
            new Row(LOOKING, SEEN, ALWAYS, RESERVING),
            new Row(RESTORING, DONE, ALWAYS, LOOKING),
            new Row(PROBING, LISTED, ANY_ITEM, HAS_DATA),
            new Row(PROBING, LISTED, ALWAYS, RESERVING),
            new Row(RESERVING, RESERVED, HANDOVER_RESERVED, SURVEYING),
            new Row(RESERVING, RESERVED, ALWAYS, CLOSING_EMPTY),
            new Row(RESERVING, REFUSED, ALWAYS, LOOKING),

            // The present home closes first. No store then accepts a first write until the next home opens,
            // so the records of many items are transferred before, at the price of looking twice.
            new Row(SURVEYING, LISTED, MANY_ITEMS, PINNING),
            new Row(SURVEYING, LISTED, ALWAYS, CLOSING),
            new Row(PINNING, LISTED, ALWAYS, READING_ENTRIES),
            new Row(CLOSING, DONE, ALWAYS, LISTING),
            new Row(CLOSING, REFUSED, ALWAYS, CANCELLING),
            new Row(CLOSING_EMPTY, DONE, ALWAYS, OPENING_EMPTY),
            new Row(CLOSING_EMPTY, REFUSED, ALWAYS, CANCELLING),

            // The next home needs a record of every item that has ever existed, or it would create it again.
            new Row(LISTING, LISTED, ALWAYS, READING_ENTRIES),
            new Row(READING_ENTRIES, ENTRIES, LIST_FINAL, KEEPING),
            new Row(READING_ENTRIES, ENTRIES, ALWAYS, COMPARING),
            new Row(KEEPING, DONE, ALWAYS, COMPARING),
            new Row(COMPARING, LISTED, ALWAYS, DISOWNING),
            new Row(DISOWNING, DONE, ALWAYS, ENTERING),
            new Row(ENTERING, DONE, LIST_FINAL, OPENING),
            new Row(ENTERING, DONE, ALWAYS, CLOSING),

            // The next home refuses an assignment if its rule is younger than the reservation, which a handover
            // ignores. It refuses both if other processes have completed this reservation and a later one.
            new Row(OPENING_EMPTY, DONE, ALWAYS, PUBLISHING),
            new Row(OPENING_EMPTY, REFUSED, ALWAYS, OPENING),
            new Row(OPENING, DONE, ALWAYS, PUBLISHING),
            new Row(OPENING, REFUSED, ALWAYS, PUBLISHING),

            // The reservation may have been that of another process, so the goal may need a further one.
            new Row(PUBLISHING, DONE, ANY_HOME_SUFFICES, SETTLED),
            new Row(PUBLISHING, DONE, TARGET_REACHED, SETTLED),
            new Row(PUBLISHING, DONE, ALWAYS, LOOKING),
            new Row(PUBLISHING, REFUSED, ANY_HOME_SUFFICES, SETTLED),
            new Row(PUBLISHING, REFUSED, ALWAYS, LOOKING),
            new Row(CANCELLING, DONE, ANY_HOME_SUFFICES, SETTLED),
            new Row(CANCELLING, DONE, MUST_BE_EMPTY, HAS_DATA),
            new Row(CANCELLING, DONE, ALWAYS, LOOKING),
            new Row(CANCELLING, REFUSED, ANY_HOME_SUFFICES, SETTLED),
            new Row(CANCELLING, REFUSED, MUST_BE_EMPTY, HAS_DATA),
            new Row(CANCELLING, REFUSED, ALWAYS, LOOKING));

    private HomeTable() {}
}
