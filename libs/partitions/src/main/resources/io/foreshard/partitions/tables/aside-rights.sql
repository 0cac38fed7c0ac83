-- Rows that are set aside are never easier to read than their tables. Foreshard cannot apply the tables' policies to packed rows, so a role gets either all rows
-- of a group or none.

-- The groups with a table of which the current user may not read every row. It reads only the catalog, which is open to all and follows a renaming.
CREATE OR REPLACE FUNCTION foreshard_tables.hidden_groups() RETURNS text[] LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET jit = off AS $$
BEGIN
    RETURN ARRAY(SELECT substring(f.proname FROM '^guard_(.+)_[0-9]+$') COLLATE "default" FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid
        WHERE t.tgname = 'zz_foreshard_row' AND t.tgparentid = 0 AND f.proname ~ '^guard_.+_[0-9]+$'
            AND (NOT has_table_privilege(t.tgrelid, 'SELECT') OR row_security_active(t.tgrelid) AND (
                SELECT bool_or(polpermissive AND pg_get_expr(polqual, polrelid) = 'true') AND bool_and(polpermissive) FROM pg_policy
                WHERE polrelid = t.tgrelid AND polcmd IN ('*', 'r')
                    AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE WHEN r = 0 THEN true ELSE pg_has_role(r, 'USAGE') END)) IS NOT TRUE));
END
$$;

-- The tables behind the view that lack the row-level security which a table of some group has. It is on only then, because pg_dump needs BYPASSRLS for it.
CREATE OR REPLACE FUNCTION foreshard_tables.open_aside() RETURNS TABLE (id regclass, has_security boolean, has_policy boolean, must_force boolean)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY SELECT a.oid::regclass, a.relrowsecurity, p.oid IS NOT NULL, m.is_forced
    FROM (SELECT bool_or(c.relforcerowsecurity) FROM foreshard_tables.member n JOIN pg_class c ON c.oid = to_regclass(n.name) WHERE c.relrowsecurity) m (is_forced),
        pg_class a LEFT JOIN pg_policy p ON p.polrelid = a.oid AND p.polname = 'as_their_tables'
    WHERE m.is_forced IS NOT NULL AND a.oid IN (to_regclass('foreshard_tables.old_batch'), to_regclass('foreshard_tables.unpacked_row'))
        AND (NOT a.relrowsecurity OR p.oid IS NULL OR m.is_forced AND NOT a.relforcerowsecurity);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.protect_aside() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_is_visible text := 'table_group <> ALL ((SELECT foreshard_tables.hidden_groups())::text[])';
    v_table record;
BEGIN
    -- old_row is no view while a subscriber postpones step 5.
    IF (SELECT relkind = 'v' AND pg_get_viewdef(oid) NOT LIKE '%hidden\_groups%' FROM pg_class WHERE oid = 'foreshard_tables.old_row'::regclass) THEN
        EXECUTE format('CREATE OR REPLACE VIEW foreshard_tables.old_row WITH (security_barrier) AS SELECT * FROM (%s) r WHERE %s',
            rtrim(pg_get_viewdef('foreshard_tables.old_row'::regclass), ';'), v_is_visible);
    END IF;
    FOR v_table IN SELECT * FROM foreshard_tables.open_aside() LOOP
        -- Policies that the table has already keep deciding who is admitted.
        IF NOT v_table.has_security THEN
            EXECUTE format('ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; DROP POLICY IF EXISTS by_rights ON %1$s; CREATE POLICY by_rights ON %1$s USING (true)', v_table.id);
        END IF;
        IF NOT v_table.has_policy THEN
            EXECUTE format('CREATE POLICY as_their_tables ON %s AS RESTRICTIVE USING (%s)', v_table.id, v_is_visible);
        END IF;
        IF v_table.must_force THEN
            EXECUTE format('ALTER TABLE %s FORCE ROW LEVEL SECURITY', v_table.id);
        END IF;
    END LOOP;
END
$$;
