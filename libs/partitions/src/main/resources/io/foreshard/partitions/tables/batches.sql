-- How the rows of an old copy are stored. A record and an index entry for each row would write more log than the move itself, so they lie in batches,
-- which PostgreSQL compresses. The view old_row shows them one by one, as repairs, exports and release 0.4 expect.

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

-- The table old_row of release 0.4 becomes unpacked_row, and keeps its rows. This is no numbered step, because it has to commit together with the functions
-- that stop inserting into it. A subscriber keeps the table as long as its publisher may send changes of it.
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

-- Stores the rows t of a table that meet the condition. A batch ends after 256 KiB, so that the memory does not grow with the customer.
CREATE OR REPLACE FUNCTION foreshard_tables.pack_rows(p_group text, p_customer text, p_table text, p_condition text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_columns text[] := ARRAY(SELECT name FROM foreshard_tables.table_columns(p_table) WHERE place > 0 ORDER BY place);
    v_row text;
    v_rows text[] := '{}';
    v_bytes bigint := 0;
    v_before bigint := 0;
BEGIN
    FOR v_row IN EXECUTE format('SELECT %s::text FROM %s t WHERE %s', (foreshard_tables.row_format(p_table)).texts, p_table, p_condition) LOOP
        v_rows := array_append(v_rows, v_row);
        v_bytes := v_bytes + octet_length(v_row);
        CONTINUE WHEN v_bytes < 262144;
        -- A jsonb holds 256 MiB. A larger row could never be read again, so it fails here and stays in its table.
        PERFORM foreshard_tables.unpack_row(v_columns, v_row) WHERE v_bytes > 200e6;
        INSERT INTO foreshard_tables.old_batch VALUES (p_group, p_customer, p_table, v_before, cardinality(v_rows), v_bytes, v_columns, v_rows);
        v_before := v_before + cardinality(v_rows);
        v_rows := '{}';
        v_bytes := 0;
    END LOOP;
    IF v_bytes > 0 THEN
        INSERT INTO foreshard_tables.old_batch VALUES (p_group, p_customer, p_table, v_before, cardinality(v_rows), v_bytes, v_columns, v_rows);
    END IF;
END
$$;

-- Counts a customer's rows that are set aside, up to p_limit unless that is null. It unpacks no batch.
CREATE OR REPLACE FUNCTION foreshard_tables.count_aside(p_group text, p_customer text, p_limit bigint, OUT aside_rows bigint, OUT aside_bytes bigint)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT count(*), coalesce(sum(r.bytes), 0) INTO aside_rows, aside_bytes FROM (
        SELECT b.bytes / b.row_count FROM foreshard_tables.old_batch b, generate_series(1, b.row_count) WHERE table_group = p_group AND customer = p_customer
        UNION ALL
        SELECT pg_column_size(content) FROM foreshard_tables.unpacked_row WHERE table_group = p_group AND customer = p_customer
        LIMIT p_limit) r (bytes);
END
$$;

-- Lets the owner correct or delete a row through the view. Its batch is unpacked first, so that a statement does not write it anew for each of its rows.
CREATE OR REPLACE FUNCTION foreshard_tables.change_old_row() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
    WITH b AS (
        DELETE FROM foreshard_tables.old_batch
        WHERE (table_group, customer, name) = (OLD.table_group, OLD.customer, OLD.name) AND rows_before < OLD.number AND OLD.number <= rows_before + row_count
        RETURNING *)
    INSERT INTO foreshard_tables.unpacked_row
    SELECT b.table_group, b.customer, b.name, b.rows_before + r.place, foreshard_tables.unpack_row(b.columns, r.texts)
    FROM b, unnest(b.packed) WITH ORDINALITY r (texts, place);
    -- A row that was changed meanwhile is left alone, and not counted. The update is made in place, since an erasure that waits for it would miss a new row.
    IF TG_OP = 'DELETE' THEN
        DELETE FROM foreshard_tables.unpacked_row WHERE (table_group, customer, name, number, content) = ROW(OLD.*);
        RETURN CASE WHEN FOUND THEN OLD END;
    END IF;
    UPDATE foreshard_tables.unpacked_row SET (table_group, customer, name, number, content) = ROW(NEW.*)
    WHERE (table_group, customer, name, number, content) = ROW(OLD.*);
    RETURN CASE WHEN FOUND THEN NEW END;
END
$$;

DO $$ BEGIN
    IF (SELECT relkind = 'v' AND NOT relhastriggers FROM pg_class WHERE oid = 'foreshard_tables.old_row'::regclass) THEN
        CREATE TRIGGER change INSTEAD OF UPDATE OR DELETE ON foreshard_tables.old_row FOR EACH ROW EXECUTE FUNCTION foreshard_tables.change_old_row();
    END IF;
END $$;
