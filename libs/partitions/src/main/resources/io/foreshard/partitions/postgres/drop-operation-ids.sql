-- Removes the table of operation ids, and the functions of earlier releases that only they call, whatever their arguments were.
DO $$
DECLARE
    v_function regprocedure;
BEGIN
    FOR v_function IN SELECT oid FROM pg_proc WHERE pronamespace = 'foreshard'::regnamespace
        AND proname IN ('apply_mutation', 'apply_plain', 'apply_set', 'number_change', 'expiry_if', 'execute_command', 'inherited_home', 'mutate', 'fields_size')
    LOOP
        EXECUTE format('DROP FUNCTION %s', v_function);
    END LOOP;
    DROP TABLE IF EXISTS foreshard.operation;
END
$$;
