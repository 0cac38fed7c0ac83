-- Plain writes (an unconditional SET of a string, and INCR) with few statements. These do only what certainly succeeds. Every other write goes to
-- apply_mutation afterwards, which therefore remains the only place that refuses, answers a repetition or reports an error. The caller passes no value above the
-- size limit, and no increment of more than 18 digits, so that no sum overflows.

-- The arrays have an element for each write, in the order of the items' locks. A null value means INCR by the amount. For a SET, the amount is the time that
-- p_expiries asks for. "place" is the index of the write that a row answers, and the other results are those of apply_mutation.
CREATE OR REPLACE FUNCTION foreshard.apply_plain(
    p_customers bytea[], p_items bytea[], p_item_locks bigint[], p_customer_locks bigint[], p_rule_homes text[], p_epochs bigint[],
    p_operations uuid[], p_values bytea[], p_expiries text[], p_amounts bigint[], p_only_if_known boolean[],
    p_rule_lock bigint, p_self text, p_rule_epoch bigint, p_size_limit bigint, OUT place integer,
    OUT outcome text, OUT repeated boolean, OUT reply text, OUT reply_amount bigint, OUT reply_text bytea,
    OUT version bigint, OUT expires_at bigint, OUT role text, OUT epoch bigint, OUT fence_epoch bigint,
    OUT fence_claim bigint, OUT closed boolean, OUT inherited boolean, OUT successor text, OUT customer_home text,
    OUT customer_epoch bigint)
RETURNS SETOF record LANGUAGE plpgsql AS $$
#variable_conflict use_column
DECLARE
    v_lock bigint;
    v_is_locked boolean;
    v_now bigint;
    v_done bigint;
BEGIN
    -- An assignment is evaluated without starting the executor, unlike PERFORM.
    FOREACH v_lock IN ARRAY p_item_locks LOOP
        v_is_locked := pg_advisory_xact_lock(v_lock) IS NOT NULL;
    END LOOP;
    -- An item with a role of its own must not wait for these locks. If one is taken, apply_mutation waits on behalf of the items that need it.
    FOREACH v_lock IN ARRAY p_customer_locks || p_rule_lock LOOP
        v_is_locked := v_is_locked AND pg_try_advisory_xact_lock_shared(v_lock);
    END LOOP;
    v_now := foreshard.now_millis();

    -- This statement takes its snapshot after the locks. OFFSET 0 keeps the look-up by key, whatever the statistics say. Of several writes of one item,
    -- which are neighbours, only the first can be done here.
    RETURN QUERY WITH accepted AS MATERIALIZED (
        SELECT k.place, k.customer, k.item, k.value,
            coalesce(nullif(i.version, 0), (SELECT f.fence_epoch FROM foreshard.item f WHERE f.customer = '' AND f.item = ''), 0) + 1 AS version,
            CASE WHEN k.value IS NULL THEN coalesce(encode(i.value, 'escape')::bigint, 0) + p_amounts[k.place] END AS total,
            CASE k.expiry WHEN 'KEEP' THEN i.expires_at WHEN 'AT' THEN p_amounts[k.place] WHEN 'AFTER' THEN v_now + p_amounts[k.place] END AS expires_at
        FROM (SELECT generate_series(1, cardinality(p_items)), unnest(p_customers), unnest(p_items), unnest(p_rule_homes), unnest(p_values), unnest(p_expiries))
            k (place, customer, item, rule_home, value, expiry)
        LEFT JOIN LATERAL (SELECT * FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item OFFSET 0) i ON true
        WHERE p_item_locks[k.place] IS DISTINCT FROM p_item_locks[k.place - 1]
            AND CASE coalesce(i.role, 'INHERIT')
                WHEN 'OWNER' THEN i.epoch = p_epochs[k.place]
                WHEN 'INHERIT' THEN v_is_locked AND (i.version > 0 OR NOT p_only_if_known[k.place]) AND coalesce(
                    (SELECT c.home = p_self AND c.epoch = p_epochs[k.place] FROM foreshard.customer_owner c WHERE c.customer = k.customer),
                    k.rule_home = p_self AND p_epochs[k.place] = (SELECT p.rule_epoch FROM foreshard.partition p WHERE p.singleton AND p.rule_epoch = p_rule_epoch))
                END
            AND CASE k.expiry
                WHEN 'KEEP' THEN i.expires_at IS NULL OR (i.expires_at > v_now AND i.kind IS NOT NULL)
                WHEN 'AT' THEN p_amounts[k.place] > v_now
                ELSE true END
            AND (k.value IS NOT NULL OR i.kind IS NULL OR (length(i.value) <= 18 AND encode(i.value, 'escape') ~ '^(?:0|-?[1-9][0-9]*)$'))
            AND (SELECT true FROM foreshard.operation o WHERE o.customer = k.customer AND o.item = k.item AND o.operation = p_operations[k.place]) IS NULL
    ), stored AS (
        INSERT INTO foreshard.item (customer, item, kind, value, size, version, expires_at)
        SELECT customer, item, 'STRING', coalesce(value, total::text::bytea), coalesce(length(value), length(total::text)), version, expires_at FROM accepted
        ON CONFLICT (customer, item) DO UPDATE
        SET kind = 'STRING', value = excluded.value, fields = NULL, size = excluded.size, version = excluded.version, expires_at = excluded.expires_at
    ), remembered AS (
        INSERT INTO foreshard.operation
        SELECT customer, item, p_operations[place], v_now, version, CASE WHEN total IS NULL THEN 'DONE' ELSE 'AMOUNT' END, total FROM accepted
    ), logged AS (
        INSERT INTO foreshard.change_log
        SELECT (pg_current_xact_id()::text::bigint << 20) + place, 'WRITE', customer, item, p_epochs[place], version, v_now FROM accepted
    )
    SELECT place, 'ACCEPTED', false, CASE WHEN total IS NULL THEN 'DONE' ELSE 'AMOUNT' END, total, NULL::bytea, version, expires_at,
        NULL, NULL::bigint, NULL::bigint, NULL::bigint, NULL::boolean, NULL::boolean, NULL, NULL, NULL::bigint
    FROM accepted;
    GET DIAGNOSTICS v_done = ROW_COUNT;
    IF v_done = cardinality(p_items) THEN
        RETURN;
    END IF;

    -- The remaining writes are those without a log entry. One snapshot decides for all whether a customer is known, so that none overtakes a refused one.
    RETURN QUERY SELECT k.place, r.*
    FROM (SELECT n, p_values[n], p_expiries[n] FROM generate_series(1, cardinality(p_items)) n
        WHERE (SELECT true FROM foreshard.change_log l WHERE l.sequence = (pg_current_xact_id_if_assigned()::text::bigint << 20) + n) IS NULL
        OFFSET 0) k (place, value, expiry)
    CROSS JOIN LATERAL foreshard.apply_mutation(
        p_customers[k.place], p_items[k.place], p_item_locks[k.place], p_customer_locks[k.place], p_rule_lock, p_self, p_rule_epoch, p_rule_homes[k.place],
        CASE WHEN NOT p_only_if_known[k.place] OR foreshard.is_known(p_customers[k.place]) THEN p_epochs[k.place] ELSE 0 END,
        p_operations[k.place], p_size_limit, CASE WHEN k.value IS NULL THEN 'ADD' ELSE 'PUT' END, 'STRING', k.value, NULL,
        CASE k.expiry WHEN 'AFTER' THEN 'AT' ELSE k.expiry END, p_amounts[k.place] + CASE k.expiry WHEN 'AFTER' THEN foreshard.now_millis() ELSE 0 END,
        'ALWAYS', false, p_amounts[k.place], NULL, NULL) r
    CROSS JOIN LATERAL foreshard.number_change(k.place + length(r.outcome) * 0) n;
END
$$;

-- A SET that is alone in its transaction, for which the statement of apply_plain would take longer to start than to run. A null time to live means none.
CREATE OR REPLACE FUNCTION foreshard.apply_set(
    p_customer bytea, p_item bytea, p_item_lock bigint, p_customer_lock bigint, p_rule_home text, p_epoch bigint,
    p_operation uuid, p_value bytea, p_time_to_live bigint, p_only_if_known boolean,
    p_rule_lock bigint, p_self text, p_rule_epoch bigint, p_size_limit bigint,
    OUT outcome text, OUT repeated boolean, OUT reply text, OUT reply_amount bigint, OUT reply_text bytea,
    OUT version bigint, OUT expires_at bigint, OUT role text, OUT epoch bigint, OUT fence_epoch bigint,
    OUT fence_claim bigint, OUT closed boolean, OUT inherited boolean, OUT successor text, OUT customer_home text,
    OUT customer_epoch bigint)
LANGUAGE plpgsql AS $$
DECLARE
    v_is_locked boolean := CASE WHEN pg_advisory_xact_lock(p_item_lock) IS NOT NULL
        THEN pg_try_advisory_xact_lock_shared(p_customer_lock) AND pg_try_advisory_xact_lock_shared(p_rule_lock) END;
    v_now bigint := foreshard.now_millis();
BEGIN
    UPDATE foreshard.item i
    SET kind = 'STRING', value = p_value, fields = NULL, size = length(p_value), version = i.version + 1, expires_at = v_now + p_time_to_live
    WHERE i.customer = p_customer AND i.item = p_item AND i.version > 0
        AND CASE i.role
            WHEN 'OWNER' THEN i.epoch = p_epoch
            WHEN 'INHERIT' THEN v_is_locked AND coalesce(
                (SELECT c.home = p_self AND c.epoch = p_epoch FROM foreshard.customer_owner c WHERE c.customer = p_customer),
                p_rule_home = p_self AND p_epoch = (SELECT p.rule_epoch FROM foreshard.partition p WHERE p.singleton AND p.rule_epoch = p_rule_epoch))
            END
        AND NOT EXISTS (SELECT FROM foreshard.operation o WHERE o.customer = p_customer AND o.item = p_item AND o.operation = p_operation)
    RETURNING 'ACCEPTED', false, 'DONE', i.version, i.expires_at INTO outcome, repeated, reply, version, expires_at;
    IF FOUND THEN
        INSERT INTO foreshard.operation VALUES (p_customer, p_item, p_operation, v_now, version, reply);
        -- As in a batch, the first write has the number 1.
        INSERT INTO foreshard.change_log VALUES ((pg_current_xact_id()::text::bigint << 20) + 1, 'WRITE', p_customer, p_item, p_epoch, version, v_now);
        RETURN;
    END IF;
    SELECT r.* INTO outcome, repeated, reply, reply_amount, reply_text, version, expires_at, role, epoch, fence_epoch, fence_claim, closed, inherited,
        successor, customer_home, customer_epoch
    FROM foreshard.apply_mutation(
        p_customer, p_item, p_item_lock, p_customer_lock, p_rule_lock, p_self, p_rule_epoch, p_rule_home,
        CASE WHEN NOT p_only_if_known OR foreshard.is_known(p_customer) THEN p_epoch ELSE 0 END, p_operation, p_size_limit, 'PUT', 'STRING', p_value, NULL,
        CASE WHEN p_time_to_live IS NULL THEN 'NEVER' ELSE 'AT' END, foreshard.now_millis() + p_time_to_live, 'ALWAYS', false, 0, NULL, NULL) r;
END
$$;

-- A write that must not create its customer gets the epoch 0 unless this holds. No home has that epoch, so the write is refused.
CREATE OR REPLACE FUNCTION foreshard.is_known(p_customer bytea) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM foreshard.item i WHERE i.customer = p_customer AND (i.version > 0 OR i.role <> 'INHERIT'));
END
$$;
