package io.foreshard.servers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes a Redis without a password through the maintenance of a managed service: its replica takes over, the address follows later, and open connections stay
 * with the old server. The address follows because the two servers change their ports. For one thread.
 */
public final class RedisSwitchover implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final int address;
    private final RedisServer successor;
    private final PortLease retired = PortLease.take();

    /** Starts a replica, and returns when it follows the primary. */
    public RedisSwitchover(RedisServer primary, Path folder) {
        address = primary.port();
        order(address, "CONFIG SET repl-diskless-sync-delay 0");
        successor = RedisServer.start(folder, RedisOptions.store().with("replicaof", "127.0.0.1 " + address));
        awaitReplication("state=online");
    }

    /** Swaps the roles without a loss. The address then leads to a replica. */
    public void demote() {
        order(address, "FAILOVER");
        awaitReplication("master_link_status:up");
    }

    /** Leads new connections to the new primary. The old one stops following, so that whatever is still read from it shows as outdated. */
    public void moveAddress() {
        order(address, "CONFIG SET port " + retired.port());
        order(successor.port(), "CONFIG SET port " + address);
        var _ = ask(address, "CLIENT KILL TYPE replica");
    }

    /** Returns the connections of the old server, once the address has moved. */
    public String clientsOfOldServer() {
        return ask(retired.port(), "CLIENT LIST");
    }

    private void awaitReplication(String state) {
        Await.atMost(TIMEOUT)
                .until(state, () -> ask(address, "INFO replication").contains(state));
    }

    private static void order(int port, String command) {
        String answer = ask(port, command);
        if (!answer.equals("OK")) {
            throw new IllegalStateException(command + " has failed: " + answer);
        }
    }

    private static String ask(int port, String command) {
        String program = Programs.require("redis-cli", "redis-tools").toString();
        List<String> words = new ArrayList<>(List.of(program, "-h", "127.0.0.1", "-p", Integer.toString(port)));
        words.addAll(List.of(command.split(" ", -1)));
        return Programs.run(words).output().strip();
    }

    @Override
    public void close() {
        successor.close();
        retired.close();
    }
}
