-- The materialized views that may be computed from the tables of a group, also through other views. Its parameter is that of obstacles.sql.
-- The catalog does not say what a function reads, so each function of the application counts as a table of the group, unless it is immutable.
WITH RECURSIVE source (class, id) AS (
    SELECT 'pg_class'::regclass, part::oid FROM jsonb_to_recordset($1 -> 'tables') t (name text),
        LATERAL (SELECT to_regclass(t.name) UNION SELECT relid FROM pg_partition_tree(to_regclass(t.name))) p (part)
    UNION
    SELECT 'pg_proc'::regclass, p.oid FROM pg_proc p
    WHERE p.oid >= 16384 AND p.provolatile <> 'i' AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype = 'e')
    UNION
    SELECT 'pg_class'::regclass, r.ev_class
    FROM source s JOIN pg_depend d ON d.refclassid = s.class AND d.refobjid = s.id AND d.classid = 'pg_rewrite'::regclass
    JOIN pg_rewrite r ON r.oid = d.objid AND r.ev_type = '1'
)
SELECT c.oid::regclass AS id FROM source s JOIN pg_class c ON s.class = 'pg_class'::regclass AND c.oid = s.id WHERE c.relkind = 'm'
