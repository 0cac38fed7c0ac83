-- Keeps the copies of a shared row equal. A row that exists in several partitions is marked in each of them, in copied_row, and the fence refuses to change
-- a marked row with FS007 unless the setting foreshard.everywhere says that all partitions get the same change. A move marks the rows at its target as it
-- inserts them, and at its frozen source before the target commits.

-- An expression for the primary key of a row of a table, as copied_row has it.
CREATE OR REPLACE FUNCTION foreshard_tables.row_id(p_table regclass, p_row text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN foreshard_tables.id_of(p_row, foreshard_tables.primary_key(p_table));
END
$$;

-- The same for the row p, and several times as fast. The caller has called fix_settings().
CREATE OR REPLACE FUNCTION foreshard_tables.plain_id(p_table regclass) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT 'ARRAY[' || string_agg(format('p.%I::text COLLATE "default"', name), ', ' ORDER BY place) || ']'
    FROM unnest(foreshard_tables.primary_key(p_table)) WITH ORDINALITY k (name, place)
$$;

-- The rows t of a shared table that meet a condition. The checksum is the one that moves compare, together with those of the row's parts, since a role is another
-- one with a further right. The caller has called fix_settings().
CREATE OR REPLACE FUNCTION foreshard_tables.shared_rows(p_group text, p_table text, p_condition text) RETURNS TABLE (id text[], checksum bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_id text := foreshard_tables.plain_id(p_table::regclass);
    v_rows text := format('(SELECT * FROM %s t WHERE %s) p', p_table, p_condition);
    v_own text := format('SELECT %s, %s FROM %s, LATERAL (SELECT p.*) t', v_id, foreshard_tables.reference_checksum(p_table), v_rows);
    v_parts text := (
        SELECT string_agg(format('SELECT %s, %s FROM %s JOIN %s c ON %s, LATERAL (SELECT c.*) t', v_id, foreshard_tables.reference_checksum(child), v_rows, child, matches), ' UNION ALL ')
        FROM foreshard_tables.foreign_keys(p_group) WHERE parent = p_table AND child IN (SELECT goal FROM foreshard_tables.shared_ways(p_group) WHERE is_part AND origin = p_table));
BEGIN
    RETURN QUERY EXECUTE coalesce(
        'SELECT id, foreshard_tables.checksum(sum(checksum)::text) FROM (' || v_own || ' UNION ALL ' || v_parts || ') r (id, checksum) GROUP BY id', v_own);
END
$$;

-- A condition for the rows of a table that have the ids in a JSON array.
CREATE OR REPLACE FUNCTION foreshard_tables.with_ids(p_table text, p_ids jsonb) RETURNS text LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_condition text;
BEGIN
    EXECUTE foreshard_tables.address_query(format(
        'SELECT f.* FROM (SELECT value::text[] FROM jsonb_array_elements_text($1) OFFSET 0) k (r), LATERAL (SELECT t.tableoid, t.ctid FROM %s t WHERE %s OFFSET 0) f', p_table, (
            SELECT string_agg(format('t.%I %s k.r[%s]::%s', c.name, foreshard_tables.equals(p_table::regclass, c.name), i.place, c.type), ' AND ')
            FROM unnest(foreshard_tables.primary_key(p_table::regclass)) WITH ORDINALITY i (name, place) JOIN foreshard_tables.table_columns(p_table) c USING (name))))
    INTO v_condition USING p_ids;
    RETURN v_condition;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.is_marked(p_table text, p_id text[]) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM foreshard_tables.copied_row WHERE name = p_table AND id = p_id);
END
$$;

-- The rows of these shared tables that a selection needs, and that are marked or not, as a JSON array of {name, id, checksum}. STABLE: they are from the caller's snapshot.
CREATE OR REPLACE FUNCTION foreshard_tables.needed_rows(p_group text, p_selection jsonb, p_tables text[], p_marked boolean) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_tables = '{}' THEN
        RETURN NULL;
    END IF;
    RETURN (SELECT jsonb_agg(jsonb_build_object('name', s.key, 'id', r.id::text, 'checksum', r.checksum))
        FROM (SELECT * FROM jsonb_each_text(foreshard_tables.with_shared(p_group, p_selection)) WHERE key = ANY (p_tables) OFFSET 0) s,
            foreshard_tables.shared_rows(p_group, s.key, s.value) r
        WHERE foreshard_tables.is_marked(s.key, r.id) = p_marked);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.unmarked(p_group text, p_selection jsonb) RETURNS jsonb LANGUAGE sql STABLE AS $$
    SELECT coalesce(foreshard_tables.needed_rows(p_group, p_selection, foreshard_tables.shared_tables(p_group), false), '[]')
$$;

-- Marks what unmarked() has returned, and refuses if a row has changed since. The first statement waits for the writers that have found no mark, so the second
-- sees all that they have done. It gives up before PostgreSQL looks for a deadlock, which might end the application's transaction instead.
CREATE OR REPLACE FUNCTION foreshard_tables.mark_copied(p_group text, p_rows jsonb) RETURNS void LANGUAGE plpgsql STRICT SET lock_timeout = '250ms' AS $$
DECLARE
    v_table record;
BEGIN
    INSERT INTO foreshard_tables.copied_row SELECT name, id::text[] FROM jsonb_to_recordset(p_rows) r (name text, id text) ON CONFLICT DO NOTHING;
    FOR v_table IN SELECT name, jsonb_agg(DISTINCT id) AS ids FROM jsonb_to_recordset(p_rows) r (name text, id text) GROUP BY name LOOP
        PERFORM foreshard_tables.refuse(format('the shared row %s of %s has changed while it was copied; try the move again', left(id, 200), v_table.name))
        FROM (SELECT id, checksum FROM jsonb_to_recordset(p_rows) r (name text, id text, checksum bigint) WHERE name = v_table.name
            EXCEPT SELECT id::text, checksum FROM foreshard_tables.shared_rows(p_group, v_table.name, foreshard_tables.with_ids(v_table.name, v_table.ids)) LIMIT 1) changed;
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
    PERFORM foreshard_tables.mark_copied(p_group, v_rows);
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

-- The rows of which a row is a part, as a right is of its role. p_wholes has their tables. The id is null if row-level security may have hidden that row.
CREATE OR REPLACE FUNCTION foreshard_tables.wholes_of(p_group text, p_table regclass, p_wholes text[], p_row anyelement) RETURNS TABLE (name text, id text[])
LANGUAGE plpgsql AS $$
DECLARE
    v_key record;
    v_has_reference boolean;
BEGIN
    FOR v_key IN SELECT * FROM foreshard_tables.foreign_keys(p_group) k WHERE k.child = p_table::text AND k.parent = ANY (p_wholes) LOOP
        name := v_key.parent;
        EXECUTE format('SELECT (SELECT %s FROM %s p WHERE %s), ROW(%s) IS NOT NULL FROM (SELECT ($1).*) c',
            foreshard_tables.row_id(name::regclass, 'p'), name, v_key.matches, v_key.child_columns) INTO id, v_has_reference USING p_row;
        IF id IS NOT NULL OR v_has_reference AND row_security_active(name) THEN
            RETURN NEXT;
        END IF;
    END LOOP;
END
$$;

-- Stands for a table's primary key twice: by the names of its columns, which a dump keeps, and by their numbers, which a renaming keeps.
CREATE OR REPLACE FUNCTION foreshard_tables.key_signatures(p_table regclass) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY[foreshard_tables.primary_key(p_table)::text, (SELECT indkey::text FROM pg_index WHERE indrelid = p_table AND indisprimary)];
END
$$;

-- Keeps the marks in step with a change that all partitions get. A schema migration turns a deleted row's mark into a tombstone, which shows if it misses a partition.
-- For the command tables change, it also logs the rows, under the number 0.
CREATE OR REPLACE FUNCTION foreshard_tables.note_change(p_name text, p_old text[], p_new text[]) RETURNS void LANGUAGE sql SET enable_seqscan = off AS $$
    WITH unmarked AS (DELETE FROM foreshard_tables.copied_row WHERE name = p_name AND id = p_old AND id IS DISTINCT FROM p_new RETURNING *)
    INSERT INTO foreshard_tables.deleted_row SELECT * FROM unmarked WHERE current_setting('foreshard.everywhere') = 'on' ON CONFLICT DO NOTHING;
    INSERT INTO foreshard_tables.copied_row SELECT p_name, p_new WHERE p_new IS NOT NULL AND p_new IS DISTINCT FROM p_old ON CONFLICT DO NOTHING;
    INSERT INTO foreshard_tables.touched SELECT DISTINCT 0, 0, ARRAY[p_name, id::text] FROM (VALUES (p_old), (p_new)) changed (id)
    WHERE id IS NOT NULL AND current_setting('foreshard.everywhere') = 'command';
$$;

-- Judges one write to a shared table. p_installed has what the installation has found: the table's name, the tables of its wholes, and the signatures of its key.
-- It asks the catalog for the columns, so only a change of the key needs another installation.
CREATE OR REPLACE FUNCTION foreshard_tables.guard_shared_row(p_group text, p_installed text[], p_table regclass, p_operation text, p_old anyelement, p_new anyelement)
RETURNS void LANGUAGE plpgsql SET extra_float_digits = 1 AS $$
DECLARE
    v_name text := p_installed[0];
    v_wholes text[] := p_installed[1];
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
        PERFORM foreshard_tables.note_change(v_name, v_old, v_new);
        IF v_wholes <> '{}' THEN
            PERFORM foreshard_tables.note_change(w.name, w.id, w.id) FROM (
                SELECT * FROM foreshard_tables.wholes_of(p_group, p_table, v_wholes, p_old) WHERE p_operation <> 'INSERT'
                UNION SELECT * FROM foreshard_tables.wholes_of(p_group, p_table, v_wholes, p_new) WHERE p_operation <> 'DELETE') w;
        END IF;
    ELSIF p_operation <> 'INSERT' AND NOT foreshard_tables.key_signatures(p_table) && p_installed[2]::text[] THEN
        PERFORM foreshard_tables.refuse_change(p_group, format('the primary key of %s has changed, so until foreshard tables install any row may have copies', p_table))
        WHERE EXISTS (SELECT FROM foreshard_tables.copied_row WHERE name = v_name);
    ELSIF p_operation <> 'INSERT' AND foreshard_tables.is_copied(v_name, v_old) THEN
        IF v_old = v_new THEN
            EXECUTE format('SELECT (SELECT %1$s FROM (SELECT ($1).*) t) = (SELECT %1$s FROM (SELECT ($2).*) t)', foreshard_tables.reference_checksum(p_table::text))
            INTO v_is_same USING p_old, p_new;
        END IF;
        PERFORM foreshard_tables.refuse_change(p_group, format('other partitions have this row of the shared table %s too', p_table)) WHERE NOT v_is_same;
    ELSIF p_operation <> 'DELETE' AND v_wholes <> '{}' THEN
        PERFORM foreshard_tables.refuse_change(p_group, format('this row of %s is a part of a row of %s that other partitions may have too', p_table, w.name))
        FROM foreshard_tables.wholes_of(p_group, p_table, v_wholes, p_new) w WHERE CASE WHEN w.id IS NULL THEN true ELSE foreshard_tables.is_copied(w.name, w.id) END;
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
    DELETE FROM foreshard_tables.deleted_row WHERE name NOT IN (SELECT unnest(shared) FROM foreshard_tables.table_group);
    IF v_tables = '{}' THEN
        RETURN;
    END IF;
    PERFORM foreshard_tables.create_guard(v_guard, format($f$
        BEGIN
            IF (CASE WHEN current_setting('foreshard.moving', true) <> '' OR current_setting('session_replication_role') = 'replica'
                THEN foreshard_tables.is_exempt(TG_RELID) END) THEN
                NULL;
            ELSIF TG_OP <> 'TRUNCATE' THEN
                PERFORM foreshard_tables.guard_shared_row(%1$L, TG_ARGV, coalesce(pg_partition_root(TG_RELID), TG_RELID::regclass), TG_OP, OLD, NEW);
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
        EXECUTE format('CREATE TRIGGER %1$I AFTER %2$s ON %3$s FOR EACH %4$s EXECUTE FUNCTION foreshard_tables.%5$I(%6$L, %7$L, %8$L); ALTER TABLE %3$s ENABLE ALWAYS TRIGGER %1$I',
            v_trigger.trigger_name, v_trigger.events, v_trigger.relation, v_trigger.level, v_guard, v_trigger.name, v_trigger.wholes,
            foreshard_tables.key_signatures(v_trigger.name::regclass));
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

CREATE OR REPLACE FUNCTION foreshard_tables.begin_comparison(p_group text, p_table text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.refuse(format('row-level security can hide rows of the shared table %s from %s, so its copies cannot be compared; '
        'run this with the --user of a member of its owner that has BYPASSRLS', p_table, current_user)) WHERE row_security_active(p_table::regclass)
        AND EXISTS (SELECT FROM foreshard_tables.obstacles(foreshard_tables.installed(p_group)) WHERE subject = p_table::regclass AND problem LIKE 'row-level security%');
    PERFORM foreshard_tables.fix_settings();
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.shared_ids(p_group text, p_table text) RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.begin_comparison(p_group, p_table);
    RETURN QUERY EXECUTE format('SELECT %s::text COLLATE "default" FROM %s p', foreshard_tables.plain_id(p_table::regclass), p_table);
END
$$;

-- What is compared between partitions, for the rows with the ids in a JSON array.
CREATE OR REPLACE FUNCTION foreshard_tables.copies_of(p_group text, p_table text, p_ids jsonb) RETURNS TABLE (id text, checksum bigint, is_marked boolean)
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.begin_comparison(p_group, p_table);
    RETURN QUERY SELECT r.id::text, r.checksum, foreshard_tables.is_marked(p_table, r.id)
    FROM foreshard_tables.shared_rows(p_group, p_table, foreshard_tables.with_ids(p_table, p_ids)) r;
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
