package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.LogTail;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.Jedis;

/**
 * The files that one deployment of a release has left behind.
 *
 * @param release the release's number
 * @param kind the kind of its partitions, or of most of them: {@code postgres} or {@code redis}
 * @param name sets the folders, databases and topics of one test apart from those of all others
 */
record Fixture(String release, String kind, String name) {

    Fixture(String release, String kind) {
        this(release, kind, release + "-" + kind);
    }

    Path file(String fileName) {
        return Path.of("src/test/resources/released", release, kind, fileName).toAbsolutePath();
    }

    String text(String fileName) throws IOException {
        return Files.readString(file(fileName));
    }

    /** The folder with records of the release's topics. It belongs to the test of their encoding. */
    Path topics() {
        return Path.of("../../schemas/src/test/resources/released", release);
    }

    String database(String partition) {
        return (partition + "_" + name).replaceAll("[-.]", "_");
    }

    /** Restores the dump of each partition into a new database, and returns the partitions as lines of foreshard.yaml. */
    String restore(PostgresServer postgres, Path logs, List<String> partitions) throws Exception {
        StringBuilder settings = new StringBuilder("partitions:\n");
        for (String partition : partitions) {
            String database = database(partition);
            String dump = file(partition + ".dump").toString();
            run(postgres, logs, "createdb", database);
            run(postgres, logs, "pg_restore", "--no-owner", "--exit-on-error", "--dbname=" + database, dump);
            settings.append(
                    "  %s: {region: %s, kind: postgres, host: 127.0.0.1, port: %d, user: foreshard, database: %s}%n"
                            .formatted(partition, partition.replaceAll("-1$", ""), postgres.port(), database));
        }
        return settings.toString();
    }

    /** Starts a Redis with the saved partitions. It reads a dump only without an append-only file, so it is made durable afterwards. */
    RedisServer restoreRedis(Path folder) throws IOException {
        RedisServer server = startRedis(
                folder,
                "dump.rdb",
                RedisOptions.store().with("appendonly", "no").with("databases", "2"));
        try (Jedis admin = new Jedis("127.0.0.1", server.port())) {
            admin.configSet("appendonly", "yes");
        }
        return server;
    }

    /** Starts a Redis on a copy of a dump, below the folder. */
    RedisServer startRedis(Path folder, String dump, RedisOptions options) throws IOException {
        Path data = Files.createDirectories(folder.resolve(name + "-" + dump));
        Files.copy(file(dump), data.resolve("dump.rdb"));
        return RedisServer.start(data, options);
    }

    /** Runs one of PostgreSQL's client programs, which must succeed. */
    static void run(PostgresServer postgres, Path logs, String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Programs.requirePostgres(program).toString(),
                "--host=127.0.0.1",
                "--port=" + postgres.port(),
                "--username=" + postgres.user()));
        command.addAll(List.of(arguments));
        Path log = logs.resolve(program + ".log");
        try (ChildProcess process = ChildProcess.start(ChildProcess.Spec.of(program, command, logs, log))) {
            assertTrue(process.awaitExit(Duration.ofMinutes(1)), program);
            assertEquals(0, process.exitCode(), () -> LogTail.of(log, 20));
        }
    }
}
