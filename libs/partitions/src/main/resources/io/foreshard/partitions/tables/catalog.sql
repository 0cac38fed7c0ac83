-- What the catalog says about the tables of a group at this moment, mostly as pieces of SQL. Names come out with their schemas, so that they mean the
-- same in every session and in every partition.

CREATE OR REPLACE FUNCTION foreshard_tables.base_type(p_table regclass, p_column text) RETURNS regtype LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_type oid := (SELECT atttypid FROM pg_attribute WHERE attrelid = p_table AND attname = p_column AND NOT attisdropped);
    v_base oid;
BEGIN
    LOOP
        SELECT typbasetype INTO v_base FROM pg_type WHERE oid = v_type AND typtype = 'd';
        EXIT WHEN NOT FOUND;
        v_type := v_base;
    END LOOP;
    RETURN v_type;
END
$$;

-- How a key column spells its customers: bigint, uuid, citext or text.
CREATE OR REPLACE FUNCTION foreshard_tables.key_type(p_table regclass, p_column text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT CASE WHEN typname IN ('int2', 'int4', 'int8') THEN 'bigint' WHEN typname = 'varchar' THEN 'text' ELSE typname::text END
        FROM pg_type WHERE oid = foreshard_tables.base_type(p_table, p_column));
END
$$;

-- The equality operator of a column. A plain = would compare citext as text where the extension's schema is not on the search path.
CREATE OR REPLACE FUNCTION foreshard_tables.equals(p_table regclass, p_column text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_type oid := foreshard_tables.base_type(p_table, p_column);
BEGIN
    RETURN format('OPERATOR(%s.=)', coalesce((
        SELECT o.oprnamespace::regnamespace::text FROM pg_operator o JOIN pg_type t ON t.oid = v_type AND t.typnamespace = o.oprnamespace
        WHERE o.oprname = '=' AND o.oprleft = v_type AND o.oprright = v_type), 'pg_catalog'));
END
$$;

-- The columns of the primary key. The result is null without one, or if it has a generated column, which is not computed yet when the triggers run.
CREATE OR REPLACE FUNCTION foreshard_tables.primary_key(p_table regclass) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT array_agg(a.attname::text ORDER BY k.place)
        FROM pg_index i, unnest(i.indkey) WITH ORDINALITY k (number, place), pg_attribute a
        WHERE i.indrelid = p_table AND i.indisprimary AND a.attrelid = i.indrelid AND a.attnum = k.number AND k.place <= i.indnkeyatts
        HAVING bool_and(a.attgenerated = ''));
END
$$;

-- The columns of a table. place: where a row that travels has the value; it is null for a generated column.
CREATE OR REPLACE FUNCTION foreshard_tables.table_columns(p_table text)
RETURNS TABLE (name text, type text, place bigint, is_identity boolean, is_time boolean)
LANGUAGE plpgsql STABLE ROWS 10 SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT attname::text COLLATE "default", format_type(atttypid, atttypmod),
        CASE WHEN attgenerated = '' THEN count(*) FILTER (WHERE attgenerated = '') OVER (ORDER BY attname) END,
        attidentity = 'a', atttypid IN ('timestamp'::regtype, 'timestamptz'::regtype)
    FROM pg_attribute WHERE attrelid = to_regclass(p_table) AND attnum > 0 AND NOT attisdropped ORDER BY attname;
END
$$;

-- names: the columns that can be written; texts: their values in the row t, as the array in which a row travels; casts: the values of such an array
-- f.foreshard_row; types: the type of each column, generated ones included.
CREATE OR REPLACE FUNCTION foreshard_tables.row_format(p_table text, OUT names text, OUT texts text, OUT casts text, OUT types jsonb)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT string_agg(format('%I', name), ', ' ORDER BY place) FILTER (WHERE place > 0),
        'ARRAY[' || string_agg(format('t.%I::text COLLATE "C"', name), ', ' ORDER BY place) FILTER (WHERE place > 0) || ']',
        string_agg(format('f.foreshard_row[%s]::%s', place, type), ', ' ORDER BY place) FILTER (WHERE place > 0), jsonb_object_agg(name, type)
    INTO names, texts, casts, types FROM foreshard_tables.table_columns(p_table);
END
$$;

-- An expression for the value of a key column in the one spelling of its customer.
CREATE OR REPLACE FUNCTION foreshard_tables.key_text(p_row text, p_table regclass, p_key text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN format(CASE foreshard_tables.key_type(p_table, p_key) WHEN 'citext' THEN 'lower(%s.%I::text COLLATE "default")' ELSE '%s.%I::text' END,
        p_row, p_key);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.column_names(p_table oid, p_numbers smallint[]) RETURNS text[] LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN ARRAY(SELECT (SELECT attname::text FROM pg_attribute WHERE attrelid = p_table AND attnum = number) FROM unnest(p_numbers) number);
END
$$;

-- The columns of a row, separated by commas. Without a row they are not qualified.
CREATE OR REPLACE FUNCTION foreshard_tables.column_list(p_row text, p_columns text[]) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (SELECT string_agg(concat_ws('.', p_row, quote_ident(name)), ', ' ORDER BY place) FROM unnest(p_columns) WITH ORDINALITY c (name, place));
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.parent_of(m foreshard_tables.member) RETURNS foreshard_tables.member LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT p FROM foreshard_tables.member p WHERE p.table_group = m.table_group AND p.name = m.parent);
END
$$;

-- A table, its parent and so on, up to the table that holds the customer.
CREATE OR REPLACE FUNCTION foreshard_tables.lineage(m foreshard_tables.member) RETURNS SETOF foreshard_tables.member LANGUAGE plpgsql STABLE ROWS 3 AS $$
BEGIN
    WHILE m.name IS NOT NULL LOOP
        RETURN NEXT m;
        m := foreshard_tables.parent_of(m);
    END LOOP;
END
$$;

-- A condition that holds if p_parent is the parent row of p_row.
CREATE OR REPLACE FUNCTION foreshard_tables.link_condition(m foreshard_tables.member, p_row text, p_parent text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT string_agg(format('%s.%I %s %s.%I', p_parent, above, foreshard_tables.equals(m.parent::regclass, above), p_row, own), ' AND ')
        FROM unnest(m.link_columns, m.parent_columns) c (own, above));
END
$$;

-- An expression for the customer of a row; it gives null for a table outside the group. No index serves it, so a plan cannot begin with it.
CREATE OR REPLACE FUNCTION foreshard_tables.customer_of(p_group text, p_table text, p_row text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    m foreshard_tables.member;
BEGIN
    SELECT * INTO m FROM foreshard_tables.member WHERE table_group = p_group AND name = p_table;
    IF NOT FOUND THEN
        RETURN 'NULL::text';
    ELSIF m.parent IS NULL THEN
        RETURN format('(%s || '''')', foreshard_tables.key_text(p_row, m.name::regclass, m.key));
    END IF;
    RETURN format('(SELECT %s FROM %s above%s WHERE %s)', foreshard_tables.customer_of(p_group, m.parent, 'above' || m.position::text), m.parent, m.position,
        foreshard_tables.link_condition(m, p_row, 'above' || m.position::text));
END
$$;

-- A condition for the rows of a table that descend from those rows t of the table p_top that meet p_condition. It leaves the planner no join to choose: after
-- a vacuum during a copy, statistics say that the tables are empty, and it would compare each row with each parent. Rows are looked up by their parents, or
-- without an index for that, parents in a hash. A key of several columns takes both: the index for its first column, and the hash for all of them.
-- Its users turn sequential scans off, which would compare each row with the whole array.
CREATE OR REPLACE FUNCTION foreshard_tables.descendants(m foreshard_tables.member, p_top text, p_condition text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_parents text;
    v_indexed integer;
    v_equals text;
BEGIN
    IF m.name = p_top THEN
        RETURN p_condition;
    END IF;
    v_parents := format('FROM %s t WHERE %s', m.parent, foreshard_tables.descendants(foreshard_tables.parent_of(m), p_top, p_condition));
    SELECT min(array_position(m.link_columns, a.attname::text COLLATE "default")) INTO v_indexed
    FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[0]
    WHERE i.indrelid = m.name::regclass AND i.indisvalid AND i.indpred IS NULL;
    v_equals := foreshard_tables.equals(m.parent::regclass, m.parent_columns[1]); -- obstacles.sql requires the same for all columns
    RETURN concat_ws(' AND ',
        CASE WHEN v_indexed IS NOT NULL
            THEN format('%I %s ANY (ARRAY(SELECT %I %s))', m.link_columns[v_indexed], v_equals, m.parent_columns[v_indexed], v_parents) END,
        CASE WHEN v_indexed IS NULL OR cardinality(m.link_columns) > 1
            THEN format('((%s) %s ANY (SELECT %s %s)) IS TRUE', foreshard_tables.column_list(NULL, m.link_columns), v_equals,
                foreshard_tables.column_list(NULL, m.parent_columns), v_parents) END);
END
$$;

-- A condition for all rows of a customer in one table.
CREATE OR REPLACE FUNCTION foreshard_tables.rows_condition(m foreshard_tables.member, p_customer text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF m.parent IS NULL THEN
        RETURN format(m.condition, p_customer);
    END IF;
    RETURN (SELECT foreshard_tables.descendants(m, top.name, format(top.condition, p_customer)) FROM foreshard_tables.lineage(m) top WHERE top.parent IS NULL);
END
$$;

-- A selection is a JSON object that gives tables a condition on their rows t. This one has all rows of a customer.
CREATE OR REPLACE FUNCTION foreshard_tables.all_rows(p_group text, p_customer text) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT jsonb_object_agg(m.name, foreshard_tables.rows_condition(m, p_customer)) FROM foreshard_tables.member m WHERE m.table_group = p_group);
END
$$;

-- The tables outside the group whose missing rows a move copies along.
CREATE OR REPLACE FUNCTION foreshard_tables.shared_tables(p_group text) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((SELECT shared FROM foreshard_tables.table_group WHERE name = p_group), '{}');
END
$$;

-- A query for a condition on the rows t that another query finds as (tableoid, ctid). It names them by their addresses, and holds until they are written.
CREATE OR REPLACE FUNCTION foreshard_tables.address_query(p_found text) RETURNS text LANGUAGE sql IMMUTABLE AS $$
    SELECT $q$SELECT format('t.ctid = ANY (%1$L::tid[]) AND ((t.tableoid, t.ctid) IN (SELECT * FROM unnest(%2$L::oid[], %1$L::tid[]))) IS TRUE',
        coalesce(array_agg(address), '{}'), coalesce(array_agg(part), '{}')) FROM ($q$ || p_found || ') found (part, address)'
$$;

-- The cast with which a foreign key hands a column to its operator. Without it, text and char(8) would be compared as text. A polymorphic operator takes none.
CREATE OR REPLACE FUNCTION foreshard_tables.cast_to(p_operand oid) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT '::' || format_type(oid, -1) FROM pg_type WHERE oid = p_operand AND typtype <> 'p');
END
$$;

-- The foreign keys from, to and between the tables of a group, and from its shared tables. A key on a partition counts as one of the whole table.
-- matches: a condition on the rows c and p; crosses: whether the two rows can have different owners; has_action: whether p cannot be deleted and
-- inserted again in one statement; is_indexed: whether an index finds c; is_readable: whether the current user sees all rows of the child.
CREATE OR REPLACE FUNCTION foreshard_tables.foreign_keys(p_group text)
RETURNS TABLE (name text, child text, parent text, child_columns text, matches text, from_member boolean, to_member boolean,
    crosses boolean, has_action boolean, is_deferrable boolean, is_indexed boolean, is_readable boolean)
LANGUAGE plpgsql STABLE ROWS 10 SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET enable_hashjoin = off SET enable_mergejoin = off AS $$
DECLARE
    v_shared regclass[] := ARRAY(SELECT to_regclass(s) FROM unnest(foreshard_tables.shared_tables(p_group)) s);
BEGIN
    RETURN QUERY WITH members AS MATERIALIZED (
        SELECT to_regclass(m.name) AS relation, m.* FROM foreshard_tables.member m WHERE m.table_group = p_group
    ), keys AS MATERIALIZED (
        SELECT f.*, coalesce(pg_partition_root(f.conrelid), f.conrelid::regclass) AS child_root,
            coalesce(pg_partition_root(f.confrelid), f.confrelid::regclass) AS parent_root
        FROM pg_constraint f WHERE f.contype = 'f' AND f.conparentid = 0
    )
    SELECT min(f.conname::text) COLLATE "default", f.child_root::text, f.parent_root::text, pairs.columns COLLATE "default", pairs.matching COLLATE "default",
        c.name IS NOT NULL, p.name IS NOT NULL, pairs.same_owner IS NOT TRUE, bool_or(f.confdeltype <> 'a'), bool_and(f.condeferrable),
        bool_and(EXISTS (SELECT FROM pg_index i WHERE i.indrelid = f.child_root AND i.indrelid = f.conrelid AND i.indisvalid AND i.indpred IS NULL
            AND i.indkey[0] = ANY (f.conkey))),
        has_schema_privilege((SELECT relnamespace FROM pg_class WHERE oid = f.child_root), 'USAGE') AND has_table_privilege(f.child_root, 'SELECT')
            AND NOT row_security_active(f.child_root)
    FROM keys f LEFT JOIN members c ON c.relation = f.child_root LEFT JOIN members p ON p.relation = f.parent_root
    CROSS JOIN LATERAL (
        SELECT string_agg(format('%I', ca.attname), ', ' ORDER BY ca.attname) AS columns,
            string_agg(format('p.%I%s OPERATOR(%s.%s) c.%I%s', pa.attname, CASE WHEN pa.atttypid <> o.oprleft THEN foreshard_tables.cast_to(o.oprleft) END,
                o.oprnamespace::regnamespace, o.oprname, ca.attname, CASE WHEN ca.atttypid <> o.oprright THEN foreshard_tables.cast_to(o.oprright) END),
                ' AND ' ORDER BY ca.attname) AS matching,
            bool_or(ca.attname = c.key AND pa.attname = p.key) OR c.parent = p.name AND cardinality(c.link_columns)
                = count(*) FILTER (WHERE pa.attname = c.parent_columns[array_position(c.link_columns, ca.attname::text COLLATE "default")]) AS same_owner
        FROM unnest(f.conkey, f.confkey, f.conpfeqop) k (child_number, parent_number, operator)
        JOIN pg_attribute ca ON ca.attrelid = f.conrelid AND ca.attnum = k.child_number
        JOIN pg_attribute pa ON pa.attrelid = f.confrelid AND pa.attnum = k.parent_number
        JOIN pg_operator o ON o.oid = k.operator) pairs
    WHERE c.name IS NOT NULL OR p.name IS NOT NULL OR f.child_root = ANY (v_shared)
    GROUP BY f.child_root, f.parent_root, pairs.columns, pairs.matching, pairs.same_owner, c.name, p.name;
END
$$;

-- The tables into which a move inserts.
CREATE OR REPLACE FUNCTION foreshard_tables.written_tables(p_group text) RETURNS regclass[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(SELECT to_regclass(name) FROM foreshard_tables.member WHERE table_group = p_group
        UNION SELECT to_regclass(unnest(foreshard_tables.shared_tables(p_group))));
END
$$;

-- What has to be the same in two partitions. Each fact has the three parts that rule_facts() describes, of which the last two may be null.
CREATE OR REPLACE FUNCTION foreshard_tables.definition(p_group text) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_shared text[] := foreshard_tables.shared_tables(p_group);
    v_tables regclass[] := foreshard_tables.written_tables(p_group);
BEGIN
    RETURN (SELECT jsonb_agg(jsonb_build_array(fact, name, part)) FROM (SELECT fact, NULL, NULL FROM (
        SELECT unnest(foreshard_tables.history(p_group))
        UNION ALL
        SELECT foreshard_tables.type_facts(v_tables)
        UNION ALL
        SELECT format('table %s is in the group by %s', m.name, coalesce('its column ' || m.key,
            'its reference ' || array_to_string(m.link_columns, ', ') || ' to ' || m.parent))
        FROM foreshard_tables.member m WHERE m.table_group = p_group
    UNION ALL
        SELECT format('table %s is shared', name) FROM unnest(v_shared) name
    UNION ALL
        SELECT format('table %s has the %scolumn %s %s', m.name, CASE WHEN c.place IS NULL THEN 'generated ' END, c.name, c.type)
        FROM (SELECT name FROM foreshard_tables.member WHERE table_group = p_group UNION ALL SELECT unnest(v_shared)) m, foreshard_tables.table_columns(m.name) c
    UNION ALL
        SELECT format('table %s %s', m.name, property) FROM foreshard_tables.member m, LATERAL (
            SELECT 'is unlogged' FROM pg_class WHERE oid = to_regclass(m.name) AND relpersistence = 'u'
            UNION
            -- A move that switches off triggers relies on the source for these.
            SELECT format('has a deferrable constraint on %s',
                ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey) ORDER BY attname))
            FROM pg_constraint WHERE conrelid = to_regclass(m.name) AND condeferrable AND contype IN ('p', 'u', 'x')) p (property)
        WHERE m.table_group = p_group
    UNION ALL
        SELECT format('table %s has a foreign key (%s) to %s', child, child_columns, parent)
        FROM foreshard_tables.foreign_keys(p_group) WHERE from_member OR child = ANY (v_shared)
    ) required (fact)
    UNION ALL SELECT * FROM foreshard_tables.rule_facts(v_tables)
    UNION ALL SELECT *, NULL FROM foreshard_tables.locale_facts(v_tables)) facts (fact, name, part));
END
$$;

-- A number that changes with the columns of a table and with the user's types in them, which can change the text of a row although nobody writes it.
CREATE OR REPLACE FUNCTION foreshard_tables.shape(p_table oid) RETURNS numeric LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
BEGIN
    RETURN (WITH RECURSIVE contained (type) AS (
        SELECT reltype FROM pg_class WHERE oid = p_table
        UNION
        SELECT inner_type FROM contained c, LATERAL (
            SELECT unnest(ARRAY[t.typbasetype, t.typelem] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0))
            FROM pg_type t WHERE t.oid = c.type) i (inner_type)
        WHERE inner_type >= 16384 -- the first number that PostgreSQL does not keep for itself
    ) SELECT sum(coalesce((SELECT sum(e.xmin::text::bigint) FROM pg_enum e WHERE e.enumtypid = c.type), 0) + coalesce((
            SELECT sum(a.xmin::text::bigint) FROM pg_attribute a WHERE a.attrelid = (SELECT typrelid FROM pg_type WHERE oid = c.type) AND a.attnum > 0), 0))
        FROM contained c);
END
$$;

-- Gives a table and each of its partitions the transaction that last changed its fence, be it only by disabling and enabling it.
CREATE OR REPLACE FUNCTION foreshard_tables.fence_marks(p_table oid) RETURNS jsonb LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
BEGIN
    RETURN (WITH RECURSIVE tree (id) AS (
        SELECT p_table UNION ALL SELECT i.id FROM tree t, LATERAL (SELECT inhrelid FROM pg_inherits WHERE inhparent = t.id OFFSET 0) i (id)
    ) SELECT jsonb_object_agg(id, (SELECT t.xmin::text FROM pg_trigger t WHERE t.tgrelid = id AND t.tgname = 'zz_foreshard_row')) FROM tree);
END
$$;

-- A number that changes with every schema migration and every change of the tables, also if it was undone: a fence that was off for a moment has missed writes.
CREATE OR REPLACE FUNCTION foreshard_tables.stamp(p_group text) RETURNS numeric LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN foreshard_tables.checksum(foreshard_tables.history(p_group)::text) + (
        SELECT sum(foreshard_tables.checksum(concat_ws(' ', c.oid, c.relname, c.relfilenode, c.relrowsecurity, c.relforcerowsecurity,
            CASE WHEN NOT c.relispartition THEN foreshard_tables.shape(c.oid) END,
            (SELECT sum(a.xmin::text::bigint) FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0),
            (SELECT sum(t.xmin::text::bigint) FROM pg_trigger t WHERE t.tgrelid = c.oid),
            (SELECT sum(p.xmin::text::bigint) FROM pg_policy p WHERE p.polrelid = c.oid),
            (SELECT sum(i.xmin::text::bigint) FROM pg_inherits i WHERE i.inhrelid = c.oid))))
        FROM pg_class c WHERE c.oid = ANY (ARRAY(SELECT relation FROM foreshard_tables.relations(p_group)
            UNION ALL SELECT to_regclass(name) FROM unnest(foreshard_tables.shared_tables(p_group)) name)));
END
$$;

-- The tables of a group with their partitions. pg_partition_tree() would lock those before their table, and could deadlock with a schema change.
CREATE OR REPLACE FUNCTION foreshard_tables.relations(p_group text) RETURNS TABLE (relation regclass, member foreshard_tables.member)
LANGUAGE plpgsql STABLE ROWS 10 AS $$
BEGIN
    RETURN QUERY WITH RECURSIVE tree (id, root) AS (
        SELECT to_regclass(m.name), m FROM foreshard_tables.member m WHERE m.table_group = p_group
        UNION ALL
        SELECT i.id, t.root FROM tree t, LATERAL (SELECT inhrelid::regclass FROM pg_inherits WHERE inhparent = t.id OFFSET 0) i (id)
        WHERE pg_partition_root(t.id) IS NOT NULL
    ) SELECT id, root FROM tree;
END
$$;

-- An installed group, as the parameter of obstacles() without the fields about the current user.
CREATE OR REPLACE FUNCTION foreshard_tables.settings(p_group text) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT coalesce(o.options, '{}') || jsonb_build_object(
            'key', g.key, 'stay', coalesce(g.stay, '{}'), 'shared', coalesce(g.shared, '{}'), 'tables', (
            SELECT coalesce(jsonb_agg(jsonb_build_object('name', m.name, 'key', m.key, 'through', m.parent)), '[]')
            FROM foreshard_tables.member m WHERE m.table_group = g.name))
        FROM foreshard_tables.table_group g LEFT JOIN foreshard_tables.group_options o ON o.table_group = g.name WHERE g.name = p_group);
END
$$;
