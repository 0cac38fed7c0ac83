package io.foreshard.stack.soak;

import io.foreshard.servers.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Which core does what, by {@code taskset}. */
public final class Cores {

    public static final int SERVER = 0;
    public static final int CLIENT = 1;

    private Cores() {}

    /** @throws IllegalArgumentException if there are not two cores */
    public static void require() {
        int cores = Runtime.getRuntime().availableProcessors();
        if (cores < 2) {
            throw new IllegalArgumentException("this machine has " + cores
                    + " core; expected at least 2, so that client and server do not take it from each other");
        }
    }

    /** The command, run on one core. */
    public static List<String> on(int core, List<String> command) {
        List<String> pinned = new ArrayList<>(List.of(taskset(), "-c", Integer.toString(core)));
        pinned.addAll(command);
        return pinned;
    }

    /** Puts a running process with all its threads onto one core. */
    public static void pin(long processId, int core) {
        run(pinning(processId, core));
    }

    /** Does the same for the processes that it has started too. Later ones inherit the core. */
    public static void pinWithChildren(long processId, int core) {
        pin(processId, core);
        for (ProcessHandle child :
                ProcessHandle.of(processId).orElseThrow().descendants().toList()) {
            var _ = Programs.run(pinning(child.pid(), core)); // it may have ended since the listing
        }
    }

    private static List<String> pinning(long processId, int core) {
        return List.of(taskset(), "-a", "-c", "-p", Integer.toString(core), Long.toString(processId));
    }

    /** Lets a running process have both. */
    public static void release(long processId) {
        run(List.of(taskset(), "-a", "-c", "-p", SERVER + "," + CLIENT, Long.toString(processId)));
    }

    /**
     * Lets a running process have only what others leave: it stands for one on another machine. Where Linux groups the processes of a session
     * for its scheduler, only the group's priority counts beside other sessions.
     */
    public static void putBehind(long processId) throws IOException {
        run(List.of("renice", "-n", "15", "-p", Long.toString(processId)));
        // This fails for a thread that has ended since the listing, and still changes all others.
        var _ = Programs.run(List.of("/bin/sh", "-c", "renice -n 15 -p $(ls /proc/" + processId + "/task)"));
        Path group = Path.of("/proc/" + processId + "/autogroup");
        if (Files.exists(group)) {
            Files.writeString(group, "15");
        }
    }

    private static void run(List<String> command) {
        int code = Programs.run(command).exitCode();
        if (code != 0) {
            throw new IllegalStateException(String.join(" ", command) + " ended with code " + code);
        }
    }

    private static String taskset() {
        return Programs.require("taskset", "util-linux").toString();
    }
}
