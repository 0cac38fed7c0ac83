-- Numbers the change that apply_mutation has just logged: it gives the same number to every write of a transaction.
CREATE OR REPLACE FUNCTION foreshard.number_change(p_position bigint) RETURNS void LANGUAGE sql VOLATILE AS $$
    UPDATE foreshard.change_log SET sequence = sequence + p_position
    WHERE sequence = pg_current_xact_id_if_assigned()::text::bigint << 20
$$;

-- AT if the expiry held allows the next one, else KEEP, which changes nothing. Takes the item's lock first, as the write does after it.
CREATE OR REPLACE FUNCTION foreshard.expiry_if(
    p_item_lock bigint, p_customer bytea, p_item bytea, p_condition text, p_next bigint)
RETURNS text LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_held bigint;
BEGIN
    PERFORM pg_advisory_xact_lock(p_item_lock);
    SELECT i.expires_at INTO v_held FROM foreshard.item i WHERE i.customer = p_customer AND i.item = p_item;
    RETURN CASE WHEN CASE p_condition
        WHEN 'IF_NONE' THEN v_held IS NULL
        WHEN 'IF_SET' THEN v_held IS NOT NULL
        WHEN 'IF_LATER' THEN p_next > v_held
        WHEN 'IF_EARLIER' THEN v_held IS NULL OR p_next < v_held
        WHEN 'IF_SET_AND_EARLIER' THEN p_next < v_held
        END THEN 'AT' ELSE 'KEEP' END;
END
$$;
