-- The fence's look-up of placement policies. Executors write them into two arrays of table_group, and a trigger derives policy_rule from those.
-- A restore or a subscription can change the arrays past the trigger, so policy_rule names the version of the row that it was derived from. While that is not
-- the present one, the arrays decide, which is only slower.

-- The plan is kept for the session, and must suit 100,000 rules although it may be made while there are none.
CREATE OR REPLACE FUNCTION foreshard_tables.is_forbidden(p_group text, p_customer text) RETURNS boolean
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
BEGIN
    RETURN coalesce(CASE WHEN (SELECT xmin::text COLLATE "C" FROM foreshard_tables.table_group WHERE name = p_group)
        = (SELECT pattern FROM foreshard_tables.policy_rule WHERE table_group = p_group AND place = -1)
    THEN coalesce(
        (SELECT forbids FROM foreshard_tables.policy_rule WHERE table_group = p_group AND place = 0 AND customer = p_customer COLLATE "C"),
        (SELECT forbids FROM foreshard_tables.policy_rule WHERE table_group = p_group AND place > 0 AND p_customer COLLATE "C" LIKE pattern ORDER BY place LIMIT 1))
    ELSE (SELECT p.forbids FROM foreshard_tables.table_group g, unnest(g.patterns, g.forbids) WITH ORDINALITY p (pattern, forbids, place)
        WHERE g.name = p_group AND p_customer COLLATE "C" LIKE p.pattern ORDER BY p.place LIMIT 1)
    END, false);
END
$$;

-- Writes only the rules that have changed. A customer's own rule gives way to a pattern that comes before it. An id that is too long for an index counts as a pattern.
CREATE OR REPLACE FUNCTION foreshard_tables.index_policies(p_group text) RETURNS void LANGUAGE sql SET jit = off SET enable_seqscan = off SET enable_bitmapscan = off AS $$
    WITH given AS MATERIALIZED (
        SELECT p.pattern COLLATE "C" AS pattern, p.forbids, p.place, octet_length(p.pattern) <= 1000 AND regexp_replace(p.pattern COLLATE "C", '\\.', '', 'g') !~ '[%_]' AS is_literal
        FROM foreshard_tables.table_group g, unnest(g.patterns, g.forbids) WITH ORDINALITY p (pattern, forbids, place) WHERE g.name = p_group
    ), wildcard AS MATERIALIZED (
        SELECT * FROM given WHERE NOT is_literal
    ), literal AS (
        SELECT DISTINCT ON (customer) regexp_replace(pattern, '\\(.)', '\1', 'g') AS customer, forbids, place FROM given WHERE is_literal ORDER BY customer, place
    ), wanted AS (
        SELECT 0::bigint AS place, l.customer, '' COLLATE "C" AS pattern,
            coalesce((SELECT w.forbids FROM wildcard w WHERE w.place < l.place AND l.customer LIKE w.pattern ORDER BY w.place LIMIT 1), l.forbids) AS forbids
        FROM literal l
        UNION ALL
        SELECT row_number() OVER (ORDER BY place), '', pattern, forbids FROM wildcard
        UNION ALL
        SELECT -1, '', xmin::text COLLATE "C", false FROM foreshard_tables.table_group WHERE name = p_group AND patterns IS NOT NULL
    ), present AS (
        SELECT place, customer, pattern, forbids FROM foreshard_tables.policy_rule WHERE table_group = p_group
    ), removed AS (
        DELETE FROM foreshard_tables.policy_rule WHERE ctid = ANY (ARRAY(
            SELECT (SELECT r.ctid FROM foreshard_tables.policy_rule r WHERE r.table_group = p_group AND r.place = gone.place AND r.customer = gone.customer)
            FROM (SELECT place, customer FROM present EXCEPT SELECT place, customer FROM wanted) gone))
    )
    INSERT INTO foreshard_tables.policy_rule SELECT p_group, * FROM (TABLE wanted EXCEPT TABLE present) changed
    ON CONFLICT (table_group, place, customer) DO UPDATE SET pattern = excluded.pattern, forbids = excluded.forbids
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.on_policy_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM foreshard_tables.index_policies(OLD.name);
    RETURN NULL;
END
$$;

DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'foreshard_tables.table_group'::regclass AND tgname = 'index_policies') THEN
        CREATE TRIGGER index_policies AFTER UPDATE OR DELETE ON foreshard_tables.table_group
        FOR EACH ROW EXECUTE FUNCTION foreshard_tables.on_policy_change();
    END IF;
    -- The lock keeps an executor from changing the policies meanwhile.
    PERFORM foreshard_tables.index_policies(name) FROM (SELECT name FROM foreshard_tables.table_group FOR SHARE) locked;
END $$;
