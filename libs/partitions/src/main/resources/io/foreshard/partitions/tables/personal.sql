-- Shared rows and residency. Only the owner knows whether a shared table holds persons or products, so it counts as personal until its comment says otherwise.

CREATE OR REPLACE FUNCTION foreshard_tables.is_personal(p_table regclass) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT coalesce(obj_description(p_table, 'pg_class'), '') !~* 'no personal data'
$$;

-- The personal shared tables of a group while there is any policy, and otherwise none.
CREATE OR REPLACE FUNCTION foreshard_tables.restricted_tables(p_group text) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(SELECT s.name FROM foreshard_tables.table_group g, unnest(g.shared) s (name)
        WHERE g.name = p_group AND g.forbids IS NOT NULL AND foreshard_tables.is_personal(to_regclass(s.name)));
END
$$;

-- The customers here that need any of the personal shared rows that a selection needs, also through other shared rows. The result is null without such rows,
-- and while there is no policy. STABLE: the addresses are those of the caller's snapshot.
CREATE OR REPLACE FUNCTION foreshard_tables.sharers(p_group text, p_selection jsonb) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_personal text[] := foreshard_tables.restricted_tables(p_group);
    v_rows jsonb;
    v_before jsonb;
    f record;
    v_condition text;
    v_found text[];
    v_customers text[];
BEGIN
    IF v_personal = '{}' THEN
        RETURN NULL;
    END IF;
    v_rows := (SELECT jsonb_object_agg(key, value) FROM jsonb_each(foreshard_tables.with_shared(p_group, p_selection)) WHERE key = ANY (v_personal));
    WHILE v_rows IS DISTINCT FROM v_before LOOP
        v_before := v_rows;
        FOR f IN SELECT * FROM foreshard_tables.foreign_keys(p_group) WHERE child = ANY (foreshard_tables.shared_tables(p_group)) AND v_rows ? parent LOOP
            EXECUTE foreshard_tables.address_query(format('SELECT c.tableoid, c.ctid FROM (SELECT * FROM %s t WHERE %s) p JOIN %s c ON %s '
                'UNION SELECT t.tableoid, t.ctid FROM %3$s t WHERE %5$s ORDER BY 1, 2', f.parent, v_rows ->> f.parent, f.child, f.matches, coalesce(v_rows ->> f.child, 'false')))
            INTO v_condition;
            v_rows := v_rows || jsonb_build_object(f.child, v_condition);
        END LOOP;
    END LOOP;
    FOR f IN SELECT * FROM foreshard_tables.foreign_keys(p_group) WHERE from_member AND v_rows ? parent LOOP
        PERFORM set_config('enable_nestloop', f.is_indexed::text, true);
        EXECUTE format('SELECT array_agg(DISTINCT %s COLLATE "default") FROM %s', foreshard_tables.customer_of(p_group, f.child, 'c'),
            foreshard_tables.referencing(f.parent, v_rows ->> f.parent, f.child, f.matches, f.is_indexed)) INTO v_found;
        PERFORM set_config('enable_nestloop', 'on', true);
        v_customers := array_cat(v_customers, v_found);
    END LOOP;
    RETURN v_customers;
END
$$;

-- Refuses at the target if the move has inserted a personal shared row, and a policy keeps one of its source's sharers out of this partition. The source
-- does not know who uses a row in the other partitions that have it, so such a row goes to no further partition that forbids any customer.
CREATE OR REPLACE FUNCTION foreshard_tables.require_allowed_sharers(p_group text, p_customer text, p_evidence jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM foreshard_tables.refuse(format('the move would copy rows of the shared table %1$s, and a policy keeps customer %2$s, which uses the same shared rows, '
        'out of the target; if that table holds nothing of customers, run in all partitions: COMMENT ON TABLE %1$s IS ''no personal data'';', inserted, sharer))
    FROM nullif(current_setting('foreshard.personal_rows', true), '') inserted, jsonb_array_elements_text(nullif(p_evidence -> 'sharers', 'null')) sharer
    WHERE inserted IS NOT NULL AND sharer <> p_customer AND foreshard_tables.is_forbidden(p_group, sharer) LIMIT 1;
    -- A mark that is no older than this transaction is its own.
    PERFORM foreshard_tables.refuse(format('the move would copy the row %2$s of the shared table %1$s, which customers of other partitions may use, to where a policy '
        'forbids some customers; insert it there with foreshard tables change --partition if it is none of theirs, or run in all partitions: '
        'COMMENT ON TABLE %1$s IS ''no personal data'';', r.name, left(r.id, 200)))
    FROM jsonb_to_recordset(nullif(p_evidence -> 'personal_copies', 'null')) r (name text, id text)
    WHERE (SELECT patterns IS NOT NULL FROM foreshard_tables.table_group WHERE name = p_group)
        AND (SELECT age(c.xmin) <= 0 FROM foreshard_tables.copied_row c WHERE c.name = r.name AND c.id = r.id::text[]) LIMIT 1;
END
$$;
