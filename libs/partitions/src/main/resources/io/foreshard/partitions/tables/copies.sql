-- Keeps the copies of a shared row equal. A row that exists in several partitions is marked in each of them, in copied_row, and the fence refuses to change
-- a marked row with FS007 unless the setting foreshard.everywhere says that all partitions get the same change. A move marks the rows at its target as it
-- inserts them, and at its frozen source before the target commits.

-- An expression for the primary key of a row of a table, as copied_row has it.
CREATE OR REPLACE FUNCTION foreshard_tables.row_id(p_table regclass, p_row text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN foreshard_tables.id_of(p_row, foreshard_tables.primary_key(p_table));
END
$$;

-- The rows of a shared table, or those with the ids in a JSON array, each with the checksum that moves compare. The caller has called fix_settings().
CREATE OR REPLACE FUNCTION foreshard_tables.shared_rows(p_table text, p_ids jsonb) RETURNS TABLE (id text[], checksum bigint) LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_key text[] := foreshard_tables.primary_key(p_table::regclass);
    v_rows text := format('SELECT ARRAY[%s], %s FROM %s t',
        (SELECT string_agg(format('t.%I::text COLLATE "default"', name), ', ') FROM unnest(v_key) name), foreshard_tables.reference_checksum(p_table), p_table);
BEGIN
    RETURN QUERY EXECUTE CASE WHEN p_ids IS NULL THEN v_rows ELSE format(
        'SELECT found.* FROM (SELECT value::text[] FROM jsonb_array_elements_text($1) OFFSET 0) k (r), LATERAL (%s WHERE %s OFFSET 0) found', v_rows, (
            SELECT string_agg(format('t.%I %s k.r[%s]::%s', c.name, foreshard_tables.equals(p_table::regclass, c.name), i.place, c.type), ' AND ')
            FROM unnest(v_key) WITH ORDINALITY i (name, place) JOIN foreshard_tables.table_columns(p_table) c USING (name))) END USING p_ids;
END
$$;

-- The shared rows that a selection needs and that are not marked here, as a JSON array of {name, id, checksum}. STABLE: they are from the caller's snapshot.
CREATE OR REPLACE FUNCTION foreshard_tables.unmarked(p_group text, p_selection jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_table record;
    v_found jsonb;
    v_all jsonb := '[]';
BEGIN
    FOR v_table IN SELECT key AS name, value AS condition FROM jsonb_each_text(foreshard_tables.with_shared(p_group, p_selection))
        WHERE key = ANY (foreshard_tables.shared_tables(p_group))
    LOOP
        EXECUTE format($q$
            SELECT jsonb_agg(jsonb_build_object('name', $1, 'id', r.id::text, 'checksum', r.checksum))
            FROM (SELECT %s, %s FROM %s t WHERE %s OFFSET 0) r (id, checksum)
            WHERE (SELECT true FROM foreshard_tables.copied_row c WHERE c.name = $1 AND c.id = r.id) IS NULL$q$,
            foreshard_tables.row_id(v_table.name::regclass, 't'), foreshard_tables.reference_checksum(v_table.name), v_table.name, v_table.condition)
        INTO v_found USING v_table.name;
        v_all := v_all || coalesce(v_found, '[]');
    END LOOP;
    RETURN v_all;
END
$$;

-- Marks what unmarked() has returned, and refuses if a row has changed since. The first statement waits for the writers that have found no mark, so the second
-- sees all that they have done. It gives up before PostgreSQL looks for a deadlock, which might end the application's transaction instead.
CREATE OR REPLACE FUNCTION foreshard_tables.mark_copied(p_rows jsonb) RETURNS void LANGUAGE plpgsql STRICT SET lock_timeout = '250ms' AS $$
DECLARE
    v_table record;
BEGIN
    INSERT INTO foreshard_tables.copied_row SELECT name, id::text[] FROM jsonb_to_recordset(p_rows) r (name text, id text) ON CONFLICT DO NOTHING;
    FOR v_table IN SELECT name, jsonb_agg(DISTINCT id) AS ids FROM jsonb_to_recordset(p_rows) r (name text, id text) GROUP BY name LOOP
        PERFORM foreshard_tables.refuse(format('the shared row %s of %s has changed while it was copied; try the move again', left(id, 200), v_table.name))
        FROM (SELECT id, checksum FROM jsonb_to_recordset(p_rows) r (name text, id text, checksum bigint) WHERE name = v_table.name
            EXCEPT SELECT id::text, checksum FROM foreshard_tables.shared_rows(v_table.name, v_table.ids) LIMIT 1) changed;
    END LOOP;
END
$$;

-- The copy of a large customer may never be committed, so its rows wait in touched, under the negated number of its log, until the source is frozen.
CREATE OR REPLACE FUNCTION foreshard_tables.postpone_marks(p_log bigint, p_rows jsonb) RETURNS void LANGUAGE sql AS $$
    INSERT INTO foreshard_tables.touched SELECT -p_log, 0, ARRAY[name, id, checksum] FROM jsonb_to_recordset(p_rows) r (name text, id text, checksum text)
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.mark_postponed(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_rows jsonb;
BEGIN
    WITH taken AS (DELETE FROM foreshard_tables.touched
        WHERE log = (SELECT -o.log FROM foreshard_tables.owner o WHERE o.table_group = p_group AND o.customer = p_customer) RETURNING id)
    SELECT jsonb_agg(jsonb_build_object('name', id[1], 'id', id[2], 'checksum', id[3])) INTO v_rows FROM taken;
    PERFORM foreshard_tables.mark_copied(v_rows);
END
$$;

-- Whether a row is marked. Looking would miss a mark that is not committed yet, or is newer than the snapshot. An insertion waits for the former and fails for
-- the latter, and it keeps a move from marking the row until this transaction has ended, even though it is undone.
CREATE OR REPLACE FUNCTION foreshard_tables.is_copied(p_table text, p_id text[]) RETURNS boolean LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
    INSERT INTO foreshard_tables.copied_row VALUES (p_table, p_id) ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        RETURN true;
    END IF;
    DELETE FROM foreshard_tables.copied_row WHERE name = p_table AND id = p_id;
    RETURN false;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.refuse_change(p_group text, p_what text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION USING ERRCODE = 'FS007', MESSAGE = format('%s, and the copies would differ', p_what),
        HINT = format('Run the statement in all partitions with: foreshard tables change %s --sql STATEMENT. A schema migration that runs in all of them '
            'begins with SET LOCAL foreshard.everywhere = on. List a column that may differ under ignore:.', p_group);
END
$$;

-- Refuses a new or changed part of a marked row, such as a further right of a role. p_wholes has the tables of such rows.
CREATE OR REPLACE FUNCTION foreshard_tables.guard_part(p_group text, p_table regclass, p_wholes text[], p_new anyelement) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_key record;
    v_id text[];
BEGIN
    FOR v_key IN SELECT parent, matches FROM foreshard_tables.foreign_keys(p_group) WHERE child = p_table::text AND parent = ANY (p_wholes) LOOP
        EXECUTE format('SELECT %s FROM %s p, (SELECT ($1).*) c WHERE %s', foreshard_tables.row_id(v_key.parent::regclass, 'p'), v_key.parent, v_key.matches)
        INTO v_id USING p_new;
        IF v_id IS NOT NULL AND foreshard_tables.is_copied(v_key.parent, v_id) THEN
            PERFORM foreshard_tables.refuse_change(p_group, format('this row of %s is a part of a row of %s that other partitions have too', p_table, v_key.parent));
        END IF;
    END LOOP;
END
$$;

-- Keeps the marks in step with a change that all partitions get. For the command tables change, it also logs the rows, under the number 0.
CREATE OR REPLACE FUNCTION foreshard_tables.note_change(p_name text, p_old text[], p_new text[]) RETURNS void LANGUAGE sql SET enable_seqscan = off AS $$
    DELETE FROM foreshard_tables.copied_row WHERE name = p_name AND id = p_old AND id IS DISTINCT FROM p_new;
    INSERT INTO foreshard_tables.copied_row SELECT p_name, p_new WHERE p_new IS NOT NULL AND p_new IS DISTINCT FROM p_old ON CONFLICT DO NOTHING;
    INSERT INTO foreshard_tables.touched SELECT DISTINCT 0, 0, ARRAY[p_name, id::text] FROM (VALUES (p_old), (p_new)) changed (id)
    WHERE id IS NOT NULL AND current_setting('foreshard.everywhere') = 'command';
$$;

-- Judges one write to the shared table that was installed under p_name. It asks the catalog for the columns, so a schema change needs no installation.
CREATE OR REPLACE FUNCTION foreshard_tables.guard_shared_row(
    p_group text, p_name text, p_table regclass, p_wholes text[], p_operation text, p_old anyelement, p_new anyelement) RETURNS void
LANGUAGE plpgsql SET extra_float_digits = 1 AS $$
DECLARE
    v_is_everywhere boolean := current_setting('foreshard.everywhere', true) IN ('on', 'command');
    v_old text[];
    v_new text[];
    v_is_same boolean := false;
BEGIN
    IF v_is_everywhere OR p_operation <> 'INSERT' THEN
        EXECUTE format('SELECT CASE WHEN $3 <> ''INSERT'' THEN %s END, CASE WHEN $3 <> ''DELETE'' THEN %s END',
            foreshard_tables.row_id(p_table, '($1)'), foreshard_tables.row_id(p_table, '($2)')) INTO v_old, v_new USING p_old, p_new, p_operation;
    END IF;
    IF v_is_everywhere THEN
        PERFORM foreshard_tables.note_change(p_name, v_old, v_new);
    ELSIF p_operation <> 'INSERT' AND foreshard_tables.is_copied(p_name, v_old) THEN
        IF v_old = v_new THEN
            EXECUTE format('SELECT (SELECT %1$s FROM (SELECT ($1).*) t) = (SELECT %1$s FROM (SELECT ($2).*) t)', foreshard_tables.reference_checksum(p_table::text))
            INTO v_is_same USING p_old, p_new;
        END IF;
        PERFORM foreshard_tables.refuse_change(p_group, format('other partitions have this row of the shared table %s too', p_table)) WHERE NOT v_is_same;
    ELSIF p_operation <> 'DELETE' AND p_wholes <> '{}' THEN
        PERFORM foreshard_tables.guard_part(p_group, p_table, p_wholes, p_new);
    END IF;
END
$$;

-- Puts the fence on the shared tables. It runs after each row, so it sees what other triggers and generated columns have made of it.
CREATE OR REPLACE FUNCTION foreshard_tables.guard_shared(p_group text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_guard text := format('guard_%s_shared', p_group);
    v_tables text[] := ARRAY(SELECT name FROM unnest(foreshard_tables.shared_tables(p_group)) name WHERE to_regclass(name) IS NOT NULL);
    v_trigger record;
BEGIN
    DELETE FROM foreshard_tables.copied_row WHERE name NOT IN (SELECT unnest(shared) FROM foreshard_tables.table_group);
    IF v_tables = '{}' THEN
        RETURN;
    END IF;
    PERFORM foreshard_tables.create_guard(v_guard, format($f$
        BEGIN
            IF (CASE WHEN current_setting('foreshard.moving', true) <> '' OR current_setting('session_replication_role') = 'replica'
                THEN foreshard_tables.is_exempt(TG_RELID) END) THEN
                NULL;
            ELSIF TG_OP <> 'TRUNCATE' THEN
                PERFORM foreshard_tables.guard_shared_row(
                    %1$L, TG_ARGV[0], coalesce(pg_partition_root(TG_RELID), TG_RELID::regclass), TG_ARGV[1]::text[], TG_OP, OLD, NEW);
            ELSIF EXISTS (SELECT FROM foreshard_tables.copied_row WHERE name = TG_ARGV[0]) THEN
                PERFORM foreshard_tables.refuse_change(%1$L, format('TRUNCATE would take rows of %%s that other partitions have too; use DELETE', TG_ARGV[0]));
            END IF;
            RETURN NULL;
        END$f$, p_group), v_tables::regclass[]);
    FOR v_trigger IN SELECT t.name, e.*, ARRAY(SELECT origin FROM foreshard_tables.shared_ways(p_group) WHERE is_part AND goal = t.name) AS wholes
        FROM unnest(v_tables) t (name), LATERAL (
            SELECT t.name::regclass, 'zz_foreshard_shared_' || p_group, 'INSERT OR UPDATE OR DELETE', 'ROW'
            UNION SELECT part, 'zz_foreshard_empty_' || p_group, 'TRUNCATE', 'STATEMENT'
            FROM (SELECT t.name::regclass UNION SELECT relid FROM pg_partition_tree(t.name::regclass)) p (part)) e (relation, trigger_name, events, level)
    LOOP
        EXECUTE format('CREATE TRIGGER %1$I AFTER %2$s ON %3$s FOR EACH %4$s EXECUTE FUNCTION foreshard_tables.%5$I(%6$L, %7$L); ALTER TABLE %3$s ENABLE ALWAYS TRIGGER %1$I',
            v_trigger.trigger_name, v_trigger.events, v_trigger.relation, v_trigger.level, v_guard, v_trigger.name, v_trigger.wholes);
    END LOOP;
END
$$;

-- Names a shared table whose rows could be changed past their marks; the result is null if there is none.
CREATE OR REPLACE FUNCTION foreshard_tables.shared_fault(p_group text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT min(format('the fence of the shared table %s is missing or disabled', name)) FROM unnest(foreshard_tables.shared_tables(p_group)) name
        WHERE NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = to_regclass(name) AND tgname = ('zz_foreshard_shared_' || p_group)::name AND tgenabled = 'A'));
END
$$;

-- What the commands compare between partitions, in the order of a hash that is the same in all of them. p_ids is that of shared_rows().
CREATE OR REPLACE FUNCTION foreshard_tables.copy_states(p_table text, p_ids jsonb) RETURNS TABLE (hash bigint, id text, checksum bigint, is_marked boolean)
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.refuse(format('row-level security can hide rows of the shared table %s from %s, so its copies cannot be compared; '
        'run this with the --user of a member of its owner that has BYPASSRLS', p_table, current_user)) WHERE row_security_active(p_table::regclass);
    PERFORM foreshard_tables.fix_settings();
    RETURN QUERY SELECT foreshard_tables.checksum(r.id::text), r.id::text, r.checksum,
        (SELECT true FROM foreshard_tables.copied_row c WHERE c.name = p_table AND c.id = r.id) IS NOT NULL
    FROM foreshard_tables.shared_rows(p_table, p_ids) r ORDER BY 1;
END
$$;

-- Begins the transaction of tables change. No move can read or write shared rows until it ends, and none may have read them already.
CREATE OR REPLACE FUNCTION foreshard_tables.begin_change(p_group text) RETURNS void LANGUAGE plpgsql SET lock_timeout = '2s' AS $$
BEGIN
    EXECUTE format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', array_to_string(foreshard_tables.shared_tables(p_group), ', '));
    PERFORM foreshard_tables.refuse(min(format('customer %s is being moved, and may take shared rows along; try again, or run foreshard pause first', o.customer)))
    FROM foreshard_tables.owner o JOIN foreshard_tables.table_group g ON g.name = o.table_group
    WHERE (o.role = 'FROZEN' OR o.log IS NOT NULL) AND g.shared && foreshard_tables.shared_tables(p_group);
    PERFORM set_config('foreshard.everywhere', 'command', true);
END
$$;
