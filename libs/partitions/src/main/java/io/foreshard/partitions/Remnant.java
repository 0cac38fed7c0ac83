package io.foreshard.partitions;

/**
 * A place outside the table groups that keeps data of a customer after an erasure, or may do so. Immutable.
 *
 * @param name that of a table with its schema, unless the kind says otherwise
 */
public record Remnant(Kind kind, String name) {

    public enum Kind {
        /** A table has the customer in the group's key column. */
        ROWS,
        /** A materialized view has. */
        VIEW_ROWS,
        /** A row of the customer references the large object whose number is the name. */
        LARGE_OBJECT,
        /** A table has the key column, and the owner of the group's tables may not read it. */
        UNREADABLE,
        /** A table has the key column, and row-level security may hide rows from that owner. */
        HIDDEN,
        /** A foreign table has the key column, or that column cannot be compared with an id. */
        UNSEARCHABLE,
        /** A materialized view may be computed from the group, and lacks the key column. */
        DERIVED_VIEW,
        /** The database has large objects whose customer is not known. */
        UNASSIGNED_OBJECTS;

        /** Whether data of the customer was seen there. */
        public boolean isSeen() {
            return this == ROWS || this == VIEW_ROWS || this == LARGE_OBJECT;
        }

        /** Whether it is a table that has rows of the customer, or denies the look that would show them. */
        public boolean presumesRows() {
            return this == ROWS || this == VIEW_ROWS || this == UNREADABLE || this == HIDDEN;
        }
    }
}
