-- What the fence knows. Only adds, in a transaction of its own: writers lock these tables and the application's in either order.

CREATE SCHEMA IF NOT EXISTS foreshard_tables;
GRANT USAGE ON SCHEMA foreshard_tables TO PUBLIC;

-- home: of customers without a role of their own; null before the group is adopted, when each database accepts all customers.
CREATE TABLE IF NOT EXISTS foreshard_tables.table_group (
    name      text PRIMARY KEY,
    partition text NOT NULL,
    key_type  text NOT NULL,
    home      text
);

-- The tables of a group, beginning with those that hold the customer. key: the column that holds the customer, if one does; condition: finds the rows of a customer, for format().
CREATE TABLE IF NOT EXISTS foreshard_tables.member (
    table_group text NOT NULL,
    position    integer NOT NULL,
    name        text NOT NULL,
    key         text,
    condition   text NOT NULL,
    PRIMARY KEY (table_group, position)
);
-- id: the columns of the primary key, null without one; reference, parent, parent_id: of a table whose rows belong to the customer of their parent row.
ALTER TABLE foreshard_tables.member ADD COLUMN IF NOT EXISTS id text[], ADD COLUMN IF NOT EXISTS reference text,
    ADD COLUMN IF NOT EXISTS parent text, ADD COLUMN IF NOT EXISTS parent_id text;

-- The owner record of a customer, as foreshard.item has it for items. arrived: when the rows last came from another partition, by this server's clock.
CREATE TABLE IF NOT EXISTS foreshard_tables.owner (
    table_group text NOT NULL,
    customer    text NOT NULL,
    role        text NOT NULL DEFAULT 'INHERIT',
    epoch       bigint NOT NULL DEFAULT 0,
    version     bigint NOT NULL DEFAULT 0,
    fence_epoch bigint NOT NULL DEFAULT 0,
    fence_claim bigint NOT NULL DEFAULT 0,
    closed      boolean NOT NULL DEFAULT false,
    inherited   boolean NOT NULL DEFAULT false,
    successor   text,
    arrived     timestamptz,
    PRIMARY KEY (table_group, customer)
) WITH (fillfactor = 70);
-- log: the number of the copy that is being made of the customer, for which writers log the rows that they touch.
-- left_for: the last successor, which an aborted return takes out of the record.
ALTER TABLE foreshard_tables.owner ADD COLUMN IF NOT EXISTS log bigint, ADD COLUMN IF NOT EXISTS left_for text;

-- id: the row's primary key; position: of the table in its group. Negative: the row was deleted, or got another customer, parent or key, and so did the rows
-- that belong to a customer through it.
CREATE TABLE IF NOT EXISTS foreshard_tables.touched (log bigint NOT NULL, position integer NOT NULL, id text[] NOT NULL);
CREATE INDEX IF NOT EXISTS touched_log ON foreshard_tables.touched (log);
-- A publication of all tables forbids deletions from a table without a replica identity.
ALTER TABLE foreshard_tables.touched REPLICA IDENTITY FULL;

-- key: the column of the configuration; stay: the tables that are left out of the group on purpose.
ALTER TABLE foreshard_tables.table_group ADD COLUMN IF NOT EXISTS key text, ADD COLUMN IF NOT EXISTS stay text[];
-- guard: the checksum of the table's trigger function. It is null if a release without proofs has installed the group.
ALTER TABLE foreshard_tables.member ADD COLUMN IF NOT EXISTS guard bigint;
-- copied: the manifest (see proof.sql) of the rows here that also exist in another partition, and may therefore be deleted. It is null if there are
-- none, and the JSON value null if they were copied without a manifest.
ALTER TABLE foreshard_tables.owner ADD COLUMN IF NOT EXISTS copied jsonb;

-- Holds arriving rows that COPY cannot write directly. A transaction deletes its rows before it commits.
CREATE UNLOGGED TABLE IF NOT EXISTS foreshard_tables.staged (name text NOT NULL, foreshard_row text[] NOT NULL);

-- The placement policies, as executors have written them here. Of the patterns for LIKE, the first that matches a customer decides, and forbids
-- has the decision at the same position. Both are null if no customer is forbidden here.
ALTER TABLE foreshard_tables.table_group ADD COLUMN IF NOT EXISTS patterns text[], ADD COLUMN IF NOT EXISTS forbids boolean[];

-- wanted: the partition that the customer's first sign-up has chosen.
ALTER TABLE foreshard_tables.owner ADD COLUMN IF NOT EXISTS wanted text;

-- The columns of the foreign key through which rows belong to the customer of their parent row, in the table and in its parent. Earlier releases knew keys of
-- one column only, and have filled reference and parent_id instead.
ALTER TABLE foreshard_tables.member ADD COLUMN IF NOT EXISTS link_columns text[], ADD COLUMN IF NOT EXISTS parent_columns text[];

-- shared: the tables outside the group whose missing rows a move copies along.
ALTER TABLE foreshard_tables.table_group ADD COLUMN IF NOT EXISTS shared text[];

-- The customers who have rows here and are not at home: those with an old copy, and those who are just leaving or arriving. Queries leave them out.
-- It is not replaced, because a query locks the view before the table, and this transaction has the table already.
DO $$ BEGIN IF to_regclass('foreshard_tables.away') IS NULL THEN
    CREATE VIEW foreshard_tables.away AS
    SELECT table_group, customer FROM foreshard_tables.owner WHERE copied IS NOT NULL AND role NOT IN ('OWNER', 'INHERIT');
END IF; END $$;

-- checks_sequences: whether a move into this partition is refused while sequences collide. It is null if an earlier release has first installed the group:
-- its users may have kept their ids apart in a way that the catalog does not show, such as with setval(), and their moves have to continue.
ALTER TABLE foreshard_tables.table_group ADD COLUMN IF NOT EXISTS checks_sequences boolean;
