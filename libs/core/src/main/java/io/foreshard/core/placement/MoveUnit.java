package io.foreshard.core.placement;

/** What moves together. */
public enum MoveUnit {
    ITEM,

    /** A customer's other items come along, see {@link GroupMoves}. */
    GROUP
}
