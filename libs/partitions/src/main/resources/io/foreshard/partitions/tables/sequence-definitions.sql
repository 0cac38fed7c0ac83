-- Follows counters.sql as fed. It returns each sequence with its definition, and with a query for its position. Both are JSON objects.
-- is_free: it fills no column; is_unique: it fills a column that is unique by itself.
SELECT s.seqrelid::regclass::text AS name,
    jsonb_build_object('start', s.seqstart, 'increment', s.seqincrement, 'min', s.seqmin, 'max', s.seqmax, 'cycles', s.seqcycle, 'type', s.seqtypid::regtype,
        'comment', obj_description(s.seqrelid, 'pg_class'), 'is_free', c.is_free, 'is_unique', c.is_unique) AS definition,
    format('SELECT jsonb_build_object(''last'', last_value, ''used'', is_called) FROM %s', s.seqrelid::regclass) AS position_query
FROM (
    SELECT sequence, bool_or(relation IS NULL) AS is_free,
        bool_or(EXISTS (SELECT FROM pg_index WHERE indrelid = relation AND indisunique AND indnkeyatts = 1 AND indkey[0] = number)) AS is_unique
    FROM fed GROUP BY sequence) c
JOIN pg_sequence s ON s.seqrelid = c.sequence
