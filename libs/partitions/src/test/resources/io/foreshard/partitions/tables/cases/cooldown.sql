-- What happens to schema and rows while the old copy waits for its deletion.

--! case a reference to the old copy keeps it until the reference is gone
--! group owner_id posts likes
--! both
CREATE TABLE posts (owner_id int NOT NULL, id int PRIMARY KEY);
CREATE TABLE likes (owner_id int, post_id int REFERENCES posts ON DELETE CASCADE, PRIMARY KEY (owner_id, post_id));
--! a
INSERT INTO posts VALUES (1, 10);
--! install
--! commit b
--! a
INSERT INTO likes VALUES (2, 10);
--! verify: belongs to customer 2 references
--! settle: belongs to customer 2 references
--! a
DELETE FROM likes; CREATE SCHEMA billing;
CREATE TABLE billing.invoices (post_id int REFERENCES posts ON DELETE CASCADE); INSERT INTO billing.invoices VALUES (10);
--! settle: a row of billing.invoices that belongs to no customer
--! a
DELETE FROM billing.invoices;
--! settle
--! expect a 0
SELECT count(*) FROM posts;

--! case rows that were never copied stay until their owner discards them
--! group owner_id notes -events
--! both
CREATE TABLE notes (owner_id int, id int, body text, PRIMARY KEY (owner_id, id));
CREATE TABLE events (owner_id int, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES (1, 10, 'copied'); INSERT INTO events VALUES (1, 10);
--! install
--! large
--! commit b
--! a
ALTER TABLE notes DISABLE TRIGGER zz_foreshard_row; UPDATE notes SET body = 'later'; ALTER TABLE notes ENABLE ALWAYS TRIGGER zz_foreshard_row;
--! settle: table public.notes has rows of customer 1 that are not known to be in another partition (1 here, 1 were copied
--! group owner_id notes events
--! install: table events joins the group with rows of customers who are at home elsewhere, such as 1
--! settle: table public.events has rows of customer 1 that are not known to be in another partition (1 here, 0 were copied
--! refused b P0001
SELECT foreshard_tables.discard_old_copy('g', '1');
--! a
SELECT foreshard_tables.discard_old_copy('g', '1');
--! settle
--! expect a 0
SELECT count(*) FROM notes;

--! case a trigger that was added in the cooldown does not run, and changed columns hold nothing up
--! group owner_id notes -files
--! both
CREATE TABLE notes (owner_id int, id int, old int, PRIMARY KEY (owner_id, id)); CREATE TABLE files (id int);
CREATE FUNCTION tidy() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN DELETE FROM files; RETURN NULL; END $$;
--! a
INSERT INTO notes VALUES (1, 10); INSERT INTO files VALUES (1);
--! install
--! commit b
--! both
CREATE TRIGGER tidy AFTER DELETE ON notes FOR EACH ROW EXECUTE FUNCTION tidy();
--! settle: trigger tidy of notes would run
--! both
DROP TRIGGER tidy ON notes; ALTER TABLE notes ADD new int DEFAULT 7, DROP old;
--! settle

--! case a return within the cooldown replaces only what was copied
--! group owner_id posts
--! both
CREATE TABLE posts (owner_id int NOT NULL, id int PRIMARY KEY, quotes int REFERENCES posts ON DELETE CASCADE);
--! a
INSERT INTO posts VALUES (1, 10);
--! install
--! commit b
--! b
INSERT INTO posts VALUES (1, 11, 10);
--! commit a
--! large
--! commit b
--! a
INSERT INTO posts VALUES (2, 20, 10);
--! commit a: belongs to customer 2 references
--! expect a 3
SELECT count(*) FROM posts;

--! case rows at the target that no move has put there are not replaced
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES (1, 10);
--! b
INSERT INTO notes VALUES (1, 11);
--! install
--! move b: not known to be in another partition
--! large
--! move b: not known to be in another partition
--! b
SELECT foreshard_tables.discard_old_copy('g', '1');
--! commit b

--! case changed types and a dropped partition hold nothing up
--! group owner_id orders notes events
--! both
CREATE TYPE state AS ENUM ('new', 'paid'); CREATE TYPE address AS (street text);
CREATE TABLE orders (owner_id int PRIMARY KEY, state state, address address);
CREATE TABLE notes (owner_id int PRIMARY KEY, body text);
CREATE TABLE events (owner_id int, month int, PRIMARY KEY (owner_id, month)) PARTITION BY LIST (month);
CREATE TABLE january PARTITION OF events FOR VALUES IN (1); CREATE TABLE february PARTITION OF events FOR VALUES IN (2);
--! a
INSERT INTO orders VALUES (1, 'new', ROW('Main Street')); INSERT INTO notes VALUES (1, 'Loud'); INSERT INTO events VALUES (1, 1), (1, 2);
--! install
--! commit b
--! both
ALTER TYPE state RENAME VALUE 'new' TO 'open'; ALTER TYPE address ADD ATTRIBUTE zip text; ALTER TABLE notes ALTER body TYPE text USING lower(body);
DROP TABLE january; CREATE TABLE march PARTITION OF events FOR VALUES IN (3);
--! verify
--! settle
--! expect a 0
SELECT (SELECT count(*) FROM orders) + (SELECT count(*) FROM notes) + (SELECT count(*) FROM events);

--! case a schema change is no excuse for rows that came past the fence
--! group owner_id orders events
--! both
CREATE TYPE state AS ENUM ('new', 'paid'); CREATE TABLE orders (owner_id int PRIMARY KEY, state state);
CREATE TABLE events (owner_id int, month int, id int, PRIMARY KEY (owner_id, month, id)) PARTITION BY LIST (month);
CREATE TABLE january PARTITION OF events FOR VALUES IN (1);
--! a
INSERT INTO orders VALUES (1, 'new'); INSERT INTO events VALUES (1, 1, 10), (1, 1, 11);
--! install
--! commit b
--! a
ALTER TYPE state RENAME VALUE 'new' TO 'open';
ALTER TABLE orders DISABLE TRIGGER zz_foreshard_row; UPDATE orders SET state = 'paid'; ALTER TABLE orders ENABLE ALWAYS TRIGGER zz_foreshard_row;
--! settle: table public.orders has rows of customer 1 that are not known
--! a
DROP TABLE january; CREATE TABLE february (LIKE events); INSERT INTO february VALUES (1, 2, 12); ALTER TABLE events ATTACH PARTITION february FOR VALUES IN (2);
--! settle: table public.events has rows of customer 1 that are not known

--! case a job over all customers leaves old copies out, and a report counts each customer once
--! group owner_id sessions
--! both
CREATE TABLE sessions (owner_id int, id int PRIMARY KEY, expired boolean);
--! a
INSERT INTO sessions VALUES (1, 10, true), (2, 20, true), (3, 30, false), (NULL, 40, true);
--! install
--! commit b
--! expect a 2,3
SELECT string_agg(owner_id::text, ',' ORDER BY id) FROM sessions s
WHERE NOT EXISTS (SELECT FROM foreshard_tables.away WHERE table_group = 'g' AND customer = s.owner_id::text);
--! expect b 0
SELECT count(*) FROM foreshard_tables.away;
--! refused a FS001
DELETE FROM sessions WHERE expired;
--! expect a 10,30
GRANT SELECT, DELETE ON sessions TO writer; SET ROLE writer;
DELETE FROM sessions WHERE expired AND foreshard_tables.is_home('g', owner_id); SELECT string_agg(id::text, ',' ORDER BY id) FROM sessions;
--! expect b (t,f,f)
SELECT (foreshard_tables.is_home('g', '01'), foreshard_tables.is_home('g', 2), foreshard_tables.is_home('g', 'x'));
--! refused a 42704
SELECT foreshard_tables.is_home('misspelt', 2);
--! settle
--! expect a 0
SELECT count(*) FROM foreshard_tables.away;

--! case the deletion of a shared row waits for the old copy that references it
--! group owner_id members -people
--! both
CREATE TABLE people (id int PRIMARY KEY); INSERT INTO people VALUES (7);
CREATE TABLE members (owner_id int, person int REFERENCES people ON DELETE CASCADE, PRIMARY KEY (owner_id, person));
--! a
INSERT INTO members VALUES (1, 7), (2, 7);
--! install
--! commit b
--! refused a FS001
DELETE FROM people;
--! settle
--! both
DELETE FROM people;
