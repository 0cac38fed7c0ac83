package io.foreshard.runtime;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Separates a server that has stopped from one that is cut off. */
public final class ClosedPorts {

    /** This is shorter than the timeout of the operating system, which would be a {@link ConnectException} too. */
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private ClosedPorts() {}

    /** Returns whether every address of the host answers that nothing listens on the port. */
    public static boolean refusesConnections(String host, int port) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host)).allMatch(address -> refusesConnections(address, port));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean refusesConnections(InetAddress address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }
}
