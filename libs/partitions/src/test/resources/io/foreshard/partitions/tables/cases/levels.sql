-- Tables that belong to a customer through several others, and through keys of several columns.

--! case each level needs the index that keeps its rows with their customer
--! group owner_id orders lines>orders taxes>lines
--! both
CREATE TABLE orders (id int PRIMARY KEY, owner_id int NOT NULL, UNIQUE (owner_id, id));
CREATE TABLE lines (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders);
CREATE TABLE taxes (id int PRIMARY KEY, line_id int NOT NULL REFERENCES lines);
--! a
INSERT INTO orders VALUES (10, 1); INSERT INTO lines VALUES (20, 10); INSERT INTO taxes VALUES (30, 20);
--! install: CREATE UNIQUE INDEX CONCURRENTLY ON lines (id, order_id);
--! move b: lines has no unique index on (id, order_id)
--! both
CREATE UNIQUE INDEX ON lines (id, order_id);
--! move b
--! expect b 30
SELECT id FROM taxes;

--! case four levels move and are fenced, also after renamings
--! group owner_id marks>taxes taxes>lines lines>orders orders
--! both
CREATE TABLE orders (id int PRIMARY KEY, owner_id int NOT NULL, UNIQUE (id, owner_id));
CREATE TABLE lines (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE ON UPDATE CASCADE, UNIQUE (id, order_id));
CREATE TABLE taxes (line_id int REFERENCES lines ON DELETE CASCADE, kind text, PRIMARY KEY (line_id, kind));
CREATE TABLE marks (id int PRIMARY KEY, kind text, line_id int, FOREIGN KEY (kind, line_id) REFERENCES taxes (kind, line_id) ON DELETE CASCADE);
CREATE INDEX ON marks (kind);
--! a
INSERT INTO orders VALUES (10, 1), (11, 1), (20, 2); INSERT INTO lines VALUES (100, 10), (110, 11), (200, 20), (300, NULL);
INSERT INTO taxes SELECT id, 'vat' FROM lines; INSERT INTO marks SELECT line_id, kind, line_id FROM taxes; INSERT INTO marks VALUES (400, NULL, 100);
--! install
--! commit b
--! expect b 100,110
SELECT string_agg(id::text, ',' ORDER BY id) FROM marks;
--! refused a FS001
INSERT INTO marks VALUES (101, 'vat', 100);
--! refused a FS001
DELETE FROM marks WHERE id = 100;
--! refused a FS001
UPDATE marks SET line_id = 100 WHERE id = 200;
--! refused a FS001
UPDATE marks SET kind = 'vat' WHERE id = 400;
--! refused b 23503
INSERT INTO marks VALUES (201, 'vat', 200);
--! settle
--! expect a 200,300,400
SELECT string_agg(id::text, ',' ORDER BY id) FROM marks;
--! large
--! commit a
--! both
ALTER TABLE lines RENAME order_id TO purchase; ALTER TABLE orders RENAME TO purchases; ALTER TABLE marks RENAME kind TO tax;
--! refused b FS001
INSERT INTO marks VALUES (101, 'vat', 100);
--! refused b FS001
DELETE FROM marks;
--! a
INSERT INTO marks VALUES (101, 'vat', 100), (301, 'vat', 300), (401, NULL, 100); DELETE FROM purchases WHERE id = 11;

--! case a session keeps writing while a level in the middle gets another type
--! group owner_id marks>taxes taxes>lines lines>orders orders
--! both
CREATE TABLE orders (id int PRIMARY KEY, owner_id int NOT NULL, UNIQUE (id, owner_id));
CREATE TABLE lines (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE ON UPDATE CASCADE, UNIQUE (id, order_id));
CREATE TABLE taxes (line_id int REFERENCES lines ON DELETE CASCADE, kind text, PRIMARY KEY (line_id, kind));
CREATE TABLE marks (id int PRIMARY KEY, kind text, line_id int, FOREIGN KEY (kind, line_id) REFERENCES taxes (kind, line_id) ON DELETE CASCADE);
CREATE INDEX ON marks (kind);
--! a
INSERT INTO orders VALUES (10, 1), (11, 1), (20, 2); INSERT INTO lines VALUES (100, 10), (110, 11), (200, 20), (300, NULL);
INSERT INTO taxes SELECT id, 'vat' FROM lines; INSERT INTO marks SELECT line_id, kind, line_id FROM taxes; INSERT INTO marks VALUES (400, NULL, 100);
--! install
--! a
INSERT INTO marks VALUES (101, 'vat', 100); ALTER TABLE lines ALTER order_id TYPE bigint; INSERT INTO marks VALUES (201, 'vat', 200);
ALTER TABLE taxes ALTER line_id TYPE bigint; INSERT INTO marks VALUES (111, 'vat', 110);

--! case rows follow what happens above them during a large copy
--! group owner_id marks>taxes taxes>lines lines>orders orders
--! both
CREATE TABLE orders (id int PRIMARY KEY, owner_id int NOT NULL, UNIQUE (id, owner_id));
CREATE TABLE lines (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE ON UPDATE CASCADE, UNIQUE (id, order_id));
CREATE TABLE taxes (line_id int REFERENCES lines ON DELETE CASCADE, kind text, PRIMARY KEY (line_id, kind));
CREATE TABLE marks (id int PRIMARY KEY, kind text, line_id int, FOREIGN KEY (kind, line_id) REFERENCES taxes (kind, line_id) ON DELETE CASCADE);
CREATE INDEX ON marks (kind);
--! a
INSERT INTO orders VALUES (10, 1), (11, 1), (20, 2); INSERT INTO lines VALUES (100, 10), (110, 11), (200, 20), (300, NULL);
INSERT INTO taxes SELECT id, 'vat' FROM lines; INSERT INTO marks SELECT line_id, kind, line_id FROM taxes; INSERT INTO marks VALUES (400, NULL, 100);
--! install
--! large
--! copy b
--! a
UPDATE lines SET order_id = 11 WHERE id = 100; DELETE FROM orders WHERE id = 10;
--! cutover
--! settle
--! expect b 100,110
SELECT string_agg(id::text, ',' ORDER BY id) FROM marks;
--! copy a
--! b
UPDATE orders SET id = 12; DELETE FROM lines WHERE id = 110;
--! cutover
--! settle
--! expect a 100,200,300,400
SELECT string_agg(id::text, ',' ORDER BY id) FROM marks;
--! copy b
--! a
UPDATE orders SET owner_id = 3 - owner_id; UPDATE lines SET order_id = 20 WHERE id = 300;
--! cutover
--! settle
--! expect b 200,300
SELECT string_agg(id::text, ',' ORDER BY id) FROM marks;
--! expect a 100,400
SELECT string_agg(id::text, ',' ORDER BY id) FROM marks;

--! case a key of several columns selects no row that matches only each column by itself
--! group owner_id seats tickets>seats
--! both
CREATE TABLE seats (line int, place int, owner_id int NOT NULL, PRIMARY KEY (line, place), UNIQUE (line, place, owner_id));
CREATE TABLE tickets (line int, place int, PRIMARY KEY (line, place), FOREIGN KEY (line, place) REFERENCES seats);
--! a
INSERT INTO seats VALUES (1, 1, 1), (2, 2, 1), (1, 2, 2), (2, 1, 2); INSERT INTO tickets SELECT line, place FROM seats;
--! install
--! move b
--! expect b (1,1)(2,2)
SELECT string_agg(t::text, '' ORDER BY line) FROM tickets t;

--! case a key of several columns needs the equality of PostgreSQL itself
--! group owner_id seats tickets>seats
--! both
CREATE EXTENSION citext;
CREATE TABLE seats (line citext, place int, owner_id int NOT NULL, PRIMARY KEY (line, place), UNIQUE (line, place, owner_id));
CREATE TABLE tickets (line citext, place int, FOREIGN KEY (line, place) REFERENCES seats);
--! check: of which one has the type of an extension
