-- Kinds of tables, keys and columns.

--! case INHERITS, large objects, a generated key, a listed partition and a forgotten table block
--! group owner_id payments files totals events_low
--! both
CREATE TABLE payments (owner_id int, id int, PRIMARY KEY (owner_id, id));
CREATE TABLE card_payments (receipt text NOT NULL) INHERITS (payments);
CREATE DOMAIN document AS oid; CREATE TABLE files (owner_id int PRIMARY KEY, content document[]);
CREATE TABLE totals (id int PRIMARY KEY, owner_id int GENERATED ALWAYS AS (id / 100) STORED);
CREATE TABLE events (owner_id int, id int) PARTITION BY RANGE (id); CREATE TABLE events_low PARTITION OF events FOR VALUES FROM (0) TO (100);
CREATE TABLE forgotten (owner_id int);
--! check: card_payments INHERITS from payments
--! check: column content of files can name a large object
--! check: column owner_id of totals is generated
--! check: list events in place of its partitions
--! check: table forgotten has the column owner_id and is not in the group

--! case a constraint that is NOT VALID blocks only if rows break it
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int, id int, body text, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES (1, 10, '');
--! both
ALTER TABLE notes ADD CHECK (body <> '') NOT VALID;
--! install: ALTER TABLE notes VALIDATE CONSTRAINT notes_body_check;
--! move b: Failing row contains (1, 10, )
--! a
UPDATE notes SET body = 'x';
--! check
--! move b

--! case partitions with foreign keys of their own move, and cannot be truncated
--! group owner_id owners(id) events
--! both
CREATE TABLE owners (id int PRIMARY KEY);
CREATE TABLE events (owner_id int, id int, PRIMARY KEY (owner_id, id)) PARTITION BY RANGE (id);
CREATE TABLE events_low PARTITION OF events FOR VALUES FROM (0) TO (100);
ALTER TABLE events_low ADD FOREIGN KEY (owner_id) REFERENCES owners;
--! a
INSERT INTO owners VALUES (1); INSERT INTO events VALUES (1, 10);
--! install
--! refused a FS003
TRUNCATE events_low;
--! both
CREATE TABLE events_high PARTITION OF events FOR VALUES FROM (100) TO (200);
--! a
INSERT INTO events VALUES (1, 110);
--! move b
--! refused a FS001
INSERT INTO events_high VALUES (1, 111);
--! large
--! move a
--! a
ALTER TABLE events DETACH PARTITION events_low; TRUNCATE events_low;

--! case a number has one spelling, also under a domain
--! group owner_id owners(id) notes
--! customer 4
--! both
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE owners (id bigint PRIMARY KEY); CREATE TABLE notes (owner_id positive, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO owners VALUES (4); INSERT INTO notes VALUES (4, 10);
--! install
--! move b
--! refused a FS001
SELECT foreshard_tables.enter('g', ' 04');
--! b
SELECT foreshard_tables.enter('g', '+4');
--! refused a 22P02
SELECT foreshard_tables.enter('g', 'four');
--! refused a 42704
SELECT foreshard_tables.enter('misspelled', '4');

--! case a UUID has one spelling
--! group owner_id notes
--! customer aaaaaaaa-0000-4000-8000-000000000001
--! both
CREATE TABLE notes (owner_id uuid, id int, PRIMARY KEY (owner_id, id));
--! a
INSERT INTO notes VALUES ('aaaaaaaa-0000-4000-8000-000000000001', 10);
--! install
--! commit b
--! refused a FS001
SELECT foreshard_tables.enter('g', 'AAAAAAAA-0000-4000-8000-000000000001');
--! b
SELECT foreshard_tables.enter('g', 'AAAAAAAA000040008000000000000001');

--! case citext is one customer in all cases, also where the search path lacks the extension
--! group owner_id notes marks>notes
--! customer ann
--! both
CREATE SCHEMA extensions; GRANT USAGE ON SCHEMA extensions TO PUBLIC; CREATE EXTENSION citext SCHEMA extensions;
CREATE TABLE notes (owner_id extensions.citext, id extensions.citext PRIMARY KEY, UNIQUE (id, owner_id));
CREATE TABLE marks (note extensions.citext REFERENCES notes ON DELETE CASCADE, mark int, PRIMARY KEY (note, mark));
--! a
INSERT INTO notes VALUES ('Ann', 'x'), ('ANN', 'y'), ('bob', 'z'); INSERT INTO marks VALUES ('X', 1);
--! install
--! move b
--! expect b 2 1
SELECT concat_ws(' ', count(*), (SELECT count(*) FROM marks)) FROM notes;
--! refused a FS001
INSERT INTO notes VALUES ('aNN', 'w');
--! refused a FS001
SELECT foreshard_tables.enter('g', 'Ann');
--! large
--! copy a
--! b
INSERT INTO marks VALUES ('Y', 2);
--! cutover
--! settle
--! expect a 2
SELECT count(*) FROM marks;

--! case values of many types arrive exactly, whatever the order of the columns
--! group OwnerId Things
--! both
CREATE TYPE mood AS ENUM ('up', 'down'); CREATE TYPE pair AS (m mood, t text);
--! a
CREATE TABLE "Things" ("OwnerId" int, junk int, id bigint GENERATED ALWAYS AS IDENTITY, "select" mood[], c pair, f float8, n numeric, j json, b bytea,
    i interval, r tstzrange, t text, "100%" char(3), m money, x xml, twice bigint GENERATED ALWAYS AS (id * 2) STORED, PRIMARY KEY ("OwnerId", id));
ALTER TABLE "Things" DROP junk;
INSERT INTO "Things" ("OwnerId", "select", c, f, n, j, b, i, r, t, "100%", m, x) VALUES
    (1, '[0:1]={up,NULL}', ROW(NULL, NULL), 0.1::float8 + 0.2, 'NaN', '{"a": 1,  "a": 2}', '\x00ff5c', '-1 mon +2 day -3 s', '[2020-01-01,infinity)',
        E'NULL\\N\t\n\\.\n"😀', 'a', 1.5, '<a/>b'),
    (1, '{}', NULL, '-0', 1.500, 'null', '', '0', 'empty', 'NULL', '', NULL, NULL);
--! b
CREATE TABLE "Things" (x xml, m money, "100%" char(3), t text, r tstzrange, i interval, b bytea, j json, n numeric, f float8, c pair, "select" mood[],
    id bigint GENERATED ALWAYS AS IDENTITY, "OwnerId" int, twice bigint GENERATED ALWAYS AS (id * 2) STORED, PRIMARY KEY ("OwnerId", id));
--! install
--! move b
--! large
--! copy a
--! b
UPDATE "Things" SET n = 2;
--! cutover
--! settle
--! b
ALTER TABLE "Things" DROP twice, ADD twice bigint GENERATED ALWAYS AS (id * 3) STORED;
--! move b: has the column twice GENERATED AS id * 3 only at the target
--! group OwnerId Things !Things.twice
--! install
--! move b: the copy of table public."Things" differs from the source

--! case a NOT NULL that is not valid blocks, and a check that is not enforced does not
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, body text);
--! a
INSERT INTO notes VALUES (1, NULL);
--! both
DO $$ BEGIN
    EXECUTE CASE WHEN current_setting('server_version_num')::int >= 180000
        THEN 'ALTER TABLE notes ADD CONSTRAINT filled NOT NULL body NOT VALID, ADD CHECK (owner_id > 1) NOT ENFORCED'
        ELSE 'ALTER TABLE notes ADD CONSTRAINT filled CHECK (body IS NOT NULL) NOT VALID' END;
END $$;
--! check: rows break the constraint filled
--! a
UPDATE notes SET body = 'hello';
--! install
--! move b

--! case the move of a customer in another spelling ends, although no partition knows it
--! group owner_id notes
--! customer 01
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1);
--! install
--! move b: nothing to move

--! case a table in the schema foreshard stops the moves, but no sign-up
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1);
--! install
--! warnings
--! both postgres
CREATE TABLE foreshard.reviews (owner_id int); ALTER TABLE foreshard.reviews OWNER TO app;
--! check: that would stay behind: foreshard.reviews;
--! move b: reviews is in no list
--! a
SELECT foreshard_tables.sign_up('g', '2', 'b');
--! customer 2
--! commit b
--! settle
--! customer 1
--! both postgres
GRANT USAGE ON SCHEMA foreshard TO app;
--! group owner_id notes -foreshard.reviews
--! install
--! move b
