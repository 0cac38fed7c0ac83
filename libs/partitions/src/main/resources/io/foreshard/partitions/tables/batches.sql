-- How the rows of an old copy are stored. A record and an index entry for each row would write more log than the move itself, so they lie in batches,
-- which PostgreSQL compresses. The view old_row shows them one by one, for repairs and exports.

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

-- old_row is no view while a subscriber postpones step 5.
DO $$ BEGIN
    IF (SELECT relkind = 'v' AND NOT relhastriggers FROM pg_class WHERE oid = 'foreshard_tables.old_row'::regclass) THEN
        CREATE TRIGGER change INSTEAD OF UPDATE OR DELETE ON foreshard_tables.old_row FOR EACH ROW EXECUTE FUNCTION foreshard_tables.change_old_row();
    END IF;
END $$;
