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
        'record_options', 'reference_checksum', 'require_columns', 'require_filled_columns', 'rows_of', 'selection', 'sequence_rule', 'tables_of', 'take_changes',
        'take_rows', 'time_facts', 'type_facts', 'upsert_batch')
    LOOP
        EXECUTE format('DROP FUNCTION %s', v_function);
    END LOOP;
END
$$;
