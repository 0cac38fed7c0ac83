-- What only an installation has to know, and what may surprise or slow down the owner of the tables. Its parameter is that of obstacles.sql.
WITH member AS (
    SELECT c.oid::regclass AS id, t.key, to_regclass(t.through) AS parent, c.relowner, a.attnum AS key_number, a.attnotnull AS key_filled
    FROM jsonb_to_recordset($1 -> 'tables') AS t (name text, key text, through text)
    JOIN pg_class c ON c.oid = to_regclass(t.name) LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = t.key AND NOT a.attisdropped
), reference AS (
    SELECT f.*, c.id AS child, coalesce(pg_partition_root(f.confrelid), f.confrelid::regclass) AS parent, c.key, c.parent AS through
    FROM pg_constraint f JOIN member c ON c.id = coalesce(pg_partition_root(f.conrelid), f.conrelid::regclass) WHERE f.contype = 'f' AND f.conparentid = 0
), link AS (
    SELECT DISTINCT ON (conrelid) * FROM reference WHERE parent = through ORDER BY conrelid, cardinality(conkey)
), shared (id) AS (
    SELECT to_regclass(value) FROM jsonb_array_elements_text($1 -> 'shared')
), regional AS (
    -- The unique indexes whose values two partitions may both give out. One that includes a reference to a row of the group is about one customer.
    SELECT i.indexrelid::regclass AS id, t.id AS of_table, t.is_shared, i.indisprimary AS is_primary
    FROM (SELECT id, key_number, false FROM member UNION ALL SELECT id, NULL, true FROM shared) t (id, key_number, is_shared)
    JOIN pg_index i ON i.indrelid = t.id, LATERAL (SELECT i.indkey[0:i.indnkeyatts - 1]) k (numbers)
    WHERE i.indisunique AND (t.key_number = ANY (k.numbers)) IS NOT TRUE
        AND NOT EXISTS (SELECT FROM reference f WHERE f.conrelid = t.id AND f.parent IN (SELECT id FROM member) AND f.conkey OPERATOR(pg_catalog.<@) k.numbers)
        -- The CASE keeps the planner from asking for the sequence of a dropped column, which is an error.
        AND NOT EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = t.id AND CASE WHEN a.attrelid = t.id AND a.attnum = ANY (k.numbers)
            THEN a.atttypid = 'uuid'::regtype OR a.attidentity <> '' OR pg_get_serial_sequence(t.id::text, a.attname) IS NOT NULL END)
        AND coalesce(obj_description(i.indexrelid, 'pg_class'), '') !~* 'unique across regions'
), aside AS (
    SELECT oid, relname, relowner, relrowsecurity, relkind FROM pg_class
    WHERE relnamespace = to_regnamespace('foreshard_tables') AND relname IN ('old_row', 'old_batch', 'unpacked_row')
), reader (name) AS (
    -- The view, and a table with row-level security, decide for themselves. The installation gives the partition's role its rights.
    SELECT CASE WHEN has_any_column_privilege('public', t.oid, 'SELECT') THEN 'PUBLIC' ELSE r.oid::regrole::text END COLLATE "C"
    FROM aside t JOIN pg_roles r ON r.rolname !~ '^pg_' AND has_any_column_privilege(r.oid, t.oid, 'SELECT')
    WHERE t.relkind = 'r' AND t.relname <> 'old_row' AND (NOT t.relrowsecurity OR r.rolbypassrls) AND NOT pg_has_role(r.oid, t.relowner, 'USAGE')
        AND NOT EXISTS (SELECT FROM pg_roles m WHERE m.rolname = $1 ->> 'mover' AND pg_has_role(r.oid, m.oid, 'USAGE'))
        AND EXISTS (SELECT FROM member m WHERE NOT has_table_privilege(r.oid, m.id, 'SELECT'))
    GROUP BY 1
), look_up AS (
    SELECT l.key AS name, v.ignores_case, a.attrelid, a.attnum, a.attname
    FROM jsonb_each($1 -> 'look_ups') l CROSS JOIN jsonb_to_record(l.value) AS v ("table" text, "column" name, ignores_case boolean)
    LEFT JOIN pg_attribute a ON a.attrelid = to_regclass(v."table") AND a.attname = v."column"
), owned AS (
    SELECT id, relowner FROM member UNION SELECT id, relowner FROM shared JOIN pg_class c ON c.oid = id
), finding (severity, problem, remedy) AS (
    SELECT 'BLOCKS', format('table %s belongs to %s, and %s is no member of that role', id, relowner::regrole, current_user),
        format('run this with --user %s', relowner::regrole)
    FROM owned WHERE NOT pg_has_role(relowner, 'USAGE')
UNION ALL
    SELECT 'BLOCKS', format('tables of the group belong to %s, and %s, who has installed the first group of this database, is no member of that role',
            relowner::regrole, proowner::regrole),
        format('GRANT %s TO %2$s; and run this with --user %2$s', relowner::regrole, proowner::regrole)
    FROM owned, pg_proc WHERE proname = 'sequences' AND pronamespace = to_regnamespace('foreshard_tables') AND NOT pg_has_role(proowner, relowner, 'USAGE')
UNION ALL
    SELECT 'WARNING', format('rows of %s without %s belong to no customer and stay; a customer whose rows they reference cannot move%s', k.id, a.attname,
            CASE WHEN is_referenced THEN ', and one who references them moves only to where they are the same' END),
        format('%sALTER TABLE %s ALTER COLUMN %I SET NOT NULL;',
            CASE WHEN is_referenced THEN 'if they are built in, copy them with their ids to all partitions; if there are none: ' END, k.id, a.attname)
    FROM (SELECT id, key_number FROM member UNION ALL SELECT conrelid, unnest(conkey) FROM link) k (id, number)
    CROSS JOIN LATERAL (SELECT EXISTS (SELECT FROM reference WHERE parent = k.id AND through IS DISTINCT FROM parent)) r (is_referenced)
    JOIN pg_attribute a ON a.attrelid = k.id AND a.attnum = k.number WHERE NOT a.attnotnull
UNION ALL
    SELECT 'WARNING', format('%s references %s, which is not in the group: a customer moves only to where the referenced rows are the same', child, parent),
        format('keep the same rows of %s in all partitions, or add it to shared: so that moves copy the missing ones', parent)
    FROM reference WHERE parent NOT IN (SELECT id FROM member)
        AND NOT EXISTS (SELECT FROM shared WHERE id = parent) AND parent NOT IN (SELECT srrelid FROM pg_subscription_rel UNION ALL SELECT prrelid FROM pg_publication_rel)
UNION ALL
    SELECT 'WARNING', format('the shared table %s references %s of the group: a customer whose rows it references cannot move', f.conrelid::regclass, m.id),
        format(CASE WHEN EXISTS (SELECT FROM pg_attribute WHERE attrelid = s.id AND attname = $1 ->> 'key' AND attname <> 'id') THEN 'move %s from shared: to tables:'
            ELSE 'give %s the column %s and add it to tables:' END || ', if its rows belong to customers', f.conrelid::regclass, $1 ->> 'key')
    FROM shared s JOIN pg_constraint f ON f.conrelid = s.id JOIN member m ON m.id = f.confrelid
UNION ALL
    SELECT 'WARNING', format('the shared table %s has the column %s, but its rows do not move with that customer', s.id, $1 ->> 'key'),
        format('move %s from shared: to tables:, if its rows belong to customers', s.id)
    FROM shared s JOIN pg_attribute a ON a.attrelid = s.id AND a.attname = $1 ->> 'key' AND a.attname <> 'id'
    WHERE NOT EXISTS (SELECT FROM pg_constraint f JOIN member m ON m.id = f.confrelid WHERE f.conrelid = s.id)
UNION ALL
    SELECT 'WARNING', format('%s not hold the customer: each partition enforces it by itself, and a customer cannot move to where its value is taken',
            format(CASE count(*) WHEN 1 THEN 'unique index %s does' ELSE 'each of the unique indexes %s does' END, string_agg(id::text, ', ' ORDER BY id::text COLLATE "C"))),
        format('make sure that no two partitions give out the same value, then: COMMENT ON INDEX %s IS ''unique across regions'';',
            CASE count(*) WHEN 1 THEN min(id::text) ELSE '…' END)
    FROM regional WHERE NOT is_shared AND NOT is_primary HAVING count(*) > 0
    UNION ALL
    SELECT 'WARNING', format('table %s is partitioned by a list of customers: a customer moves only to where it has a partition', m.id),
        format('CREATE TABLE … PARTITION OF %s DEFAULT;', m.id)
    FROM member m JOIN pg_partitioned_table p ON p.partrelid = m.id WHERE p.partstrat = 'l' AND p.partattrs[0] = m.key_number AND p.partdefid = 0
    UNION ALL
    SELECT 'BLOCKS', format(CASE WHEN a.attnum IS NULL THEN 'the look-up %s names no column' ELSE 'the look-up %s has no index, so each value would read the whole table' END, a.name),
        CASE WHEN a.attnum IS NULL THEN 'correct lookUps: in foreshard.yaml'
            ELSE format('CREATE INDEX CONCURRENTLY ON %s (%s);', a.attrelid::regclass, format(CASE WHEN ignores_case THEN 'lower(%I)' ELSE '%I' END, a.attname)) END
    FROM look_up a
    WHERE NOT EXISTS (SELECT FROM pg_index i WHERE i.indrelid = a.attrelid AND i.indisvalid AND i.indpred IS NULL AND CASE WHEN ignores_case
        THEN replace(pg_get_indexdef(i.indexrelid, 1, true), '::text', '') = format('lower(%I)', a.attname) ELSE i.indkey[0] = a.attnum END)
UNION ALL
    SELECT 'BLOCKS', format('each partition enforces the unique index %s by itself, so two regions can give out the same value, for which the look-up %s then fails',
            r.id, l.name),
        format('make sure that they do not, for example by that look-up before each registration, then: COMMENT ON INDEX %s IS ''unique across regions'';', r.id)
    FROM regional r JOIN pg_index i ON i.indexrelid = r.id JOIN look_up l ON l.attrelid = r.of_table
    WHERE i.indnkeyatts = 1 AND (i.indkey[0] = l.attnum OR replace(pg_get_indexdef(r.id, 1, true), '::text', '') = format('lower(%I)', l.attname))
UNION ALL
    SELECT 'WARNING', format('these primary keys hold neither the customer nor a uuid or a number of a sequence, and a customer cannot move to where its '
        'id is taken: %s', string_agg(id::text, ', ' ORDER BY id::text COLLATE "C")),
        'random ids are safe; make sure of the others, then for each: COMMENT ON INDEX … IS ''unique across regions'';'
    FROM regional WHERE NOT is_shared AND is_primary HAVING count(*) > 0
UNION ALL
    SELECT 'WARNING', format('two regions can create the same value of unique index %s under different ids of the shared table %s, and the customers '
        'who reference these rows then cannot move between them; for users, that is two accounts with one login', id, of_table),
        format('derive the id from the value, or create such rows in one region only and replicate them, then: COMMENT ON INDEX %s IS ''unique across regions'';', id)
    FROM regional WHERE is_shared AND NOT is_primary
UNION ALL
    -- pg_depend lacks the built-in functions, so the stored expression itself is searched.
    SELECT 'WARNING', format('the check %I of %s depends on the clock, on settings or on other rows, and a customer cannot move while one of its rows no longer meets it',
            c.conname, coalesce(nullif(c.conrelid, 0)::regclass::text, c.contypid::regtype::text)),
        'replace it with a trigger, since a move inserts all rows again, in one statement and in UTC'
    FROM pg_constraint c WHERE c.contype = 'c' AND (c.conrelid IN (SELECT id FROM member UNION SELECT id FROM shared) OR c.contypid IN (
            SELECT atttypid FROM pg_attribute WHERE attrelid IN (SELECT id FROM member UNION SELECT id FROM shared) AND NOT attisdropped))
        AND (c.conbin::text LIKE '%{SQLVALUEFUNCTION%' OR EXISTS (
            SELECT FROM regexp_matches(c.conbin::text, ':(?:op)?funcid ([0-9]+)', 'g') called JOIN pg_proc p ON p.oid = called[1]::oid WHERE p.provolatile <> 'i'))
UNION ALL
    SELECT 'WARNING', format('row-level security of %s is forced: the fence refuses writes to %s whose parent row is hidden from %s', m.parent, m.id, current_user),
        format('give %s the column %s, if the policies can hide such rows', m.id, $1 ->> 'key')
    FROM member m JOIN pg_class c ON c.oid = m.parent WHERE c.relforcerowsecurity AND row_security_active(c.oid)
UNION ALL
    -- Nothing shows whether an entity names the sequence of a serial column, so only a group's first installation mentions it. A range has another maximum.
    SELECT 'WARNING', 'separation changes the step of these sequences, so Hibernate''s ddl-auto=validate fails if a @SequenceGenerator names one of them: '
            || string_agg(DISTINCT s.seqrelid::regclass::text, ', '),
        'if one does, add the Spring Boot starter to the application, which accepts that step, or run foreshard tables set-up with --ranges'
    FROM (SELECT id FROM member UNION SELECT id FROM shared) t JOIN pg_constraint k ON k.conrelid = t.id AND k.contype = 'p'
    JOIN pg_attrdef f ON f.adrelid = t.id AND f.adnum = ANY (k.conkey) JOIN pg_depend d ON (d.classid, d.objid) = (f.tableoid, f.oid)
    JOIN pg_sequence s ON d.refclassid = 'pg_class'::regclass AND s.seqrelid = d.refobjid
    WHERE $1 -> 'installed' IS NULL AND s.seqincrement BETWEEN 1 AND 16 AND s.seqmax IN (32767, 2147483647, 9223372036854775807)
        AND EXISTS (SELECT FROM pg_class WHERE relname IN ('flyway_schema_history', 'databasechangelog'))
    HAVING count(*) > 0
UNION ALL
    SELECT 'WARNING', 'the database has large objects, which stay behind when a customer moves',
        'a number in a moved row could name another customer''s object, so keep the content of a column with @Lob in the row, as bytea or text'
    WHERE EXISTS (SELECT FROM pg_largeobject_metadata)
UNION ALL
    SELECT 'WARNING', format('the foreign table %s has the column %s, and its rows are neither moved nor erased', f.ftrelid::regclass, a.attname),
        'let it show the same rows in all partitions, and erase customers at its source'
    FROM pg_foreign_table f JOIN pg_attribute a ON a.attrelid = f.ftrelid AND a.attname = $1 ->> 'key' AND a.attname <> 'id'
UNION ALL
    SELECT DISTINCT 'WARNING', format('%s reads foreshard_tables.unpacked_row, which has only some of the rows that are set aside', r.ev_class::regclass),
        'create it again with foreshard_tables.old_row in that place'
    FROM pg_class t JOIN pg_depend d ON (d.refclassid, d.refobjid) = (t.tableoid, t.oid) JOIN pg_rewrite r ON (r.tableoid, r.oid) = (d.classid, d.objid)
    JOIN pg_class v ON v.oid = r.ev_class AND v.relnamespace <> t.relnamespace
    WHERE t.relname = 'unpacked_row' AND t.relnamespace = to_regnamespace('foreshard_tables')
UNION ALL
    SELECT 'BLOCKS', 'these roles can read the rows that are set aside, and not all tables of the group: ' || names,
        format('REVOKE ALL ON %s FROM %s CASCADE;', (SELECT string_agg(oid::regclass::text, ', ' ORDER BY relname) FROM aside WHERE relname <> 'old_row'), names)
    FROM (SELECT string_agg(name, ', ' ORDER BY name) COLLATE "default" FROM reader) r (names) WHERE names IS NOT NULL
UNION ALL
    SELECT 'WARNING', 'foreshard_tables.old_row has row-level security, and the installation replaces it with a view that has neither its policies nor its grants',
        'afterwards, grant the view to the roles that may read all its rows; members of pg_read_all_data see none without BYPASSRLS'
    FROM aside WHERE relname = 'old_row' AND relrowsecurity
UNION ALL
    SELECT 'WARNING', format('prepared transaction %s of %s keeps its customers from being migrated', gid, prepared), format('ROLLBACK PREPARED %L;', gid)
    FROM pg_prepared_xacts WHERE database = current_database() AND prepared < now() - interval '1 minute'
UNION ALL
    SELECT 'NOTE', format('table %s has no index that begins with %s: each migration reads all of it', k.id, a.attname),
        format('CREATE INDEX CONCURRENTLY ON %s (%I);', k.id, a.attname)
    FROM (SELECT id, ARRAY[key_number] FROM member UNION SELECT conrelid, conkey FROM reference WHERE parent IN (SELECT id FROM member)) k (id, numbers)
    JOIN pg_attribute a ON a.attrelid = k.id AND a.attnum = k.numbers[1]
    WHERE NOT EXISTS (SELECT FROM pg_index i WHERE i.indrelid = k.id AND i.indisvalid AND i.indpred IS NULL AND i.indkey[0] = ANY (k.numbers))
UNION ALL
    SELECT 'NOTE', format('table %s has no primary key: a customer with more than 20,000 rows in it moves only while nobody writes them', id),
        format('ALTER TABLE %s ADD PRIMARY KEY (…);', id)
    FROM member WHERE NOT EXISTS (SELECT FROM pg_index i WHERE i.indrelid = id AND i.indisprimary)
)
SELECT DISTINCT severity, problem, remedy FROM finding
