-- The functions that executors of the previous release call during a rolling upgrade. They lead to the present ones, so those executors are checked too.
-- They cannot ask for the comparison of all rows of a large customer, and its old copy is then deleted without a manifest.

-- The present executor calls this one too, for steps that touch no rows: a migration has to end even if the installation is still the previous one.
CREATE OR REPLACE FUNCTION foreshard_tables.change(
    p_group text, p_customer text, p_seen bigint, p_role text, p_epoch bigint, p_version bigint, p_fence_epoch bigint, p_fence_claim bigint, p_closed boolean,
    p_inherited boolean, p_successor text, p_arrives boolean, p_drains boolean, p_copy text, p_rows json, p_limit integer, p_bytes integer,
    OUT seen bigint, OUT copied json) LANGUAGE plpgsql AS $$
BEGIN
    SELECT * INTO seen, copied FROM foreshard_tables.step(p_group, p_customer, p_seen, p_role, p_epoch, p_version, p_fence_epoch, p_fence_claim, p_closed,
        p_inherited, p_successor, p_arrives, p_drains, p_copy, p_rows, p_limit, p_bytes);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.rows_of(p_group text, p_customer text, p_limit integer, p_bytes integer) RETURNS json LANGUAGE sql AS $$
    SELECT foreshard_tables.export_rows(p_group, p_customer, p_limit, p_bytes)::json
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.log_obstacle(p_group text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT NULL::text
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.pass(p_group text, p_customer text) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.begin_writing(p_group, p_customer, false, 'arrive')
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.delete_rows(p_group text, p_customer text) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.delete_old_copy(p_group, p_customer)
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.tables_of(p_group text, p_customer text)
RETURNS TABLE (name text, columns text, condition text, header json) LANGUAGE sql AS $$
    SELECT foreshard_tables.refuse('a large customer of a group with shared: tables needs an executor of this release; upgrade all executors')
    WHERE foreshard_tables.shared_tables(p_group) <> '{}';
    SELECT foreshard_tables.fix_settings();
    SELECT foreshard_tables.require_unreferenced(p_group, p_customer, foreshard_tables.all_rows(p_group, p_customer));
    SELECT p.name, (foreshard_tables.row_format(p.name)).names, selection ->> p.name, json_build_object('definition', definition)
    FROM foreshard_tables.copy_plan(p_group) p, foreshard_tables.all_rows(p_group, p_customer) selection, foreshard_tables.definition(p_group) definition
    ORDER BY p.stage
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.require_columns(p_group text, p_batch json, OUT columns text, OUT casts text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.require_definition(p_group, (p_batch -> 'definition')::jsonb);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.take_changes(p_group text, p_customer text, p_log bigint) RETURNS SETOF json LANGUAGE sql AS $$
    SELECT round::json FROM foreshard_tables.take_round(p_group, p_customer, p_log, NULL) round WHERE round IS NOT NULL
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.apply_changes(p_group text, p_customer text, p_batches json, p_last boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.apply_round(p_group, p_customer, round) FROM jsonb_array_elements(p_batches::jsonb) round;
END
$$;

-- Only the earlier releases' own functions called these.
DROP FUNCTION IF EXISTS foreshard_tables.selection, foreshard_tables.changes, foreshard_tables.columns_of, foreshard_tables.delete_batch,
    foreshard_tables.guard_keyed, foreshard_tables.guard_through, foreshard_tables.insert_batch, foreshard_tables.is_owned, foreshard_tables.look_up,
    foreshard_tables.take_rows, foreshard_tables.upsert_batch, foreshard_tables.install(text, text, text, text, jsonb),
    foreshard_tables.reference_checksum(text), foreshard_tables.type_facts(regclass[]), foreshard_tables.sequence_rule;

-- Release 0.2 fills reference and parent_id only. This is no numbered step, because that release may install a group again after the steps have run.
UPDATE foreshard_tables.member SET link_columns = ARRAY[reference], parent_columns = ARRAY[parent_id] WHERE reference IS NOT NULL AND link_columns IS NULL;
