-- This step only creates tables, so it waits for no transaction of the application.

-- The requests that hold their customers; holds.sql explains them. The table is unlogged, so that no request waits for a disk or a standby because of it.
CREATE UNLOGGED TABLE IF NOT EXISTS foreshard_tables.request_hold (
    id            uuid PRIMARY KEY,
    customer_hash bigint NOT NULL,
    taken         timestamptz NOT NULL,
    expires       timestamptz NOT NULL
) WITH (vacuum_truncate = off);

DO $$ BEGIN
    EXECUTE format('ALTER TABLE foreshard_tables.request_hold OWNER TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = 'foreshard_tables.table_group'::regclass));
END $$;

-- The placement policies of table_group, arranged so that a transaction finds its customer's without reading those of all others; policies.sql keeps it
-- current. A row with the place 0 has the decision for one customer. Those after it have a pattern for LIKE, and the first that matches decides.
-- The row with the place -1 has the xmin of the group's row as its pattern.
CREATE TABLE IF NOT EXISTS foreshard_tables.policy_rule (
    table_group text NOT NULL,
    place       bigint NOT NULL,
    customer    text COLLATE "C" NOT NULL,
    pattern     text COLLATE "C" NOT NULL,
    forbids     boolean NOT NULL,
    PRIMARY KEY (table_group, place, customer)
);

-- The fence reads it with the rights of the role that first installed a group, which need not be the one that takes this step.
DO $$ BEGIN
    EXECUTE format('ALTER TABLE foreshard_tables.policy_rule OWNER TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = 'foreshard_tables.table_group'::regclass));
END $$;

-- The rows that are set aside, in batches of one table; batches.sql has the rest. Each element of packed is the text of an array with the values of
-- these columns. rows_before counts the rows of the table's earlier batches, and bytes is the size before compression.
CREATE TABLE IF NOT EXISTS foreshard_tables.old_batch (
    table_group text NOT NULL,
    customer    text NOT NULL,
    name        text NOT NULL,
    rows_before bigint NOT NULL,
    row_count   integer NOT NULL,
    bytes       bigint NOT NULL,
    columns     text[] NOT NULL,
    packed      text[] NOT NULL,
    PRIMARY KEY (table_group, customer, name, rows_before)
);
