-- Tables outside the group whose rows a move copies along.

--! case exactly the referenced rows are copied along, also through a circle, and stay at the source
--! group owner_id plays +tracks +artists -labels
--! both
CREATE TABLE labels (id int PRIMARY KEY, name text); INSERT INTO labels VALUES (1, 'one');
CREATE TABLE artists (id int PRIMARY KEY, name text UNIQUE, teacher int REFERENCES artists, label int REFERENCES labels);
CREATE TABLE tracks (id int PRIMARY KEY, artist int REFERENCES artists) PARTITION BY HASH (id);
CREATE TABLE tracks_0 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 0); CREATE TABLE tracks_1 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE plays (owner_id int NOT NULL, id int PRIMARY KEY, track int REFERENCES tracks);
--! a
INSERT INTO artists VALUES (1, 'Ann', 2, NULL), (2, 'Bo', 3, NULL), (3, 'Cy', 1, 1), (4, 'Di', NULL, NULL), (5, 'Ed', NULL, NULL);
INSERT INTO tracks VALUES (10, 1), (11, 1), (40, 4), (50, 5); INSERT INTO plays VALUES (1, 1, 10), (1, 2, 10), (1, 3, NULL), (2, 4, 50);
--! install
--! verify
--! expect b null
SELECT string_agg(id::text, ',' ORDER BY id) FROM (SELECT id FROM artists UNION ALL SELECT id FROM tracks) s;
--! commit b
--! settle
--! expect b 1,2,3,10
SELECT string_agg(id::text, ',' ORDER BY id) FROM (SELECT id FROM artists UNION ALL SELECT id FROM tracks) s;
--! expect a 1,2,3,4,5,10,11,40,50
SELECT string_agg(id::text, ',' ORDER BY id) FROM (SELECT id FROM artists UNION ALL SELECT id FROM tracks) s;
--! move a

--! case a large customer takes along the rows that it references during the copy
--! group owner_id plays +tracks +artists -labels
--! both
CREATE TABLE labels (id int PRIMARY KEY, name text); INSERT INTO labels VALUES (1, 'one');
CREATE TABLE artists (id int PRIMARY KEY, name text UNIQUE, teacher int REFERENCES artists, label int REFERENCES labels);
CREATE TABLE tracks (id int PRIMARY KEY, artist int REFERENCES artists) PARTITION BY HASH (id);
CREATE TABLE tracks_0 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 0); CREATE TABLE tracks_1 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE plays (owner_id int NOT NULL, id int PRIMARY KEY, track int REFERENCES tracks);
--! a
INSERT INTO artists VALUES (1, 'Ann', 2, NULL), (2, 'Bo', 3, NULL), (3, 'Cy', 1, 1), (4, 'Di', NULL, NULL), (5, 'Ed', NULL, NULL);
INSERT INTO tracks VALUES (10, 1), (11, 1), (40, 4), (50, 5); INSERT INTO plays VALUES (1, 1, 10), (1, 2, 10), (1, 3, NULL), (2, 4, 50);
--! b
INSERT INTO artists VALUES (4, 'Di', NULL, NULL);
--! install
--! large
--! copy b
--! a
INSERT INTO artists VALUES (6, 'Flo', 4, NULL); INSERT INTO tracks VALUES (60, 6); INSERT INTO plays VALUES (1, 5, 60);
--! cutover
--! expect b 1,2,3,4,6,10,60
SELECT string_agg(id::text, ',' ORDER BY id) FROM (SELECT id FROM artists UNION ALL SELECT id FROM tracks) s;

--! case a row that differs stops the move, is named, and is not overwritten
--! group owner_id plays +tracks +artists -labels
--! both
CREATE TABLE labels (id int PRIMARY KEY, name text); INSERT INTO labels VALUES (1, 'one');
CREATE TABLE artists (id int PRIMARY KEY, name text UNIQUE, teacher int REFERENCES artists, label int REFERENCES labels);
CREATE TABLE tracks (id int PRIMARY KEY, artist int REFERENCES artists) PARTITION BY HASH (id);
CREATE TABLE tracks_0 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 0); CREATE TABLE tracks_1 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE plays (owner_id int NOT NULL, id int PRIMARY KEY, track int REFERENCES tracks);
--! a
INSERT INTO artists VALUES (1, 'Ann', 2, NULL), (2, 'Bo', 3, NULL), (3, 'Cy', 1, 1), (4, 'Di', NULL, NULL), (5, 'Ed', NULL, NULL);
INSERT INTO tracks VALUES (10, 1), (11, 1), (40, 4), (50, 5); INSERT INTO plays VALUES (1, 1, 10), (1, 2, 10), (1, 3, NULL), (2, 4, 50);
--! b
INSERT INTO artists VALUES (2, 'stranger', NULL, NULL);
--! install
--! move b: public.artists (teacher) references are missing or different at the target (1 here, 3 at the source, compared by checksum): the row for (2) differs
--! large
--! move b: the row for (2) differs
--! b
UPDATE artists SET id = 7, name = 'Bo';
--! move b: Key (name)=(Bo) already exists
--! b
DELETE FROM artists; UPDATE labels SET name = 'other';
--! move b: the rows of public.labels that public.artists (label) references

--! case privileged moves run no trigger of a shared table, and check its foreign keys themselves
--! group owner_id plays +tracks +artists -labels
--! both
CREATE TABLE labels (id int PRIMARY KEY, name text); INSERT INTO labels VALUES (1, 'one');
CREATE TABLE artists (id int PRIMARY KEY, name text UNIQUE, teacher int REFERENCES artists, label int REFERENCES labels);
CREATE TABLE tracks (id int PRIMARY KEY, artist int REFERENCES artists) PARTITION BY HASH (id);
CREATE TABLE tracks_0 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 0); CREATE TABLE tracks_1 PARTITION OF tracks FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE plays (owner_id int NOT NULL, id int PRIMARY KEY, track int REFERENCES tracks);
--! a
INSERT INTO artists VALUES (1, 'Ann', 2, NULL), (2, 'Bo', 3, NULL), (3, 'Cy', 1, 1), (4, 'Di', NULL, NULL), (5, 'Ed', NULL, NULL);
INSERT INTO tracks VALUES (10, 1), (11, 1), (40, 4), (50, 5); INSERT INTO plays VALUES (1, 1, 10), (1, 2, 10), (1, 3, NULL), (2, 4, 50);
--! both
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.name := upper(NEW.name); RETURN NEW; END $$;
CREATE TRIGGER shout BEFORE INSERT ON artists FOR EACH ROW EXECUTE FUNCTION shout();
--! b
DELETE FROM labels;
--! install
--! move b: the row for (1) is missing
--! b
INSERT INTO labels VALUES (1, 'one');
--! commit b
--! expect b Ann
SELECT name FROM artists WHERE id = 1;

--! case a table that cannot be copied along blocks
--! group owner_id members +people
--! both
CREATE TABLE members (owner_id int PRIMARY KEY, person int);
--! check: the shared table "people" does not exist
--! both
CREATE TABLE people (id int UNIQUE, favourite int REFERENCES members); ALTER TABLE members ADD FOREIGN KEY (person) REFERENCES people (id);
--! check: people has no primary key
--! both
ALTER TABLE people ADD PRIMARY KEY (id);
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER on_update BEFORE UPDATE OR DELETE ON people FOR EACH ROW EXECUTE FUNCTION pass();
--! a
INSERT INTO people VALUES (7); INSERT INTO members VALUES (1, 7); UPDATE people SET favourite = 1;
--! install
--! move b: a row of public.people that belongs to no customer references
--! a
UPDATE people SET favourite = NULL;
--! move b
--! a
CREATE TRIGGER on_insert BEFORE INSERT ON people FOR EACH ROW EXECUTE FUNCTION pass();
--! move a: trigger on_insert of people would run
--! a
DROP TRIGGER on_insert ON people; ALTER TABLE people ADD name text;
--! move a: table public.people has the column name text only at the target
--! group owner_id members -people
--! check: the tables under shared: are other ones

--! case a time stamp of a shared row counts, unless it only says when the row was written
--! group owner_id members +people
--! both
CREATE TABLE people (id int PRIMARY KEY, "updatedAt" timestamp, loaded timestamptz DEFAULT now(), verified_at timestamp,
    expires timestamptz DEFAULT now() + interval '1 day');
CREATE TABLE members (owner_id int PRIMARY KEY, person int REFERENCES people);
INSERT INTO people (id, "updatedAt", verified_at, expires) VALUES (1, clock_timestamp(), '2026-01-01', '2030-01-01');
--! a
INSERT INTO members VALUES (1, 1); UPDATE people SET verified_at = NULL;
--! install
--! move b: the row for (1) differs
--! a
UPDATE people SET verified_at = '2026-01-02';
--! move b: the row for (1) differs
--! a
UPDATE people SET verified_at = '2026-01-01', expires = '2020-01-01';
--! move b: the row for (1) differs
--! a
UPDATE people SET expires = '2030-01-01', loaded = NULL;
--! move b: the row for (1) differs
--! a
UPDATE people SET loaded = '2000-01-01';
--! move b: list a column that may differ under ignore:
--! group owner_id members +people !people.loaded
--! check: have changed since the installation
--! install
--! move b

--! case the same shared thing under two ids is warned of, and moves once it has one id
--! group owner_id feeds +icons
--! both
CREATE TABLE icons (id bigint PRIMARY KEY, hash text UNIQUE, content bytea);
CREATE TABLE feeds (owner_id int PRIMARY KEY, icon_id bigint REFERENCES icons);
--! a
INSERT INTO icons VALUES (10032, 'abc', 'png'); INSERT INTO feeds VALUES (1, 10032);
--! b
INSERT INTO icons VALUES (10033, 'abc', 'png');
--! warnings: two regions can create the same value of unique index icons_hash_key
--! install
--! move b: Key (hash)=(abc) already exists; change the value in one of the partitions, or if both rows mean the same shared thing, give them the same primary key
--! a
WITH renumbered AS (UPDATE icons SET id = 10033 WHERE id = 10032)
UPDATE feeds SET icon_id = 10033 WHERE icon_id = 10032;
--! move b

--! case a shared table joins the group after its copies were deleted
--! group owner_id documents +contents
--! both
CREATE TABLE contents (id int PRIMARY KEY, data text);
CREATE TABLE documents (id int PRIMARY KEY, owner_id int NOT NULL, content_id int NOT NULL UNIQUE REFERENCES contents);
--! a
INSERT INTO contents VALUES (5, 'draft'); INSERT INTO documents VALUES (1, 1, 5);
--! install
--! move b
--! both
ALTER TABLE contents ADD owner_id int;
--! warnings: the shared table contents has the column owner_id
--! both
BEGIN; SET LOCAL foreshard.everywhere = on;
UPDATE contents c SET owner_id = d.owner_id FROM documents d WHERE d.content_id = c.id;
DELETE FROM contents WHERE owner_id IS NULL;
ALTER TABLE contents ALTER owner_id SET NOT NULL; COMMIT;
--! group owner_id documents contents
--! install
--! b
UPDATE contents SET data = 'signed';
--! move a
--! expect a signed
SELECT data FROM contents;

--! case a role brings its own rights and no others, and a login holds nothing up
--! group owner_id notes +roles +role_rights +rights
--! both
CREATE TABLE roles (name text PRIMARY KEY, last_login timestamptz); CREATE TABLE rights (name text PRIMARY KEY);
CREATE TABLE role_rights (role text REFERENCES roles, may text REFERENCES rights, PRIMARY KEY (role, may));
CREATE TABLE notes (owner_id int PRIMARY KEY, role text REFERENCES roles);
--! a
INSERT INTO roles VALUES ('editor'), ('admin'); INSERT INTO rights VALUES ('write'), ('delete');
INSERT INTO role_rights VALUES ('editor', 'write'), ('admin', 'write'); INSERT INTO notes VALUES (1, 'editor');
--! install
--! move b
--! expect b editor write
UPDATE roles SET last_login = now(); SELECT string_agg(role || ' ' || may, ',') FROM role_rights;
--! refused a FS007
INSERT INTO role_rights VALUES ('editor', 'delete');
--! a
INSERT INTO role_rights VALUES ('admin', 'delete'); BEGIN; SET LOCAL foreshard.everywhere = on; INSERT INTO role_rights VALUES ('editor', 'delete'); COMMIT;
--! large
--! move a: missing or different at the target
--! change
DELETE FROM role_rights WHERE may = 'delete';
--! move a
