-- Brings what releases 0.2 to 0.6 have stored into one form, for all groups of the database. This step has to commit together with the functions, since
-- those of an earlier release would write the old forms again. It calls none of them, because the database may have those of any release.

-- Release 0.2 has filled reference and parent_id only.
UPDATE foreshard_tables.member SET link_columns = ARRAY[reference], parent_columns = ARRAY[parent_id] WHERE reference IS NOT NULL AND link_columns IS NULL;

-- It kept no manifests of the copies that it made, and its triggers cannot log any more.
UPDATE foreshard_tables.owner SET copied = 'null'
WHERE copied IS NULL AND version > 0 AND role NOT IN ('OWNER', 'INHERIT') AND table_group IN (SELECT table_group FROM foreshard_tables.member WHERE guard IS NULL);
UPDATE foreshard_tables.owner SET log = NULL WHERE log IS NOT NULL AND table_group IN (SELECT table_group FROM foreshard_tables.member WHERE guard IS NULL);

-- The functions of releases up to 0.3 may have been put back after rows were set aside. They did not forget those rows when they deleted or replaced an old copy.
WITH stale AS (
    DELETE FROM foreshard_tables.old_copy c USING foreshard_tables.owner o
    WHERE (o.table_group, o.customer) = (c.table_group, c.customer) AND (o.copied IS NULL OR o.arrived > coalesce(c.arrived, '-infinity'))
    RETURNING c.table_group, c.customer
), batches AS (
    DELETE FROM foreshard_tables.old_batch WHERE (table_group, customer) IN (TABLE stale)
)
DELETE FROM foreshard_tables.unpacked_row WHERE (table_group, customer) IN (TABLE stale);

-- Only the options of release 0.4 lack is_strict. With each arrival, it has advanced all sequences whose remainders differ. An application that takes
-- blocks would have failed then, and the others may rely on growing ids. A sequence counts if it fills a column of the group or of a shared table, or none.
UPDATE foreshard_tables.group_options o SET options = options || jsonb_build_object('advanced', ARRAY(
    SELECT format('%s.%I', s.relnamespace::regnamespace, s.relname) FROM pg_class s WHERE s.relkind = 'S' AND (
        SELECT bool_or(format('%s.%I', t.relnamespace::regnamespace, t.relname) IN (
            SELECT name FROM foreshard_tables.member WHERE table_group = o.table_group
            UNION ALL SELECT unnest(shared) FROM foreshard_tables.table_group WHERE name = o.table_group))
        FROM pg_class t WHERE t.oid IN (
            SELECT refobjid FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = s.oid AND deptype IN ('a', 'i')
            UNION ALL
            SELECT a.adrelid FROM pg_depend d JOIN pg_attrdef a ON a.oid = d.objid
            WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = s.oid AND d.classid = 'pg_attrdef'::regclass)) IS NOT FALSE))
WHERE options -> 'is_strict' IS NULL
    AND EXISTS (SELECT FROM foreshard_tables.owner WHERE table_group = o.table_group AND arrived IS NOT NULL AND fence_claim > 0);

-- A group that began with release 0.3 or an earlier one has kept the rules of that release. Nothing reads table_group.checks_sequences any more either, but
-- the column stays, since a subscriber without it would stop.
UPDATE foreshard_tables.group_options SET options = options - 'is_upgraded' - 'predates_meaning' WHERE options ?| '{is_upgraded, predates_meaning}';

-- These functions are gone, or come back with other parameters.
DO $$
DECLARE
    v_function regprocedure;
BEGIN
    FOR v_function IN SELECT oid FROM pg_proc WHERE pronamespace = 'foreshard_tables'::regnamespace AND proname IN (
        'apply_changes', 'catch_up_on_departures', 'changes', 'columns_of', 'compared_history', 'compares_meaning', 'defaults_to_now', 'delete_batch',
        'delete_rows', 'guard_keyed', 'guard_through', 'insert_batch', 'install', 'is_lenient', 'is_owned', 'log_obstacle', 'look_up', 'pass',
        'reference_checksum', 'require_columns', 'rows_of', 'selection', 'sequence_rule', 'tables_of', 'take_changes', 'take_rows', 'type_facts', 'upsert_batch')
    LOOP
        EXECUTE format('DROP FUNCTION %s', v_function);
    END LOOP;
END
$$;
