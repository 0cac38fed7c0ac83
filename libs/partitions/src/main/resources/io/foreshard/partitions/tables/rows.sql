-- Reads, writes and deletes the rows of a customer. A row travels as an array of texts, in the order of its columns' names.
-- All tables are written in one statement. PostgreSQL checks foreign keys and runs their actions at its end, so the order of the tables does not matter,
-- cycles included, and an action finds nothing left to do.

-- Begins a transaction that writes a customer's rows past the fence, with the application's triggers switched off if it has any.
-- p_deletes is that of require_safe(), and p_step is what consumers of changes read. They skip such a transaction, so it is null unless the rows only change places.
CREATE OR REPLACE FUNCTION foreshard_tables.begin_writing(p_group text, p_customer text, p_deletes boolean, p_step text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_findings jsonb := foreshard_tables.require_safe(p_group, p_deletes);
BEGIN
    PERFORM set_config('foreshard.moving', p_customer, true), set_config('foreshard.findings', v_findings::text, true);
    IF v_findings @> '[{"effect": "SILENCE"}]' THEN
        PERFORM set_config('session_replication_role', 'replica', true);
    END IF;
    SET CONSTRAINTS ALL DEFERRED;
    -- For consumers of logical decoding, this comes before the transaction's changes of the application's tables.
    PERFORM pg_logical_emit_message(true, 'foreshard',
        json_build_object('group', p_group, 'customer', p_customer, 'step', p_step)::text) WHERE p_step IS NOT NULL;
END
$$;

-- Imports, erasures and repairs call this. Of these, only the deletion of a surplus copy completes a move.
-- An erasure has closed the customer, who then has no home.
CREATE OR REPLACE FUNCTION foreshard_tables.begin_writing(p_group text, p_customer text, p_deletes boolean) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.begin_writing(p_group, p_customer, p_deletes, CASE WHEN p_deletes AND NOT EXISTS (
        SELECT FROM foreshard_tables.owner
        WHERE table_group = p_group AND customer = p_customer AND role = 'RELEASED' AND closed AND successor IS NULL AND copied = '"discarded"') THEN 'delete' END)
$$;

-- The selected rows by table; the result is null if there are more, or more bytes.
CREATE OR REPLACE FUNCTION foreshard_tables.read_rows(p_selection jsonb, p_limit integer, p_bytes integer) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_table record;
    v_found record;
    v_all jsonb := '{}';
BEGIN
    FOR v_table IN SELECT s.key AS name, s.value AS condition, f.texts FROM jsonb_each_text(p_selection) s, foreshard_tables.row_format(s.key) f LOOP
        EXECUTE format($q$
            SELECT jsonb_agg(r) FILTER (WHERE bytes <= $2) AS rows, count(*), coalesce(max(bytes), 0) AS bytes
            FROM (SELECT r, sum(octet_length(r)) OVER (ROWS UNBOUNDED PRECEDING) FROM (SELECT %s::text FROM %s t WHERE %s LIMIT %s) a (r)) b (r, bytes)$q$,
            v_table.texts, v_table.name, v_table.condition, p_limit::bigint + 1) INTO v_found USING p_limit, p_bytes;
        p_limit := p_limit - v_found.count;
        IF p_limit < 0 OR v_found.bytes > p_bytes THEN
            RETURN NULL;
        ELSIF v_found.count > 0 THEN
            p_bytes := p_bytes - v_found.bytes;
            v_all := v_all || jsonb_build_object(v_table.name, v_found.rows);
        END IF;
    END LOOP;
    RETURN v_all;
END
$$;

-- The same for the rows of shared tables that the selected ones reference.
CREATE OR REPLACE FUNCTION foreshard_tables.read_shared(p_group text, p_selection jsonb, p_limit integer, p_bytes integer) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN foreshard_tables.read_rows(foreshard_tables.with_shared(p_group, p_selection) - ARRAY(SELECT jsonb_object_keys(p_selection)), p_limit, p_bytes);
END
$$;

-- A query for the rows of one table in the parameter $1, which read_rows() has returned. OFFSET 0: each array is parsed once, and not for each column.
CREATE OR REPLACE FUNCTION foreshard_tables.unpacking(p_table text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT format('SELECT value::text[] AS foreshard_row FROM jsonb_array_elements_text($1 -> %L) OFFSET 0', p_table)
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.insertion(p_table text, p_rows_query text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT format('INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %s FROM (%s) f', p_table, names, casts, p_rows_query)
        FROM foreshard_tables.row_format(p_table));
END
$$;

-- The statements that insert the rows of these tables in the parameter $1.
CREATE OR REPLACE FUNCTION foreshard_tables.insertions(p_group text, p_tables text[], p_rows jsonb) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(SELECT foreshard_tables.arrival(p_group, name, foreshard_tables.unpacking(name)) FROM unnest(p_tables) name WHERE p_rows ? name);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.run_together(p_statements text[], p_rows jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE (SELECT coalesce('WITH ' || string_agg(format('s%s AS (%s)', place, statement), ', '), '') || ' SELECT'
        FROM unnest(p_statements) WITH ORDINALITY s (statement, place)) USING p_rows;
END
$$;

-- A query for the manifest of the customer's rows here, as far as it can be compared with p_copied: over the columns that were copied, or by count alone
-- if one of these was dropped, renamed or given another type since. p_statement is a format that gets checksum, table and condition, and yields the checksum
-- and the tableoid of each row. Each entry also has parts, the partitions that hold its rows.
CREATE OR REPLACE FUNCTION foreshard_tables.old_copy_query(p_selection jsonb, p_copied jsonb, p_statement text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT 'WITH ' || string_agg(format('s%s (checksum, part) AS (%s)', s.place, format(p_statement,
                CASE WHEN f.types @> (p_copied -> s.name -> 'types') THEN foreshard_tables.row_checksum(p_copied -> s.name -> 'types') ELSE 'NULL::bigint' END,
                s.name, s.condition)), ', ')
            || ' SELECT jsonb_object_agg(name, jsonb_build_object(''count'', count, ''sum'', sum, ''parts'', parts)) FILTER (WHERE count > 0) FROM ('
            || string_agg(format('SELECT %L AS name, count(*), sum(checksum), array_agg(DISTINCT part) AS parts FROM s%s', s.name, s.place), ' UNION ALL ') || ') s'
        FROM jsonb_each_text(p_selection) WITH ORDINALITY s (name, condition, place), foreshard_tables.row_format(s.name) f);
END
$$;

-- Whether a schema change, and no write, explains why the rows of a table differ from those that were copied. The fence must have been on ever since in
-- each partition that holds them. Then a changed column or type explains another checksum, and a dropped partition explains fewer rows.
CREATE OR REPLACE FUNCTION foreshard_tables.is_explained(p_table regclass, p_found jsonb, p_copied jsonb) RETURNS boolean LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_marks jsonb := foreshard_tables.fence_marks(p_table);
BEGIN
    RETURN (SELECT bool_and((v_marks ->> part = p_copied -> 'fences' ->> part) IS TRUE) FROM jsonb_array_elements_text(p_found -> 'parts') part)
        AND (p_found -> 'count' = p_copied -> 'count' AND foreshard_tables.shape(p_table) <> (p_copied ->> 'shape')::numeric
            OR p_found -> 'count' < p_copied -> 'count' AND NOT v_marks ?& ARRAY(SELECT jsonb_object_keys(p_copied -> 'fences')));
END
$$;

-- Refuses unless the rows that old_copy_query() has found are the ones that were copied. If they were copied without a manifest,
-- only tables with row-level security are suspect: their rows may have been hidden from the copy.
CREATE OR REPLACE FUNCTION foreshard_tables.require_copied(p_group text, p_customer text, p_found jsonb, p_copied jsonb) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM foreshard_tables.refuse(min(format('table %s has rows of customer %s that are not known to be in another partition (%s here, %s, compared '
        'by checksum); take what is missing to the customer''s home, then run here as the tables'' owner: SELECT foreshard_tables.discard_old_copy(%L, %L);',
        key, p_customer, value ->> 'count', CASE WHEN p_copied = 'null' THEN 'copied without a proof' ELSE coalesce(p_copied -> key ->> 'count', '0') || ' were copied' END,
        p_group, p_customer)))
    FROM jsonb_each(p_found)
    WHERE CASE WHEN p_copied = 'null' THEN (SELECT relrowsecurity FROM pg_class WHERE oid = key::regclass)
        WHEN p_copied = '"discarded"' THEN false
        WHEN value -> 'count' IS DISTINCT FROM p_copied -> key -> 'count' OR value ->> 'sum' <> p_copied -> key ->> 'sum'
            THEN foreshard_tables.is_explained(key::regclass, value, p_copied -> key) IS NOT TRUE END;
END
$$;

-- The part of a selection whose tables have rows in it.
CREATE OR REPLACE FUNCTION foreshard_tables.occupied(p_selection jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_empty text[];
BEGIN
    EXECUTE (SELECT 'SELECT ARRAY[' || string_agg(format('CASE WHEN (SELECT true FROM %s t WHERE %s LIMIT 1) IS NULL THEN %1$L END', key, value), ', ') || ']'
        FROM jsonb_each_text(p_selection)) INTO v_empty;
    RETURN p_selection - v_empty;
END
$$;

-- Deletes the rows that an earlier stay or an aborted move has left, and nothing else. It needs begin_writing().
CREATE OR REPLACE FUNCTION foreshard_tables.delete_old_copy(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.forget_old_copy(p_group, p_customer);
    PERFORM foreshard_tables.delete_from_tables(p_group, p_customer);
END
$$;

-- The same for those of them that are still in the application's tables.
CREATE OR REPLACE FUNCTION foreshard_tables.delete_from_tables(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_copied jsonb := (SELECT copied FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer);
    v_selection jsonb := foreshard_tables.occupied(foreshard_tables.all_rows(p_group, p_customer));
    v_parent text;
    v_deleted jsonb;
BEGIN
    IF v_selection = '{}' THEN
        RETURN;
    END IF;
    -- Whoever adds a reference to one of these rows has either committed before the next look, or will not find the row.
    FOR v_parent IN SELECT DISTINCT parent FROM foreshard_tables.foreign_keys(p_group) WHERE crosses AND v_selection ? parent ORDER BY parent LOOP
        EXECUTE format('SELECT count(*) FROM (SELECT FROM %s t WHERE %s FOR UPDATE OF t) locked', v_parent, v_selection ->> v_parent);
    END LOOP;
    IF FOUND THEN
        PERFORM foreshard_tables.require_unreferenced(p_group, p_customer, v_selection);
    END IF;
    -- The comparison is of the rows that the statement has deleted, so nothing can come in between. A refusal rolls it back.
    EXECUTE foreshard_tables.old_copy_query(v_selection, v_copied, 'DELETE FROM %2$s t WHERE %3$s RETURNING %1$s, t.tableoid') INTO v_deleted;
    PERFORM foreshard_tables.require_copied(p_group, p_customer, v_deleted, v_copied);
    PERFORM foreshard_tables.refuse(min(format('a trigger of %s has kept rows of the old copy from being deleted; let it return OLD for a deletion', name)))
    FROM jsonb_object_keys(foreshard_tables.occupied(v_selection)) name;
END
$$;

-- The owner of the tables declares that the rows here of a customer who is elsewhere are not needed, although they differ from what was copied.
CREATE OR REPLACE FUNCTION foreshard_tables.discard_old_copy(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO foreshard_tables.owner (table_group, customer) VALUES (p_group, foreshard_tables.spelling(p_group, p_customer)) ON CONFLICT DO NOTHING;
    UPDATE foreshard_tables.owner o SET copied = '"discarded"' FROM foreshard_tables.table_group g
    WHERE g.name = p_group AND o.table_group = p_group AND o.customer = foreshard_tables.spelling(p_group, p_customer)
        AND (o.role IN ('RELEASED', 'SHADOW', 'PREPARED') OR o.role = 'INHERIT' AND g.home <> g.partition);
    IF NOT FOUND THEN
        RAISE EXCEPTION 'customer % of % is at home here, so its rows are no old copy', p_customer, p_group;
    END IF;
END
$$;

-- The rows of a small customer and the shared rows that they need, with their evidence, from one snapshot; the result is null if there are more, or more bytes.
CREATE OR REPLACE FUNCTION foreshard_tables.snapshot(p_group text, p_customer text, p_limit integer, p_bytes integer) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_selection jsonb := foreshard_tables.all_rows(p_group, p_customer);
    v_rows jsonb := foreshard_tables.read_rows(v_selection, p_limit, p_bytes);
BEGIN
    -- The shared rows of a large customer are not looked for. Those of a small one have limits of their own.
    IF v_rows IS NOT NULL THEN
        v_rows := v_rows || foreshard_tables.read_shared(p_group, v_selection, p_limit, p_bytes);
    END IF;
    IF v_rows IS NULL THEN
        RETURN NULL;
    END IF;
    v_selection := v_selection - ARRAY(SELECT name FROM jsonb_object_keys(v_selection) name WHERE NOT v_rows ? name);
    PERFORM foreshard_tables.require_complete(p_group, v_selection), foreshard_tables.require_unreferenced(p_group, p_customer, v_selection);
    RETURN foreshard_tables.evidence(p_group, p_customer, v_selection)
        || jsonb_build_object('definition', foreshard_tables.definition(p_group), 'sequences', foreshard_tables.sequences(p_group), 'rows', v_rows,
            'unmarked', foreshard_tables.unmarked(p_group, v_selection));
END
$$;

-- Remembers which rows of a frozen customer were copied, and what is_explained() has to know of their tables. The first manifest of a freeze counts:
-- a later one might include rows that the target lacks.
CREATE OR REPLACE FUNCTION foreshard_tables.record_copied(p_group text, p_customer text, p_manifest jsonb) RETURNS void LANGUAGE sql STRICT AS $$
    UPDATE foreshard_tables.owner SET copied = (
        SELECT coalesce(jsonb_object_agg(key, value || jsonb_build_object(
            'shape', foreshard_tables.shape(to_regclass(key)), 'fences', foreshard_tables.fence_marks(to_regclass(key)))), '{}')
        FROM jsonb_each(p_manifest))
    WHERE table_group = p_group AND customer = p_customer AND role = 'FROZEN' AND copied = 'null'
$$;

-- The source's part of the move of a small customer.
CREATE OR REPLACE FUNCTION foreshard_tables.export_rows(p_group text, p_customer text, p_limit integer, p_bytes integer) RETURNS jsonb
LANGUAGE plpgsql SET lock_timeout = '1s' AS $$
DECLARE
    -- This is read first: rows that were read before the freeze are not the final ones.
    v_frozen boolean := EXISTS (SELECT FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer AND role = 'FROZEN');
    v_export jsonb;
BEGIN
    PERFORM foreshard_tables.require_safe(p_group, false, (foreshard_tables.state(p_group, p_customer, 1)).held_rows = 0);
    PERFORM foreshard_tables.require_no_large_objects(p_group, p_customer);
    v_export := foreshard_tables.snapshot(p_group, p_customer, p_limit, p_bytes);
    IF v_frozen THEN
        PERFORM foreshard_tables.record_copied(p_group, p_customer, v_export -> 'manifest'), foreshard_tables.mark_copied(p_group, v_export -> 'unmarked');
    END IF;
    RETURN v_export - 'unmarked';
END
$$;

-- The target's part begins: it checks the tables against those of the source, and deletes what an earlier stay has left.
-- p_is_empty: no row arrives, as at a sign-up, so the tables only have to be safe for that deletion.
CREATE OR REPLACE FUNCTION foreshard_tables.begin_arrival(p_group text, p_customer text, p_definition jsonb, p_is_empty boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.begin_writing(p_group, p_customer, p_is_empty, 'arrive');
    PERFORM set_config('foreshard.history', foreshard_tables.history(p_group)::text, true);
    PERFORM foreshard_tables.require_definition(p_group, p_definition);
    PERFORM foreshard_tables.delete_old_copy(p_group, p_customer);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.begin_arrival(p_group text, p_customer text, p_definition jsonb) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.begin_arrival(p_group, p_customer, p_definition, false)
$$;

-- Compares all rows of the customer here with the source's evidence. From then on the setting foreshard.arrived is their manifest.
CREATE OR REPLACE FUNCTION foreshard_tables.confirm_arrival(p_group text, p_customer text, p_evidence jsonb) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM foreshard_tables.require_equal(p_group, p_customer, foreshard_tables.all_rows(p_group, p_customer), p_evidence);
    RETURN set_config('foreshard.arrived', p_evidence ->> 'manifest', true);
END
$$;

-- Takes what export_rows() of another partition has returned.
CREATE OR REPLACE FUNCTION foreshard_tables.import_rows(p_group text, p_customer text, p_export jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.begin_arrival(p_group, p_customer, p_export -> 'definition', (p_export -> 'rows' = '{}') IS TRUE);
    PERFORM foreshard_tables.require_separate_sequences(p_group, p_export -> 'sequences');
    PERFORM foreshard_tables.run_together(foreshard_tables.insertions(p_group,
        ARRAY(SELECT name FROM foreshard_tables.member WHERE table_group = p_group) || foreshard_tables.shared_tables(p_group), p_export -> 'rows'), p_export -> 'rows');
    PERFORM foreshard_tables.confirm_arrival(p_group, p_customer, p_export - 'rows');
END
$$;
