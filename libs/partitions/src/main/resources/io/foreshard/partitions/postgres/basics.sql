-- The functions that writes and commands share.

CREATE OR REPLACE FUNCTION foreshard.now_millis() RETURNS bigint LANGUAGE sql VOLATILE AS $$
    SELECT floor(date_part('epoch', clock_timestamp()) * 1000)::bigint
$$;

-- The sum in decimal, or why there is none: NOT_AN_INTEGER, OVERFLOW.
CREATE OR REPLACE FUNCTION foreshard.add_decimal(p_text bytea, p_delta bigint, OUT failure text, OUT total bigint)
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_sum numeric;
BEGIN
    IF length(p_text) > 20 OR encode(p_text, 'escape') !~ '^(0|-?[1-9][0-9]*)$' THEN
        failure := 'NOT_AN_INTEGER';
        RETURN;
    END IF;
    v_sum := encode(p_text, 'escape')::numeric;
    IF v_sum NOT BETWEEN -9223372036854775808 AND 9223372036854775807 THEN
        failure := 'NOT_AN_INTEGER';
        RETURN;
    END IF;
    v_sum := v_sum + p_delta;
    IF v_sum NOT BETWEEN -9223372036854775808 AND 9223372036854775807 THEN
        failure := 'OVERFLOW';
        RETURN;
    END IF;
    total := v_sum::bigint;
END
$$;

-- What counts of an item that has no role of its own: its customer's entry, else the rule. The caller computes the
-- rule's home; stale: it went by another rule than the one held. Takes the locks that keep both as they are.
-- The source of a customer's migration is the home until the freeze, and has a pass: see core.store.MoveMarker.
CREATE OR REPLACE FUNCTION foreshard.customer_home(
    p_customer bytea, p_customer_lock bigint, p_rule_lock bigint, p_self text, p_rule_epoch bigint, p_rule_home text,
    OUT home text, OUT epoch bigint, OUT pass bigint, OUT stale boolean)
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(p_customer_lock);
    PERFORM pg_advisory_xact_lock_shared(p_rule_lock);
    SELECT c.home, c.epoch, CASE WHEN c.home IN ('copying-for-move', 'copying-by-rule') THEN c.pass END INTO home, epoch, pass
    FROM foreshard.customer_owner c WHERE c.customer = p_customer;
    stale := false;
    IF NOT FOUND OR home = 'copying-by-rule' THEN
        SELECT p.rule_epoch <> p_rule_epoch INTO stale FROM foreshard.partition p WHERE p.singleton;
        home := p_rule_home;
        epoch := p_rule_epoch;
    ELSIF home = 'copying-for-move' THEN
        home := p_self;
    END IF;
END
$$;
