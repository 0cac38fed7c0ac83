-- Release 0.6 stores an id with each write: see partitions.OperationIds. Both functions return null once its table is gone.

CREATE OR REPLACE FUNCTION foreshard.has_operation_ids(p_customer bytea, p_item bytea) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    RETURN EXISTS (SELECT FROM foreshard.operation o WHERE o.customer = p_customer AND o.item = p_item);
EXCEPTION WHEN undefined_table THEN
    RETURN NULL;
END
$$;

-- Removes some ids that are older than this. Returns a name of OperationIds.Left.
CREATE OR REPLACE FUNCTION foreshard.trim_operation_ids(p_age bigint) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_before bigint := foreshard.now_millis() - p_age;
BEGIN
    DELETE FROM foreshard.operation WHERE ctid = ANY (ARRAY(
        SELECT o.ctid FROM foreshard.operation o WHERE o.applied_at < v_before ORDER BY o.applied_at LIMIT 10000 FOR UPDATE SKIP LOCKED));
    RETURN CASE WHEN FOUND THEN 'MORE_DUE' WHEN EXISTS (SELECT FROM foreshard.operation o WHERE o.customer > '') THEN 'YOUNGER' ELSE 'NONE' END;
EXCEPTION WHEN undefined_table THEN
    RETURN NULL;
END
$$;
