package io.foreshard.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UncaughtErrorsIT {

    @ParameterizedTest
    @CsvSource({"thread, 3", "timer, 3", "task, 3", "loop, 3", "exception, 0"})
    void anErrorEndsTheProcessWhereverItStrikes(String place, int exitCode) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), Program.class.getName(), place)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS), "it still runs");
            assertEquals(exitCode, process.exitValue());
        } finally {
            process.destroyForcibly();
        }
    }

    /** Fails in the place that its argument names. */
    public static final class Program {

        private Program() {}

        public static void main(String[] arguments) throws InterruptedException {
            UncaughtErrors.endProcess();
            Supervisor supervisor = new Supervisor(new Resources(), Ticker.SYSTEM, List.of());
            switch (arguments[0]) {
                case "thread" -> DaemonThreads.start("failing", Program::throwError);
                case "timer" ->
                    DaemonThreads.timer(1, DaemonThreads.named("failing")).execute(Program::throwError);
                case "task" -> supervisor.start(Task.every("failing", Duration.ofSeconds(1), Program::throwError));
                case "loop" -> supervisor.startLoop("failing", Program::throwException);
                default -> {
                    DaemonThreads.start("failing", Program::throwException).join();
                    return;
                }
            }
            Thread.currentThread().join();
        }

        private static void throwError() {
            throw new OutOfMemoryError("planted");
        }

        private static void throwException() {
            throw new IllegalStateException("planted");
        }
    }
}
