-- Follows counters.sql as fed. It returns each sequence with its definition, and with a query for its position. Both are JSON objects.
-- is_free: it fills no column; is_unique: it fills a column that is unique by itself. columns: those whose default or identity draws from it,
-- and one that owns it and has no default. is_readable: this role can read it. Otherwise its start stands in for its position.
SELECT s.seqrelid::regclass::text AS name,
    jsonb_build_object('start', s.seqstart, 'increment', s.seqincrement, 'min', s.seqmin, 'max', s.seqmax, 'cycles', s.seqcycle, 'type', s.seqtypid::regtype,
        'comment', obj_description(s.seqrelid, 'pg_class'), 'is_free', c.is_free, 'is_unique', c.is_unique,
        'columns', coalesce(c.columns, '{}'), 'is_readable', r.is_readable) AS definition,
    CASE WHEN r.is_readable THEN format('SELECT jsonb_build_object(''last'', last_value, ''used'', is_called) FROM %s', s.seqrelid::regclass)
        ELSE format('SELECT jsonb_build_object(''last'', %s, ''used'', true)', s.seqstart)
    END AS position_query
FROM (
    SELECT sequence, bool_or(relation IS NULL) AS is_free,
        bool_or(EXISTS (SELECT FROM pg_index WHERE indrelid = relation AND indisunique AND indnkeyatts = 1 AND indkey[0] = number)) AS is_unique,
        array_agg(a.name) FILTER (WHERE a.draws OR NOT a.atthasdef) AS columns
    FROM fed LEFT JOIN LATERAL (
        SELECT relation::regclass::text || '.' || quote_ident(attname) COLLATE "default" AS name, atthasdef, attidentity <> '' OR EXISTS (
            SELECT FROM pg_attrdef f JOIN pg_depend d ON d.classid = 'pg_attrdef'::regclass AND d.objid = f.oid
            WHERE f.adrelid = relation AND f.adnum = number AND d.refclassid = 'pg_class'::regclass AND d.refobjid = sequence OFFSET 0) AS draws
        FROM pg_attribute WHERE attrelid = relation AND attnum = number OFFSET 0) a ON true
    GROUP BY sequence) c
JOIN pg_sequence s ON s.seqrelid = c.sequence
CROSS JOIN LATERAL (
    SELECT has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(oid, 'SELECT') FROM pg_class WHERE oid = s.seqrelid OFFSET 0) r (is_readable)
