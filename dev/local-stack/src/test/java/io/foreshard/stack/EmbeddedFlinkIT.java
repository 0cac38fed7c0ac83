package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
class EmbeddedFlinkIT {

    /** As /proc/net/tcp and tcp6 write 127.0.0.1. */
    private static final Set<String> LOOPBACK = Set.of("0100007F", "0000000000000000FFFF00000100007F");

    private static final String LISTENING = "0A";

    @TempDir
    Path folder;

    @Test
    @SuppressWarnings("try") // closing may be interrupted: then the test has failed
    void allItsPortsAreOnLoopback() throws Exception {
        Set<String> before = listeningSockets();
        try (MiniCluster cluster = EmbeddedFlink.miniCluster(folder, 0, 1, Map.of())) {
            cluster.start();
            Set<String> opened = listeningSockets();
            opened.removeAll(before);
            assertFalse(opened.isEmpty(), "it listens nowhere");
            List<String> elsewhere = opened.stream()
                    .filter(address -> !LOOPBACK.contains(address.substring(0, address.indexOf(':'))))
                    .toList();
            assertEquals(List.of(), elsewhere);
        }
    }

    /** Of this process, as {@code ADDRESS:PORT} in hexadecimal digits. */
    private static Set<String> listeningSockets() throws IOException {
        Set<String> own;
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            own = files.map(EmbeddedFlinkIT::target).collect(Collectors.toSet());
        }
        List<String> lines = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/net/tcp")));
        lines.addAll(Files.readAllLines(Path.of("/proc/self/net/tcp6")));
        return lines.stream()
                .map(line -> line.strip().split(" +"))
                .filter(fields -> fields[3].equals(LISTENING) && own.contains("socket:[" + fields[9] + "]"))
                .map(fields -> fields[1])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String target(Path file) {
        try {
            return Files.readSymbolicLink(file).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
