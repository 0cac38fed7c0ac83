-- The time zone that sessions of this database get unless they choose one. The driver has chosen one for this session, and an ordinary role cannot read
-- the server's files, so the zone of the log stands for that of the server. initdb gives both the same value.
SELECT coalesce((
    SELECT split_part(setting, '=', 2) FROM pg_db_role_setting, unnest(setconfig) setting
    WHERE setrole = 0 AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())) AND setting ILIKE 'timezone=%'
    ORDER BY setdatabase DESC LIMIT 1), current_setting('log_timezone'))
