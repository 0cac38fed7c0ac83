-- The rules that a customer's rows are subject to. A move to a partition with other rules could show them to other tenants, or let a wrong write pass.

-- An expression as the catalog prints it, in one line and without its casts to text. A dump and its restore move those casts, as in a CHECK with IN.
CREATE OR REPLACE FUNCTION foreshard_tables.comparable(p_expression text) RETURNS text LANGUAGE sql IMMUTABLE AS $$
    SELECT regexp_replace(regexp_replace(p_expression, '::(text|character varying)(\[\])?(?![\w(])', '', 'g'), '\s*\n\s*', ' ', 'g')
$$;

-- Names the application's functions that an object calls directly, with a checksum of each. The result is null if there are none.
CREATE OR REPLACE FUNCTION foreshard_tables.called_functions(p_class regclass, p_object oid) RETURNS text LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (SELECT string_agg(DISTINCT format('%s in version %s', p.oid::regproc,
            left(to_hex(foreshard_tables.checksum(regexp_replace(pg_get_functiondef(p.oid), '\s+', ' ', 'g'))), 8)) COLLATE "C", ' and ')
        FROM pg_depend d JOIN pg_proc p ON p.oid = d.refobjid
        WHERE (d.classid, d.objid, d.refclassid) = (p_class::oid, p_object, 'pg_proc'::regclass::oid) AND p.prokind = 'f'
            AND p.pronamespace <> 'foreshard_tables'::regnamespace
            AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = d.refclassid AND objid = p.oid AND deptype = 'e'));
END
$$;

-- The rules of these tables, as sentences for definition(). name is what ignore: calls a rule. It is not compared, since PostgreSQL chooses many names itself.
-- Each partition of a table has a fact of its own, and one for each rule that it has not inherited. part then names it.
CREATE OR REPLACE FUNCTION foreshard_tables.rule_facts(p_tables regclass[]) RETURNS TABLE (fact text, name text, part text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET enable_seqscan = off
SET timezone = 'UTC' SET datestyle = 'ISO' SET intervalstyle = 'postgres' SET extra_float_digits = 1 SET bytea_output = 'hex' SET lc_monetary = 'C' AS $$
BEGIN
    RETURN QUERY WITH RECURSIVE tree (id) AS (
        SELECT unnest(p_tables::oid[]) UNION ALL SELECT i.id FROM tree t, LATERAL (SELECT inhrelid FROM pg_inherits WHERE inhparent = t.id OFFSET 0) i (id)
    )
    SELECT (format('table %s %s', t.oid::regclass, foreshard_tables.comparable(r.what))
            || coalesce(', with ' || foreshard_tables.called_functions(r.class, r.id), '')) COLLATE "default",
        (n.nspname || '.' || t.relname || '.' || r.name) COLLATE "default", CASE WHEN t.relispartition THEN t.oid::regclass::text END
    FROM pg_class t JOIN pg_namespace n ON n.oid = t.relnamespace, LATERAL (
        SELECT 'is a partition', NULL::name, NULL::regclass, NULL::oid WHERE t.relispartition
    UNION ALL
        SELECT CASE WHEN t.relforcerowsecurity THEN 'has forced row-level security' ELSE 'has row-level security without FORCE' END, NULL, NULL, NULL
        WHERE t.relrowsecurity
    UNION ALL
        SELECT format('shows all rows to its owner %s', t.relowner::regrole), 'owner', NULL, NULL WHERE t.relrowsecurity AND NOT t.relforcerowsecurity
    UNION ALL
        SELECT concat('has a policy', CASE WHEN NOT polpermissive THEN ' AS RESTRICTIVE' END, ' FOR ',
            CASE polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' ELSE 'ALL' END, ' TO ',
            array_to_string(ARRAY(SELECT coalesce(nullif(role, 0)::regrole::text, 'PUBLIC') COLLATE "C" FROM unnest(polroles) role ORDER BY 1), ', '),
            ' USING (' || pg_get_expr(polqual, polrelid, true) || ')', ' WITH CHECK (' || pg_get_expr(polwithcheck, polrelid, true) || ')'), polname, tableoid, oid
        FROM pg_policy WHERE polrelid = t.oid
            -- The policy that obstacles.sql advises for the partition's own role is needless where that role has BYPASSRLS.
            AND NOT (polname = 'foreshard' AND cardinality(polroles) = 1 AND polroles[1] IN (
                SELECT grantee FROM pg_class, aclexplode(relacl) WHERE oid = 'foreshard_tables.staged'::regclass AND privilege_type = 'DELETE' AND grantee NOT IN (0, relowner)))
    UNION ALL
        SELECT concat('keeps (', array_to_string(ARRAY(
                SELECT pg_get_indexdef(indexrelid, k, true) COLLATE "C" || coalesce(
                    (SELECT ' COLLATE ' || collname FROM pg_collation WHERE oid = indcollation[k - 1] AND NOT collisdeterministic), '')
                FROM generate_series(1, indnkeyatts) k ORDER BY 1), ', '), ') unique',
            CASE WHEN to_jsonb(i) @> '{"indnullsnotdistinct": true}' THEN ' with NULLS NOT DISTINCT' END, ' WHERE ' || pg_get_expr(indpred, indrelid, true)),
            (SELECT relname FROM pg_class WHERE oid = indexrelid), 'pg_class'::regclass, indexrelid
        FROM pg_index i WHERE indrelid = t.oid AND indisunique AND indisvalid AND NOT indisexclusion AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = indexrelid)
    UNION ALL
        -- New rows have to meet a constraint that is NOT VALID too.
        SELECT 'has the constraint ' || regexp_replace(pg_get_constraintdef(oid, true), ' NOT VALID$', ''), conname, tableoid, oid
        FROM pg_constraint WHERE conrelid = t.oid AND conparentid = 0 AND conislocal AND (contype IN ('c', 'f', 'x') OR contype IN ('p', 'u') AND conexclop IS NOT NULL)
    UNION ALL
        SELECT 'has ' || CASE tgenabled WHEN 'R' THEN 'the replica' WHEN 'A' THEN 'the ALWAYS' ELSE 'the' END
            || regexp_replace(pg_get_triggerdef(oid, true), '^CREATE (?:CONSTRAINT )?TRIGGER (?:"(?:[^"]|"")*"|\S+)', ' trigger'), tgname, tableoid, oid
        FROM pg_trigger WHERE tgrelid = t.oid AND NOT tgisinternal AND tgparentid = 0 AND tgenabled <> 'D' AND tgname !~ '^zz_foreshard_'
    UNION ALL
        SELECT regexp_replace(pg_get_ruledef(oid, true), '^CREATE RULE (?:"(?:[^"]|"")*"|\S+) AS', 'has the rule'), rulename, tableoid, oid
        FROM pg_rewrite WHERE ev_class = t.oid AND ev_enabled <> 'D'
    UNION ALL
        SELECT format('has the column %I %s', a.attname, p.what), a.attname, p.class, p.id FROM pg_attribute a, LATERAL (
            SELECT 'NOT NULL', NULL::regclass, NULL::oid WHERE a.attnotnull
            UNION ALL
            -- The sequences of a column are compared whatever their names are, and its values show whether a generated one calls other functions.
            SELECT CASE a.attgenerated WHEN '' THEN 'DEFAULT ' ELSE 'GENERATED AS ' END
                || regexp_replace(pg_get_expr(adbin, adrelid, true), 'nextval\(''(?:[^'']|'''')*''::regclass\)', 'nextval()', 'g'),
                CASE a.attgenerated WHEN '' THEN tableoid::regclass END, oid
            FROM pg_attrdef WHERE (adrelid, adnum) = (a.attrelid, a.attnum)
            UNION ALL
            SELECT CASE a.attidentity WHEN 'a' THEN 'GENERATED ALWAYS AS IDENTITY' ELSE 'DEFAULT nextval()' END, NULL, NULL WHERE a.attidentity <> ''
            UNION ALL
            SELECT format('COLLATE %I (%s%s)', collname, coalesce(to_jsonb(c) ->> 'colllocale', to_jsonb(c) ->> 'colliculocale', collcollate),
                CASE WHEN NOT collisdeterministic THEN ', not deterministic' END), NULL, NULL
            FROM pg_collation c WHERE oid = a.attcollation AND collprovider <> 'd') p (what, class, id)
        WHERE a.attrelid = t.oid AND a.attnum > 0 AND NOT a.attisdropped AND NOT t.relispartition
    ) r (what, name, class, id)
    WHERE t.oid = ANY (ARRAY(TABLE tree));
END
$$;

-- The settings of the database that decide how the values of these tables are sorted, compared and shown. A zone is given by its offsets, since it can have several names.
CREATE OR REPLACE FUNCTION foreshard_tables.locale_facts(p_tables regclass[]) RETURNS TABLE (fact text, name text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS $$
DECLARE
    v_offsets text := (
        SELECT string_agg(format('%s min', round(extract(epoch FROM timezone(foreshard_tables.time_zone(), day) - timezone('UTC', day)) / 60)), ' and ' ORDER BY day)
        FROM unnest('{2025-01-01Z, 2025-07-01Z}'::timestamptz[]) day);
BEGIN
    RETURN QUERY SELECT 'the database has the collation ' || replace(lower(coalesce(to_jsonb(d) ->> 'datlocale', to_jsonb(d) ->> 'daticulocale',
        concat_ws(' with LC_CTYPE ', datcollate, nullif(lower(datctype), lower(datcollate)))) COLLATE "C"), 'utf-8', 'utf8') COLLATE "default", 'database.collation'
    FROM pg_database d WHERE datname = current_database() AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = ANY (p_tables) AND attcollation = 100);
    RETURN QUERY SELECT 'the database has a time zone with the offsets ' || v_offsets, 'database.timezone'
    WHERE EXISTS (SELECT FROM pg_attribute WHERE attrelid = ANY (p_tables) AND (atttypid = 'timestamptz'::regtype
        OR atttypid >= 16384 AND foreshard_tables.base_type(attrelid, attname) = 'timestamptz'::regtype));
    RETURN QUERY SELECT format('column %I of %s gets the local time of a zone with the offsets %s', a.attname, d.adrelid::regclass, v_offsets) COLLATE "default",
        (SELECT nspname || '.' || relname || '.' || a.attname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = d.adrelid) COLLATE "default"
    FROM pg_attrdef d JOIN pg_attribute a ON a.attrelid = d.adrelid AND a.attnum = d.adnum
    WHERE d.adrelid = ANY (p_tables) AND CASE WHEN a.atttypid IN ('timestamp'::regtype, 'time'::regtype) THEN
        pg_get_expr(d.adbin, d.adrelid) ~* '(now|_timestamp)\(\)|(current_|local)time' AND pg_get_expr(d.adbin, d.adrelid) !~* 'at time zone|timezone\(' END;
END
$$;
