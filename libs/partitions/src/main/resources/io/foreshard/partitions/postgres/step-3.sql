-- The migration of a customer: see core.customers.CustomerRecord. Both columns count only while the home is a core.store.MoveMarker.
ALTER TABLE foreshard.customer_owner ADD COLUMN IF NOT EXISTS transfer bytea, ADD COLUMN IF NOT EXISTS pass bigint NOT NULL DEFAULT 0;

-- The latest attempt to migrate a customer, until the horizon of moves has passed it.
CREATE TABLE IF NOT EXISTS foreshard.customer_fence (
    customer bytea PRIMARY KEY,
    epoch    bigint NOT NULL
);

-- The keys that were written while their customer was being copied, by the pass that has to send them.
CREATE TABLE IF NOT EXISTS foreshard.written_key (
    customer bytea NOT NULL,
    pass     bigint NOT NULL,
    item     bytea NOT NULL,
    PRIMARY KEY (customer, pass, item)
);
