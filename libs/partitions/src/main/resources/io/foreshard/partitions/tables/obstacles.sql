-- What keeps the rows of a group from moving safely, each with its way out. This one query reads only the catalog. It runs for `tables check`, before
-- anything is installed, and as the function foreshard_tables.obstacles in every move and every deletion.
-- Its parameter is a JSON object. tables: as for foreshard_tables.install(); key, stay and shared: as in the configuration; mover: the role that migrations use;
-- may_silence: whether that role may set session_replication_role; patterns: those of stay, for LIKE.
-- The effect of a finding is one of these:
--   ALL       nothing moves, and no old copy is deleted
--   MOVES     nothing moves
--   UNLISTED  as MOVES, and no customer is erased
--   UNDECIDED as UNLISTED, but nothing ties the subject to the group, so customers without rows still sign up
--   GRANT     as ALL, but the current user can run the remedy, and the installation does
--   UPDATE    a move cannot update rows of the subject, which only the copy of a large customer may need
--   SILENCE   moves have to switch off the application's triggers and rules, and may
WITH RECURSIVE parameter AS (
    SELECT p.*, (SELECT oid FROM pg_roles WHERE rolname = p.mover) AS mover_id
    FROM jsonb_to_record($1) AS p (tables jsonb, key text, stay text[], shared text[], mover text, may_silence boolean, patterns text[])
), given AS (
    SELECT t.name AS written, to_regclass(t.name) AS id, t.key, to_regclass(t.through) AS parent
    FROM parameter, ROWS FROM (jsonb_to_recordset(tables) AS (name text, key text, through text)) t
), member AS (
    SELECT g.*, c.relkind, c.relispartition, c.relnamespace, a.attnum AS key_number, a.atttypid AS key_type, a.attgenerated, a.attcollation
    FROM given g JOIN pg_class c ON c.oid = g.id LEFT JOIN pg_attribute a ON a.attrelid = g.id AND a.attname = g.key AND NOT a.attisdropped
), shared_table AS (
    SELECT name AS written, to_regclass(name) AS id FROM parameter, unnest(shared) name
), receiving (root, id, is_shared) AS (
    -- The tables into which a move inserts, with their partitions.
    SELECT id, id, false FROM member UNION ALL SELECT id, id, true FROM shared_table WHERE id IS NOT NULL
    UNION ALL
    SELECT p.root, i.id, p.is_shared FROM receiving p, LATERAL (SELECT inhrelid::regclass FROM pg_inherits WHERE inhparent = p.id OFFSET 0) i (id)
    WHERE pg_partition_root(p.id) IS NOT NULL
), part AS (
    SELECT root, id FROM receiving WHERE NOT is_shared
), staying AS (
    -- to_regclass() would fail for a schema that the current user may not use.
    SELECT c.oid::regclass AS id FROM parameter, unnest(stay) name, parse_ident(name) parts, pg_class c
    WHERE c.relname = parts[cardinality(parts)]::name
        AND CASE cardinality(parts) WHEN 1 THEN pg_table_is_visible(c.oid) ELSE c.relnamespace = to_regnamespace(quote_ident(parts[1])) END
), reference AS (
    SELECT * FROM (
        SELECT f.conrelid, f.confrelid, f.conkey, f.confkey, f.conpfeqop, f.confdeltype, coalesce(pg_partition_root(f.conrelid), f.conrelid::regclass) AS child,
            coalesce(pg_partition_root(f.confrelid), f.confrelid::regclass) AS parent
        FROM pg_constraint f WHERE f.contype = 'f' AND f.conparentid = 0) f
    WHERE conrelid IN (SELECT id FROM receiving) OR confrelid IN (SELECT id FROM part)
), unlisted AS (
    -- The application's tables that are in no list and do not reference the group. A column named id says nothing about customers.
    -- A role named foreshard creates its tables in our schema unless it names another one.
    SELECT c.oid::regclass AS id, c.relname, n.nspname, p.key <> 'id' AND c.relnamespace IN (SELECT relnamespace FROM member)
        AND EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attname = p.key::name) AS has_key
    FROM parameter p, pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^(pg_|(information_schema|foreshard_tables)$)'
        AND NOT (n.nspname = 'foreshard' AND c.relname IN ('schema_version', 'partition', 'item', 'operation', 'batch_receipt', 'change_log', 'change_log_floor', 'customer_owner',
            'customer_fence', 'element', 'written_key'))
        AND c.oid NOT IN (SELECT id FROM receiving UNION ALL SELECT id FROM staying UNION ALL SELECT child FROM reference)
        AND NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND t.tgname = 'zz_foreshard_row')
), link AS (
    -- Of the foreign keys to the parent, the one with the fewest columns counts.
    SELECT m.id, m.parent, coalesce(f.links, 0) AS links, f.conkey, f.conpfeqop FROM member m LEFT JOIN LATERAL (
        SELECT conkey, conpfeqop, count(*) OVER (PARTITION BY cardinality(conkey)) AS links FROM reference
        WHERE conrelid = m.id AND confrelid = m.parent ORDER BY cardinality(conkey) LIMIT 1) f ON true
    WHERE m.parent IS NOT NULL
), column_pair AS (
    -- The columns that the foreign keys compare, with their types and the types below their domains.
    SELECT f.child, f.parent, f.conrelid, f.confrelid, f.conkey, k.operator, c.attname, c.attcollation AS own_collation, p.attcollation AS parent_collation,
        format_type(p.atttypid, p.atttypmod) AS parent_declaration, c.atttypid::regtype AS own_type, p.atttypid::regtype AS parent_type
    FROM reference f, unnest(f.conkey, f.confkey, f.conpfeqop) k (number, parent_number, operator), pg_attribute c, pg_attribute p
    WHERE (c.attrelid, c.attnum, p.attrelid, p.attnum) = (f.conrelid, k.number, f.confrelid, k.parent_number)
    UNION ALL
    SELECT child, parent, conrelid, confrelid, conkey, operator, attname, own_collation, parent_collation, parent_declaration,
        coalesce(nullif(c.typbasetype, 0), c.oid)::regtype, coalesce(nullif(p.typbasetype, 0), p.oid)::regtype
    FROM column_pair JOIN pg_type c ON c.oid = own_type JOIN pg_type p ON p.oid = parent_type WHERE 'd' IN (c.typtype, p.typtype)
), comparison AS (
    -- is_plain: the = that finds rows by their parents means the key's own operator, with the same casts.
    SELECT k.*, o.oprname = '=' AS is_equality, (conrelid, confrelid, conkey) IN (SELECT id::oid, parent::oid, conkey FROM link) AS is_link,
        EXISTS (SELECT FROM pg_proc WHERE provolatile <> 'i'
            AND oid IN (o.oprcode::oid, (SELECT castfunc FROM pg_cast WHERE castsource = own_type AND casttarget = o.oprright))) AS needs_setting,
        CASE WHEN own_type = parent_type
            THEN o.oprleft = CASE own_type WHEN 'varchar'::regtype THEN 'text' WHEN 'cidr'::regtype THEN 'inet' ELSE own_type END OR l.typtype = 'p'
            WHEN parent_type = 'varchar'::regtype THEN o.oprleft = 'text'::regtype AND own_type = 'text'::regtype
            ELSE o.oprleft = parent_type AND (o.oprright = own_type OR parent_type IN ('text'::regtype, 'numeric'::regtype)
                OR (own_type, parent_type) = ('varchar'::regtype, 'bpchar'::regtype)) END AS is_plain
    FROM column_pair k JOIN pg_operator o ON o.oid = k.operator JOIN pg_type l ON l.oid = o.oprleft
    WHERE NOT EXISTS (SELECT FROM pg_type WHERE oid IN (own_type::oid, parent_type::oid) AND typtype = 'd')
), deciding AS (
    -- The columns that decide to which customer a row belongs.
    SELECT k.id, a.attnum, a.attname, a.attgenerated FROM (SELECT id, key_number FROM member UNION ALL SELECT id, unnest(conkey) FROM link) k (id, number)
    JOIN pg_attribute a ON a.attrelid = k.id AND a.attnum = k.number
), key_base (id, key, type) AS (
    SELECT id, key, key_type FROM member WHERE key_type IS NOT NULL
    UNION ALL
    SELECT k.id, k.key, t.typbasetype FROM key_base k JOIN pg_type t ON t.oid = k.type AND t.typtype = 'd'
), key_kind AS (
    SELECT k.*, CASE WHEN t.typname IN ('int2', 'int4', 'int8') THEN 'a whole number' WHEN t.typname IN ('text', 'varchar') THEN 'text'
        WHEN t.typname IN ('uuid', 'citext') THEN t.typname::text END AS kind
    FROM key_base k JOIN pg_type t ON t.oid = k.type AND t.typtype <> 'd'
), contained (id, name, type) AS (
    SELECT r.id, a.attname, a.atttypid FROM receiving r JOIN pg_attribute a ON a.attrelid = r.id AND a.attnum > 0 AND NOT a.attisdropped WHERE r.id = r.root
    UNION
    SELECT c.id, c.name, inner_type FROM contained c, LATERAL (
        SELECT unnest(ARRAY[t.typbasetype, t.typelem] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0))
        FROM pg_type t WHERE t.oid = c.type) i (inner_type)
    WHERE inner_type <> 0
), written AS (
    -- A foreign key's action runs a statement on the referencing table, even if that finds no row.
    -- events has the bits of pg_trigger.tgtype: 4 for INSERT, 8 for DELETE and 16 for UPDATE.
    SELECT root, id, true AS has_rows, CASE WHEN is_shared THEN 4 ELSE 28 END AS events FROM receiving
    UNION
    SELECT child, conrelid, false, 28 FROM reference
    WHERE confdeltype NOT IN ('a', 'r') AND conrelid NOT IN (SELECT id FROM part) AND confrelid IN (SELECT id FROM part)
), reaction AS (
    SELECT w.root, format('trigger %I of %s', t.tgname, w.root) AS what, t.tgenabled AS enabled, t.tgtype & 13 = 1 AS only_updates,
        format('ALTER TABLE %s ENABLE TRIGGER %I;', w.root, t.tgname) AS enabling, true AS is_trigger, pg_get_triggerdef(t.oid) || p.prosrc LIKE '%foreshard.moving%' AS has_other_condition
    FROM written w JOIN pg_trigger t ON t.tgrelid = w.id JOIN pg_proc p ON p.oid = t.tgfoid
    WHERE (NOT t.tgisinternal OR t.tgparentid <> 0 AND p.proname !~ '^(RI_FKey_|unique_key_recheck)') -- before version 15, a partition's copy is internal
        AND t.tgenabled <> 'D' AND t.tgtype & w.events <> 0 AND (w.has_rows OR t.tgtype & 1 = 0)
        AND p.pronamespace IS DISTINCT FROM to_regnamespace('foreshard_tables')
        -- A trigger stands aside if the documented condition is its WHEN clause, the first or last term of an AND there, or its function's first statement.
        AND pg_get_triggerdef(t.oid) !~ replace('WHEN \(@\) EXECUTE|WHEN \(\(@ AND | AND @\)\) EXECUTE', '@',
            '\(COALESCE\(current_setting\(''foreshard\.moving''::text, true\), ''''::text\) = ''''::text\)')
        AND regexp_replace(p.prosrc, '\s', '', 'g') !~* ('^BEGINIF(coalesce\()?current_setting\(''foreshard\.moving'',true\)(,''''\))?(<>|!=)''''THEN'
            || 'RETURN(NEW|OLD|NULL|coalesce\(NEW,OLD\));')
    UNION
    SELECT w.root, format('rule %I of %s', r.rulename, w.root), r.ev_enabled, false, format('ALTER TABLE %s ENABLE RULE %I;', w.root, r.rulename), false, false
    FROM written w JOIN pg_rewrite r ON r.ev_class = w.id WHERE r.ev_type <> '1' AND r.ev_enabled <> 'D'
), needed (id, privilege, columns, effect) AS (
    SELECT id, unnest('{SELECT, INSERT, UPDATE, DELETE}'::text[]), NULL::name, 'ALL' FROM member
    UNION
    SELECT id, unnest('{SELECT, INSERT}'::text[]), NULL, 'MOVES' FROM shared_table
    UNION
    SELECT parent, 'SELECT', NULL, 'MOVES' FROM reference WHERE parent NOT IN (SELECT id FROM member)
    UNION
    -- With the triggers, the checks of foreign keys are off. The move then locks the referenced rows itself, which takes this right.
    SELECT f.parent, 'UPDATE', a.attname, 'MOVES'
    FROM parameter, reference f JOIN pg_attribute a ON a.attrelid = f.confrelid AND a.attnum = f.confkey[1]
    WHERE may_silence AND f.parent NOT IN (SELECT id FROM member) AND EXISTS (SELECT FROM reaction WHERE enabled = 'O')
), called (id) AS (
    -- PostgreSQL asks for the right to each function in a check, an index, a generated column or the condition of a trigger, even if it does not run it.
    SELECT DISTINCT d.refobjid FROM (
        SELECT 'pg_constraint'::regclass, o.oid, 0::oid FROM receiving p JOIN pg_constraint o ON o.conrelid = p.id WHERE o.contype = 'c'
        UNION ALL SELECT 'pg_constraint'::regclass, o.oid, 0 FROM contained c JOIN pg_constraint o ON o.contypid = c.type
        UNION ALL SELECT 'pg_class'::regclass, i.indexrelid, 0 FROM receiving p JOIN pg_index i ON i.indrelid = p.id
        UNION ALL SELECT 'pg_class'::regclass, id::oid, 0 FROM receiving -- generated columns before version 15
        UNION ALL SELECT 'pg_attrdef'::regclass, o.oid, 0 FROM receiving m JOIN pg_attrdef o ON o.adrelid = m.id
            JOIN pg_attribute a ON a.attrelid = m.id AND a.attnum = o.adnum WHERE a.attgenerated <> ''
        UNION ALL SELECT 'pg_trigger'::regclass, t.oid, t.tgfoid FROM receiving p JOIN pg_trigger t ON t.tgrelid = p.id WHERE t.tgqual IS NOT NULL AND t.tgenabled <> 'D'
    ) o (class, id, trigger_function), LATERAL (
        SELECT refobjid FROM pg_depend WHERE classid = o.class AND objid = o.id AND refclassid = 'pg_proc'::regclass AND refobjid <> o.trigger_function OFFSET 0) d
), used AS (
    SELECT DISTINCT n.id, n.effect, c.relowner, c.relnamespace, c.relrowsecurity, c.relforcerowsecurity FROM needed n JOIN pg_class c ON c.oid = n.id
), finding (effect, subject, problem, remedy) AS (
    SELECT 'ALL', NULL::regclass, format('role %s does not exist', mover), 'create it, or correct the partition''s user in foreshard.yaml'
    FROM parameter WHERE mover_id IS NULL
UNION ALL
    SELECT 'ALL', id, format('table %s does not exist', written), 'create it, or correct tables: in foreshard.yaml and run foreshard tables install'
    FROM given WHERE id IS NULL
UNION ALL
    SELECT 'ALL', p.id, format('%s is a view or a foreign table, so no fence can guard its rows', p.id), 'list only ordinary and partitioned tables'
    FROM part p JOIN pg_class c ON c.oid = p.id WHERE c.relkind NOT IN ('r', 'p')
UNION ALL
    SELECT 'ALL', id, format('%s is a partition of %s, whose later partitions would be outside the group', id, pg_partition_root(id)),
        format('list %s in place of its partitions', pg_partition_root(id))
    FROM member WHERE relispartition
UNION ALL
    SELECT 'ALL', m.id, format('%s INHERITS from %s: its rows would lose columns or arrive twice', i.inhrelid::regclass, i.inhparent::regclass),
        format('use declarative partitioning, or list both tables after ALTER TABLE %s NO INHERIT %s;', i.inhrelid::regclass, i.inhparent::regclass)
    FROM member m JOIN pg_inherits i ON m.id::oid IN (i.inhrelid, i.inhparent) WHERE m.relkind = 'r' AND NOT m.relispartition
UNION ALL
    SELECT 'ALL', id, format('table %s has no column %s', id, key),
        'name the column that holds the customer in foreshard.yaml, as TABLE(COLUMN) or {table: TABLE, through: PARENT}, and run foreshard tables install'
    FROM member WHERE key IS NOT NULL AND key_number IS NULL
UNION ALL
    SELECT 'ALL', id, format('column %s of %s is of type %s', key, id, format_type(type, NULL)),
        'use a whole number, text, varchar, citext, uuid or a domain over one of them as the key'
    FROM key_kind WHERE kind IS NULL
UNION ALL
    SELECT 'ALL', NULL, format('the key columns spell customers in different ways: %s', string_agg(example, ', ' ORDER BY example)),
        'give the key the same kind of type in all tables'
    FROM (SELECT min(format('%s of %s is %s', key, id, kind)) FROM key_kind WHERE kind IS NOT NULL GROUP BY kind) k (example) HAVING count(*) > 1
UNION ALL
    SELECT 'ALL', m.id, format('column %s of %s has a nondeterministic collation, so a customer has no single spelling', m.key, m.id),
        'use citext or a deterministic collation'
    FROM member m JOIN pg_collation c ON c.oid = m.attcollation WHERE NOT c.collisdeterministic
UNION ALL
    SELECT 'ALL', id, format('column %s of %s is generated, so the fence cannot see the customer of a new row', attname, id),
        format('let the application write it: ALTER TABLE %s ALTER COLUMN %I DROP EXPRESSION;', id, attname)
    FROM deciding WHERE attgenerated <> ''
UNION ALL
    SELECT 'MOVES', id, format('column %s of %s can name a large object, whose content would stay behind', name, id),
        'keep the content in a column of type bytea or text; if the numbers name no large objects, use bigint'
    FROM contained WHERE type = 'oid'::regtype
UNION ALL
    SELECT 'ALL', id, format('%s foreign keys lead from %s to %s; expected one', links, id, parent),
        CASE WHEN links = 0 THEN format('ALTER TABLE %s ADD FOREIGN KEY (…) REFERENCES %s;', id, parent)
            ELSE format('give %s a column that holds the customer, and list it without through:', id) END
    FROM link WHERE links <> 1
UNION ALL
    SELECT 'ALL', id, format('the foreign key from %s to %s has several columns, of which one has the type of an extension', id, parent),
        format('give %s a column that holds the customer, and list it without through:', id)
    FROM link WHERE cardinality(conkey) > 1 AND EXISTS (SELECT FROM pg_operator WHERE oid = ANY (conpfeqop) AND oprnamespace <> 'pg_catalog'::regnamespace)
UNION ALL
    SELECT 'ALL', child, format('the foreign key from %s (%I) to %s %s, so a move would not find the rows that it finds', child, attname, parent, o.problem), o.remedy
    FROM comparison, format('ALTER TABLE %s ALTER COLUMN %I TYPE %s', child, attname, parent_declaration) retyping,
        format('give %s a column that holds the customer, and list it without through:', child) keying, LATERAL (
        SELECT format('compares %s with %s by a setting of the session', own_type, parent_type), retyping || ';' WHERE needs_setting
        UNION ALL
        -- 100 is the default collation, which gives way to any other.
        SELECT 'compares two collations', format('%s COLLATE %s;', retyping, parent_collation::regcollation)
        FROM pg_collation c WHERE c.oid = own_collation AND c.oid NOT IN (100, parent_collation) AND parent_collation <> 0
            AND (parent_collation <> 100 OR NOT c.collisdeterministic)
        UNION ALL
        SELECT format('compares %s with %s otherwise than = does', own_type, parent_type),
            CASE WHEN own_type = parent_type THEN keying ELSE format('%s; or %s', retyping, keying) END
        WHERE is_link AND NOT needs_setting AND NOT (is_equality AND is_plain)) o (problem, remedy)
UNION ALL
    SELECT 'MOVES', l.parent, format('%s has no unique index on (%s), which keeps a row of %s with its customer', l.parent, c.names,
            string_agg(l.id::text, ' or ' ORDER BY l.id::text)),
        format('CREATE UNIQUE INDEX CONCURRENTLY ON %s (%s);', l.parent, c.names)
    FROM link l JOIN reference f ON f.conrelid = l.id AND f.confrelid = l.parent AND f.conkey = l.conkey, LATERAL (
        SELECT string_agg(quote_ident(attname), ', ' ORDER BY array_position(f.confkey, attnum), attnum) AS names FROM pg_attribute
        WHERE attrelid = l.parent AND (attnum = ANY (f.confkey) OR attnum IN (SELECT attnum FROM deciding WHERE id = l.parent))) c
    WHERE EXISTS (SELECT FROM deciding d WHERE d.id = l.parent AND NOT EXISTS (
        SELECT FROM pg_index i WHERE i.indrelid = l.parent AND i.indisunique AND i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL
            AND d.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])))
    GROUP BY l.parent, c.names
UNION ALL
    SELECT 'UNLISTED', f.child, format('%s references %s and is not in the group: its rows would stay behind', f.child, f.parent), format('%s, or to stay: '
        'if its rows are not to move; then run foreshard tables install', CASE
            WHEN EXISTS (SELECT FROM pg_attribute WHERE attrelid = f.child AND attname = p.key AND p.key <> 'id') THEN format('add %s to tables:', f.child)
            ELSE format('add {table: %s, through: %s} to tables:', f.child, f.parent) END)
    FROM parameter p, reference f JOIN member m ON m.id = f.parent
    WHERE f.child NOT IN (SELECT id FROM receiving UNION ALL SELECT id FROM staying)
UNION ALL
    SELECT 'MOVES', s.id, format('the shared table %s %s', coalesce(s.id::text, s.written), o.problem),
        o.remedy || 'take it out of shared: and run foreshard tables install'
    FROM shared_table s LEFT JOIN pg_class c ON c.oid = s.id, LATERAL (
        SELECT 'does not exist', 'create it, or ' WHERE s.id IS NULL
        UNION ALL
        SELECT 'is a partition or takes part in INHERITS', '' WHERE c.relispartition
            OR c.relkind = 'r' AND (c.relhassubclass AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = s.id) OR EXISTS (SELECT FROM pg_inherits WHERE inhrelid = s.id))
        UNION ALL
        SELECT 'has no primary key, so a move cannot tell which rows are missing', 'give it one, or '
        WHERE s.id IS NOT NULL AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = s.id AND indisprimary)
        UNION ALL
        SELECT 'has a generated column in its primary key', 'let the application write that column, or '
        WHERE EXISTS (SELECT FROM pg_index i JOIN pg_attribute a ON a.attrelid = s.id AND a.attnum = ANY (i.indkey) WHERE i.indrelid = s.id AND i.indisprimary AND a.attgenerated <> '')
        UNION ALL
        SELECT 'has a deferrable unique or exclusion constraint', 'make that NOT DEFERRABLE, or '
        WHERE EXISTS (SELECT FROM receiving r JOIN pg_index i ON i.indrelid = r.id WHERE r.root = s.id AND NOT i.indimmediate)
        UNION ALL
        SELECT 'is in a table group, whose fence a copy would pass', ''
        WHERE s.id IN (SELECT id FROM member) OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = s.id AND tgname = 'zz_foreshard_row')
        UNION ALL
        SELECT 'is filled by a subscription, which would stop at a row that a move has copied', ''
        WHERE EXISTS (SELECT FROM receiving r JOIN pg_subscription_rel ON srrelid = r.id WHERE r.root = s.id)) o (problem, remedy)
UNION ALL
    SELECT 'UNLISTED', id, format('table %s has the column %s and is not in the group: its rows would stay behind', id, key),
        format('add %s to tables:, or to stay: if its rows are not to move; then run foreshard tables install', id)
    FROM parameter, unlisted WHERE has_key
    UNION ALL
    SELECT 'UNDECIDED', id, format('table %s is in no list of the group, so it may hold rows of customers that would stay behind', id),
        'add it to tables:, shared: or stay:, and run foreshard tables install'
    FROM parameter, unlisted
    WHERE NOT has_key AND (relname LIKE ANY (patterns) OR nspname || '.' || relname LIKE ANY (patterns)) IS NOT TRUE
        AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = id)
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = id AND deptype = 'e')
    UNION ALL
    SELECT 'MOVES', id, format('column %s of %s holds numbers of transactions, which mean nothing on another server', name, id),
        'list the table under stay:, or order its rows by a sequence'
    FROM contained WHERE type IN ('xid'::regtype, 'xid8'::regtype, 'pg_snapshot'::regtype, 'txid_snapshot'::regtype)
    UNION ALL
    SELECT 'MOVES', p.root, format('table %s is filled by a subscription, whose rows would keep arriving here after a move', p.root),
        'take it out of the subscription, or list it under stay:'
    FROM part p JOIN pg_subscription_rel ON srrelid = p.id
UNION ALL
    SELECT CASE WHEN may_silence THEN 'SILENCE' WHEN only_updates THEN 'UPDATE' ELSE 'ALL' END, root,
        CASE WHEN only_updates THEN format('%s would run for rows that are updated while a large customer is copied, which ends such a move', what)
            ELSE format('%s would run for the rows that a move inserts and deletes', what) END
            || CASE WHEN has_other_condition THEN ', as far as can be shown: its condition on foreshard.moving is not recognized' ELSE '' END,
        concat_ws(' or ', CASE WHEN current_setting('server_version_num')::integer >= 150000
                THEN format('as a superuser: GRANT SET ON PARAMETER session_replication_role TO %I;', mover)
                ELSE format('upgrade to PostgreSQL 15 and GRANT SET ON PARAMETER session_replication_role TO %I;', mover) END,
            CASE WHEN is_trigger THEN 'create the trigger with WHEN (coalesce(current_setting(''foreshard.moving'', true), '''') = '''')'
                ELSE 'replace the rule with a trigger' END)
    FROM parameter, reaction WHERE enabled = 'O'
UNION ALL
    SELECT 'ALL', root, format('%s is enabled for replication, so a move cannot switch it off', what),
        enabling || CASE WHEN is_trigger THEN ' or create it with WHEN (coalesce(current_setting(''foreshard.moving'', true), '''') = '''')' ELSE '' END
    FROM parameter, reaction WHERE enabled = 'A' OR enabled = 'R' AND may_silence AND EXISTS (SELECT FROM reaction WHERE enabled = 'O')
UNION ALL
    -- PostgreSQL checks a deferrable constraint with a trigger. Among the rows of one customer, the source has done that.
    SELECT 'MOVES', m.id, format('the deferrable constraint %I of %s spans customers, and would not be checked while a move switches off triggers', c.conname, m.id),
        'make it NOT DEFERRABLE, add the customer''s column to it, or create all triggers of the group with '
        'WHEN (coalesce(current_setting(''foreshard.moving'', true), '''') = '''')'
    FROM parameter, member m JOIN part p ON p.root = m.id JOIN pg_constraint c ON c.conrelid = p.id
    WHERE may_silence AND EXISTS (SELECT FROM reaction WHERE enabled = 'O') AND c.condeferrable AND c.contype IN ('p', 'u', 'x') AND c.conparentid = 0
        AND EXISTS (SELECT FROM deciding d WHERE d.id = m.id AND NOT EXISTS (
            SELECT FROM unnest(c.conkey, c.conexclop) k (number, operator) JOIN pg_attribute a ON a.attrelid = c.conrelid AND a.attnum = k.number
            WHERE coalesce((SELECT oprname FROM pg_operator WHERE oid = k.operator), '=') = '=' AND a.attname = d.attname))
UNION ALL
    SELECT 'MOVES', p.root, format('trigger %I of %s runs after the fence, and could give a row to a customer who is elsewhere', t.tgname, p.root),
        format('triggers run in the order of their names: ALTER TRIGGER %I ON %s RENAME TO %I;', t.tgname, p.id, 'z_' || t.tgname)
    FROM part p JOIN pg_trigger t ON t.tgrelid = p.id
    WHERE t.tgname > 'zz_foreshard_row' AND t.tgtype & 3 = 3 AND t.tgtype & 20 <> 0 AND t.tgenabled <> 'D' AND t.tgparentid = 0
UNION ALL
    SELECT u.effect, u.id, format('row-level security of %s can hide rows from %s', u.id, mover),
        format('as a superuser: ALTER ROLE %I BYPASSRLS;', mover) || CASE WHEN pg_has_role(mover_id, u.relowner, 'USAGE')
            THEN ' (give the partition a role of its own first, if the application uses this one)'
            ELSE format(' or, if no restrictive policy applies to that role: CREATE POLICY foreshard ON %s TO %I USING (true);', u.id, mover) END
    FROM parameter, used u, LATERAL (
        SELECT bool_or(polpermissive AND polcmd = '*' AND pg_get_expr(polqual, polrelid) = 'true' AND coalesce(pg_get_expr(polwithcheck, polrelid), 'true') = 'true')
            AND bool_and(polpermissive) AS shows_all
        FROM pg_policy WHERE polrelid = u.id AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE WHEN r = 0 THEN true ELSE pg_has_role(mover_id, r, 'USAGE') END)) policies
    WHERE u.relrowsecurity AND NOT (SELECT rolbypassrls OR rolsuper FROM pg_roles WHERE oid = mover_id) AND shows_all IS NOT TRUE
        AND (u.relforcerowsecurity OR NOT pg_has_role(mover_id, u.relowner, 'USAGE'))
UNION ALL
    SELECT u.effect, NULL, format('%s cannot use schema %s', mover, u.relnamespace::regnamespace),
        format('GRANT USAGE ON SCHEMA %s TO %I;', u.relnamespace::regnamespace, mover)
    FROM parameter, used u WHERE NOT has_schema_privilege(mover_id, u.relnamespace, 'USAGE')
UNION ALL
    SELECT 'MOVES', NULL, format('%s cannot use schema %s', mover, t.typnamespace::regnamespace),
        format('GRANT USAGE ON SCHEMA %s TO %I;', t.typnamespace::regnamespace, mover)
    FROM parameter, receiving m JOIN pg_attribute a ON a.attrelid = m.id AND a.attnum > 0 JOIN pg_type t ON t.oid = a.atttypid
    WHERE NOT has_schema_privilege(mover_id, t.typnamespace, 'USAGE')
UNION ALL
    SELECT CASE WHEN pg_has_role(p.proowner, 'USAGE') THEN 'GRANT' ELSE 'MOVES' END, NULL,
        format('%s may not execute function %s, which a check, an index, a generated column or the condition of a trigger calls', mover, p.oid::regprocedure),
        format('GRANT EXECUTE ON FUNCTION %s TO %I;', p.oid::regprocedure, mover)
    FROM parameter, called c JOIN pg_proc p ON p.oid = c.id WHERE NOT has_function_privilege(mover_id, p.oid, 'EXECUTE')
UNION ALL
    SELECT 'MOVES', NULL, format('function %s may rely on the search path, from which a move leaves out the schema of the %s, since that overloads a built-in one',
            p.oid::regprocedure, overload),
        format('ALTER FUNCTION %s SET search_path = %s;', p.oid::regprocedure,
            (SELECT string_agg(quote_ident(home), ', ') FROM unnest(nullif(current_setting('foreshard.full_path', true), '')::text[]) home))
    FROM current_setting('foreshard.overload', true) overload, called c JOIN pg_proc p ON p.oid = c.id JOIN pg_language l ON l.oid = p.prolang
    WHERE overload <> '' AND l.lanname NOT IN ('c', 'internal') AND p.prosrc <> '' AND coalesce(p.proconfig::text, '') NOT LIKE '%search\_path=%'
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = p.tableoid AND objid = p.oid AND deptype = 'e')
UNION ALL
    SELECT CASE WHEN pg_has_role(c.relowner, 'USAGE') THEN 'GRANT' ELSE n.effect END, n.id, format('%s lacks rights on table %s', mover, n.id),
        format('GRANT %s ON %s TO %I;', string_agg(n.privilege || coalesce(' (' || quote_ident(n.columns) || ')', ''), ', ' ORDER BY n.privilege), n.id, mover)
    FROM parameter, needed n JOIN pg_class c ON c.oid = n.id
    WHERE NOT CASE WHEN n.columns IS NULL THEN has_table_privilege(mover_id, n.id, n.privilege) ELSE has_any_column_privilege(mover_id, n.id, n.privilege) END
    GROUP BY n.id, n.effect, c.relowner, mover
UNION ALL
    SELECT 'ALL', p.id, format('table %s is published without a replica identity, so PostgreSQL would refuse to delete an old copy', p.id),
        format('ALTER TABLE %s REPLICA IDENTITY FULL;', p.id)
    FROM part p JOIN pg_class c ON c.oid = p.id
    WHERE c.relkind = 'r' AND c.relreplident <> 'f' AND pg_get_replica_identity_index(p.id) IS NULL AND EXISTS (
        SELECT FROM pg_publication b, pg_get_publication_tables(b.pubname::text) t WHERE b.pubdelete AND t.relid IN (p.id, p.root))
UNION ALL
    SELECT 'MOVES', NULL, format('the publication %I passes a move on as insertions and deletions%s', b.pubname,
            CASE WHEN t.has_aside THEN ', and exports the rows that are set aside with all their columns' END),
        format('let its consumers skip the transactions of moves and the schema foreshard_tables, unless they are to mirror this database; then, as its owner: '
            'COMMENT ON PUBLICATION %I IS ''prepared for moves'';', b.pubname)
    FROM pg_publication b, LATERAL (
        SELECT bool_or(relid IN (SELECT id FROM part)), b.puballtables OR bool_or(c.relnamespace = to_regnamespace('foreshard_tables'))
        FROM pg_get_publication_tables(b.pubname::text) JOIN pg_class c ON c.oid = relid) t (has_members, has_aside)
    WHERE coalesce(obj_description(b.oid, 'pg_publication'), '') !~* 'prepared for moves' AND (t.has_members OR t.has_aside)
)
SELECT DISTINCT effect, subject::oid AS subject, problem COLLATE "default", remedy COLLATE "default" FROM finding ORDER BY 3, 4
