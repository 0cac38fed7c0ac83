-- What a database keeps of a customer outside the rows of its groups. An erasure names these places, since only their owner knows who else needs them.
-- The kinds are those of the class Remnant.

-- Looks for a customer in one column. The result is ROWS, HIDDEN or UNSEARCHABLE, or null if the customer is certainly not there.
CREATE OR REPLACE FUNCTION foreshard_tables.search_column(p_table regclass, p_column text, p_customer text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_is_filtered boolean := row_security_active(p_table);
    v_is_found boolean;
BEGIN
    IF (SELECT typcategory IN ('A', 'C') FROM pg_type WHERE oid = foreshard_tables.base_type(p_table, p_column)) THEN
        RETURN 'UNSEARCHABLE';
    END IF;
    EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE %I %s %L)', p_table, p_column, foreshard_tables.equals(p_table, p_column), p_customer) INTO v_is_found;
    RETURN CASE WHEN v_is_found THEN 'ROWS' WHEN v_is_filtered THEN 'HIDDEN' END;
EXCEPTION
    -- A policy may fail without the application's settings. Otherwise the column cannot hold this customer, or has no equality.
    WHEN data_exception THEN
        RETURN CASE WHEN v_is_filtered THEN 'HIDDEN' END;
    WHEN syntax_error_or_access_rule_violation OR plpgsql_error THEN
        RETURN CASE WHEN v_is_filtered THEN 'HIDDEN' ELSE 'UNSEARCHABLE' END;
END
$$;

-- The tables and materialized views outside all groups that name a customer in the group's key column, or may do so, as the owner of the group's tables sees them.
CREATE OR REPLACE FUNCTION foreshard_tables.remnant_tables(p_group text, p_customer text) RETURNS TABLE (kind text, name text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
DECLARE
    v_table record;
BEGIN
    FOR v_table IN SELECT c.oid::regclass AS id, c.relkind, a.attname AS key,
            has_schema_privilege(c.relnamespace, 'USAGE') AND has_column_privilege(c.oid, a.attnum, 'SELECT') AS is_readable
        FROM foreshard_tables.table_group g CROSS JOIN pg_class c LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = g.key::name AND g.key <> 'id'
        WHERE g.name = p_group AND c.oid >= 16384 AND c.relkind IN ('r', 'p', 'm', 'f') AND c.relispopulated AND NOT c.relispartition
            AND (a.attname IS NOT NULL OR c.oid IN (SELECT id FROM foreshard_tables.derived_views(foreshard_tables.settings(p_group))))
            AND c.relnamespace::regnamespace::text !~ '^(pg_|foreshard_tables$)' AND c.oid::regclass::text NOT IN (SELECT m.name FROM foreshard_tables.member m)
            AND c.oid::regclass::text !~ '^foreshard[.](schema_version|partition|item|operation|change_log|change_log_floor|customer_owner)$'
        ORDER BY c.relname
    LOOP
        name := v_table.id;
        kind := CASE WHEN v_table.key IS NULL THEN 'DERIVED_VIEW' WHEN v_table.relkind = 'f' THEN 'UNSEARCHABLE' WHEN NOT v_table.is_readable THEN 'UNREADABLE'
            ELSE foreshard_tables.search_column(v_table.id, v_table.key, p_customer) END;
        IF kind = 'ROWS' AND v_table.relkind = 'm' THEN kind := 'VIEW_ROWS'; END IF;
        IF kind IS NOT NULL THEN RETURN NEXT; END IF;
    END LOOP;
END
$$;

-- The large objects that the customer's rows name in a column of the type oid or oid[], at most 10,000 per column, and whether the database has others.
-- Those may be the customer's too: Hibernate, for example, keeps such numbers in text columns.
CREATE OR REPLACE FUNCTION foreshard_tables.remnant_objects(p_group text, p_customer text) RETURNS TABLE (kind text, name text) LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_column record;
    v_named oid[] := '{}';
BEGIN
    FOR v_column IN SELECT s.key AS table_name, s.value AS condition, c.name
        FROM jsonb_each_text(foreshard_tables.all_rows(p_group, p_customer)) s, foreshard_tables.table_columns(s.key) c
        WHERE foreshard_tables.base_type(to_regclass(s.key), c.name) IN ('oid'::regtype, 'oid[]'::regtype) AND foreshard_tables.spelling(p_group, p_customer) = p_customer
    LOOP
        EXECUTE format('SELECT $1 || ARRAY(SELECT oid FROM pg_largeobject_metadata WHERE oid IN (SELECT unnest(ARRAY[t.%I]::oid[]) FROM %s t WHERE %s) LIMIT 10000)',
            v_column.name, v_column.table_name, v_column.condition) INTO v_named USING v_named;
    END LOOP;
    RETURN QUERY SELECT DISTINCT 'LARGE_OBJECT', id::text FROM unnest(v_named) id;
    RETURN QUERY SELECT 'UNASSIGNED_OBJECTS', 'pg_largeobject' WHERE EXISTS (SELECT FROM pg_largeobject_metadata WHERE oid NOT IN (SELECT unnest(v_named)));
END
$$;
