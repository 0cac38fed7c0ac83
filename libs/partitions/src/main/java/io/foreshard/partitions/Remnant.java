package io.foreshard.partitions;

/**
 * A place outside the table groups that keeps data of a customer, or may do so. Immutable.
 *
 * @param name that of a table with its schema, unless the kind says otherwise
 */
public record Remnant(Kind kind, String name) {

    /** The name is that of the table group. */
    public static Remnant ofUnadopted(String group) {
        return new Remnant(Kind.UNADOPTED, group);
    }

    public enum Kind {
        /** A table has the customer in the group's key column. */
        ROWS("these rows are in no table group; delete them yourself"),
        /** A materialized view has. */
        VIEW_ROWS("a materialized view keeps its rows until you run REFRESH MATERIALIZED VIEW"),
        /** An erased row referenced the large object whose number is the name, and that could not be unlinked. */
        LARGE_OBJECT("the erased rows referenced them; call lo_unlink for each that no other row needs"),
        /** A table lacks the key column, and has the customer's id as a word. That may be chance. */
        MENTIONED(
                "the id occurs in this table, and no key column says whose its rows are; delete the rows that are the customer's"),
        /** A table lacks the key column, or there is no group to name one. It may have rows, so a search for all customers cannot say whose they are. */
        UNKEYED("no key column says whose its rows are"),
        /** A shared table has rows, and is not declared as free of personal data. */
        SHARED(
                "this shared table may hold personal data; delete such rows with foreshard tables change, or else run COMMENT ON TABLE … IS 'no personal data'"),
        /** The owner of the group's tables may not read a table. */
        UNREADABLE("the owner of the group's tables may not read it; grant that role SELECT"),
        /** In a database without a group, rights or row-level security hide rows of a table from the partition's role. */
        CLOSED("Foreshard's role may not read all of this table; look into it yourself"),
        /** Row-level security may hide rows of a table from the owner of the group's tables. */
        HIDDEN("row-level security may hide rows from the owner of the group's tables; give that role BYPASSRLS"),
        /** A foreign table has the key column, or that column cannot be compared with an id. */
        UNSEARCHABLE("it is a foreign table, or its key column holds no single id"),
        /** A materialized view may be computed from customers' rows, lacks the key column, and is not known to be up to date. */
        DERIVED_VIEW("this materialized view may be out of date; run REFRESH MATERIALIZED VIEW"),
        /** The database has large objects that no column of the type oid is seen to name. */
        UNASSIGNED_OBJECTS("no column of the type oid names some large objects; unlink those that you do not need"),
        /** The configuration has the table group of this name, but Foreshard does not know its rows yet. */
        UNADOPTED("the table group is not adopted; run foreshard tables set-up"),
        /** A table group has rows under another spelling of the id. The name is that customer with the group. */
        OTHER_SPELLING("that is how the key column spells this id; erase that customer too");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        /** Why the data stays or cannot be seen, and what an operator does about it. */
        public String remedy() {
            return remedy;
        }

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
