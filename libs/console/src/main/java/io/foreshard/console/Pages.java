package io.foreshard.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The files of the console, and the OpenAPI document. They hold no data of a deployment, so they need no token. Immutable. */
final class Pages {

    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final List<String> FILES = List.of(
            "actions.js",
            "api.js",
            "app.js",
            "chart.js",
            "console.css",
            "customer.js",
            "demand.js",
            "dom.js",
            "flows.js",
            "format.js",
            "icon.svg",
            "moves.js",
            "overview.js",
            "parts.js",
            "policies.js");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    private final Map<String, HttpReply> byPath = new HashMap<>();

    Pages(List<Route> routes) {
        byPath.put("/", resource("index.html"));
        FILES.forEach(file -> byPath.put("/" + file, resource(file)));
        byPath.put("/uplot.js", resource(UPLOT + "uPlot.esm.js"));
        byPath.put("/uplot.css", resource(UPLOT + "uPlot.min.css"));
        byPath.put("/openapi.json", HttpReply.json(200, OpenApi.of(routes).toPrettyString()));
    }

    HttpReply get(String path) {
        HttpReply page = byPath.get(path);
        if (page == null) {
            throw new HttpFailure(404, "there is no such page; the console is at /, and /openapi.json lists the API");
        }
        return page;
    }

    private static HttpReply resource(String name) {
        try (InputStream in = Objects.requireNonNull(Pages.class.getResourceAsStream(name), name)) {
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
            return new HttpReply(200, type + "; charset=utf-8", new String(in.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
