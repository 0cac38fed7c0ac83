-- The triggers of the fence. Each table gets a function of its own, since one that names the table's columns is much faster than a general one.

-- The triggers of a table, run last BEFORE each row, so partitions of the table have them too. ENABLE ALWAYS: they also hold for replication and restores.
CREATE OR REPLACE FUNCTION foreshard_tables.add_trigger(p_table regclass, p_name text, p_event text, p_condition text, p_guard text)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TRIGGER %I BEFORE %s ON %s %s EXECUTE FUNCTION foreshard_tables.%I()', p_name, p_event, p_table, p_condition, p_guard);
    EXECUTE format('ALTER TABLE %s ENABLE ALWAYS TRIGGER %I', p_table, p_name);
END
$$;

-- A value of a key as a move reads it back, whatever the writer's settings are. With the writer's DateStyle, for example, the text of a range of
-- dates could name another row. The settings are those of fix_settings().
CREATE OR REPLACE FUNCTION foreshard_tables.logged_text(p_value anyelement) RETURNS text LANGUAGE plpgsql STABLE STRICT
SET timezone = 'UTC' SET datestyle = 'ISO' SET intervalstyle = 'postgres' SET extra_float_digits = 1 SET bytea_output = 'hex' SET lc_monetary = 'C' AS $$
BEGIN
    RETURN p_value::text;
END
$$;

-- An expression for a row's primary key, or for an empty array without one.
CREATE OR REPLACE FUNCTION foreshard_tables.id_of(p_row text, p_id text[]) RETURNS text LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce('ARRAY[' || string_agg(format('foreshard_tables.logged_text(%s.%I) COLLATE "default"', p_row, name), ', ' ORDER BY place) || ']', 'ARRAY[]::text[]')
    FROM unnest(p_id) WITH ORDINALITY i (name, place)
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.column_number(p_table regclass, p_column text) RETURNS smallint LANGUAGE sql STABLE AS $$
    SELECT attnum FROM pg_attribute WHERE attrelid = p_table AND attname = p_column
$$;

-- The part of a guard that finds the customers v_old and v_new of a row in a table that holds them.
CREATE OR REPLACE FUNCTION foreshard_tables.keyed_customers(m foreshard_tables.member) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT format($f$
        BEGIN
            v_old := %1$s;
            v_new := %2$s;
        EXCEPTION WHEN undefined_column OR datatype_mismatch THEN
            v_old := foreshard_tables.spelling(%3$L, foreshard_tables.renamed_value(TG_RELID, %4$s, %5$s, to_jsonb(OLD)));
            v_new := foreshard_tables.spelling(%3$L, foreshard_tables.renamed_value(TG_RELID, %4$s, %5$s, to_jsonb(NEW)));
        END;$f$, foreshard_tables.key_text('OLD', m.name::regclass, m.key), foreshard_tables.key_text('NEW', m.name::regclass, m.key), m.table_group,
        format('%s::oid', m.name::regclass::oid), foreshard_tables.column_number(m.name::regclass, m.key))
$$;

-- The way from a table to its customer by the numbers of tables and columns, which a renaming leaves as they are.
CREATE OR REPLACE FUNCTION foreshard_tables.numbered_path(m foreshard_tables.member) RETURNS jsonb LANGUAGE sql STABLE AS $$
    SELECT jsonb_agg(jsonb_build_object('table', l.name::regclass::oid,
        'columns', ARRAY(SELECT foreshard_tables.column_number(l.name::regclass, c) FROM unnest(coalesce(l.link_columns, ARRAY[l.key])) c),
        'parent_columns', ARRAY(SELECT foreshard_tables.column_number(l.parent::regclass, c) FROM unnest(l.parent_columns) c)) ORDER BY l.ordinality)
    FROM foreshard_tables.lineage(m) WITH ORDINALITY l
$$;

-- An expression for the reference of a row to its parent as one text, which is null if the row has no parent.
CREATE OR REPLACE FUNCTION foreshard_tables.link_text(m foreshard_tables.member, p_row text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT format(CASE cardinality(m.link_columns) WHEN 1 THEN '%s::text' ELSE 'CASE num_nulls(%1$s) WHEN 0 THEN ROW(%1$s)::text END' END,
        foreshard_tables.column_list(p_row, m.link_columns))
$$;

-- Statements that lock the rows above p_row, and put its customer into the array p_result. That stays null if one of the rows is missing.
-- Each level is a statement of its own: after a wait for a row that got another parent, a join would not see that parent.
CREATE OR REPLACE FUNCTION foreshard_tables.climb(m foreshard_tables.member, p_row text, p_result text) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    p foreshard_tables.member := foreshard_tables.parent_of(m);
    v_lookup text := format('FROM %s p WHERE %s FOR KEY SHARE', p.name, foreshard_tables.link_condition(m, p_row, 'p'));
    v_row text := 'v_above_' || p.position::text;
BEGIN
    IF p.parent IS NULL THEN
        RETURN format('SELECT ARRAY[%s] INTO %s %s;', foreshard_tables.key_text('p', p.name::regclass, p.key), p_result, v_lookup);
    END IF;
    RETURN format($f$
        DECLARE
            %1$s record;
        BEGIN
            SELECT %2$s, num_nulls(%2$s) = 0 AS foreshard_linked INTO %1$s %3$s;
            IF %1$s.foreshard_linked THEN %4$s ELSIF FOUND THEN %5$s := '{NULL}'; END IF;
        END;$f$, v_row, foreshard_tables.column_list('p', p.link_columns), v_lookup, foreshard_tables.climb(p, v_row, p_result), p_result);
END
$$;

-- The same as keyed_customers() for a table whose rows belong to the customer of their parent row. Each table above it has the column that holds the customer,
-- or its own reference, in a unique index. With that, FOR KEY SHARE, which the foreign key takes a moment later anyway, also keeps a parent row from going to
-- another customer meanwhile. No row is locked inside the block with the handler, since each such block would use up a transaction id.
CREATE OR REPLACE FUNCTION foreshard_tables.through_customers(m foreshard_tables.member) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT format($f$
        DECLARE
            v_from text;
            v_to text;
            v_renamed boolean;
            v_before text[];
            v_after text[];
        BEGIN
            BEGIN
                v_to := %1$s;
                -- For the next rows of a parent, all was asked with the first, and the parent's row is locked. Once the transaction has written
                -- for a customer that is being copied, the parent may have become that customer's.
                IF TG_OP = 'INSERT' AND '=' || v_to = current_setting(%3$L, true) AND current_setting(%4$L, true) IS DISTINCT FROM 'on' THEN RETURN NEW; END IF;
                v_from := %2$s;
                %5$s
            EXCEPTION WHEN undefined_column OR undefined_table OR invalid_schema_name OR datatype_mismatch THEN
                v_renamed := true;
                v_from := foreshard_tables.renamed_link(TG_RELID, %6$L::jsonb -> 0, to_jsonb(OLD))::text;
                v_to := foreshard_tables.renamed_link(TG_RELID, %6$L::jsonb -> 0, to_jsonb(NEW))::text;
            END;
            IF v_renamed THEN
                v_before := foreshard_tables.renamed_customer(%7$L, TG_RELID, %6$L, to_jsonb(OLD));
                v_after := foreshard_tables.renamed_customer(%7$L, TG_RELID, %6$L, to_jsonb(NEW));
            ELSE
                IF v_from IS NOT NULL THEN %8$s END IF;
                IF v_to IS DISTINCT FROM v_from THEN %9$s
                ELSE v_after := v_before; END IF;
            END IF;
            -- A moment later, the foreign key might find a new parent row that has just arrived, and nobody would have asked for its customer.
            -- An old parent row is missing if it was deleted, for which its own trigger has asked, or if row-level security hides it.
            IF v_after IS NULL AND v_to IS NOT NULL AND v_to IS DISTINCT FROM v_from
                OR v_before IS NULL AND v_from IS NOT NULL AND pg_trigger_depth() = 1 AND (%10$s) THEN
                RAISE foreign_key_violation USING MESSAGE = format('%%s %%s of %%s is not here: its row comes first', %11$L, coalesce(v_to, v_from), %12$L);
            END IF;
            v_old := v_before[1];
            v_new := v_after[1];
            IF v_renamed IS NULL AND v_new = current_setting(%13$L, true) THEN v_to := set_config(%3$L, '=' || v_to, true); END IF;
        END;$f$, foreshard_tables.link_text(m, 'NEW'), foreshard_tables.link_text(m, 'OLD'), format('foreshard.parent_%s_%s', m.table_group, m.position),
        'foreshard.logs_' || m.table_group, above.probes, foreshard_tables.numbered_path(m), m.table_group, foreshard_tables.climb(m, 'OLD', 'v_before'),
        foreshard_tables.climb(m, 'NEW', 'v_after'), above.hidden, array_to_string(m.parent_columns, ', '), m.parent, 'foreshard.entered_' || m.table_group)
    FROM (
        SELECT string_agg(format('PERFORM %s FROM %s p WHERE false;',
                foreshard_tables.column_list('p', l.parent_columns || coalesce(p.link_columns, ARRAY[p.key])), p.name), ' ') AS probes,
            string_agg(format('row_security_active(coalesce(to_regclass(%L)::oid, %s::oid))', p.name, p.name::regclass::oid), ' OR ') AS hidden
        FROM foreshard_tables.lineage(m) l, foreshard_tables.parent_of(l) p WHERE l.parent IS NOT NULL) above
$$;

-- Creates a trigger function that runs with the rights of its owner, so that writers need none in this schema. Only the table's owner may use it for
-- a trigger, which PostgreSQL asks for when a partition is created.
CREATE OR REPLACE FUNCTION foreshard_tables.create_guard(p_name text, p_body text, p_tables regclass[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_default_grantees text := concat_ws(', ', 'PUBLIC', (SELECT string_agg(DISTINCT grantee::regrole::text, ', ') FROM pg_default_acl, aclexplode(defaclacl)
        WHERE defaclobjtype = 'f' AND pg_get_userbyid(defaclrole) = current_user AND grantee NOT IN (0, defaclrole)));
BEGIN
    EXECUTE format('CREATE FUNCTION foreshard_tables.%1$I() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %2$L;'
        ' REVOKE ALL ON FUNCTION foreshard_tables.%1$I FROM %4$s; GRANT EXECUTE ON FUNCTION foreshard_tables.%1$I TO %3$s',
        p_name, p_body, (SELECT string_agg(DISTINCT relowner::regrole::text, ', ') FROM pg_class WHERE oid = ANY (p_tables)), v_default_grantees);
END
$$;

-- Guards a table, and logs the rows that are touched. The trigger has no WHEN clause: that costs each statement more than a call of the function.
CREATE OR REPLACE FUNCTION foreshard_tables.guard_rows(m foreshard_tables.member) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_name text := format('guard_%s_%s', m.table_group, m.position);
    -- Rows that belong to a customer through this one may follow a column outside its primary key.
    v_followed text[] := ARRAY(
        SELECT c FROM foreshard_tables.member, unnest(parent_columns) c WHERE table_group = m.table_group AND parent = m.name AND c <> ALL (m.id));
    -- A row that gets another parent takes its own children along, also within one customer: a round would otherwise delete them with the former parent.
    v_carrying text[] := (SELECT m.link_columns FROM foreshard_tables.member WHERE table_group = m.table_group AND parent = m.name LIMIT 1);
    v_body text := format($f$
        DECLARE
            v_old text;
            v_new text;
            v_old_id text[];
            v_new_id text[];
            v_relinked boolean;
        BEGIN
            IF (CASE WHEN current_setting('foreshard.moving', true) <> '' OR current_setting('session_replication_role') = 'replica'
                THEN foreshard_tables.is_exempt(TG_RELID) END) THEN
                IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
                RETURN NEW;
            END IF;
            %1$s
            -- The sum asks for both customers, whatever the answer for the first is. After a transaction, the setting is empty, as a key can be too.
            IF coalesce(foreshard_tables.admit(%2$L, nullif(v_new, nullif(current_setting(%3$L, true), ''))), false)::integer
                + coalesce(foreshard_tables.admit(%2$L, nullif(nullif(v_old, v_new), nullif(current_setting(%3$L, true), ''))), false)::integer > 0 THEN
                BEGIN
                    v_old_id := %5$s;
                    v_new_id := %6$s;
                    IF TG_OP = 'UPDATE' AND %7$s <> %8$s THEN v_old_id := '{}'; END IF;
                    v_relinked := %9$s <> %10$s;
                EXCEPTION WHEN undefined_column OR datatype_mismatch THEN
                    v_old_id := '{}';
                    v_new_id := '{}';
                END;
                PERFORM foreshard_tables.touch(%2$L, v_new, %4$s, v_new_id);
                IF TG_OP <> 'INSERT' AND (v_old_id = '{}' OR v_relinked OR (v_old, v_old_id) IS DISTINCT FROM (v_new, v_new_id)) THEN
                    PERFORM foreshard_tables.touch(%2$L, v_old, -%4$s, v_old_id), foreshard_tables.touch(%2$L, v_new, -%4$s, v_new_id);
                END IF;
            END IF;
            IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
            RETURN NEW;
        END$f$,
        CASE WHEN m.parent IS NULL THEN foreshard_tables.keyed_customers(m) ELSE foreshard_tables.through_customers(m) END,
        m.table_group, 'foreshard.entered_' || m.table_group, m.position, foreshard_tables.id_of('OLD', m.id), foreshard_tables.id_of('NEW', m.id),
        foreshard_tables.id_of('OLD', v_followed), foreshard_tables.id_of('NEW', v_followed),
        foreshard_tables.id_of('OLD', v_carrying), foreshard_tables.id_of('NEW', v_carrying));
BEGIN
    PERFORM foreshard_tables.create_guard(v_name, v_body, ARRAY[m.name::regclass]);
    PERFORM foreshard_tables.add_trigger(m.name::regclass, 'zz_foreshard_row', 'INSERT OR UPDATE OR DELETE', 'FOR EACH ROW', v_name);
    UPDATE foreshard_tables.member SET guard = foreshard_tables.checksum(v_body) WHERE table_group = m.table_group AND position = m.position;
END
$$;

-- A trigger for TRUNCATE fires only for the table that the statement names, so each partition gets one. It lets a partition that was detached pass,
-- and a database that was made from a dump of the schema alone.
CREATE OR REPLACE FUNCTION foreshard_tables.guard_truncate(p_group text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_name text := format('guard_%s_truncate', p_group);
    v_tables regclass[] := ARRAY(SELECT relation FROM foreshard_tables.relations(p_group));
BEGIN
    PERFORM foreshard_tables.create_guard(v_name, format($f$
        BEGIN
            IF EXISTS (SELECT FROM foreshard_tables.table_group WHERE name = %L)
                AND EXISTS (SELECT FROM pg_trigger WHERE tgrelid = TG_RELID AND tgname = 'zz_foreshard_row') THEN
                RAISE EXCEPTION USING ERRCODE = 'FS003',
                    MESSAGE = format('TRUNCATE of %%s would empty customers who are being migrated: use DELETE', TG_TABLE_NAME);
            END IF;
            RETURN NULL;
        END$f$, p_group), v_tables);
    PERFORM foreshard_tables.add_trigger(t, 'zz_foreshard_truncate', 'TRUNCATE', 'FOR EACH STATEMENT', v_name) FROM unnest(v_tables) t;
END
$$;
