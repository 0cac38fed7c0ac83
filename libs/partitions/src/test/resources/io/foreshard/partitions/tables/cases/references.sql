-- Foreign keys within a customer, between customers, and to shared tables.

--! case a cascade would reach the row of another customer
--! group owner_id posts likes
--! both
CREATE TABLE posts (owner_id int NOT NULL, id int UNIQUE, PRIMARY KEY (owner_id, id));
CREATE TABLE likes (owner_id int, post_id int REFERENCES posts (id) ON DELETE CASCADE, PRIMARY KEY (owner_id, post_id));
--! a
INSERT INTO posts VALUES (1, 10); INSERT INTO likes VALUES (1, 10), (2, 10);
--! install
--! verify: belongs to customer 2 references a row of public.posts that belongs to customer 1
--! move b: by the foreign key likes_post_id_fkey with (post_id)=(10); delete that row or change its reference
--! large
--! move b: belongs to customer 2 references
--! a
DELETE FROM likes WHERE owner_id = 2;
--! verify
--! move b

--! case SET NULL, a row without a customer and a second parent are references too
--! group owner_id owners(id) pages files>pages
--! both
CREATE TABLE owners (id int PRIMARY KEY, referred_by int REFERENCES owners ON DELETE SET NULL);
CREATE TABLE pages (id int PRIMARY KEY, owner_id int, author int REFERENCES owners ON DELETE CASCADE, UNIQUE (owner_id, id));
CREATE TABLE files (id int PRIMARY KEY, page int REFERENCES pages ON DELETE CASCADE, avatar_of int REFERENCES owners ON DELETE CASCADE);
--! a
INSERT INTO owners VALUES (1, NULL), (2, 1); INSERT INTO pages VALUES (10, NULL, 1); INSERT INTO files VALUES (100, NULL, 1);
--! install
--! move b: a row of public.files that belongs to no customer
--! a
DELETE FROM files;
--! move b: a row of public.owners that belongs to customer 2
--! a
UPDATE owners SET referred_by = NULL;
--! move b: a row of public.pages that belongs to no customer

--! case cycles and self references, deferrable or not, in any order
--! group owner_id parcels addresses cards owners(id)
--! both
CREATE TABLE owners (id int PRIMARY KEY, main_address int, main_card int);
CREATE TABLE addresses (id int UNIQUE, owner_id int REFERENCES owners ON DELETE RESTRICT, next int REFERENCES addresses (id), PRIMARY KEY (owner_id, id));
CREATE TABLE cards (id int PRIMARY KEY, owner_id int REFERENCES owners ON DELETE CASCADE);
CREATE TABLE parcels (id int, owner_id int, address int REFERENCES addresses (id) ON DELETE SET NULL, PRIMARY KEY (owner_id, id));
ALTER TABLE owners ADD FOREIGN KEY (main_address) REFERENCES addresses (id), ADD FOREIGN KEY (main_card) REFERENCES cards DEFERRABLE;
--! a
INSERT INTO owners VALUES (1), (2); INSERT INTO addresses VALUES (10, 1, 11), (11, 1, 10); INSERT INTO parcels VALUES (100, 1, 10);
INSERT INTO cards VALUES (5, 1); UPDATE owners SET main_address = 10, main_card = 5 WHERE id = 1;
--! install
--! move b
--! large
--! move a

--! case a shared row has to be the same at the target
--! group owner_id members !people.loaded -people
--! both
CREATE TABLE people (id int PRIMARY KEY, name text, loaded timestamptz DEFAULT clock_timestamp());
CREATE TABLE members (owner_id int, person int REFERENCES people, PRIMARY KEY (owner_id, person));
--! a
INSERT INTO people VALUES (1, 'first'); INSERT INTO members VALUES (1, 1);
--! install
--! move b: Key (person)=(1) is not present in table "people"
--! b
INSERT INTO people VALUES (1, 'stranger');
--! move b: the rows of public.people that public.members (person) references are missing or different
--! b
UPDATE people SET name = 'first';
--! move b

--! case privileged moves check the foreign keys that they switch off
--! group owner_id members -people
--! both
CREATE TABLE people (id int PRIMARY KEY);
CREATE TABLE members (owner_id int, id int PRIMARY KEY, person int REFERENCES people, mentor int REFERENCES members);
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER pass BEFORE INSERT ON members FOR EACH ROW EXECUTE FUNCTION pass();
--! a
INSERT INTO people VALUES (1), (2); INSERT INTO members VALUES (2, 20, NULL, NULL), (1, 10, 1, 20);
--! install
--! move b: public.members that public.members (mentor) references are missing
--! a
UPDATE members SET mentor = NULL;
--! move b: public.people that public.members (person) references are missing
--! b
INSERT INTO people VALUES (1);
--! large
--! copy b
--! refused b 55P03
SET lock_timeout = '100ms'; DELETE FROM people;
--! a
INSERT INTO members VALUES (1, 11, 2, NULL);
--! cutover: public.people that public.members (person) references are missing

--! case another customer's old copy is no place to reference
--! group owner_id posts
--! both
CREATE TABLE posts (owner_id int, id int PRIMARY KEY, quotes int REFERENCES posts);
--! a
INSERT INTO posts VALUES (1, 10), (2, 20);
--! install
--! customer 2
--! move b
--! customer 1
--! commit b
--! b
UPDATE posts SET quotes = 10 WHERE id = 20;
--! customer 2
--! commit a: public.posts that public.posts (quotes) references are missing

--! case a table that references the group is in it or stays on purpose
--! group id owners
--! both
CREATE TABLE owners (id int PRIMARY KEY);
--! a
INSERT INTO owners VALUES (1), (2);
--! install
--! both
CREATE TABLE invoices (id int PRIMARY KEY, owner_id int NOT NULL REFERENCES owners ON DELETE CASCADE);
--! a
INSERT INTO invoices VALUES (10, 1);
--! move b: invoices references owners and is not in the group
--! group id owners -invoices
--! check: was added to stay:
--! install
--! move b: a row of public.invoices that belongs to no customer
--! customer 2
--! move b

--! case a through table may have a foreign key that was never validated
--! group owner_id sites events>sites
--! both
CREATE TABLE sites (id int PRIMARY KEY, owner_id int NOT NULL, UNIQUE (id, owner_id)); CREATE TABLE events (site_id int NOT NULL, name text);
--! a
INSERT INTO sites VALUES (10, 1); INSERT INTO events VALUES (10, 'visit'), (99, 'of a deleted site');
--! check: 0 foreign keys lead from events to sites
--! both
ALTER TABLE events ADD FOREIGN KEY (site_id) REFERENCES sites NOT VALID;
--! install
--! move b
--! expect a of a deleted site
SELECT string_agg(name, ', ') FROM events;

--! case a row without a customer that references one is to be given a customer
--! group owner_id posts likes
--! both
CREATE TABLE posts (owner_id int NOT NULL, id int PRIMARY KEY); CREATE TABLE likes (owner_id int, post_id int REFERENCES posts);
--! a
INSERT INTO posts VALUES (1, 10); INSERT INTO likes VALUES (NULL, 10);
--! install
--! move b: give that row its customer or change its reference

--! case a table with built-in rows beside those of customers moves once the former are everywhere
--! group owner_id owners(id) payments +categories
--! both
CREATE TABLE owners (id int PRIMARY KEY); CREATE TABLE categories (id uuid PRIMARY KEY, owner_id int REFERENCES owners);
CREATE TABLE payments (owner_id int NOT NULL REFERENCES owners, category uuid NOT NULL REFERENCES categories, PRIMARY KEY (owner_id, category));
--! a
INSERT INTO owners VALUES (1); INSERT INTO categories VALUES (md5('built in')::uuid, NULL), (md5('own')::uuid, 1); INSERT INTO payments SELECT 1, id FROM categories;
--! warnings: move categories from shared: to tables:
--! group owner_id owners(id) payments categories
--! warnings: if they are built in, copy them with their ids to all partitions
--! install
--! move b: has to be in every partition under the same id
--! b
INSERT INTO categories VALUES (md5('built in')::uuid, NULL);
--! move b
