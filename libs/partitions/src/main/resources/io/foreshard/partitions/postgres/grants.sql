-- Whoever may change items needs the later tables and the functions too. The functions have only their caller's rights.
DO $$
DECLARE
    v_role text;
    v_function regprocedure;
BEGIN
    FOR v_role IN SELECT CASE a.grantee WHEN 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END
        FROM pg_class c, aclexplode(c.relacl) a WHERE c.oid = 'foreshard.item'::regclass AND a.privilege_type = 'UPDATE' AND a.grantee <> c.relowner
    LOOP
        EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON foreshard.batch_receipt, foreshard.customer_fence, foreshard.element, foreshard.written_key TO %s', v_role);
        FOR v_function IN SELECT oid FROM pg_proc WHERE pronamespace = 'foreshard'::regnamespace AND NOT prosecdef AND pg_has_role(proowner, 'USAGE') LOOP
            EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %s', v_function, v_role);
        END LOOP;
    END LOOP;
END
$$;
