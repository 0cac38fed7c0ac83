package io.foreshard.partitions.postgres;

import com.zaxxer.hikari.HikariConfig;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tls.TlsSockets;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** The settings of pools, of the driver and of sessions. */
final class PostgresSettings {

    private static final int SEVERAL_CONNECTIONS = 4;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration KEEP_ALIVE = Duration.ofMinutes(1);

    /**
     * The server ends a session, and frees its locks, 30 seconds after its client has vanished. These are statements, because poolers refuse unknown start-up
     * parameters.
     */
    static final String KEEP_ALIVE_SETTINGS = "SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5;"
            + " SET tcp_keepalives_count = 4; SET tcp_user_timeout = '30s'";

    static final String IS_STANDBY = "this server is a standby; expected the primary";

    /** A standby answers reads from the past, and the old primary may come back as one under the same address. */
    private static final String REQUIRE_PRIMARY = "DO $$ BEGIN IF pg_is_in_recovery() THEN RAISE cannot_connect_now"
            + " USING MESSAGE = '" + IS_STANDBY + "'; END IF; END $$";

    /**
     * A database that is not initialized yet has nothing to warm up, and one that cannot do it is used as it is. The whole transaction is rolled back, because
     * its commit would wait for a synchronous standby.
     */
    private static final String WARM_UP =
            "BEGIN; DO $$ BEGIN PERFORM foreshard.warm_up(); EXCEPTION WHEN OTHERS THEN NULL; END $$; ROLLBACK";

    /**
     * Statistics may say that a table is empty while it holds a million new rows: the checks of foreign keys would then read all of it for each row. The server
     * ends a transaction that nobody continues, since it holds back vacuum. Pages go to the disk as they are written: in one burst they would hold up the
     * commits of others. A user timeout would also end a COPY whose reader pauses, such as an export into a pipe, so the keep-alives work alone.
     */
    static final String BULK_SETTINGS =
            "SET statement_timeout = 0; SET tcp_user_timeout = 0; SET lock_timeout = '1s'; SET intervalstyle = 'postgres';"
                    + " SET enable_seqscan = off; SET idle_in_transaction_session_timeout = '2min'; SET backend_flush_after = '256kB';"
                    + " SELECT set_config('transaction_timeout', '0', false) WHERE current_setting('transaction_timeout', true) IS NOT NULL";

    static final Duration BULK_TIMEOUT = Duration.ofMinutes(30);

    /**
     * A store's logs are empty after a quiet minute, and a plan that is made then would read all of them for each write of the next burst. A scan that cannot
     * be avoided now seems so expensive that it would be compiled, which is one reason why all sessions turn JIT off. Statements about several items are
     * written so that they force one look-up per key, even in such a plan.
     */
    static final String INDEX_PLANS = "SET enable_seqscan = off";

    private PostgresSettings() {}

    static HikariConfig configuration(PartitionOptions options) {
        HikariConfig config = new HikariConfig();
        config.setPoolName("partition-" + options.id());
        List<String> hosts =
                options.endpoints().stream().map(Endpoint::toString).toList();
        config.setJdbcUrl("jdbc:postgresql://" + String.join(",", hosts) + "/"
                + URLEncoder.encode(options.database(), StandardCharsets.UTF_8));
        config.setMaximumPoolSize(options.maximumConnections());
        config.setMinimumIdle(
                switch (options.idleConnections()) {
                    case SEVERAL -> Math.min(SEVERAL_CONNECTIONS, options.maximumConnections());
                    // With 1, the pool would add a connection while the only one is in use. Pings keep that one open.
                    case ONE -> 0;
                });
        if (config.getMinimumIdle() < options.maximumConnections()) {
            config.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        }
        config.setKeepaliveTime(KEEP_ALIVE.toMillis());
        config.setConnectionTimeout(Math.max(250, options.timeouts().connect().toMillis()));
        // A store that is down at start is reported by the first operation, and used once it is back.
        config.setInitializationFailTimeout(-1);
        // Without it the pool asks its first connection: if that one breaks meanwhile, it refuses all later ones.
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setConnectionInitSql(sessionSetup(options.timeouts()));
        config.addDataSourceProperty("ApplicationName", "foreshard");
        config.addDataSourceProperty("tcpKeepAlive", "true");
        config.addDataSourceProperty(
                "connectTimeout", seconds(options.timeouts().connect()));
        config.addDataSourceProperty(
                "loginTimeout", seconds(options.timeouts().login().multipliedBy(hosts.size())));
        if (hosts.size() > 1) {
            config.addDataSourceProperty("targetServerType", "primary");
            config.addDataSourceProperty("hostRecheckSeconds", "1"); // how long a standby is taken for one
        }
        config.addDataSourceProperty("socketTimeout", seconds(options.timeouts().socket()));
        addTls(config, options.tls());
        return config;
    }

    private static String sessionSetup(PartitionOptions.Timeouts timeouts) {
        return String.join(
                "; ",
                // Without a transaction of their own, the settings would be rolled back with the warm-up.
                "BEGIN",
                // The final copy of a freeze is read by a statement after the drain: it needs a snapshot of its own.
                "SET default_transaction_isolation = 'read committed'",
                // A role or a database may have turned off the wait for the disk and the standby, or the warning of a
                // cancelled wait.
                "SET synchronous_commit = on; SET client_min_messages = warning",
                // They may also have changed how literals and arrays are read, and how names are printed.
                "SET standard_conforming_strings = on; SET array_nulls = on; SET quote_all_identifiers = off",
                SearchPath.RESTRICT_SESSION,
                "SET jit = off; SET plan_cache_mode = force_generic_plan",
                "SET statement_timeout = " + timeouts.statement().toMillis(),
                // A proxy or a pooler answers keep-alives for a client that has vanished.
                "SET idle_in_transaction_session_timeout = "
                        + timeouts.socket().multipliedBy(2).toMillis(),
                KEEP_ALIVE_SETTINGS,
                REQUIRE_PRIMARY,
                "COMMIT",
                WARM_UP);
    }

    private static void addTls(HikariConfig config, TlsConfiguration tls) {
        config.addDataSourceProperty("sslmode", tls.enabled() ? "verify-full" : "prefer");
        if (tls.enabled()) {
            config.addDataSourceProperty("sslfactory", TlsSockets.class.getName());
            tls.caFile().ifPresent(file -> config.addDataSourceProperty("sslrootcert", file));
            tls.certificateFile().ifPresent(file -> config.addDataSourceProperty("sslcert", file));
            tls.keyFile().ifPresent(file -> config.addDataSourceProperty("sslkey", file));
        }
    }

    /** The driver counts in whole seconds, and 0 would mean no limit. */
    static String seconds(Duration duration) {
        return Long.toString(Math.max(1, (duration.toMillis() + 999) / 1000));
    }
}
