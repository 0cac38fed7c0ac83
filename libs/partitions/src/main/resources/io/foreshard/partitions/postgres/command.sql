-- What a command of an executor does: the rules of core.store.CommandRules, to the letter.
-- outcome: DONE, REFUSED, RULE if the caller went by an outdated rule, or BUSY if a freeze would have to wait for writes
-- while other commands of its transaction wait for it.
CREATE OR REPLACE FUNCTION foreshard.obey_command(
    p_customer bytea, p_item bytea, p_item_lock bigint, p_customer_lock bigint, p_rule_lock bigint, p_self text,
    p_rule_epoch bigint, p_rule_home text, p_command text, p_epoch bigint, p_claim bigint, p_successor text,
    p_as_of bigint, p_version bigint, p_kind text, p_value bytea, p_fields jsonb, p_size bigint, p_expires_at bigint,
    p_has_copy boolean, p_alone boolean,
    OUT outcome text, OUT version bigint, OUT role text, OUT epoch bigint, OUT fence_epoch bigint,
    OUT fence_claim bigint, OUT closed boolean, OUT inherited boolean, OUT successor text)
LANGUAGE plpgsql AS $$
DECLARE
    v_held foreshard.item%ROWTYPE;
    v_home record;
    v_owns boolean;
    v_epoch bigint;
    v_same boolean;
    v_frozen boolean;
    v_released boolean;
    v_done boolean := false;
    v_take boolean := false;
    v_delete boolean := false;
    v_log boolean := false;
    v_sequence bigint;
BEGIN
    -- A writer holds this lock until the commit: waiting for it drains the writes in flight.
    IF p_alone OR p_command <> 'FREEZE' THEN
        PERFORM pg_advisory_xact_lock(p_item_lock);
    ELSIF NOT pg_try_advisory_xact_lock(p_item_lock) THEN
        outcome := 'BUSY';
        RETURN;
    END IF;
    SELECT * INTO v_held FROM foreshard.item i WHERE i.customer = p_customer AND i.item = p_item;
    IF coalesce(v_held.role, 'INHERIT') = 'INHERIT' THEN
        v_home := foreshard.customer_home(p_customer, p_customer_lock, p_rule_lock, p_self, p_rule_epoch, p_rule_home);
        -- The migration of a customer changes such a record under the customer's lock alone.
        SELECT * INTO v_held FROM foreshard.item i WHERE i.customer = p_customer AND i.item = p_item;
    END IF;
    version := coalesce(v_held.version, 0);
    role := coalesce(v_held.role, 'INHERIT');
    epoch := coalesce(v_held.epoch, 0);
    fence_epoch := coalesce(v_held.fence_epoch, 0);
    fence_claim := coalesce(v_held.fence_claim, 0);
    closed := coalesce(v_held.closed, false);
    inherited := coalesce(v_held.inherited, false);
    successor := v_held.successor;
    outcome := 'REFUSED';
    v_owns := role = 'OWNER';
    v_epoch := epoch;
    IF role = 'INHERIT' THEN
        IF v_home.stale THEN
            outcome := 'RULE';
            RETURN;
        END IF;
        v_owns := v_home.home = p_self;
        v_epoch := v_home.epoch;
    END IF;

    v_same := p_epoch = fence_epoch;
    IF p_epoch < fence_epoch OR p_epoch = 0
        OR (v_same AND (p_claim < fence_claim OR (closed AND p_command NOT IN ('THAW', 'DROP')))) THEN
        RETURN;
    END IF;
    -- See core.store.Horizon. It is read after the record, whose fence it may have replaced.
    IF NOT v_same AND p_command IN ('FREEZE', 'INSTALL_SHADOW')
        AND p_epoch <= (SELECT h.size FROM foreshard.item h WHERE h.customer = '' AND h.item = '') THEN
        RETURN;
    END IF;
    v_frozen := role = 'FROZEN';
    v_released := role = 'RELEASED' AND epoch = p_epoch;
    CASE p_command
    WHEN 'INSTALL_SHADOW' THEN
        IF role = 'PREPARED' AND epoch = p_epoch THEN
            v_done := true;
        ELSIF role IN ('RELEASED', 'SHADOW', 'PREPARED') OR (role = 'INHERIT' AND NOT (v_owns AND version > 0)) THEN
            v_done := true;
            v_take := p_version > version;
            role := 'SHADOW';
            inherited := false;
            successor := NULL;
        END IF;
    WHEN 'FREEZE' THEN
        IF v_frozen OR v_released THEN
            v_done := v_same OR v_released;
        ELSIF v_owns AND p_epoch > v_epoch THEN
            v_done := true;
            v_log := true;
            inherited := role = 'INHERIT';
            role := 'FROZEN';
            epoch := v_epoch;
        END IF;
    WHEN 'PREPARE' THEN
        -- Without a copy the store has to hold the final version already.
        IF role = 'SHADOW' AND v_same AND (p_version = version OR (p_has_copy AND p_version > version)) THEN
            v_done := true;
            v_take := p_has_copy;
            role := 'PREPARED';
            epoch := p_epoch;
        ELSE
            v_done := role IN ('PREPARED', 'OWNER') AND epoch = p_epoch;
        END IF;
    WHEN 'ACTIVATE' THEN
        v_done := role IN ('PREPARED', 'OWNER') AND epoch = p_epoch;
        role := CASE WHEN v_done THEN 'OWNER' ELSE role END;
    WHEN 'RELEASE' THEN
        v_done := v_released;
        IF v_frozen AND v_same THEN
            v_done := true;
            role := 'RELEASED';
            epoch := p_epoch;
            inherited := false;
            successor := p_successor;
        END IF;
    WHEN 'DELETE_RELEASED' THEN
        v_done := v_released;
        v_delete := v_released;
    WHEN 'THAW' THEN
        v_done := NOT v_frozen OR v_same;
        IF v_frozen AND v_same THEN
            role := CASE WHEN inherited THEN 'INHERIT' ELSE 'OWNER' END;
            inherited := false;
        END IF;
    WHEN 'DROP' THEN
        v_done := true;
        IF role IN ('SHADOW', 'PREPARED') AND v_same THEN
            v_delete := true;
            role := 'RELEASED';
        END IF;
    END CASE;
    IF NOT v_done THEN
        RETURN;
    END IF;

    outcome := 'DONE';
    fence_epoch := p_epoch;
    fence_claim := p_claim;
    closed := p_command IN ('THAW', 'DROP');
    IF v_take OR v_delete THEN
        version := CASE WHEN v_take THEN p_version ELSE 0 END;
        p_fields := foreshard.store_elements(p_kind, p_fields, p_size);
        INSERT INTO foreshard.item AS i
            (customer, item, kind, value, fields, size, version, expires_at, role, epoch, fence_epoch, fence_claim, closed,
            inherited, successor, shadow_as_of)
        VALUES (p_customer, p_item, p_kind, p_value, p_fields, coalesce(p_size, 0), obey_command.version, p_expires_at,
            obey_command.role, obey_command.epoch, p_epoch, p_claim, obey_command.closed,
            obey_command.inherited, obey_command.successor, p_as_of)
        ON CONFLICT (customer, item) DO UPDATE SET
            kind = excluded.kind, value = excluded.value, fields = excluded.fields, size = excluded.size,
            version = excluded.version, expires_at = excluded.expires_at, role = excluded.role, epoch = excluded.epoch,
            fence_epoch = excluded.fence_epoch, fence_claim = excluded.fence_claim, closed = excluded.closed,
            inherited = excluded.inherited, successor = excluded.successor,
            shadow_as_of = CASE WHEN v_delete THEN 0 ELSE greatest(i.shadow_as_of, excluded.shadow_as_of) END,
            shadow_reads = CASE WHEN i.fence_epoch = excluded.fence_epoch THEN i.shadow_reads ELSE 0 END;
    ELSE
        INSERT INTO foreshard.item AS i
            (customer, item, role, epoch, fence_epoch, fence_claim, closed, inherited, successor, shadow_as_of)
        VALUES (p_customer, p_item, obey_command.role, obey_command.epoch, p_epoch, p_claim,
            obey_command.closed, obey_command.inherited, obey_command.successor, p_as_of)
        ON CONFLICT (customer, item) DO UPDATE SET
            role = excluded.role, epoch = excluded.epoch, fence_epoch = excluded.fence_epoch,
            fence_claim = excluded.fence_claim, closed = excluded.closed, inherited = excluded.inherited,
            successor = excluded.successor, shadow_as_of = greatest(i.shadow_as_of, excluded.shadow_as_of),
            shadow_reads = CASE WHEN i.fence_epoch = excluded.fence_epoch THEN i.shadow_reads ELSE 0 END;
    END IF;
    IF v_log THEN
        -- Several commands may share this transaction.
        v_sequence := pg_current_xact_id()::text::bigint << 20;
        INSERT INTO foreshard.change_log
        SELECT coalesce(max(l.sequence) + 1, v_sequence), 'FREEZE', p_customer, p_item, obey_command.epoch,
            obey_command.version, foreshard.now_millis()
        FROM foreshard.change_log l WHERE l.sequence >= v_sequence AND l.sequence < v_sequence + (1 << 20);
    END IF;
END
$$;

-- A customer's entry. True if it is so now.
CREATE OR REPLACE FUNCTION foreshard.assign_customer(
    p_customer bytea, p_customer_lock bigint, p_rule_lock bigint, p_home text, p_epoch bigint)
RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_known record;
    v_epoch bigint;
    v_item bytea;
BEGIN
    -- Waits for the writes in flight that were judged by what holds so far.
    PERFORM pg_advisory_xact_lock(p_customer_lock);
    PERFORM pg_advisory_xact_lock_shared(p_rule_lock);
    SELECT c.home, c.epoch INTO v_known FROM foreshard.customer_owner c WHERE c.customer = p_customer;
    IF FOUND THEN
        IF v_known.home = p_home AND v_known.epoch = p_epoch THEN
            RETURN true;
        END IF;
        v_epoch := v_known.epoch;
    ELSE
        SELECT p.rule_epoch INTO v_epoch FROM foreshard.partition p WHERE p.singleton;
    END IF;
    IF p_epoch <= v_epoch THEN
        RETURN false;
    END IF;
    SELECT i.item INTO v_item FROM foreshard.item i WHERE i.customer = p_customer AND i.version > 0 ORDER BY i.item LIMIT 1;
    IF FOUND THEN
        -- The reason for the refusal must not be forgotten, so it gets core.store.ForgettingRules.PIN.
        UPDATE foreshard.item i SET fence_epoch = 1, closed = true
        WHERE i.customer = p_customer AND i.item = v_item AND i.role = 'INHERIT' AND i.fence_epoch = 0;
        RETURN false;
    END IF;
    -- See core.store.Horizon. It is read after the records, which it may have replaced.
    IF p_epoch <= (SELECT h.expires_at FROM foreshard.item h WHERE h.customer = '' AND h.item = '') THEN
        RETURN false;
    END IF;
    INSERT INTO foreshard.customer_owner VALUES (p_customer, p_home, p_epoch)
    ON CONFLICT (customer) DO UPDATE SET home = excluded.home, epoch = excluded.epoch;
    RETURN true;
END
$$;

-- A read of a shadow, counted for its attempt; no row in any other role.
CREATE OR REPLACE FUNCTION foreshard.read_shadow(p_customer bytea, p_item bytea)
RETURNS SETOF foreshard.item LANGUAGE sql AS $$
    UPDATE foreshard.item i SET shadow_reads = i.shadow_reads + 1
    WHERE i.customer = p_customer AND i.item = p_item AND i.role = 'SHADOW'
    RETURNING i.*
$$;

-- Calls what clients and executors call, and takes it back: the first call of a function on a connection takes ten times as long as the next.
CREATE OR REPLACE FUNCTION foreshard.warm_up() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_partition foreshard.partition%ROWTYPE;
    v_lock bigint := pg_backend_pid();
    v_item bytea := int8send(v_lock); -- its own: nobody else's warming up waits for this one
BEGIN
    SELECT * INTO STRICT v_partition FROM foreshard.partition WHERE singleton;
    -- The second write of an item goes the way of all that are not plain.
    PERFORM foreshard.apply_batch(
        gen_random_uuid(), 1, 1::bigint << 62, 0, v_partition.partition_id, v_partition.rule_epoch, v_lock, 1, ARRAY[v_lock], '{1}', '{"",""}', ARRAY[v_item, v_item],
        ARRAY[v_lock, v_lock], array_fill(v_partition.partition_id, '{2}'), array_fill(v_partition.rule_epoch, '{2}'), '{NULL,1}', '{f,f}', '{f,f}', '{f,f}', '{0,0}', '{f,f}',
        '{ADD,ADD}', NULL, NULL, NULL, '{KEEP,KEEP}', NULL, NULL, '{f,f}', '{0,0}', NULL);
    PERFORM foreshard.obey_command(
        '', v_item, v_lock, v_lock, v_lock, v_partition.partition_id, v_partition.rule_epoch, v_partition.partition_id,
        'THAW', 1, 1, NULL, 0, 0, NULL, NULL, NULL, 0, NULL, false, true);
    RAISE EXCEPTION 'taken back';
EXCEPTION WHEN raise_exception OR no_data_found THEN
    NULL;
END
$$;
