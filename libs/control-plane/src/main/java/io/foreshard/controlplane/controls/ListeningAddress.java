package io.foreshard.controlplane.controls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The place where a process accepts connections. Only one process can hold it at a time. Immutable.
 *
 * @param host the name of the machine or container
 */
public record ListeningAddress(String host, String bindAddress, int port) {

    public static ListeningAddress onThisHost(InetSocketAddress bound) {
        InetAddress address =
                bound.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound.getAddress();
        return new ListeningAddress(thisHost(), address.getHostAddress(), bound.getPort());
    }

    public boolean isOnThisHost() {
        return host.equals(thisHost());
    }

    /** Linux gives the name without a resolver, which may be slow or may not know it. */
    private static String thisHost() {
        Path name = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.isReadable(name)
                    ? Files.readAllLines(name).get(0)
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "unnamed-" + UUID.randomUUID(); // it must not pass for any other host
        }
    }
}
