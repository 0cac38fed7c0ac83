-- Groups that keep the rules of release 0.3. That release has left no row in group_options, and the upgrade by release 0.4 one with is_upgraded.

--! case upgraded from 0.3: new tables and sequences stop nothing until the group is strict
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1);
--! install
--! both
DELETE FROM foreshard_tables.group_options;
--! install
--! warnings
--! both
CREATE TABLE flags (name text PRIMARY KEY); CREATE SEQUENCE tickets; SELECT nextval('tickets');
--! check
--! warnings: table flags is new
--! install
--! verify
--! erasable a
--! move b
--! large
--! move a
--! group owner_id notes =strict
--! install: table flags is new
--! move b: flags is new
--! erasable a: table flags is new
--! group owner_id notes -flags =strict
--! install
--! move b: sequence public.tickets gives the same numbers

--! case upgraded from 0.3: a table that belongs to customers stops moves, and the erasure of those who have rows in it
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1), (2), (3);
--! install
--! both
DELETE FROM foreshard_tables.group_options;
--! install
--! a
CREATE TABLE addresses (owner_id int); INSERT INTO addresses VALUES (1);
--! move b: has the column owner_id
--! erasable a: table addresses has the column owner_id
--! a
CREATE TABLE tags (note int REFERENCES notes ON DELETE CASCADE); INSERT INTO tags VALUES (2); GRANT SELECT ON tags TO mover;
--! check: tags references notes
--! customer 2
--! erasable a: a row of public.tags
--! customer 3
--! erasable a
--! a
DROP TABLE addresses;
--! move b: and is not in the group

--! case upgraded from 0.3: a time stamp that defaults to the present may differ, also before the group is installed again
--! group owner_id notes +products
--! both
CREATE TABLE products (id int PRIMARY KEY, added_at timestamptz DEFAULT now(), revoked_at timestamptz); INSERT INTO products VALUES (7);
CREATE TABLE notes (owner_id int PRIMARY KEY, product int REFERENCES products);
--! a
INSERT INTO notes VALUES (1, 7);
--! install
--! move b: the row for (7) differs
--! both
DELETE FROM foreshard_tables.group_options; CREATE TABLE flags (name text);
--! move b
--! install
--! warnings: only whether added_at of public.products is null
--! move a
--! a
UPDATE products SET revoked_at = now();
--! move b: the row for (7) differs
--! a
UPDATE products SET revoked_at = NULL;
--! group owner_id notes +products =strict
--! check: strict:
--! install
--! move b: the row for (7) differs

--! case upgraded from 0.3: histories, labels and parts of shared rows may differ, but not the fields of a type
--! group owner_id notes +roles +rights
--! a
CREATE TYPE mood AS ENUM ('good', 'bad'); CREATE TYPE price AS (net int, tax int);
--! b
CREATE TYPE mood AS ENUM ('bad', 'good'); CREATE TYPE price AS (tax int, net int);
--! both
CREATE TABLE roles (id int PRIMARY KEY); INSERT INTO roles VALUES (7); CREATE TABLE rights (id int PRIMARY KEY, role int REFERENCES roles);
CREATE TABLE notes (owner_id int PRIMARY KEY, mood mood, role int REFERENCES roles); CREATE TABLE schema_migrations (version text);
--! a
INSERT INTO notes VALUES (1, 'good', 7); INSERT INTO schema_migrations VALUES ('baseline');
--! b
INSERT INTO rights VALUES (1, 7);
--! install
--! both
DELETE FROM foreshard_tables.group_options; ALTER TABLE notes ADD written xid8, ADD expires timestamp DEFAULT now();
--! install
--! warnings: table public.schema_migrations records 1 schema migrations
--! warnings: type public.mood has the labels
--! warnings: holds numbers of transactions
--! warnings: copies no row of the shared table public.rights
--! b postgres
ALTER DATABASE foreshard SET timezone = 'Pacific/Chatham';
--! move b
--! b postgres
ALTER DATABASE foreshard RESET timezone;
--! large
--! move a
--! both
ALTER TABLE notes ADD total price;
--! move b: type public.price has the fields
--! both
ALTER TABLE notes DROP total, DROP written;
--! group owner_id notes +roles +rights =strict
--! install
--! move b: table public.schema_migrations records

--! case upgraded by 0.4: the group is lenient, also in a partition that has joined since, and still waits for schema migrations
--! group owner_id notes
--! both
CREATE TABLE products (id int PRIMARY KEY, added_at timestamptz DEFAULT now()); INSERT INTO products VALUES (7);
CREATE TABLE notes (owner_id int PRIMARY KEY, product int REFERENCES products); CREATE TABLE schema_migrations (version text);
--! a
INSERT INTO notes VALUES (1, 7);
--! install
--! both
UPDATE foreshard_tables.group_options SET options = options - 'is_strict' - 'predates_meaning'; CREATE TABLE flags (name text);
--! a
UPDATE foreshard_tables.group_options SET options = options || '{"is_upgraded": true}';
--! install
--! move b
--! erasable b
--! b
INSERT INTO schema_migrations VALUES ('cents');
--! move a: table public.schema_migrations records

--! case upgraded from 0.3: a new partition gets the rules of the others
--! group owner_id notes
--! both
CREATE TABLE products (id int PRIMARY KEY, added_at timestamptz DEFAULT now()); INSERT INTO products VALUES (7);
CREATE TABLE notes (owner_id int PRIMARY KEY, product int REFERENCES products); CREATE TABLE schema_migrations (version text);
--! a
INSERT INTO notes VALUES (1, 7); INSERT INTO schema_migrations VALUES ('first');
--! install
--! a
DELETE FROM foreshard_tables.group_options;
--! b
DROP SCHEMA foreshard_tables CASCADE;
--! install
--! both
CREATE TABLE flags (name text);
--! move b
--! move a

--! case a table in the schema foreshard gets a warning, and stops the moves of a strict group, but no sign-up
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! a
INSERT INTO notes VALUES (1);
--! install
--! warnings
--! both postgres
CREATE TABLE foreshard.reviews (owner_id int); ALTER TABLE foreshard.reviews OWNER TO app;
--! check
--! warnings: table foreshard.reviews is in the schema foreshard
--! move b
--! group owner_id notes =strict
--! install: table foreshard.reviews is in the schema foreshard
--! move a: reviews is in the schema foreshard
--! a
SELECT foreshard_tables.sign_up('g', '2', 'b');
--! customer 2
--! commit b
--! settle
--! customer 1
--! both postgres
GRANT USAGE ON SCHEMA foreshard TO app;
--! group owner_id notes -foreshard.reviews =strict
--! install
--! move a
