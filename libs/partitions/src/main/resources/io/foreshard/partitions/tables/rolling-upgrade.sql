-- The commands tables check, tables install and erase of release 0.6 name these functions, and have to work on this installation during an upgrade and
-- after the way back. They ask what the moves and erasures of a group overlook, which is nothing. The release after 0.7 drops them.

CREATE OR REPLACE FUNCTION foreshard_tables.uncompared_facts(p_group text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
    SELECT NULL::text WHERE false
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.uncompared_references(p_group text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
    SELECT NULL::text WHERE false
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.tables_naming(p_group text, p_customer text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
    SELECT NULL::text WHERE false
$$;
