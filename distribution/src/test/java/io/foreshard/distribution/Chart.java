package io.foreshard.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The objects that the archive's chart renders for one region. */
record Chart(String text, List<JsonNode> objects) {

    static final Path FOLDER = Tool.ARCHIVE.resolve("helm/foreshard");
    static final Path EXAMPLE = FOLDER.resolve("values.example.yaml");
    static final YAMLMapper YAML = new YAMLMapper();

    /** @param settings in the form of Helm's {@code --set} */
    static Chart render(Path values, String settings) throws IOException {
        String text = Tool.run(command(values, settings).toArray());
        return new Chart(
                text, YAML.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll());
    }

    static List<String> command(Path values, String settings) {
        return Tool.command(
                "helm",
                "template",
                "foreshard",
                FOLDER,
                "--namespace",
                "default",
                "--values",
                values,
                "--set",
                settings);
    }

    JsonNode object(String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind)
                        && object.at("/metadata/name").asText().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Returns a missing node if the object has no pods. */
    static JsonNode podOf(JsonNode object) {
        return object.at(object.path("spec").has("podTemplate") ? "/spec/podTemplate/spec" : "/spec/template/spec");
    }
}
