package io.foreshard.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * Which build of Foreshard runs.
 *
 * @param version e.g. {@code 0.7.0}
 * @param commit abbreviated; {@code unknown} if it was not built in a git checkout
 */
public record Build(String version, String commit) {

    public static final Build CURRENT = load();

    private static Build load() {
        Properties properties = new Properties();
        try (InputStream file = Build.class.getResourceAsStream("build.properties")) {
            if (file != null) {
                properties.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Build(filtered(properties, "version"), filtered(properties, "commit"));
    }

    /** Maven fills in the values; an IDE may not. */
    private static String filtered(Properties properties, String name) {
        String value = properties.getProperty(name, "");
        return value.isEmpty() || value.startsWith("${") ? "unknown" : value;
    }

    /** As a metric in the text format of Prometheus. */
    String metric() {
        return "# HELP foreshard_build_info Version and commit of this process\n# TYPE foreshard_build_info gauge\n"
                + "foreshard_build_info{version=\"" + version + "\",commit=\"" + commit + "\"} 1.0\n";
    }

    @Override
    public String toString() {
        return "foreshard " + version + " (commit " + commit + ")";
    }
}
