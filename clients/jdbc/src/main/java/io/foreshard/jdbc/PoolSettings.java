package io.foreshard.jdbc;

import com.zaxxer.hikari.HikariConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/** How the pool of a partition is configured: as Foreshard's services connect, except where the application says otherwise. Immutable. */
final class PoolSettings {

    /** HikariCP accepts no less. */
    private static final long MIN_CONNECTION_TIMEOUT_MILLIS = 250;

    private static final String ANSWER_SECONDS = Integer.toString(PartitionSession.ANSWER_MILLIS / 1000);

    /** Bounds a login that the server does not finish, which would keep the pool from opening any other connection. */
    private static final int LOGIN_SECONDS_PER_HOST = 10;

    /**
     * The server ends a session, and frees its customer, a minute after the application has vanished. Values that were set for the server, the role or the
     * connection stay. This is a statement, because poolers refuse unknown start-up parameters. A user timeout is left to the application, since it would also end
     * a COPY whose reader pauses. Behind a pooler these settings stay on its sessions, which does no harm.
     */
    private static final String KEEP_ALIVES = """
            SELECT set_config(name, wanted, false) FROM pg_catalog.pg_settings
            JOIN (VALUES ('tcp_keepalives_idle', '20'), ('tcp_keepalives_interval', '10'), ('tcp_keepalives_count', '4'))
                AS ours (name, wanted) USING (name)
            WHERE source = 'default'""";

    private final @Nullable String user;
    private final @Nullable String password;
    private final Duration maximumWait;
    private final BiConsumer<Home, HikariConfig> changes;
    private final HomeCache homes;

    PoolSettings(
            @Nullable String user,
            @Nullable String password,
            Duration maximumWait,
            BiConsumer<Home, HikariConfig> changes,
            HomeCache homes) {
        this.homes = homes;
        this.user = user;
        this.password = password;
        this.maximumWait = maximumWait;
        this.changes = changes;
    }

    HikariConfig of(Location location) throws SQLException {
        Home home = location.home();
        HikariConfig config = new HikariConfig();
        config.setPoolName("foreshard-" + home.partition());
        config.setJdbcUrl(home.jdbcUrl());
        config.setUsername(user);
        config.setPassword(password);
        config.setMinimumIdle(0);
        config.setConnectionTimeout(Math.max(MIN_CONNECTION_TIMEOUT_MILLIS, maximumWait.toMillis()));
        config.setValidationTimeout(PartitionSession.ANSWER_MILLIS);
        config.setInitializationFailTimeout(-1);
        changes.accept(home, config);
        addKeepAlives(config);
        // A data source of the application's own has other properties, and a parameter of the URL takes precedence over
        // these.
        if (config.getDataSource() == null && config.getDataSourceClassName() == null) {
            addTimeouts(config.getDataSourceProperties(), home);
            // An address that the application has put in place of the partition's, such as a pooler's, has TLS settings
            // of its own.
            if (location.tls() && String.valueOf(config.getJdbcUrl()).contains(addressOf(home))) {
                addTls(config, location);
            }
        }
        return config;
    }

    /** The application's own SQL follows, so it takes precedence. Without autocommit, the pool would leave the transaction open, and a rollback would undo it. */
    private static void addKeepAlives(HikariConfig config) {
        String committed = (config.isAutoCommit() ? "BEGIN; " : "") + KEEP_ALIVES + "; COMMIT";
        String own = config.getConnectionInitSql();
        config.setConnectionInitSql(own == null ? committed : committed + "; " + own);
    }

    /** The hosts and ports in the home's URL, with the slashes around them. */
    private static String addressOf(Home home) {
        String url = home.jdbcUrl();
        return url.substring(url.indexOf("//"), url.lastIndexOf('/') + 1);
    }

    private static void addTimeouts(Properties properties, Home home) {
        int hosts = home.host().split(",", -1).length;
        properties.putIfAbsent("tcpKeepAlive", "true");
        properties.putIfAbsent("connectTimeout", ANSWER_SECONDS);
        properties.putIfAbsent("cancelSignalTimeout", ANSWER_SECONDS);
        properties.putIfAbsent("loginTimeout", Integer.toString(LOGIN_SECONDS_PER_HOST * hosts));
        properties.putIfAbsent("hostRecheckSeconds", "1"); // how long a standby is taken for one
    }

    /** The authorities of the services are trusted, unless the application has set up the driver's own files. */
    private void addTls(HikariConfig config, Location location) throws SQLException {
        Properties properties = config.getDataSourceProperties();
        boolean ownSettings = Stream.of("sslmode", "sslrootcert", "sslcert", "sslkey", "sslfactory")
                .anyMatch(name ->
                        properties.containsKey(name) || config.getJdbcUrl().contains(name + "="));
        boolean ownFiles = Stream.of("root.crt", "postgresql.crt")
                .anyMatch(name -> Files.exists(Path.of(System.getProperty("user.home"), ".postgresql", name)));
        properties.putIfAbsent("sslmode", "verify-full");
        if (!ownSettings && !ownFiles) {
            List<String> authorities = homes.authoritiesOf(location);
            if (authorities.isEmpty()) {
                properties.put("sslfactory", DefaultJavaSSLFactory.class.getName());
            } else {
                properties.put("sslfactory", PrivateAuthority.class.getName());
                properties.put(PrivateAuthority.CERTIFICATES, String.join("\n", authorities));
            }
        }
    }
}
