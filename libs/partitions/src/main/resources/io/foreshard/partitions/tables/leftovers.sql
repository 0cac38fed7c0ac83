-- What stays in a database when a group is removed, each with a statement that removes it. Its parameter is that of obstacles.sql.
-- What another group may still need is left out.
WITH parameter AS (
    SELECT (SELECT oid::regrole FROM pg_roles WHERE rolname = $1 ->> 'mover') AS mover, NOT EXISTS (SELECT FROM pg_trigger WHERE tgname = 'zz_foreshard_row') AS is_last
), member AS (
    SELECT to_regclass(name) AS id, key, to_regclass(through) AS parent FROM jsonb_to_recordset($1 -> 'tables') t (name text, key text, through text)
), written (id) AS (
    SELECT id FROM member UNION SELECT to_regclass(value) FROM parameter, jsonb_array_elements_text($1 -> 'shared') WHERE is_last
), used (id) AS (
    SELECT id FROM written
    UNION
    SELECT confrelid FROM parameter, pg_constraint WHERE is_last AND coalesce(pg_partition_root(conrelid), conrelid::regclass) IN (SELECT id FROM written)
), stray AS (
    -- A role named foreshard creates its objects in our schema. A function counts as the application's if something uses it that is not ours.
    SELECT CASE o.type WHEN 'statistics object' THEN 'STATISTICS' ELSE upper(o.type) END || ' ' || o.identity AS id
    FROM pg_depend d, pg_identify_object(d.classid, d.objid, 0) o
    WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = to_regnamespace('foreshard') AND d.deptype = 'n'
        AND o.identity !~ '^foreshard[.](schema_version|partition|item|operation|batch_receipt|change_log|change_log_floor|customer_owner|customer_fence|element|written_key)$'
        AND NOT EXISTS (SELECT FROM pg_depend part WHERE (part.classid, part.objid) = (d.classid, d.objid)
            AND (part.deptype = 'e' OR o.type = 'sequence' AND part.deptype IN ('a', 'i')))
        AND (d.classid <> 'pg_proc'::regclass OR EXISTS (SELECT FROM pg_depend u, pg_identify_object(u.classid, u.objid, 0) user_object
            WHERE (u.refclassid, u.refobjid) = (d.classid, d.objid) AND user_object.identity !~ '(^| )foreshard[.]'))
), leftover (place, what, statement) AS (
    SELECT 1, format('the rights of %s, which your application needs if it uses that role too', mover), format('REVOKE ALL ON %s FROM %s;', o.name, mover)
    FROM parameter, LATERAL (
        SELECT oid::regclass::text, relowner, relacl FROM pg_class WHERE oid IN (SELECT id FROM used)
        UNION ALL
        SELECT 'ROUTINE ' || oid::regprocedure::text, proowner, proacl FROM pg_proc WHERE is_last AND oid >= 16384 AND pronamespace::regnamespace::text !~ '^foreshard(_tables)?$'
    ) o (name, owner, acl)
    WHERE o.owner <> mover AND mover IN (SELECT grantee FROM aclexplode(o.acl))
UNION ALL
    SELECT 2, format('the policies that show rows to %s', mover), format('DROP POLICY %I ON %s;', polname, polrelid::regclass)
    FROM parameter, pg_policy WHERE polrelid IN (SELECT id FROM used) AND polname = 'foreshard' AND polroles = ARRAY[mover::oid]
UNION ALL
    -- Nothing records who has created an index. A unique one counts only if a narrower one enforces the same.
    SELECT 3, 'indexes like those that set-up creates; keep those that are your own, or that your queries use',
        format('DROP INDEX %s%s;', CASE c.relkind WHEN 'i' THEN 'CONCURRENTLY ' END, c.oid::regclass)
    FROM member m JOIN pg_index i ON i.indrelid = m.id JOIN pg_class c ON c.oid = i.indexrelid
    LEFT JOIN pg_attribute a ON a.attrelid = m.id AND a.attnum = i.indkey[0]
    WHERE c.relname ~ '_idx[0-9]*$' AND i.indpred IS NULL AND NOT i.indisreplident AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = c.oid)
        AND CASE WHEN i.indisunique THEN m.id IN (SELECT parent FROM member) AND EXISTS (
                SELECT FROM pg_index n WHERE n.indrelid = m.id AND n.indisunique AND n.indisvalid AND n.indpred IS NULL AND n.indexprs IS NULL
                    AND n.indnatts < i.indnkeyatts AND n.indkey::smallint[] OPERATOR(pg_catalog.<@) i.indkey[0:i.indnkeyatts - 1])
            ELSE i.indnatts = 1 AND (a.attname = m.key
                OR EXISTS (SELECT FROM pg_constraint f WHERE f.conrelid = m.id AND f.confrelid IN (SELECT id FROM member) AND f.conkey[1] = a.attnum)
                OR EXISTS (SELECT FROM jsonb_each($1 -> 'look_ups') l WHERE to_regclass(l.value ->> 'table') = m.id AND (a.attname = l.value ->> 'column'
                    OR replace(pg_get_indexdef(c.oid, 1, true), '::text', '') = format('lower(%I)', l.value ->> 'column')))) END
UNION ALL
    SELECT 4, 'the schema foreshard_tables; first change your views and policies that use it, or they are dropped with it', 'DROP SCHEMA foreshard_tables CASCADE;'
    FROM parameter WHERE is_last AND to_regnamespace('foreshard_tables') IS NOT NULL
UNION ALL
    SELECT 5, 'the schema foreshard, which holds objects of your own; move them out, and run this command again', format('ALTER %s SET SCHEMA public;', id)
    FROM parameter, stray WHERE is_last
UNION ALL
    SELECT 5, format('the schema foreshard, with all keys and values of this partition; drop it as %s, once Foreshard is stopped for good', nspowner::regrole),
        'DROP SCHEMA foreshard CASCADE;'
    FROM parameter, pg_namespace WHERE is_last AND nspname = 'foreshard' AND NOT EXISTS (SELECT FROM stray)
)
SELECT what, array_agg(statement ORDER BY statement COLLATE "C") FROM leftover GROUP BY place, what ORDER BY place
