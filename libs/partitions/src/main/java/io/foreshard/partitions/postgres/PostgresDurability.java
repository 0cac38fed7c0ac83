package io.foreshard.partitions.postgres;

import io.foreshard.partitions.Durability;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/** Finds what makes a PostgreSQL lose commits in a crash. {@code synchronous_commit} is not among it, because every session turns that on. */
final class PostgresDurability {

    /** A column that proofs and pings take along. The names let the catalog's index find the tables, and leave out those that are unlogged on purpose. */
    static final String WEAKNESS = """
            (SELECT string_agg(text, '; ') FROM (
                SELECT name || ' is off; turn it on' FROM unnest(ARRAY['fsync', 'full_page_writes']) name WHERE NOT current_setting(name)::boolean
                UNION ALL
                SELECT concat('a table is unlogged; run ALTER TABLE ', n.nspname, '.', c.relname, ' SET LOGGED')
                FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
                WHERE c.relpersistence = 'u' AND n.nspname IN ('foreshard', 'foreshard_tables') AND c.relname IN (
                    'item', 'batch_receipt', 'change_log', 'change_log_floor', 'customer_owner', 'customer_fence', 'element', 'written_key', 'partition', 'schema_version',
                    'owner', 'table_group', 'group_options', 'member', 'policy_rule', 'old_copy', 'old_row', 'old_batch')) found (text)) AS weakness""";

    private PostgresDurability() {}

    static void note(ResultSet row, Durability durability) throws SQLException {
        durability.note(Optional.ofNullable(row.getString("weakness")));
    }
}
