package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.PostgresServer;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes the steps with the present programs on a release's data, and compares the answers with those that the release's own programs have given. A
 * signature does not show a changed exit code or default, and this does.
 *
 * <p>The steps are in {@code steps.txt}. A transcript has the exit codes, HTTP statuses, Redis replies, SQLSTATEs and the paths, types, booleans and symbols of
 * the JSON, but no messages for people.
 *
 * <p>To record a release, first store its data. Give {@link ReleasedStoresIT} a method for it like {@code behaviourOfRelease05}, and add its number to
 * {@link TranscriptTest}. Add steps for its new features and for the recipes of its manual, each with the option {@code since}, so that earlier transcripts
 * stay valid. Build a checkout of the release with {@code ./mvnw -Dquick -DskipTests package}, and name that checkout by its absolute path:
 *
 * <pre>{@code
 * ./mvnw -Dquick -pl dev/system-tests -am verify -DskipUnitTests -Dit.test='ReleasedStoresIT#behaviourOfRelease05' \
 *     -Dforeshard.behaviour.record=/src/foreshard-0.5
 * }</pre>
 *
 * <p>The command runs that release's executor, sidecar, command line and data source, and writes {@code transcript.txt} beside its data. Read the whole answers
 * in {@code dev/system-tests/target/behaviour-0.5.log} before you commit it, since a step that fails by mistake is recorded like any other. Then point
 * {@code FrozenSchemasTest} to the schemas that the release has published.
 *
 * <p>The command does not overwrite a transcript. If a new step concerns an earlier release too, delete that release's transcript and record it again with its
 * own programs. The file must then only gain lines.
 */
final class ReleasedBehaviour {

    static final Path FOLDER = Path.of("src/test/resources/released/behaviour").toAbsolutePath();

    /** The built checkout of the release, if its transcript is to be written. */
    private static final Optional<Path> RECORD_FROM = Optional.ofNullable(
                    System.getProperty("foreshard.behaviour.record"))
            .map(Path::of);

    private final Fixture fixture;
    private final PostgresServer postgres;

    ReleasedBehaviour(Fixture fixture, PostgresServer postgres) {
        this.fixture = fixture;
        this.postgres = postgres;
    }

    static List<Step> steps(String release) throws IOException {
        return Step.parse(Files.readString(FOLDER.resolve("steps.txt")), release);
    }

    static Path transcriptOf(String release) {
        return FOLDER.resolveSibling(release).resolve("transcript.txt");
    }

    static List<AcceptedDifference> acceptedDifferences() throws IOException {
        return AcceptedDifference.parse(Files.readString(FOLDER.resolve("accepted-differences.txt")));
    }

    /** Returns the programs that the deployment has to run. */
    Build build() throws IOException, ReflectiveOperationException {
        if (RECORD_FROM.isEmpty()) {
            return Build.present();
        }
        Path transcript = transcriptOf(fixture.release());
        assertTrue(Files.notExists(transcript), "A release is recorded once; to do it again, delete " + transcript);
        return Build.in(RECORD_FROM.get());
    }

    void compareOrRecord(ReleasedDeployment deployment) throws Exception {
        String release = fixture.release();
        Path log = Path.of("target", "behaviour-" + release + ".log").toAbsolutePath();
        Transcript found = takeSteps(deployment, log);
        if (RECORD_FROM.isPresent()) {
            String head = "# Recorded with the programs of release " + release + ". Do not edit it.\n";
            Files.writeString(transcriptOf(release), head + found.text());
            return;
        }
        Files.writeString(log.resolveSibling("transcript-" + release + ".txt"), found.text());
        List<AcceptedDifference> accepted = acceptedDifferences().stream()
                .filter(difference -> difference.release().equals(release))
                .toList();
        List<String> breaks =
                Transcript.parse(Files.readString(transcriptOf(release))).breaksIn(found, accepted);
        assertTrue(breaks.isEmpty(), () -> """
                A program of release %s would notice these differences:
                %s
                Restore the behaviour. Only a corrected wrong result or a closed hole in security may be listed in accepted-differences.txt.
                The whole answers are in %s""".formatted(release, String.join("\n", breaks), log));
    }

    private Transcript takeSteps(ReleasedDeployment deployment, Path logFile) throws Exception {
        Map<String, List<String>> facts = new LinkedHashMap<>();
        try (StepRunner runner = new StepRunner(deployment, fixture, postgres);
                Writer log = Files.newBufferedWriter(logFile)) {
            for (Step step : steps(fixture.release())) {
                long start = System.nanoTime();
                StepRunner.Answer answer = runner.take(step);
                facts.put(step.name(), step.select(answer.facts()));
                long millis = (System.nanoTime() - start) / 1_000_000;
                log.write("### %s -> %s (%d ms)%n%s%n"
                        .formatted(step.name(), answer.facts().get(0), millis, answer.printed()));
                log.flush();
            }
        }
        return new Transcript(facts);
    }
}
