-- Equal rows can mean different things in two partitions. These functions describe what decides their meaning, as sentences for definition().

-- Whether ignore: names this table, or this column of it. The tables are outside any one group, so the lists of all groups count.
CREATE OR REPLACE FUNCTION foreshard_tables.is_ignored(p_table regclass, p_column text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM foreshard_tables.group_options g, pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.oid = p_table AND g.options -> 'ignore' ?| ARRAY[concat_ws('.', c.relname, p_column), concat_ws('.', n.nspname, c.relname, p_column)]);
END
$$;

-- Whether a tool for schema migrations keeps its history under this name.
CREATE OR REPLACE FUNCTION foreshard_tables.is_history(p_table name) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT p_table IN ('__diesel_schema_migrations', '__drizzle_migrations', '__EFMigrationsHistory', '_prisma_migrations', '_sqlx_migrations',
        'alembic_version', 'data_migrations', 'databasechangelog', 'django_migrations', 'doctrine_migration_versions', 'flyway_schema_history',
        'goose_db_version', 'knex_migrations', 'migrations', 'pgmigrations', 'schema_migrations', 'schema_version', 'SequelizeMeta')
$$;

-- Which schema migrations have run, by the tables of the usual tools. Only the columns that name a migration count, since times and row numbers differ.
-- It runs with the rights of the tables' owner, since the partition's role has none on these tables.
CREATE OR REPLACE FUNCTION foreshard_tables.history(p_group text) RETURNS text[]
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    v_table record;
    v_found record;
    v_facts text[] := '{}';
BEGIN
    FOR v_table IN
        SELECT c.oid::regclass AS id, n.nspname::text AS home, has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') AS is_readable, (
            SELECT string_agg(format(CASE attname WHEN 'finished_at' THEN '%I IS NULL' ELSE '%I' END, attname), ', ' ORDER BY attname) FROM pg_attribute
            WHERE attrelid = c.oid AND (attname = 'id' AND c.relname = 'databasechangelog' OR attname IN ('app', 'author', 'dirty', 'filename', 'finished_at',
                'hash', 'migration', 'migration_name', 'MigrationId', 'name', 'script', 'success', 'version', 'version_id', 'version_num'))) AS columns
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE foreshard_tables.is_history(c.relname)
            AND c.relkind = 'r' AND n.nspname !~ '^pg_' AND (n.nspname, c.relname) <> ('foreshard', 'schema_version')
        ORDER BY n.nspname, c.relname
    LOOP
        CONTINUE WHEN v_table.columns IS NULL OR NOT v_table.is_readable OR foreshard_tables.is_ignored(v_table.id, NULL)
            OR EXISTS (SELECT FROM foreshard_tables.member WHERE name = v_table.id::text)
            -- A schema that stays as a whole, such as that of another group, has a history of its own.
            OR foreshard_tables.settings(p_group) -> 'patterns' ? (replace(v_table.home, '_', '\_') || '.%') AND NOT EXISTS (
                SELECT FROM foreshard_tables.member WHERE table_group = p_group AND (parse_ident(name))[1] = v_table.home);
        EXECUTE format('SELECT count(*), left(encode(sha256(convert_to(string_agg(entry, '' '' ORDER BY entry), ''UTF8'')), ''hex''), 12) AS checksum '
            'FROM (SELECT DISTINCT ROW(%s)::text COLLATE "C" FROM %s) h (entry)', v_table.columns, v_table.id) INTO v_found;
        v_facts := v_facts || format('table %s records %s schema migrations%s', v_table.id, v_found.count, ' with the checksum ' || v_found.checksum);
    END LOOP;
    RETURN v_facts;
END
$$;

-- Says which tool for schema migrations holds its lock; the result is null if none does. A backfill that commits in batches shows in no history until its end.
-- Flyway adds a 32-bit hash to its number, and Rails and sqlx multiply theirs by one. Liquibase and Knex lock by a row.
CREATE OR REPLACE FUNCTION foreshard_tables.running_migration() RETURNS text LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    v_tool text := (SELECT min(CASE WHEN key BETWEEN 77431708279161 - 2147483648 AND 77431708279161 + 2147483647 THEN 'Flyway'
            WHEN key > 0 AND key % 2053462845 = 0 THEN 'Rails' WHEN key > 0 AND key % 1026731422 = 0 THEN 'sqlx' WHEN key = 72707369 THEN 'Prisma'
            WHEN key = 7241865325823964 THEN 'node-pg-migrate' END || ' in process ' || pid::text)
        FROM pg_locks, LATERAL (SELECT classid::bigint << 32 | objid::bigint) k (key)
        WHERE locktype = 'advisory' AND objsubid = 1 AND granted AND database = (SELECT oid FROM pg_database WHERE datname = current_database()));
    v_table record;
BEGIN
    FOR v_table IN SELECT c.oid::regclass AS id, a.attname FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname IN ('locked', 'is_locked')
        WHERE c.relname IN ('databasechangeloglock', 'knex_migrations_lock') AND has_schema_privilege(c.relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
    LOOP
        EXIT WHEN v_tool IS NOT NULL;
        EXECUTE format('SELECT %L FROM %s WHERE concat(%I) IN (''t'', ''1'')', 'the tool of table ' || v_table.id::text, v_table.id, v_table.attname) INTO v_tool;
    END LOOP;
    RETURN v_tool || ' holds its lock for a schema migration, which could miss the customer or meet it twice; try the move again when that has ended';
END
$$;

-- The last look before rows become visible at the target. A migration that has run since begin_arrival() has not seen them, and neither will one that is
-- running. A tool without a lock shows only as a transaction that has written the rows of many customers.
CREATE OR REPLACE FUNCTION foreshard_tables.require_no_migration(p_group text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_before text[] := nullif(current_setting('foreshard.history', true), '');
BEGIN
    IF v_before <> '{}' THEN
        PERFORM foreshard_tables.refuse(format('process %s is changing the rows of many customers, as a schema migration does; try the move again', pid))
        FROM pg_locks WHERE locktype = 'advisory' AND classid = 1179861074 AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
        GROUP BY pid HAVING count(*) >= 8;
        PERFORM foreshard_tables.refuse(foreshard_tables.running_migration());
    END IF;
    PERFORM foreshard_tables.refuse('a schema migration has run at the target while the customer was copied; try the move again')
    WHERE v_before <> foreshard_tables.history(p_group);
END
$$;

-- The user's types in these tables. The text of a composite value does not name its fields, and the order of an enum's labels decides comparisons.
CREATE OR REPLACE FUNCTION foreshard_tables.type_facts(p_tables regclass[]) RETURNS SETOF text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY WITH RECURSIVE contained (type) AS (
        SELECT atttypid FROM pg_attribute WHERE attrelid = ANY (p_tables) AND attnum > 0 AND atttypid >= 16384
        UNION
        SELECT inner_type FROM contained c, LATERAL (
            SELECT unnest(ARRAY[t.typbasetype, t.typelem, (SELECT rngsubtype FROM pg_range WHERE rngtypid = t.oid)]
                || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0))
            FROM pg_type t WHERE t.oid = c.type) i (inner_type)
        WHERE inner_type >= 16384
    )
    SELECT format('type %s %s', t.oid::regtype, CASE t.typtype
        WHEN 'c' THEN (SELECT 'has the fields (' || string_agg(format('%I %s', attname, format_type(atttypid, atttypmod)), ', ' ORDER BY attnum) || ')'
            FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0 AND NOT attisdropped)
        WHEN 'e' THEN (SELECT 'has the labels (' || string_agg(quote_literal(enumlabel), ', ' ORDER BY enumsortorder) || ')' FROM pg_enum WHERE enumtypid = t.oid)
        WHEN 'd' THEN concat_ws(' ', 'is a domain over', format_type(t.typbasetype, t.typtypmod), CASE WHEN t.typnotnull THEN 'NOT NULL' END,
            'DEFAULT ' || foreshard_tables.comparable(pg_get_expr(t.typdefaultbin, 0, true)), (
                SELECT string_agg(rule, ' ' ORDER BY rule COLLATE "C")
                FROM pg_constraint c, concat_ws(' with ', foreshard_tables.comparable('CHECK (' || pg_get_expr(conbin, 0, true) || ')'),
                    foreshard_tables.called_functions(c.tableoid, c.oid)) rule
                WHERE contypid = t.oid AND contype = 'c'))
        ELSE (SELECT 'is a range of ' || rngsubtype::regtype FROM pg_range WHERE rngtypid = t.oid) END) COLLATE "default"
    FROM contained c, LATERAL (SELECT * FROM pg_type WHERE oid = c.type AND typtype IN ('c', 'e', 'd', 'r') OFFSET 0) t;
END
$$;
