-- The steps of a migration, and what it needs to know of a customer.

-- The next customers with rows here, in the order of the key, and their roles.
CREATE OR REPLACE FUNCTION foreshard_tables.customers(p_group text, p_after text, p_limit integer)
RETURNS TABLE (customer text, role text) LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY EXECUTE (
        SELECT 'SELECT c.key::text, o.role FROM (SELECT DISTINCT key FROM (' || string_agg(format(
            '(SELECT DISTINCT %1$s AS key FROM %2$s t WHERE %1$s IS NOT NULL AND (%3$L = '''' OR %1$s > nullif(%3$L, '''')::%4$s) ORDER BY 1 LIMIT %5$s)',
            k.value, k.name, p_after, k.type, p_limit), ' UNION ALL ')
            || format(' UNION ALL SELECT customer::%3$s FROM foreshard_tables.old_copy WHERE table_group = %2$L AND layout IS NOT NULL) k '
                'WHERE %4$L = '''' OR key > nullif(%4$L, '''')::%3$s ORDER BY key LIMIT %1$s) c '
                'LEFT JOIN foreshard_tables.owner o ON o.table_group = %2$L AND o.customer = c.key::text COLLATE "default" ORDER BY c.key',
                p_limit, p_group, min(k.type), p_after)
        FROM foreshard_tables.key_values(p_group) k);
END
$$;

-- What a migration needs to know of a customer. known: whether the key column can hold such a customer. seen: another number after each change of the
-- owner record, and 0 without one. held_rows, held_bytes: what is here or set aside, counted up to p_limit rows.
CREATE OR REPLACE FUNCTION foreshard_tables.state(
    p_group text, p_customer text, p_limit integer, OUT known boolean, OUT role text, OUT epoch bigint, OUT version bigint, OUT fence_epoch bigint,
    OUT fence_claim bigint, OUT closed boolean, OUT inherited boolean, OUT successor text, OUT seen bigint, OUT held_rows bigint, OUT held_bytes bigint)
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
    v_table foreshard_tables.member;
    v_rows bigint;
    v_bytes bigint;
BEGIN
    known := coalesce(foreshard_tables.spelling(p_group, p_customer) = p_customer, false);
    SELECT o.role, o.epoch, o.version, o.fence_epoch, o.fence_claim, o.closed, o.inherited, o.successor, o.xmin::text::bigint
    INTO role, epoch, version, fence_epoch, fence_claim, closed, inherited, successor, seen
    FROM foreshard_tables.owner o WHERE o.table_group = p_group AND o.customer = p_customer;
    seen := coalesce(seen, 0);
    held_rows := 0;
    held_bytes := 0;
    FOR v_table IN SELECT * FROM foreshard_tables.member m WHERE m.table_group = p_group AND known ORDER BY m.position LOOP
        EXIT WHEN held_rows >= p_limit;
        EXECUTE format('SELECT count(*), coalesce(sum(pg_column_size(r.*)), 0) FROM (SELECT * FROM %s WHERE %s LIMIT %s) r',
            v_table.name, foreshard_tables.rows_condition(v_table, p_customer), p_limit - held_rows) INTO v_rows, v_bytes;
        held_rows := held_rows + v_rows;
        held_bytes := held_bytes + v_bytes;
    END LOOP;
    -- This comes last, so that rows which are being set aside at this moment are not missed.
    SELECT held_rows + aside_rows, held_bytes + aside_bytes INTO held_rows, held_bytes FROM foreshard_tables.count_aside(p_group, p_customer, p_limit - held_rows);
    IF p_limit > 0 AND held_rows = 0 THEN
        PERFORM foreshard_tables.require_visible(p_group);
    END IF;
EXCEPTION WHEN syntax_error_or_access_rule_violation THEN
    PERFORM foreshard_tables.require_safe(p_group, true); -- it knows the way out
    RAISE;
END
$$;

-- Waits for a good moment to freeze a customer, at most p_millis, and returns whether it has found one. It takes no lock, so it holds nobody up.
-- A moment is good if no transaction has entered for the customer. A busy customer may never have one, but needs none if its transactions are short:
-- they count as short if those that were there at first have ended after 100 ms.
CREATE OR REPLACE FUNCTION foreshard_tables.await_lull(p_customer text, p_millis bigint) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_first text[];
    v_entered text[];
BEGIN
    FOR v_look IN 0 .. p_millis / 20 LOOP
        v_entered := ARRAY(SELECT l.virtualtransaction FROM pg_catalog.pg_locks l
            WHERE l.locktype = 'advisory' AND l.classid = 1179861074 AND l.objid = foreshard_tables.slot(p_customer) AND l.objsubid = 2
                AND l.database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())
            UNION ALL SELECT foreshard_tables.holds_of(p_customer)::text);
        v_first := coalesce(v_first, v_entered);
        IF cardinality(v_entered) = 0 OR v_look = 5 AND NOT v_entered && v_first THEN
            RETURN true;
        END IF;
        PERFORM pg_sleep(0.02);
    END LOOP;
    RETURN false;
END
$$;

-- One step of a migration, in one round trip: it replaces the owner record and does with the rows what p_copy says. seen is null, and nothing has happened,
-- if the record is not the one that was seen before. p_drains: it waits for the transactions in flight, and then returns the rows, unless writers log what
-- they touch. REHEARSE takes the rows only to see whether they fit. DELETE fails with FS005 if there are more than p_limit, unless that is 0.
CREATE OR REPLACE FUNCTION foreshard_tables.step(
    p_group text, p_customer text, p_seen bigint, p_role text, p_epoch bigint, p_version bigint, p_fence_epoch bigint, p_fence_claim bigint, p_closed boolean,
    p_inherited boolean, p_successor text, p_arrives boolean, p_drains boolean, p_copy text, p_rows json, p_limit integer, p_bytes integer,
    OUT seen bigint, OUT copied json) LANGUAGE plpgsql AS $$
DECLARE
    v_before foreshard_tables.owner;
BEGIN
    PERFORM set_config('lock_timeout', '1s', true);
    IF p_drains THEN
        PERFORM foreshard_tables.drain(p_customer);
    END IF;
    IF p_seen = 0 THEN
        INSERT INTO foreshard_tables.owner (table_group, customer) VALUES (p_group, p_customer) ON CONFLICT DO NOTHING RETURNING * INTO v_before;
    ELSE
        SELECT * INTO v_before FROM foreshard_tables.owner o
        WHERE o.table_group = p_group AND o.customer = p_customer AND o.xmin::text::bigint = p_seen FOR NO KEY UPDATE;
    END IF;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    IF p_copy = 'REHEARSE' THEN
        BEGIN
            PERFORM foreshard_tables.import_rows(p_group, p_customer, p_rows::jsonb);
            RAISE EXCEPTION USING ERRCODE = 'FS004';
        EXCEPTION WHEN SQLSTATE 'FS004' THEN
            NULL;
        END;
    ELSIF p_copy = 'TAKE' THEN
        PERFORM foreshard_tables.import_rows(p_group, p_customer, p_rows::jsonb);
    ELSIF p_copy = 'DELETE' AND v_before.copied IS NOT NULL THEN
        IF p_limit > 0 AND (foreshard_tables.state(p_group, p_customer, p_limit + 1)).held_rows > p_limit THEN
            RAISE EXCEPTION USING ERRCODE = 'FS005', MESSAGE = format('customer %s has more than %s rows to delete', p_customer, p_limit);
        END IF;
        PERFORM foreshard_tables.begin_writing(p_group, p_customer, true, 'delete');
        PERFORM foreshard_tables.delete_old_copy(p_group, p_customer);
    END IF;
    IF p_copy IN ('REHEARSE', 'TAKE') THEN
        PERFORM foreshard_tables.advance_sequences(p_group, (p_rows -> 'sequences')::jsonb, true);
    END IF;
    IF p_role = 'PREPARED' AND v_before.role <> 'PREPARED' THEN
        PERFORM foreshard_tables.require_no_migration(p_group);
    END IF;
    UPDATE foreshard_tables.owner o
    SET role = p_role, epoch = p_epoch, version = p_version, fence_epoch = p_fence_epoch, fence_claim = p_fence_claim, closed = p_closed,
        inherited = p_inherited, successor = p_successor, left_for = coalesce(o.successor, o.left_for),
        arrived = CASE WHEN p_arrives THEN clock_timestamp() ELSE o.arrived END,
        log = CASE WHEN NOT p_closed AND p_role <> 'RELEASED' THEN o.log END, -- also that of an executor that has died
        copied = CASE WHEN p_copy = 'DELETE' OR p_role = 'OWNER' OR p_role = 'INHERIT' AND o.role = 'FROZEN' THEN NULL
            WHEN p_role = 'FROZEN' AND o.role <> 'FROZEN' THEN 'null'
            WHEN p_role = 'PREPARED' AND o.role <> 'PREPARED' THEN coalesce(nullif(current_setting('foreshard.arrived', true), ''), 'null')::jsonb
            ELSE o.copied END
    WHERE o.table_group = p_group AND o.customer = p_customer;
    IF p_role = 'RELEASED' THEN
        PERFORM foreshard_tables.note_departure(p_group, p_customer);
    END IF;
    IF p_drains AND p_role = 'FROZEN' AND v_before.log IS NULL THEN
        BEGIN
            copied := foreshard_tables.export_rows(p_group, p_customer, p_limit, p_bytes);
        EXCEPTION WHEN SQLSTATE 'FS006' OR syntax_error_or_access_rule_violation THEN
            -- An executor that takes over repeats the freeze after the commit, when it must not fail. Before the commit, PREPARE asks again and is refused.
            NULL;
        END;
    END IF;
    SELECT o.xmin::text::bigint INTO seen FROM foreshard_tables.owner o WHERE o.table_group = p_group AND o.customer = p_customer;
END
$$;

-- The same, for the steps that touch no rows. Every installation has a function of this name, so a frozen customer can be thawed or released on any.
CREATE OR REPLACE FUNCTION foreshard_tables.change(
    p_group text, p_customer text, p_seen bigint, p_role text, p_epoch bigint, p_version bigint, p_fence_epoch bigint, p_fence_claim bigint, p_closed boolean,
    p_inherited boolean, p_successor text, p_arrives boolean, p_drains boolean, p_copy text, p_rows json, p_limit integer, p_bytes integer,
    OUT seen bigint, OUT copied json) LANGUAGE plpgsql AS $$
BEGIN
    SELECT * INTO seen, copied FROM foreshard_tables.step(p_group, p_customer, p_seen, p_role, p_epoch, p_version, p_fence_epoch, p_fence_claim, p_closed,
        p_inherited, p_successor, p_arrives, p_drains, p_copy, p_rows, p_limit, p_bytes);
END
$$;

-- Refuses if the old copy here could not be deleted as it is. It changes nothing.
CREATE OR REPLACE FUNCTION foreshard_tables.verify_old_copy(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_copied jsonb := (SELECT copied FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer);
    v_selection jsonb := foreshard_tables.all_rows(p_group, p_customer);
    v_found jsonb;
BEGIN
    PERFORM foreshard_tables.require_unreferenced(p_group, p_customer, v_selection);
    EXECUTE foreshard_tables.old_copy_query(v_selection, v_copied, 'SELECT %s, t.tableoid FROM %s t WHERE %s') INTO v_found;
    PERFORM foreshard_tables.require_copied(p_group, p_customer, v_found, v_copied);
END
$$;
