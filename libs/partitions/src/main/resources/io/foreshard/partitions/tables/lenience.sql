-- A group keeps the rules of the release that first installed it, because a later check would stop programs that have worked. strict: in the configuration
-- turns all checks on. A group without options was last installed by release 0.3 or earlier. obstacles.sql draws the same conclusions from its parameter.

-- Whether new tables and sequences stop no move, and a time stamp whose default is the present time may differ in a referenced row.
CREATE OR REPLACE FUNCTION foreshard_tables.is_lenient(p_group text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((SELECT options @> '{"is_upgraded": true}' AND NOT options @> '{"is_strict": true}'
        FROM foreshard_tables.group_options WHERE table_group = p_group), true);
END
$$;

-- Whether moves compare histories, time zones and all kinds of types, and take the parts of shared rows along. A group that release 0.4 has upgraded keeps
-- these checks although it is lenient: its schema migrations may rely on them instead of a pause.
CREATE OR REPLACE FUNCTION foreshard_tables.compares_meaning(p_group text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((SELECT NOT options @> '{"predates_meaning": true}' OR options @> '{"is_strict": true}'
        FROM foreshard_tables.group_options WHERE table_group = p_group), false);
END
$$;

CREATE OR REPLACE FUNCTION foreshard_tables.compared_history(p_group text) RETURNS text[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN foreshard_tables.compares_meaning(p_group) THEN foreshard_tables.history(p_group) ELSE '{}' END;
END
$$;

-- What definition() leaves out for this group. The check warns if the partitions differ in it.
CREATE OR REPLACE FUNCTION foreshard_tables.uncompared_facts(p_group text) RETURNS SETOF text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tables regclass[] := foreshard_tables.written_tables(p_group);
BEGIN
    IF NOT foreshard_tables.compares_meaning(p_group) THEN
        RETURN QUERY SELECT unnest(foreshard_tables.history(p_group))
            UNION ALL SELECT foreshard_tables.type_facts(v_tables, '{e, d, r}') UNION ALL SELECT foreshard_tables.time_facts(v_tables);
    END IF;
END
$$;

-- What the moves of this group overlook in referenced rows, as sentences for the check's warnings.
CREATE OR REPLACE FUNCTION foreshard_tables.uncompared_references(p_group text) RETURNS SETOF text LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF NOT foreshard_tables.is_lenient(p_group) OR foreshard_tables.fence_fault(p_group) IS NOT NULL THEN
        RETURN;
    END IF;
    RETURN QUERY
    SELECT format('a move compares only whether %I of %s is null, because its default is the present time', c.name, f.parent) COLLATE "default"
    FROM foreshard_tables.foreign_keys(p_group) f, foreshard_tables.table_columns(f.parent) c
    WHERE f.crosses AND (f.from_member OR f.child = ANY (foreshard_tables.shared_tables(p_group))) AND c.is_time AND NOT foreshard_tables.names_write_time(c.name)
        AND foreshard_tables.defaults_to_now(f.parent, c.name) AND NOT foreshard_tables.is_ignored(to_regclass(f.parent), c.name)
    UNION
    SELECT format('a move copies no row of the shared table %s, because no foreign key leads to it', name)
    FROM unnest(foreshard_tables.shared_tables(p_group)) name
    WHERE NOT foreshard_tables.compares_meaning(p_group) AND name NOT IN (SELECT goal FROM foreshard_tables.shared_ways(p_group));
END
$$;
