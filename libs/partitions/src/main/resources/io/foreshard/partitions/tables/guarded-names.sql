-- What the middlewares refuse to work without a customer: the fenced tables, and the views and functions that lead to them. Each name comes in lower case, with
-- and without its schema, and that of a function ends with a parenthesis. PostgreSQL records no dependencies of a body in quotes, so its words count instead:
-- those after FROM and the like, and in a function with EXECUTE each string that is a table's name.
CREATE OR REPLACE FUNCTION foreshard_tables.guarded_names() RETURNS SETOF text LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp SET jit = off AS $$
    WITH RECURSIVE object (class, id, home, name, body) AS MATERIALIZED (
        SELECT o.class, o.id, n.nspname::text, o.name, o.body FROM (
            SELECT tableoid, oid, relnamespace, lower(relname), '' FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm')
            UNION ALL
            SELECT tableoid, oid, pronamespace, lower(proname) || '(',
                replace(regexp_replace(lower(prosrc), '(''[^'']*'')|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/', '\1', 'g'), '"', '') FROM pg_proc p
            WHERE oid >= 16384 AND probin IS NULL AND prorettype <> 'trigger'::regtype
                AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = p.tableoid AND objid = p.oid AND deptype = 'e')
        ) o (class, id, home, name, body) JOIN pg_namespace n ON n.oid = o.home
        WHERE n.nspname <> 'foreshard_tables'
    ), use (class, id, used_class, used_id) AS MATERIALIZED (
        SELECT 'pg_class'::regclass::oid, r.ev_class, d.refclassid, d.refobjid
        FROM pg_rewrite r JOIN pg_depend d ON d.classid = r.tableoid AND d.objid = r.oid WHERE r.oid >= 16384
        UNION
        SELECT classid, objid, refclassid, refobjid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid >= 16384
        UNION
        SELECT o.class, o.id, used.class, used.id FROM object o, LATERAL (
            SELECT word[1] FROM regexp_matches(o.body, '(?:\m(?:from|join|update|into|using|table)\s|,)[\s(]*(?:only\s+)?(?:\w+\.)?(\w+)', 'g') word
            UNION SELECT word[1] FROM regexp_matches(o.body, '''(?:\w+\.)?(\w+)''', 'g') word WHERE o.body ~ '\mexecute\M'
            UNION SELECT word[1] || '(' FROM regexp_matches(o.body, '(\w+)\s*\(', 'g') word) w (name)
        JOIN object used ON used.name = w.name
    ), guarded (class, id) AS (
        SELECT 'pg_class'::regclass::oid, tgrelid FROM pg_trigger WHERE tgname = 'zz_foreshard_row'
        UNION
        SELECT u.class, u.id FROM guarded g JOIN use u ON u.used_class = g.class AND u.used_id = g.id
    )
    SELECT unnest(ARRAY[name, lower(home) || '.' || name]) COLLATE "default" FROM guarded JOIN object USING (class, id)
$$;
