-- Follows counters.sql as fed, and has its parameter. It returns the columns that hold the numbers of each sequence, with the highest number of their types.
-- Nothing shows which column the application fills from a free sequence. The candidates are the group's primary keys that nothing else fills, or only the one
-- after whose table the sequence is named. The last result says whether Hibernate seems to fill the column: by that name, by a migration tool for Java, or because a
-- primary key owns the sequence and has no default. With the tool as the only sign, the sequence may as well fill an integer, so its ranges have to fit one.
, filled (sequence, relation, number) AS (
    SELECT sequence, relation, number FROM fed WHERE relation IS NOT NULL
    UNION
    SELECT sequence, adrelid, adnum FROM fed JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = sequence AND classid = 'pg_attrdef'::regclass
    JOIN pg_attrdef d ON d.oid = objid
    UNION
    SELECT sequence, attrelid, attnum FROM fed JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = sequence AND classid = 'pg_type'::regclass
    JOIN pg_attribute ON atttypid = objid AND NOT atthasdef
), candidate AS (
    SELECT sequence, attrelid, attnum, is_named, rank() OVER (PARTITION BY sequence ORDER BY is_named DESC) AS place
    FROM fed JOIN pg_class s ON s.oid = sequence, pg_constraint k JOIN pg_class t ON t.oid = k.conrelid JOIN pg_attribute ON attrelid = t.oid AND k.conkey = ARRAY[attnum],
        LATERAL (SELECT s.relname::text IN (t.relname || '_seq', t.relname || '_' || attname || '_seq', 'hibernate_sequence')) n (is_named)
    WHERE sequence NOT IN (SELECT sequence FROM filled) AND k.contype = 'p' AND NOT atthasdef AND attidentity = ''
        AND t.oid IN (SELECT to_regclass(value ->> 'name') FROM jsonb_array_elements($1 -> 'tables')
            UNION SELECT to_regclass(value) FROM jsonb_array_elements_text($1 -> 'shared'))
        AND NOT EXISTS (SELECT FROM pg_constraint f WHERE f.conrelid = t.oid AND f.contype = 'f' AND f.conkey = k.conkey)
), holder (sequence, relation, number, is_guess) AS (
    -- A default that computes with the number stores something else.
    SELECT *, false FROM filled WHERE NOT EXISTS (
        SELECT FROM pg_attrdef WHERE adrelid = relation AND adnum = number AND pg_get_expr(adbin, adrelid) !~ '^[(]*nextval[(].*::regclass[)]([)]::[^ ]+)*$')
    UNION ALL SELECT sequence, attrelid, attnum, true FROM candidate WHERE place = 1
), typed (sequence, relation, number, is_guess, is_reference, name, type, modifier) AS (
    -- A foreign key can be narrower than the column that it references.
    SELECT h.*, attname, atttypid, atttypmod FROM (
        SELECT *, false FROM holder
        UNION SELECT sequence, conrelid, conkey[array_position(confkey, number::smallint)], is_guess, true FROM holder JOIN pg_constraint ON confrelid = relation) h
    JOIN pg_attribute ON attrelid = relation AND attnum = number
    UNION ALL
    SELECT sequence, relation, number, is_guess, is_reference, name, typbasetype, typtypmod FROM typed JOIN pg_type t ON t.oid = type AND typtype = 'd'
)
SELECT sequence::regclass::text, relation::regclass::text, quote_ident(name),
    least(9223372036854775807, CASE WHEN has_tool AND NOT has_name AND (SELECT seqincrement = 1 FROM pg_sequence WHERE seqrelid = sequence) THEN 2147483647 END,
        CASE WHEN type = 'int2'::regtype THEN 32767 WHEN type = 'int4'::regtype THEN 2147483647
        WHEN modifier > 0 THEN 10::numeric ^ nullif(greatest(0, ((modifier - 4) >> 16) - ((modifier - 4) & 65535)), 0) - 1 END)::bigint,
    is_guess,
    NOT is_reference AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(relation, 'SELECT') AND NOT row_security_active(relation)
        AND EXISTS (SELECT FROM pg_index WHERE indrelid = relation AND indkey[0] = number AND indisunique AND indisvalid AND indpred IS NULL),
    has_name OR has_tool OR NOT is_guess AND NOT is_reference AND EXISTS (
        SELECT FROM pg_constraint k JOIN pg_attribute a ON a.attrelid = k.conrelid AND k.conkey = ARRAY[a.attnum]
        WHERE k.conrelid = relation AND k.contype = 'p' AND a.attnum = number AND a.atttypid = type AND NOT a.atthasdef AND a.attidentity = '')
FROM typed JOIN pg_class c ON c.oid = relation AND relkind IN ('r', 'p'),
    LATERAL (SELECT is_guess AND sequence IN (SELECT sequence FROM candidate WHERE is_named),
        is_guess AND EXISTS (SELECT FROM pg_class WHERE relname IN ('flyway_schema_history', 'databasechangelog'))) sign (has_name, has_tool)
WHERE type = ANY ('{int2, int4, int8, numeric}'::regtype[]) AND NOT (is_guess AND type = 'int2'::regtype)
