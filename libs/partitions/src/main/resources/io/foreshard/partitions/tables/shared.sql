-- The rows that a customer's rows reference and that are not the customer's. Every move compares them. Those of the tables under shared: are first copied
-- to a target that lacks them; a move never changes or deletes one. copies.sql keeps them equal.

-- The ways from rows of one table (origin) to the rows of a shared table that they need (goal), each with a query that takes the condition on the former
-- between head and tail. Most follow a foreign key upwards. A shared table to which none of those leads was listed as a part of the rows that it references,
-- as the rights of a role are, so the way to it leads downwards.
CREATE OR REPLACE FUNCTION foreshard_tables.shared_ways(p_group text) RETURNS TABLE (origin text, goal text, is_part boolean, head text, tail text)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_shared text[] := foreshard_tables.shared_tables(p_group);
BEGIN
    IF v_shared = '{}' THEN
        RETURN;
    END IF;
    RETURN QUERY WITH RECURSIVE keys AS MATERIALIZED (
        SELECT * FROM foreshard_tables.foreign_keys(p_group) WHERE parent = ANY (v_shared)
    ), above (name) AS (
        SELECT parent FROM keys WHERE from_member UNION SELECT k.parent FROM above a JOIN keys k ON k.child = a.name
    ), wholes (name) AS (
        TABLE above UNION SELECT k.child FROM wholes w JOIN keys k ON k.parent = w.name WHERE NOT k.from_member
    )
    SELECT child, parent, false, format('SELECT p.* FROM (SELECT DISTINCT %s FROM %s t WHERE ', child_columns, child),
        format(') c, LATERAL (SELECT p.tableoid, p.ctid FROM %s p WHERE %s OFFSET 0) p', parent, matches) FROM keys
    UNION ALL
    SELECT parent, child, true, format('SELECT c.tableoid, c.ctid FROM (SELECT * FROM %s t WHERE ', parent), format(') p JOIN %s c ON %s', child, matches)
    FROM keys WHERE NOT from_member AND parent IN (TABLE wholes) AND child NOT IN (TABLE above);
END
$$;

-- Adds to a selection the rows of shared tables that it needs, directly or through each other. Tables may reference each other in a circle, so this
-- continues until no table gains a row. STABLE: the addresses are those of the caller's snapshot.
CREATE OR REPLACE FUNCTION foreshard_tables.with_shared(p_group text, p_selection jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_shared text[] := foreshard_tables.shared_tables(p_group);
    v_keys jsonb;
    v_grown text[];
    v_growing text[];
    v_table text;
    v_condition text;
BEGIN
    IF v_shared = '{}' THEN
        RETURN p_selection;
    END IF;
    v_keys := (SELECT jsonb_agg(f) FROM foreshard_tables.shared_ways(p_group) f);
    v_grown := ARRAY(SELECT jsonb_object_keys(p_selection));
    WHILE v_grown <> '{}' LOOP
        v_growing := '{}';
        FOR v_table IN SELECT DISTINCT goal FROM jsonb_to_recordset(v_keys) f (origin text, goal text) WHERE origin = ANY (v_grown) LOOP
            EXECUTE foreshard_tables.address_query((
                SELECT 'SELECT DISTINCT * FROM (' || string_agg(head || (p_selection ->> origin) || tail, ' UNION ALL ') || ') referenced ORDER BY 1, 2'
                FROM jsonb_to_recordset(v_keys) f (origin text, goal text, head text, tail text) WHERE goal = v_table AND p_selection ? origin))
            INTO v_condition;
            IF v_condition IS DISTINCT FROM p_selection ->> v_table THEN
                p_selection := p_selection || jsonb_build_object(v_table, v_condition);
                v_growing := v_growing || v_table;
            END IF;
        END LOOP;
        v_grown := v_growing;
    END LOOP;
    RETURN p_selection;
END
$$;

-- The statements that insert the rows of a query into a table. A shared table keeps the rows that it has, and all are marked as copies.
CREATE OR REPLACE FUNCTION foreshard_tables.arrival(p_group text, p_table text, p_rows_query text) RETURNS SETOF text LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_table <> ALL (foreshard_tables.shared_tables(p_group)) THEN
        RETURN NEXT foreshard_tables.insertion(p_table, p_rows_query);
        RETURN;
    END IF;
    RETURN NEXT (SELECT format('%s ON CONFLICT ON CONSTRAINT %I DO NOTHING %s', foreshard_tables.insertion(p_table, p_rows_query), conname,
            CASE WHEN foreshard_tables.is_personal(conrelid::regclass) THEN format('RETURNING set_config(''foreshard.personal_rows'', %L, true)', p_table) END)
        FROM pg_constraint WHERE conrelid = p_table::regclass AND contype = 'p');
    RETURN NEXT (SELECT format('INSERT INTO foreshard_tables.copied_row SELECT %L, ARRAY[%s] FROM (%s) f ON CONFLICT DO NOTHING',
            p_table, string_agg(format('f.foreshard_row[%s]', c.place), ', ' ORDER BY k.place), p_rows_query)
        FROM unnest(foreshard_tables.primary_key(p_table::regclass)) WITH ORDINALITY k (name, place) JOIN foreshard_tables.table_columns(p_table) c USING (name));
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.names_write_time(p_column text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT p_column ~* '^(date|last)?_?(created|inserted|updated|modified)_?(at|on|date|time)?$'
$$;

-- An expression for the checksum of a referenced row t. Each region fills its tables at another moment, so of a time stamp that only records when the row was
-- written, just its presence counts. Its name shows that. The time of the last login, and the columns under ignore:, do not count at all.
CREATE OR REPLACE FUNCTION foreshard_tables.reference_checksum(p_table text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT format('foreshard_tables.checksum(ROW(%s)::text)', string_agg(format(
            CASE WHEN c.is_time AND foreshard_tables.names_write_time(c.name) THEN 't.%I IS NULL' ELSE 't.%I' END,
            c.name), ', ' ORDER BY c.name COLLATE "C"))
        FROM foreshard_tables.table_columns(p_table) c
        WHERE NOT (c.is_time AND c.name ~* '^(last|current)_?(login|sign_?in|seen)_?(at|on)?$') AND NOT foreshard_tables.is_ignored(to_regclass(p_table), c.name));
END
$$;

-- A query for the count and the checksum of the rows that selected rows reference and that do not move with them, by foreign key. So that a refusal can name
-- a row, rows has the checksum of each by the referencing value, unless there are more than 2,000.
-- At the target, the old copy of another customer does not count, and the rows are locked if no foreign key does that.
CREATE OR REPLACE FUNCTION foreshard_tables.shared_query(p_group text, p_customer text, p_selection jsonb, p_at_target boolean) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT coalesce('SELECT jsonb_object_agg(name, to_jsonb(s) - ''name'') FILTER (WHERE count > 0) FROM ('
        || string_agg(format($q$
            SELECT %1$L AS name, count(*), sum(checksum),
                CASE WHEN count(*) <= 2000 THEN jsonb_object_agg(value, checksum) FILTER (WHERE place <= 2000) END AS rows
            FROM (SELECT ROW(c.*)::text, %2$s, row_number() OVER () FROM (SELECT DISTINCT %3$s FROM %4$s t WHERE %5$s) c,
                LATERAL (SELECT * FROM %6$s p WHERE %7$s AND %8$s IS DISTINCT FROM %9$L %10$s OFFSET 0 %11$s) t) r (value, checksum, place)$q$,
            format('%s that %s (%s) references', f.parent, f.child, f.child_columns),
            foreshard_tables.reference_checksum(f.parent),
            f.child_columns, f.child, p_selection ->> f.child, f.parent, f.matches, owner, p_customer,
            CASE WHEN p_at_target AND f.to_member THEN format('AND NOT EXISTS (SELECT FROM foreshard_tables.owner o WHERE o.table_group = %L '
                'AND o.customer = %s COLLATE "default" AND o.role NOT IN (''OWNER'', ''INHERIT''))', p_group, owner) END,
            CASE WHEN p_at_target AND current_setting('session_replication_role') = 'replica' THEN 'FOR KEY SHARE' END), ' UNION ALL ' ORDER BY f.matches) || ') s',
            'SELECT NULL::jsonb')
        FROM foreshard_tables.foreign_keys(p_group) f, foreshard_tables.customer_of(p_group, f.parent, 'p') owner WHERE f.crosses AND p_selection ? f.child);
END
$$;

-- The result of that query for all that the selected rows need, with the same figures for the parts of shared rows.
CREATE OR REPLACE FUNCTION foreshard_tables.referenced_here(p_group text, p_customer text, p_selection jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_needed jsonb := foreshard_tables.with_shared(p_group, p_selection);
    v_found jsonb;
BEGIN
    EXECUTE foreshard_tables.shared_query(p_group, p_customer, v_needed, false) INTO v_found;
    RETURN coalesce(v_found, '{}') || foreshard_tables.shared_parts(p_group, v_needed);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.shared_parts(p_group text, p_needed jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_table text;
    v_found record;
    v_all jsonb := '{}';
BEGIN
    FOR v_table IN SELECT DISTINCT goal FROM foreshard_tables.shared_ways(p_group) WHERE is_part AND p_needed ? goal LOOP
        EXECUTE format('SELECT count(*), sum(%s) FROM %s t WHERE %s', foreshard_tables.reference_checksum(v_table), v_table, p_needed ->> v_table) INTO v_found;
        IF v_found.count > 0 THEN
            v_all := v_all || jsonb_build_object(v_table || ' that belong to referenced rows', to_jsonb(v_found));
        END IF;
    END LOOP;
    RETURN v_all;
END
$$;

-- Refuses unless the rows that the selected ones reference here are those that referenced_here() has found at the source.
CREATE OR REPLACE FUNCTION foreshard_tables.require_same_references(p_group text, p_customer text, p_selection jsonb, p_source jsonb) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    v_needed jsonb := foreshard_tables.with_shared(p_group, p_selection);
    v_found jsonb;
BEGIN
    EXECUTE foreshard_tables.shared_query(p_group, p_customer, v_needed, true) INTO v_found;
    v_found := coalesce(v_found, '{}') || foreshard_tables.shared_parts(p_group, v_needed);
    -- A row that differs can lead to other rows than at the source, so it comes before those that are missing.
    PERFORM foreshard_tables.refuse((SELECT format('the rows of %s are missing or different at the target (%s here, %s at the source, compared by checksum)%s; %s',
        key, coalesce(here.value ->> 'count', '0'), coalesce(there.value ->> 'count', '0'),
        ': the row for ' || left(odd.value, 200) || CASE WHEN odd.is_missing THEN ' is missing' ELSE ' differs' END,
        'make them the same, with foreshard tables change if the table is listed under shared, or wait for their replication, or remove the reference; list a column that may differ under ignore:')
    FROM jsonb_each(v_found) here FULL JOIN jsonb_each(p_source) there USING (key) LEFT JOIN LATERAL (
        SELECT r.key, here.value -> 'rows' -> r.key IS NULL FROM jsonb_each(nullif(there.value -> 'rows', 'null')) r
        WHERE here.value -> 'rows' IS DISTINCT FROM 'null' AND r.value IS DISTINCT FROM here.value -> 'rows' -> r.key ORDER BY 2, 1 LIMIT 1) odd (value, is_missing) ON true
    WHERE here.value - 'rows' IS DISTINCT FROM there.value - 'rows' ORDER BY odd.is_missing, key LIMIT 1));
END
$$;
