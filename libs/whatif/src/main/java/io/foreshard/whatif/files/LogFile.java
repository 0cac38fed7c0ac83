package io.foreshard.whatif.files;

import io.foreshard.core.Region;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file of a replay. Immutable.
 *
 * @param region where all of its accesses come from; null if a field of each record says that
 * @param isNamed whether the user has named it; one that a folder or a pattern has brought along need not be a log
 */
public record LogFile(Path path, @Nullable Region region, boolean isNamed) {

    /** What {@code -} stands for, under the name that messages give it. */
    static final Path STANDARD_INPUT = Path.of("(standard input)");

    private static final int MAX_FILES = 100_000;
    private static final int MAX_DEPTH = 16;
    private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");

    public LogFile(Path path, @Nullable Region region) {
        this(path, region, true);
    }

    /** Reads {@code FILE} or {@code REGION=FILE}, where {@code -} is the standard input. */
    public static LogFile parse(String argument) {
        Path whole = pathOf(argument);
        if (Files.exists(whole) || !argument.matches("[a-z0-9][a-z0-9-]*=.+")) {
            return new LogFile(whole, null);
        }
        int equals = argument.indexOf('=');
        return new LogFile(pathOf(argument.substring(equals + 1)), new Region(argument.substring(0, equals)));
    }

    private static Path pathOf(String name) {
        return name.equals("-") && !Files.exists(Path.of(name)) ? STANDARD_INPUT : Path.of(name);
    }

    /** Refuses arguments that name no file, before anything is loaded or read. */
    public static void check(List<String> arguments) throws NoSuchFileException {
        List<Path> paths =
                arguments.stream().map(argument -> parse(argument).path()).toList();
        if (Collections.frequency(paths, STANDARD_INPUT) > 1) {
            throw new IllegalArgumentException("- is named twice, but the standard input can be read only once");
        }
        for (Path path : paths) {
            if (!path.equals(STANDARD_INPUT)
                    && !Files.exists(path)
                    && !WILDCARD.matcher(path.toString()).find()) {
                throw new NoSuchFileException(path.toString());
            }
        }
    }

    /** Returns the files in a folder and below it, those that a pattern matches, or else this file. A shell does not expand the pattern in {@code REGION=FILE}. */
    public List<LogFile> expand() throws IOException {
        if (Files.isDirectory(path)) {
            return below(path, MAX_DEPTH, file -> true);
        }
        String text = path.toString();
        Matcher wildcard = WILDCARD.matcher(text);
        if (Files.exists(path) || !wildcard.find()) {
            return List.of(this);
        }
        int start = text.lastIndexOf('/', wildcard.start()) + 1;
        int depth =
                text.contains("**") ? MAX_DEPTH : Path.of(text.substring(start)).getNameCount();
        return below(
                Path.of(text.substring(0, start)), depth, path.getFileSystem().getPathMatcher("glob:" + text)::matches);
    }

    private List<LogFile> below(Path folder, int depth, Predicate<Path> wanted) throws IOException {
        try (Stream<Path> all = Files.walk(folder, depth, FileVisitOption.FOLLOW_LINKS)) {
            List<LogFile> files = all.filter(wanted)
                    .filter(Files::isRegularFile)
                    .filter(file -> !("/" + folder.relativize(file)).contains("/."))
                    .limit(MAX_FILES + 1L)
                    .sorted()
                    .map(file -> new LogFile(file, region, false))
                    .toList();
            if (files.isEmpty() || files.size() > MAX_FILES) {
                throw new IllegalArgumentException(
                        path + " has " + (files.isEmpty() ? "no files" : "more than " + MAX_FILES + " files"));
            }
            return files;
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException(path + " cannot be listed: " + e.getCause(), e);
        }
    }

    /** Returns the file that no output may replace. A folder of logs may also hold the page of an earlier run, which is none. */
    public Optional<Path> toProtect() {
        if (path.equals(STANDARD_INPUT)) {
            return Optional.of(Path.of("/dev/stdin"));
        }
        return isNamed || !path.toString().endsWith(".html") ? Optional.of(path) : Optional.empty();
    }

    /** Returns its name without what a rotation adds. AWS adds a time and random letters, as in {@code _20260101T0800Z_x7Kq}. */
    String stem() {
        return String.valueOf(path.getFileName()).replaceAll("_[0-9]{8}T[0-9]{4}Z_.*|\\.gz$|[0-9._-]", "");
    }
}
