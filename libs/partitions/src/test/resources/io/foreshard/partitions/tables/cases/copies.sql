-- Shared rows that exist in several partitions.

--! case a copied user is changed in all partitions or in none, and can still log in
--! group tenant_id members +users !users.visits
--! both
CREATE TABLE users (id int PRIMARY KEY, password text, last_login timestamptz, visits int, shown text GENERATED ALWAYS AS ('user ' || id::text) STORED);
CREATE TABLE members (tenant_id int, user_id int REFERENCES users ON DELETE CASCADE ON UPDATE CASCADE, PRIMARY KEY (tenant_id, user_id));
--! a
INSERT INTO users VALUES (7, 'stolen'), (8, 'own'); INSERT INTO members VALUES (1, 7), (2, 7), (2, 8);
--! install
--! verify
--! copy b
--! a
UPDATE users SET password = password || '!';
--! cutover
--! settle
--! refused a FS007
UPDATE users SET password = 'new' WHERE id = 7;
--! refused b FS007
DELETE FROM users;
--! refused b FS007
UPDATE users SET id = 9;
--! both
UPDATE users SET last_login = now(), visits = 1;
--! a
UPDATE users SET password = 'changed' WHERE id = 8; INSERT INTO users VALUES (10, 'fresh');
--! change: the copies of a row of public.users would differ: {7} in a, b
UPDATE users SET password = random()::text;
--! change: a deleted row of public.users would stay elsewhere: {7} in b
DELETE FROM users WHERE id IN (SELECT user_id FROM members WHERE tenant_id = 2);
--! change: division by zero
UPDATE users SET password = (1 / (SELECT count(*) FROM users WHERE id = 8))::text;
--! expect a stolen!
SELECT password FROM users WHERE id = 7;
--! change
UPDATE users SET password = 'new' WHERE id = 7;
--! expect b new
SELECT password FROM users;
--! both
ALTER TABLE users RENAME id TO number; ALTER TABLE users ADD locked boolean;
--! refused b FS007
UPDATE users SET locked = true;
--! both
BEGIN; SET LOCAL foreshard.everywhere = on; UPDATE users SET locked = true; COMMIT;
--! copies
--! change b
DELETE FROM users;
--! a
UPDATE users SET password = 'alone' WHERE number = 7;

--! case a large customer's shared rows are marked when it is frozen, also those that it has given up meanwhile
--! group owner_id plays +tracks
--! both
CREATE TABLE tracks (id int, disc date, title text, PRIMARY KEY (id, disc)) PARTITION BY HASH (id);
CREATE TABLE all_tracks PARTITION OF tracks FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE plays (owner_id int NOT NULL, id int PRIMARY KEY, track int, disc date DEFAULT '2026-01-02', FOREIGN KEY (track, disc) REFERENCES tracks);
--! a
INSERT INTO tracks SELECT n, '2026-01-02' FROM generate_series(1, 4) n; INSERT INTO plays VALUES (1, 1, 1), (1, 2, 2);
--! install
--! large
--! copy b
--! a
UPDATE tracks SET title = 'late' WHERE id = 1;
--! cutover: the shared row {1,2026-01-02} of public.tracks has changed while it was copied
--! copy b
--! a
DELETE FROM plays WHERE id = 2; INSERT INTO plays VALUES (1, 3, 3);
--! cutover
--! copies
--! refused a FS007
BEGIN; SET LOCAL datestyle = 'German'; UPDATE all_tracks SET title = 'gone' WHERE id = 2;
--! a
UPDATE tracks SET title = 'not copied' WHERE id = 4;
--! refused a FS007
UPDATE tracks SET title = 'played' WHERE id = 3;
--! refused b FS007
UPDATE tracks SET title = 'gone' WHERE id = 2;

--! case a deletion that misses a partition is named until it is made up for, and a deleted key can be used again
--! group tenant_id members +users
--! both
CREATE TABLE users (id int PRIMARY KEY, name text); CREATE TABLE members (tenant_id int PRIMARY KEY); INSERT INTO users VALUES (7), (8);
--! install
--! mark
--! a
BEGIN; SET LOCAL foreshard.everywhere = on; DELETE FROM users; COMMIT;
--! mark: were not deleted in all partitions: 2
--! change: the statement writes the row {7} in b, which a has deleted
UPDATE users SET name = 'still here';
--! change
DELETE FROM users WHERE id = 7;
--! copies: were not deleted in all partitions: 1, such as {8} in b, which a has deleted
--! b
BEGIN; SET LOCAL foreshard.everywhere = on; DELETE FROM users; COMMIT;
--! a
INSERT INTO users VALUES (8, 'new');
--! mark
--! a
UPDATE users SET name = 'only here';
--! expect b 0
SELECT count(*) FROM (TABLE foreshard_tables.copied_row UNION ALL TABLE foreshard_tables.deleted_row) marks;

--! case a column that only one partition has yet is counted over several pages
--! group tenant_id members +users
--! both
CREATE TABLE users (id int PRIMARY KEY); CREATE TABLE members (tenant_id int PRIMARY KEY); INSERT INTO users SELECT generate_series(1, 4100);
--! install
--! mark
--! b
ALTER TABLE users ADD name text; DELETE FROM foreshard_tables.copied_row WHERE id = '{4100}';
--! copies: differ between partitions: 4100
--! copies: can be changed in one of them alone: 1, such as {4100} in a, b

--! case an installation marks the rows that exist twice, and names those that differ
--! group owner_id notes +tags
--! both
CREATE TABLE tags (name text PRIMARY KEY, colour text); CREATE TABLE notes (owner_id int PRIMARY KEY, tag text);
INSERT INTO tags VALUES ('a "b", c', 'red'), ('todo', 'blue');
--! a
UPDATE tags SET colour = 'green' WHERE name = 'todo'; INSERT INTO tags VALUES ('own', 'grey'); INSERT INTO notes VALUES (1, NULL);
--! install
--! copies: can be changed in one of them alone: 2
--! mark: rows of the shared table public.tags differ between partitions: 1, such as {todo} in a, b
--! refused b FS007
DELETE FROM tags WHERE colour = 'red';
--! refused a FS007
TRUNCATE tags;
--! change b
UPDATE tags SET colour = 'green' WHERE name = 'todo';
--! copies
--! both
ALTER TABLE tags DROP CONSTRAINT tags_pkey, ADD PRIMARY KEY (colour, name);
--! refused b FS007
DELETE FROM tags WHERE colour = 'red';
--! install
--! mark
--! a
DELETE FROM tags WHERE name = 'own'; ALTER TABLE tags DISABLE TRIGGER USER;
--! move b: the fence of the shared table public.tags is missing or disabled
--! check: the fence of the shared table
--! group owner_id notes -tags
--! install
--! both
TRUNCATE tags;

--! case a personal shared row does not go where one of its customers is forbidden, and is no erasure's blind spot
--! group tenant_id members +users +addresses
--! both
CREATE TABLE addresses (id int PRIMARY KEY); CREATE TABLE users (id int PRIMARY KEY, address int REFERENCES addresses);
CREATE TABLE members (tenant_id int, user_id int REFERENCES users, PRIMARY KEY (tenant_id, user_id));
--! a
INSERT INTO addresses VALUES (1); INSERT INTO users VALUES (7, 1), (8, 1), (9, NULL); INSERT INTO members VALUES (1, 7), (2, 8), (3, 9);
--! install
--! named a
--! forbid b 2
--! move b: a policy keeps customer 2, which uses the same shared rows, out of the target
--! large
--! move b: a policy keeps customer 2
--! customer 3
--! move b
--! named a: leaves SHARED public.users.
--! erase b: leaves SHARED public.users.
--! a
INSERT INTO members VALUES (4, 9);
--! b
BEGIN; SET LOCAL foreshard.everywhere = on; DELETE FROM users; COMMIT;
--! customer 4
--! move b: the row {9} of the shared table public.users, which customers of other partitions may use
--! change b
INSERT INTO users VALUES (9, NULL);
--! move b
--! both
COMMENT ON TABLE addresses IS 'Offices; no personal data';
--! customer 1
--! move b
--! both
COMMENT ON TABLE users IS 'no personal data';
--! named a
--! erase b

--! case a role with other rights is another role
--! group owner_id notes +roles +rights
--! both
CREATE TABLE roles (name text PRIMARY KEY); CREATE TABLE rights (id serial PRIMARY KEY, role text REFERENCES roles, may text);
CREATE TABLE notes (owner_id int PRIMARY KEY, role text REFERENCES roles);
INSERT INTO roles VALUES ('admin');
--! sequences
--! a
INSERT INTO roles VALUES ('editor'); INSERT INTO notes VALUES (1, 'editor');
--! b
INSERT INTO rights VALUES (-1, 'admin', 'what the other region has revoked');
--! install
--! mark: rows of the shared table public.roles differ between partitions: 1, such as {admin} in a, b
--! change
DELETE FROM rights;
--! copies
--! change: the copies of a row of public.roles would differ: {admin}
INSERT INTO rights (role, may) VALUES ('admin', 'have two ids');
--! large
--! copy b
--! a
INSERT INTO rights (role, may) VALUES ('editor', 'come late');
--! cutover: the shared row {editor} of public.roles has changed while it was copied
--! a
ALTER TABLE roles ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
--! refused a FS007
INSERT INTO rights (role, may) VALUES ('admin', 'pass unseen');
