package io.foreshard.stack.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.foreshard.servers.PortLease;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.List;
import java.util.StringJoiner;

/** Shows the replies of RESP2 with their types. A client library would not distinguish a status from a string, or the two kinds of null. For one thread. */
final class RespConnection implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int MAX_SHOWN_BYTES = 200;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    RespConnection(int port) throws IOException {
        socket = new Socket(PortLease.loopback(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    /** Returns the reply in one line. Of an error, it shows only the code, since a release may reword a message. */
    String call(List<String> command) throws IOException {
        send(command);
        return show(line());
    }

    /** Returns a reply of names and values as a JSON object, to which a release may add. Any other reply is shown as by {@link #call}. */
    String callForFields(List<String> command) throws IOException {
        send(command);
        String head = line();
        if (!head.startsWith("*")) {
            return show(head);
        }
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        for (int pairs = size(head) / 2; pairs > 0; pairs--) {
            String name = bulk(line());
            String value = line();
            if (value.startsWith(":")) {
                fields.put(name, Long.parseLong(value.substring(1)));
            } else {
                fields.put(name, value.startsWith("$") && size(value) >= 0 ? bulk(value) : show(value));
            }
        }
        return fields.toString();
    }

    private void send(List<String> command) throws IOException {
        out.write(("*" + command.size() + "\r\n").getBytes(UTF_8));
        for (String word : command) {
            out.write(("$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n").getBytes(UTF_8));
        }
        out.flush();
    }

    private String show(String head) throws IOException {
        if (head.startsWith("-")) {
            return head.split(" ", 2)[0];
        }
        if (head.startsWith("$") && size(head) >= 0) {
            String value = bulk(head);
            return size(head) > MAX_SHOWN_BYTES
                    ? size(head) + " bytes"
                    : TextNode.valueOf(value).toString();
        }
        if (head.startsWith("*") && size(head) >= 0) {
            StringJoiner elements = new StringJoiner(", ", "[", "]");
            for (int left = size(head); left > 0; left--) {
                elements.add(show(line()));
            }
            return elements.toString();
        }
        return head;
    }

    private static int size(String head) {
        return Integer.parseInt(head.substring(1));
    }

    private String bulk(String head) throws IOException {
        String value = new String(in.readNBytes(size(head)), UTF_8);
        line();
        return value;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the sidecar has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().stripTrailing();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
