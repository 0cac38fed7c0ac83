package io.foreshard.stack;

import io.foreshard.servers.Disk;
import io.foreshard.servers.TemporaryFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/** The one folder a stack writes into: checked and emptied before a start. */
final class RunFolder {

    private static final long MIN_FREE_BYTES = 2L << 30;

    /** Marks every folder that a stack has written into, even if its start failed early. */
    private static final String OWNED = ".foreshard-stack";

    private RunFolder() {}

    /**
     * The folder that a stack should use when it was asked to use this one: another one if we are root, whose PostgreSQL
     * runs as another user, and that user cannot get there.
     */
    static Path reachable(Path wanted) {
        Path folder = wanted.toAbsolutePath().normalize();
        boolean root = "root".equals(System.getProperty("user.name"));
        if (!root || Disk.closedFolderAbove(folder).isEmpty()) {
            return folder;
        }
        return Path.of(
                "/var/tmp", "foreshard-" + Integer.toHexString(folder.toString().hashCode()));
    }

    /**
     * Makes it ready for a start.
     *
     * @throws StackException if a stack runs there, it holds something else, or the disk is nearly full
     */
    static void prepare(Path folder, boolean keepData) {
        Optional<StackState> earlier = new StackStateFile(folder).read();
        earlier.filter(StackState::isSupervised).ifPresent(running -> {
            throw new StackException("a stack runs already in " + folder + " (process "
                    + running.supervisor().pid() + "); stop it with: " + Launcher.command("down", folder));
        });
        earlier.ifPresent(dead -> StackCleanup.killLeftOvers(dead));
        if (earlier.isEmpty() && holdsSomething(folder) && !Files.exists(folder.resolve(OWNED))) {
            throw new StackException("the run folder " + folder
                    + " holds files that are not those of a stack; choose an empty one with --run-folder");
        }
        if (!keepData) {
            TemporaryFolder.delete(folder);
        }
        // The user that PostgreSQL runs as must get through it, but sees nothing else.
        create(folder, "rwx--x--x");
        Disk.write(folder.resolve(OWNED), List.of());
        createPrivate(folder.resolve("logs"));
        requireSpace(folder);
    }

    /** Of a JVM of the stack. */
    static Path log(Path folder, String name) {
        return folder.resolve("logs").resolve(name.replace(' ', '-') + ".log");
    }

    private static boolean holdsSomething(Path folder) {
        return Files.isDirectory(folder) ? !Disk.list(folder, "*").isEmpty() : Files.exists(folder);
    }

    /** Creates a folder that other users cannot look into: logs and data name customers. */
    static Path createPrivate(Path folder) {
        return create(folder, "rwx------");
    }

    private static Path create(Path folder, String permissions) {
        return Disk.attempt("create " + folder, () -> {
            Files.createDirectories(folder);
            return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(permissions));
        });
    }

    private static void requireSpace(Path folder) {
        long free = Disk.attempt(
                "see how much space is free at " + folder,
                () -> Files.getFileStore(folder).getUsableSpace());
        if (free < MIN_FREE_BYTES) {
            throw new StackException("only " + (free >> 20) + " MiB are free where " + folder + " lies; a stack needs "
                    + (MIN_FREE_BYTES >> 20) + " MiB: free some, or choose another place with --run-folder");
        }
    }
}
