package io.foreshard.whatif;

import io.foreshard.whatif.files.LogFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Parameters;

/** The logs that a command is given as its arguments, and the failures of working on them. */
public final class LogArguments {

    @Parameters(
            paramLabel = "LOG",
            description =
                    "A file, a folder, a pattern, - for the standard input, or REGION=FILE if all its accesses come from that region")
    private List<String> logs = List.of();

    /** What a command does with its logs. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException;
    }

    public Stream<LogFile> files() {
        return logs.stream().map(LogFile::parse);
    }

    /**
     * Checks the arguments, and does the work.
     *
     * @throws IllegalArgumentException for a failure that the user can mend, with a message that says how
     */
    public void process(Work work) throws IOException {
        try {
            LogFile.check(logs);
            work.run();
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("no file " + e.getMessage(), e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException("no permission for " + e.getMessage(), e);
        } catch (OutOfMemoryError e) {
            throw new IllegalArgumentException(
                    (Runtime.getRuntime().maxMemory() >> 20) + " MB of memory are not enough for this log. Set"
                            + " JAVA_OPTS=-Xmx4g for example, or replay fewer customers",
                    e);
        }
    }
}
