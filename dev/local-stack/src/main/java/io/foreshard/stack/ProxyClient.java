package io.foreshard.stack;

import io.foreshard.stack.proxy.LinkState;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

/** Changes the links of a running proxy through its control port. Thread-safe. */
public record ProxyClient(int controlPort) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** One way from a region to one server, by the name of its link. */
    public void setState(String link, LinkState state) {
        change("name=" + encoded(link) + "&state=" + state.name().toLowerCase(Locale.ROOT));
    }

    /** One way from a region to one server, by the name of its link. */
    public void setRoundTripMillis(String link, double millis) {
        change("name=" + encoded(link) + "&roundTripMillis=" + millis);
    }

    /** Lets every link deliver immediately, for work that is not measured. */
    public void removeDelays() {
        change("roundTripMillis=0");
    }

    /** Gives every link the round trip with which the proxy was started. */
    public void restoreDelays() {
        change("roundTripMillis=configured");
    }

    /** Lets an address lead to another port; its connections end. */
    void setTargetPort(String link, int port) {
        change("name=" + encoded(link) + "&targetPort=" + port);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Everything open again; changed round trips stay. */
    public void openAll() {
        change("state=open");
    }

    private void change(String query) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + controlPort + "/links?" + query))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            HttpResponse<String> answer =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) {
                throw new StackException("the proxy refused '" + query + "': " + answer.body());
            }
        } catch (IOException e) {
            throw new StackException("the proxy does not answer on port " + controlPort + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted while asking the proxy", e);
        }
    }
}
