-- The rows of shared tables that another partition has too, by their primary keys; copies.sql explains them.
CREATE TABLE IF NOT EXISTS foreshard_tables.copied_row (
    name text NOT NULL,
    id   text[] NOT NULL,
    PRIMARY KEY (name, id)
);

-- The fence writes it with the rights of the role that first installed a group, which need not be the one that takes this step.
DO $$ BEGIN
    EXECUTE format('ALTER TABLE foreshard_tables.copied_row OWNER TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = 'foreshard_tables.table_group'::regclass));
END $$;
