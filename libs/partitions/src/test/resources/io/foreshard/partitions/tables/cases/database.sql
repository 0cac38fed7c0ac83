-- The rest of the user's database.

--! case other roles write although functions are not public by default, and learn nothing from the fence
--! group owner_id notes marks>notes
--! both
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
CREATE TABLE notes (owner_id int, id int PRIMARY KEY, UNIQUE (id, owner_id)); CREATE TABLE marks (note int PRIMARY KEY REFERENCES notes);
GRANT INSERT ON notes, marks TO writer;
--! install
--! a
SET ROLE writer; SELECT foreshard_tables.enter('g', '2'); INSERT INTO notes VALUES (1, 10); INSERT INTO marks VALUES (10);
--! expect a enter hold holds_of is_home release_hold
SELECT string_agg(proname, ' ' ORDER BY proname) FROM pg_proc WHERE pronamespace = 'foreshard_tables'::regnamespace AND prosecdef AND has_function_privilege('writer', oid, 'EXECUTE');
--! refused a 42501
SET ROLE writer; SELECT foreshard_tables.touch('g', '1', 1, '{10}');
--! move b

--! case a publication of all tables holds moves up until it is confirmed, and every table has a replica identity
--! group owner_id events drafts
--! both
CREATE TABLE events (owner_id int, id int, PRIMARY KEY (owner_id, id)); CREATE TABLE drafts (owner_id int);
--! a
INSERT INTO events VALUES (1, 10);
--! install
--! both postgres
CREATE PUBLICATION everything FOR ALL TABLES;
--! check: the publication everything passes a move on as insertions and deletions, and exports the rows that are set aside
--! both postgres
COMMENT ON PUBLICATION everything IS 'prepared for moves';
--! move b: ALTER TABLE drafts REPLICA IDENTITY FULL;
--! both
ALTER TABLE drafts REPLICA IDENTITY FULL;
--! large
--! copy b
--! a
INSERT INTO events VALUES (1, 11);
--! cutover
--! settle

--! case the rights to functions and types that the tables use are granted or asked for
--! group owner_id notes
--! both
CREATE SCHEMA kinds; CREATE TYPE kinds.colour AS ENUM ('red');
CREATE FUNCTION is_valid(text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN true; END $$;
CREATE FUNCTION shout(text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN upper($1); END $$;
CREATE FUNCTION is_signed_in() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN RETURN true; END $$;
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
REVOKE ALL ON FUNCTION is_valid, shout, is_signed_in FROM PUBLIC;
CREATE TABLE notes (owner_id int PRIMARY KEY, colour kinds.colour, body text CHECK (is_valid(body)), loud text GENERATED ALWAYS AS (shout(body)) STORED);
CREATE TRIGGER audit AFTER DELETE ON notes FOR EACH ROW
WHEN (coalesce(current_setting('foreshard.moving', true), '') = '' AND is_signed_in()) EXECUTE FUNCTION audit();
--! a
INSERT INTO notes VALUES (1, 'red', 'hello');
--! check: GRANT USAGE ON SCHEMA kinds TO
--! both
GRANT USAGE ON SCHEMA kinds TO PUBLIC;
--! install
--! move b
--! move a

--! case a table that is added to stay needs a new installation as long as it exists
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! install
--! both
CREATE TABLE events (owner_id int); CREATE TABLE unrelated (id int);
--! group owner_id notes -unrelated -events
--! check: table public.events was added to stay:
--! both
DROP TABLE events;
--! check: table public.unrelated was added to stay:
--! both
DROP TABLE unrelated;
--! check

--! case two references to the parent name no single customer
--! group owner_id accounts transfers>accounts
--! both
CREATE TABLE accounts (owner_id int NOT NULL, id int PRIMARY KEY, UNIQUE (id, owner_id));
CREATE TABLE transfers (payer int REFERENCES accounts, payee int REFERENCES accounts);
--! check: give transfers a column that holds the customer

--! case no customer moves while a tool for schema migrations holds its lock
--! group owner_id notes -databasechangeloglock
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY); CREATE TABLE databasechangeloglock AS SELECT false AS locked;
--! a
INSERT INTO notes VALUES (1);
--! install
--! a postgres
SELECT pg_advisory_lock(77431708279161 - 12345);
--! move b: Flyway in process
--! a postgres
SELECT pg_advisory_unlock_all();
--! b postgres
SELECT pg_advisory_lock(2053462845 * 3735928559);
--! move b: Rails in process
--! b postgres
SELECT pg_advisory_unlock_all(); UPDATE databasechangeloglock SET locked = true;
--! move b: the tool of table public.databasechangeloglock holds its lock
--! b
UPDATE databasechangeloglock SET locked = false;
--! move b

--! case the unique index of a look-up blocks until it is confirmed
--! group id users ?users.email
--! both
CREATE TABLE users (id int PRIMARY KEY, email text UNIQUE);
--! check: each partition enforces the unique index users_email_key by itself
--! both
COMMENT ON INDEX users_email_key IS 'unique across regions';
--! check

--! case the user's overloads of built-in functions and operators are not called
--! group owner_id notes marks>notes +tags -logs
--! both
CREATE TABLE tags (id int PRIMARY KEY, label text); CREATE TABLE logs (owner_id int);
CREATE TABLE notes (owner_id int NOT NULL, id int PRIMARY KEY, tag int REFERENCES tags, UNIQUE (id, owner_id));
CREATE TABLE marks (note int PRIMARY KEY REFERENCES notes);
CREATE FUNCTION array_to_string(text[], text) RETURNS text LANGUAGE sql AS $$ SELECT 'the user''s own' $$;
CREATE FUNCTION cardinality(text[]) RETURNS int LANGUAGE sql AS 'SELECT 1 / 0';
CREATE FUNCTION never(regclass, regclass) RETURNS boolean LANGUAGE sql AS 'SELECT false';
CREATE OPERATOR = (FUNCTION = never, LEFTARG = regclass, RIGHTARG = regclass);
--! a
INSERT INTO tags VALUES (5, 'old'); INSERT INTO notes VALUES (1, 10, 5), (2, 20, 5); INSERT INTO marks VALUES (10), (20);
--! install
--! move b
--! change
UPDATE tags SET label = array_to_string('{built-in}'::text[], '');
--! expect b the user's own
SELECT label FROM tags;
--! large
--! move a
--! erase a: leaves SHARED public.tags.
--! expect a 20
SELECT string_agg(note::text, ' ') FROM marks;

--! case beside an overload, a function that a check calls needs its own search path
--! group owner_id notes
--! both
CREATE FUNCTION least_of(uuid, uuid) RETURNS uuid LANGUAGE sql AS 'SELECT least($1, $2)'; CREATE AGGREGATE min(uuid) (SFUNC = least_of, STYPE = uuid);
CREATE FUNCTION norm(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower($1)';
CREATE FUNCTION is_normal(text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN norm($1) = $1; END $$;
CREATE TABLE notes (owner_id int PRIMARY KEY, body text CHECK (is_normal(body)));
--! a
INSERT INTO notes VALUES (1, 'small');
--! install
--! move b
--! both
CREATE FUNCTION round(float8, int) RETURNS numeric LANGUAGE sql AS 'SELECT round($1::numeric, $2)';
--! check: ALTER FUNCTION public.is_normal(text) SET search_path = public, extras;
--! move a: leaves out the schema of the function public.round(double precision,integer)
--! both
ALTER FUNCTION is_normal SET search_path = public;
--! move a

--! case the role that has installed the first group needs the rights of every group's owner
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! install
--! both postgres
ALTER FUNCTION foreshard_tables.sequences OWNER TO writer;
--! check: GRANT app TO writer; and run this with --user writer
