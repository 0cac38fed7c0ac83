-- The fence of table groups in one database. A member of the role that owns the tables runs this, and may run it again at any time.
-- Errors: FS001 the customer's home is elsewhere, and the detail names it; FS002 the customer is being migrated or has just arrived, so the caller tries
-- again in a new transaction; FS003 TRUNCATE is refused; FS006 a move or a deletion is not safe; FS007 other partitions have this shared row too.

-- All customers share 1,024 locks, so that a statement about many of them does not fill the lock table.
CREATE OR REPLACE FUNCTION foreshard_tables.slot(p_customer text) RETURNS integer LANGUAGE sql IMMUTABLE AS $$
    SELECT pg_catalog.hashtext(p_customer) & 1023
$$;

-- The one spelling of a customer: '042' is 42 for a number. The result is null if the key column can hold no such customer.
CREATE OR REPLACE FUNCTION foreshard_tables.spelling(p_group text, p_customer text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_type text;
BEGIN
    SELECT key_type INTO v_type FROM foreshard_tables.table_group WHERE name = p_group;
    RETURN CASE WHEN v_type IN ('smallint', 'integer', 'bigint') THEN p_customer::bigint::text
        WHEN v_type = 'uuid' THEN p_customer::uuid::text
        WHEN v_type = 'citext' THEN lower(p_customer COLLATE "default")
        ELSE p_customer END;
EXCEPTION WHEN data_exception THEN
    RETURN NULL;
END
$$;

-- Refuses a customer who has no rows here if a placement policy forbids this partition. One who has rows is served until an executor has moved them.
CREATE OR REPLACE FUNCTION foreshard_tables.require_allowed(p_group text, p_customer text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_table foreshard_tables.member;
    v_has_rows boolean;
BEGIN
    IF NOT foreshard_tables.is_forbidden(p_group, p_customer) THEN
        RETURN;
    END IF;
    FOR v_table IN SELECT * FROM foreshard_tables.member WHERE table_group = p_group AND key IS NOT NULL ORDER BY position LOOP
        EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE %s)', v_table.name, foreshard_tables.rows_condition(v_table, p_customer)) INTO v_has_rows;
        IF v_has_rows THEN RETURN; END IF;
    END LOOP;
    RAISE EXCEPTION USING ERRCODE = 'FS001', DETAIL = '',
        MESSAGE = format('a placement policy does not allow customer %s of %s to be created here', p_customer, p_group),
        HINT = format('Ask a sidecar for the home, or run: foreshard tables sign-up %s:%s --region REGION', p_customer, p_group);
END
$$;

-- Admits the transaction to a customer in its one spelling, and returns whether the customer is being copied, so that writes have to be logged.
-- The application's session keeps its plans, which may date from when there were no owner records. The settings end with the call.
CREATE OR REPLACE FUNCTION foreshard_tables.admit(p_group text, p_customer text) RETURNS boolean
LANGUAGE plpgsql STRICT SET enable_seqscan = off SET jit = off AS $$
DECLARE
    o record;
    g record;
BEGIN
    -- The lock and the role are two statements: a single one would read the role as it was before the wait for the lock.
    -- Each transaction pays for every expression on its way, and more for a query. That is why there are few of them, and IF stands in place of PERFORM.
    IF pg_advisory_xact_lock_shared(1179861074, foreshard_tables.slot(p_customer)) IS NULL THEN NULL; END IF;
    IF current_setting('transaction_isolation') = 'read committed' OR current_setting('transaction_read_only') = 'on' THEN
        SELECT role, arrived, successor, left_for, log, (SELECT patterns IS NOT NULL FROM foreshard_tables.table_group WHERE name = p_group) AS has_policies
        INTO o FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer;
    ELSE
        -- The snapshot may be older than a freeze. FOR SHARE then fails (40001) instead of reading the past. It needs a row to do so.
        INSERT INTO foreshard_tables.owner (table_group, customer) VALUES (p_group, p_customer) ON CONFLICT DO NOTHING;
        -- For a customer without a record, the same holds if the snapshot is older than a change of the partition in which customers start.
        IF FOUND THEN PERFORM FROM foreshard_tables.table_group WHERE name = p_group FOR SHARE; END IF;
        SELECT role, arrived, successor, left_for, log, (SELECT patterns IS NOT NULL FROM foreshard_tables.table_group WHERE name = p_group) AS has_policies
        INTO o FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer FOR SHARE;
    END IF;
    IF o.role = 'OWNER' THEN
        -- An earlier statement of this transaction may have found nothing, because the rows were not here yet. now() is the transaction's start.
        IF now() < o.arrived THEN
            RAISE EXCEPTION USING ERRCODE = 'FS002',
                MESSAGE = format('customer %s of %s has arrived since this transaction began: begin a new one', p_customer, p_group);
        ELSIF o.has_policies THEN
            PERFORM foreshard_tables.require_allowed(p_group, p_customer);
        END IF;
    ELSE
        SELECT home, partition, patterns IS NOT NULL AS has_policies INTO g FROM foreshard_tables.table_group WHERE name = p_group;
        IF NOT FOUND OR o.role <> 'INHERIT' OR g.home <> g.partition THEN
            IF NOT FOUND THEN
                -- A database that was made from a dump of the schema alone has the triggers and no group. It is no partition, and admits everybody.
                IF to_regproc(format('foreshard_tables.%I', 'guard_' || p_group || '_truncate')) IS NULL THEN
                    RAISE undefined_object USING MESSAGE = format('there is no table group %s in this database', p_group);
                END IF;
            ELSIF o.successor = 'closed-until-reconcile' THEN
                RAISE EXCEPTION USING ERRCODE = 'FS001', DETAIL = '',
                    MESSAGE = format('customer %s of %s is in doubt: this partition has gone back to a state before its latest move or erasure', p_customer, p_group),
                    HINT = 'Run foreshard reconcile.';
            ELSIF o.role NOT IN ('INHERIT', 'RELEASED') THEN
                RAISE EXCEPTION USING ERRCODE = 'FS002',
                    MESSAGE = format('customer %s of %s is being migrated: try again in a new transaction', p_customer, p_group);
            ELSE
                -- Only the partition in which customers start knows whether one is new, so no other may create it, even if a policy allows no other.
                RAISE EXCEPTION USING ERRCODE = 'FS001', DETAIL = coalesce(o.successor, o.left_for, nullif(g.home, g.partition), ''),
                    MESSAGE = format('customer %s of %s is not at home here', p_customer, p_group),
                    HINT = format(CASE WHEN EXISTS (SELECT FROM foreshard_tables.owner
                            WHERE table_group = p_group AND customer = p_customer AND role = 'RELEASED' AND copied IS NOT NULL)
                        THEN 'Ask a sidecar for the home. The old copy here goes after the cooldown. Until then, a statement about many customers needs '
                            'WHERE foreshard_tables.is_home(%2$L, KEY), and a deletion that cascades into the old copy has to wait.'
                        ELSE 'Ask a sidecar for the home. If the customer is new, run: foreshard tables sign-up %s:%s --region REGION' END,
                        p_customer, p_group);
            END IF;
        ELSIF g.has_policies THEN
            PERFORM foreshard_tables.require_allowed(p_group, p_customer);
        END IF;
    END IF;
    -- For the rest of the transaction, the triggers let the rows of this customer pass. A customer that is being copied never counts as entered.
    RETURN CASE WHEN o.log IS NULL THEN set_config('foreshard.entered_' || p_group, p_customer, true) IS NULL
        ELSE set_config('foreshard.logs_' || p_group, 'on', true) IS NOT NULL END;
END
$$;

-- What an application calls first in a transaction. It accepts every spelling that the key column accepts.
CREATE OR REPLACE FUNCTION foreshard_tables.enter(p_group text, p_customer text) RETURNS void
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF foreshard_tables.admit(p_group, foreshard_tables.spelling(p_group, p_customer)) IS NULL THEN
        RAISE invalid_text_representation USING MESSAGE = format('%L is no customer of %s: the key column cannot hold it', p_customer, p_group);
    END IF;
END
$$;

-- For statements that write the rows of many customers: whether the fence accepts this customer's. A customer for whom it is true stays until the transaction
-- ends, as after enter(). It is also true for a row without a customer. VOLATILE, so that it reads the role as it is after the wait for the lock.
CREATE OR REPLACE FUNCTION foreshard_tables.is_home(p_group text, p_customer anycompatible) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off COST 1000 AS $$
DECLARE
    v_customer text COLLATE "default" := p_customer::text;
BEGIN
    IF v_customer IS NULL OR v_customer = nullif(current_setting('foreshard.entered_' || p_group, true), '') THEN
        RETURN true;
    END IF;
    v_customer := foreshard_tables.spelling(p_group, v_customer);
    IF v_customer IS NULL THEN
        RETURN false;
    END IF;
    IF pg_advisory_xact_lock_shared(1179861074, foreshard_tables.slot(v_customer)) IS NULL THEN NULL; END IF;
    IF EXISTS (SELECT FROM foreshard_tables.table_group g
        LEFT JOIN foreshard_tables.owner o ON o.table_group = g.name AND o.customer = v_customer WHERE g.name = p_group
            AND CASE coalesce(o.role, 'INHERIT') WHEN 'OWNER' THEN now() < o.arrived WHEN 'INHERIT' THEN g.home <> g.partition ELSE true END) THEN
        RETURN false;
    END IF;
    RETURN foreshard_tables.admit(p_group, v_customer) IS NOT NULL;
END
$$;

-- Logs that a row was touched, if its customer is being copied. An empty id stands for all rows of the table.
CREATE OR REPLACE FUNCTION foreshard_tables.touch(p_group text, p_customer text, p_position integer, p_id text[]) RETURNS void
LANGUAGE plpgsql STRICT SET enable_seqscan = off SET jit = off AS $$
BEGIN
    INSERT INTO foreshard_tables.touched
    SELECT log, p_position, p_id FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer AND log IS NOT NULL;
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.refuse(p_why text) RETURNS void LANGUAGE plpgsql STRICT AS $$
BEGIN
    RAISE EXCEPTION USING ERRCODE = 'FS006', MESSAGE = p_why;
END
$$;

-- Whether a write passes the fence without a question. That holds for a migration's own statements, and for a logical subscriber, which repeats what
-- the publisher's fence has admitted. It does not hold for what a migration's statement sets off.
CREATE OR REPLACE FUNCTION foreshard_tables.is_exempt(p_table oid) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('foreshard.moving', true) <> '' THEN
        IF pg_trigger_depth() > 1 THEN
            PERFORM foreshard_tables.refuse(format('a foreign key''s action or a trigger would change rows of %s that the move does not write itself; '
                'try the move again', p_table::regclass));
        END IF;
        RETURN true;
    END IF;
    RETURN EXISTS (SELECT FROM pg_stat_get_subscription(NULL) WHERE pid = pg_backend_pid());
END
$$;

-- The triggers name columns and tables. When one was renamed, they find it by its number instead, which is slower and needs no new installation.

-- The value of a column in a row of p_fired, which is p_table or one of its partitions.
CREATE OR REPLACE FUNCTION foreshard_tables.renamed_value(p_fired oid, p_table oid, p_column integer, p_row jsonb) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_name text := (SELECT attname FROM pg_attribute WHERE attrelid = p_table AND attnum = p_column AND NOT attisdropped);
BEGIN
    IF v_name IS NULL OR coalesce(pg_partition_root(p_fired), p_fired) <> p_table THEN
        RAISE undefined_column USING MESSAGE = format('the column that tells the customer of a row of %s is gone: '
            'correct tables: in foreshard.yaml and run foreshard tables install', p_fired::regclass);
    END IF;
    RETURN p_row ->> v_name;
END
$$;

-- The values of a foreign key in such a row; the result is null if one of them is.
CREATE OR REPLACE FUNCTION foreshard_tables.renamed_link(p_fired oid, p_link jsonb, p_row jsonb) RETURNS text[] LANGUAGE sql STABLE AS $$
    SELECT array_agg(value ORDER BY place) FROM jsonb_array_elements_text(p_link -> 'columns') WITH ORDINALITY c (number, place),
        foreshard_tables.renamed_value(p_fired, (p_link ->> 'table')::oid, number::integer, p_row) value
    HAVING bool_and(value IS NOT NULL)
$$;

-- Locks the rows through which a row belongs to its customer, and returns the customer as the only element of an array, or null if one of them is missing.
-- p_path has the table, its parent and so on, as numbered_path() writes them.
CREATE OR REPLACE FUNCTION foreshard_tables.renamed_customer(p_group text, p_fired oid, p_path jsonb, p_row jsonb) RETURNS text[]
LANGUAGE plpgsql STRICT AS $$
DECLARE
    v_values text[] := foreshard_tables.renamed_link(p_fired, p_path -> 0, p_row);
    v_parent oid := p_path -> 1 ->> 'table';
    v_query text;
BEGIN
    IF v_parent IS NULL OR v_values IS NULL THEN
        RETURN ARRAY[foreshard_tables.spelling(p_group, v_values[1])];
    END IF;
    SELECT format('SELECT to_jsonb(p.*) FROM %s p WHERE %s FOR KEY SHARE', v_parent::regclass,
        string_agg(format('p.%I %s $1[%s]::%s', a.attname, foreshard_tables.equals(v_parent, a.attname), c.place, format_type(a.atttypid, -1)), ' AND '))
    INTO v_query FROM jsonb_array_elements_text(p_path -> 0 -> 'parent_columns') WITH ORDINALITY c (number, place)
    JOIN pg_attribute a ON a.attrelid = v_parent AND a.attnum = c.number::integer AND NOT a.attisdropped HAVING count(*) = cardinality(v_values);
    IF v_query IS NULL THEN
        RAISE undefined_table USING MESSAGE = format('a parent table of the group %s has changed: run foreshard tables install', p_group);
    END IF;
    EXECUTE v_query INTO p_row USING v_values;
    RETURN foreshard_tables.renamed_customer(p_group, v_parent, p_path - 0, p_row);
END
$$;

-- Waits for the requests and transactions that have entered for a customer, and keeps new ones out. The customer's writers wait behind this, so it gives up early.
CREATE OR REPLACE FUNCTION foreshard_tables.drain(p_customer text) RETURNS void LANGUAGE plpgsql SET lock_timeout = '250ms' AS $$
DECLARE
    v_held_until timestamptz;
BEGIN
    v_held_until := foreshard_tables.drain_holds(p_customer);
    IF v_held_until IS NOT NULL THEN
        RAISE lock_not_available USING MESSAGE = format('customer %s is held by a request of the application; try again when that has ended, '
            'or after %s if its process was killed', p_customer, date_trunc('second', v_held_until));
    END IF;
    PERFORM pg_advisory_xact_lock(1179861074, foreshard_tables.slot(p_customer));
EXCEPTION WHEN lock_not_available THEN
    IF v_held_until IS NOT NULL THEN RAISE; END IF;
    RAISE lock_not_available USING MESSAGE = format(
        'the move of customer %s waits for an open transaction of %s, which has entered for this customer or for another one that shares its lock; '
        'end that transaction, or move the customer later', p_customer, coalesce((
            SELECT string_agg(holder, ' and ') FROM (
                SELECT coalesce('process ' || l.pid::text || coalesce(' (' || concat_ws(', ', 'user ' || a.usename, 'application ' || nullif(a.application_name, ''),
                    'since ' || date_trunc('second', a.xact_start)::text) || ')', ''), 'a client that has prepared it (see pg_prepared_xacts)')
                FROM pg_locks l LEFT JOIN pg_stat_activity a ON a.pid = l.pid
                WHERE l.locktype = 'advisory' AND l.granted AND l.classid = 1179861074 AND l.objid = foreshard_tables.slot(p_customer) AND l.objsubid = 2
                    AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
                ORDER BY a.xact_start LIMIT 3) h (holder)), 'a process that has ended it by now'));
END
$$;
