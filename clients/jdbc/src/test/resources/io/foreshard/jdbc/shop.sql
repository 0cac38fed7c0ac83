CREATE TABLE customers (id bigint PRIMARY KEY, orders integer NOT NULL);
CREATE TABLE orders (id uuid PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers, buyer text NOT NULL);
CREATE UNIQUE INDEX ON orders (id, customer_id);
CREATE INDEX ON orders (customer_id);
CREATE TABLE notes (
    customer_id bigint NOT NULL REFERENCES customers,
    id          bigint NOT NULL,
    body        text,
    data        bytea,
    written     timestamptz,
    tags        text[],
    document    jsonb,
    amount      numeric,
    PRIMARY KEY (customer_id, id)
);

-- Each partition has the same rows here, so a session with a wrong setting reads those of another tenant.
CREATE SCHEMA tenancy;
CREATE TABLE tenancy.secrets AS SELECT id::text, 'secret of ' || id AS body FROM generate_series(1, 6) id;
ALTER TABLE tenancy.secrets ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON tenancy.secrets USING (id = current_setting('app.tenant', true));
