CREATE TABLE members (id uuid PRIMARY KEY, name text NOT NULL);
