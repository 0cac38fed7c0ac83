-- What a mutation does to what is there: the rules of core.store.MutationRules, to the letter.
-- In: the present content (kind null: absent). Out: the reply, and the new content if it changed. The elements of a collection are left to the caller.
CREATE OR REPLACE FUNCTION foreshard.mutate_value(
    p_mutation text, p_kind text, p_value bytea, p_expiry text, p_expires_at bigint, p_condition text, p_flag boolean, p_delta bigint, p_now bigint,
    INOUT kind text, INOUT value bytea, INOUT expires_at bigint,
    OUT changed boolean, OUT reply text, OUT reply_amount bigint, OUT reply_text bytea)
LANGUAGE plpgsql AS $$
DECLARE
    v_present boolean := kind IS NOT NULL;
    v_previous text := CASE WHEN p_flag THEN CASE WHEN kind IS NULL THEN 'NONE' ELSE 'TEXT' END END;
    v_sum record;
BEGIN
    changed := false;
    IF kind <> 'STRING' AND (p_flag OR p_mutation IN ('ADD', 'APPEND')) THEN
        reply := 'WRONG_TYPE';
        RETURN;
    END IF;
    CASE p_mutation
    WHEN 'PUT' THEN
        reply_text := CASE WHEN p_flag THEN value END;
        IF (p_condition = 'IF_ABSENT' AND v_present) OR (p_condition = 'IF_PRESENT' AND NOT v_present) THEN
            reply := coalesce(v_previous, 'NOT_PERFORMED');
            RETURN;
        END IF;
        reply := coalesce(v_previous, 'DONE');
        IF p_expiry = 'AT' AND p_expires_at <= p_now THEN
            changed := v_present;
            kind := NULL;
        ELSE
            changed := true;
            kind := p_kind;
            value := p_value;
            expires_at := CASE p_expiry WHEN 'AT' THEN p_expires_at WHEN 'KEEP' THEN expires_at END;
        END IF;
    WHEN 'DELETE' THEN
        reply_text := CASE WHEN p_flag THEN value END;
        reply := coalesce(v_previous, CASE WHEN v_present THEN 'DONE' ELSE 'NOT_PERFORMED' END);
        changed := v_present;
        kind := NULL;
    WHEN 'EXPIRE' THEN
        reply_text := CASE WHEN p_flag THEN value END;
        IF NOT v_present OR p_expiry = 'KEEP' OR (p_expiry = 'NEVER' AND expires_at IS NULL) OR NOT (CASE p_condition
            WHEN 'IF_NONE' THEN expires_at IS NULL
            WHEN 'IF_SET' THEN expires_at IS NOT NULL
            WHEN 'IF_LATER' THEN coalesce(p_expires_at > expires_at, false)
            WHEN 'IF_EARLIER' THEN coalesce(p_expires_at < expires_at, true)
            WHEN 'IF_SET_AND_EARLIER' THEN coalesce(p_expires_at < expires_at, false)
            ELSE true END) THEN
            reply := coalesce(v_previous, 'NOT_PERFORMED');
            RETURN;
        END IF;
        reply := coalesce(v_previous, 'DONE');
        changed := true;
        IF p_expiry = 'AT' AND p_expires_at <= p_now THEN
            kind := NULL;
        ELSE
            expires_at := CASE p_expiry WHEN 'AT' THEN p_expires_at END;
        END IF;
    WHEN 'ADD' THEN
        SELECT * INTO v_sum FROM foreshard.add_decimal(coalesce(value, '0'), p_delta);
        IF v_sum.failure IS NOT NULL THEN
            reply := v_sum.failure;
            RETURN;
        END IF;
        changed := true;
        reply := 'AMOUNT';
        reply_amount := v_sum.total;
        kind := 'STRING';
        value := convert_to(v_sum.total::text, 'UTF8');
    WHEN 'APPEND' THEN
        changed := true;
        reply := 'AMOUNT';
        kind := 'STRING';
        value := coalesce(value, '') || p_value;
        reply_amount := length(value);
    END CASE;
    value := CASE WHEN kind = 'STRING' THEN value END;
    expires_at := CASE WHEN kind IS NOT NULL THEN expires_at END;
END
$$;

-- What PATCH and HASH_ADD do, with the same arguments. The only name in the fields of HASH_ADD is that of its field.
CREATE OR REPLACE FUNCTION foreshard.mutate_elements(
    p_mutation text, p_kind text, p_fields jsonb, p_expiry text, p_expires_at bigint, p_condition text, p_delta bigint, p_now bigint,
    p_size_limit bigint, p_count_limit bigint,
    INOUT kind text, INOUT fields jsonb, INOUT size bigint, INOUT expires_at bigint, OUT changed boolean, OUT reply text, OUT reply_amount bigint)
LANGUAGE plpgsql AS $$
DECLARE
    v_name text;
    v_sum record;
    v_patched record;
    v_is_past boolean := p_expiry = 'AT' AND p_expires_at <= p_now;
BEGIN
    changed := false;
    IF kind <> p_kind THEN
        reply := 'WRONG_TYPE';
        RETURN;
    END IF;
    IF p_mutation = 'HASH_ADD' THEN
        v_name := (SELECT jsonb_object_keys(p_fields));
        v_sum := foreshard.add_decimal(decode(coalesce(foreshard.element_value(fields, v_name), '30'), 'hex'), p_delta);
        reply := v_sum.failure;
        IF reply IS NOT NULL THEN
            RETURN;
        END IF;
        reply_amount := v_sum.total;
        p_fields := jsonb_build_object(v_name, encode(convert_to(v_sum.total::text, 'UTF8'), 'hex'));
    END IF;
    reply := 'AMOUNT';
    IF p_kind IS NULL THEN
        reply_amount := 0;
        changed := kind IS NOT NULL AND p_condition = 'ALWAYS';
    ELSE
        v_patched := foreshard.patch_elements(p_kind, p_fields, p_condition, p_size_limit, p_count_limit, fields, size);
        reply := CASE WHEN v_patched.is_too_large THEN 'TOO_LARGE' ELSE reply END;
        reply_amount := coalesce(reply_amount, v_patched.amount);
        changed := v_patched.changed AND (kind IS NOT NULL OR NOT v_is_past);
        IF v_is_past AND v_patched.changed THEN
            -- No record will name the rows that the patch may have made.
            DELETE FROM foreshard.element e WHERE e.collection = foreshard.collection_of(v_patched.fields);
        END IF;
        fields := v_patched.fields;
        size := v_patched.size;
        kind := CASE WHEN fields IS NOT NULL THEN p_kind END;
    END IF;
    kind := CASE WHEN NOT v_is_past THEN kind END;
    expires_at := CASE WHEN kind IS NULL THEN NULL WHEN p_expiry = 'AT' THEN p_expires_at WHEN p_expiry = 'KEEP' THEN expires_at END;
END
$$;

-- See core.store.JointWrites.tiedUntil.
CREATE OR REPLACE FUNCTION foreshard.tied_until(p_held bigint, p_now bigint) RETURNS bigint LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_held IS NULL OR p_held = p_now THEN p_now WHEN p_held > p_now + 43200000 THEN p_held ELSE p_now + 86400000 END
$$;

-- One write of a batch, whose caller holds the item's lock. partitions.codec.AnswerLines describes the answer.
-- p_is_locked says whether the caller holds the customer's lock too. p_guard is null, or has the numbers of partitions.codec.FlatMutation.Guard.
-- For a write that returns a string, p_delta is the length of the longest one that a receipt keeps: see core.store.RememberedReplies.
CREATE OR REPLACE FUNCTION foreshard.apply_write(
    p_customer bytea, p_item bytea, p_customer_lock bigint, p_rule_lock bigint, p_self text, p_rule_epoch bigint, p_rule_home text, p_epoch bigint,
    p_only_if_known boolean, p_cacheable boolean, p_logs_all boolean, p_is_locked boolean, p_place integer, p_now bigint, p_size_limit bigint, p_guard bigint[],
    p_mutation text, p_kind text, p_value bytea, p_fields jsonb, p_expiry text, p_expires_at bigint, p_condition text, p_flag boolean, p_delta bigint, p_ties boolean,
    OUT answer text, OUT reply_text bytea, OUT changed boolean)
LANGUAGE plpgsql AS $$
DECLARE
    v_held foreshard.item%ROWTYPE;
    v_exists boolean;
    v_home record;
    v_customer text := ' ';
    v_pass bigint;
    v_accepts boolean;
    v_new record;
    v_present boolean;
    v_version bigint;
    v_expires_at bigint;
    v_tracked integer := 0;
    v_kind text;
    v_value bytea;
    v_fields jsonb;
    v_size bigint;
    v_keeps_value boolean;
    v_tied_until bigint;
    c_max_elements CONSTANT bigint := 250000;
BEGIN
    changed := false;
    SELECT * INTO v_held FROM foreshard.item i WHERE i.customer = p_customer AND i.item = p_item;
    IF NOT p_is_locked AND coalesce(v_held.role, 'INHERIT') = 'INHERIT' THEN
        -- The migration of a customer changes such a record under the customer's lock alone.
        PERFORM pg_advisory_xact_lock_shared(p_customer_lock);
        SELECT * INTO v_held FROM foreshard.item i WHERE i.customer = p_customer AND i.item = p_item;
    END IF;
    v_exists := FOUND;
    IF coalesce(v_held.role, 'INHERIT') = 'INHERIT' THEN
        v_home := foreshard.customer_home(p_customer, p_customer_lock, p_rule_lock, p_self, p_rule_epoch, p_rule_home);
        IF v_home.stale THEN
            answer := 'RULE';
            RETURN;
        END IF;
        v_customer := concat(v_home.home, ' ', v_home.epoch);
        v_pass := v_home.pass;
        v_accepts := v_home.home IN (p_self, 'prepared-for-move') AND v_home.epoch = p_epoch
            AND (v_held.version > 0 OR NOT p_only_if_known OR foreshard.is_known(p_customer));
    ELSE
        v_accepts := v_held.role IN ('OWNER', 'PREPARED') AND v_held.epoch = p_epoch;
    END IF;
    IF v_accepts IS NOT TRUE THEN
        answer := concat_ws(' ', 'REFUSED', coalesce(v_held.role, 'INHERIT'), coalesce(v_held.epoch, 0), coalesce(v_held.fence_epoch, 0),
            coalesce(v_held.fence_claim, 0), coalesce(v_held.closed::integer, 0), coalesce(v_held.inherited::integer, 0), coalesce(v_held.successor, ''), v_customer);
        RETURN;
    END IF;

    IF v_held.reserved_until > p_now AND v_held.reserved_by <> coalesce(p_guard[3], 0) THEN
        answer := 'RESERVED';
        RETURN;
    END IF;
    v_present := v_held.kind IS NOT NULL AND (v_held.expires_at IS NULL OR v_held.expires_at > p_now);
    v_expires_at := CASE WHEN v_present THEN v_held.expires_at END;
    v_version := coalesce(v_held.version, 0);
    IF v_version = 0 THEN
        -- A key without a record has the version floor, which is in the stamp's row: see core.store.ForgettingRules.
        v_version := coalesce((SELECT f.fence_epoch FROM foreshard.item f WHERE f.customer = '' AND f.item = ''), 0);
    END IF;
    IF v_held.role = 'PREPARED' THEN
        -- The epoch that the write carries proves the commit.
        UPDATE foreshard.item i SET role = 'OWNER' WHERE i.customer = p_customer AND i.item = p_item;
    END IF;
    IF p_guard[1] <> v_version OR p_guard[2] = (NOT v_present)::integer THEN
        answer := concat('+NOT_PERFORMED ', v_version, ' 0 ', v_expires_at);
        RETURN;
    END IF;

    IF p_logs_all AND p_kind NOT IN ('STRING', 'HASH') THEN
        answer := concat('+NOT_UPGRADED ', v_version, ' 0 ', v_expires_at);
        RETURN;
    ELSIF p_mutation = 'CHECK' THEN
        answer := concat('+AMOUNT ', v_version, ' 0 ', v_expires_at, ' 0');
        RETURN;
    END IF;

    -- A large value is read and written again as soon as it passes through a function's result, so it is handed over only where it is needed.
    v_kind := CASE WHEN v_present THEN v_held.kind END;
    IF p_mutation IN ('PATCH', 'HASH_ADD') THEN
        v_new := foreshard.mutate_elements(
            p_mutation, p_kind, p_fields, p_expiry, p_expires_at, p_condition, p_delta, p_now, p_size_limit, c_max_elements,
            v_kind, CASE WHEN v_kind = p_kind THEN v_held.fields END, CASE WHEN v_present THEN v_held.size ELSE 0 END, v_expires_at);
        v_keeps_value := p_kind IS NULL AND v_new.kind IS NOT NULL;
        v_fields := CASE WHEN v_new.kind IS NOT NULL THEN v_new.fields END;
        v_size := CASE WHEN v_new.kind IS NULL THEN 0 ELSE v_new.size END;
    ELSE
        v_new := foreshard.mutate_value(
            p_mutation, p_kind, p_value, p_expiry, p_expires_at, p_condition, p_flag, p_delta, p_now,
            v_kind, CASE WHEN v_present AND (p_flag OR p_mutation IN ('ADD', 'APPEND')) THEN v_held.value END, v_expires_at);
        v_keeps_value := p_mutation = 'EXPIRE' AND v_new.kind IS NOT NULL;
        reply_text := v_new.reply_text;
        v_value := v_new.value;
        v_size := CASE WHEN v_keeps_value THEN v_held.size ELSE coalesce(length(v_value), 0) END;
        IF v_new.changed AND p_mutation = 'PUT' AND v_new.kind <> 'STRING' THEN
            v_fields := p_fields;
            v_size := (SELECT sum(length(key) + length(value)) / 2 FROM jsonb_each_text(p_fields));
        END IF;
        IF v_new.changed AND (v_size > p_size_limit OR (v_size >= c_max_elements
                AND foreshard.element_count(v_fields) > greatest(c_max_elements, foreshard.element_count(CASE WHEN v_present THEN v_held.fields END)))) THEN
            reply_text := NULL;
            answer := concat('+TOO_LARGE ', v_version, ' 0 ', v_expires_at);
            RETURN;
        END IF;
        v_fields := foreshard.store_elements(p_kind, v_fields, v_size);
    END IF;
    changed := v_new.changed;
    IF p_ties THEN
        v_tied_until := foreshard.tied_until(v_held.tied_until, p_now);
    END IF;
    IF changed THEN
        v_version := v_version + 1;
        v_expires_at := v_new.expires_at;
        IF v_pass IS NULL THEN
            v_tracked := greatest(v_held.tracked - 1, p_logs_all::integer);
        ELSE
            INSERT INTO foreshard.written_key VALUES (p_customer, v_pass, p_item) ON CONFLICT DO NOTHING;
        END IF;
        IF v_exists THEN
            UPDATE foreshard.item i
            SET kind = v_new.kind, value = CASE WHEN v_keeps_value THEN i.value ELSE v_value END, fields = CASE WHEN v_keeps_value THEN i.fields ELSE v_fields END,
                size = v_size, version = v_version, expires_at = v_expires_at, tracked = v_tracked, tied_until = coalesce(v_tied_until, i.tied_until)
            WHERE i.customer = p_customer AND i.item = p_item;
        ELSE
            INSERT INTO foreshard.item (customer, item, kind, value, fields, size, version, expires_at, tracked, tied_until)
            VALUES (p_customer, p_item, v_new.kind, v_value, v_fields, v_size, v_version, v_expires_at, v_tracked, v_tied_until);
        END IF;
        IF p_logs_all OR coalesce(v_held.tracked > 0, p_cacheable) THEN
            INSERT INTO foreshard.change_log VALUES ((pg_current_xact_id()::text::bigint << 20) + p_place, 'WRITE', p_customer, p_item, p_epoch, v_version, p_now);
        END IF;
    ELSIF v_exists AND v_tied_until <> coalesce(v_held.tied_until, 0) THEN
        UPDATE foreshard.item i SET tied_until = v_tied_until WHERE i.customer = p_customer AND i.item = p_item;
    ELSIF v_exists AND current_setting('synchronous_standby_names') <> '' THEN
        -- A client may find a write done that is committed without being at the standby. A row's lock is logged, so this commit waits for the standby too.
        PERFORM FROM foreshard.item i WHERE i.customer = p_customer AND i.item = p_item FOR KEY SHARE;
    END IF;
    answer := concat('+', v_new.reply, ' ', v_version, ' ', v_tracked, ' ', v_expires_at, ' ', coalesce(v_new.reply_amount, length(reply_text)), ' ',
        CASE WHEN length(reply_text) > p_delta THEN ('x' || encode(sha256(reply_text), 'hex'))::bit(52)::bigint END);
END
$$;

-- A write that must not create its customer is refused unless this holds.
CREATE OR REPLACE FUNCTION foreshard.is_known(p_customer bytea) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM foreshard.item i WHERE i.customer = p_customer AND (i.version > 0 OR i.role <> 'INHERIT'));
END
$$;
