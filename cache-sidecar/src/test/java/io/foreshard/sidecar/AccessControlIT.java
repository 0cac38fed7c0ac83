package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.runtime.FailedLogins;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users beside those of a real Redis: what each may do, and in which words it is refused. */
class AccessControlIT {

    @TempDir
    static Path folder;

    private static RedisServer redis;
    private static ModelSidecar sidecar;

    @BeforeAll
    static void start() throws IOException {
        redis = RedisServer.start(folder.resolve("redis"), RedisOptions.cache(16L << 20));
        try (RawConnection admin = new RawConnection(redis.port())) {
            admin.call("ACL", "SETUSER", "alice", "on", ">wonder", "~cust42:*", "%R~shared:*", "+@all");
            admin.call("ACL", "SETUSER", "default", "resetpass", ">open");
        }
        sidecar = new ModelSidecar(
                List.of(ModelSidecar.EU_1),
                Map.of(
                        "sidecar.users.alice.password", "wonder",
                        "sidecar.users.alice.defaultMode", "strict",
                        "sidecar.users.alice.keyPatterns", List.of("cust42:*", "%R~shared:*"),
                        "sidecar.users.default.password", "open",
                        "sidecar.users.bob.passwordFile", Files.writeString(folder.resolve("bob"), "first")));
    }

    @Test
    void a_password_that_its_file_replaces_is_used_without_a_restart() throws IOException {
        try (RawConnection bob = new RawConnection(sidecar.port())) {
            assertEquals("+OK\r\n", bob.call("AUTH", "bob", "first"));
            Files.writeString(folder.resolve("bob"), "second\n");
            sidecar.listeners.server().refreshSecrets();
            assertEquals("+OK\r\n", bob.call("AUTH", "bob", "second"));
            assertTrue(bob.call("AUTH", "bob", "first").startsWith("-WRONGPASS"));

            Files.delete(folder.resolve("bob"));
            sidecar.listeners.server().refreshSecrets();
            for (String password : List.of("first", "second", "")) {
                assertTrue(bob.call("AUTH", "bob", password).startsWith("-WRONGPASS"), password);
            }
            Files.writeString(folder.resolve("bob"), "third");
            sidecar.listeners.server().refreshSecrets();
            assertEquals("+OK\r\n", bob.call("AUTH", "bob", "third"));
        }
    }

    @Test
    void pipelined_guesses_wait_one_after_the_other_and_lock_nobody_out() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), sidecar.port())) {
            long began = System.nanoTime();
            String guesses = "AUTH alice a\r\nHELLO 2 AUTH alice b\r\n".repeat(2);
            socket.getOutputStream().write((guesses + "AUTH alice wonder\r\nQUIT\r\n").getBytes(UTF_8));
            String replies = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(replies.matches("(-WRONGPASS.*\r\n){4}(\\+OK\r\n){2}"), replies);
            assertTrue(System.nanoTime() - began >= 4 * FailedLogins.PAUSE.toNanos());
        }
    }

    @AfterAll
    static void stop() {
        sidecar.close();
        redis.close();
    }

    private static void assertSame(String... script) throws IOException {
        try (RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(redis.port())) {
            for (String line : script) {
                String[] call = line.split(" ");
                assertEquals(theirs.call(call), ours.call(call), line);
            }
        }
    }

    @Test
    void without_a_login_nothing_is_done() throws IOException {
        assertSame(
                "GET shared:a",
                "SET shared:a 1",
                "PING",
                "COMMAND COUNT",
                "NOSUCH",
                "GET",
                "MULTI",
                "SCAN 0",
                "HELLO",
                "HELLO 3",
                "AUTH wrong",
                "AUTH alice wrong",
                "AUTH nobody wonder",
                "AUTH alice wonder more",
                "GET shared:a");
    }

    @Test
    void a_user_touches_only_his_keys() throws IOException {
        assertSame(
                "AUTH open",
                "ACL WHOAMI",
                "SET shared:a 1",
                "SET other:a 1",
                "AUTH alice wonder",
                "ACL WHOAMI",
                "SET cust42:a 1",
                "GET cust42:a",
                "MSET cust42:a 1 cust42:b 2",
                "MSET cust42:a 1 other:b 2",
                "MGET cust42:a shared:a",
                "MGET cust42:a other:a",
                "GET other:a",
                "GET shared:a",
                "SET shared:a 2",
                "INCR shared:a",
                "GETDEL shared:a",
                "HSET other:h f v",
                "DEL other:a",
                "SET other:a 1 BOGUS",
                "GET",
                "AUTH default open",
                "GET other:a",
                "RESET",
                "GET other:a");
    }

    @Test
    void the_mode_of_a_user_is_that_of_his_connections() throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            client.call("AUTH", "alice", "wonder");
            assertTrue(client.call("CLIENT", "INFO").contains("user=alice resp=2 mode=strict"));
            client.call("READONLY");
            assertTrue(client.call("CLIENT", "INFO").contains("mode=bounded"));
            client.call("AUTH", "open");
            assertTrue(client.call("CLIENT", "INFO").contains("user=default resp=2 mode=default"));
        }
    }

    @Test
    void listings_and_slow_commands_tell_a_user_of_no_keys_that_are_not_his() throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            client.call("AUTH", "open");
            client.call("MSET", "secret:a", "1", "cust42:listed", "1");
            client.call("AUTH", "alice", "wonder");
            assertEquals("*2\r\n$1\r\n0\r\n*0\r\n", client.call("SCAN", "0", "MATCH", "secret:*"));
            assertEquals(0, sidecar.listings.get(), "no store has worked for it");
            assertTrue(client.call("SCAN", "0", "MATCH", "cust42:l*").contains("cust42:listed"));
            assertTrue(client.call("SLOWLOG", "GET").startsWith("-NOPERM"));
        }
    }

    /** Redis itself stays logged in after a name that it refuses. */
    @Test
    void hello_logs_in_and_names_the_connection_or_does_nothing() throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            assertTrue(client.call("HELLO", "3", "AUTH", "alice", "wonder", "SETNAME", "a b")
                    .startsWith("-ERR Client names cannot contain spaces"));
            assertEquals("-NOAUTH Authentication required.\r\n", client.call("GET", "cust42:a"));
            assertTrue(client.call("HELLO", "2", "SETNAME", "good", "AUTH", "alice", "wrong")
                    .startsWith("-WRONGPASS"));
            assertEquals("+OK\r\n", client.call("AUTH", "open"));
            assertEquals("$-1\r\n", client.call("CLIENT", "GETNAME"));
        }
    }
}
