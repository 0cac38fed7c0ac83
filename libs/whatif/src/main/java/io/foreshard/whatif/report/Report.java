package io.foreshard.whatif.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes a result as JSON, and as a page that holds its charts' library and data, so that it opens anywhere without a network. Field names are in snake case.
 * Thread-safe.
 */
public final class Report {

    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(SerializationFeature.INDENT_OUTPUT)
            .build();

    private Report() {}

    public static void writeJson(Object result, Path file) throws IOException {
        try (DraftFile draft = new DraftFile(file)) {
            MAPPER.writeValue(draft.path().toFile(), result);
            draft.commit();
        }
    }

    public static String toJson(Object result) throws IOException {
        return MAPPER.writeValueAsString(result);
    }

    /**
     * Fills a template: <code>{{result}}</code> with the result as JSON, the others with the styles and scripts that all pages share.
     *
     * @param owner the class whose resource the template is
     */
    public static void writeHtml(Class<?> owner, String template, Object result, Path file) throws IOException {
        String json = toJson(result).replace("<", "\\u003c");
        String page = resource(owner, template)
                .replace("{{uplot.css}}", resource(Report.class, UPLOT + "uPlot.min.css"))
                .replace("{{palette.css}}", resource(Report.class, "palette.css"))
                .replace("{{page.css}}", resource(Report.class, "page.css"))
                .replace("{{page.js}}", resource(Report.class, "page.js"))
                .replace("{{uplot.js}}", resource(Report.class, UPLOT + "uPlot.iife.min.js"))
                .replace("{{result}}", json);
        try (DraftFile draft = new DraftFile(file)) {
            Files.writeString(draft.path(), page);
            draft.commit();
        }
    }

    private static String resource(Class<?> owner, String name) throws IOException {
        try (InputStream stream = owner.getResourceAsStream(name)) {
            if (stream == null) {
                throw new IOException("resource " + name + " is missing from the class path");
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
