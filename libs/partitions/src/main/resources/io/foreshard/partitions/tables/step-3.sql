-- This step locks only the view, so it waits for the queries that read it and cannot deadlock with them.

-- The customers who have rows in the application's tables here and are not at home. One who has left without rows, or whose rows are set aside, is not
-- among them: a backfill waits for this view to be empty, and does so under a pause, which keeps every old copy from being deleted.
-- A later arrival than that of the old copy shows that the functions of release 0.3 have brought other rows since.
CREATE OR REPLACE VIEW foreshard_tables.away AS
SELECT table_group, customer FROM foreshard_tables.owner o
WHERE copied IS NOT NULL AND role NOT IN ('OWNER', 'INHERIT') AND (role IN ('FROZEN', 'PREPARED') OR copied <> '{}' AND NOT EXISTS (
    SELECT FROM foreshard_tables.old_copy c WHERE c.table_group = o.table_group AND c.customer = o.customer AND c.due IS NULL
        AND (o.arrived > coalesce(c.arrived, '-infinity')) IS NOT TRUE));

-- The view reads with the rights of its owner, and another role may have taken the second step.
DO $$ BEGIN
    EXECUTE format('GRANT SELECT ON foreshard_tables.old_copy TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = 'foreshard_tables.away'::regclass));
END $$;
