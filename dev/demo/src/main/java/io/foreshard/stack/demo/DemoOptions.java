package io.foreshard.stack.demo;

import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.RoundTripOption;
import io.foreshard.stack.StoreKind;
import io.foreshard.whatif.EncodingOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the user may choose; filled by the command line. */
final class DemoOptions {

    @Option(
            names = "--duration",
            defaultValue = "90s",
            description = "How long to replay, e.g. 90s, 3m, 1h (default: ${DEFAULT-VALUE}).")
    Duration duration = Duration.ofSeconds(90);

    @Option(names = "--seed", description = "Seed of the generated workload (default: ${DEFAULT-VALUE}).")
    long seed = 1;

    @Option(
            names = "--tables",
            description =
                    "The customers are those of a Spring Boot shop (examples/shop): their rows in its own PostgreSQL "
                            + "tables migrate while it is used, and their wishlists are behind the sidecars.")
    boolean tables;

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the result as JSON.")
    Optional<Path> json = Optional.empty();

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Where to write the page (default: report.html in the run folder).")
    Optional<Path> html = Optional.empty();

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description = "Replay these accesses instead of the generated workload. The log may have any format that "
                    + "'foreshard whatif' reads without a mapping, such as a CSV with the columns "
                    + "timestamp_ms,customer_id,region,data_item and optionally operation.")
    Optional<Path> trace = Optional.empty();

    @Mixin
    EncodingOption encoding = new EncodingOption();

    @Option(
            names = "--history",
            paramLabel = "DAYS",
            description = "Days before the replay that Foreshard knows from the customers' access log; 0 for a start "
                    + "without any knowledge (default: ${DEFAULT-VALUE}).")
    int historyDays = 7;

    @Option(names = "--customers", description = "Customers of the generated workload (default: 50).")
    @Nullable
    Integer givenCustomers;

    @Option(
            names = "--rate",
            description = "Accesses per second, on average (default: 125, with --tables 30). A trace is cut to fit.")
    @Nullable
    Integer givenRate;

    @Option(names = "--regions", description = "How many regions, 2 to 6 (default: ${DEFAULT-VALUE}).")
    int regions = 3;

    @Mixin
    RoundTripOption roundTrips = new RoundTripOption();

    @Option(
            names = "--control",
            description = "Share of the customers in the control group (default: ${DEFAULT-VALUE}).")
    double control = 0.2;

    @Option(
            names = "--policy",
            description = "Placement policy: adaptive, or follow-last for comparison (default: ${DEFAULT-VALUE}).")
    String policy = "adaptive";

    @Option(
            names = "--compare",
            paramLabel = "POLICY",
            description = "Replay the same workload with this policy first, on a stack of its own, and report both.")
    Optional<String> compared = Optional.empty();

    @Option(
            names = "--store",
            defaultValue = "postgres",
            description = "What keeps the data: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    StoreKind store = StoreKind.POSTGRES;

    @Option(
            names = "--flink",
            defaultValue = "embedded",
            description = "How Flink runs: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    FlinkMode flink = FlinkMode.EMBEDDED;

    @Option(
            names = "--run-folder",
            paramLabel = "DIR",
            description = "Logs, data and report go here (default: ${DEFAULT-VALUE}).")
    Path runFolder = Path.of(System.getProperty("foreshard.demoFolder", "run/demo"));

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Set an option of foreshard.yaml; may be repeated.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--stay", description = "Leave the stack running after the report, until Ctrl-C.")
    boolean stay;

    int customers() {
        return givenCustomers != null ? givenCustomers : 50;
    }

    int rate() {
        return givenRate != null ? givenRate : tables ? 30 : 125;
    }

    /** Beside the demo's own. */
    Path comparedRunFolder() {
        Path own = runFolder.toAbsolutePath().normalize();
        return own.resolveSibling(own.getFileName() + "-compared");
    }
}
