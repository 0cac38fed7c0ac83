-- This step only creates tables, so it waits for no transaction of the application.

-- What a group was installed with, beyond its tables: the fields of the parameter of obstacles.sql that table_group lacks.
CREATE TABLE IF NOT EXISTS foreshard_tables.group_options (table_group text PRIMARY KEY, options jsonb NOT NULL);

-- The customers who have left and still have rows here. due: when the rows are to be set aside, or null once they are. From then on, manifest describes
-- them, layout has the numbers of their tables and columns, and history is the result of history(). arrived: that of the owner record, which shows a return.
CREATE TABLE IF NOT EXISTS foreshard_tables.old_copy (
    table_group text NOT NULL,
    customer    text NOT NULL,
    arrived     timestamptz,
    due         timestamptz,
    manifest    jsonb,
    layout      jsonb,
    history     text[],
    PRIMARY KEY (table_group, customer)
);
CREATE INDEX IF NOT EXISTS old_copy_due ON foreshard_tables.old_copy (due) WHERE due IS NOT NULL;

-- The rows that were set aside. content gives each column of the table with this name its value as text.
CREATE TABLE IF NOT EXISTS foreshard_tables.old_row (
    table_group text NOT NULL,
    customer    text NOT NULL,
    name        text NOT NULL,
    number      bigint NOT NULL,
    content     jsonb NOT NULL,
    PRIMARY KEY (table_group, customer, name, number)
);
