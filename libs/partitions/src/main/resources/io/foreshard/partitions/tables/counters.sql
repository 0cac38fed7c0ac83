-- The sequences whose numbers can end up in the rows of a group. Its parameter is that of obstacles.sql, and it too runs before anything is installed.
-- relation, number: a column of the group or of a shared table that the sequence fills. Both are null for a sequence that fills no column of any table:
-- the application or a function calls that one, and nothing shows for which table. In a schema of the group's tables, such a sequence counts unless stay names it. In
-- another one, a pattern suffices, and it counts only if this role can read it or draw from it.
WITH given AS (
    SELECT to_regclass(value ->> 'name')::oid AS id FROM jsonb_array_elements($1 -> 'tables')
    UNION SELECT to_regclass(value) FROM jsonb_array_elements_text($1 -> 'shared')
)
SELECT s.seqrelid AS sequence, fed.relation, fed.number
FROM pg_sequence s CROSS JOIN LATERAL (
    SELECT c.relname, n.nspname, c.relnamespace FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.oid = s.seqrelid OFFSET 0) c
LEFT JOIN LATERAL (
    SELECT refobjid, refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = s.seqrelid AND deptype IN ('a', 'i', 'e')
    UNION
    SELECT a.adrelid, a.adnum FROM pg_depend d JOIN pg_attrdef a ON a.oid = d.objid
    WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = s.seqrelid AND d.classid = 'pg_attrdef'::regclass) fed (relation, number) ON true
WHERE fed.relation IN (SELECT id FROM given)
    OR fed.relation IS NULL AND c.nspname !~ '^(pg_|foreshard$)'
        AND NOT EXISTS (SELECT FROM jsonb_array_elements_text($1 -> 'stay') WHERE parse_ident(value) IN (ARRAY[c.relname::text], ARRAY[c.nspname, c.relname]::text[]))
        AND (c.relnamespace IN (SELECT (SELECT relnamespace FROM pg_class WHERE oid = id) FROM given)
            OR has_schema_privilege(c.relnamespace, 'USAGE') AND has_sequence_privilege(s.seqrelid, 'SELECT, USAGE')
            AND NOT EXISTS (SELECT FROM jsonb_array_elements_text($1 -> 'patterns') WHERE c.relname LIKE value OR c.nspname || '.' || c.relname LIKE value))
