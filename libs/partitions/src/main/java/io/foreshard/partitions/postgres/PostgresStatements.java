package io.foreshard.partitions.postgres;

/** The statements of the store; each is one round trip. */
final class PostgresStatements {

    /**
     * Ends every statement of clients' writes, and takes their deadline in milliseconds. It refers to no row, so the server checks it first, and neither calls
     * a function nor returns a row for writes that come too late.
     */
    static final String IF_IN_TIME = " WHERE statement_timestamp() <= to_timestamp(?::float8 / 1000)";

    /** A time to live becomes a time here, since the stored function is that of all releases. */
    static final String APPLY = "SELECT * FROM foreshard.apply_mutation("
            + "?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?::jsonb, ?,"
            + " ?::bigint + CASE WHEN ? THEN foreshard.now_millis() ELSE 0 END, ?, ?, ?, ?, ?)" + IF_IN_TIME;

    /**
     * An EXPIRE that depends on the expiry held: looked at under the item's lock, which the second statement finds taken. KEEP
     * changes nothing.
     */
    static final String EXPIRE_IF = "SELECT pg_advisory_xact_lock(?);"
            + " SELECT r.* FROM (SELECT ?::text AS condition,"
            + " ?::bigint + CASE WHEN ? THEN foreshard.now_millis() ELSE 0 END AS next,"
            + " (SELECT i.expires_at FROM foreshard.item i WHERE i.customer = ? AND i.item = ?) AS held) e"
            + " CROSS JOIN LATERAL foreshard.apply_mutation(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 'EXPIRE', NULL, NULL, NULL,"
            + " CASE WHEN CASE e.condition WHEN 'IF_NONE' THEN e.held IS NULL WHEN 'IF_SET' THEN e.held IS NOT NULL"
            + " WHEN 'IF_LATER' THEN e.next > e.held WHEN 'IF_EARLIER' THEN e.held IS NULL OR e.next < e.held"
            + " WHEN 'IF_SET_AND_EARLIER' THEN e.next < e.held END THEN 'AT' ELSE 'KEEP' END,"
            + " e.next, 'ALWAYS', ?, ?, NULL, NULL) r" + IF_IN_TIME;

    /**
     * Whether the item {@code k} has the version that its write asks for. No plain query could say so, because it would see neither the writes that committed
     * while it waited for the item's lock nor the earlier ones of its own statement. A command of epoch 0 takes that lock, is always refused, and returns the
     * version. A write that fails this test becomes an EXPIRE with KEEP, which changes nothing, but still gets its remembered reply if it is a repetition. The
     * stored functions are thus those of all releases.
     */
    private static final String HAS_VERSION =
            "(SELECT CASE WHEN k.if_version IS NULL THEN true ELSE k.if_version = (SELECT c.version"
                    + " FROM foreshard.execute_command(k.customer, k.item, k.item_lock, k.customer_lock, s.rule_lock, s.self, s.rule_epoch,"
                    + " k.rule_home, 'THAW', 0, 0, NULL, 0, 0, NULL, NULL, NULL, 0, NULL, NULL, 0, true) c) END AS met OFFSET 0) v";

    /** As {@link #APPLY}, an array for each argument that differs. */
    private static final String APPLY_EACH =
            "SELECT r.*, k.position, k.customer, k.item, k.operation, k.delta FROM unnest(?::bytea[], ?::bytea[], ?::bigint[], ?::bigint[], ?::text[],"
                    + WriteChains.EPOCHS
                    + ", ?::uuid[], ?::text[], ?::text[], ?::bytea[], ?::text[], ?::text[], ?::bigint[], ?::text[],"
                    + " ?::text[], ?::boolean[], ?::bigint[], ?::text[], ?::boolean[], ?::bigint[]) WITH ORDINALITY AS k(customer, item, item_lock,"
                    + " customer_lock, rule_home, epoch, operation, mutation, kind, value, fields, expiry, expiry_millis,"
                    + " expiry_condition, condition, flag, delta, names, only_if_known, if_version, position)"
                    + " CROSS JOIN (SELECT ?::bigint AS rule_lock, ?::text AS self, ?::bigint AS rule_epoch, ?::bigint AS size_limit) s"
                    + " CROSS JOIN LATERAL " + HAS_VERSION
                    + " CROSS JOIN LATERAL (SELECT k.expiry_millis"
                    + " + CASE k.expiry WHEN 'AFTER' THEN foreshard.now_millis() ELSE 0 END AS expires_at,"
                    // One empty name is an empty text, of which string_to_array makes none.
                    + " CASE k.names WHEN '' THEN ARRAY[''] ELSE string_to_array(k.names, ',') END AS names OFFSET 0) t"
                    + " CROSS JOIN LATERAL foreshard.apply_mutation(k.customer, k.item, k.item_lock, k.customer_lock, s.rule_lock,"
                    + " s.self, s.rule_epoch, k.rule_home,"
                    // No home has the epoch 0, so the function refuses the write and returns the owner record.
                    + " CASE WHEN NOT k.only_if_known THEN k.epoch WHEN (SELECT true FROM foreshard.item i WHERE i.customer = k.customer"
                    + " AND (i.version > 0 OR i.role <> 'INHERIT') LIMIT 1) THEN k.epoch ELSE 0 END,"
                    + " k.operation, s.size_limit, CASE WHEN v.met THEN k.mutation ELSE 'EXPIRE' END, k.kind, k.value,"
                    + " k.fields::jsonb, CASE WHEN NOT v.met THEN 'KEEP' %s"
                    + " WHEN k.expiry = 'AFTER' THEN 'AT' ELSE k.expiry END, t.expires_at, k.condition, k.flag AND v.met, k.delta,"
                    + " t.names[1], t.names) r";

    /** The change of each write gets a number of its own before the next one is made. */
    static final String APPLY_ALL = APPLY_EACH.formatted(
                    "WHEN k.expiry_condition IS NOT NULL THEN foreshard.expiry_if(k.item_lock, k.customer, k.item, k.expiry_condition, t.expires_at)")
            + " CROSS JOIN LATERAL foreshard.number_change(k.position + length(r.outcome) * 0) n" + IF_IN_TIME;

    /** One write other than a conditional expiry, with the arguments of {@link #APPLY_ALL}. It also works in a store that lacks the functions for batches. */
    static final String APPLY_ALONE = APPLY_EACH.formatted("") + IF_IN_TIME;

    /**
     * Surrounds {@link #APPLY_ALL} or {@link #APPLY_ALONE}, and also remembers the writes without an effect that a further array of flags chooses. The function
     * has remembered the others already, and the items stay locked until the commit. A long string is kept as its digest, as the function does it.
     */
    static final String REMEMBERING = """
            WITH judged AS MATERIALIZED (%s),
            remembered AS (
                INSERT INTO foreshard.operation
                SELECT customer, item, operation, foreshard.now_millis(), version,
                    CASE WHEN is_long THEN 'AMOUNT' ELSE reply END,
                    CASE WHEN is_long THEN ('x' || encode(sha256(reply_text), 'hex'))::bit(52)::bigint ELSE reply_amount END,
                    CASE WHEN is_long THEN NULL ELSE reply_text END
                FROM judged, LATERAL (SELECT length(reply_text) > delta) l (is_long)
                WHERE outcome = 'ACCEPTED' AND NOT repeated AND (?::boolean[])[position::integer]
                ON CONFLICT DO NOTHING)
            SELECT * FROM judged ORDER BY position""";

    private static final String OWNER_COLUMNS = " p.rule_epoch, p.rule_partitions, foreshard.now_millis() AS now,"
            + " c.home AS customer_home, c.epoch AS customer_epoch, i.version, i.expires_at,"
            + " i.role, i.epoch, i.fence_epoch, i.fence_claim, i.closed, i.inherited, i.successor, i.shadow_reads,";

    private static final String ITEM_COLUMNS =
            OWNER_COLUMNS + " i.kind, i.value, i.fields, coalesce(nullif(i.version, 0),"
                    + " (SELECT f.fence_epoch FROM foreshard.item f WHERE f.customer = '' AND f.item = '')) AS version_or_floor";

    /** OFFSET 0 forces a look-up for each key. A plain join that was planned for an empty table would read its whole index. */
    private static final String RECORDS_OF_KEYS = " LEFT JOIN foreshard.partition p ON p.singleton"
            + " LEFT JOIN LATERAL (SELECT * FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item OFFSET 0) i ON true"
            + " LEFT JOIN LATERAL (SELECT * FROM foreshard.customer_owner c WHERE c.customer = k.customer OFFSET 0) c ON true";

    /** Role, what it inherits from, and data in one snapshot. */
    static final String READ_ONE = "SELECT" + ITEM_COLUMNS + " FROM foreshard.partition p"
            + " LEFT JOIN foreshard.item i ON i.customer = ? AND i.item = ?"
            + " LEFT JOIN foreshard.customer_owner c ON c.customer = ? WHERE p.singleton";

    /** The same for many items, as long as the values before each have at most a number of bytes. A hash counts fourfold, since it travels as hexadecimal JSON. */
    static final String READ_MANY = "SELECT * FROM (SELECT" + ITEM_COLUMNS
            + ", k.position, coalesce(sum(i.size::int * CASE i.kind WHEN 'HASH' THEN 4 ELSE 1 END)"
            + " OVER (ORDER BY k.position ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING), 0) AS bytes_before"
            + " FROM unnest(?::bytea[], ?::bytea[]) WITH ORDINALITY AS k(customer, item, position)"
            + RECORDS_OF_KEYS
            + ") found WHERE bytes_before <= ? ORDER BY position";

    /** Commands, each judged by what those before it left, in one transaction; an array for each argument. */
    static final String EXECUTE =
            "SELECT r.* FROM unnest(?::bytea[], ?::bytea[], ?::bigint[], ?::bigint[], ?::bigint[],"
                    + " ?::text[], ?::text[], ?::bigint[], ?::bigint[], ?::text[], ?::bigint[], ?::bigint[], ?::text[],"
                    + " ?::bytea[], ?::text[], ?::bigint[], ?::bigint[], ?::text[], ?::bigint[]) AS k(customer, item, item_lock,"
                    + " customer_lock, rule_epoch, rule_home, command, epoch, claim, successor, as_of, version, kind, value,"
                    + " fields, size, expires_at, operations, operations_after)"
                    + " CROSS JOIN LATERAL foreshard.execute_command(k.customer, k.item, k.item_lock, k.customer_lock, ?, ?,"
                    + " k.rule_epoch, k.rule_home, k.command, k.epoch, k.claim, k.successor, k.as_of, k.version, k.kind,"
                    + " k.value, k.fields::jsonb, k.size, k.expires_at, k.operations::jsonb,"
                    + " k.operations_after, ?) r";

    /** As {@link #READ_MANY}, with the operations within the retry window and after a version; what is too large to come along is of kind LARGE. */
    static final String INSPECT = "SELECT" + OWNER_COLUMNS
            + " CASE WHEN l.large THEN 'LARGE' ELSE i.kind END AS kind,"
            + " CASE WHEN l.large THEN NULL ELSE i.value END AS value,"
            + " CASE WHEN l.large THEN NULL ELSE i.fields END AS fields,"
            + " CASE WHEN l.large THEN NULL ELSE (SELECT jsonb_agg(jsonb_build_object('id', o.operation, 'at', o.applied_at, 'version', o.version,"
            + " 'reply', o.reply, 'amount', coalesce(o.reply_amount, 0),"
            + " 'text', encode(coalesce(o.reply_text, ''), 'hex')) ORDER BY o.version)"
            + " FROM foreshard.operation o WHERE o.customer = i.customer AND o.item = i.item"
            + " AND o.version > k.operations_after AND i.version > k.operations_after"
            + " AND o.applied_at >= foreshard.now_millis() - ?) END AS operations"
            + " FROM unnest(?::bytea[], ?::bytea[], ?::bigint[]) WITH ORDINALITY"
            + " AS k(customer, item, operations_after, position)"
            + " CROSS JOIN (SELECT ?::bigint AS most) m"
            + RECORDS_OF_KEYS
            // An operation counts as in ItemSnapshot.bytes.
            + " LEFT JOIN LATERAL (SELECT i.size > m.most OR (i.version > k.operations_after"
            + " AND i.size + (SELECT sum(100 + coalesce(length(o.reply_text), 0)) FROM foreshard.operation o WHERE o.customer = i.customer"
            + " AND o.item = i.item AND o.version > k.operations_after) > m.most) AS large) l ON true"
            + " ORDER BY k.position";

    /** Commands and then, in the same transaction and round trip but in a snapshot of its own, taken after the drain, what is held. */
    static final String EXECUTE_AND_INSPECT = EXECUTE + "; " + INSPECT;

    static final String NOW = "SELECT foreshard.now_millis()";

    /** The count of the reads may be lost, so its commit waits for no standby. */
    static final String READ_SHADOW =
            "SELECT set_config('synchronous_commit', 'local', true), foreshard.now_millis() AS now,"
                    + " s.*, s.version AS version_or_floor FROM foreshard.read_shadow(?, ?) s";

    static final String LIST = "SELECT item, role, version, size FROM foreshard.item"
            + " WHERE customer = ? AND item > ? AND kind IS NOT NULL"
            + " AND (expires_at IS NULL OR expires_at > foreshard.now_millis()) ORDER BY item LIMIT ?";

    /**
     * Entries of transactions below the oldest that still runs: no other can appear among them. The transaction's time
     * is before the snapshot; an entry that waits beyond the horizon was committed after it was written.
     *
     * <p>Transaction ids are those of one installation. In a logical copy (pg_dump) floor and entries can be from the future.
     */
    static final String CHANGES = "WITH h AS MATERIALIZED ("
            + "SELECT pg_snapshot_xmin(pg_current_snapshot())::text::bigint << 20 AS horizon,"
            + " pg_snapshot_xmax(pg_current_snapshot())::text::bigint << 20 AS next),"
            + " f AS MATERIALIZED (SELECT CASE WHEN c.sequence > h.horizon THEN 0 ELSE c.sequence END AS sequence"
            + " FROM foreshard.change_log_floor c CROSS JOIN h WHERE c.singleton)"
            + " SELECT h.horizon, f.sequence AS floor,"
            + " (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint::text AS server,"
            + " least(floor(extract(epoch FROM now()) * 1000)::bigint, (SELECT min(l.written_at) - 1"
            + " FROM foreshard.change_log l WHERE l.sequence >= h.horizon AND l.sequence < h.next)) AS as_of,"
            + " e.sequence, e.kind, e.customer, e.item, e.epoch, e.version FROM h CROSS JOIN f"
            + " LEFT JOIN LATERAL (SELECT l.* FROM foreshard.change_log l WHERE l.sequence >= ?"
            + " AND l.sequence >= f.sequence AND l.sequence < h.horizon ORDER BY l.sequence LIMIT ?) e ON true"
            + " ORDER BY e.sequence";

    /** The oldest transaction of all databases, if changes have waited for its end for 5 s. */
    static final String WARNINGS = "WITH h AS MATERIALIZED (SELECT pg_snapshot_xmin(pg_current_snapshot()) AS oldest)"
            + " SELECT 'publishes no changes, so its items are not served from caches: ' || t.holder"
            + " FROM h CROSS JOIN LATERAL (SELECT format('a transaction of process %s holds them back (user %s, database %s,"
            + " application %s); SELECT pg_terminate_backend(%1$s) ends it', a.pid, a.usename, a.datname,"
            + " a.application_name) AS holder FROM pg_stat_activity a WHERE a.backend_xid = h.oldest::xid"
            + " UNION ALL SELECT format('the prepared transaction %s in database %s holds them back; COMMIT PREPARED or"
            + " ROLLBACK PREPARED ends it', p.gid, p.database)"
            + " FROM pg_prepared_xacts p WHERE p.transaction = h.oldest::xid) t"
            + " WHERE EXISTS (SELECT FROM foreshard.change_log l WHERE l.sequence >= h.oldest::text::bigint << 20"
            + " AND l.written_at < foreshard.now_millis() - 5000)";

    static final String END_OF_CHANGE_LOG = "SELECT pg_snapshot_xmin(pg_current_snapshot())::text::bigint << 20";

    static final String ROUGH_COUNT = "SELECT reltuples::bigint FROM pg_class WHERE oid = 'foreshard.item'::regclass";

    /** From about 2,000 pages. The size of the files would not do, since it stays when items leave. */
    static final String SAMPLED_COUNT = "SELECT (s.items / p.share)::bigint, (s.bytes / p.share)::bigint"
            + " FROM (SELECT least(1, 2000.0 * 8192 / greatest(1, pg_relation_size('foreshard.item')))) p (share),"
            + " LATERAL (SELECT count(*), coalesce(sum(size), 0) FROM foreshard.item TABLESAMPLE SYSTEM (100 * p.share) REPEATABLE (0)"
            + " WHERE kind IS NOT NULL) s (items, bytes)";

    static final String EXACT_COUNT = "SELECT count(*), coalesce(sum(size), 0) FROM foreshard.item"
            + " WHERE kind IS NOT NULL AND (expires_at IS NULL OR expires_at > (SELECT foreshard.now_millis()))";

    private PostgresStatements() {}
}
