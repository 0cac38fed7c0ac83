-- Lists, sets and sorted sets are further kinds.
ALTER TABLE foreshard.item DROP CONSTRAINT IF EXISTS item_kind_check;

-- See core.store.KeyReservation and core.store.JointWrites.
ALTER TABLE foreshard.item ADD COLUMN IF NOT EXISTS reserved_by bigint, ADD COLUMN IF NOT EXISTS reserved_until bigint, ADD COLUMN IF NOT EXISTS tied_until bigint;

-- The elements of large collections: see elements.sql. An index entry has a limited size, so key and place hold only the beginning of a long name.
-- A queue leaves dead rows at its head, which each pop has to skip, so the table is vacuumed early.
CREATE TABLE IF NOT EXISTS foreshard.element (
    collection uuid NOT NULL,
    key        bytea NOT NULL,
    place      bytea,
    name       bytea NOT NULL,
    value      bytea NOT NULL,
    PRIMARY KEY (collection, key)
) WITH (fillfactor = 90, autovacuum_vacuum_scale_factor = 0.02);

CREATE INDEX IF NOT EXISTS element_order ON foreshard.element (collection, place) WHERE place IS NOT NULL;
