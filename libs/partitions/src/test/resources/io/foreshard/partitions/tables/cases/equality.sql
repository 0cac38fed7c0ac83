-- Foreign keys that compare their columns otherwise than = does.

--! case a text that references a padded key cannot lead to the customer, and a varchar can
--! group org_id orders lines>orders
--! both
CREATE TABLE orders (code char(8) PRIMARY KEY, org_id int, UNIQUE (org_id, code));
CREATE DOMAIN reference AS text; CREATE TABLE lines (id int PRIMARY KEY, code reference REFERENCES orders ON DELETE CASCADE); CREATE INDEX ON lines (code);
--! a
INSERT INTO orders VALUES ('A17', 1); INSERT INTO lines VALUES (1, 'A17'), (2, 'A17     ');
--! install: ALTER TABLE lines ALTER COLUMN code TYPE character(8); or give lines a column that holds the customer
--! move b: compares text with character otherwise than = does
--! erasable a: compares text with character otherwise than = does
--! both
ALTER TABLE lines ALTER code TYPE varchar(8);
--! install
--! move b
--! expect b 3
INSERT INTO lines VALUES (3, 'A17 '); SELECT count(*) FROM lines;

--! case a padded reference to a varchar would find the rows of two parents
--! group org_id orders lines>orders
--! both
CREATE TABLE orders (code varchar(8) PRIMARY KEY, org_id int, UNIQUE (org_id, code)); CREATE TABLE lines (id int PRIMARY KEY, code char(8) REFERENCES orders);
--! a
INSERT INTO orders VALUES ('A17', 2), ('A17 ', 1); INSERT INTO lines VALUES (1, 'A17');
--! install: compares character with character varying otherwise than = does
--! move b: otherwise than = does

--! case a foreign key whose result depends on the time zone blocks, also if it does not lead to the customer
--! group org_id readings notes>readings
--! both
CREATE TABLE readings (id int, taken timestamptz, org_id int, PRIMARY KEY (id, taken), UNIQUE (org_id, id, taken));
CREATE TABLE notes (id int PRIMARY KEY, org_id int, reading_id int, taken timestamp, FOREIGN KEY (reading_id, taken) REFERENCES readings);
--! a
SET timezone = 'Europe/Berlin'; INSERT INTO readings VALUES (1, '2026-03-02 09:00', 1); INSERT INTO notes VALUES (1, 1, 1, '2026-03-02 09:00');
--! install: ALTER TABLE notes ALTER COLUMN taken TYPE timestamp with time zone;
--! move b: by a setting of the session
--! group org_id readings notes
--! check: by a setting of the session

--! case a reference that ignores case cannot lead to a key that does not
--! group org_id orders lines>orders
--! both
CREATE COLLATION folded (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE orders (code text PRIMARY KEY, org_id int, UNIQUE (org_id, code)); CREATE TABLE lines (id int PRIMARY KEY, code text COLLATE "C" REFERENCES orders);
--! check
--! both
DO $$ BEGIN ALTER TABLE lines ALTER code TYPE text COLLATE folded;
EXCEPTION WHEN collation_mismatch THEN ALTER TABLE orders ALTER code TYPE text COLLATE "POSIX"; END $$; -- PostgreSQL 18 refuses the first itself
--! check: compares two collations

--! case references between numbers and texts of other types lead to the customer
--! group org_id orders lines>orders parts>lines marks>parts
--! both
CREATE TYPE colour AS ENUM ('red');
CREATE TABLE orders (id bigint PRIMARY KEY, org_id int, UNIQUE (org_id, id));
CREATE TABLE lines (number numeric PRIMARY KEY, order_id smallint REFERENCES orders, UNIQUE (order_id, number));
CREATE TABLE parts (code text, colour colour, day date, line int REFERENCES lines, PRIMARY KEY (code, colour, day), UNIQUE (line, code, colour, day));
CREATE TABLE marks (id int PRIMARY KEY, code char(4), colour colour, day timestamp, FOREIGN KEY (code, colour, day) REFERENCES parts);
--! a
INSERT INTO orders VALUES (7, 1); INSERT INTO lines VALUES (5.00, 7); INSERT INTO parts VALUES ('a', 'red', '2026-03-02', 5);
INSERT INTO marks VALUES (1, 'a  ', 'red', '2026-03-02');
--! install
--! move b
--! expect b 1
SELECT count(*) FROM marks;

--! case a padded reference of another customer is seen, and one to a shared row is followed, privileged
--! group org_id orders gifts +currencies
--! both
CREATE TABLE currencies (code char(4) PRIMARY KEY);
CREATE TABLE orders (code char(8) PRIMARY KEY, org_id int NOT NULL, currency text REFERENCES currencies);
CREATE TABLE gifts (id int PRIMARY KEY, org_id int NOT NULL, code text REFERENCES orders);
CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER noted AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION noted();
--! a
INSERT INTO currencies VALUES ('EUR'); INSERT INTO orders VALUES ('A17', 1, 'EUR '); INSERT INTO gifts VALUES (1, 2, 'A17     ');
--! install
--! move b: a row of public.gifts that belongs to customer 2 references a row of public.orders
--! a
DELETE FROM gifts;
--! move b
--! expect b 1
SELECT count(*) FROM currencies;

--! case a selection that misses a row in both partitions is noticed
--! group org_id orders lines>orders
--! both
CREATE TABLE orders (id int PRIMARY KEY, org_id int, UNIQUE (org_id, id)); CREATE TABLE lines (id int PRIMARY KEY, order_id int REFERENCES orders);
--! a
INSERT INTO orders VALUES (7, 1); INSERT INTO lines VALUES (1, 7), (2, 7);
--! install
--! both
ALTER FUNCTION foreshard_tables.rows_condition RENAME TO sound_condition;
CREATE FUNCTION foreshard_tables.rows_condition(m foreshard_tables.member, p_customer text) RETURNS text LANGUAGE sql
AS $$ SELECT foreshard_tables.sound_condition(m, p_customer) || ' AND id <> 2' $$;
GRANT EXECUTE ON FUNCTION foreshard_tables.rows_condition TO PUBLIC;
--! move b: ties 2 rows of public.lines to the customer, and the move would take 1
--! large
--! move b: ties 2 rows of public.lines to the customer, and the move would take 1

--! case the fence refuses the empty customer on a connection that has entered for another one
--! group tenant docs
--! customer acme
--! both
CREATE TABLE docs (tenant text NOT NULL, id int, PRIMARY KEY (tenant, id));
--! a
INSERT INTO docs VALUES ('acme', 1), ('', 1);
--! install
--! move b
--! refused b FS001
BEGIN; INSERT INTO docs VALUES ('acme', 2); COMMIT; INSERT INTO docs VALUES ('', 1);
--! expect b f
BEGIN; INSERT INTO docs VALUES ('acme', 3); COMMIT; SELECT foreshard_tables.is_home('g', ''::text);
