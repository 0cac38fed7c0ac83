-- Rows that would be equal after a move and mean something else, and tables whose rows would stay behind.

--! case ids keep growing, over a long way and a short one, and during a copy
--! group owner_id notes
--! both
CREATE SEQUENCE numbers; CREATE FUNCTION next_number() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('numbers'); END $$;
CREATE TABLE notes (id bigserial PRIMARY KEY, number bigint DEFAULT next_number(), owner_id int NOT NULL, place int);
--! sequences
--! a
SELECT setval('notes_id_seq', nextval('notes_id_seq') + 16000000); INSERT INTO notes (owner_id, place) SELECT 1, generate_series(1, 3);
--! install
--! move b
--! b
SELECT setval('notes_id_seq', nextval('notes_id_seq') + 160000000); INSERT INTO notes (owner_id, place) VALUES (1, 4);
--! large
--! copy a
--! b
INSERT INTO notes (owner_id, place) SELECT 1, generate_series(5, 7);
--! cutover
--! expect a 12345678 12345678
INSERT INTO notes (owner_id, place) VALUES (1, 8);
SELECT string_agg(place::text, '' ORDER BY id) || ' ' || string_agg(place::text, '' ORDER BY number) FROM notes;
--! warnings

--! case a sequence that fills no column stops the moves, unless it stays
--! group owner_id notes
--! both
CREATE SEQUENCE notes_seq INCREMENT 50; CREATE TABLE notes (id bigint PRIMARY KEY, owner_id int NOT NULL);
--! a
INSERT INTO notes VALUES (nextval('notes_seq'), 1);
--! install
--! warnings: sequence notes_seq gives the same numbers
--! move b: sequence public.notes_seq gives the same numbers
--! group owner_id notes -notes_seq
--! install
--! move b

--! case moves wait while a data migration is rolled out
--! group owner_id notes -django_migrations
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, price int); CREATE TABLE django_migrations (id serial, app text, name text, applied timestamptz DEFAULT now());
--! a
INSERT INTO notes VALUES (1, 5);
--! install
--! a
UPDATE notes SET price = price * 100; INSERT INTO django_migrations (app, name) VALUES ('shop', 'cents');
--! move b: table public.django_migrations records 0 schema migrations only at the target
--! b
UPDATE notes SET price = price * 100; INSERT INTO django_migrations (id, app, name) VALUES (7, 'shop', 'cents');
--! move b
--! large
--! copy a
--! a
INSERT INTO django_migrations (app, name) VALUES ('shop', 'later');
--! cutover: a schema migration has run at the target
--! group owner_id notes !django_migrations -django_migrations
--! install
--! move a

--! case types, time zones and numbers of transactions
--! group owner_id notes
--! a
CREATE TYPE price AS (net int, tax int);
--! b
CREATE TYPE price AS (tax int, net int);
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, total price[], expires timestamp DEFAULT now() + interval '1 hour');
--! a
INSERT INTO notes VALUES (1);
--! install
--! move b: type public.price has the fields (net integer, tax integer) only at the source
--! both
ALTER TABLE notes DROP total, ADD written xid8;
--! move b: holds numbers of transactions
--! both
ALTER TABLE notes DROP written;
--! b postgres
ALTER DATABASE foreshard SET timezone = 'Pacific/Chatham';
--! move b: column expires of public.notes gets the local time
--! b postgres
ALTER DATABASE foreshard RESET timezone;
--! move b

--! case a table in any schema stops moves and erasures until it is listed, from the first installation on
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY); CREATE TABLE countries (name text);
--! a
INSERT INTO notes VALUES (1);
--! install: that would stay behind: countries;
--! move b: table countries is in no list
--! erasable a: table countries is in no list
--! group owner_id notes -countries
--! install
--! erasable a
--! both
CREATE SCHEMA files; CREATE TABLE files.texts (record_type text, record_id int);
--! install: that would stay behind: files.texts;
--! move b: table files.texts is in no list
--! erasable a: table files.texts is in no list
--! a
CREATE TABLE addresses (owner_id int); INSERT INTO addresses VALUES (1);
--! group owner_id notes -*
--! install: table addresses has the column owner_id
--! erasable a: table addresses has the column owner_id
--! group owner_id notes -countries -files.texts -addresses
--! install
--! erasable a: leaves ROWS public.addresses
--! move b

--! case a new table stops no sign-up, unless a first row is written before its freeze
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! install
--! both
CREATE TABLE flags (name text PRIMARY KEY);
--! a
SELECT foreshard_tables.sign_up('g', n::text, 'b') FROM generate_series(1, 3) n;
--! commit b
--! settle
--! b
INSERT INTO notes VALUES (1);
--! move a: flags is in no list
--! customer 2
--! copy b
--! a
INSERT INTO notes VALUES (2);
--! cutover: flags is in no list
--! both
CREATE TABLE tags (note int REFERENCES notes);
--! customer 3
--! commit b: and is not in the group

--! case a large customer keeps the declaration of its xml
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, body xml);
--! a
INSERT INTO notes VALUES (1, '<?xml version="1.0" encoding="UTF-8"?><a/>');
--! install
--! large
--! move b
--! expect b <?xml version="1.0" encoding="UTF-8"?><a/>
SELECT body::text FROM notes;

--! case an erasure names a table into which it cannot look
--! group owner_id notes -audit
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! both postgres
CREATE TABLE public.audit (owner_id int);
--! a
INSERT INTO notes VALUES (1);
--! install
--! erasable a: leaves UNREADABLE public.audit.

--! case an erasure names hidden rows, materialized views and large objects, and the check warns of those that a move leaves
--! group owner_id notes -audit -tenants -lists -others
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, body text);
--! a
INSERT INTO notes VALUES (1, 'private'), (2, 'other');
--! install
--! a
CREATE TABLE audit AS SELECT 1 AS owner_id; CREATE TABLE tenants AS TABLE audit; CREATE TABLE others AS SELECT 2 AS owner_id;
CREATE TABLE lists AS SELECT ARRAY[1] AS owner_id;
ALTER TABLE audit ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; ALTER TABLE tenants ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON tenants USING (owner_id = current_setting('app.tenant')::int);
--! erasable a: leaves HIDDEN public.audit, HIDDEN public.tenants, UNSEARCHABLE public.lists.
--! a
DROP TABLE audit, tenants, lists; CREATE VIEW bodies AS SELECT body FROM notes;
CREATE FUNCTION longest() RETURNS text LANGUAGE sql AS 'SELECT max(body) FROM public.notes';
CREATE MATERIALIZED VIEW totals AS SELECT owner_id, count(*) FROM notes GROUP BY 1; CREATE MATERIALIZED VIEW words AS TABLE bodies;
CREATE MATERIALIZED VIEW record AS SELECT longest(); CREATE MATERIALIZED VIEW unrelated AS SELECT count(*) FROM others;
--! erase a: leaves DERIVED_VIEW public.record, DERIVED_VIEW public.words, VIEW_ROWS public.totals.
--! warnings: the rows of the materialized view totals do not move
--! check
--! a
REFRESH MATERIALIZED VIEW totals; REFRESH MATERIALIZED VIEW words; REFRESH MATERIALIZED VIEW record;
--! erase a
--! customer 2
--! erase a: leaves DERIVED_VIEW public.record, DERIVED_VIEW public.words, ROWS public.others, VIEW_ROWS public.totals.
--! a
DROP MATERIALIZED VIEW totals, words, record; DELETE FROM others;
--! erase a: leaves DERIVED_VIEW public.unrelated.

--! case an erasure unlinks the large objects that only the customer's rows name, and reports those that it cannot
--! group owner_id notes -logos
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, body text); CREATE TABLE logos (image oid);
--! a
INSERT INTO notes SELECT generate_series(1, 5);
--! install
--! a
CREATE DOMAIN blob AS oid; ALTER TABLE notes ADD photo blob, ADD scans oid[]; SELECT lo_create(n::oid) FROM generate_series(7001, 7005) n;
UPDATE notes SET photo = 7001, scans = '{7002, 7003, 7004, 9}' WHERE owner_id = 1; UPDATE notes SET photo = 7003, scans = '{7005}' WHERE owner_id = 2;
INSERT INTO logos VALUES (7004);
--! warnings: the database has large objects
--! erase a
--! expect a 7003 7004 7005
SELECT string_agg(oid::text, ' ' ORDER BY oid) FROM pg_largeobject_metadata;
--! a
ALTER TABLE logos ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
--! customer 2
--! erase a: leaves HIDDEN public.logos, LARGE_OBJECT 7003, LARGE_OBJECT 7005, UNASSIGNED_OBJECTS pg_largeobject.
--! a
ALTER TABLE logos DISABLE ROW LEVEL SECURITY; SELECT lo_unlink(7003), lo_unlink(7005);
--! erase a
--! a postgres
SELECT lo_create(7006);
--! a
UPDATE notes SET photo = 7006, body = lo_create(7007)::text WHERE owner_id = 3;
--! customer 3
--! erase a: leaves LARGE_OBJECT 7006, LARGE_OBJECT 7007, UNASSIGNED_OBJECTS pg_largeobject.
--! a postgres
SELECT lo_unlink(oid) FROM pg_largeobject_metadata;

--! case the search outside the group lists customers for a policy, and all rows for an evacuation
--! group owner_id notes -audit -jobs -lists -unused
--! both
CREATE TABLE notes (id int PRIMARY KEY, owner_id int); CREATE TABLE audit (owner_id text); CREATE TABLE jobs (payload text);
CREATE TABLE lists (owner_id int[]); CREATE TABLE unused (owner_id int);
--! b
INSERT INTO notes VALUES (9, NULL);
--! install
--! named a
--! remaining a
--! b
INSERT INTO audit VALUES ('1'), ('1'), ('02'), (NULL); INSERT INTO jobs VALUES ('mail'); INSERT INTO lists VALUES ('{3}');
--! named b: leaves ROWS 1 in public.audit, ROWS 2 in public.audit, UNKEYED public.jobs, UNSEARCHABLE public.lists.
--! remaining b: leaves ROWS public.audit, ROWS public.jobs, ROWS public.lists, ROWS public.notes.
--! b
DELETE FROM lists; ALTER TABLE audit ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY one ON audit USING (owner_id = '1');
ALTER TABLE jobs ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
--! named b: leaves HIDDEN public.audit, ROWS 1 in public.audit, UNKEYED public.jobs.
--! remaining b: leaves HIDDEN public.jobs, ROWS public.audit, ROWS public.notes.

--! case an evacuation counts the rows of shared tables and of tables in no list
--! group owner_id notes +products -audit
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY); CREATE TABLE products (id int PRIMARY KEY); CREATE TABLE audit (body text);
--! install
--! remaining b
--! b
INSERT INTO products VALUES (1); INSERT INTO audit VALUES ('only here'); CREATE TABLE later AS SELECT 1 AS id;
--! remaining b: leaves ROWS public.audit, ROWS public.later, ROWS public.products.

--! case an erasure finds the id as a word in tables without the key column
--! group owner_id notes -audit +products -notes_history -flyway_schema_history -databasechangeloglock
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY); CREATE TABLE products (id int PRIMARY KEY); COMMENT ON TABLE products IS 'no personal data';
CREATE TABLE audit (user_id int, gone int, entry jsonb, raw bytea, at timestamp); ALTER TABLE audit DROP gone; CREATE TABLE notes_history (id int);
CREATE TABLE flyway_schema_history (installed_rank int, version text); CREATE TABLE databasechangeloglock (id int);
--! a
INSERT INTO notes VALUES (42); INSERT INTO products VALUES (42); INSERT INTO flyway_schema_history VALUES (42, '42'); INSERT INTO databasechangeloglock VALUES (42);
INSERT INTO audit VALUES (142, '{"a42": 420}', NULL, '2026-01-01 10:42:42');
--! install
--! customer 42
--! erase a
--! named a: leaves UNKEYED public.audit.
--! a
INSERT INTO audit (user_id) VALUES (42); INSERT INTO notes_history VALUES (42);
--! erase a: leaves MENTIONED public.audit, MENTIONED public.notes_history.
--! a
TRUNCATE audit, notes_history; INSERT INTO audit (entry) VALUES ('{"text": "seen by\n42"}');
--! erase a: leaves MENTIONED public.audit.
--! a
UPDATE audit SET entry = NULL, raw = '\x00343200';
--! erase a: leaves MENTIONED public.audit.
--! a
UPDATE audit SET raw = NULL;
--! a postgres
ALTER TABLE public.audit OWNER TO CURRENT_USER;
--! erase a: leaves UNREADABLE public.audit.
--! a postgres
GRANT SELECT (user_id) ON public.audit TO app;
--! erase a: leaves UNREADABLE public.audit.

--! case an erasure takes no character of an id for a pattern
--! group owner_id notes -audit
--! both
CREATE TABLE notes (owner_id text PRIMARY KEY); CREATE TABLE audit (entry text);
--! a
INSERT INTO audit VALUES ('axb+(c'), ('a.bb(c');
--! install
--! customer a.b+(c
--! erase a
--! a
INSERT INTO audit VALUES ('mail to user_a.b+(c.');
--! erase a: leaves MENTIONED public.audit.

--! case a group whose key is id is searched by the key columns of its tables
--! group id owners notes(owner_id) -audit
--! both
CREATE TABLE owners (id int PRIMARY KEY); CREATE TABLE notes (owner_id int PRIMARY KEY); CREATE TABLE audit (id int, owner_id int);
--! a
INSERT INTO owners VALUES (1), (2); INSERT INTO audit VALUES (2, 1);
--! install
--! erase a: leaves ROWS public.audit.
--! customer 2
--! erase a

--! case an erasure names a foreign table without reading it, and the check warns of it
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! both postgres
CREATE FOREIGN DATA WRAPPER unreadable; CREATE SERVER archive FOREIGN DATA WRAPPER unreadable;
CREATE FOREIGN TABLE public.letters (owner_id int) SERVER archive; CREATE FOREIGN TABLE public.rates (currency text) SERVER archive;
GRANT SELECT ON public.letters, public.rates TO app;
--! a
INSERT INTO notes VALUES (1);
--! install
--! warnings: the foreign table letters has the column owner_id
--! erasable a: leaves UNSEARCHABLE public.letters.
--! both postgres
DROP FOREIGN DATA WRAPPER unreadable CASCADE;

--! case the check warns of a view that misses the old rows in batches
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY);
--! install
--! warnings
--! a
CREATE MATERIALIZED VIEW departed AS SELECT customer FROM foreshard_tables.unpacked_row;
--! warnings: departed reads foreshard_tables.unpacked_row

--! case a text column with the numbers of large objects stops a move, unless they match by chance
--! group owner_id notes
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY, body text, zip text);
--! install
--! a
INSERT INTO notes VALUES (1, lo_from_bytea(90001, 'of customer 1')::text, '90001'), (2, NULL, '90002');
--! move b: column body of public.notes holds the numbers of large objects
--! large
--! move b: column body of public.notes holds the numbers of large objects
--! a
UPDATE notes SET body = convert_from(lo_get(body::oid), 'UTF8');
--! move b
--! a
SELECT lo_unlink(90001);

--! case a pattern under stay does not switch off the comparison of the group's own history
--! group owner_id notes -* -other.*
--! both
CREATE TABLE notes (owner_id int PRIMARY KEY); CREATE TABLE schema_migrations (version text);
CREATE SCHEMA other; CREATE TABLE other.schema_migrations (version text);
--! a
INSERT INTO notes VALUES (1); INSERT INTO schema_migrations VALUES ('1'); INSERT INTO other.schema_migrations VALUES ('7');
--! install
--! move b: table public.schema_migrations records 0 schema migrations only at the target
--! b
INSERT INTO schema_migrations VALUES ('1');
--! move b
