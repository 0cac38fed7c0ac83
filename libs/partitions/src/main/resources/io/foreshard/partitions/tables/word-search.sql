-- Writes the query that looks for a word in all columns of a table, except those of times and truth values. Its parameter has the table, the word, and
-- ignoreCase. JSON, arrays, records and encode() escape characters, so each of them may stand in any of these forms, and a word may begin after an escape.
-- Only ASCII letters and digits continue a word, since some scripts have no spaces. Unlike a cast, concat() runs no function of the table's owner.
WITH word (pattern) AS (
    SELECT E'(?:^|[^0-9A-Za-z]|\\\\[nrt]|\\\\[0-7]{3}|\\\\u[0-9A-Fa-f]{4})' || string_agg(CASE WHEN letter COLLATE "C" ~ '^[0-9A-Za-z]$' THEN letter
        ELSE format('(?:%s|%s|%s)', escaped, replace(upper(escaped COLLATE "C"), 'U', 'u') COLLATE "default", CASE WHEN code < 128 THEN E'\\\\*\\' || letter || '+'
            ELSE letter || '|' || replace(encode(convert_to(letter, 'UTF8'), 'escape'), E'\\', E'\\\\+') END) END, '' ORDER BY place) || '(?![0-9A-Za-z])'
    FROM regexp_split_to_table($1 ->> 'word', '') WITH ORDINALITY l (letter, place), ascii(letter) code, LATERAL (
        SELECT string_agg(E'\\\\+u' || lpad(to_hex(unit), 4, '0'), '' ORDER BY unit) FROM unnest(CASE WHEN code < 65536 THEN ARRAY[code]
            ELSE ARRAY[55296 + (code - 65536) / 1024, 56320 + code % 1024] END) unit) utf16 (escaped)
)
SELECT format('SELECT EXISTS (SELECT FROM %s WHERE %s)', ($1 ->> 'table')::regclass, coalesce(string_agg(format(
    CASE WHEN t.typoutput = 'byteaout'::regproc THEN 'encode(%I, ''escape'')' ELSE 'concat(%I)' END || ' COLLATE "default" %s %L',
    a.attname, CASE WHEN ($1 ->> 'ignoreCase')::boolean THEN '~*' ELSE '~' END, word.pattern), ' OR '), 'false'))
FROM word, pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
WHERE a.attrelid = ($1 ->> 'table')::regclass AND a.attnum > 0 AND t.typcategory NOT IN ('B', 'D', 'T')
