-- What a database keeps of customers outside the rows of its groups. Erasures, the audit of policies and evacuations all search with these functions.
-- The kinds are those of the class Remnant. A null customer stands for any row at all.

-- Looks for a customer in one column. The result is a kind, or null if the customer is certainly not there.
CREATE OR REPLACE FUNCTION foreshard_tables.search_column(p_table regclass, p_column text, p_customer text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_table pg_class := (SELECT c FROM pg_class c WHERE c.oid = p_table);
    v_is_filtered boolean := row_security_active(p_table);
    v_is_found boolean;
BEGIN
    IF v_table.relkind = 'f' THEN
        RETURN 'UNSEARCHABLE';
    ELSIF NOT has_schema_privilege(v_table.relnamespace, 'USAGE')
        OR NOT coalesce(has_column_privilege(p_table, p_column, 'SELECT'), has_any_column_privilege(p_table, 'SELECT')) THEN
        RETURN 'UNREADABLE';
    ELSIF p_customer IS NOT NULL AND NOT foreshard_tables.holds_one_id(p_table, p_column) THEN
        RETURN 'UNSEARCHABLE';
    END IF;
    EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE %s)', p_table, CASE WHEN p_customer IS NULL THEN 'true'
        ELSE format('%I %s %L', p_column, foreshard_tables.equals(p_table, p_column), p_customer) END) INTO v_is_found;
    RETURN CASE WHEN v_is_found AND v_table.relkind = 'm' THEN 'VIEW_ROWS' WHEN v_is_found THEN 'ROWS' WHEN v_is_filtered THEN 'HIDDEN' END;
EXCEPTION
    -- A policy may fail without the application's settings. Otherwise the column cannot hold this customer, or has no equality.
    WHEN data_exception THEN
        RETURN CASE WHEN v_is_filtered THEN 'HIDDEN' END;
    WHEN syntax_error_or_access_rule_violation OR plpgsql_error THEN
        RETURN CASE WHEN v_is_filtered THEN 'HIDDEN' ELSE 'UNSEARCHABLE' END;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.holds_one_id(p_table regclass, p_column text) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT typcategory NOT IN ('A', 'C') AND typname NOT IN ('json', 'jsonb') FROM pg_type WHERE oid = foreshard_tables.base_type(p_table, p_column)
$$;

-- The application's tables and materialized views.
CREATE OR REPLACE FUNCTION foreshard_tables.application_tables() RETURNS TABLE (id regclass, is_member boolean)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT c.oid::regclass, c.oid::regclass::text IN (SELECT m.name FROM foreshard_tables.member m) FROM pg_class c
    WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p', 'm', 'f') AND c.relispopulated AND NOT c.relispartition
        AND c.relnamespace::regnamespace::text !~ '^(pg_|foreshard_tables$)'
        AND c.oid::regclass::text !~ '^foreshard[.](schema_version|partition|item|operation|batch_receipt|change_log|change_log_floor|customer_owner|customer_fence|element|written_key)$'
$$;

-- Those outside all groups that have the group's key column. Every table has an id of its own, so for that key the names in the group's tables count.
CREATE OR REPLACE FUNCTION foreshard_tables.keyed_tables(p_group text) RETURNS TABLE (id regclass, key text) LANGUAGE sql STABLE AS $$
    SELECT t.id, a.attname::text FROM foreshard_tables.application_tables() t JOIN pg_attribute a ON a.attrelid = t.id
    WHERE NOT t.is_member AND a.attname <> 'id' AND a.attname IN (
        SELECT (CASE g.key WHEN 'id' THEN m.key ELSE g.key END)::name
        FROM foreshard_tables.table_group g JOIN foreshard_tables.member m ON m.table_group = g.name WHERE g.name = p_group)
$$;

-- The tables and materialized views outside all groups that name a customer in the group's key column, or may do so, as the owner of the group's tables sees them.
CREATE OR REPLACE FUNCTION foreshard_tables.remnant_tables(p_group text, p_customer text) RETURNS TABLE (kind text, name text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
    WITH keyed AS MATERIALIZED (SELECT * FROM foreshard_tables.keyed_tables(p_group))
    SELECT found, id::text FROM keyed, foreshard_tables.search_column(id, key, p_customer) found WHERE found IS NOT NULL
    UNION
    SELECT 'DERIVED_VIEW', v.id::text
    FROM foreshard_tables.derived_views((SELECT jsonb_build_object('tables', jsonb_agg(s)) FROM (
        SELECT m.name FROM foreshard_tables.member m WHERE m.table_group = p_group
        UNION SELECT k.id::text FROM keyed k JOIN pg_class c ON c.oid = k.id WHERE has_schema_privilege(c.relnamespace, 'USAGE')) s)) v
    WHERE v.id IN (SELECT id FROM foreshard_tables.application_tables() EXCEPT SELECT id FROM keyed)
$$;

-- Whether a materialized view has only rows that its query still yields, and so keeps nothing that its sources have lost. Another role's query must not
-- run with the owner's rights.
CREATE OR REPLACE FUNCTION foreshard_tables.is_refreshed(p_view text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
DECLARE
    v_is_refreshed boolean;
BEGIN
    EXECUTE format('SELECT NOT EXISTS (SELECT FROM %s)', p_view::regclass) INTO v_is_refreshed;
    IF NOT v_is_refreshed AND (SELECT relkind = 'm' AND pg_get_userbyid(relowner) = current_user FROM pg_class WHERE oid = p_view::regclass) THEN
        EXECUTE format('SELECT NOT EXISTS (SELECT ROW(v.*)::text FROM %s v EXCEPT ALL SELECT ROW(q.*)::text FROM (%s) q)',
            p_view::regclass, rtrim(pg_get_viewdef(p_view::regclass), ';')) INTO v_is_refreshed;
    END IF;
    RETURN v_is_refreshed;
EXCEPTION WHEN syntax_error_or_access_rule_violation OR data_exception OR plpgsql_error OR object_not_in_prerequisite_state THEN
    RETURN false;
END
$$;

-- The customers that one of the keyed tables names. A row with a kind says why there may be others.
CREATE OR REPLACE FUNCTION foreshard_tables.remnant_customers(p_group text, p_table text) RETURNS TABLE (kind text, customer text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
DECLARE
    v_table record;
BEGIN
    FOR v_table IN SELECT * FROM foreshard_tables.keyed_tables(p_group) WHERE id::text = p_table LOOP
        RETURN QUERY SELECT 'HIDDEN', NULL WHERE row_security_active(v_table.id);
        IF foreshard_tables.holds_one_id(v_table.id, v_table.key) THEN
            RETURN QUERY EXECUTE format('SELECT NULL::text, coalesce(foreshard_tables.spelling($1, key), key) '
                'FROM (SELECT DISTINCT %1$I::text COLLATE "default" FROM %2$s WHERE %1$I IS NOT NULL OFFSET 0) k (key)', v_table.key, v_table.id) USING p_group;
        ELSE
            RETURN QUERY SELECT 'UNSEARCHABLE', NULL;
        END IF;
    END LOOP;
END
$$;

-- The tables outside all groups, whether they are shared, under stay or in no list. A materialized view or an extension's table counts only under stay.
CREATE OR REPLACE FUNCTION foreshard_tables.outside_tables(p_group text) RETURNS TABLE (id regclass, name name)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT t.id, c.relname FROM foreshard_tables.settings(p_group) s, foreshard_tables.application_tables() t JOIN pg_class c ON c.oid = t.id
    JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE NOT t.is_member AND c.relkind <> 'f' AND (
        c.relkind <> 'm' AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
        OR s -> 'shared' ? t.id::text OR s -> 'stay' ?| ARRAY[t.id::text, c.relname::text]
        OR EXISTS (SELECT FROM jsonb_array_elements_text(s -> 'patterns') p WHERE c.relname LIKE p OR n.nspname || '.' || c.relname LIKE p))
$$;

-- Those that have any row, or may have one.
CREATE OR REPLACE FUNCTION foreshard_tables.staying_rows(p_group text) RETURNS TABLE (kind text, name text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
    SELECT found, id::text FROM foreshard_tables.outside_tables(p_group), foreshard_tables.search_column(id, NULL, NULL) found WHERE found IS NOT NULL
$$;

-- Looks for a customer's id as a whole word. The result is as that of search_column().
CREATE OR REPLACE FUNCTION foreshard_tables.search_text(p_group text, p_table regclass, p_customer text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_any_row text := foreshard_tables.search_column(p_table, NULL, NULL);
    v_is_filtered boolean := row_security_active(p_table);
    v_is_found boolean;
BEGIN
    IF v_any_row IS NULL OR v_any_row NOT IN ('ROWS', 'VIEW_ROWS') THEN
        RETURN v_any_row;
    END IF;
    EXECUTE (SELECT w.statement FROM foreshard_tables.table_group g, foreshard_tables.word_search(jsonb_build_object('table', p_table::text,
        'word', coalesce(foreshard_tables.spelling(p_group, p_customer), p_customer), 'ignoreCase', g.key_type IN ('uuid', 'citext'))) w
        WHERE g.name = p_group) INTO v_is_found;
    RETURN CASE WHEN v_is_found THEN 'MENTIONED' WHEN v_is_filtered THEN 'HIDDEN' END;
EXCEPTION WHEN syntax_error_or_access_rule_violation OR data_exception OR plpgsql_error THEN
    RETURN CASE WHEN v_is_filtered THEN 'HIDDEN' ELSE 'UNREADABLE' END;
END
$$;

-- The tables outside all groups that lack the key column and may name a customer. A history of schema migrations and its lock have numbers that
-- would pass for ids. A personal shared row names no customer at all, and can be where it is forbidden only as a copy.
-- Without a customer there is no word to look for, so all that may have rows are listed.
CREATE OR REPLACE FUNCTION foreshard_tables.unkeyed_rows(p_group text, p_customer text) RETURNS TABLE (kind text, name text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
    WITH unkeyed AS MATERIALIZED (
        SELECT t.id FROM foreshard_tables.outside_tables(p_group) t WHERE NOT foreshard_tables.is_history(regexp_replace(t.name, '_?lock$', '')::name)
        EXCEPT SELECT id FROM foreshard_tables.keyed_tables(p_group)
    ), searched AS MATERIALIZED (
        SELECT id, CASE WHEN EXISTS (SELECT FROM foreshard_tables.table_group g WHERE id::text = ANY (g.shared)) THEN
                CASE WHEN foreshard_tables.is_personal(id) AND foreshard_tables.search_column(id, NULL, NULL) IS NOT NULL
                    AND (p_customer IS NOT NULL OR EXISTS (SELECT FROM foreshard_tables.copied_row c WHERE c.name = unkeyed.id::text)) THEN 'SHARED' END
            WHEN p_customer IS NOT NULL THEN foreshard_tables.search_text(p_group, id, p_customer)
            WHEN foreshard_tables.search_column(id, NULL, NULL) IS NOT NULL THEN 'UNKEYED' END AS found
        FROM unkeyed)
    SELECT found, id::text FROM searched WHERE found IS NOT NULL
$$;

-- The whole search. The group's own tables are searched elsewhere, which must not take hidden rows for none.
CREATE OR REPLACE FUNCTION foreshard_tables.remnants(p_group text, p_customer text) RETURNS TABLE (kind text, name text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.require_visible(p_group);
    RETURN QUERY SELECT t.kind, t.name FROM foreshard_tables.remnant_tables(p_group, p_customer) t
        WHERE CASE t.kind WHEN 'DERIVED_VIEW' THEN NOT foreshard_tables.is_refreshed(t.name) ELSE true END;
    RETURN QUERY SELECT * FROM foreshard_tables.unkeyed_rows(p_group, p_customer);
    RETURN QUERY SELECT 'UNASSIGNED_OBJECTS', 'pg_largeobject'
        WHERE foreshard_tables.unnamed_objects(p_group, ARRAY(SELECT oid FROM pg_largeobject_metadata)) <> '{}';
END
$$;

-- All that is lost with a partition whose customers have left.
CREATE OR REPLACE FUNCTION foreshard_tables.remaining_rows(p_group text) RETURNS TABLE (kind text, name text) LANGUAGE sql AS $$
    SELECT * FROM foreshard_tables.remnants(p_group, NULL) r WHERE r.kind NOT IN ('UNKEYED', 'SHARED')
    UNION SELECT * FROM foreshard_tables.staying_rows(p_group)
    UNION SELECT 'ROWS', name FROM jsonb_object_keys(foreshard_tables.occupied(
        (SELECT jsonb_object_agg(m.name, 'true'::text) FROM foreshard_tables.member m WHERE m.table_group = p_group))) name
$$;
