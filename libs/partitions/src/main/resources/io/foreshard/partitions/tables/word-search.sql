-- Writes the query that looks for a word in all columns of a table, except those of times and truth values. Its parameter has the table, the word, and whether
-- capitals count. A word may also begin after an escape of JSON or of encode(). Unlike a cast, concat() runs no function of the table's owner.
SELECT format('SELECT EXISTS (SELECT FROM %s WHERE %s)', ($1 ->> 'table')::regclass, coalesce(string_agg(format(
    CASE WHEN t.typoutput = 'byteaout'::regproc THEN 'encode(%I, ''escape'')' ELSE 'concat(%I)' END || ' COLLATE "default" %s %L',
    a.attname, CASE WHEN ($1 ->> 'ignoreCase')::boolean THEN '~*' ELSE '~' END,
    E'(?:^|[^[:alnum:]]|\\\\[nrt]|\\\\[0-7]{3})' || regexp_replace($1 ->> 'word', '[^[:alnum:]]', E'\\\\\\&', 'g') || '(?![[:alnum:]])'), ' OR '), 'false'))
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
WHERE a.attrelid = ($1 ->> 'table')::regclass AND a.attnum > 0 AND t.typcategory NOT IN ('B', 'D', 'T')
