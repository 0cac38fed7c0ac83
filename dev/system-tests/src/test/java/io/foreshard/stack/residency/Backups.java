package io.foreshard.stack.residency;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.Server;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Path;

/** Copies a server's files and puts them back, as a snapshot of its disk would. */
final class Backups {

    private Backups() {}

    /** The server restarts for that. */
    static void take(Server server, Path backup) {
        server.stop();
        copy(server.folder(), backup);
        server.restart();
    }

    static void restore(Server server, Path backup) {
        server.stop();
        copy(backup, server.folder());
        server.restart();
    }

    /** Keeps owners and rights, which PostgreSQL checks. */
    private static void copy(Path from, Path to) {
        TemporaryFolder.delete(to);
        var _ = shell("cp -a '%s' '%s'".formatted(from, to));
    }

    /** Runs a command that must succeed, and returns its output. */
    static String shell(String command) {
        try {
            Process process = new ProcessBuilder("bash", "-o", "pipefail", "-ec", command)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, process.waitFor(), command + ": " + output);
            return output;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns how a program of PostgreSQL is called for one database. */
    static String tool(String program, PostgresServer server, String database) {
        return "%s -h 127.0.0.1 -p %d -U %s -d %s"
                .formatted(Programs.requirePostgres(program), server.port(), server.user(), database);
    }
}
