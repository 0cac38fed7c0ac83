package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.Region;
import io.foreshard.stack.FlinkJobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Compares the files of the composition with the code, without an engine. {@link CompositionIT} runs them. */
class DockerComposeTest {

    private static final Path PROJECT = Repository.ROOT;
    private static final String CONFIGURATION = "/etc/foreshard/readable.yaml";
    private static final List<String> COMPILING_DOCKERFILES =
            List.of("docker/Dockerfile", "docker/flink.Dockerfile", "docker/shop.Dockerfile");

    /** Where the official images listen by default. */
    private static final Map<String, Integer> PORTS_OF_IMAGES = Map.of("postgres", 5432, "redis", 6379);

    private static ComposeFile compose;
    private static ForeshardConfiguration configuration;

    @BeforeAll
    static void read() throws IOException {
        compose = ComposeFile.read(PROJECT.resolve("docker-compose.yml"));
        // By our own reader, which names every violation.
        configuration = ConfigurationLoader.load(PROJECT.resolve("docker/foreshard.yaml"), Map.of());
    }

    @Test
    void everyCommandOfOursIsAMainClassThatTakesItsOptions() throws Exception {
        for (ComposeFile.Service service : of("foreshard/services")) {
            Class<?> main = Class.forName(mainClass(service.command().get(0)));
            main.getMethod("main", String[].class);
            Object command = CommandLine.defaultFactory().create(main);
            List<String> arguments =
                    service.command().subList(1, service.command().size());
            new CommandLine(command).parseArgs(arguments.toArray(String[]::new));
            assertEquals(CONFIGURATION, service.option("--config"), service.name());
        }
    }

    @Test
    void everyJobThatIsSubmittedIsAMainClassThatTakesItsOptions() throws Exception {
        String script = Files.readString(PROJECT.resolve("docker/submit-jobs"));
        List<String> arguments = compose.service("submit").command();
        assertEquals(List.of("submit-jobs", "--watch", "jobmanager:8081"), arguments.subList(0, 3));
        for (String job : FlinkJobs.JOBS) {
            String simpleName = job.substring(job.lastIndexOf('.') + 1);
            assertTrue(script.contains(simpleName), script);
            Class<?> main = Class.forName(job);
            String[] given = {arguments.get(3), arguments.get(4), "--help"};
            main.getMethod("main", String[].class).invoke(null, (Object) given);
        }
        assertTrue(script.contains("io.foreshard.flink.$job"), script);
    }

    @Test
    void theConfigurationNamesServicesThatListenThere() {
        for (PartitionConfiguration partition : configuration.partitions().values()) {
            Endpoint store = partition.endpointFrom(partition.region());
            assertListens(store, "postgres");
            Map<String, String> environment = compose.service(store.host()).environment();
            assertEquals(environment.get("POSTGRES_USER"), partition.user().orElseThrow());
            assertEquals(environment.get("POSTGRES_DB"), partition.database());
            assertEquals(
                    environment.get("POSTGRES_PASSWORD"),
                    partition.password().orElseThrow().value());
        }
        configuration.caches().forEach((region, cache) -> assertListens(cache.endpointFrom(region), "redis"));
        String kafka = configuration
                .kafka()
                .bootstrapServersFrom(configuration.controlPlaneRegions().get(0));
        String listeners = environment("kafka", "KAFKA_ADVERTISED_LISTENERS");
        assertTrue(listeners.contains("PLAINTEXT://" + kafka + ","), kafka);
        String etcd = configuration.etcd().endpoints().get(0).toString();
        assertTrue(compose.service("etcd").command().contains("--advertise-client-urls=http://" + etcd), etcd);
    }

    @Test
    void everyRegionHasASidecarAndEveryoneListensWhereThePortsAndChecksSay() {
        Set<Region> served = new HashSet<>();
        for (ComposeFile.Service service : running("foreshard-sidecar")) {
            Region region = new Region(service.option("--region"));
            var sidecar = configuration.sidecar(region).orElseThrow();
            assertEquals("0.0.0.0", sidecar.bindAddress());
            assertPublishes(service, sidecar.port());
            assertPublishes(service, sidecar.metricsPort());
            assertTrue(service.healthCheck().contains(Integer.toString(sidecar.metricsPort())), service.toString());
            served.add(region);
        }
        assertEquals(Set.copyOf(configuration.regions()), served);
        Set<String> executors = new HashSet<>();
        for (ComposeFile.Service service : running("foreshard-executor")) {
            assertEquals("0.0.0.0", configuration.executor().bindAddress());
            assertPublishes(service, configuration.executor().port());
            assertEquals("0.0.0.0", configuration.console().bindAddress());
            assertPublishes(service, configuration.console().port());
            assertTrue(
                    service.healthCheck()
                            .contains(Integer.toString(configuration.executor().port())),
                    service.toString());
            executors.add(service.option("--id"));
        }
        assertEquals(2, executors.size());
    }

    @Test
    void everyServiceShowsItsHealthOrEndsAndItsDependentsWaitForThat() {
        for (ComposeFile.Service service : compose.services().values()) {
            assertTrue(service.isOneShot() || !service.healthCheck().isEmpty(), service.name());
            assertTrue(service.isOneShot() || service.restart().equals("unless-stopped"), service.name());
            service.dependencies()
                    .forEach((to, condition) -> assertEquals(
                            compose.service(to).isOneShot() ? "service_completed_successfully" : "service_healthy",
                            condition,
                            service.name() + " on " + to));
        }
        Set<String> servers =
                new HashSet<>(compose.service("init").dependencies().keySet());
        for (String image : List.of("postgres:", "redis:", "apache/kafka:", "quay.io/coreos/etcd:")) {
            of(image).forEach(service -> assertTrue(servers.remove(service.name()), service.name()));
        }
        assertEquals(Set.of(), servers);
        running("foreshard").stream()
                .filter(service -> !service.name().equals("init"))
                .forEach(service -> assertTrue(service.dependencies().containsKey("init"), service.name()));
        assertTrue(compose.service("submit")
                .dependencies()
                .keySet()
                .containsAll(Set.of("init", "jobmanager", "taskmanager")));
    }

    @Test
    void everyReleasedPortIsOnLoopbackOnceAndHasAVariable() {
        Pattern form = Pattern.compile("127\\.0\\.0\\.1:\\$\\{HOST_PORT_([0-9]+):-\\1}:[0-9]+");
        Set<String> used = new TreeSet<>();
        for (ComposeFile.Service service : compose.services().values()) {
            for (String port : service.publishedPorts()) {
                var parts = form.matcher(port);
                assertTrue(parts.matches() && used.add(parts.group(1)), service.name() + " " + port);
            }
        }
        assertEquals(
                "2379 3000 5441 5442 5443 6401 6402 6403 8001 8002 8003 8081 8091 8092 8471 8472 9090 9094 9401 9402 9403",
                String.join(" ", used));
        assertTrue(environment("kafka", "KAFKA_ADVERTISED_LISTENERS").endsWith(":${HOST_PORT_9094:-9094}"));
    }

    @Test
    void everyServiceHasAMemoryLimitAndTheirSumSuitsALaptop() {
        int mebibytes = 0;
        for (ComposeFile.Service service : compose.services().values()) {
            assertTrue(service.memoryLimit().matches("[1-9][0-9]*m"), service.name());
            mebibytes += Integer.parseInt(service.memoryLimit().replace("m", ""));
        }
        assertTrue(mebibytes < 8 * 1024, mebibytes + " MiB");
    }

    @Test
    void noHealthCheckStartsAJvm() {
        Pattern light = Pattern.compile(
                "CMD(-SHELL)? (healthy |curl |wget |pg_isready |redis-cli |etcdctl |submit-jobs --check |bash -c : </dev/tcp/).*");
        for (ComposeFile.Service service : compose.services().values()) {
            String check = String.join(" ", service.healthCheck());
            assertTrue(service.isOneShot() || light.matcher(check).matches(), service.name() + ": " + check);
        }
    }

    @Test
    void theImagesShareTheStageThatCompiles() {
        List<String> stages = COMPILING_DOCKERFILES.stream()
                .map(file -> read(PROJECT.resolve(file)))
                .map(text -> text.substring(text.indexOf("\nFROM "), text.lastIndexOf("\nFROM ")))
                .distinct()
                .toList();
        assertEquals(1, stages.size(), stages.toString());
    }

    @Test
    void everyVolumeIsAFileOfOursOrDeclaredAndTheJobsShareTheirState() {
        for (ComposeFile.Service service : compose.services().values()) {
            for (String volume : service.volumes()) {
                String source = volume.substring(0, volume.indexOf(':'));
                assertTrue(
                        source.startsWith("./")
                                ? Files.isRegularFile(PROJECT.resolve(source))
                                : compose.volumes().contains(source),
                        service.name() + " " + volume);
            }
        }
        String state = "flink-state:/opt/flink/state";
        for (String name : List.of("jobmanager", "taskmanager")) {
            ComposeFile.Service service = compose.service(name);
            assertTrue(service.volumes().contains(state), name);
            String properties = environment(name, "FLINK_PROPERTIES");
            assertTrue(properties.contains("execution.checkpointing.dir: file:///opt/flink/state/"), properties);
            assertTrue(properties.contains("jobmanager.rpc.address: jobmanager"), properties);
        }
    }

    @Test
    void eachOfOurImagesIsBuiltByOneServiceAndNeverPulled() {
        for (String image : List.of(
                "foreshard/services",
                "foreshard/flink",
                "foreshard/shop",
                "foreshard/prometheus",
                "foreshard/grafana")) {
            assertEquals(
                    1,
                    of(image).stream()
                            .filter(service -> !service.buildFile().isEmpty())
                            .count(),
                    image);
            of(image).forEach(service -> assertEquals("never", service.pullPolicy(), service.name()));
        }
    }

    @Test
    void everyServerWithDurableDataKeepsItInAVolumeOfItsOwn() {
        assertEquals(
                List.of("kafka:" + environment("kafka", "KAFKA_LOG_DIRS")),
                compose.service("kafka").volumes());
        ComposeFile.Service etcd = compose.service("etcd");
        assertEquals(List.of("etcd:/var/lib/etcd"), etcd.volumes());
        assertTrue(etcd.command().contains("--data-dir=/var/lib/etcd"), etcd.toString());
        // The images of PostgreSQL 18 and later keep their data below this folder.
        of("postgres:").forEach(store -> assertEquals(List.of(store.name() + ":/var/lib/postgresql"), store.volumes()));
    }

    @Test
    void everyDockerfileCopiesWhatIsThere() throws IOException {
        Set<String> files = new HashSet<>();
        compose.services().values().forEach(service -> files.add(service.buildFile()));
        files.remove("");
        assertTrue(files.containsAll(COMPILING_DOCKERFILES), files.toString());
        for (String file : files) {
            List<String> lines = Files.readAllLines(PROJECT.resolve(file));
            lines.stream()
                    .filter(line -> line.startsWith("COPY ") && !line.equals("COPY . ."))
                    .forEach(line -> assertCopies(file, line));
        }
    }

    @Test
    void theImagesHaveTheVersionsThatTheBuildHas() throws IOException {
        String pom = Files.readString(PROJECT.resolve("pom.xml"));
        String flink = property(pom, "flink.version");
        assertTrue(Files.readString(PROJECT.resolve("docker/flink.Dockerfile"))
                .contains("FROM flink:" + flink + "-java17"));
        String kafka = property(pom, "kafka.version");
        String series = kafka.substring(0, kafka.lastIndexOf('.') + 1);
        assertTrue(compose.service("kafka").image().startsWith("apache/kafka:" + series), series);
    }

    private static String environment(String service, String variable) {
        return compose.service(service).environment().getOrDefault(variable, "");
    }

    private static void assertListens(Endpoint endpoint, String image) {
        ComposeFile.Service service = compose.service(endpoint.host());
        assertTrue(service.image().startsWith(image + ":"), service.toString());
        assertEquals(PORTS_OF_IMAGES.get(image), endpoint.port(), service.name());
    }

    private static void assertPublishes(ComposeFile.Service service, int port) {
        assertTrue(
                service.publishedPorts().stream().anyMatch(published -> published.endsWith(":" + port)),
                service.toString());
    }

    /** From the project itself, or from what the build stage leaves in {@code /src}. */
    private static void assertCopies(String file, String line) {
        List<String> words = List.of(line.split(" +", -1));
        boolean built = words.get(1).equals("--from=build");
        assertTrue(built || words.get(1).startsWith("--chmod="), file + " depends on the umask: " + line);
        for (String source : words.subList(2, words.size() - 1)) {
            if (!built) {
                assertTrue(Files.exists(PROJECT.resolve(source)), file + ": " + line);
            } else {
                assertTrue(
                        source.startsWith("/src/target/dist/foreshard") || source.equals("/src/docker/extra"),
                        file + ": " + line);
            }
        }
    }

    /** Of a program of the archive. */
    private static String mainClass(String program) {
        var starts = Pattern.compile("launch .* (io\\.foreshard\\.\\S+)")
                .matcher(read(PROJECT.resolve("distribution/src/main/bin").resolve(program)));
        assertTrue(starts.find(), program);
        return starts.group(1);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String property(String pom, String name) {
        var matcher = Pattern.compile("<" + Pattern.quote(name) + ">([^<]+)<").matcher(pom);
        assertTrue(matcher.find(), name);
        return matcher.group(1);
    }

    private static List<ComposeFile.Service> of(String image) {
        List<ComposeFile.Service> found = compose.services().values().stream()
                .filter(service -> service.image().startsWith(image))
                .toList();
        assertFalse(found.isEmpty(), image);
        return found;
    }

    private static List<ComposeFile.Service> running(String mainClass) {
        return compose.services().values().stream()
                .filter(service ->
                        !service.command().isEmpty() && service.command().get(0).startsWith(mainClass))
                .toList();
    }
}
