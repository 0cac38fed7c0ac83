package io.foreshard.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** One connection to a sidecar. It speaks RESP2, as much of it as the commands for applications need. Not thread-safe. */
final class SidecarConnection implements Closeable {

    private static final int TIMEOUT_MILLIS = 3000;
    private static final int MAX_LINE = 1 << 16;
    private static final String NIL = "$-1";

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    /** The sidecar has answered with an error. The connection can still be used. */
    static final class ErrorReply extends IOException {

        private static final long serialVersionUID = 1L;

        ErrorReply(String text) {
            super(text);
        }

        /** The first word of the error, such as {@code NOPERM}. */
        String code() {
            return String.valueOf(getMessage()).split(" ", 2)[0];
        }

        /** Whether the sidecar has understood the request, and refuses it for now. */
        boolean isTemporary() {
            return code().equals("TRYAGAIN");
        }
    }

    /** @param sidecar {@code redis://[user:password@]host:port}, or {@code rediss:} for TLS by the JVM's trust store */
    SidecarConnection(URI sidecar) throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(sidecar.getHost(), sidecar.getPort()), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            plain.setTcpNoDelay(true);
            socket = sidecar.getScheme().equals("rediss") ? secured(plain, sidecar) : plain;
            in = new BufferedInputStream(socket.getInputStream());
            out = new BufferedOutputStream(socket.getOutputStream());
            if (sidecar.getUserInfo() != null) {
                String[] login = sidecar.getUserInfo().split(":", 2);
                var _ = call("AUTH", login[0].isEmpty() ? "default" : login[0], login.length > 1 ? login[1] : "");
            }
        } catch (IOException | RuntimeException e) {
            plain.close();
            throw e;
        }
    }

    private static Socket secured(Socket plain, URI sidecar) throws IOException {
        SSLSocketFactory factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
        SSLSocket secured = (SSLSocket) factory.createSocket(plain, sidecar.getHost(), sidecar.getPort(), true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        return secured;
    }

    /** @throws ErrorReply if the sidecar answers with an error */
    List<String> call(String... command) throws IOException {
        send(command);
        return reply();
    }

    /** Writes a command without waiting for its reply. */
    void send(String... command) throws IOException {
        out.write(("*" + command.length + "\r\n").getBytes(UTF_8));
        for (String argument : command) {
            byte[] bytes = argument.getBytes(UTF_8);
            out.write(("$" + bytes.length + "\r\n").getBytes(UTF_8));
            out.write(bytes);
            out.write("\r\n".getBytes(UTF_8));
        }
    }

    /** The texts of the next reply. A nil has none. */
    List<String> reply() throws IOException {
        out.flush();
        List<String> texts = new ArrayList<>();
        read(texts);
        return texts;
    }

    private void read(List<String> texts) throws IOException {
        String line = line();
        if (line.isEmpty()) {
            throw new IOException("the reply is not that of a sidecar");
        }
        if (line.equals(NIL)) {
            return;
        }
        String rest = line.substring(1);
        switch (line.charAt(0)) {
            case '+', ':' -> texts.add(rest);
            case '$' -> texts.add(new String(in.readNBytes(length(rest)), UTF_8) + line());
            case '*' -> {
                int elements = length(rest);
                for (int i = 0; i < elements; i++) {
                    read(texts);
                }
            }
            case '-' -> throw new ErrorReply(rest);
            default -> throw new IOException("the reply is not that of a sidecar");
        }
    }

    private static int length(String text) throws IOException {
        if (!text.matches("\\d{1,5}")) {
            throw new IOException("the reply is not that of a sidecar");
        }
        return Integer.parseInt(text);
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int c = in.read(); c != '\r'; c = in.read()) {
            if (c < 0 || line.size() > MAX_LINE) {
                throw new EOFException("the connection was closed within a reply");
            }
            line.write(c);
        }
        in.skipNBytes(1);
        return line.toString(UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
