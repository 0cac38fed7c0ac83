-- How the copy of a large customer follows the source: writers log the keys that they touch, and rounds bring those rows over.

-- Waits for the transactions in flight, as a freeze does: later ones log what they touch. It ends an earlier log.
CREATE OR REPLACE FUNCTION foreshard_tables.begin_log(p_group text, p_customer text, p_log bigint) RETURNS void
LANGUAGE plpgsql SET lock_timeout = '1s' AS $$
BEGIN
    PERFORM foreshard_tables.require_safe(p_group, false);
    PERFORM foreshard_tables.require_no_large_objects(p_group, p_customer);
    PERFORM foreshard_tables.drain(p_customer);
    INSERT INTO foreshard_tables.owner (table_group, customer, log) VALUES (p_group, p_customer, p_log)
    ON CONFLICT (table_group, customer) DO UPDATE SET log = p_log;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.end_log(p_group text, p_customer text, p_log bigint) RETURNS void
LANGUAGE sql SET lock_timeout = '1s' AS $$
    UPDATE foreshard_tables.owner SET log = NULL WHERE table_group = p_group AND customer = p_customer AND log = p_log
$$;

-- Deletes what logs that have ended have left, unless another transaction is at it.
CREATE OR REPLACE FUNCTION foreshard_tables.sweep_logs() RETURNS void LANGUAGE sql AS $$
    DELETE FROM foreshard_tables.touched
    WHERE (SELECT pg_try_advisory_xact_lock(1179861074, -1)) AND abs(log) <> ALL (ARRAY(SELECT log FROM foreshard_tables.owner WHERE log IS NOT NULL))
$$;

-- How the tables are copied here, parents first. Tables that reference each other have the same stage. COPY cannot write those, nor a table with
-- row-level security, so their rows are staged and then inserted together. Shared tables come first, and are staged because some of their rows may be here.
CREATE OR REPLACE FUNCTION foreshard_tables.copy_plan(p_group text) RETURNS TABLE (name text, stage bigint, is_staged boolean, copy_in text)
LANGUAGE sql STABLE AS $$
    WITH RECURSIVE reference AS MATERIALIZED (
        SELECT child, parent FROM foreshard_tables.foreign_keys(p_group) WHERE from_member AND to_member AND NOT is_deferrable AND child <> parent
    ), above (name, ancestor) AS (
        SELECT child, parent FROM reference UNION SELECT a.name, r.parent FROM above a JOIN reference r ON r.child = a.ancestor
    )
    SELECT m.name, a.stage, a.is_staged, format('COPY %s FROM STDIN',
        CASE WHEN a.is_staged THEN 'foreshard_tables.staged' ELSE format('%s (%s)', m.name, (foreshard_tables.row_format(m.name)).names) END)
    FROM foreshard_tables.member m, LATERAL (
        SELECT count(*) FILTER (WHERE ancestor <> m.name), coalesce(bool_or(ancestor = m.name), false) OR row_security_active(m.name)
        FROM above WHERE above.name = m.name) a (stage, is_staged)
    WHERE m.table_group = p_group
    UNION ALL
    SELECT name, -1, true, 'COPY foreshard_tables.staged FROM STDIN' FROM unnest(foreshard_tables.shared_tables(p_group)) name
    ORDER BY 2, 1
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.copy_out(p_group text, p_customer text, p_table text, p_staged boolean) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT format('COPY (SELECT %s FROM %s t WHERE %s) TO STDOUT', CASE WHEN p_staged THEN format('%L, %s', p_table, f.texts) ELSE (
            -- COPY would print an xml value without its declaration.
            SELECT string_agg(quote_ident(name) || CASE foreshard_tables.base_type(p_table::regclass, name) WHEN 'xml'::regtype THEN '::text' ELSE '' END, ', ' ORDER BY place)
            FROM foreshard_tables.table_columns(p_table) WHERE place > 0) END, p_table, condition)
    FROM foreshard_tables.row_format(p_table) f, LATERAL (
        SELECT foreshard_tables.rows_condition(m, p_customer) FROM foreshard_tables.member m WHERE m.table_group = p_group AND m.name = p_table
        UNION ALL
        SELECT coalesce(foreshard_tables.with_shared(p_group, foreshard_tables.all_rows(p_group, p_customer)) ->> p_table, 'false')
        WHERE p_table = ANY (foreshard_tables.shared_tables(p_group))) c (condition));
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.insert_staged(p_group text) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.run_together(ARRAY(
        SELECT foreshard_tables.arrival(p_group, name, format('SELECT foreshard_row FROM foreshard_tables.staged WHERE name = %L', name))
        FROM (SELECT DISTINCT name FROM foreshard_tables.staged) s), NULL);
    DELETE FROM foreshard_tables.staged;
$$;

-- In the transaction of a copy, if that has added more than a tenth to a table. Otherwise the application's first queries would be planned without these
-- rows; after a vacuum meanwhile even for an empty table, which can make a join take hours. The lock keeps vacuum from the table until the commit.
-- Autovacuum gives way after a second; for other holders of the lock no migration fails.
CREATE OR REPLACE FUNCTION foreshard_tables.analyze_copied(p_table text, p_rows bigint) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '1500ms' AS $$
BEGIN
    IF p_table IN (SELECT name FROM foreshard_tables.member) AND p_rows > 1000 AND 10 * p_rows > (
        SELECT sum(greatest(reltuples, 0)) FROM pg_class
        WHERE relkind = 'r' AND oid IN (SELECT p_table::regclass UNION SELECT relid FROM pg_partition_tree(p_table::regclass))) THEN
        EXECUTE 'ANALYZE ' || p_table;
    END IF;
EXCEPTION WHEN OTHERS THEN
    RAISE WARNING 'table % was not analyzed after a copy: %', p_table, SQLERRM;
END
$$;

-- The evidence for all rows of a customer, from the caller's snapshot. It refuses if a row that stays references one of them.
CREATE OR REPLACE FUNCTION foreshard_tables.full_evidence(p_group text, p_customer text) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_selection jsonb := foreshard_tables.all_rows(p_group, p_customer);
BEGIN
    PERFORM foreshard_tables.fix_settings();
    PERFORM foreshard_tables.require_complete(p_group, v_selection), foreshard_tables.require_unreferenced(p_group, p_customer, v_selection);
    RETURN foreshard_tables.evidence(p_group, p_customer, v_selection);
END
$$;

-- What the entries of a log concern, by table: a list of {table, columns, values}, or null for all rows of the customer. An element stands for the rows with these
-- values in its table, or for their descendants. A row that was deleted or got another customer, parent or key takes along all that belongs to a customer through it.
CREATE OR REPLACE FUNCTION foreshard_tables.touched_keys(p_group text, p_touched foreshard_tables.touched[]) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (WITH entry AS MATERIALIZED (
        SELECT DISTINCT t.position, t.id FROM unnest(p_touched) t
    ), logged AS MATERIALIZED (
        SELECT m.*, coalesce(m.id = foreshard_tables.primary_key(m.name::regclass), false) AS has_id
        FROM foreshard_tables.member m WHERE m.table_group = p_group AND m.position IN (SELECT abs(position) FROM entry)
    ), concerned (name, top, columns, is_usable, keys) AS (
        SELECT l.name, l.name, l.id, l.has_id AND bool_and(e.id <> '{}'), jsonb_agg(DISTINCT e.id::text)
        FROM logged l JOIN entry e ON abs(e.position) = l.position GROUP BY l.name, l.id, l.has_id
    UNION ALL
        SELECT m.name, child.name, child.link_columns, l.has_id AND child.parent_columns <@ l.id AND bool_and(e.id <> '{}'),
            jsonb_agg(DISTINCT ARRAY(SELECT e.id[array_position(l.id, c)] FROM unnest(child.parent_columns) c)::text)
        FROM foreshard_tables.member m CROSS JOIN foreshard_tables.lineage(m) child
        JOIN logged l ON l.name = child.parent JOIN entry e ON e.position = -l.position
        WHERE m.table_group = p_group GROUP BY m.name, child.name, child.link_columns, child.parent_columns, l.id, l.has_id
    )
    SELECT jsonb_object_agg(name, lists) FROM (
        SELECT name, CASE WHEN bool_and(is_usable) THEN jsonb_agg(jsonb_build_object('table', top, 'columns', columns, 'values', keys)) END
        FROM concerned GROUP BY name
    ) t (name, lists));
END
$$;

-- The selection of the rows with these keys: those of the customer, or with p_anyones those of all customers. Statistics know nothing of rows that have just
-- arrived, so each key is looked up by itself (LATERAL with OFFSET 0).
CREATE OR REPLACE FUNCTION foreshard_tables.touched_rows(p_group text, p_customer text, p_keys jsonb, p_anyones boolean) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    m foreshard_tables.member;
    v_condition text;
    v_selection jsonb := '{}';
BEGIN
    FOR m IN SELECT * FROM foreshard_tables.member WHERE table_group = p_group AND p_keys ? name LOOP
        IF p_keys -> m.name = 'null' THEN
            v_condition := CASE WHEN p_anyones THEN 'true' ELSE foreshard_tables.rows_condition(m, p_customer) END;
        ELSE
            EXECUTE (SELECT foreshard_tables.address_query(string_agg(format($q$
                    SELECT f.* FROM (SELECT value::text[] FROM jsonb_array_elements_text($1 -> %s -> 'values') OFFSET 0) k (r),
                        LATERAL (SELECT t.tableoid, t.ctid FROM %s t WHERE %s AND ($3 OR %s = $2) OFFSET 0) f (part, address)$q$,
                    l.place - 1, m.name, foreshard_tables.descendants(m, l.list ->> 'table', (
                        SELECT string_agg(format('t.%I %s k.r[%s]::%s', c.name, foreshard_tables.equals((l.list ->> 'table')::regclass, c.name), i.place, c.type), ' AND ')
                        FROM jsonb_array_elements_text(l.list -> 'columns') WITH ORDINALITY i (name, place)
                        JOIN foreshard_tables.table_columns(l.list ->> 'table') c USING (name))),
                    foreshard_tables.customer_of(p_group, m.name, 't')), ' UNION '))
                FROM jsonb_array_elements(p_keys -> m.name) WITH ORDINALITY l (list, place))
            INTO v_condition USING p_keys -> m.name, p_customer, p_anyones;
        END IF;
        v_selection := v_selection || jsonb_build_object(m.name, v_condition);
    END LOOP;
    RETURN v_selection;
END
$$;

-- Refuses if the tables have changed since stamp() gave this number.
CREATE OR REPLACE FUNCTION foreshard_tables.require_stamp(p_group text, p_stamp numeric) RETURNS void LANGUAGE sql STABLE STRICT AS $$
    SELECT foreshard_tables.refuse(CASE WHEN foreshard_tables.stamp(p_group) IS DISTINCT FROM p_stamp
        THEN 'the definition of the tables, their partitions or their fence changed while the customer was copied; try the move again' END)
$$;

-- A round: the touched keys, the rows that have them now, and the evidence for these. STABLE: all of it is from the caller's snapshot.
CREATE OR REPLACE FUNCTION foreshard_tables.round_of(p_group text, p_customer text, p_touched foreshard_tables.touched[]) RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_keys jsonb := foreshard_tables.touched_keys(p_group, p_touched);
    v_selection jsonb := foreshard_tables.touched_rows(p_group, p_customer, v_keys, false);
    v_referenced jsonb;
    v_whole record;
    v_count bigint;
    v_rows jsonb;
BEGIN
    FOR v_whole IN SELECT key AS name FROM jsonb_each(v_keys) WHERE value = 'null' LOOP
        EXECUTE format('SELECT count(*) FROM (SELECT FROM %s t WHERE %s LIMIT 20001) r', v_whole.name, v_selection ->> v_whole.name) INTO v_count;
        PERFORM foreshard_tables.refuse(format('table %s was written during the copy and has more than 20000 rows of the customer, which no primary key '
            'tells apart; give it one, let through: reference that of the parent, and run foreshard tables install', v_whole.name)) WHERE v_count > 20000;
    END LOOP;
    v_rows := foreshard_tables.read_rows(v_selection, 1000000, 64 << 20) || foreshard_tables.read_shared(p_group, v_selection, 1000000, 64 << 20);
    PERFORM foreshard_tables.refuse('more than 64 MiB or a million rows were written during the copy; move the customer when it is less busy') WHERE v_rows IS NULL;
    -- A row may have come from another customer, or gone to one, without the rows that reference it.
    SELECT jsonb_object_agg(parent, v_keys -> parent) INTO v_referenced FROM foreshard_tables.foreign_keys(p_group) WHERE crosses AND v_keys ? parent;
    IF v_referenced IS NOT NULL THEN
        PERFORM foreshard_tables.require_unreferenced(p_group, p_customer, foreshard_tables.touched_rows(p_group, p_customer, v_referenced, true));
    END IF;
    RETURN foreshard_tables.evidence(p_group, p_customer, v_selection) || jsonb_build_object(
        'keys', v_keys, 'rows', v_rows, 'sequences', foreshard_tables.sequences(p_group), 'unmarked', foreshard_tables.unmarked(p_group, v_selection));
END
$$;

-- One round at the source, which empties the log. The result is null if nothing was touched. A bitmap scan would visit the entries of all earlier rounds again.
-- It gives way to a schema change before PostgreSQL looks for a deadlock, which might end the schema change instead.
CREATE OR REPLACE FUNCTION foreshard_tables.take_round(p_group text, p_customer text, p_log bigint, p_stamp numeric) RETURNS jsonb
LANGUAGE plpgsql SET lock_timeout = '250ms' SET enable_bitmapscan = off AS $$
DECLARE
    v_round jsonb;
BEGIN
    PERFORM foreshard_tables.fix_settings(), foreshard_tables.require_stamp(p_group, p_stamp);
    WITH taken AS (DELETE FROM foreshard_tables.touched t WHERE t.log = p_log RETURNING t)
    SELECT foreshard_tables.round_of(p_group, p_customer, (SELECT array_agg(t) FROM taken)) INTO v_round;
    PERFORM foreshard_tables.refuse(format('the copy of customer %s was ended meanwhile, by another attempt or by foreshard tables install', p_customer))
    WHERE NOT EXISTS (SELECT FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer AND log = p_log);
    PERFORM foreshard_tables.postpone_marks(p_log, v_round -> 'unmarked');
    RETURN v_round - 'unmarked';
END
$$;

-- The parts of a statement that replace the selected rows of a table with those in $1, named after p_place; u has the rows that were updated.
-- Rows are deleted and inserted again, which frees their unique values first and runs no UPDATE trigger. With p_in_place, those that keep their primary
-- key are updated instead, because deleting them would set off the action of a foreign key.
CREATE OR REPLACE FUNCTION foreshard_tables.replacement(p_table text, p_condition text, p_place bigint, p_in_place boolean) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_id text[] := CASE WHEN p_in_place THEN foreshard_tables.primary_key(p_table::regclass) END;
    v_format record := foreshard_tables.row_format(p_table);
    v record;
BEGIN
    SELECT 'ARRAY[' || string_agg(format('t.%I::text COLLATE "C"', name), ', ') FILTER (WHERE name = ANY (v_id)) || ']' AS old_id,
        'ARRAY[' || string_agg(format('f.foreshard_row[%s] COLLATE "C"', place), ', ') FILTER (WHERE name = ANY (v_id)) || ']' AS new_id,
        string_agg(format('%I = f.foreshard_row[%s]::%s', name, place, type), ', ') FILTER (WHERE name <> ALL (v_id) AND NOT is_identity) AS assignments
    INTO v FROM foreshard_tables.table_columns(p_table) WHERE place > 0;
    -- Each part counts the rows of the one before it, so that it runs after that one.
    RETURN format($q$
        f%1$s AS MATERIALIZED (%4$s),
        d%1$s AS (DELETE FROM %2$s t WHERE %3$s %5$s RETURNING 1),
        u%1$s AS (%6$s),
        i%1$s AS (%7$s WHERE (SELECT count(*) FROM d%1$s) + (SELECT count(*) FROM u%1$s) >= 0 %8$s)$q$,
        p_place, p_table, p_condition, foreshard_tables.unpacking(p_table),
        CASE WHEN v_id IS NOT NULL THEN format('AND NOT EXISTS (SELECT FROM f%s f WHERE %s = %s)', p_place, v.new_id, v.old_id) END,
        CASE WHEN v.assignments IS NULL THEN 'SELECT WHERE false' ELSE format(
            'UPDATE %2$s t SET %4$s FROM f%1$s f WHERE %3$s AND %5$s = %6$s AND %7$s <> f.foreshard_row AND (SELECT count(*) FROM d%1$s) >= 0 RETURNING 1',
            p_place, p_table, p_condition, v.assignments, v.new_id, v.old_id, v_format.texts) END,
        foreshard_tables.insertion(p_table, 'TABLE f' || p_place::text),
        CASE WHEN v_id IS NOT NULL THEN format('AND NOT EXISTS (SELECT FROM %s t WHERE %s AND %s = %s)', p_table, p_condition, v.new_id, v.old_id) END);
END
$$;

-- One round at the target. It compares the rows that it has written with the source's evidence. No other row can change, since the fence refuses what
-- a statement sets off. Returns the manifest of all rows of the customer here, once confirm_arrival() has begun one.
CREATE OR REPLACE FUNCTION foreshard_tables.apply_round(p_group text, p_customer text, p_round jsonb) RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
    v_statement text;
    v_selection jsonb;
    v_replaced jsonb;
    v_in_place text[] := ARRAY(SELECT parent FROM foreshard_tables.foreign_keys(p_group)
        WHERE has_action AND current_setting('session_replication_role') <> 'replica');
    v_updated oid[];
    v_arrived jsonb := nullif(current_setting('foreshard.arrived', true), '');
BEGIN
    v_selection := foreshard_tables.touched_rows(p_group, p_customer, p_round -> 'keys', false);
    v_replaced := foreshard_tables.manifest(v_selection);
    PERFORM foreshard_tables.advance_sequences(p_group, p_round -> 'sequences', false);
    SET CONSTRAINTS ALL DEFERRED;
    PERFORM foreshard_tables.run_together(foreshard_tables.insertions(p_group, foreshard_tables.shared_tables(p_group), p_round -> 'rows'), p_round -> 'rows');
    v_statement := (SELECT 'WITH ' || string_agg(foreshard_tables.replacement(name, condition, place, name = ANY (v_in_place)), ', ')
            || ' SELECT ARRAY[' || string_agg(format('(SELECT %s::oid FROM u%s HAVING count(*) > 0)', name::regclass::oid, place), ', ') || ']'
        FROM jsonb_each_text(v_selection) WITH ORDINALITY s (name, condition, place));
    -- The planner does not know how many rows there are, and would compare each old one with each new one.
    PERFORM set_config('enable_nestloop', 'off', true);
    EXECUTE v_statement INTO v_updated USING p_round -> 'rows';
    PERFORM set_config('enable_nestloop', 'on', true);
    PERFORM foreshard_tables.refuse(min(problem || '; ' || remedy))
    FROM jsonb_to_recordset(current_setting('foreshard.findings')::jsonb) f (effect text, subject oid, problem text, remedy text)
    WHERE effect = 'UPDATE' AND subject = ANY (v_updated);
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM foreshard_tables.require_equal(p_group, p_customer, foreshard_tables.touched_rows(p_group, p_customer, p_round -> 'keys', false), p_round - 'rows');
    IF v_arrived IS NULL THEN
        RETURN NULL;
    END IF;
    RETURN set_config('foreshard.arrived', coalesce(jsonb_object_agg(name, jsonb_build_object('count', count, 'sum', sum, 'types', types)), '{}')::text, true)
    FROM (SELECT e.key, sum(m.sign * (e.value ->> 'count')::numeric), sum(m.sign * (e.value ->> 'sum')::numeric), min(e.value ->> 'types')::jsonb
        FROM (VALUES (1, v_arrived), (-1, v_replaced), (1, p_round -> 'manifest')) m (sign, manifest), jsonb_each(m.manifest) e GROUP BY e.key
    ) t (name, count, sum, types) WHERE count > 0;
END
$$;

-- The source's last part, under the freeze: the tables are still safe and were never changed, and p_manifest is what the target holds.
CREATE OR REPLACE FUNCTION foreshard_tables.seal(p_group text, p_customer text, p_stamp numeric, p_manifest jsonb) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.require_safe(p_group, false);
    SELECT foreshard_tables.require_stamp(p_group, p_stamp);
    SELECT foreshard_tables.record_copied(p_group, p_customer, p_manifest), foreshard_tables.mark_postponed(p_group, p_customer);
$$;
