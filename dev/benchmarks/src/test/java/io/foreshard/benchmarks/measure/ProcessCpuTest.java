package io.foreshard.benchmarks.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ProcessCpuTest {

    @Test
    void cpuTimeIsFoundBehindAnyProcessName() {
        String fields = "S 1 1 1 0 -1 4194304 1 2 3 4 150 50 0 0 20 0 1 0 5 6 7";
        assertEquals(2.0, ProcessCpu.parse("42 (a) b (c)) " + fields));
    }

    @Test
    void aChildThatHasEndedStillCounts() throws IOException {
        // The kernel ends the busy child after one second of CPU time.
        Process shell =
                new ProcessBuilder("/bin/sh", "-c", "(ulimit -t 1; while :; do :; done); echo; read line").start();
        try {
            assertEquals('\n', shell.getInputStream().read());
            assertTrue(ProcessCpu.secondsWithChildren(shell.pid()) > ProcessCpu.seconds(shell.pid()) + 0.1);
        } finally {
            shell.destroy();
        }
    }
}
