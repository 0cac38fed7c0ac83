-- The table old_row of release 0.4 becomes unpacked_row, and keeps its rows. This step has to commit together with the functions that stop inserting into it.
-- A subscriber keeps the table as long as its publisher may send changes of it, so each installation repeats this step until old_row is a view.

-- In a session that has switched array_nulls off, each null would become the text NULL.
CREATE OR REPLACE FUNCTION foreshard_tables.unpack_row(p_columns text[], p_row text) RETURNS jsonb LANGUAGE plpgsql IMMUTABLE COST 1 SET array_nulls = on AS $$
BEGIN
    RETURN jsonb_object(p_columns, p_row::text[]);
END
$$;

-- Leaves a relation to its owner alone, whatever default privileges have granted.
CREATE OR REPLACE FUNCTION foreshard_tables.revoke_rights(p_relation regclass) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_role text;
BEGIN
    FOR v_role IN SELECT DISTINCT coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC') FROM pg_class, aclexplode(relacl) WHERE oid = p_relation AND grantee <> relowner LOOP
        EXECUTE format('REVOKE ALL ON %s FROM %s CASCADE', p_relation, v_role);
    END LOOP;
END
$$;

DO $$
DECLARE
    v_table pg_class := (SELECT c FROM pg_class c WHERE oid = 'foreshard_tables.old_row'::regclass);
    -- The view gets exactly the rights of the table. Policies cannot follow, so a table with row-level security passes on none; advice.sql announces that.
    v_grants text[] := ARRAY(
        SELECT format('GRANT %s %s TO %s %s', privilege_type, target, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'),
            CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
        FROM (SELECT 'ON foreshard_tables.old_row, foreshard_tables.old_batch', v_table.relacl
            UNION ALL SELECT format('(%I) ON foreshard_tables.old_row', attname), attacl FROM pg_attribute
            WHERE attrelid = v_table.oid AND attname IN ('table_group', 'customer', 'name', 'number', 'content')) g (target, acl), aclexplode(acl)
        WHERE NOT v_table.relrowsecurity);
    -- Members of pg_read_all_data need no grant, so only a condition can go on hiding the rows from them.
    v_is_admitted text := $c$pg_has_role(to_regrole('pg_read_all_data'), 'USAGE') IS NOT TRUE OR EXISTS (
        SELECT FROM pg_class c, aclexplode(c.relacl) a WHERE c.oid = 'foreshard_tables.old_batch'::regclass AND pg_has_role(nullif(a.grantee, 0), 'USAGE'))$c$;
    v_is_subscribed boolean := EXISTS (SELECT FROM pg_subscription_rel WHERE srrelid = v_table.oid);
    v_heir regclass;
    v_grant text;
    v_views text[] := '{}';
    v_view text;
BEGIN
    IF v_table.relkind = 'v' THEN
        RETURN;
    ELSIF v_is_subscribed AND to_regclass('foreshard_tables.unpacked_row') IS NULL THEN
        CREATE TABLE foreshard_tables.unpacked_row (LIKE foreshard_tables.old_row INCLUDING ALL);
        PERFORM foreshard_tables.revoke_rights('foreshard_tables.unpacked_row');
    END IF;
    FOR v_heir IN SELECT oid FROM pg_class
        WHERE v_table.relrowsecurity AND NOT relrowsecurity AND relnamespace = v_table.relnamespace AND relname IN ('old_batch', 'unpacked_row')
    LOOP
        EXECUTE format('ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; DROP POLICY IF EXISTS by_grant_only ON %1$s; CREATE POLICY by_grant_only ON %1$s USING (%2$s)',
            v_heir, v_is_admitted);
    END LOOP;
    IF v_is_subscribed THEN
        RETURN;
    ELSIF to_regclass('foreshard_tables.unpacked_row') IS NULL THEN
        -- The application's views would follow the table to its new name, and miss the batches. They have to if forced policies filter what they show.
        v_views := ARRAY(
            SELECT format('CREATE OR REPLACE VIEW %s %s AS %s', c.oid::regclass, 'WITH (' || array_to_string(c.reloptions, ', ') || ')', pg_get_viewdef(c.oid))
            FROM pg_class c WHERE c.relkind = 'v' AND c.relpersistence <> 't' AND NOT (v_table.relrowsecurity AND v_table.relforcerowsecurity) AND c.oid IN (
                SELECT ev_class FROM pg_rewrite r JOIN pg_depend ON (classid, objid) = (r.tableoid, r.oid)
                WHERE refclassid = 'pg_class'::regclass AND refobjid = v_table.oid));
        ALTER TABLE foreshard_tables.old_row RENAME TO unpacked_row;
    ELSE
        -- A former subscriber has got these rows under the new name, unless its subscription was never refreshed.
        PERFORM foreshard_tables.revoke_rights('foreshard_tables.unpacked_row');
        INSERT INTO foreshard_tables.unpacked_row
        SELECT r.* FROM foreshard_tables.old_row r JOIN foreshard_tables.old_copy c USING (table_group, customer)
        WHERE c.due IS NULL AND (table_group, customer) NOT IN (
            SELECT table_group, customer FROM foreshard_tables.old_batch UNION SELECT table_group, customer FROM foreshard_tables.unpacked_row);
        DROP TABLE foreshard_tables.old_row;
    END IF;
    CREATE VIEW foreshard_tables.old_row AS
    SELECT table_group, customer, name, number, content FROM foreshard_tables.unpacked_row
    UNION ALL
    SELECT b.table_group, b.customer, b.name, b.rows_before + r.place, foreshard_tables.unpack_row(b.columns, r.texts)
    FROM foreshard_tables.old_batch b, unnest(b.packed) WITH ORDINALITY r (texts, place);
    IF v_table.relrowsecurity THEN
        EXECUTE format('CREATE OR REPLACE VIEW foreshard_tables.old_row AS SELECT * FROM (%s) r WHERE %s OR NOT row_security_active(%L::regclass)',
            rtrim(pg_get_viewdef('foreshard_tables.old_row'), ';'), v_is_admitted, 'foreshard_tables.old_batch');
    END IF;
    EXECUTE format('ALTER TABLE foreshard_tables.old_batch OWNER TO %1$s; ALTER TABLE foreshard_tables.unpacked_row OWNER TO %1$s;'
        ' ALTER VIEW foreshard_tables.old_row OWNER TO %1$s', v_table.relowner::regrole);
    PERFORM foreshard_tables.revoke_rights('foreshard_tables.old_row'), foreshard_tables.revoke_rights('foreshard_tables.old_batch');
    FOREACH v_grant IN ARRAY v_grants LOOP
        EXECUTE v_grant;
    END LOOP;
    FOREACH v_view IN ARRAY v_views LOOP
        BEGIN
            EXECUTE v_view;
        EXCEPTION WHEN syntax_error_or_access_rule_violation OR feature_not_supported THEN
            NULL; -- Another role owns it, or it needs a table. advice.sql warns of it.
        END;
    END LOOP;
END
$$;

DROP FUNCTION foreshard_tables.revoke_rights;
