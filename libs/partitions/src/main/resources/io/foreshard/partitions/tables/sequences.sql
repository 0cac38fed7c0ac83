-- A row keeps its id when it moves. If two partitions give out the same ids, inserts fail after the move, or the customer cannot return. Such a move is refused.

-- The sequences of counters(), each with its definition and position, as a JSON object. is_free: it fills no column; is_unique: two partitions must not
-- give out the same number. An upgrade has listed the free sequences that it found, since their users may keep the numbers apart in another way.
-- In a lenient group, that holds for later ones too.
-- It runs with the rights of the tables' owner, since the partition's role has none on sequences.
CREATE OR REPLACE FUNCTION foreshard_tables.sequences(p_group text) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    v_settings jsonb := foreshard_tables.settings(p_group);
    v_sequence record;
    v_position jsonb;
    v_all jsonb := '{}';
BEGIN
    FOR v_sequence IN
        SELECT s.seqrelid::regclass::text AS name, s.seqstart AS start, s.seqincrement AS increment, s.seqmin AS min, s.seqmax AS max,
            bool_or(c.relation IS NULL) AS is_free, bool_or(CASE WHEN c.relation IS NULL THEN (v_settings -> 'known' ? s.seqrelid::regclass::text) IS FALSE
                    AND NOT foreshard_tables.is_lenient(p_group)
                ELSE EXISTS (SELECT FROM pg_index WHERE indrelid = c.relation AND indisunique AND indnkeyatts = 1 AND indkey[0] = c.number) END) AS is_unique
        FROM foreshard_tables.counters(v_settings) c JOIN pg_sequence s ON s.seqrelid = c.sequence GROUP BY 1, 2, 3, 4, 5
    LOOP
        EXECUTE format('SELECT jsonb_build_object(''last'', last_value, ''used'', is_called) FROM %s', v_sequence.name) INTO v_position;
        v_all := v_all || jsonb_build_object(v_sequence.name, to_jsonb(v_sequence) - 'name' || v_position);
    END LOOP;
    RETURN v_all;
END
$$;

-- Refuses if a sequence here can give the same numbers as it does at the source, and one of them is in use. p_source is the result of sequences() there.
-- The condition is that of the class Sequence, so tables check warns of every such sequence, and tables sequences separates it.
CREATE OR REPLACE FUNCTION foreshard_tables.require_separate_sequences(p_group text, p_source jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF coalesce(p_source, '{}') = '{}' OR (SELECT checks_sequences FROM foreshard_tables.table_group WHERE name = p_group) IS NOT TRUE THEN
        RETURN;
    END IF;
    PERFORM foreshard_tables.refuse(min(format('sequence %s gives the same numbers in both partitions, so inserts would fail after the move; '
        'run foreshard tables sequences %s, or give each partition a range with MINVALUE and MAXVALUE%s', here.key, p_group,
        CASE WHEN here.value -> 'is_free' = 'true' THEN '; list it under stay: if the group does not use it' END)))
    FROM jsonb_each(foreshard_tables.sequences(p_group)) here JOIN jsonb_each(p_source) there USING (key),
        jsonb_to_record(here.value) a (start numeric, increment numeric, min numeric, max numeric, last numeric, used boolean),
        jsonb_to_record(there.value) b (start numeric, increment numeric, min numeric, max numeric, last numeric, used boolean)
    WHERE here.value -> 'is_unique' = 'true' AND (a.used OR b.used) AND a.min <= b.max AND b.min <= a.max AND abs(a.start - b.start) < 1e8
        AND ((a.last - b.last) % gcd(a.increment, b.increment) = 0
            OR a.start = b.start AND (NOT a.used AND a.last = a.start OR NOT b.used AND b.last = b.start));
END
$$;

-- Advances each sequence here past the source's, so that the customer's next id is above its earlier ones. The remainder that sets this partition apart stays.
-- A sequence with a range of its own is left alone, and so is one that would then repeat the source's unique numbers.
-- setval() could undo the nextval() of another session, so it needs a lock until the transaction ends. A short way is therefore walked with nextval(),
-- and so is every way unless p_may_lock is set.
CREATE OR REPLACE FUNCTION foreshard_tables.advance_sequences(p_group text, p_source jsonb, p_may_lock boolean) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '250ms' AS $$
DECLARE
    s record;
BEGIN
    IF coalesce(p_source, '{}') = '{}' THEN
        RETURN;
    END IF;
    FOR s IN SELECT here.key::regclass AS id, a.increment::bigint, b.last::bigint AS goal, (b.last - a.last) / a.increment AS steps
        FROM jsonb_each(foreshard_tables.sequences(p_group)) here JOIN jsonb_each(p_source) there USING (key),
            jsonb_to_record(here.value) a (start numeric, increment numeric, max numeric, last numeric, used boolean, is_free boolean, is_unique boolean),
            jsonb_to_record(there.value) b (start numeric, increment numeric, last numeric, used boolean)
        WHERE b.used AND a.increment > 0 AND a.last + a.increment * a.used::integer <= b.last AND b.last < a.max - 2 * a.increment AND abs(a.start - b.start) < 1e8
            AND ((a.last - b.last) % gcd(a.increment, b.increment) <> 0 AND (a.used OR a.last <> b.start) OR NOT a.is_unique AND NOT a.is_free)
        ORDER BY here.key
    LOOP
        IF p_may_lock AND s.steps > 20000 THEN
            EXECUTE format('ALTER SEQUENCE %s INCREMENT BY %s', s.id, s.increment);
            PERFORM setval(s.id, n + greatest(0, (s.goal - n) / s.increment) * s.increment) FROM nextval(s.id) n;
        ELSIF s.steps > 1000000 THEN
            PERFORM foreshard_tables.refuse(format('sequence %s has leapt ahead at the source during the copy; try the move again', s.id));
        ELSE
            WHILE nextval(s.id) + s.increment <= s.goal LOOP END LOOP;
        END IF;
    END LOOP;
END
$$;
