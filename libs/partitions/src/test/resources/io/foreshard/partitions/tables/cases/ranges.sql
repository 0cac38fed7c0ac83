-- Which numbers a sequence gets in each partition, and that no command leads it out of them.

--! case a sequence of a column that counts in blocks gets ranges
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL); ALTER SEQUENCE notes_id_seq INCREMENT BY 50;
--! a
INSERT INTO notes (owner_id) VALUES (1), (2);
--! install
--! sequences
--! move b
--! a
INSERT INTO notes SELECT generate_series(n - 49, n), 2 FROM (SELECT nextval('notes_id_seq') n FROM generate_series(1, 250)) blocks;
--! expect b t
INSERT INTO notes SELECT generate_series(n - 49, n), 1 FROM nextval('notes_id_seq') n;
SELECT increment_by = 50 AND max_value < 2 ^ 53 FROM pg_sequences WHERE sequencename = 'notes_id_seq';
--! move a

--! case a sequence stays out of the range that a start gives, and joined ranges are found and parted
--! group owner_id notes
--! both
CREATE SEQUENCE ids START 1050 INCREMENT 50; CREATE TABLE notes (id bigint PRIMARY KEY, owner_id int NOT NULL);
--! b
ALTER SEQUENCE ids START WITH 1000000000 RESTART; SELECT nextval('ids');
--! a
INSERT INTO notes VALUES (nextval('ids'), 1), (2020, 1), (999999951, 1);
--! install
--! catchUp
--! expect a 2100
SELECT nextval('ids');
--! a
SELECT setval('ids', 1000000050);
--! warnings: sequence ids gives the same numbers
--! move b: run foreshard tables sequences g
--! sequences
--! warnings: has a range for each partition
--! move b

--! case a start that a sequence has not reached is no range
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL);
--! a
INSERT INTO notes (owner_id) VALUES (1);
--! b
ALTER SEQUENCE notes_id_seq START WITH 1000000000;
--! install
--! move b: gives the same numbers
--! sequences
--! warnings
--! move b
--! b
INSERT INTO notes (owner_id) VALUES (1);

--! case sequences that only their positions keep apart are not joined
--! group owner_id notes
--! both
CREATE SEQUENCE blocks INCREMENT 50; CREATE TABLE notes (id bigserial, owner_id int NOT NULL);
--! b
SELECT setval('blocks', 1000000);
--! a
SELECT nextval('blocks'); INSERT INTO notes (owner_id) VALUES (1);
--! install
--! move b: sequence public.blocks may give blocks of ids that overlap
--! both
ALTER TABLE notes ADD PRIMARY KEY (id);
--! b
SELECT setval('notes_id_seq', 1000000);
--! a
INSERT INTO notes VALUES (70, 1), (999999, 1);
--! catchUp: OVERLAPPING
--! expect a (51,71)
SELECT (nextval('blocks'), nextval('notes_id_seq'));

--! case the step of a sequence is what its narrowest column affords
--! group owner_id events
--! both
CREATE DOMAIN tiny AS smallint; CREATE DOMAIN code AS tiny; CREATE SEQUENCE codes; CREATE SEQUENCE digits; CREATE SEQUENCE shards;
CREATE TABLE events (id serial PRIMARY KEY, owner_id int NOT NULL, code code DEFAULT nextval('codes'), number numeric(9) DEFAULT nextval('digits'),
    shard smallint DEFAULT nextval('shards') % 10, young serial);
ALTER SEQUENCE events_id_seq AS bigint; COMMENT ON SEQUENCE codes IS 'Whose? It''s ours';
--! a
SELECT setval('events_id_seq', 2000000000), setval('codes', 25000); INSERT INTO events (owner_id) VALUES (1);
--! sequences
--! expect b codes 2, digits 9, events_id_seq 2, events_young_seq 16, shards 16
SELECT string_agg(sequencename || ' ' || increment_by::text, ', ' ORDER BY sequencename) FROM pg_sequences WHERE schemaname = 'public';
--! expect b Whose? It's ours; one id per number
SELECT obj_description('codes'::regclass);
--! warnings: sequence events_id_seq has less than a tenth of its numbers left
--! install
--! move b
--! b
INSERT INTO events (owner_id) VALUES (1); INSERT INTO events (id, owner_id) VALUES (2147483646, 1);
--! catchUp: EXHAUSTED

--! case the ranges of a sequence fit the keys and foreign keys that get its numbers
--! group owner_id notes tags
--! both
CREATE SEQUENCE notes_seq INCREMENT 50; CREATE SEQUENCE tags_seq INCREMENT 50;
CREATE TABLE notes (id bigint PRIMARY KEY, owner_id int NOT NULL); CREATE TABLE tags (id bigint PRIMARY KEY, owner_id int NOT NULL, note int REFERENCES notes);
--! sequences
--! expect b t
INSERT INTO notes VALUES (nextval('notes_seq'), 1); INSERT INTO tags VALUES (nextval('tags_seq'), 1, currval('notes_seq')) RETURNING id > 2 ^ 32;

--! case remainders of a sequence that may give blocks stop the moves, and become ranges when rows show blocks
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL); ALTER SEQUENCE notes_id_seq INCREMENT BY 20;
--! a
SELECT setval('notes_id_seq', 10020); INSERT INTO notes (owner_id) VALUES (1), (1);
--! b
SELECT setval('notes_id_seq', 10021);
--! install
--! sequences
--! warnings: takes a block of ids
--! move b: may give blocks of ids that overlap
--! a
COMMENT ON SEQUENCE notes_id_seq IS 'one id per number';
--! warnings
--! move b
--! expect b 10061
SELECT nextval('notes_id_seq');
--! move a
--! a
COMMENT ON SEQUENCE notes_id_seq IS NULL; INSERT INTO notes VALUES (nextval('notes_id_seq') - 5, 1);
--! sequences
--! warnings: has a range for each partition
--! move b

--! case a sequence that was set back within its range catches up
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, line bigserial, owner_id int NOT NULL);
--! a
INSERT INTO notes (owner_id) VALUES (1), (1); ALTER SEQUENCE notes_id_seq START 1000000000 RESTART; ALTER SEQUENCE notes_line_seq START 1000000000 RESTART;
INSERT INTO notes (owner_id) VALUES (1);
--! warnings: sequence notes_id_seq stands before ids of its range
--! sequences
--! expect b 3
SELECT nextval('notes_id_seq');
--! catchUp: UNVERIFIED

--! case a cycling sequence starts over in its own range
--! group owner_id notes
--! both
CREATE SEQUENCE tickets MAXVALUE 1000 CYCLE; CREATE TABLE notes (id int PRIMARY KEY DEFAULT nextval('tickets'), owner_id int NOT NULL);
--! sequences
--! expect a t
SELECT max(nextval('tickets')) < 550 FROM generate_series(1, 2000);
--! expect b t
SELECT bool_and(nextval('tickets') <@ int8range(550, 1001)) FROM generate_series(1, 2000);

--! case a descending sequence keeps falling across moves
--! group owner_id notes
--! both
CREATE TABLE notes (id bigint GENERATED ALWAYS AS IDENTITY (INCREMENT -1) PRIMARY KEY, owner_id int NOT NULL, place int);
--! sequences
--! a
INSERT INTO notes (owner_id, place) SELECT 1, generate_series(1, 3);
--! install
--! move b
--! b
INSERT INTO notes (owner_id, place) VALUES (1, 4); SELECT setval('notes_id_seq', nextval('notes_id_seq') - 16000000); INSERT INTO notes (owner_id, place) VALUES (1, 5);
--! move a
--! expect a 123456
INSERT INTO notes (owner_id, place) VALUES (1, 6); SELECT string_agg(place::text, '' ORDER BY id DESC) FROM notes;
--! warnings

--! case sequences that release 0.4 has separated in steps of 50 keep their remainders and follow the source once a comment rules out blocks
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL); ALTER SEQUENCE notes_id_seq INCREMENT BY 50; CREATE SEQUENCE tickets INCREMENT 50;
--! a
SELECT setval('notes_id_seq', 60000000), setval('tickets', 90000); INSERT INTO notes (owner_id) VALUES (1);
--! b
SELECT setval('notes_id_seq', 10051), setval('tickets', 10051);
--! install
--! sequences
--! move b: may give blocks of ids that overlap
--! both
COMMENT ON SEQUENCE notes_id_seq IS 'one id per number'; COMMENT ON SEQUENCE tickets IS 'one id per number';
--! move b
--! expect b (60000051,90001)
INSERT INTO notes (owner_id) VALUES (1) RETURNING (id, nextval('tickets'));
--! b
SELECT setval('notes_id_seq', 10051);
--! catchUp
--! expect b 60000101
SELECT nextval('notes_id_seq');

--! case a sequence that was restarted beyond the other range stays there, and stops the moves until its start says so
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL);
--! b
ALTER SEQUENCE notes_id_seq START 1000000000 RESTART;
--! a
ALTER SEQUENCE notes_id_seq RESTART 2000000000; INSERT INTO notes (owner_id) VALUES (1);
--! install
--! sequences
--! catchUp
--! expect b 1000000001
SELECT nextval('notes_id_seq');
--! warnings: stands outside the range that its start declares
--! move b: stands outside the range that its start declares
--! a
ALTER SEQUENCE notes_id_seq START WITH 2000000000;
--! move b

--! case rows show that a sequence has counted through the other range
--! group owner_id notes
--! both
CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL);
--! b
ALTER SEQUENCE notes_id_seq START 1000000000 RESTART;
--! a
INSERT INTO notes VALUES (1000000001, 1), (setval('notes_id_seq', 1005000000), 1);
--! warnings: gives the same numbers
--! sequences
--! expect b t
SELECT nextval('notes_id_seq') > 1005000000;

--! case a sequence of entities keeps the step that Hibernate validates, and catches up with their ids
--! group owner_id tickets notes -flyway_schema_history
--! both
CREATE SEQUENCE tickets_seq; CREATE SEQUENCE receipts;
CREATE TABLE tickets (id bigint PRIMARY KEY, owner_id int NOT NULL); CREATE TABLE notes (id bigserial PRIMARY KEY, owner_id int NOT NULL);
--! sequences
--! both
CREATE TABLE flyway_schema_history (version text); CREATE SEQUENCE ids;
--! sequences
--! expect b ids 1, notes_id_seq 16, receipts 16, tickets_seq 1
SELECT string_agg(sequencename || ' ' || increment_by::text, ', ' ORDER BY sequencename) FROM pg_sequences WHERE schemaname = 'public';
--! expect b t
SELECT max_value <= 2147483647 FROM pg_sequences WHERE sequencename = 'ids';
--! warnings: @SequenceGenerator names one of them: notes_id_seq
--! b
INSERT INTO tickets VALUES (nextval('tickets_seq') + 500, 1);
--! catchUp
--! expect b t
SELECT nextval('tickets_seq') > max(id) FROM tickets;
