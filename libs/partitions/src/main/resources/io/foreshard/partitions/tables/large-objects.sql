-- A large object belongs to the rows that name it in a column of the type oid or oid[]. An erasure unlinks those that only the customer's rows have named.

-- The large objects that the customer's rows name. With p_as_text, those whose numbers are in text columns, where Hibernate may keep them.
CREATE OR REPLACE FUNCTION foreshard_tables.customer_objects(p_group text, p_customer text, p_as_text boolean) RETURNS oid[] LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_column record;
    v_named oid[] := '{}';
BEGIN
    FOR v_column IN SELECT s.key AS table_name, s.value AS condition, c.name
        FROM jsonb_each_text(foreshard_tables.all_rows(p_group, p_customer)) s, foreshard_tables.table_columns(s.key) c
        WHERE EXISTS (SELECT FROM pg_largeobject_metadata) AND foreshard_tables.spelling(p_group, p_customer) = p_customer
            AND foreshard_tables.base_type(to_regclass(s.key), c.name) = ANY (CASE WHEN p_as_text THEN '{text}' ELSE '{oid, oid[]}' END::regtype[])
    LOOP
        EXECUTE format('SELECT ARRAY(SELECT unnest($1) UNION SELECT oid FROM pg_largeobject_metadata WHERE %s FROM %s t WHERE %s))',
            format(CASE WHEN p_as_text THEN 'oid::text IN (SELECT left(t.%I, 11) COLLATE "C"' ELSE 'oid IN (SELECT unnest(ARRAY[t.%I]::oid[])' END, v_column.name),
            v_column.table_name, v_column.condition) INTO v_named USING v_named;
    END LOOP;
    RETURN v_named;
END
$$;

-- The columns that can name a large object, and whether they are in the group.
CREATE OR REPLACE FUNCTION foreshard_tables.object_columns(p_group text) RETURNS TABLE (id regclass, name text, is_own boolean)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT t.id, a.attname::text, t.id::text IN (SELECT m.name FROM foreshard_tables.member m WHERE m.table_group = p_group)
    FROM foreshard_tables.application_tables() t JOIN pg_class c ON c.oid = t.id JOIN pg_attribute a ON a.attrelid = t.id
    WHERE c.relkind IN ('r', 'p') AND a.attnum > 0 AND NOT a.attisdropped AND foreshard_tables.base_type(t.id, a.attname) IN ('oid'::regtype, 'oid[]'::regtype)
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.unnamed_in(p_objects oid[], p_table regclass, p_column text) RETURNS oid[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_objects <> '{}' THEN
        EXECUTE format('SELECT ARRAY(SELECT unnest($1) EXCEPT SELECT unnest(ARRAY[t.%I]::oid[]) FROM %s t)', p_column, p_table) INTO p_objects USING p_objects;
    END IF;
    RETURN p_objects;
END
$$;

-- Those of the objects that no row outside the group is seen to name. is_certain: whether the owner of the group's tables has seen all rows.
CREATE OR REPLACE FUNCTION foreshard_tables.unnamed_outside(p_group text, INOUT objects oid[], OUT is_certain boolean)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = on AS $$
DECLARE
    v_column record;
BEGIN
    is_certain := true;
    FOR v_column IN SELECT * FROM foreshard_tables.object_columns(p_group) WHERE NOT is_own LOOP
        BEGIN
            objects := foreshard_tables.unnamed_in(objects, v_column.id, v_column.name);
            is_certain := is_certain AND NOT row_security_active(v_column.id);
        EXCEPTION WHEN syntax_error_or_access_rule_violation OR data_exception OR plpgsql_error THEN
            is_certain := false;
        END;
    END LOOP;
END
$$;

-- Those of the objects that no row is seen to name. The caller reads the group's tables itself, since row-level security may hide them from their owner.
CREATE OR REPLACE FUNCTION foreshard_tables.unnamed_objects(p_group text, p_objects oid[]) RETURNS oid[] LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_column record;
BEGIN
    IF p_objects = '{}' THEN
        RETURN p_objects;
    END IF;
    FOR v_column IN SELECT * FROM foreshard_tables.object_columns(p_group) WHERE is_own LOOP
        p_objects := foreshard_tables.unnamed_in(p_objects, v_column.id, v_column.name);
    END LOOP;
    RETURN (foreshard_tables.unnamed_outside(p_group, p_objects)).objects;
END
$$;

-- Unlinks those of the objects that certainly no row outside the group names, as far as the owner of the group's tables may, and returns them.
CREATE OR REPLACE FUNCTION foreshard_tables.unlink_objects(p_group text, p_objects oid[]) RETURNS oid[]
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    WITH allowed AS MATERIALIZED (
        SELECT m.oid FROM foreshard_tables.unnamed_outside(p_group, p_objects) u, unnest(u.objects) id JOIN pg_largeobject_metadata m ON m.oid = id
        WHERE u.is_certain AND pg_has_role(m.lomowner, 'USAGE'))
    SELECT ARRAY(SELECT oid FROM allowed WHERE lo_unlink(oid) = 1)
$$;

-- Deletes the rows of a closed customer together with its large objects. kept: the objects that no row names any more, but that could not be unlinked.
-- A number in a text column may mean something else, so those are only reported.
CREATE OR REPLACE FUNCTION foreshard_tables.erase_rows(p_group text, p_customer text, OUT unlinked oid[], OUT kept oid[]) LANGUAGE plpgsql AS $$
DECLARE
    v_named oid[] := foreshard_tables.customer_objects(p_group, p_customer, false);
    v_suspected oid[] := foreshard_tables.customer_objects(p_group, p_customer, true);
BEGIN
    -- Of two erasures whose customers share an object, the later one has to see the other's deletion.
    PERFORM pg_advisory_xact_lock(1179861074, -4) WHERE v_named <> '{}';
    PERFORM foreshard_tables.begin_writing(p_group, p_customer, true);
    PERFORM foreshard_tables.delete_old_copy(p_group, p_customer);
    v_named := foreshard_tables.unnamed_objects(p_group, v_named);
    unlinked := CASE WHEN v_named = '{}' THEN v_named ELSE foreshard_tables.unlink_objects(p_group, v_named) END;
    kept := ARRAY(SELECT unnest(v_named || foreshard_tables.unnamed_objects(p_group, v_suspected)) EXCEPT SELECT unnest(unlinked));
END
$$;
