-- The receipt of each sender's latest batch: see core.store.ReceiptRules. It has no index but its key, so that a sender's updates stay on one page.
-- answers: a line for each write; null if an inquiry has cancelled the batch, and empty after an erasure. customers: those whose data is in the answers.
CREATE TABLE IF NOT EXISTS foreshard.batch_receipt (
    sender     uuid PRIMARY KEY,
    number     bigint NOT NULL,
    kept_until bigint NOT NULL,
    answers    text,
    texts      bytea,
    customers  bytea[]
) WITH (fillfactor = 30, toast_tuple_target = 8160);

-- How many further writes are logged: see core.store.Tracking. Release 0.6 caches without asking, so its records count as tracked.
ALTER TABLE foreshard.item ADD COLUMN IF NOT EXISTS tracked smallint NOT NULL DEFAULT 1;
