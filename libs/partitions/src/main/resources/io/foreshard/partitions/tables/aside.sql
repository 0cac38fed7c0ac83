-- An old copy waits for its deletion in Foreshard's own tables, where the application's workers, reports and migrations do not meet it. It is still the
-- customer's copy in this partition: it is counted and listed, and only what may delete an old copy removes it.

-- Notes that a customer has left. The short delay lets a look-up that has asked the new home too early still find the rows here.
CREATE OR REPLACE FUNCTION foreshard_tables.note_departure(p_group text, p_customer text) RETURNS void LANGUAGE sql AS $$
    INSERT INTO foreshard_tables.old_copy (table_group, customer, arrived, due)
    SELECT table_group, customer, o.arrived, clock_timestamp() + interval '300ms'
    FROM foreshard_tables.owner o JOIN foreshard_tables.group_options g USING (table_group)
    WHERE table_group = p_group AND customer = p_customer AND o.role = 'RELEASED' AND o.copied NOT IN ('{}', '"discarded"') AND g.options -> 'sets_aside' = 'true'
    ON CONFLICT DO NOTHING
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.forget_old_copy(p_group text, p_customer text) RETURNS void LANGUAGE sql AS $$
    DELETE FROM foreshard_tables.old_copy WHERE table_group = p_group AND customer = p_customer;
    DELETE FROM foreshard_tables.old_batch WHERE table_group = p_group AND customer = p_customer;
    DELETE FROM foreshard_tables.unpacked_row WHERE table_group = p_group AND customer = p_customer;
$$;

-- Claims the next old copies to set aside. One that fails gets another turn later, and holds up no other.
CREATE OR REPLACE FUNCTION foreshard_tables.claim_old_copies(p_limit integer) RETURNS TABLE (table_group text, customer text) LANGUAGE sql AS $$
    UPDATE foreshard_tables.old_copy c SET due = now() + interval '10s'
    WHERE c.ctid = ANY (ARRAY(SELECT ctid FROM foreshard_tables.old_copy WHERE due <= now() ORDER BY due LIMIT p_limit FOR NO KEY UPDATE SKIP LOCKED))
    RETURNING c.table_group, c.customer
$$;

-- Takes an old copy out of the application's tables, with all proofs of a deletion. It does nothing and returns false if there are more rows than p_limit,
-- unless that is 0. It also does nothing while the customer is returning.
CREATE OR REPLACE FUNCTION foreshard_tables.set_aside(p_group text, p_customer text, p_limit integer) RETURNS boolean
LANGUAGE plpgsql SET lock_timeout = '250ms' AS $$
DECLARE
    v_selection jsonb;
BEGIN
    PERFORM FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer AND role = 'RELEASED' FOR NO KEY UPDATE;
    IF NOT FOUND OR NOT EXISTS (SELECT FROM foreshard_tables.old_copy WHERE table_group = p_group AND customer = p_customer AND due IS NOT NULL) THEN
        RETURN true;
    ELSIF p_limit > 0 AND (foreshard_tables.state(p_group, p_customer, p_limit + 1)).held_rows > p_limit THEN
        RETURN false;
    END IF;
    PERFORM foreshard_tables.begin_writing(p_group, p_customer, true, 'delete');
    v_selection := foreshard_tables.occupied(foreshard_tables.all_rows(p_group, p_customer));
    PERFORM foreshard_tables.pack_rows(p_group, p_customer, key, value) FROM jsonb_each_text(v_selection);
    UPDATE foreshard_tables.old_copy SET due = NULL, manifest = foreshard_tables.manifest(v_selection), history = foreshard_tables.history(p_group), layout = (
        SELECT jsonb_object_agg(name, jsonb_build_object('table', name::regclass::oid, 'columns', (
            SELECT jsonb_object_agg(attname, attnum) FROM pg_attribute WHERE attrelid = name::regclass AND attnum > 0 AND NOT attisdropped)))
        FROM jsonb_object_keys(v_selection) name)
    WHERE table_group = p_group AND customer = p_customer;
    PERFORM foreshard_tables.delete_from_tables(p_group, p_customer);
    RETURN true;
END
$$;

-- The table of the group that had this name and layout when its rows were set aside.
CREATE OR REPLACE FUNCTION foreshard_tables.present_table(p_group text, p_name text, p_layout jsonb) RETURNS regclass LANGUAGE sql STABLE AS $$
    SELECT to_regclass(name) FROM foreshard_tables.member
    WHERE table_group = p_group AND (name = p_name OR to_regclass(name) = (p_layout ->> 'table')::oid) ORDER BY name = p_name DESC LIMIT 1
$$;

-- The columns of that table that can be written, each with the name that it had then. That is null for a new column.
CREATE OR REPLACE FUNCTION foreshard_tables.present_columns(p_table regclass, p_layout jsonb) RETURNS TABLE (name text, type text, former_name text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT attname::text, format_type(atttypid, atttypmod), l.key
    FROM pg_attribute LEFT JOIN jsonb_each_text(p_layout -> 'columns') l
        ON CASE WHEN p_table = (p_layout ->> 'table')::oid THEN l.value::smallint = attnum ELSE l.key = attname END
    WHERE attrelid = p_table AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
$$;

-- Names the columns that are new or have another type since a customer's rows were set aside; the result is null if there are none. The catalog does not
-- show whether a change of type has converted the values with USING, so it is a reason to warn, and none to keep the customer without its rows.
CREATE OR REPLACE FUNCTION foreshard_tables.column_changes(p_group text, p_customer text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT string_agg(format('%I of %s %s', c.name, l.key, coalesce('has changed from ' || former.type || ' to ' || c.type, 'is new')), ', ' ORDER BY l.key, c.name)
    FROM foreshard_tables.old_copy o, jsonb_each(o.layout) l, foreshard_tables.present_columns(foreshard_tables.present_table(p_group, l.key, l.value), l.value) c,
        LATERAL (SELECT o.manifest -> l.key -> 'types' ->> c.former_name) former (type)
    WHERE o.table_group = p_group AND o.customer = p_customer AND former.type IS DISTINCT FROM c.type
$$;

-- The statement that puts the rows of one table back, as the table is now. Tables and columns are followed through a renaming by their numbers, unless the
-- table was created anew. A new column gets the value that PostgreSQL gave the existing rows when it was added, or else its default.
CREATE OR REPLACE FUNCTION foreshard_tables.return_statement(p_group text, p_customer text, p_name text, p_layout jsonb) RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
    v_table regclass := foreshard_tables.present_table(p_group, p_name, p_layout);
    v_is_same boolean := v_table = (p_layout ->> 'table')::oid;
    v_first bigint := (SELECT min(number) FROM foreshard_tables.old_row WHERE table_group = p_group AND customer = p_customer AND name = p_name);
    v_held text[] := ARRAY(SELECT jsonb_object_keys(content)
        FROM foreshard_tables.old_row WHERE table_group = p_group AND customer = p_customer AND name = p_name AND number = v_first);
BEGIN
    IF v_held = '{}' THEN
        RETURN NULL;
    END IF;
    PERFORM foreshard_tables.refuse(format('the old copy has the column %s of %s, which the group no longer has', min(held), p_name))
    FROM unnest(v_held) held WHERE v_is_same IS NOT TRUE AND foreshard_tables.column_number(v_table, held) IS NULL HAVING count(*) > 0;
    PERFORM foreshard_tables.refuse(min(format('the old copy has no value for the column %s of %s, which may have been generated then', c.name, p_name)))
    FROM foreshard_tables.present_columns(v_table, p_layout) c
    WHERE c.former_name <> ALL (v_held) AND (c.name <> ALL (v_held) OR p_layout -> 'columns' ? c.name);
    RETURN (SELECT format('INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %s FROM foreshard_tables.old_row WHERE (table_group, customer, name) = (%L, %L, %L)',
            v_table, string_agg(quote_ident(a.attname), ', '), string_agg(format('(%s)::%s', v.value, format_type(a.atttypid, -1)), ', '), p_group, p_customer, p_name)
        FROM pg_attribute a, LATERAL (SELECT coalesce(
            (SELECT format('content ->> %L', held) FROM unnest(v_held) held
             WHERE CASE WHEN v_is_same AND p_layout -> 'columns' ? held THEN (p_layout -> 'columns' ->> held)::smallint = a.attnum ELSE held = a.attname END LIMIT 1),
            quote_literal((a.attmissingval::text::text[])[1]) COLLATE "default")) v (value)
        WHERE a.attrelid = v_table AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = '' AND v.value IS NOT NULL);
END
$$;

-- Puts the rows that were set aside back into the tables, for a repair that makes this partition the home again. The result says whether they have missed a
-- schema migration, which may have changed the rows of the other customers. A new or changed column shows one that no history records.
-- The setting foreshard.column_changes then names these columns.
CREATE OR REPLACE FUNCTION foreshard_tables.bring_back(p_group text, p_customer text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_copy foreshard_tables.old_copy := (SELECT c FROM foreshard_tables.old_copy c WHERE table_group = p_group AND customer = p_customer);
    v_rows bigint := (foreshard_tables.count_aside(p_group, p_customer, NULL)).aside_rows;
    v_changes text;
BEGIN
    PERFORM foreshard_tables.require_visible(p_group);
    IF v_rows > 0 THEN
        PERFORM foreshard_tables.begin_writing(p_group, p_customer, true, NULL);
        v_changes := foreshard_tables.column_changes(p_group, p_customer);
        PERFORM set_config('foreshard.column_changes', v_changes, true);
        BEGIN
            PERFORM foreshard_tables.run_together(array_remove(ARRAY(
                SELECT foreshard_tables.return_statement(p_group, p_customer, key, value) FROM jsonb_each(v_copy.layout)), NULL), NULL);
            SET CONSTRAINTS ALL IMMEDIATE;
            PERFORM foreshard_tables.refuse('a row is missing for the foreign key ' || foreshard_tables.dangling_key(p_group, p_customer));
        EXCEPTION WHEN SQLSTATE 'FS006' OR data_exception OR integrity_constraint_violation THEN
            PERFORM foreshard_tables.refuse(format('the old copy of customer %s no longer fits the tables (%s); as their owner, correct the tables or '
                'its rows in foreshard_tables.old_row, and run foreshard reconcile again', p_customer, SQLERRM));
        END;
    END IF;
    PERFORM foreshard_tables.forget_old_copy(p_group, p_customer);
    IF v_rows > 0 AND (foreshard_tables.state(p_group, p_customer, v_rows::integer)).held_rows < v_rows THEN
        PERFORM foreshard_tables.refuse(format('not all rows of customer %s in foreshard_tables.old_row would be that customer''s in the tables; '
            'correct the group in foreshard.yaml, and run foreshard tables install', p_customer));
    END IF;
    RETURN v_rows > 0 AND (v_changes IS NOT NULL OR v_copy.history <> foreshard_tables.history(p_group)
        OR EXISTS (SELECT FROM jsonb_each(v_copy.layout) l, foreshard_tables.table_columns(l.key) c WHERE NOT l.value -> 'columns' ? c.name));
END
$$;
