package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.servers.Await;
import io.foreshard.servers.EtcdServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of the command line writes an archive of classes for its user, and no state of that archive changes what a command prints. */
@Tag("release")
class ClassArchiveIT {

    private static final String CONFIGURATION = """
        regions: [eu]
        partitions:
          eu-1: {region: eu, kind: redis, host: unused.invalid, port: 6379, tls: {enabled: true}}
        kafka: {bootstrapServers: ["unused.invalid:9092"], securityProtocol: ssl}
        etcd: {endpoints: ["%s"]}
        """;
    private static final String FROM_ARCHIVE = "io.foreshard.cli.Foreshard source: shared objects file";

    /** The archive is written only when the test allows it, so a command that waited for that would never end. */
    private static final String JAVA = """
        #!/bin/sh
        while [ "$1" = -Xshare:dump ] && [ ! -e "$JAVA_HOME/go" ] && [ -d "$JAVA_HOME" ]; do sleep 1; done
        exec '%s/bin/java' "$@"
        """;

    @TempDir
    Path folder;

    @Test
    void isUsedOnlyWhileItIsWholeAndPrivate() throws Exception {
        try (EtcdServer etcd = EtcdServer.start(folder.resolve("etcd"));
                EtcdClient client = EtcdClient.connect(EtcdOptions.of(List.of(URI.create(etcd.endpoint()))))) {
            var _ = new ShardMap(client).initializeRule(List.of(new PartitionId("eu-1")));
            Files.writeString(
                    folder.resolve("foreshard.yaml"),
                    CONFIGURATION.formatted(URI.create(etcd.endpoint()).getAuthority()));
            Path caches = Files.createDirectory(folder.resolve("my cache")).resolve("foreshard-classes");
            Path java = Files.createDirectories(folder.resolve("jdk/bin")).resolve("java");
            Tool.run("chmod", "+x", Files.writeString(java, JAVA.formatted(System.getProperty("java.home"))));

            assertFalse(mapGetUsesArchive());
            assertFalse(mapGetUsesArchive());
            Files.createFile(folder.resolve("jdk/go"));
            Path archive = onlyEntryOf(caches).resolve("classes.jsa");
            Await.atMost(Duration.ofMinutes(10)).until("the archive", () -> Files.exists(archive));

            assertTrue(mapGetUsesArchive());

            Tool.run("chmod", "o+w", caches);
            assertFalse(mapGetUsesArchive(), "others could replace it");
            Tool.run("chmod", "o-w", caches);
            Tool.run("chmod", "u+w", archive);
            Tool.run("truncate", "--size=10M", archive);
            assertFalse(mapGetUsesArchive(), "it is cut off");
        }
    }

    private boolean mapGetUsesArchive() throws IOException {
        Path loaded = folder.resolve("loaded.txt");
        Files.deleteIfExists(loaded);
        String printed = Tool.run(
                "env",
                "XDG_CACHE_HOME=" + folder.resolve("my cache"),
                "JAVA_OPTS=-Xlog:class+load:file=" + loaded,
                "JAVA_HOME=" + folder.resolve("jdk"),
                "sh",
                "-c",
                "\"$0\" \"$@\" | cat",
                Tool.ARCHIVE.resolve("bin/foreshard"),
                "--config",
                folder.resolve("foreshard.yaml"),
                "map",
                "get",
                "anna:cart");
        assertTrue(printed.strip().matches("anna:cart\teu-1\tepoch \\d+\tby RULE"), printed);
        return Files.readString(loaded).contains(FROM_ARCHIVE);
    }

    private static Path onlyEntryOf(Path parent) throws IOException {
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.findFirst().orElseThrow();
        }
    }
}
