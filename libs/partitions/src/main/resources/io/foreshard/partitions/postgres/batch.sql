-- A batch of clients' writes, with its receipt. The answers have a line for each write, which partitions.codec.AnswerLines describes. They are null if the batch
-- has come too late. The arrays have an element for each write, except for these two:
--   p_item_locks  is sorted, so that two batches never wait for each other.
--   p_plain       has the places of the writes that one statement may do together: an unconditional SET of a string, or an INCR whose sum cannot overflow,
--                 which is the first write of its item. That statement does only what certainly succeeds, so apply_write remains the only place that refuses.
-- p_previous is the place of the write before it of the same item, or null. p_joins is the number of the next writes that take effect only together with it.
-- p_ties says that it is joined with a write of another key. Joined writes are plain only if all of them are.
CREATE OR REPLACE FUNCTION foreshard.apply_batch(
    p_sender uuid, p_number bigint, p_deadline bigint, p_kept_until bigint, p_self text, p_rule_epoch bigint, p_rule_lock bigint, p_size_limit bigint,
    p_item_locks bigint[], p_plain bigint[], p_customers bytea[], p_items bytea[], p_customer_locks bigint[], p_rule_homes text[], p_epochs bigint[],
    p_previous bigint[], p_follows boolean[], p_only_if_known boolean[], p_cacheable boolean[], p_joins bigint[], p_ties boolean[],
    p_mutations text[], p_kinds text[], p_values bytea[], p_fields text[], p_expiries text[], p_expiry_millis bigint[], p_conditions text[],
    p_flags boolean[], p_amounts bigint[], p_guards text[],
    OUT answers text, OUT texts bytea)
LANGUAGE plpgsql AS $$
DECLARE
    -- Release 0.6 caches without asking for that, and may run for as long as this table of its own exists.
    v_logs_all boolean := to_regclass('foreshard.operation') IS NOT NULL;
    v_lock bigint;
    v_is_locked boolean := true;
    v_now bigint;
    v_places bigint[];
    v_plain_lines text[];
    v_lines text[];
    v_write record;
    v_has_effect boolean := false;
    v_texts bytea[];
    v_kept_texts bytea;
    v_customers bytea[];
    v_checks text[];
    v_verdict text;
    v_guard bigint[];
BEGIN
    -- An assignment is evaluated without starting the executor, unlike PERFORM.
    FOREACH v_lock IN ARRAY p_item_locks LOOP
        v_is_locked := pg_advisory_xact_lock(v_lock) IS NOT NULL;
    END LOOP;
    v_now := foreshard.now_millis();
    IF v_now > p_deadline THEN
        RETURN;
    END IF;

    -- An item with a role of its own must not wait for these locks. If one is taken, apply_write waits on behalf of the items that need it.
    FOREACH v_lock IN ARRAY p_customer_locks || p_rule_lock LOOP
        v_is_locked := v_is_locked AND pg_try_advisory_xact_lock_shared(v_lock);
    END LOOP;
    -- The statement for many writes takes longer to start than this one takes in all. It does the most frequent single write: a SET over an untracked record.
    IF p_plain = '{1}' AND cardinality(p_items) = 1 AND p_mutations[1] = 'PUT' AND p_expiries[1] IN ('NEVER', 'AFTER') AND NOT v_logs_all THEN
        UPDATE foreshard.item i
        SET kind = 'STRING', value = p_values[1], size = length(p_values[1]), version = i.version + 1,
            expires_at = CASE p_expiries[1] WHEN 'AFTER' THEN v_now + p_expiry_millis[1] END
        WHERE i.customer = p_customers[1] AND i.item = p_items[1] AND i.version > 0 AND i.tracked = 0 AND i.fields IS NULL
            AND (i.reserved_by IS NULL OR i.reserved_until <= v_now) AND CASE i.role
            WHEN 'OWNER' THEN i.epoch = p_epochs[1]
            WHEN 'INHERIT' THEN v_is_locked AND coalesce(
                (SELECT c.home = p_self AND c.epoch = p_epochs[1] FROM foreshard.customer_owner c WHERE c.customer = p_customers[1]),
                p_rule_homes[1] = p_self AND p_epochs[1] = (SELECT p.rule_epoch FROM foreshard.partition p WHERE p.singleton AND p.rule_epoch = p_rule_epoch))
            END
        RETURNING ARRAY[concat('+DONE ', i.version, ' 0 ', i.expires_at, ' ')] INTO v_lines;
        v_has_effect := FOUND;
    END IF;

    IF cardinality(p_plain) > 0 AND NOT v_has_effect THEN
        -- This statement takes its snapshot after the locks. OFFSET 0 keeps the look-up by key, whatever the statistics say.
        WITH certain AS MATERIALIZED (
            SELECT n,
                coalesce(nullif(i.version, 0), (SELECT f.fence_epoch FROM foreshard.item f WHERE f.customer = '' AND f.item = ''), 0) + 1 AS version,
                CASE WHEN p_mutations[n] = 'ADD' THEN coalesce(encode(i.value, 'escape')::bigint, 0) + p_amounts[n] END AS total,
                CASE p_expiries[n] WHEN 'KEEP' THEN i.expires_at WHEN 'AT' THEN p_expiry_millis[n] WHEN 'AFTER' THEN v_now + p_expiry_millis[n] END AS expires_at,
                greatest(i.tracked - 1, v_logs_all::integer) AS tracked,
                v_logs_all OR coalesce(i.tracked > 0, p_cacheable[n]) AS is_logged,
                CASE WHEN p_ties[n] THEN foreshard.tied_until(i.tied_until, v_now) ELSE i.tied_until END AS tied_until
            FROM unnest(p_plain) n
            LEFT JOIN LATERAL (SELECT * FROM foreshard.item i WHERE i.customer = p_customers[n] AND i.item = p_items[n] OFFSET 0) i ON true
            WHERE CASE coalesce(i.role, 'INHERIT')
                    WHEN 'OWNER' THEN i.epoch = p_epochs[n]
                    WHEN 'INHERIT' THEN v_is_locked AND (i.version > 0 OR NOT p_only_if_known[n] OR foreshard.is_known(p_customers[n])) AND coalesce(
                        (SELECT c.home = p_self AND c.epoch = p_epochs[n] FROM foreshard.customer_owner c WHERE c.customer = p_customers[n]),
                        p_rule_homes[n] = p_self AND p_epochs[n] = (SELECT p.rule_epoch FROM foreshard.partition p WHERE p.singleton AND p.rule_epoch = p_rule_epoch))
                    END
                AND i.fields IS NULL AND (i.reserved_by IS NULL OR i.reserved_until <= v_now)
                AND CASE p_expiries[n]
                    WHEN 'KEEP' THEN i.expires_at IS NULL OR (i.expires_at > v_now AND i.kind IS NOT NULL)
                    WHEN 'AT' THEN p_expiry_millis[n] > v_now
                    ELSE true END
                AND (p_mutations[n] = 'PUT' OR i.kind IS NULL OR (length(i.value) <= 18 AND encode(i.value, 'escape') ~ '^(?:0|-?[1-9][0-9]*)$'))
        ), accepted AS MATERIALIZED (
            SELECT * FROM certain WHERE (NOT p_follows[n] AND p_joins[n] = 0) OR (SELECT count(*) FROM certain) = cardinality(p_plain)
        ), stored AS (
            INSERT INTO foreshard.item (customer, item, kind, value, size, version, expires_at, tracked, tied_until)
            SELECT p_customers[n], p_items[n], 'STRING', coalesce(p_values[n], total::text::bytea), coalesce(length(p_values[n]), length(total::text)),
                version, expires_at, tracked, tied_until
            FROM accepted
            ON CONFLICT (customer, item) DO UPDATE SET kind = 'STRING', value = excluded.value, size = excluded.size,
                version = excluded.version, expires_at = excluded.expires_at, tracked = excluded.tracked, tied_until = excluded.tied_until
        ), logged AS (
            INSERT INTO foreshard.change_log
            SELECT (pg_current_xact_id()::text::bigint << 20) + n, 'WRITE', p_customers[n], p_items[n], p_epochs[n], version, v_now FROM accepted WHERE is_logged
        )
        SELECT array_agg(n), array_agg(concat(CASE WHEN total IS NULL THEN '+DONE ' ELSE '+AMOUNT ' END, version, ' ', tracked, ' ', expires_at, ' ', total)),
            array_agg(p_customers[n]) FILTER (WHERE total IS NOT NULL)
        INTO v_places, v_plain_lines, v_customers FROM accepted;

        v_has_effect := v_places IS NOT NULL;
        FOR i IN 1..coalesce(cardinality(v_places), 0) LOOP
            v_lines[v_places[i]] := v_plain_lines[i];
        END LOOP;
    END IF;

    FOR n IN 1..CASE WHEN cardinality(v_places) = cardinality(p_items) THEN 0 ELSE cardinality(p_items) END LOOP
        IF p_joins[n] > 0 AND v_lines[n] IS NULL AND (NOT p_follows[n] OR v_lines[n - 1] LIKE '+%') THEN
            -- See core.store.JointWrites.
            v_checks := NULL;
            FOR m IN n..n + p_joins[n] LOOP
                v_checks := v_checks || CASE WHEN v_lines[p_previous[m]] NOT LIKE '+%' THEN 'SKIPPED' ELSE (foreshard.apply_write(
                    p_customers[m], p_items[m], p_customer_locks[m], p_rule_lock, p_self, p_rule_epoch, p_rule_homes[m], p_epochs[m], p_only_if_known[m],
                    false, v_logs_all, v_is_locked, m, v_now, p_size_limit, p_guards[m]::bigint[], 'CHECK', p_kinds[m],
                    NULL, NULL, NULL, NULL, NULL, false, 0, false)).answer END;
            END LOOP;
            v_verdict := (SELECT split_part(c, ' ', 1) FROM unnest(v_checks) c WHERE c NOT LIKE '+AMOUNT%' ORDER BY c LIKE '+%' LIMIT 1);
            FOR m IN 0..CASE WHEN v_verdict IS NULL THEN -1 ELSE p_joins[n] END LOOP
                v_lines[n + m] := CASE WHEN v_checks[m + 1] NOT LIKE '+%' THEN v_checks[m + 1] WHEN v_verdict NOT LIKE '+%' THEN 'SKIPPED'
                    ELSE regexp_replace(v_checks[m + 1], '^[^ ]+', v_verdict) END;
            END LOOP;
        END IF;
        CONTINUE WHEN v_lines[n] IS NOT NULL;
        IF p_follows[n] AND v_lines[n - 1] NOT LIKE '+%' OR v_lines[p_previous[n]] NOT LIKE '+%' THEN
            v_lines[n] := 'SKIPPED';
        ELSE
            v_write := foreshard.apply_write(
                p_customers[n], p_items[n], p_customer_locks[n], p_rule_lock, p_self, p_rule_epoch, p_rule_homes[n], p_epochs[n], p_only_if_known[n],
                p_cacheable[n], v_logs_all, v_is_locked, n, v_now, p_size_limit, p_guards[n]::bigint[], p_mutations[n], p_kinds[n], p_values[n], p_fields[n]::jsonb,
                CASE p_expiries[n] WHEN 'AFTER' THEN 'AT' ELSE p_expiries[n] END, p_expiry_millis[n] + CASE p_expiries[n] WHEN 'AFTER' THEN v_now ELSE 0 END,
                p_conditions[n], p_flags[n], p_amounts[n], p_ties[n]);
            v_lines[n] := v_write.answer;
            v_has_effect := v_has_effect OR v_write.changed;
            IF v_write.reply_text IS NOT NULL THEN
                v_texts := v_texts || v_write.reply_text;
                IF length(v_write.reply_text) <= p_amounts[n] THEN
                    v_kept_texts := coalesce(v_kept_texts, '') || v_write.reply_text;
                END IF;
            END IF;
            IF v_write.answer LIKE '+TEXT%' OR v_write.answer LIKE '+AMOUNT%' THEN
                v_customers := v_customers || p_customers[n];
            END IF;
        END IF;
    END LOOP;

    -- See core.store.KeyReservation.after.
    FOR n IN 1..CASE WHEN cardinality(array_remove(p_guards, NULL)) > 0 THEN cardinality(p_items) ELSE 0 END LOOP
        v_guard := p_guards[n];
        IF v_guard[3] <> 0 AND v_lines[n] LIKE '+NOT_PERFORMED%' THEN
            UPDATE foreshard.item i SET reserved_by = v_guard[3], reserved_until = v_now + v_guard[4]
            WHERE i.customer = p_customers[n] AND i.item = p_items[n] AND (i.reserved_by = v_guard[3] OR coalesce(i.reserved_until, 0) <= v_now);
        ELSIF v_guard[3] <> 0 AND v_lines[n] LIKE '+%' THEN
            UPDATE foreshard.item i SET reserved_by = NULL, reserved_until = v_now + 50
            WHERE i.customer = p_customers[n] AND i.item = p_items[n] AND i.reserved_by = v_guard[3];
        END IF;
    END LOOP;

    answers := array_to_string(v_lines, E'\n');
    IF v_texts IS NOT NULL THEN
        texts := (SELECT string_agg(t, '') FROM unnest(v_texts) t);
    END IF;
    IF v_has_effect THEN
        -- The row's lock decides between this batch and an inquiry, which therefore never waits for the locks of items.
        INSERT INTO foreshard.batch_receipt AS r VALUES (p_sender, p_number, p_kept_until, apply_batch.answers, v_kept_texts, v_customers)
        ON CONFLICT (sender) DO UPDATE
        SET number = excluded.number, kept_until = excluded.kept_until, answers = excluded.answers, texts = excluded.texts, customers = excluded.customers
        WHERE r.number < excluded.number;
        IF NOT FOUND THEN
            RAISE 'batch % has a receipt already, or a later one has', p_number USING ERRCODE = 'FS008';
        END IF;
    END IF;
END
$$;

-- Tracks those of these items that no write holds at present, and none in a store that takes no writes: a read must not fail or wait for that.
-- The customer's lock lets a migration see all that was tracked before it began. A failover may lose the commit, since caches distrust all earlier copies after one.
CREATE OR REPLACE FUNCTION foreshard.track(p_customers bytea[], p_items bytea[], p_item_locks bigint[], p_customer_locks bigint[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    UPDATE foreshard.item e SET tracked = 16 WHERE e.ctid = ANY (ARRAY(
        SELECT (SELECT i.ctid FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item
            AND CASE WHEN i.tracked = 0 AND i.version > 0 THEN pg_try_advisory_xact_lock(k.item_lock) AND pg_try_advisory_xact_lock_shared(k.customer_lock) END
            FOR UPDATE SKIP LOCKED)
        FROM unnest(p_customers, p_items, p_item_locks, p_customer_locks) AS k(customer, item, item_lock, customer_lock)));
    IF FOUND THEN
        SET LOCAL synchronous_commit = local;
    END IF;
EXCEPTION WHEN read_only_sql_transaction OR insufficient_privilege OR insufficient_resources THEN
    NULL;
END
$$;
