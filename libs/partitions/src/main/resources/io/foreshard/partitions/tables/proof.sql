-- What a move proves before its commit, and a deletion before it deletes. Whatever cannot be shown ends in FS006, with the cause and the way out.
-- A manifest is a JSON object that gives each table with rows their count, the sum of their checksums, and the types of the columns that these cover.
-- A sum depends on no order, and it can follow changes without another look at the other rows.

CREATE OR REPLACE FUNCTION foreshard_tables.checksum(p_text text) RETURNS bigint LANGUAGE sql STABLE AS $$
    SELECT ('x' || encode(substr(sha256(convert_to(p_text, 'UTF8')), 1, 8), 'hex'))::bit(64)::bigint
$$;

-- An expression for the checksum of the row t, over the columns that are the keys of p_types.
CREATE OR REPLACE FUNCTION foreshard_tables.row_checksum(p_types jsonb) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (SELECT format('foreshard_tables.checksum(ROW(%s)::text)', string_agg(format('t.%I', name), ', ' ORDER BY name COLLATE "C"))
        FROM jsonb_object_keys(p_types) name);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.manifest_entry(p_table text, p_count numeric, p_sum numeric, p_types jsonb) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_count = 0 THEN '{}' ELSE jsonb_build_object(p_table, jsonb_build_object('count', p_count, 'sum', p_sum, 'types', p_types)) END
$$;

-- For the rest of the transaction, values are written as text in the same way in all partitions, and plans use indexes whatever the statistics say.
CREATE OR REPLACE FUNCTION foreshard_tables.fix_settings() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('timezone', 'UTC', true), set_config('datestyle', 'ISO', true), set_config('intervalstyle', 'postgres', true),
        set_config('extra_float_digits', '1', true), set_config('bytea_output', 'hex', true), set_config('lc_monetary', 'C', true),
        set_config('xmloption', 'content', true), set_config('array_nulls', 'on', true), set_config('row_security', 'on', true),
        set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true);
    -- A function in a check may rely on the application's search path.
    PERFORM set_config('search_path', concat_ws(', ', nullif(current_setting('search_path'), ''), string_agg(quote_ident(home), ', ' ORDER BY home)), true)
    FROM (SELECT DISTINCT (parse_ident(name))[1] FROM foreshard_tables.member) s (home) WHERE home <> ALL (current_schemas(false)) HAVING count(*) > 0;
    PERFORM foreshard_tables.restrict_path();
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.manifest(p_selection jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_table record;
    v_found record;
    v_manifest jsonb := '{}';
BEGIN
    FOR v_table IN SELECT s.key AS name, s.value AS condition, f.types FROM jsonb_each_text(p_selection) s, foreshard_tables.row_format(s.key) f LOOP
        EXECUTE format('SELECT count(*), sum(%s) FROM %s t WHERE %s', foreshard_tables.row_checksum(v_table.types), v_table.name, v_table.condition)
        INTO v_found;
        v_manifest := v_manifest || foreshard_tables.manifest_entry(v_table.name, v_found.count, v_found.sum, v_table.types);
    END LOOP;
    RETURN v_manifest;
END
$$;

-- Says how the tables here differ from the installed fence; the result is null if they do not.
CREATE OR REPLACE FUNCTION foreshard_tables.fence_fault(p_group text) RETURNS text
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET enable_hashjoin = off SET enable_mergejoin = off AS $$
BEGIN
    IF (SELECT bool_and(guard IS NOT NULL) FROM foreshard_tables.member WHERE table_group = p_group) IS NOT TRUE
        OR (SELECT relkind <> 'v' FROM pg_class WHERE oid = 'foreshard_tables.old_row'::regclass) THEN -- a former subscriber has postponed step 5
        RETURN format('the installation of the group %s is missing or out of date', p_group);
    END IF;
    RETURN (SELECT min(fault) FROM (
        SELECT format('the fence of table %s is missing, disabled or changed', coalesce(r.relation::text, (r.member).name))
        FROM foreshard_tables.relations(p_group) r
        WHERE NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = r.relation AND t.tgname = 'zz_foreshard_row' AND t.tgenabled = 'A' AND t.tgqual IS NULL
            AND (SELECT foreshard_tables.checksum(prosrc) FROM pg_proc WHERE oid = t.tgfoid) = (r.member).guard)
    UNION ALL
        SELECT format('the column %s of table %s is gone or has another type', m.key, m.name)
        FROM foreshard_tables.member m JOIN foreshard_tables.table_group g ON g.name = m.table_group
        WHERE g.name = p_group AND m.key IS NOT NULL AND foreshard_tables.key_type(to_regclass(m.name), m.key) IS DISTINCT FROM g.key_type
    UNION ALL
        SELECT format('the foreign key from %s (%s) to %s (%s) is gone', m.name, array_to_string(m.link_columns, ', '), m.parent,
            array_to_string(m.parent_columns, ', '))
        FROM foreshard_tables.member m WHERE m.table_group = p_group AND m.parent IS NOT NULL AND NOT EXISTS (
            SELECT FROM pg_constraint f WHERE f.conrelid = to_regclass(m.name) AND f.confrelid = to_regclass(m.parent)
                AND foreshard_tables.column_names(f.conrelid, f.conkey) = m.link_columns
                AND foreshard_tables.column_names(f.confrelid, f.confkey) = m.parent_columns)
    ) faults (fault));
END
$$;

-- The same for what protects the rows that a move leaves behind. It stops moves, and no deletion.
CREATE OR REPLACE FUNCTION foreshard_tables.departure_fault(p_group text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce(foreshard_tables.shared_fault(p_group),
        (SELECT 'a table has got row-level security, which the rows that are set aside still lack' FROM foreshard_tables.open_aside() a
        WHERE EXISTS (SELECT FROM foreshard_tables.member m JOIN pg_class c ON c.oid = to_regclass(m.name)
            WHERE m.table_group = p_group AND c.relrowsecurity AND (c.relforcerowsecurity OR NOT (a.has_security AND a.has_policy))) LIMIT 1));
END
$$;

-- The parameter of obstacles() for an installed group and the current user.
CREATE OR REPLACE FUNCTION foreshard_tables.installed(p_group text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    v_may_silence boolean := true;
BEGIN
    BEGIN
        PERFORM set_config('session_replication_role', current_setting('session_replication_role'), true);
    EXCEPTION WHEN insufficient_privilege THEN
        v_may_silence := current_setting('session_replication_role') = 'replica';
    END;
    RETURN foreshard_tables.settings(p_group) || jsonb_build_object('mover', current_user, 'may_silence', v_may_silence);
END
$$;

-- Refuses unless the tables are safe as they are now, and keeps them so: until the transaction ends, nobody can give them a trigger, a rule, a policy,
-- a column or a foreign key. Returns the findings that refuse nothing. p_deletes: the caller only deletes an old copy.
-- p_is_empty: the customer has no rows, as at a sign-up, so none can stay behind in an unlisted table.
CREATE OR REPLACE FUNCTION foreshard_tables.require_safe(p_group text, p_deletes boolean, p_is_empty boolean) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    v_unlocked text;
    v_obstacles text[];
    v_others jsonb;
BEGIN
    PERFORM foreshard_tables.restrict_path(); -- the session may be older than an overload
    BEGIN
        EXECUTE (SELECT coalesce('LOCK TABLE ' || string_agg(name, ', ' ORDER BY position) || ' IN ROW EXCLUSIVE MODE', 'SELECT')
            FROM (SELECT name, position FROM foreshard_tables.member WHERE table_group = p_group
                UNION ALL SELECT unnest(foreshard_tables.shared_tables(p_group)), NULL WHERE NOT p_deletes) written);
    EXCEPTION WHEN syntax_error_or_access_rule_violation OR invalid_schema_name THEN
        v_unlocked := SQLERRM; -- the checks below have a better explanation
    END;
    SELECT array_agg(o.problem || '; ' || o.remedy) FILTER (WHERE o.effect IN ('ALL', 'GRANT')
            OR NOT p_deletes AND (o.effect IN ('MOVES', 'UNLISTED') OR o.effect = 'UNDECIDED' AND NOT p_is_empty)),
        coalesce(jsonb_agg(o) FILTER (WHERE o.effect IN ('UPDATE', 'SILENCE')), '[]')
    INTO v_obstacles, v_others
    FROM foreshard_tables.obstacles(foreshard_tables.installed(p_group)) o;
    PERFORM foreshard_tables.refuse(coalesce(
        v_obstacles[1] || coalesce(' (foreshard tables check shows ' || nullif(cardinality(v_obstacles) - 1, 0)::text || ' more)', ''),
        foreshard_tables.fence_fault(p_group) || '; run foreshard tables install', v_unlocked));
    IF NOT p_deletes AND NOT p_is_empty THEN
        PERFORM foreshard_tables.refuse(coalesce(foreshard_tables.departure_fault(p_group) || '; run foreshard tables install', foreshard_tables.running_migration()));
    END IF;
    PERFORM foreshard_tables.fix_settings();
    RETURN v_others;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.require_safe(p_group text, p_deletes boolean) RETURNS jsonb LANGUAGE sql AS $$
    SELECT foreshard_tables.require_safe(p_group, p_deletes, false)
$$;

-- Hibernate can keep the number of a large object in a text column. At the target, that number would name nothing, or another customer's object.
-- A single number can match by chance, so every value in a sample of the customer's rows and of the whole table has to name an object.
CREATE OR REPLACE FUNCTION foreshard_tables.require_no_large_objects(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_column record;
    v_names_objects boolean;
BEGIN
    IF NOT EXISTS (SELECT FROM pg_largeobject_metadata) OR foreshard_tables.spelling(p_group, p_customer) IS DISTINCT FROM p_customer THEN
        RETURN;
    END IF;
    FOR v_column IN SELECT s.key AS table_name, s.value AS condition, c.name
        FROM jsonb_each_text(foreshard_tables.all_rows(p_group, p_customer)) s, foreshard_tables.table_columns(s.key) c
        WHERE foreshard_tables.base_type(to_regclass(s.key), c.name) = 'text'::regtype
    LOOP
        EXECUTE format($q$
            SELECT bool_or(is_own) AND bool_and(CASE WHEN value COLLATE "C" ~ '^[1-9][0-9]{0,9}$'
                THEN EXISTS (SELECT FROM pg_largeobject_metadata WHERE oid = least(value::bigint, 4294967295)::oid) ELSE false END)
            FROM ((SELECT left(t.%1$I, 11), true FROM %2$s t WHERE %3$s LIMIT 1000) UNION ALL (SELECT left(t.%1$I, 11), false FROM %2$s t LIMIT 100)) s (value, is_own)
            WHERE value IS NOT NULL$q$, v_column.name, v_column.table_name, v_column.condition) INTO v_names_objects;
        PERFORM foreshard_tables.refuse(format('column %s of %s holds the numbers of large objects, whose content would stay behind; '
            'keep the content itself in the column, or give it the type varchar if the numbers mean something else', v_column.name, v_column.table_name))
        WHERE v_names_objects;
    END LOOP;
END
$$;

-- A customer whose rows are hidden must not look like one without rows.
CREATE OR REPLACE FUNCTION foreshard_tables.require_visible(p_group text) RETURNS void LANGUAGE sql AS $$
    SELECT foreshard_tables.require_safe(p_group, true)
    WHERE EXISTS (SELECT FROM foreshard_tables.member WHERE table_group = p_group AND row_security_active(to_regclass(name)))
$$;

-- While a schema change rolls out, migrations wait.
CREATE OR REPLACE FUNCTION foreshard_tables.require_definition(p_group text, p_source jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.refuse('the two partitions differ: '
        || string_agg(fact || CASE WHEN is_here THEN ' only at the target' ELSE ' only at the source' END || coalesce(' [' || name || ']', ''), ', and ')
        || '; finish the schema change in all partitions, and run foreshard tables install if it changed the group'
        || CASE WHEN bool_or(fact ~ 'zone with the offsets') THEN '; give both the same zone with ALTER DATABASE … SET timezone' ELSE '' END
        || CASE WHEN bool_or(fact ~ 'records \d+ schema migrations') THEN '; list a history that differs for good under ignore:' ELSE '' END
        || CASE WHEN count(name) > 0 THEN '; if a difference is intended, list the name in its brackets under ignore:' ELSE '' END)
    FROM (SELECT * FROM (
            WITH stated (fact, name, part, is_here) AS (
                SELECT f ->> 0, f ->> 1, f ->> 2, is_here
                FROM (VALUES (foreshard_tables.definition(p_group), true), (p_source, false)) d (facts, is_here), jsonb_array_elements(facts) f)
            SELECT fact, min(name), bool_and(is_here) FROM stated
            -- A partitioned table may have other partitions in each database.
            WHERE part IS NULL OR part IN (SELECT part FROM stated GROUP BY part HAVING bool_and(is_here) <> bool_or(is_here))
            GROUP BY fact HAVING bool_and(is_here) = bool_or(is_here)) d (fact, name, is_here)
        -- ignore: may leave out the schema.
        WHERE NOT EXISTS (SELECT FROM foreshard_tables.group_options
            WHERE table_group = p_group AND options -> 'ignore' ?| ARRAY[name, substr(name, strpos(name, '.') + 1)])
        ORDER BY name NULLS FIRST, fact LIMIT 3) d;
END
$$;

-- What follows FROM in a query for the selected rows p of a table and the rows c that reference them. It ends with a condition. Without an index, its users
-- turn nested loops off: a join by hash then reads the table once, whatever the statistics say.
CREATE OR REPLACE FUNCTION foreshard_tables.referencing(p_parent text, p_condition text, p_child text, p_matches text, p_is_indexed boolean) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT format('(SELECT * FROM %s t WHERE %s OFFSET 0) p, '
        || CASE WHEN p_is_indexed THEN 'LATERAL (SELECT * FROM %s c WHERE %s OFFSET 0) c WHERE true' ELSE '%s c WHERE %s' END, p_parent, p_condition, p_child, p_matches)
$$;

-- Describes a row c of p_children that references one of the selected rows p, and of which exactly one is the customer's. The result is null if there is none.
CREATE OR REPLACE FUNCTION foreshard_tables.crossing(p_group text, p_customer text, p_children text[], p_selection jsonb) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    f record;
    v_query text;
    v_found record;
BEGIN
    FOR f IN SELECT * FROM foreshard_tables.foreign_keys(p_group) WHERE crosses AND child = ANY (p_children) AND p_selection ? parent ORDER BY child LOOP
        v_query := format($q$
            SELECT (SELECT ROW(%1$s)::text FROM (SELECT c.*) k) AS value, %2$s AS customer
            FROM %4$s AND (%2$s IS NOT DISTINCT FROM $1) <> (%3$s IS NOT DISTINCT FROM $1) OFFSET 0$q$,
            f.child_columns, foreshard_tables.customer_of(p_group, f.child, 'c'), foreshard_tables.customer_of(p_group, f.parent, 'p'),
            foreshard_tables.referencing(f.parent, p_selection ->> f.parent, f.child, f.matches, f.is_indexed));
        PERFORM set_config('enable_nestloop', f.is_indexed::text, true);
        EXECUTE v_query INTO v_found USING p_customer;
        PERFORM set_config('enable_nestloop', 'on', true);
        IF v_found.value IS NOT NULL THEN
            RETURN format('a row of %s that belongs to %s references a row of %s that belongs to %s, by the foreign key %s with (%s)=%s; %s', f.child,
                coalesce('customer ' || v_found.customer, 'no customer'), f.parent,
                CASE WHEN v_found.customer = p_customer THEN 'another customer' ELSE 'customer ' || p_customer END, f.name, f.child_columns,
                left(v_found.value, 200), CASE WHEN f.from_member AND v_found.customer IS NULL
                    THEN 'give that row its customer or change its reference, or delete it if it is a copy from the time when its table was shared'
                    WHEN f.from_member THEN 'delete that row or change its reference'
                    ELSE 'delete that row, or take it to the customer''s home and add its table to the group' END);
        END IF;
    END LOOP;
    RETURN NULL;
END
$$;

-- The same for all rows of a customer, with the rights of the tables' owner: the partition's role has none on a table that was added later.
CREATE OR REPLACE FUNCTION foreshard_tables.crossing_as_owner(p_group text, p_customer text, p_child text) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = off AS $$
    SELECT foreshard_tables.crossing(p_group, p_customer, ARRAY[p_child], foreshard_tables.all_rows(p_group, p_customer))
$$;

-- Refuses if a row that stays references a selected one that leaves.
CREATE OR REPLACE FUNCTION foreshard_tables.require_unreferenced(p_group text, p_customer text, p_selection jsonb) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_readable text[];
    v_others text[];
    v_child text;
BEGIN
    SELECT array_agg(child) FILTER (WHERE is_readable), coalesce(array_agg(DISTINCT child) FILTER (WHERE NOT is_readable), '{}') INTO v_readable, v_others
    FROM (SELECT child, from_member OR is_readable
        FROM foreshard_tables.foreign_keys(p_group) WHERE crosses AND p_selection ? parent) f (child, is_readable);
    IF v_readable IS NOT NULL THEN
        PERFORM foreshard_tables.refuse(foreshard_tables.crossing(p_group, p_customer, v_readable, p_selection));
    END IF;
    FOREACH v_child IN ARRAY v_others LOOP
        BEGIN
            PERFORM foreshard_tables.refuse(foreshard_tables.crossing_as_owner(p_group, p_customer, v_child));
        EXCEPTION WHEN insufficient_privilege THEN
            PERFORM foreshard_tables.refuse(format('%s references the group, and not all of its rows can be read (%s); GRANT SELECT ON %1$s TO %3$I; '
                'with row-level security also ALTER ROLE %3$I BYPASSRLS;', v_child, SQLERRM, current_user));
        END;
    END LOOP;
END
$$;

-- Refuses unless the selection of a whole customer has as many rows of each table with through: as its foreign key ties to the selected parents. Source and
-- target select in the same way, so their checksums would agree on a row that both miss.
CREATE OR REPLACE FUNCTION foreshard_tables.require_complete(p_group text, p_selection jsonb) RETURNS void LANGUAGE plpgsql STABLE AS $$
DECLARE
    f record;
    v_found record;
BEGIN
    IF NOT EXISTS (SELECT FROM foreshard_tables.member WHERE table_group = p_group AND p_selection ? parent) THEN
        RETURN;
    END IF;
    FOR f IN SELECT k.* FROM foreshard_tables.foreign_keys(p_group) k JOIN foreshard_tables.member m ON (m.name, m.parent) = (k.child, k.parent)
        WHERE m.table_group = p_group AND p_selection ? m.parent
            AND k.child_columns = (SELECT string_agg(quote_ident(name), ', ' ORDER BY name COLLATE "C") FROM unnest(m.link_columns) name)
    LOOP
        PERFORM set_config('enable_nestloop', f.is_indexed::text, true);
        EXECUTE format('SELECT count(*) AS tied, (SELECT count(*) FROM %s t WHERE %s) AS selected FROM %s', f.child, coalesce(p_selection ->> f.child, 'false'),
            foreshard_tables.referencing(f.parent, p_selection ->> f.parent, f.child, f.matches, f.is_indexed)) INTO v_found;
        PERFORM set_config('enable_nestloop', 'on', true);
        PERFORM foreshard_tables.refuse(format('the foreign key %s ties %s rows of %s to the customer, and the move would take %s; give that table a column that '
            'holds the customer, and list it without through:', f.name, v_found.tied, f.child, v_found.selected)) WHERE v_found.tied <> v_found.selected;
    END LOOP;
END
$$;

-- What the target of a move has to match, for the selected rows at the source. STABLE: all of it is from the caller's snapshot.
CREATE OR REPLACE FUNCTION foreshard_tables.evidence(p_group text, p_customer text, p_selection jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN jsonb_build_object('manifest', foreshard_tables.manifest(p_selection), 'shared', foreshard_tables.referenced_here(p_group, p_customer, p_selection),
        'sharers', foreshard_tables.sharers(p_group, p_selection),
        'personal_copies', foreshard_tables.needed_rows(p_group, p_selection, foreshard_tables.restricted_tables(p_group), true));
END
$$;

-- Refuses unless the selected rows here, and the rows that they reference, are what the source's evidence says.
CREATE OR REPLACE FUNCTION foreshard_tables.require_equal(p_group text, p_customer text, p_selection jsonb, p_evidence jsonb) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.refuse(min(format('the copy of table %s differs from the source (%s rows here, %s there, compared by checksum); look for '
        'generated columns, types or triggers that differ between the partitions%s', key, coalesce(here.value ->> 'count', '0'),
        coalesce(there.value ->> 'count', '0'), (SELECT '; each server computes ' || string_agg(name, ', ') || ' itself, so give both the same version of PostgreSQL'
            FROM foreshard_tables.table_columns(key) WHERE place IS NULL))))
    FROM jsonb_each(foreshard_tables.manifest(p_selection)) here FULL JOIN jsonb_each(p_evidence -> 'manifest') there USING (key)
    WHERE here.value IS DISTINCT FROM there.value;
    PERFORM foreshard_tables.require_same_references(p_group, p_customer, p_selection, p_evidence -> 'shared');
    PERFORM foreshard_tables.require_allowed_sharers(p_group, p_customer, p_evidence);
END
$$;

-- Names a foreign key whose parent row is missing for a row of the customer, or is null. PostgreSQL checks none while the triggers are switched off.
CREATE OR REPLACE FUNCTION foreshard_tables.dangling_key(p_group text, p_customer text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    f record;
    v_dangles boolean;
BEGIN
    FOR f IN SELECT k.*, s.value AS condition
        FROM foreshard_tables.foreign_keys(p_group) k JOIN jsonb_each_text(foreshard_tables.all_rows(p_group, p_customer)) s ON s.key = k.child
        WHERE current_setting('session_replication_role') = 'replica'
    LOOP
        EXECUTE format('SELECT EXISTS (SELECT FROM (SELECT * FROM %s t WHERE %s) c WHERE ROW(%s) IS NOT NULL AND NOT EXISTS (SELECT FROM %s p WHERE %s))',
            f.child, f.condition, f.child_columns, f.parent, f.matches) INTO v_dangles;
        IF v_dangles THEN RETURN f.name; END IF;
    END LOOP;
    RETURN NULL;
END
$$;
