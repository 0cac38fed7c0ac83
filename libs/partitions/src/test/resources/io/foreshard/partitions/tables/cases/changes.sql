-- Changes of schema and rows before and during a move.

--! case a new column moves once both partitions have it
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES (1, 10);
--! install
--! b
ALTER TABLE notes ADD euros numeric NOT NULL DEFAULT 0;
--! move b: table public.notes has the column euros numeric only at the target
--! a
ALTER TABLE notes ADD euros numeric NOT NULL DEFAULT 2.5; ALTER TABLE notes ALTER euros SET DEFAULT 0;
--! copy b
--! a
ALTER TABLE notes ADD late int;
--! cutover: table public.notes has the column late integer only at the source
--! a
ALTER TABLE notes DROP late;
--! move b

--! case a table that was swapped in or lost its fence does not move until it has one
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES (1, 10);
--! install
--! a
CREATE TABLE notes_new (LIKE notes INCLUDING ALL); INSERT INTO notes_new SELECT * FROM notes; GRANT ALL ON notes_new TO mover;
DROP TABLE notes; ALTER TABLE notes_new RENAME TO notes;
--! check: the fence of table notes is missing
--! move b: the fence of table notes is missing, disabled or changed; run foreshard tables install
--! install
--! copy b
--! a
ALTER TABLE notes DISABLE TRIGGER zz_foreshard_row;
--! cutover: the fence of table notes is missing, disabled or changed

--! case a write while the fence was off for a moment ends a large copy
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES (1, 10);
--! install
--! large
--! copy b
--! a
ALTER TABLE notes DISABLE TRIGGER zz_foreshard_row; INSERT INTO notes VALUES (1, 11); ALTER TABLE notes ENABLE ALWAYS TRIGGER zz_foreshard_row;
--! cutover: changed while the customer was copied
--! move b

--! case renamed columns and tables keep their fence
--! group owner_id notes marks>notes
--! both
CREATE TABLE notes (owner_id int, id int PRIMARY KEY, UNIQUE (id, owner_id));
CREATE TABLE marks (note int REFERENCES notes, mark int, PRIMARY KEY (note, mark));
--! a
INSERT INTO notes VALUES (1, 10), (2, 20);
--! install
--! commit b
--! both
ALTER TABLE notes RENAME owner_id TO account_id;
--! a
INSERT INTO notes VALUES (2, 21); INSERT INTO marks VALUES (21, 1);
ALTER TABLE notes ALTER account_id TYPE bigint; ALTER TABLE marks RENAME note TO note_id; ALTER TABLE notes RENAME TO memos;
INSERT INTO memos VALUES (2, 22); INSERT INTO marks VALUES (22, 1); DELETE FROM marks;
--! refused a FS001
INSERT INTO memos VALUES (1, 11);
--! refused a FS001
INSERT INTO marks VALUES (10, 1);
--! b
ALTER TABLE notes ALTER account_id TYPE bigint; ALTER TABLE marks RENAME note TO note_id; ALTER TABLE notes RENAME TO memos;
--! settle: run foreshard tables install
--! group account_id memos marks>memos
--! install
--! settle
--! move a

--! case rows swap unique values under a deferrable key, and a table has no key
--! group owner_id cards drafts
--! both
CREATE TABLE cards (owner_id int, id int, place int, PRIMARY KEY (owner_id, id) DEFERRABLE, UNIQUE (owner_id, place));
CREATE TABLE drafts (owner_id int NOT NULL, body text);
--! a
INSERT INTO cards VALUES (1, 1, 1), (1, 2, 2); INSERT INTO drafts VALUES (1, 'same'), (1, 'same'), (1, 'old'), (2, 'other');
--! install
--! large
--! copy b
--! a
UPDATE cards SET place = 0 WHERE id = 1; UPDATE cards SET place = 1 WHERE id = 2; UPDATE cards SET place = 2 WHERE id = 1;
UPDATE drafts SET body = 'same' WHERE body = 'old';
--! cutover
--! settle
--! expect b 2 same,same,same
SELECT place::text || ' ' || (SELECT string_agg(body, ',') FROM drafts) FROM cards WHERE id = 1;

--! case a row that goes to another customer during the copy leaves no reference behind
--! group owner_id projects tasks
--! both
CREATE TABLE projects (owner_id int, id int PRIMARY KEY);
CREATE TABLE tasks (owner_id int, id int PRIMARY KEY, project int REFERENCES projects ON DELETE CASCADE);
--! a
INSERT INTO projects VALUES (1, 10); INSERT INTO tasks VALUES (1, 100, 10);
--! install
--! large
--! copy b
--! a
UPDATE projects SET owner_id = 2;
--! cutover: belongs to customer 1 references a row of public.projects that belongs to another customer

--! case keys are logged in the same way whatever the settings of the writer are
--! group owner_id stays delays weights
--! both
CREATE TABLE stays (owner_id int, during daterange, PRIMARY KEY (owner_id, during));
CREATE TABLE delays (owner_id int, length interval, note text, PRIMARY KEY (owner_id, length));
CREATE TABLE weights (owner_id int, weight float8, note text, PRIMARY KEY (owner_id, weight));
--! a
INSERT INTO stays VALUES (1, '[2026-01-02,2026-03-04)'); INSERT INTO delays VALUES (1, '-1 day -2 hours', 'old');
INSERT INTO weights VALUES (1, 0.1::float8 + 0.2::float8, 'old');
--! install
--! large
--! copy b
--! a
DO $$ BEGIN
    SET LOCAL datestyle = 'SQL, DMY'; SET LOCAL intervalstyle = 'sql_standard'; SET LOCAL extra_float_digits = 0;
    DELETE FROM stays; INSERT INTO stays VALUES (1, '[2026-06-07,2026-08-09)'); UPDATE delays SET note = 'new'; UPDATE weights SET note = 'new';
    SET LOCAL datestyle = 'ISO, MDY';
END $$;
--! cutover
--! expect b [2026-06-07,2026-08-09) new new
SELECT concat_ws(' ', (SELECT string_agg(during::text, ' ') FROM stays), (SELECT note FROM delays), (SELECT note FROM weights));
--! settle

--! case arrays and JSON can be part of a key that is written during the copy
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, path int[], label jsonb, name text COLLATE "C", body text, PRIMARY KEY (owner_id, path, label, name));
--! a
INSERT INTO notes VALUES (1, '{1,2}', '"x"', 'a', 'old');
--! install
--! large
--! copy b
--! a
UPDATE notes SET body = 'new';
--! cutover
--! expect b new
SELECT body FROM notes;
--! settle

--! case a type that changes during the copy ends it
--! group owner_id orders
--! both
CREATE TYPE state AS ENUM ('new', 'paid'); CREATE TABLE orders (owner_id int PRIMARY KEY, states state[]);
--! a
INSERT INTO orders VALUES (1, '{new}');
--! install
--! large
--! copy b
--! a
ALTER TYPE state RENAME VALUE 'new' TO 'open';
--! cutover: changed while the customer was copied
