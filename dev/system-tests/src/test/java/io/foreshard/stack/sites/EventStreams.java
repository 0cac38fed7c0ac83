package io.foreshard.stack.sites;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The open event streams of one user. */
final class EventStreams implements AutoCloseable {
    /** The sites send five events per second, so these take a minute. */
    private static final int MAX_EVENTS = 300;

    /** A proxy that buffers sends nothing until it has 4 kB. */
    private static final int BUFFERED_BYTES = 3000;

    private final List<Socket> sockets = new ArrayList<>();

    /** Returns when each stream has delivered its first event. */
    void open(SiteVisitor visitor, int count) throws IOException {
        for (int opened = 0; opened < count; opened++) {
            Socket socket = visitor.open("/events");
            sockets.add(socket);
            assertEquals("data: " + visitor.email(), nextEvent(socket).orElse("no event"));
            assertTrue(socket.getInputStream().available() < BUFFERED_BYTES, "the events were buffered");
        }
    }

    void assertThatAllEnd() throws IOException {
        for (Socket socket : sockets) {
            socket.getInputStream().skipNBytes(socket.getInputStream().available());
            for (int events = 0; nextEvent(socket).isPresent(); events++) {
                assertTrue(events < MAX_EVENTS, "the stream continues at the old home");
            }
        }
    }

    /** Reads without a buffer, so that the socket shows how much has arrived behind the event. */
    private static Optional<String> nextEvent(Socket socket) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = socket.getInputStream().read();
                next >= 0;
                next = socket.getInputStream().read()) {
            if (next != '\n') {
                line.append((char) next);
            } else if (line.indexOf("data:") == 0) {
                return Optional.of(line.toString());
            } else {
                line.setLength(0);
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
