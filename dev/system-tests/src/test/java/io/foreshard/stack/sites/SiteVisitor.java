package io.foreshard.stack.sites;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A user at the nginx of one copy. An answer is its status and, below 500, its body. */
record SiteVisitor(int port, int user) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String MULTIPART = "multipart/form-data; boundary=edge";

    String email() {
        return user + "@example.org";
    }

    String get(String path) {
        return send(asUser(path)).join();
    }

    /** Returns the different answers to requests that are all sent at once. */
    String getInParallel(String path, int requests) {
        List<CompletableFuture<String>> answers =
                Stream.generate(() -> send(asUser(path))).limit(requests).toList();
        return answers.stream().map(CompletableFuture::join).distinct().collect(Collectors.joining(", "));
    }

    String post(String path) {
        return postBytes(path, 0);
    }

    String postBytes(String path, int bytes) {
        return post(asUser(path), "application/octet-stream", BodyPublishers.ofByteArray(new byte[bytes]));
    }

    String postAnonymously(String path, String form) {
        return post(anonymous(path), "application/x-www-form-urlencoded", BodyPublishers.ofString(form));
    }

    String upload(int bytes) {
        return post(asUser("/upload"), MULTIPART, file(bytes));
    }

    String uploadInChunks(int bytes) {
        return post(asUser("/upload"), MULTIPART, BodyPublishers.fromPublisher(file(bytes)));
    }

    String uploadAnonymously(String path, int bytes) {
        return post(anonymous(path), MULTIPART, file(bytes));
    }

    /** Sends a request, and leaves it to the caller to read the answer or to hang up. */
    Socket open(String path) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) SiteDeployment.TIMEOUT.toMillis());
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.0\r\nHost: localhost\r\nX-User: " + user + "\r\n\r\n")
                        .getBytes(UTF_8));
        return socket;
    }

    private static BodyPublisher file(int bytes) {
        return BodyPublishers.ofString(
                "--edge\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\n"
                        + "x".repeat(bytes) + "\r\n--edge--\r\n");
    }

    private HttpRequest.Builder asUser(String path) {
        return anonymous(path).header("X-User", Integer.toString(user));
    }

    private HttpRequest.Builder anonymous(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(SiteDeployment.TIMEOUT);
    }

    private static String post(HttpRequest.Builder request, String type, BodyPublisher body) {
        return send(request.header("Content-Type", type).POST(body)).join();
    }

    private static CompletableFuture<String> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(answer -> answer.statusCode() + (answer.statusCode() < 500 ? " " + answer.body() : ""));
    }
}
