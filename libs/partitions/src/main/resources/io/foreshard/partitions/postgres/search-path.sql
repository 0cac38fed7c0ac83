-- PostgreSQL prefers a user's function or operator to a built-in one of the same name if its types fit better, or if the path names pg_catalog later.
-- This block takes pg_catalog and the schemas with such an overload off the search path, which makes pg_catalog the first. The overloads of extensions
-- keep the built-in meaning. Usually nothing changes; otherwise foreshard.full_path keeps the schemas that were there.
DECLARE
    v_configured pg_catalog.text := pg_catalog.current_setting('search_path');
    v_schemas pg_catalog.name[] := pg_catalog.current_schemas(false);
    v_left_out pg_catalog.name[];
BEGIN
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', :is_local);
    v_left_out := ARRAY(
        SELECT 'pg_catalog'::name WHERE 'pg_catalog' = ANY (v_schemas[2:])
        UNION
        SELECT n.nspname FROM pg_namespace n JOIN (
            SELECT p.tableoid, p.oid, p.pronamespace FROM pg_proc p
            WHERE p.oid >= 16384 AND EXISTS (SELECT FROM pg_proc b WHERE b.proname = p.proname AND b.pronamespace = 'pg_catalog'::regnamespace OFFSET 0)
            UNION ALL
            SELECT o.tableoid, o.oid, o.oprnamespace FROM pg_operator o
            WHERE o.oid >= 16384 AND EXISTS (SELECT FROM pg_operator b WHERE b.oprname = o.oprname AND b.oprnamespace = 'pg_catalog'::regnamespace OFFSET 0)
        ) overload (class, id, home) ON home = n.oid
        WHERE n.nspname = ANY (v_schemas) AND n.nspname <> 'pg_catalog'
            AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = class AND objid = id AND deptype = 'e' OFFSET 0));
    IF v_left_out <> '{}' THEN
        PERFORM set_config('foreshard.full_path', v_schemas::text, :is_local);
        v_configured := array_to_string(ARRAY(SELECT quote_ident(home) FROM unnest(v_schemas) home WHERE home <> ALL (v_left_out)), ', ');
    END IF;
    PERFORM set_config('search_path', v_configured, :is_local);
END
