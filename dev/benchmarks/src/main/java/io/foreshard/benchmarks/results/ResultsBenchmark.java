package io.foreshard.benchmarks.results;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.runtime.Build;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.ServerException;
import io.foreshard.stack.Release;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the published benchmarks one after the other, each as its own program. */
@Command(
        name = "results",
        description = {
            "Renews the manual's results, their methods, topology, sizing and the README's figures, and keeps each run's JSON in docs/results.",
            "It takes about three hours, and needs the machine for itself."
        })
public final class ResultsBenchmark extends BenchmarkCommand {

    private static final Duration MAX_RUN = Duration.ofHours(2);

    /** These fields hold the data of charts, or a path of this machine. */
    private static final List<String> NOT_KEPT = List.of("timeline", "story", "trace");

    private final ResultPages pages = new ResultPages(Release.CURRENT.project());

    @Option(
            names = "--traces",
            paramLabel = "FOLDER",
            description =
                    "holds the real traces that the results page names, as NAME.csv.gz, and its series in the folder forecast")
    private Path traces = Path.of("traces");

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description = "repeats only the runs with such a name, as in 'demo-.*'; 'none' only writes the pages")
    private Pattern only = Pattern.compile(".*");

    @Override
    protected void run(ProgressLog progress) throws IOException {
        List<PublishedRun> runs = PublishedRun.all().stream()
                .filter(run -> only.matcher(run.name()).matches())
                .toList();
        if (runs.isEmpty() && !only.pattern().equals("none")) {
            throw new IllegalArgumentException(
                    "--only " + only + ": expected the name of a file in docs/results, without .json");
        }
        List<Path> missing = runs.stream()
                .flatMap(run -> run.inputs(traces).stream())
                .distinct()
                .filter(Files::notExists)
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("no traces " + missing + "; name their folder with --traces");
        }
        List<String> failed = new ArrayList<>();
        for (PublishedRun run : runs) {
            progress.log("%d of %d: %s", runs.indexOf(run) + 1, runs.size(), run.name());
            try {
                measure(run);
            } catch (ServerException e) {
                progress.log("%s", String.valueOf(e.getMessage()));
                failed.add(run.name());
            }
        }
        if (!failed.isEmpty()) {
            throw new IllegalStateException("the pages were not written; repeat the failed runs with --only '"
                    + String.join("|", failed) + "'");
        }
        for (Map.Entry<Path, String> page : pages.render().entrySet()) {
            Files.writeString(page.getKey(), page.getValue());
            progress.log("written: %s", page.getKey());
        }
    }

    /** The run's output and the demo's report stay in {@code target/results}. */
    private void measure(PublishedRun run) throws IOException {
        Path folder = Files.createDirectories(pages.project().resolve("target/results"));
        Path out = folder.resolve(run.name() + ".json");
        Files.deleteIfExists(out);
        List<String> command = run.words(out, folder.resolve(run.name()), traces.toAbsolutePath());
        ChildProcess.run(
                ChildProcess.Spec.of(run.name(), command, pages.project(), folder.resolve(run.name() + ".log")),
                MAX_RUN);
        ObjectMapper json = new ObjectMapper();
        JsonNode kept = json.createObjectNode()
                .put("commit", Build.CURRENT.commit())
                .put("machine", machine())
                .put("command", run.command())
                .set("result", figuresOf(json.readTree(out.toFile())));
        Files.writeString(pages.folder().resolve(out.getFileName()), kept.toPrettyString() + "\n");
    }

    /** Placements are sorted by their cost, so the templates need them by name. */
    private static JsonNode figuresOf(JsonNode result) {
        NOT_KEPT.forEach(field -> result.findParents(field).forEach(parent -> ((ObjectNode) parent).remove(field)));
        JsonNode placements = result.path("placements");
        if (placements.isArray()) {
            ObjectNode byName = ((ObjectNode) result).putObject("placements");
            placements.forEach(placement -> byName.set(placement.path("name").asText(), placement));
        }
        return result;
    }

    private static String machine() throws IOException {
        String model = Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
        return Runtime.getRuntime().availableProcessors() + " cores (" + model.replace("(R)", "") + ") with Java "
                + Runtime.version().feature();
    }
}
