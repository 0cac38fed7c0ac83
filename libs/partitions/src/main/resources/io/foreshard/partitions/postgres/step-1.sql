-- Everything a partition keeps. Identities are bytes of UTF-8, so any text is one and the order is that of the bytes.

-- One row: whose store this is, and the default rule it goes by.
CREATE TABLE foreshard.partition (
    singleton       boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    partition_id    text NOT NULL,
    rule_epoch      bigint NOT NULL,
    rule_partitions text NOT NULL
);

-- Value, version and owner record of an item in one row, so that role and data are always seen together.
-- version 0: no copy is held; kind null: absent or a tombstone. fields: hexadecimal names and values.
CREATE TABLE foreshard.item (
    customer      bytea NOT NULL,
    item          bytea NOT NULL,
    kind          text CHECK (kind IN ('STRING', 'HASH')),
    value         bytea,
    fields        jsonb,
    size          bigint NOT NULL DEFAULT 0,
    version       bigint NOT NULL DEFAULT 0,
    expires_at    bigint,
    role          text NOT NULL DEFAULT 'INHERIT',
    epoch         bigint NOT NULL DEFAULT 0,
    fence_epoch   bigint NOT NULL DEFAULT 0,
    fence_claim   bigint NOT NULL DEFAULT 0,
    closed        boolean NOT NULL DEFAULT false,
    inherited     boolean NOT NULL DEFAULT false,
    successor     text,
    shadow_as_of  bigint NOT NULL DEFAULT 0,
    shadow_reads  bigint NOT NULL DEFAULT 0,
    PRIMARY KEY (customer, item)
) WITH (fillfactor = 80);

-- Values are mostly short or compressed already.
ALTER TABLE foreshard.item ALTER COLUMN value SET STORAGE EXTERNAL;

CREATE TABLE foreshard.operation (
    customer     bytea NOT NULL,
    item         bytea NOT NULL,
    operation    uuid NOT NULL,
    applied_at   bigint NOT NULL,
    version      bigint NOT NULL,
    reply        text NOT NULL,
    reply_amount bigint,
    reply_text   bytea,
    PRIMARY KEY (customer, item, operation)
);
CREATE INDEX operation_age ON foreshard.operation (applied_at);

-- sequence: transaction id << 20. It is the order of ids and not of commits, so readers stop below the oldest
-- transaction that still runs.
CREATE TABLE foreshard.change_log (
    sequence   bigint PRIMARY KEY,
    kind       text NOT NULL,
    customer   bytea NOT NULL,
    item       bytea NOT NULL,
    epoch      bigint NOT NULL,
    version    bigint NOT NULL,
    written_at bigint NOT NULL
);

CREATE TABLE foreshard.change_log_floor (
    singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    sequence  bigint NOT NULL
);
INSERT INTO foreshard.change_log_floor (sequence) VALUES (0);

CREATE TABLE foreshard.customer_owner (
    customer bytea PRIMARY KEY,
    home     text NOT NULL,
    epoch    bigint NOT NULL
);
