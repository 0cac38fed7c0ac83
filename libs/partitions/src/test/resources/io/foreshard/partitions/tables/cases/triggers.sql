-- The application's triggers, rules and policies.

--! case a counting trigger blocks, and the way out needs no superuser
--! group owner_id owners(id) entries
--! both
CREATE TABLE owners (id int PRIMARY KEY, balance int NOT NULL DEFAULT 0);
CREATE TABLE entries (owner_id int REFERENCES owners, id int, amount int, PRIMARY KEY (owner_id, id));
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE owners SET balance = balance + NEW.amount WHERE id = NEW.owner_id; RETURN NULL; END $$;
CREATE TRIGGER book AFTER INSERT ON entries FOR EACH ROW EXECUTE FUNCTION book();
--! a
INSERT INTO owners VALUES (1); INSERT INTO entries VALUES (1, 10, 100);
--! install: GRANT SET ON PARAMETER session_replication_role TO mover;
--! move b: trigger book of entries would run
--! both
DROP TRIGGER book ON entries;
CREATE TRIGGER book AFTER INSERT ON entries FOR EACH ROW WHEN (NEW.amount > 0 OR coalesce(current_setting('foreshard.moving', true), '') = '') EXECUTE FUNCTION book();
--! move b: trigger book of entries would run
--! both
DROP TRIGGER book ON entries;
CREATE TRIGGER book AFTER INSERT ON entries FOR EACH ROW WHEN (NEW.amount > 0 AND coalesce(current_setting('foreshard.moving', true), '') = '') EXECUTE FUNCTION book();
CREATE TRIGGER plain AFTER INSERT ON entries FOR EACH ROW WHEN (coalesce(current_setting('foreshard.moving', true), '') = '') EXECUTE FUNCTION book();
CREATE FUNCTION clear() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF current_setting('foreshard.moving', true) <> '' THEN RETURN NEW; END IF; NEW.balance := 0; RETURN NEW; END $$;
CREATE TRIGGER clear BEFORE INSERT ON owners FOR EACH ROW EXECUTE FUNCTION clear();
--! move b
--! expect b 100
SELECT balance FROM owners;

--! case privileged moves switch off triggers and rules, and see all rows
--! group owner_id owners(id) entries -audit
--! both
CREATE TABLE owners (id int PRIMARY KEY, balance int NOT NULL DEFAULT 0, changed timestamptz);
CREATE TABLE entries (owner_id int REFERENCES owners ON DELETE CASCADE, id int, amount int, deleted boolean, PRIMARY KEY (owner_id, id));
CREATE TABLE audit (owner_id int, what text);
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE owners SET balance = balance + NEW.amount WHERE id = NEW.owner_id; RETURN NULL; END $$;
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.changed := clock_timestamp(); RETURN NEW; END $$;
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (NULL, TG_OP); RETURN NULL; END $$;
CREATE TRIGGER book AFTER INSERT ON entries FOR EACH ROW EXECUTE FUNCTION book();
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON owners FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE TRIGGER audit AFTER INSERT OR UPDATE OR DELETE ON owners EXECUTE FUNCTION audit();
CREATE RULE keep AS ON DELETE TO entries DO INSTEAD UPDATE entries SET deleted = true WHERE owner_id = OLD.owner_id AND id = OLD.id;
ALTER TABLE entries ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON entries USING (owner_id::text = current_setting('app.owner'));
--! a postgres
INSERT INTO owners VALUES (1); INSERT INTO entries VALUES (1, 10, 100);
--! install
--! move b
--! large
--! copy a
--! b
SET app.owner = 1; INSERT INTO entries VALUES (1, 11, 5);
--! cutover
--! settle
--! expect a 105
SELECT balance FROM owners;
--! both
ALTER TABLE owners ENABLE ALWAYS TRIGGER stamp;
--! move b: trigger stamp of owners is enabled for replication

--! case a rule blocks
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, deleted boolean NOT NULL DEFAULT false, PRIMARY KEY (owner_id, id));
CREATE RULE keep AS ON DELETE TO notes DO INSTEAD UPDATE notes SET deleted = true WHERE owner_id = OLD.owner_id AND id = OLD.id;
--! check: rule keep of notes would run

--! case a trigger for UPDATE needs no right unless a referenced row changes during the copy
--! group owner_id boards cards
--! both
CREATE TABLE boards (owner_id int, id int PRIMARY KEY, revision int DEFAULT 1);
CREATE TABLE cards (owner_id int, id int PRIMARY KEY, revision int DEFAULT 1, board int REFERENCES boards ON DELETE CASCADE);
CREATE FUNCTION count_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.revision := OLD.revision + 1; RETURN NEW; END $$;
CREATE TRIGGER count_up BEFORE UPDATE ON cards FOR EACH ROW EXECUTE FUNCTION count_up();
CREATE TRIGGER count_up BEFORE UPDATE ON boards FOR EACH ROW EXECUTE FUNCTION count_up();
--! a
INSERT INTO boards VALUES (1, 1); INSERT INTO cards VALUES (1, 10, 1, 1);
--! install
--! large
--! copy b
--! a
UPDATE cards SET id = id; UPDATE cards SET id = id; UPDATE cards SET id = id;
--! cutover
--! settle
--! expect b 4
SELECT revision FROM cards;
--! copy a
--! b
UPDATE boards SET id = id;
--! cutover: trigger count_up of boards would run for rows that are updated

--! case a trigger that runs after the fence blocks
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, PRIMARY KEY (owner_id, id));
CREATE TRIGGER zzz BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
--! check: trigger zzz of notes runs after the fence

--! case row-level security blocks until a policy shows the rows
--! group owner_id owners(id) notes
--! both
CREATE TABLE owners (id int PRIMARY KEY);
CREATE TABLE notes (owner_id int REFERENCES owners ON DELETE CASCADE, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO owners VALUES (1); INSERT INTO notes VALUES (1, 10), (1, 11), (1, 12);
--! install
--! both
ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON notes USING (owner_id::text = current_setting('app.owner'));
--! move b: ALTER ROLE mover BYPASSRLS; or, if no restrictive policy applies to that role: CREATE POLICY foreshard ON notes TO mover USING (true);
--! both
CREATE POLICY foreshard ON notes TO mover USING (true);
--! install
--! move b
--! large
--! move a
--! both
CREATE POLICY recent ON notes AS RESTRICTIVE USING (id > 10);
--! move b: row-level security of notes can hide rows

--! case privileged moves do not skip a deferrable constraint between customers
--! group owner_id cards
--! both
CREATE TABLE cards (owner_id int, id int PRIMARY KEY, place int, UNIQUE (owner_id, place) DEFERRABLE, CONSTRAINT everywhere UNIQUE (place) DEFERRABLE);
CREATE TRIGGER quiet BEFORE UPDATE ON cards FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
--! a
INSERT INTO cards VALUES (1, 10, 5);
--! install: the deferrable constraint everywhere of cards spans customers
--! move b: the deferrable constraint everywhere of cards spans customers
--! both
ALTER TABLE cards DROP CONSTRAINT everywhere;
--! move b

--! case a trigger that is enabled on one partition only, or that swallows a deletion, is noticed
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int) PARTITION BY RANGE (id); CREATE TABLE notes_low PARTITION OF notes FOR VALUES FROM (0) TO (100);
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER keep BEFORE DELETE ON notes FOR EACH ROW EXECUTE FUNCTION pass();
--! both postgres
ALTER TABLE notes DISABLE TRIGGER keep; ALTER TABLE notes_low ENABLE TRIGGER keep;
--! a
INSERT INTO notes VALUES (1, 10);
--! install: trigger keep of notes would run
--! both
CREATE OR REPLACE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF current_setting('foreshard.moving', true) <> '' THEN RETURN NEW; END IF; RETURN OLD; END $$;
--! commit b
--! settle: a trigger of public.notes has kept rows of the old copy from being deleted
