package io.foreshard.servers;

import io.foreshard.servers.ServerException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One PostgreSQL cluster with one database. As root it runs as the user {@code postgres} of Debian's package (it refuses
 * root), who must be able to reach the folder. Not thread-safe.
 */
public final class PostgresServer extends Server {

    private static final String SYSTEM_USER = "postgres";
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));
    private static final Duration TOOL_TIMEOUT = Duration.ofSeconds(90);
    /** A socket's path may have 107 bytes; what PostgreSQL appends to the folder takes up to 20 of them. */
    private static final int MAX_SOCKET_FOLDER = 85;

    private static final String AWAIT_STANDBY = """
            DO $$ BEGIN
                WHILE NOT EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'sync') LOOP
                    PERFORM pg_sleep(0.1);
                    PERFORM pg_stat_clear_snapshot();
                END LOOP;
            END $$;
            """;

    private final PostgresOptions options;

    private PostgresServer(Path folder, PostgresOptions options) {
        super("postgres", folder, Duration.ofSeconds(90), List.of(options.port()));
        this.options = options;
        if (ROOT) {
            giveFolderToSystemUser();
        }
    }

    /**
     * Starts it; creates the cluster and the database if the folder has none.
     *
     * @param folder gets its data, socket and log; data of an earlier life is used again
     * @throws ServerException if it is not installed, its user cannot reach the folder, or it does not get healthy
     */
    public static PostgresServer start(Path folder, PostgresOptions options) {
        PostgresServer server = launch(options.port(), () -> {
            PostgresServer created = new PostgresServer(folder, options);
            created.createCluster();
            return created;
        });
        server.createDatabase();
        return server;
    }

    /** As {@link #start(Path, PostgresOptions)} with {@link PostgresOptions#durable()}. */
    public static PostgresServer start(Path folder) {
        return start(folder, PostgresOptions.durable());
    }

    /**
     * Starts a hot standby: a copy of another server that follows it by streaming replication until {@link #promote()}. With
     * {@link PostgresOptions#replicated()} on both, the primary acknowledges no commit that the standby has not got.
     *
     * @param folder gets its data, socket and log; data of an earlier life is deleted
     */
    public static PostgresServer startStandby(Path folder, PostgresOptions options, PostgresServer primary) {
        return launch(options.port(), () -> {
            PostgresServer created = new PostgresServer(folder, options);
            created.copyFrom(primary);
            return created;
        });
    }

    /** Starts a standby of this server, with its settings and on a free port. */
    public PostgresServer startStandbyIn(Path folder) {
        return startStandby(folder, options.withPort(0), this);
    }

    /** Stops it if it runs, drops its data and starts it as a standby on the same port. */
    public void restartAsStandbyOf(PostgresServer primary) {
        stop();
        copyFrom(primary);
        restart();
    }

    /** Returns once a standby has every commit that this server has acknowledged, and will have the next ones. */
    public void awaitSynchronousStandby() {
        execute(AWAIT_STANDBY);
    }

    /** Makes a standby a primary; returns when it takes writes. */
    public void promote() {
        run("pg_ctl", List.of("promote", "--wait", "--silent", "--pgdata=" + data()));
    }

    /** E.g. {@code jdbc:postgresql://127.0.0.1:5432/foreshard}. */
    public String jdbcUrl() {
        return "jdbc:postgresql://" + endpoint() + "/" + options.database();
    }

    public String database() {
        return options.database();
    }

    public String user() {
        return options.user();
    }

    /** The user's password, or empty. */
    public String password() {
        return options.password();
    }

    @Override
    protected ChildProcess.Spec spec() {
        List<String> arguments = new ArrayList<>(List.of("-D", data().toString()));
        arguments.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(port()), "-k", socketFolder()));
        options.settings().forEach((parameter, value) -> arguments.addAll(List.of("-c", parameter + "=" + value)));
        // INT is PostgreSQL's fast shutdown; TERM would wait for its clients to leave.
        return program("postgres", arguments).withStop("INT", Duration.ofSeconds(15));
    }

    @Override
    protected HealthCheck healthCheck() {
        return HealthChecks.postgres(port(), options.user());
    }

    private Path data() {
        return folder().resolve("data");
    }

    private String socketFolder() {
        return folder().toString().length() > MAX_SOCKET_FOLDER ? "" : folder().toString();
    }

    private void createCluster() {
        if (Files.exists(data().resolve("PG_VERSION"))) {
            return;
        }
        Path passwordFile = folder().resolve("initial-password");
        List<String> arguments = new ArrayList<>(List.of(
                "--pgdata=" + data(),
                "--username=" + options.user(),
                "--auth=" + (options.password().isEmpty() ? "trust" : "scram-sha-256"),
                "--encoding=UTF8",
                "--locale=C.UTF-8",
                "--no-sync"));
        if (!options.password().isEmpty()) {
            Disk.write(passwordFile, List.of(options.password()));
            arguments.add("--pwfile=" + passwordFile);
        }
        run("initdb", arguments);
        TemporaryFolder.delete(passwordFile);
    }

    private void createDatabase() {
        String database = options.database();
        try {
            // Without a standby, which only comes once the primary runs.
            execute("SET synchronous_commit = local;\nSELECT 'CREATE DATABASE " + database
                    + "' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '" + database + "')\\gexec\n");
        } catch (ServerException e) {
            close();
            throw e;
        }
    }

    /** Runs a script with psql, in the database {@code postgres}. */
    public void execute(String sql) {
        Path script = folder().resolve("script.sql");
        Disk.write(script, List.of(sql));
        run(
                "psql",
                List.of(
                        "--no-psqlrc",
                        "--quiet",
                        "--set=ON_ERROR_STOP=1",
                        "--file=" + script,
                        connection() + " dbname=postgres"));
        TemporaryFolder.delete(script);
    }

    /** Of the superuser, as libpq takes it. */
    private String connection() {
        return "host=127.0.0.1 port=" + port() + " user=" + options.user()
                + (options.password().isEmpty() ? "" : " password='" + options.password() + "'");
    }

    private void copyFrom(PostgresServer primary) {
        TemporaryFolder.delete(data());
        run(
                "pg_basebackup",
                List.of(
                        "--pgdata=" + data(),
                        "--dbname=" + primary.connection(),
                        "--write-recovery-conf",
                        "--checkpoint=fast",
                        "--no-sync"));
    }

    private void run(String tool, List<String> arguments) {
        ChildProcess.run(program(tool, arguments), TOOL_TIMEOUT);
    }

    private ChildProcess.Spec program(String name, List<String> arguments) {
        List<String> command = new ArrayList<>(arguments);
        command.add(0, Programs.requirePostgres(name).toString());
        return asSystemUser(ChildProcess.Spec.of(name, command, folder(), folder().resolve(name + ".log")));
    }

    static ChildProcess.Spec asSystemUser(ChildProcess.Spec spec) {
        return ROOT ? spec.withUser(SYSTEM_USER) : spec;
    }

    private void giveFolderToSystemUser() {
        Disk.closedFolderAbove(folder()).ifPresent(above -> {
            throw new ServerException(
                    Reason.FOLDER,
                    "postgres: the user '" + SYSTEM_USER + "' cannot reach " + folder() + ", because " + above
                            + " is closed to that user (" + Disk.permissions(above)
                            + "); choose a folder below /tmp or /var/tmp, or run as another user than root");
        });
        try {
            UserPrincipal owner =
                    folder().getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(SYSTEM_USER);
            Files.setOwner(folder(), owner);
        } catch (IOException e) {
            throw new ServerException(
                    Reason.MISSING_BINARY,
                    "postgres: there is no system user '" + SYSTEM_USER
                            + "'; install PostgreSQL with: apt-get install postgresql",
                    e);
        }
    }
}
