package io.foreshard.workflows.transfer;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.foreshard.core.recovery.StoreStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Describes an export that has run to its end, and is written last. Immutable.
 *
 * @param deployment as in the stores' stamps; empty if they had none
 * @param epoch the data include every erasure before this epoch
 * @param failures how many keys, or customers of a table group, could not be exported
 * @param files the SHA-256 of each file, by its name
 */
public record Manifest(int format, String deployment, long epoch, long failures, Map<String, String> files) {

    static final String KEYS = "keys.resp";
    static final String ROWS_SUFFIX = ".sql";
    private static final String NAME = "manifest.json";
    private static final int FORMAT = 1;
    private static final int MAX_BYTES = 1 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    static void write(Path folder, Optional<StoreStamp> stamp, Set<String> groups, long failures) throws IOException {
        Map<String, String> files = new TreeMap<>(Map.of(KEYS, checksum(folder.resolve(KEYS))));
        for (String group : groups) {
            files.put(group + ROWS_SUFFIX, checksum(folder.resolve(group + ROWS_SUFFIX)));
        }
        Manifest manifest = new Manifest(
                FORMAT,
                stamp.map(StoreStamp::deployment).orElse(""),
                stamp.map(StoreStamp::epoch).orElse(0L),
                failures,
                files);
        Files.writeString(
                folder.resolve(NAME), JSON.writerWithDefaultPrettyPrinter().writeValueAsString(manifest) + "\n");
    }

    /** @throws IOException if the export is incomplete, or a file has changed */
    public static Manifest verified(Path folder) throws IOException {
        if (!Files.isDirectory(folder) || !Files.isExecutable(folder)) {
            throw new IOException(
                    folder + " is no folder that this user may open; only the user who has made an export can read it");
        }
        Manifest manifest = read(folder.resolve(NAME));
        for (Map.Entry<String, String> one : manifest.files().entrySet()) {
            Path file = folder.resolve(one.getKey());
            if (!one.getKey().matches("[\\w.-]+")
                    || !Files.isRegularFile(file)
                    || !checksum(file).equals(one.getValue())) {
                throw new IOException(file + " is missing or differs from its checksum in " + NAME
                        + "; copy the export again, without converting its files");
            }
        }
        return manifest;
    }

    private static Manifest read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " is missing or too large, so this is no complete export");
        }
        try {
            JsonNode tree = JSON.readTree(file.toFile());
            if (tree.path("format").asInt() != FORMAT || !tree.path("files").has(KEYS)) {
                throw new IOException(
                        file + " does not have format " + FORMAT + "; use the release that has written it");
            }
            Map<String, String> files = new TreeMap<>();
            tree.path("files").forEachEntry((name, checksum) -> files.put(name, checksum.asText()));
            return new Manifest(
                    FORMAT,
                    tree.path("deployment").asText(),
                    tree.path("epoch").asLong(),
                    tree.path("failures").asLong(),
                    files);
        } catch (JacksonException e) {
            throw new IOException(file + " is not JSON: " + e.getOriginalMessage(), e);
        }
    }

    public List<String> groups() {
        return files.keySet().stream()
                .filter(name -> name.endsWith(ROWS_SUFFIX))
                .map(name -> name.substring(0, name.length() - ROWS_SUFFIX.length()))
                .toList();
    }

    private static String checksum(Path file) throws IOException {
        return MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString();
    }
}
