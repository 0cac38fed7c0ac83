-- PostgreSQL prefers a user's function or operator to a built-in one of the same name if its types fit better, or if the path names pg_catalog later.
-- This block takes the schemas with such an overload off the search path, and makes pg_catalog the first. Three kinds do not count: those of extensions and
-- the aggregates min and max, which keep the built-in meaning, and operators for a user's type, which the statements name with their schema.
-- If a schema is left out, foreshard.overload names the reason, and foreshard.full_path keeps the schemas that were there.
DECLARE
    v_path pg_catalog.text := pg_catalog.current_setting('search_path');
    v_schemas pg_catalog.name[] := pg_catalog.current_schemas(false);
    v_left_out pg_catalog.name[];
    v_overload pg_catalog.text;
BEGIN
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', :is_local);
    SELECT array_agg(n.nspname), min(pg_describe_object(class, id, 0)) INTO v_left_out, v_overload
    FROM pg_namespace n JOIN (
        SELECT p.tableoid, p.oid, p.pronamespace FROM pg_proc p
        WHERE p.oid >= 16384 AND NOT (p.prokind = 'a' AND p.proname IN ('min', 'max'))
            AND EXISTS (SELECT FROM pg_proc b WHERE b.proname = p.proname AND b.pronamespace = 'pg_catalog'::regnamespace OFFSET 0)
        UNION ALL
        SELECT o.tableoid, o.oid, o.oprnamespace FROM pg_operator o
        WHERE o.oid >= 16384 AND o.oprleft < 16384 AND o.oprright < 16384
            AND EXISTS (SELECT FROM pg_operator b WHERE b.oprname = o.oprname AND b.oprnamespace = 'pg_catalog'::regnamespace OFFSET 0)
    ) overload (class, id, home) ON home = n.oid
    WHERE n.nspname = ANY (v_schemas) AND n.nspname <> 'pg_catalog'
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = class AND objid = id AND deptype = 'e' OFFSET 0);
    IF v_overload IS NOT NULL THEN
        PERFORM set_config('foreshard.overload', v_overload, :is_local), set_config('foreshard.full_path', v_schemas::text, :is_local);
    END IF;
    IF v_overload IS NOT NULL OR 'pg_catalog' = ANY (v_schemas[2:]) THEN
        v_path := array_to_string(ARRAY(SELECT quote_ident(home) FROM unnest(v_schemas) home WHERE home <> ALL (v_left_out || 'pg_catalog'::name)), ', ');
    END IF;
    PERFORM set_config('search_path', v_path, :is_local);
END
