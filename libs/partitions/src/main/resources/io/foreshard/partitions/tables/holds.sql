-- A hold keeps a customer at its home for the length of a request, which may have any number of transactions on any connections. It is a row and no lock of a
-- session, so it occupies no connection and works behind a pooler in transaction mode. It expires, because the process that has taken it may be killed.
-- Holds only make moves wait. The fence protects the rows without them.

-- Returns the id for release_hold(), or refuses as enter() does. The caller runs it in a transaction of its own. The result is null in a read-only
-- database, which no customer can leave.
CREATE OR REPLACE FUNCTION foreshard_tables.hold(p_group text, p_customer text, p_seconds integer) RETURNS uuid
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    v_customer text := foreshard_tables.spelling(p_group, p_customer);
    v_id uuid := gen_random_uuid();
BEGIN
    IF p_seconds NOT BETWEEN 1 AND 86400 THEN
        RAISE invalid_parameter_value USING MESSAGE = format('a hold lasts from 1 to 86400 seconds, not %s', p_seconds);
    END IF;
    -- Requests that waited here would take the pool's connections from those for which the move is waiting.
    IF NOT pg_try_advisory_xact_lock_shared(1179861075, hashtext(v_customer)) THEN
        RAISE EXCEPTION USING ERRCODE = 'FS002', MESSAGE = format('customer %s of %s is being migrated: try again', v_customer, p_group);
    END IF;
    PERFORM foreshard_tables.enter(p_group, p_customer);
    IF current_setting('transaction_read_only') = 'on' THEN
        RETURN NULL;
    END IF;
    -- One call in 256 removes what killed processes have left.
    IF v_id::text LIKE '00%' THEN
        DELETE FROM foreshard_tables.request_hold
        WHERE id = ANY (ARRAY(SELECT id FROM foreshard_tables.request_hold WHERE expires < now() LIMIT 1000 FOR UPDATE SKIP LOCKED));
    END IF;
    INSERT INTO foreshard_tables.request_hold VALUES (v_id, hashtextextended(v_customer, 0), clock_timestamp(), clock_timestamp() + make_interval(secs => p_seconds));
    RETURN v_id;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.release_hold(p_id uuid) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
BEGIN
    DELETE FROM foreshard_tables.request_hold WHERE id = p_id;
END
$$;

-- Returns a customer's holds. Their ids stay with the requests that may release them.
CREATE OR REPLACE FUNCTION foreshard_tables.holds_of(p_customer text) RETURNS TABLE (taken timestamptz, expires timestamptz)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off AS $$
BEGIN
    RETURN QUERY SELECT h.taken, h.expires FROM foreshard_tables.request_hold h
        WHERE h.customer_hash = hashtextextended(p_customer, 0) AND h.expires > clock_timestamp();
END
$$;

-- Refuses the customer's new holds until the transaction ends, and waits for the present ones. Their requests can still write meanwhile, since this lock is not
-- that of enter(). It returns null if they have ended, and otherwise the time at which the last one expires.
-- A busy customer's requests overlap without a gap, so each gets a second from its start, which is half of the default freeze deadline. An older one may last
-- for minutes, and gets only the 250 ms of a transaction.
CREATE OR REPLACE FUNCTION foreshard_tables.drain_holds(p_customer text) RETURNS timestamptz LANGUAGE plpgsql AS $$
DECLARE
    v_began timestamptz := clock_timestamp();
    v_oldest timestamptz;
    v_expires timestamptz;
BEGIN
    PERFORM pg_advisory_xact_lock(1179861075, hashtext(p_customer));
    LOOP
        SELECT min(taken), max(expires) INTO v_oldest, v_expires FROM foreshard_tables.holds_of(p_customer);
        IF v_expires IS NULL OR clock_timestamp() > greatest(v_began + interval '250 ms', v_oldest + interval '1 s') THEN
            RETURN v_expires;
        END IF;
        PERFORM pg_sleep(0.005);
    END LOOP;
END
$$;
