package io.foreshard.configuration.document;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.BoundedKeys;
import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KeyRuleEntry;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.configuration.NeededServers;
import io.foreshard.configuration.PolicyConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.Violation;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * A {@code foreshard.yaml} as it is written: read, changed option by option, and written back. Not thread-safe. Nothing
 * is validated before {@link #toConfiguration}.
 */
public final class ConfigurationDocument {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationDocument.class);

    private final Map<String, Object> root;
    private final String source;
    private final Path folder;

    private ConfigurationDocument(Map<String, Object> root, String source, Path folder) {
        this.root = root;
        this.source = source;
        this.folder = folder;
    }

    /** An empty document whose relative files are looked for in the given folder. */
    public static ConfigurationDocument empty(Path folder) {
        return new ConfigurationDocument(new LinkedHashMap<>(), "(not yet written)", folder);
    }

    /**
     * Reads a file.
     *
     * @throws ConfigurationException if it cannot be read or is no YAML
     */
    public static ConfigurationDocument read(Path file) {
        return parse(textOf(file, "Create it or give the path of another one."), file);
    }

    /** Does the same for the programs that find the file by {@code --config} or {@code FORESHARD_CONFIG}. */
    public static ConfigurationDocument readDeployment(Path file) {
        return parse(
                textOf(file, "Name your configuration with --config FILE, or in the variable FORESHARD_CONFIG."), file);
    }

    /**
     * Takes the text for the content of this file, beside which relative files are looked for.
     *
     * @throws ConfigurationException if it is no YAML
     */
    @SuppressWarnings("unchecked")
    public static ConfigurationDocument parse(String text, Path file) {
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (YamlText.parse(text) instanceof Map<?, ?> root) {
                return new ConfigurationDocument(
                        (Map<String, Object>) root, file.toString(), folder == null ? Path.of("") : folder);
            }
            throw unreadable(file, "a YAML mapping", "Start from docs/foreshard.example.yaml.");
        } catch (MarkedYAMLException e) {
            int line = e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1;
            throw unreadable(file, "YAML", "Correct line " + line + ": " + e.getProblem() + ".");
        } catch (YAMLException e) {
            throw unreadable(file, "YAML", "Correct it: " + e.getMessage());
        }
    }

    private static String textOf(Path file, String remedyIfMissing) {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            throw unreadable(file, "an existing file", remedyIfMissing);
        } catch (CharacterCodingException e) {
            throw unreadable(file, "text in UTF-8", "Save it as UTF-8.");
        } catch (IOException e) {
            String remedy = Files.isDirectory(file)
                    ? "Give the path of a file in this folder."
                    : "Let this user read it (" + e.getMessage() + ").";
            throw unreadable(file, "a readable file", remedy);
        }
    }

    /** Sets {@code a.b.c} to text, a number, a truth value, a {@link Duration} or an {@code Endpoint}. */
    public ConfigurationDocument set(String path, Object value) {
        return set(segments(path), value);
    }

    /** Sets an option by its segments, for names that hold dots; a collection becomes a list. */
    @SuppressWarnings("unchecked")
    public ConfigurationDocument set(List<String> segments, Object value) {
        Map<String, Object> section = root;
        for (String segment : segments.subList(0, segments.size() - 1)) {
            if (!(section.get(segment) instanceof Map)) {
                section.put(segment, new LinkedHashMap<>());
            }
            section = (Map<String, Object>) section.get(segment);
        }
        section.put(segments.get(segments.size() - 1), written(value));
        return this;
    }

    /** Returns the keys of a top-level section; none if it is absent. */
    public List<String> namesIn(String section) {
        return root.get(section) instanceof Map<?, ?> entries
                ? entries.keySet().stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Returns {@code timeScale.factor} of a file that may be incomplete, or 1 if it has no valid one. */
    public double timeFactor() {
        String text = root.get("timeScale") instanceof Map<?, ?> scale ? String.valueOf(scale.get("factor")) : "";
        return text.matches("[1-9][0-9]*(\\.[0-9]+)?") ? Double.parseDouble(text) : 1;
    }

    /** Replaces the section {@code accessLogs}. */
    public ConfigurationDocument set(AccessLogConfiguration mapping) {
        root.remove(AccessLogConfiguration.SECTION);
        if (!mapping.equals(AccessLogConfiguration.NONE)) {
            root.put(AccessLogConfiguration.SECTION, mapping.given());
        }
        return this;
    }

    private static List<String> segments(String path) {
        List<String> segments = List.of(path.split("\\."));
        List<String> section = ConfigurationReader.KAFKA_PROPERTIES;
        return segments.size() > 2 && segments.subList(0, 2).equals(section)
                ? SettingRecords.append(section, String.join(".", segments.subList(2, segments.size())))
                : segments;
    }

    private static Object written(Object value) {
        if (value instanceof Collection<?> elements) {
            return elements.stream().map(ConfigurationDocument::written).toList();
        }
        if (value instanceof Duration duration) {
            return DurationText.format(duration);
        }
        if (value instanceof Secret secret) {
            return secret.value();
        }
        return value instanceof Number || value instanceof Boolean ? value : value.toString();
    }

    /**
     * Checks everything and builds the configuration.
     *
     * @throws ConfigurationException naming everything that is wrong
     */
    public ForeshardConfiguration toConfiguration(Map<String, String> environment) {
        return toConfiguration(environment, NeededSecrets.ALL);
    }

    /** Does the same, but leaves the files of secrets unread that the program does not need. */
    public ForeshardConfiguration toConfiguration(Map<String, String> environment, NeededSecrets needed) {
        return toConfiguration(environment, needed, NeededServers.ALL);
    }

    /** Does the same for a program that may accept a configuration for the analyzer alone. */
    public ForeshardConfiguration toConfiguration(
            Map<String, String> environment, NeededSecrets secrets, NeededServers servers) {
        ConfigurationReader reader = new ConfigurationReader(root, folder, environment, secrets);
        Values values = reader.read();
        List<Violation> violations = new ArrayList<>(reader.violations());
        new CrossChecks(values, violations).check();
        new ExposureChecks(values, reader.given(), violations).check();
        if (AnalyzerAlone.isMeantBy(root.keySet(), violations)) {
            List<Violation> remaining = AnalyzerAlone.remaining(root.keySet(), violations);
            if (servers == NeededServers.KAFKA) {
                violations = remaining;
                values = AnalyzerAlone.completed(values);
            } else if (remaining.isEmpty()) {
                throw new ConfigurationException(source, violations, AnalyzerAlone.REFUSAL);
            }
        }
        report(violations, warnings(reader, values));
        return SettingRecords.read(ForeshardConfiguration.class, List.of(), values);
    }

    /**
     * What placement goes by. All else may be missing, secrets too; what is there must be right.
     *
     * @throws ConfigurationException naming everything that is wrong
     */
    public PolicyConfiguration toPolicyConfiguration(Map<String, String> environment) {
        ConfigurationReader reader = new ConfigurationReader(root, folder, environment, path -> false);
        Values values = reader.read();
        List<Violation> violations = reader.violations().stream()
                .filter(violation ->
                        !violation.value().isEmpty() && !violation.path().endsWith("File"))
                .toList();
        report(violations, warnings(reader, values));
        return SettingRecords.read(PolicyConfiguration.class, List.of(), values);
    }

    /**
     * Returns which keys may be stale, by a file that may be incomplete.
     *
     * @throws IllegalArgumentException if a pattern is too long
     */
    public BoundedKeys boundedKeys() {
        Values values = new ConfigurationReader(root, folder, Map.of(), path -> false).read();
        return new BoundedKeys(
                values.<List<String>>find("sidecar", "boundedKeys").orElse(List.of()),
                values.<List<KeyRuleEntry>>find("sidecar", "keyRules").orElse(List.of()));
    }

    /** What loading this document logs as warnings. */
    public List<String> warnings(Map<String, String> environment) {
        ConfigurationReader reader = new ConfigurationReader(root, folder, environment, NeededSecrets.ALL);
        return warnings(reader, reader.read());
    }

    private static List<String> warnings(ConfigurationReader reader, Values values) {
        List<String> warnings = new ArrayList<>(reader.warnings());
        warnings.addAll(DoubtfulValues.warnings(values));
        return warnings;
    }

    private void report(List<Violation> violations, List<String> warnings) {
        if (!violations.isEmpty()) {
            throw new ConfigurationException(source, violations);
        }
        warnings.forEach(warning -> LOG.warn("{}: {}", source, warning));
    }

    /** Writes the document; since it may hold secrets, only this user may read the file. */
    public void write(Path file) throws IOException {
        if (!Files.exists(file)
                && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(file, YamlText.format(root));
    }

    private static ConfigurationException unreadable(Path file, String expected, String remedy) {
        return new ConfigurationException(
                file.toString(), List.of(new Violation("file", file.toString(), expected, remedy)));
    }

    @Override
    public String toString() {
        return source + " " + root.keySet();
    }
}
