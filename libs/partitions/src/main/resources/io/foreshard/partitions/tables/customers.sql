-- What concerns the customers of a partition as a whole: new ones, the space that they take, and the partition in which they start.

-- Notes that a customer without rows exists, so that it can be migrated. The result is the partition that the first such call has wanted, so that
-- concurrent sign-ups agree, or null if the customer has rows.
CREATE OR REPLACE FUNCTION foreshard_tables.sign_up(p_group text, p_customer text, p_wanted text) RETURNS text LANGUAGE plpgsql STRICT AS $$
DECLARE
    v_state record;
BEGIN
    SELECT * INTO v_state FROM foreshard_tables.state(p_group, p_customer, 1);
    IF NOT v_state.known THEN
        RAISE invalid_text_representation USING MESSAGE = format('%L is no customer of %s: the key column cannot hold it', p_customer, p_group);
    ELSIF v_state.held_rows > 0 THEN
        RETURN NULL;
    END IF;
    -- As in admit(), the lock comes first: settle() waits for it.
    PERFORM pg_advisory_xact_lock_shared(1179861074, foreshard_tables.slot(p_customer));
    INSERT INTO foreshard_tables.owner (table_group, customer, version, wanted)
    SELECT name, p_customer, 1, p_wanted FROM foreshard_tables.table_group WHERE name = p_group AND home = partition
    ON CONFLICT (table_group, customer) DO UPDATE SET version = greatest(owner.version, 1), wanted = excluded.wanted
    WHERE owner.role = 'INHERIT' AND owner.wanted IS NULL;
    RETURN coalesce((SELECT wanted FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer), p_wanted);
END
$$;

-- The bytes of the rows of all groups, estimated from about p_pages pages of each table. The size of the files would not do, since it stays when
-- customers leave. Indexes are not counted.
CREATE OR REPLACE FUNCTION foreshard_tables.size(p_pages integer) RETURNS bigint LANGUAGE plpgsql SET lock_timeout = '100ms' AS $$
DECLARE
    v_table regclass;
    v_percent numeric;
    v_bytes numeric;
    v_total numeric := 0;
BEGIN
    FOR v_table IN SELECT to_regclass(name) FROM foreshard_tables.member WHERE to_regclass(name) IS NOT NULL LOOP
        SELECT least(100, 100.0 * p_pages * current_setting('block_size')::integer / greatest(1, sum(pg_relation_size(part))))
        INTO v_percent FROM (SELECT relid FROM pg_partition_tree(v_table) UNION SELECT v_table) parts (part);
        -- Few rows are measured, because that reads their large values.
        EXECUTE format('SELECT count(*) * (SELECT avg(pg_column_size(r.*)) FROM (SELECT * FROM %1$s TABLESAMPLE SYSTEM (%2$s) REPEATABLE (0) LIMIT 200) r)'
            ' FROM %1$s TABLESAMPLE SYSTEM (%2$s) REPEATABLE (0)', v_table, v_percent) INTO v_bytes;
        v_total := v_total + coalesce(v_bytes, 0) * 100 / v_percent;
    END LOOP;
    RETURN v_total;
END
$$;

-- Gives the next customers with rows here an owner record, in the order of the key. The result is the last one, or null after the last page.
CREATE OR REPLACE FUNCTION foreshard_tables.record_customers(p_group text, p_after text, p_limit integer) RETURNS text
LANGUAGE sql SET lock_timeout = '1s' AS $$
    WITH page AS (SELECT customer, place FROM foreshard_tables.customers(p_group, p_after, p_limit) WITH ORDINALITY c (customer, role, place)),
        added AS (INSERT INTO foreshard_tables.owner (table_group, customer) SELECT p_group, customer FROM page ON CONFLICT DO NOTHING)
    SELECT customer FROM page WHERE place = p_limit
$$;

-- Makes the next owner records independent of the partition in which customers start, also after the thaw of a frozen one, and returns them.
-- p_after is null for the first page.
CREATE OR REPLACE FUNCTION foreshard_tables.pin_customers(p_group text, p_after text, p_limit integer, p_epoch bigint)
RETURNS TABLE (customer text, role text, epoch bigint) LANGUAGE plpgsql SET lock_timeout = '1s' SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    v_page text[] := ARRAY(SELECT o.customer FROM foreshard_tables.owner o
        WHERE o.table_group = p_group AND (p_after IS NULL OR o.customer > p_after) ORDER BY o.customer LIMIT p_limit);
BEGIN
    UPDATE foreshard_tables.owner o
    SET role = CASE o.role WHEN 'INHERIT' THEN 'OWNER' ELSE o.role END, epoch = CASE o.role WHEN 'INHERIT' THEN p_epoch ELSE o.epoch END,
        version = greatest(o.version, 1), inherited = false
    WHERE o.table_group = p_group AND o.customer = ANY (v_page) AND (o.role = 'INHERIT' OR o.role = 'FROZEN' AND o.inherited);
    RETURN QUERY SELECT o.customer, o.role, o.epoch FROM foreshard_tables.owner o
        WHERE o.table_group = p_group AND o.customer = ANY (v_page) ORDER BY o.customer;
END
$$;

-- Ends the creation of customers here, and names the partition that is to take over. All writers wait behind this, so it gives up early.
CREATE OR REPLACE FUNCTION foreshard_tables.close_group(p_group text, p_heir text) RETURNS void LANGUAGE sql SET lock_timeout = '250ms' AS $$
    SELECT foreshard_tables.settle(p_group, p_heir) FROM foreshard_tables.table_group WHERE name = p_group AND home = partition
$$;

-- The customers, at most two, who have this value in a column of lookUps:. A value that the column cannot hold has none, and raises no error that would
-- bring it into the server's log.
CREATE OR REPLACE FUNCTION foreshard_tables.look_up_customers(p_group text, p_look_up text, p_value text) RETURNS SETOF text
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
DECLARE
    v jsonb := (SELECT options -> 'look_ups' -> p_look_up FROM foreshard_tables.group_options WHERE table_group = p_group);
    v_customer text;
    v_first text;
BEGIN
    IF v IS NULL THEN
        PERFORM foreshard_tables.refuse(format('the look-up %s is not installed; run foreshard tables install %s', p_look_up, p_group));
    END IF;
    FOR v_customer IN EXECUTE format('SELECT %s FROM %s t WHERE %s',
        foreshard_tables.customer_of(p_group, v ->> 'table', 't'), v ->> 'table',
        CASE WHEN v -> 'ignores_case' = 'true' THEN format('lower(t.%I) = lower($1)', v ->> 'column')
            ELSE format('t.%I %s $1::%s', v ->> 'column', foreshard_tables.equals((v ->> 'table')::regclass, v ->> 'column'),
                format_type(foreshard_tables.base_type((v ->> 'table')::regclass, v ->> 'column'), -1)) END)
    USING p_value LOOP
        CONTINUE WHEN v_customer IS NULL OR v_customer = v_first;
        RETURN NEXT v_customer;
        EXIT WHEN v_first IS NOT NULL;
        v_first := v_customer;
    END LOOP;
EXCEPTION WHEN data_exception THEN
    RETURN;
END
$$;
