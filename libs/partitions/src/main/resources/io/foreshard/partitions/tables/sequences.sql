-- A row keeps its id when it moves. If two partitions give out the same ids, inserts fail after the move, or the customer cannot return. Such a move is refused.

-- The sequences of counters(), each with its definition and position, as a JSON object. is_free: it fills no column; is_unique: two partitions must not
-- give out the same number. It runs with the rights of the tables' owner, since the partition's role has none on sequences.
CREATE OR REPLACE FUNCTION foreshard_tables.sequences(p_group text) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    v_sequence record;
    v_position jsonb;
    v_all jsonb := '{}';
BEGIN
    FOR v_sequence IN SELECT * FROM foreshard_tables.sequence_definitions(foreshard_tables.settings(p_group)) LOOP
        EXECUTE v_sequence.position_query INTO v_position;
        IF v_sequence.definition @> '{"is_free": true}' THEN
            v_sequence.definition := v_sequence.definition || '{"is_unique": true}';
        END IF;
        v_all := v_all || jsonb_build_object(v_sequence.name, v_sequence.definition || v_position);
    END LOOP;
    RETURN v_all;
END
$$;

-- Refuses if a sequence here may give the same numbers as it does at the source, and one of them is in use. p_source is the result of sequences() there.
CREATE OR REPLACE FUNCTION foreshard_tables.require_separate_sequences(p_group text, p_source jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_here jsonb;
BEGIN
    IF coalesce(p_source, '{}') = '{}' THEN
        RETURN;
    END IF;
    v_here := foreshard_tables.sequences(p_group);
    PERFORM foreshard_tables.refuse(min(format(CASE r.verdict
        WHEN 'OVERLAP' THEN 'sequence %s gives the same numbers in both partitions, so inserts would fail after the move; run foreshard tables sequences %s%s'
        WHEN 'UNKNOWN' THEN 'sequence %s cannot be read, so it may give the same numbers in both partitions; run foreshard tables sequences %s%s'
        WHEN 'UNPROVEN_RANGES' THEN 'sequence %s stands outside the range that its start declares; foreshard tables check %s shows what to do%s'
        ELSE 'sequence %s may give blocks of ids that overlap between the partitions; foreshard tables check %s shows what to do%s' END,
        r.name, p_group, CASE WHEN 'false' IN (v_here -> r.name -> 'is_readable', p_source -> r.partner -> 'is_readable')
            THEN '; first give it to the tables'' owner with ALTER SEQUENCE … OWNER TO, or grant that role SELECT on it'
            WHEN v_here -> r.name -> 'is_free' = 'true' THEN '; list it under stay: if the group does not use it' END)))
    FROM foreshard_tables.sequence_verdicts(jsonb_build_object('here', v_here, 'there', p_source)) r
    WHERE v_here -> r.name -> 'is_unique' = 'true' AND 'true' IN (v_here -> r.name -> 'used', p_source -> r.partner -> 'used')
        AND r.verdict NOT IN ('RANGES', 'REMAINDERS');
END
$$;

-- Advances each sequence here past the source's, so that the customer's next id is above its earlier ones. The remainder that sets this partition apart stays.
-- sequence_verdicts() decides which sequences follow the source. None is advanced to its end, where it would fail or start over.
-- setval() could undo the nextval() of another session, so it needs a lock until the transaction ends. A short way is therefore walked with nextval(),
-- and so is every way unless p_may_lock is set.
CREATE OR REPLACE FUNCTION foreshard_tables.advance_sequences(p_group text, p_source jsonb, p_may_lock boolean) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '250ms' AS $$
DECLARE
    v_here jsonb;
    s record;
BEGIN
    IF coalesce(p_source, '{}') = '{}' THEN
        RETURN;
    END IF;
    v_here := foreshard_tables.sequences(p_group);
    FOR s IN SELECT r.name::regclass AS id, a.increment::bigint, b.last::bigint AS goal, (b.last - a.last) / a.increment AS steps
        FROM foreshard_tables.sequence_verdicts(jsonb_build_object('here', v_here, 'there', p_source)) r,
            jsonb_to_record(v_here -> r.name) a (increment numeric, min numeric, max numeric, last numeric, used boolean),
            jsonb_to_record(p_source -> r.partner) b (last numeric, used boolean)
        WHERE r.follows AND b.used AND (b.last - a.last) / a.increment >= a.used::integer AND b.last + 2 * a.increment BETWEEN a.min + 1 AND a.max - 1
        ORDER BY r.name
    LOOP
        IF p_may_lock AND s.steps > 20000 THEN
            EXECUTE format('ALTER SEQUENCE %s INCREMENT BY %s', s.id, s.increment);
            PERFORM setval(s.id, n + greatest(0, (s.goal - n) / s.increment) * s.increment) FROM nextval(s.id) n;
        ELSIF s.steps > 1000000 THEN
            PERFORM foreshard_tables.refuse(format('sequence %s has leapt ahead at the source during the copy; try the move again', s.id));
        ELSE
            WHILE (s.goal - nextval(s.id)) / s.increment > 0 LOOP END LOOP;
        END IF;
    END LOOP;
END
$$;
