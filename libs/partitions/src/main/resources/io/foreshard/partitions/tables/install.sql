-- Puts the triggers of the fence on the tables of a group, takes them off, and adopts the rows that are there.

-- Locks the tables of a group, and further ones, without a deadlock that would end a transaction of the application: if one is busy, all are released, and the
-- next try begins with that one.
CREATE OR REPLACE FUNCTION foreshard_tables.lock_tables(p_group text, p_more regclass[]) RETURNS void LANGUAGE plpgsql SET lock_timeout = '100ms' AS $$
DECLARE
    v_tables regclass[] := array_remove(ARRAY(
        SELECT to_regclass(name) FROM foreshard_tables.member WHERE table_group = p_group
        UNION SELECT to_regclass(unnest(foreshard_tables.shared_tables(p_group))) UNION SELECT unnest(p_more)), NULL);
    v_table regclass;
    v_deadline timestamptz := clock_timestamp() + interval '3s';
BEGIN
    LOOP
        BEGIN
            FOREACH v_table IN ARRAY v_tables LOOP
                -- Autovacuum gives way after a second.
                PERFORM set_config('lock_timeout', CASE WHEN v_table = v_tables[1] THEN '1500ms' ELSE '100ms' END, true);
                EXECUTE format('LOCK TABLE %s', v_table);
            END LOOP;
            RETURN;
        EXCEPTION WHEN lock_not_available THEN
            IF clock_timestamp() > v_deadline THEN
                RAISE lock_not_available USING MESSAGE = format('table %s is busy, and nothing was changed; try again', v_table);
            END IF;
            v_tables := v_table || array_remove(v_tables, v_table);
        END;
        PERFORM pg_sleep(0.02);
    END LOOP;
END
$$;

-- Takes the fence of a group off its tables. What is known of its customers stays.
CREATE OR REPLACE FUNCTION foreshard_tables.release_tables(p_group text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_guard regprocedure;
BEGIN
    PERFORM foreshard_tables.lock_tables(p_group, '{}');
    FOR v_guard IN SELECT p.oid FROM pg_proc p
        WHERE p.pronamespace = 'foreshard_tables'::regnamespace AND p.proname ~ format('^guard_%s_([0-9]+(_log|_parent)?|truncate|shared)$', p_group)
    LOOP
        EXECUTE format('DROP FUNCTION %s CASCADE', v_guard); -- with its triggers
    END LOOP;
    DELETE FROM foreshard_tables.member WHERE table_group = p_group;
    -- Copies under way end: their log knows the tables by positions, which may change.
    UPDATE foreshard_tables.owner SET log = NULL WHERE table_group = p_group AND log IS NOT NULL;
END
$$;

-- Default privileges decide nothing here. Everybody may call enter(), is_home(), those of holds.sql and the functions that run with the caller's own rights; the other functions that
-- run with the owner's rights are for the role that migrations use.
CREATE OR REPLACE FUNCTION foreshard_tables.grant_rights(p_mover text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_function record;
BEGIN
    FOR v_function IN SELECT oid::regprocedure AS id, NOT prosecdef OR proname IN ('enter', 'is_home', 'hold', 'release_hold', 'holds_of') AS is_open FROM pg_proc
        WHERE pronamespace = 'foreshard_tables'::regnamespace AND proname !~ '^guard_.+_([0-9]+(_parent)?|truncate|shared)$'
    LOOP
        EXECUTE format(CASE WHEN v_function.is_open THEN 'GRANT EXECUTE ON FUNCTION %s TO PUBLIC'
            ELSE 'REVOKE ALL ON FUNCTION %1$s FROM PUBLIC; GRANT EXECUTE ON FUNCTION %1$s TO %2$I' END, v_function.id, p_mover);
    END LOOP;
    EXECUTE format('GRANT SELECT, UPDATE ON foreshard_tables.table_group TO %1$I; GRANT SELECT ON foreshard_tables.member, foreshard_tables.away TO %1$I;'
        ' GRANT SELECT, INSERT, UPDATE, DELETE ON foreshard_tables.owner TO %1$I; GRANT SELECT, INSERT ON foreshard_tables.copied_row TO %1$I;'
        ' GRANT SELECT, DELETE ON foreshard_tables.deleted_row TO %1$I;'
        ' GRANT SELECT, INSERT, DELETE ON foreshard_tables.touched, foreshard_tables.staged, foreshard_tables.old_row, foreshard_tables.old_batch, foreshard_tables.unpacked_row TO %1$I;'
        ' GRANT SELECT, INSERT, UPDATE, DELETE ON foreshard_tables.old_copy TO %1$I; GRANT SELECT ON foreshard_tables.group_options, foreshard_tables.policy_rule TO %1$I', p_mover);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.qualified(p_table text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class WHERE oid = to_regclass(p_table)
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.configured_shared(p_settings jsonb) RETURNS text[] LANGUAGE sql STABLE AS $$
    SELECT ARRAY(SELECT DISTINCT coalesce(foreshard_tables.qualified(value), value) FROM jsonb_array_elements_text(p_settings -> 'shared') ORDER BY 1)
$$;

-- The part of group_options that comes from the configuration.
CREATE OR REPLACE FUNCTION foreshard_tables.configured_options(p_settings jsonb) RETURNS jsonb LANGUAGE sql STABLE AS $$
    SELECT jsonb_build_object('patterns', coalesce(p_settings -> 'patterns', '[]'), 'ignore', coalesce(p_settings -> 'ignore', '[]'),
        'sets_aside', p_settings -> 'sets_aside', 'look_ups', (
        SELECT coalesce(jsonb_object_agg(key, value || jsonb_build_object('table', foreshard_tables.qualified(value ->> 'table'))), '{}')
        FROM jsonb_each(p_settings -> 'look_ups')))
$$;

-- Puts the fence on the tables of a group, in place of an earlier one. p_settings is the parameter of obstacles(). Its tables are, for example,
-- [{"name": "orders", "key": "customer_id"}, {"name": "order_lines", "through": "orders"}].
CREATE OR REPLACE FUNCTION foreshard_tables.install(p_group text, p_partition text, p_home text, p_settings jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_renamed record;
    v_grant text;
BEGIN
    INSERT INTO foreshard_tables.group_options AS o VALUES (p_group, foreshard_tables.configured_options(p_settings))
    ON CONFLICT (table_group) DO UPDATE SET options = o.options || excluded.options;
    -- setAside may just have been switched on.
    PERFORM foreshard_tables.note_departure(p_group, customer) FROM foreshard_tables.owner WHERE table_group = p_group AND role = 'RELEASED' AND copied IS NOT NULL;
    PERFORM foreshard_tables.lock_tables(p_group, ARRAY(SELECT name::regclass FROM jsonb_to_recordset(p_settings -> 'tables') AS t (name text)
        UNION SELECT to_regclass(value) FROM jsonb_array_elements_text(p_settings -> 'shared')));
    -- Manifests follow a table that was renamed: its trigger function still has the position that it had.
    FOR v_renamed IN
        SELECT m.name AS before, foreshard_tables.qualified(t.tgrelid::regclass::text) AS after
        FROM foreshard_tables.member m JOIN pg_trigger t ON t.tgfoid = to_regproc(format('foreshard_tables.guard_%s_%s', p_group, m.position)) AND t.tgparentid = 0
        WHERE m.table_group = p_group AND to_regclass(m.name) IS NULL
    LOOP
        UPDATE foreshard_tables.owner SET copied = (copied - v_renamed.before) || jsonb_build_object(v_renamed.after, copied -> v_renamed.before)
        WHERE table_group = p_group AND copied ? v_renamed.before;
    END LOOP;
    PERFORM foreshard_tables.release_tables(p_group);
    -- format() is to see the identifiers' own percent signs twice.
    INSERT INTO foreshard_tables.member (table_group, position, name, key, condition, id, parent, link_columns, parent_columns)
    SELECT p_group, row_number() OVER (ORDER BY t.key IS NULL, t.place), foreshard_tables.qualified(t.name), t.key,
        CASE WHEN t.key IS NULL THEN '' ELSE replace(format('%I %s', t.key, foreshard_tables.equals(t.name::regclass, t.key)), '%', '%%') || ' %1$L'
            || CASE WHEN foreshard_tables.key_type(t.name::regclass, t.key) = 'bigint' THEN '::bigint' ELSE '' END END,
        foreshard_tables.primary_key(t.name::regclass), foreshard_tables.qualified(t.through),
        foreshard_tables.column_names(f.conrelid, f.conkey), foreshard_tables.column_names(f.confrelid, f.confkey)
    FROM ROWS FROM (jsonb_to_recordset(p_settings -> 'tables') AS (name text, key text, through text)) WITH ORDINALITY AS t (name, key, through, place)
    LEFT JOIN LATERAL (SELECT * FROM pg_constraint WHERE conrelid = t.name::regclass AND confrelid = t.through::regclass
        ORDER BY cardinality(conkey), conname LIMIT 1) f ON true;
    INSERT INTO foreshard_tables.table_group (name, partition, key_type, home, key, stay, shared)
    SELECT p_group, p_partition, foreshard_tables.key_type(m.name::regclass, m.key), p_home, p_settings ->> 'key',
        ARRAY(SELECT coalesce(foreshard_tables.qualified(value), value) FROM jsonb_array_elements_text(p_settings -> 'stay')),
        foreshard_tables.configured_shared(p_settings)
    FROM foreshard_tables.member m WHERE m.table_group = p_group AND m.position = 1
    ON CONFLICT (name) DO UPDATE SET partition = excluded.partition, key_type = excluded.key_type, home = excluded.home, key = excluded.key,
        stay = excluded.stay, shared = excluded.shared;
    PERFORM foreshard_tables.guard_rows(m) FROM foreshard_tables.member m WHERE m.table_group = p_group;
    PERFORM foreshard_tables.guard_truncate(p_group), foreshard_tables.guard_shared(p_group), foreshard_tables.protect_aside();
    PERFORM foreshard_tables.grant_rights(p_settings ->> 'mover');
    FOR v_grant IN SELECT remedy FROM foreshard_tables.obstacles(p_settings) WHERE effect = 'GRANT' LOOP
        EXECUTE v_grant;
    END LOOP;
END
$$;

-- Says what another installation with these settings would repair; the result is null if there is nothing.
CREATE OR REPLACE FUNCTION foreshard_tables.installation_fault(p_group text, p_settings jsonb) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT coalesce(foreshard_tables.fence_fault(p_group), (
        SELECT min(format('table %s is configured otherwise than it was installed', name)) FROM (
            SELECT name, key, parent FROM foreshard_tables.member WHERE table_group = p_group
            UNION ALL
            SELECT foreshard_tables.qualified(name), key, foreshard_tables.qualified(through)
            FROM jsonb_to_recordset(p_settings -> 'tables') t (name text, key text, through text)
        ) listed GROUP BY name, key, parent HAVING count(*) = 1 LIMIT 1
    ), (
        -- Only a table that the installed group still takes for an obstacle counts: the tables of all other groups stay, too.
        SELECT min(format('table %s was added to stay: or to another group since the installation', foreshard_tables.qualified(s.name)))
        FROM jsonb_array_elements_text(p_settings -> 'stay') s (name), foreshard_tables.obstacles(foreshard_tables.installed(p_group)) o
        WHERE o.subject = to_regclass(s.name) AND o.effect IN ('UNLISTED', 'UNDECIDED') AND NOT EXISTS (
            SELECT FROM foreshard_tables.table_group g, unnest(g.stay) known WHERE g.name = p_group AND to_regclass(known) = o.subject)
    ), (
        SELECT 'the tables under shared: are other ones than at the installation'
        WHERE foreshard_tables.shared_tables(p_group) <> foreshard_tables.configured_shared(p_settings)
    ), (
        SELECT 'ignore:, lookUps:, setAside: or the patterns of stay: have changed since the installation' FROM foreshard_tables.group_options
        WHERE table_group = p_group AND options <> options || foreshard_tables.configured_options(p_settings)
    ), (SELECT min(problem) FROM foreshard_tables.obstacles(p_settings) WHERE effect = 'GRANT'), foreshard_tables.departure_fault(p_group))
$$;

-- The tables that hold the customer, each with an expression for it in the row t that an index can serve, and the type of that expression.
CREATE OR REPLACE FUNCTION foreshard_tables.key_values(p_group text) RETURNS TABLE (name text, value text, type text) LANGUAGE sql STABLE AS $$
    SELECT m.name, CASE g.key_type WHEN 'citext' THEN foreshard_tables.key_text('t', m.name::regclass, m.key) ELSE format('t.%I', m.key) END,
        CASE g.key_type WHEN 'citext' THEN 'text' ELSE g.key_type END
    FROM foreshard_tables.member m JOIN foreshard_tables.table_group g ON g.name = m.table_group WHERE m.table_group = p_group AND m.key IS NOT NULL
$$;

-- The customers with rows here; if some are given, those of them. Rows that row-level security would hide are an error.
CREATE OR REPLACE FUNCTION foreshard_tables.holders(p_group text, p_of text[]) RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.require_visible(p_group);
    RETURN QUERY EXECUTE (
        SELECT string_agg(format('SELECT DISTINCT %1$s::text FROM %2$s t WHERE %1$s IS NOT NULL AND ($1 IS NULL OR %1$s = ANY ($1::%3$s[]))', value, name, type), ' UNION ')
        FROM foreshard_tables.key_values(p_group)
    ) USING p_of;
END
$$;

-- Customers who have no role of their own yet get one: at home here, or released to p_successor.
CREATE OR REPLACE FUNCTION foreshard_tables.place(p_group text, p_customers text[], p_epoch bigint, p_successor text) RETURNS void LANGUAGE sql AS $$
    INSERT INTO foreshard_tables.owner (table_group, customer, role, epoch, version, successor)
    SELECT p_group, c, CASE WHEN p_successor IS NULL THEN 'OWNER' ELSE 'RELEASED' END, p_epoch, (p_successor IS NULL)::integer, p_successor
    FROM unnest(p_customers) c
    ON CONFLICT (table_group, customer) DO UPDATE
    SET role = excluded.role, epoch = excluded.epoch, version = excluded.version, successor = excluded.successor WHERE owner.role = 'INHERIT'
$$;

-- Where customers without a role of their own are at home from now on. Waits for the transactions in flight.
CREATE OR REPLACE FUNCTION foreshard_tables.settle(p_group text, p_home text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(1179861074, slot) FROM generate_series(0, 1023) slot;
    UPDATE foreshard_tables.table_group SET home = p_home WHERE name = p_group;
END
$$;
