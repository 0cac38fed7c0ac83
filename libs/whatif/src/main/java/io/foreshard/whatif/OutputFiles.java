package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.whatif.report.DraftFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The files that a command is to write. They are checked before the long work begins. For one thread. */
public final class OutputFiles {

    /** How the files begin that a user names freely. The others have fixed names in a folder. */
    private static final Map<String, String> BEGINNINGS =
            Map.of("--html", "<!doctype html>", "--json", "{" + System.lineSeparator());

    private record Output(String option, Path file) {

        IllegalArgumentException refusal(String reason) {
            return new IllegalArgumentException(option + " would write " + file + ", " + reason);
        }
    }

    private final List<Output> outputs = new ArrayList<>();

    /** @throws IllegalArgumentException if the file is a folder, or another option names it too */
    public OutputFiles add(String option, Path file) throws IOException {
        Output added = new Output(option, file);
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException(option + " " + file + ": expected a file, but that is a folder");
        }
        for (Output other : outputs) {
            if (isSame(other.file(), file)) {
                throw added.refusal("and so would " + other.option() + "; name different files");
            }
        }
        outputs.add(added);
        return this;
    }

    /** @throws IllegalArgumentException if an output is one of these files, under whatever name */
    public OutputFiles requireApartFrom(List<Path> inputs) throws IOException {
        for (Output output : outputs) {
            for (Path input : inputs) {
                if (isSame(output.file(), input)) {
                    throw output.refusal("which the command reads; name a place apart from its inputs");
                }
            }
        }
        return this;
    }

    void requireWritable() throws IOException {
        for (Output output : outputs) {
            if (holdsOtherContent(output)) {
                throw output.refusal("which holds no earlier result; name another file, or delete it");
            }
            if (Files.exists(output.file()) && !Files.isWritable(output.file())) {
                throw new AccessDeniedException(output.file().toString());
            }
            new DraftFile(output.file()).close();
        }
    }

    /** After {@code --html *.csv}, the shell has made the first log the output. */
    private static boolean holdsOtherContent(Output output) throws IOException {
        String beginning = BEGINNINGS.get(output.option());
        if (beginning == null || !Files.isRegularFile(output.file())) {
            return false;
        }
        try (InputStream content = Files.newInputStream(output.file())) {
            return !beginning.startsWith(new String(content.readNBytes(beginning.length()), UTF_8));
        }
    }

    /** A device such as {@code /dev/null} loses nothing, however often it is named. */
    private static boolean isSame(Path one, Path other) throws IOException {
        return Files.exists(one)
                ? Files.isRegularFile(one) && Files.exists(other) && Files.isSameFile(one, other)
                : one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }
}
