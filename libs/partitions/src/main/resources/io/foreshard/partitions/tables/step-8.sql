-- The tombstones of copied rows that a schema migration has deleted here, until a comparison finds them nowhere else either.
CREATE TABLE IF NOT EXISTS foreshard_tables.deleted_row (LIKE foreshard_tables.copied_row INCLUDING ALL);

DO $$ BEGIN
    EXECUTE format('ALTER TABLE foreshard_tables.deleted_row OWNER TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = 'foreshard_tables.copied_row'::regclass));
END $$;
