-- Old copies that wait for their deletion outside the application's tables.

--! case jobs and migrations do not meet the rows, and a repair brings them back into the changed tables
--! group owner_id notes lines>notes
--! both
CREATE TABLE notes (owner_id int NOT NULL, id int PRIMARY KEY, title char(3), tags text[], gone int, twice int GENERATED ALWAYS AS (2 * id) STORED, UNIQUE (id, owner_id));
CREATE TABLE lines (note int NOT NULL REFERENCES notes, body jsonb);
--! a
INSERT INTO notes VALUES (1, 10, 'abc', '{x,NULL}', 5), (2, 20, 'def', NULL, 6); INSERT INTO lines VALUES (10, 'null'), (10, NULL);
--! install
--! commit b
--! aside a
--! verify
--! expect a (2,,"{1,2}")
UPDATE notes SET gone = 7;
SELECT ((SELECT owner_id FROM notes), (SELECT customer FROM foreshard_tables.away), ARRAY(SELECT customer FROM foreshard_tables.customers('g', '', 9)));
--! a
ALTER TABLE notes RENAME title TO heading; ALTER TABLE notes DROP gone, ADD slug text NOT NULL DEFAULT 'none', ADD rank int;
UPDATE notes SET rank = 1; ALTER TABLE notes ALTER slug DROP DEFAULT, ALTER rank SET NOT NULL;
--! back a: no longer fits the tables (null value in column "rank"
--! a
UPDATE foreshard_tables.old_row SET content = content || '{"rank": "9"}' WHERE name = 'public.notes';
--! back a
--! expect a (1,10,abc,"{x,NULL}",20,none,9) 2 1 0
UPDATE notes SET rank = rank;
SELECT concat_ws(' ', (SELECT n FROM notes n WHERE id = 10), count(*), count(body), (SELECT count(*) FROM foreshard_tables.old_row)) FROM lines;

--! case a return and the end of the cooldown each remove the rows, and an installation does not
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1);
--! install
--! commit b
--! aside a
--! commit a
--! aside b
--! install
--! expect b 1
SELECT count(*) FROM foreshard_tables.old_row;
--! settle
--! expect a 0
SELECT count(*) FROM foreshard_tables.old_row;
--! expect b 0
SELECT (SELECT count(*) FROM foreshard_tables.old_row) + (SELECT count(*) FROM foreshard_tables.old_copy);

--! case rows that a deletion would refuse are not set aside either
--! group owner_id posts
--! both
CREATE TABLE posts (owner_id int NOT NULL, id int PRIMARY KEY, quotes int REFERENCES posts ON DELETE CASCADE);
--! a
INSERT INTO posts VALUES (1, 10);
--! install
--! commit b
--! a
INSERT INTO posts VALUES (2, 20, 10);
--! aside a: is not set aside
--! expect a (2,0)
SELECT (count(*), (SELECT count(*) FROM foreshard_tables.old_row)) FROM posts;

--! case the guard sees rows that were set aside, and needs none where the customer has never been
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1), (2);
--! install
--! commit b
--! aside a
--! holding a: version 2
--! customer 2
--! both
ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
--! holding b: version 0
--! holding a: row-level security

--! case a backfill finds the view of absent customers empty while their old copies are kept
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, cents int);
--! a
INSERT INTO notes VALUES (1, 100), (2, 200);
--! install
--! a
SELECT foreshard_tables.sign_up('g', '3', 'b');
--! customer 3
--! commit b
--! customer 1
--! commit b
--! expect a 1
SELECT string_agg(customer, ' ') FROM foreshard_tables.away;
--! aside a
--! expect a (0,1)
SELECT (count(*), (SELECT count(*) FROM foreshard_tables.old_row)) FROM foreshard_tables.away;
--! expect a t
CREATE FUNCTION hint() RETURNS text LANGUAGE plpgsql AS $$ DECLARE v_hint text; BEGIN PERFORM foreshard_tables.enter('g', '1');
EXCEPTION WHEN SQLSTATE 'FS001' THEN GET STACKED DIAGNOSTICS v_hint = PG_EXCEPTION_HINT; RETURN v_hint; END $$;
SELECT hint() LIKE '%The old copy here%';
--! expect a f
BEGIN; SELECT foreshard_tables.bring_back('g', '1'); ROLLBACK;
--! both
ALTER TABLE notes ADD euros int; UPDATE notes SET euros = cents / 100;
--! expect a t
BEGIN; SELECT foreshard_tables.bring_back('g', '1'); ROLLBACK;
--! both
ALTER TABLE notes ALTER euros SET NOT NULL;
--! copy a
--! expect a 0
SELECT count(*) FROM foreshard_tables.away;
--! cutover
--! expect a 1,2
SELECT string_agg(euros::text, ',' ORDER BY owner_id) FROM notes;
--! expect b 1
SELECT string_agg(customer, ' ') FROM foreshard_tables.away;

--! case a customer stays in the view of absent customers until the group sets old copies aside
--! group owner_id notes =inPlace
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1);
--! install
--! commit b
--! aside a
--! expect a (1,1)
SELECT (count(*), (SELECT count(*) FROM notes)) FROM foreshard_tables.away;
--! group owner_id notes
--! install
--! aside a
--! expect a (0,0)
SELECT (count(*), (SELECT count(*) FROM notes)) FROM foreshard_tables.away;

--! case rows in several compressed batches are counted, corrected and brought back exactly
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int NOT NULL, id int PRIMARY KEY, body text, odd text);
CREATE VIEW written (owner_id, id, body, odd) AS SELECT 1, n, repeat('x', 2000) || n::text, (ARRAY[NULL, 'NULL', '', E' "{a,\\}\n東京'])[n % 4 + 1] FROM generate_series(1, 300) n;
--! a
INSERT INTO notes TABLE written;
--! install
--! commit b
--! aside a
--! expect a (3,t,300,200)
SELECT (count(*), sum(pg_column_size(packed)) < 60000, (foreshard_tables.state('g', '1', 999)).held_rows, (foreshard_tables.state('g', '1', 200)).held_rows)
FROM foreshard_tables.old_batch;
--! expect a (299,1)
UPDATE foreshard_tables.old_row SET content = content || '{"odd": "new"}' WHERE content ->> 'id' IN ('150', '151');
DELETE FROM foreshard_tables.old_row WHERE content ->> 'id' = '300';
SELECT (count(DISTINCT number), (SELECT count(*) FROM foreshard_tables.old_batch)) FROM foreshard_tables.old_row;
--! back a
--! expect a (299,"{150,151}",0)
SELECT (count(*), ARRAY(SELECT id FROM (TABLE notes EXCEPT TABLE written) d ORDER BY id), (SELECT count(*) FROM foreshard_tables.old_row)) FROM notes;

--! case a correction of old rows keeps their nulls whatever its settings, and may delete the first row
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int NOT NULL, id int PRIMARY KEY, title text, body text);
--! a
INSERT INTO notes VALUES (1, 1), (1, 2), (1, 3);
--! install
--! commit b
--! aside a
--! a
SET array_nulls = off;
UPDATE foreshard_tables.old_row SET content = content || '{"title": "new"}' WHERE number = 2;
DELETE FROM foreshard_tables.old_row WHERE number = 1;
RESET array_nulls;
--! expect a 0
SELECT count(content ->> 'body') FROM foreshard_tables.old_row;
--! back a
--! expect a (2,1,0)
SELECT (count(*), count(title), count(body)) FROM notes;

--! case a repair warns of a column that has another type or was replaced
--! group owner_id bills
--! both
CREATE TABLE bills (owner_id int PRIMARY KEY, due timestamp, cents int, twice int GENERATED ALWAYS AS (2 * owner_id) STORED);
--! a
INSERT INTO bills VALUES (1, '2026-06-01 12:00', 1999);
--! install
--! commit b
--! aside a
--! expect a f
BEGIN; SELECT foreshard_tables.bring_back('g', '1'); ROLLBACK;
--! expect a t
BEGIN; ALTER TABLE bills ALTER due TYPE timestamptz USING due AT TIME ZONE 'America/New_York'; SELECT foreshard_tables.bring_back('g', '1'); ROLLBACK;
--! expect a t
BEGIN; ALTER TABLE bills DROP cents, ADD cents int; SELECT foreshard_tables.bring_back('g', '1'); ROLLBACK;
--! expect a amount of public.bills has changed from integer to bigint
ALTER TABLE bills ALTER cents TYPE bigint; ALTER TABLE bills RENAME cents TO amount; SELECT foreshard_tables.column_changes('g', '1');
--! expect a amount of public.bills has changed from integer to bigint
BEGIN; SELECT foreshard_tables.bring_back('g', '1'); SELECT current_setting('foreshard.column_changes'); ROLLBACK;
--! back a
--! expect a 1999
SELECT amount FROM bills;

--! case a repair waits for the values of a column that is no longer generated
--! group owner_id bills
--! both
CREATE TABLE bills (owner_id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * owner_id) STORED);
--! a
INSERT INTO bills VALUES (1);
--! install
--! commit b
--! aside a
--! a
ALTER TABLE bills ALTER twice DROP EXPRESSION; ALTER TABLE bills RENAME twice TO doubled;
--! back a: no value for the column doubled of public.bills
--! a
UPDATE foreshard_tables.old_row SET content = content || '{"doubled": "2"}';
--! back a
--! expect a 2
SELECT doubled FROM bills;

--! case privileged moves set rows aside where forced row-level security hides them from the owner too
--! group tenant_id notes
--! both
CREATE TABLE notes (tenant_id int PRIMARY KEY, body text);
--! a
INSERT INTO notes VALUES (1, 'secret');
--! install
--! both
ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
--! move b: a table has got row-level security, which the rows that are set aside still lack
--! install
--! commit b
--! aside a
--! holding a: version 2
--! expect a (0,0)
SELECT ((SELECT count(*) FROM foreshard_tables.old_row), (SELECT count(*) FROM foreshard_tables.old_batch));
--! a
ALTER TABLE notes NO FORCE ROW LEVEL SECURITY;
--! expect a secret
SELECT content ->> 'body' FROM foreshard_tables.old_row;
--! settle
--! expect a 0
SELECT count(*) FROM foreshard_tables.old_batch;
