package io.foreshard.benchmarks.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads {@code /proc} for a process and its descendants. */
final class ProcessFamily {
    private static final int ATTEMPTS = 10;

    private ProcessFamily() {}

    /** Returns one file of each. If a child ends meanwhile, all are read again, because its time has passed to its parent. */
    static List<String> read(long processId, String file) throws IOException {
        ProcessHandle parent =
                ProcessHandle.of(processId).orElseThrow(() -> new IOException("process " + processId + " has ended"));
        for (int attempt = 1; ; attempt++) {
            try {
                return readOnce(parent, file);
            } catch (IOException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static List<String> readOnce(ProcessHandle parent, String file) throws IOException {
        List<String> texts = new ArrayList<>();
        for (ProcessHandle process :
                Stream.concat(Stream.of(parent), parent.descendants()).toList()) {
            texts.add(Files.readString(Path.of("/proc", Long.toString(process.pid()), file)));
        }
        return texts;
    }
}
