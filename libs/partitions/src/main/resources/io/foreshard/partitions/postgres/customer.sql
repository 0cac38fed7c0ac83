-- What the migration of a customer asks of a store: core.customers.CustomerStore. The rules are the caller's.
CREATE OR REPLACE FUNCTION foreshard.customer_record(
    p_customer bytea,
    OUT customer_home text, OUT customer_epoch bigint, OUT transfer bytea, OUT pass bigint, OUT fence bigint, OUT rule_epoch bigint, OUT rule_partitions text)
LANGUAGE sql STABLE AS $$
    SELECT c.home, c.epoch, c.transfer, coalesce(c.pass, 0),
        greatest(0, (SELECT f.epoch FROM foreshard.customer_fence f WHERE f.customer = p_customer),
            (SELECT h.size FROM foreshard.item h WHERE h.customer = '' AND h.item = '')),
        p.rule_epoch, p.rule_partitions
    FROM foreshard.partition p LEFT JOIN foreshard.customer_owner c ON c.customer = p_customer WHERE p.singleton
$$;

-- Returns a name of CustomerStore.Status. The arrays have an element for each key of the work, whose version is 0 if it comes without a copy.
CREATE OR REPLACE FUNCTION foreshard.swap_customer(
    p_customer bytea, p_customer_lock bigint, p_rule_lock bigint, p_rule_epoch bigint,
    p_seen_home text, p_seen_epoch bigint, p_seen_transfer bytea, p_seen_pass bigint, p_seen_fence bigint,
    p_home text, p_epoch bigint, p_transfer bytea, p_pass bigint, p_fence bigint,
    p_work text, p_attempt bigint, p_items bytea[], p_item_locks bigint[],
    p_versions bigint[], p_kinds text[], p_values bytea[], p_fields text[], p_sizes bigint[], p_expiries bigint[], p_pins boolean[])
RETURNS text LANGUAGE plpgsql SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    v_held record;
BEGIN
    -- Only the keys with a role of their own are used without the customer's lock. Their locks come first, as in a batch of writes.
    PERFORM pg_advisory_xact_lock(l.item_lock) FROM (
        SELECT k.item_lock FROM unnest(p_items, p_item_locks) AS k(item, item_lock)
        WHERE (SELECT i.role <> 'INHERIT' FROM foreshard.item i WHERE i.customer = p_customer AND i.item = k.item) ORDER BY 1 OFFSET 0) l;
    PERFORM pg_advisory_xact_lock(p_customer_lock), pg_advisory_xact_lock_shared(p_rule_lock);
    SELECT * INTO v_held FROM foreshard.customer_record(p_customer);
    IF (v_held.customer_home, v_held.customer_epoch, v_held.transfer, v_held.pass, v_held.fence, v_held.rule_epoch)
        IS DISTINCT FROM (p_seen_home, p_seen_epoch, p_seen_transfer, p_seen_pass, p_seen_fence, p_rule_epoch) THEN
        RETURN 'OUTDATED';
    END IF;

    IF p_work = 'INSTALL' THEN
        IF EXISTS (SELECT FROM unnest(p_items, p_versions) AS k(item, version) WHERE k.version > 0
            AND (SELECT i.role NOT IN ('INHERIT', 'RELEASED') FROM foreshard.item i WHERE i.customer = p_customer AND i.item = k.item)) THEN
            RETURN 'CONFLICT';
        END IF;
        INSERT INTO foreshard.item AS i (customer, item, version, kind, value, fields, size, expires_at, role, fence_epoch, fence_claim, closed, tracked)
        SELECT p_customer, k.item, k.version, k.kind, k.value, foreshard.store_elements(k.kind, k.fields::jsonb, k.size), k.size, k.expires_at,
            CASE k.version WHEN 0 THEN 'RELEASED' ELSE 'INHERIT' END,
            k.pin::integer, 0, k.pin, 0
        FROM unnest(p_items, p_versions, p_kinds, p_values, p_fields, p_sizes, p_expiries, p_pins) AS k(item, version, kind, value, fields, size, expires_at, pin)
        ON CONFLICT (customer, item) DO UPDATE
        SET version = excluded.version, kind = excluded.kind, value = excluded.value, fields = excluded.fields, size = excluded.size,
            expires_at = excluded.expires_at, role = excluded.role, epoch = 0, successor = NULL, tracked = 0,
            fence_epoch = CASE WHEN i.fence_epoch > 0 THEN greatest(i.fence_epoch, p_attempt) ELSE excluded.fence_epoch END,
            fence_claim = CASE WHEN i.fence_epoch > 0 THEN 1 ELSE 0 END, closed = i.fence_epoch > 0 OR excluded.closed
        WHERE excluded.version > 0 OR (i.role = 'INHERIT' AND i.version = 0);
    ELSIF p_work IN ('DELETE', 'CLEAR') THEN
        DELETE FROM foreshard.item i WHERE i.customer = p_customer AND i.item = ANY (p_items) AND i.fence_epoch = 0
            AND CASE i.role WHEN 'INHERIT' THEN i.version > 0 WHEN 'RELEASED' THEN p_work = 'CLEAR' AND i.version = 0 END;
        UPDATE foreshard.item i
        SET version = 0, kind = NULL, value = NULL, fields = NULL, size = 0, expires_at = NULL, role = 'INHERIT', epoch = 0, successor = NULL,
            fence_epoch = greatest(i.fence_epoch, CASE p_work WHEN 'CLEAR' THEN p_attempt END),
            fence_claim = CASE p_work WHEN 'CLEAR' THEN 1 ELSE i.fence_claim END, closed = i.closed OR p_work = 'CLEAR'
        WHERE i.customer = p_customer AND i.item = ANY (p_items)
            AND CASE i.role WHEN 'INHERIT' THEN i.version > 0 WHEN 'RELEASED' THEN p_work = 'CLEAR' AND i.version = 0 END;
    ELSIF p_work = 'GATHER' THEN
        UPDATE foreshard.item i SET role = 'INHERIT', epoch = 0, fence_epoch = greatest(i.fence_epoch, p_attempt), fence_claim = 1, closed = true
        WHERE i.customer = p_customer AND i.item = ANY (p_items) AND i.role = 'OWNER' AND i.epoch < p_attempt;
    END IF;

    -- The record is written even if it stays the same, so that the commit waits for the standby.
    IF p_home IS NULL THEN
        DELETE FROM foreshard.customer_owner c WHERE c.customer = p_customer;
    ELSE
        INSERT INTO foreshard.customer_owner VALUES (p_customer, p_home, p_epoch, p_transfer, p_pass)
        ON CONFLICT (customer) DO UPDATE SET home = excluded.home, epoch = excluded.epoch, transfer = excluded.transfer, pass = excluded.pass;
    END IF;
    UPDATE foreshard.customer_fence f SET epoch = p_fence WHERE f.customer = p_customer;
    IF NOT FOUND AND p_fence > p_seen_fence THEN
        INSERT INTO foreshard.customer_fence VALUES (p_customer, p_fence);
    END IF;
    IF p_pass = 0 AND p_seen_pass > 0 THEN
        DELETE FROM foreshard.written_key w WHERE w.customer = p_customer;
    END IF;
    RETURN 'DONE';
END
$$;
