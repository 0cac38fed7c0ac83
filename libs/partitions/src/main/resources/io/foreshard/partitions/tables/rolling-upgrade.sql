-- The commands tables check, tables install and erase of release 0.6 name these functions, and have to work on this installation during an upgrade and
-- after the way back. The first three ask what the moves and erasures of a group overlook, which is nothing. The release after 0.7 drops them all.

CREATE OR REPLACE FUNCTION foreshard_tables.uncompared_facts(p_group text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
    SELECT NULL::text WHERE false
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.uncompared_references(p_group text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
    SELECT NULL::text WHERE false
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.tables_naming(p_group text, p_customer text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
    SELECT NULL::text WHERE false
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.remnant_objects(p_group text, p_customer text) RETURNS TABLE (kind text, name text) LANGUAGE sql STABLE AS $$
    WITH named AS (SELECT unnest(foreshard_tables.customer_objects(p_group, p_customer, false)) AS id)
    SELECT 'LARGE_OBJECT', id::text FROM named
    UNION ALL SELECT 'UNASSIGNED_OBJECTS', 'pg_largeobject' WHERE EXISTS (SELECT oid FROM pg_largeobject_metadata EXCEPT SELECT id FROM named)
$$;
