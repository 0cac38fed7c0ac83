package io.foreshard.partitions.postgres;

/** The statements of the store; each is one round trip. */
final class PostgresStatements {

    private static final String OWNER_COLUMNS = " p.rule_epoch, p.rule_partitions, foreshard.now_millis() AS now,"
            + " c.home AS customer_home, c.epoch AS customer_epoch, i.version, i.expires_at,"
            + " i.role, i.epoch, i.fence_epoch, i.fence_claim, i.closed, i.inherited, i.successor, i.shadow_reads,";

    /** OFFSET 0 forces a look-up for each key. A plain join that was planned for an empty table would read its whole index. */
    private static final String RECORDS_OF_KEYS = " LEFT JOIN foreshard.partition p ON p.singleton"
            + " LEFT JOIN LATERAL (SELECT * FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item OFFSET 0) i ON true"
            + " LEFT JOIN LATERAL (SELECT * FROM foreshard.customer_owner c WHERE c.customer = k.customer OFFSET 0) c ON true";

    /** Role, what it inherits from, and data in one snapshot. */
    static final String READ_ONE = readOne("true", elementsOf("i", "?::text"));

    static final String OUTLINE_ONE = readOne("false", "?::text");

    /** The same for many items. */
    static final String READ_MANY = readMany("NULL::bytea AS probed");

    /** As {@link #READ_MANY}, if some items have probes. */
    static final String PROBE_MANY =
            readMany("CASE WHEN k.probes IS NOT NULL THEN " + elementsOf("i", "k.probes") + " END AS probed OFFSET 0");

    /** Comes before a read, in the same transaction and round trip. */
    static final String TRACK = "SELECT foreshard.track(?::bytea[], ?::bytea[], ?::bigint[], ?::bigint[]); ";

    /** Commands, each judged by what those before it left, in one transaction; an array for each argument. */
    static final String EXECUTE =
            "SELECT r.* FROM unnest(?::bytea[], ?::bytea[], ?::bigint[], ?::bigint[], ?::bigint[],"
                    + " ?::text[], ?::text[], ?::bigint[], ?::bigint[], ?::text[], ?::bigint[], ?::bigint[], ?::text[],"
                    + " ?::bytea[], ?::text[], ?::bigint[], ?::bigint[], ?::boolean[]) AS k(customer, item, item_lock,"
                    + " customer_lock, rule_epoch, rule_home, command, epoch, claim, successor, as_of, version, kind, value,"
                    + " fields, size, expires_at, has_copy)"
                    + " CROSS JOIN LATERAL foreshard.obey_command(k.customer, k.item, k.item_lock, k.customer_lock, ?, ?,"
                    + " k.rule_epoch, k.rule_home, k.command, k.epoch, k.claim, k.successor, k.as_of, k.version, k.kind,"
                    + " k.value, k.fields::jsonb, k.size, k.expires_at, k.has_copy, ?) r";

    /** As {@link #READ_MANY}, but what is too large to come along is of kind LARGE. */
    static final String INSPECT =
            inspect("i.tied_until, CASE WHEN i.size <= m.most THEN " + elementsOf("i", "NULL") + " END AS elements");

    /** Commands also look at a store that no process of this release has initialized. */
    static final String INSPECT_BEFORE_STEP_4 = inspect("0 AS tied_until, NULL::bytea AS elements");

    /** Commands and then, in the same transaction and round trip but in a snapshot of its own, taken after the drain, what is held. */
    static final String EXECUTE_AND_INSPECT = EXECUTE + "; " + INSPECT;

    static final String NOW = "SELECT foreshard.now_millis(), " + PostgresStamps.INCARNATION;

    /** The count of the reads may be lost, so its commit waits for no standby. */
    static final String READ_SHADOW =
            "SELECT set_config('synchronous_commit', 'local', true), foreshard.now_millis() AS now," + " s.*, "
                    + elementsOf("s", "NULL")
                    + " AS elements, s.version AS version_or_floor FROM foreshard.read_shadow(?, ?) s";

    static final String LIST =
            "SELECT item, role, version, size, " + PostgresListing.CUSTOMERS_HOME + " FROM foreshard.item i"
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

    /** @param loads the condition under which the value is fetched */
    private static String itemColumns(String loads) {
        return OWNER_COLUMNS + " i.kind, i.size, CASE WHEN " + loads + " THEN i.value END AS value,"
                + " CASE WHEN " + loads + " THEN i.fields END AS fields, i.tracked, coalesce(nullif(i.version, 0),"
                + " (SELECT f.fence_epoch FROM foreshard.item f WHERE f.customer = '' AND f.item = '')) AS version_or_floor";
    }

    /** Returns an expression for the packed elements of a row that holds a large collection. */
    static String elementsOf(String row, String probes) {
        return "CASE WHEN %1$s.fields IS NOT NULL THEN foreshard.read_elements(%1$s.kind, %1$s.fields, %1$s.size, %2$s) END"
                .formatted(row, probes);
    }

    private static String readOne(String loads, String elements) {
        return "SELECT " + elements + " AS elements," + itemColumns(loads) + " FROM foreshard.partition p"
                + " LEFT JOIN foreshard.item i ON i.customer = ? AND i.item = ?"
                + " LEFT JOIN foreshard.customer_owner c ON c.customer = ? WHERE p.singleton";
    }

    /**
     * It answers an item as long as the values before it have at most a number of bytes, and loads none after that. A collection counts fourfold, since its
     * elements travel with their lengths or as hexadecimal JSON.
     */
    private static String readMany(String probed) {
        return "SELECT f.*, CASE WHEN f.probed IS NULL THEN " + elementsOf("f", "NULL")
                + " END AS elements FROM (SELECT" + itemColumns("k.loads")
                + ", k.position, x.probed, coalesce(sum(coalesce(length(x.probed),"
                + " i.size::int * CASE WHEN NOT k.loads THEN 0 WHEN i.kind = 'STRING' THEN 1 ELSE 4 END))"
                + " OVER (ORDER BY k.position ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING), 0) AS bytes_before"
                + " FROM unnest(?::bytea[], ?::bytea[], ?::boolean[], ?::text[]) WITH ORDINALITY AS k(customer, item, loads, probes, position)"
                + RECORDS_OF_KEYS
                + " CROSS JOIN LATERAL (SELECT " + probed + ") x"
                + ") f WHERE bytes_before <= ? ORDER BY position";
    }

    private static String inspect(String laterColumns) {
        return "SELECT" + OWNER_COLUMNS + " i.size, " + laterColumns
                + ", CASE WHEN i.size > m.most THEN 'LARGE' ELSE i.kind END AS kind,"
                + " CASE WHEN i.size <= m.most THEN i.value END AS value, CASE WHEN i.size <= m.most THEN i.fields END AS fields"
                + " FROM unnest(?::bytea[], ?::bytea[]) WITH ORDINALITY AS k(customer, item, position)"
                + " CROSS JOIN (SELECT ?::bigint AS most) m"
                + RECORDS_OF_KEYS
                + " ORDER BY k.position";
    }
}
