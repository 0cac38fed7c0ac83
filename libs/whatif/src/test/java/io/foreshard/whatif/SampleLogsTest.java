package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.logs.AccessRecords;
import io.foreshard.logs.Places;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.files.ReadOptions;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The same six requests as many programs log them. What-if reads each file, and the analyzer reads its lines by the mapping that what-if prints. */
class SampleLogsTest {

    private static final Path LOGS = Path.of("src/test/resources/logs");
    private static final long START = 1_767_225_600_000L;

    /** The minute, the customer with its item, and the region. */
    private static final String CARTS = """
            0 op-acme:cart us-east
            10 op-acme:cart eu-west
            20 op-acme:cart eu-west
            30 op-bolt:cart ap-northeast
            40 op-acme:cart eu-west
            50 op-bolt:cart us-east
            """;

    private static final String CUSTOMERS = CARTS.replace(":cart", ":*");

    /** Where the user names no regions, those of a cloud keep their names. */
    private static final String IN_CLOUD = CUSTOMERS.replace("\n", "-1\n");

    private static final List<String> RANGES = List.of(
            "--alias=us-east=192.0.2.0/24", "--alias=eu-west=198.51.100.0/24", "--alias=ap-northeast=203.0.113.0/24");

    @TempDir
    private Path folder = Path.of("");

    private final List<AccessLogConfiguration> mappings = new ArrayList<>();

    static Stream<Arguments> samples() {
        return Stream.of(
                sample("alb.log", CUSTOMERS),
                sample("alb.log", CARTS, "--item=path ~ ([^/]+)$"),
                sample(
                        "azure-blob.csv",
                        CARTS,
                        "--item=AnonBlobName",
                        "--alias=us-east=r0x",
                        "--alias=eu-west=r1x",
                        "--alias=ap-northeast=r2x"),
                sample("caddy.jsonl", CUSTOMERS),
                sample("cloudflare.jsonl", CUSTOMERS, "--customer=ClientRequestHost ~ ^([^.]+)"),
                sample(
                        "cloudflare.jsonl",
                        CUSTOMERS,
                        "--customer=ClientRequestHost ~ ^([^.]+)",
                        "--region=ClientCountry"),
                sample("cloudfront.tsv", CUSTOMERS),
                sample("colon-in-customer.csv", CARTS.replace("op-", "org%3Aop-")),
                sample("csv-names.jsonl", CARTS),
                sample("envoy.jsonl", CUSTOMERS),
                sample("fluent-bit.jsonl", CARTS),
                sample("logstash.jsonl", CARTS),
                sample("nginx-combined.log", CUSTOMERS, RANGES.toArray(String[]::new)),
                sample(
                        "numeric-customer.jsonl",
                        CARTS.replace("op-acme", "4711").replace("op-bolt", "4712")),
                sample("plain-names.csv", CARTS),
                sample("postgres-csvlog.csv", CUSTOMERS, "--customer=15 ~ \\$1 = '([^']+)'"),
                sample("sign-ins.csv", CUSTOMERS),
                sample("three-columns.csv", CUSTOMERS),
                sample(
                        "vector-file-source.jsonl",
                        "0 op-acme:cart eu-west\n1 op-acme:cart eu-west\n2 op-acme:cart eu-west\n"),
                sample("ecs.jsonl", IN_CLOUD),
                sample("otlp.jsonl", IN_CLOUD),
                sample("cloud-region-names.csv", "0 op-acme:cart us-east-1\n10 op-acme:cart eu-west-1\n"),
                sample("region-spellings.csv", """
                        0 op-acme:cart us-east
                        10 op-acme:cart eu-central
                        20 op-acme:cart eu-central
                        30 op-acme:cart ap-south
                        40 op-acme:cart eu-west
                        50 op-acme:cart eu-west
                        """, "--alias=ap-south=7ab"));
    }

    private static Arguments sample(String file, String expected, String... flags) {
        return Arguments.of(file, expected, List.of(flags));
    }

    private String read(Path file, List<String> flags) throws IOException {
        ReadOptions options = CommandLine.populateCommand(new MappingOptions(), flags.toArray(String[]::new))
                .over(AccessLogConfiguration.NONE, List.of());
        AccessLog log = new LogReading(line -> {}).read(List.of(new LogFile(file, null)), options, mappings::add);
        StringBuilder text = new StringBuilder();
        log.accesses()
                .forEach(access -> text.append(line(
                        access.timestampMillis(),
                        access.item().key(),
                        access.region().name())));
        return text.toString();
    }

    private static String line(long millis, String item, String region) {
        return Math.floorDiv(millis - START, 60_000) + " " + item + " " + region + "\n";
    }

    @ParameterizedTest(name = "{0} {2}")
    @MethodSource("samples")
    void whatIfAndTheAnalyzerFindTheSameAccesses(String name, String expected, List<String> flags) throws IOException {
        assertEquals(expected, read(LOGS.resolve(name), flags));

        Path pasted = Files.writeString(
                folder.resolve("foreshard.yaml"), mappings.get(0).toYaml());
        AccessRecords analyzer = new AccessRecords(
                ConfigurationLoader.loadPolicy(pasted).accessLogs(),
                Places.areas(),
                new AccessEventDecoder(SchemaSource.NONE));
        StringBuilder live = new StringBuilder();
        for (String line : Files.readAllLines(LOGS.resolve(name))) {
            analyzer.read(
                    "access-logs",
                    line.getBytes(UTF_8),
                    access -> access.ifDecodedOrElse(
                            event -> live.append(line(
                                    event.getTimestamp(),
                                    event.getCustomerId() + ":" + event.getItemId(),
                                    event.getRegion())),
                            live::append));
        }
        assertEquals(expected.replace("-1\n", "\n"), live.toString());
    }

    @ParameterizedTest(name = "{0} {2}")
    @MethodSource("samples")
    void encodingsLineEndsAndTitlesChangeNothing(String name, String expected, List<String> flags) throws IOException {
        String text = Files.readString(LOGS.resolve(name)).replace("\uFEFF", "");
        for (String charset : List.of("UTF-16", "x-UTF-16LE-BOM", "X-UTF-32LE-BOM")) {
            assertEquals(expected, readCopy(text.getBytes(Charset.forName(charset)), flags), charset);
        }
        for (String charset : List.of("UTF-16LE", "UTF-16BE")) {
            List<String> withEncoding = new ArrayList<>(flags);
            withEncoding.add("--encoding=" + charset);
            assertEquals(expected, readCopy(text.getBytes(Charset.forName(charset)), withEncoding), charset);
        }
        for (String variant : List.of(
                "\uFEFF" + text.replace("\n", "\r\n"),
                text.replace("\n", "\r"),
                "\n\n" + text.replace("\n", "\n\n").strip(),
                "Requests of the shop\n# exported by hand, at noon\n\n" + text)) {
            assertEquals(expected, readCopy(variant.getBytes(UTF_8), flags), variant);
        }
    }

    @Test
    void norDoSeparatorsAndWhatSpreadsheetsAdd() throws IOException {
        String table = Files.readString(LOGS.resolve("plain-names.csv"));
        for (String separator : List.of(",", ";", "\t", "|")) {
            for (String above : List.of("", "sep=,\n", "Requests,,,\nExported,2026-01-02 10:00,,\n,,,\n", "# ")) {
                String variant = (above + table).replace(",", separator);
                assertEquals(CARTS, readCopy(variant.getBytes(UTF_8), List.of()), variant);
            }
        }
        String cloudFront = Files.readString(LOGS.resolve("cloudfront.tsv"));
        for (String separator : List.of(",", ";", " ")) {
            assertEquals(CUSTOMERS, readCopy(cloudFront.replace("\t", separator).getBytes(UTF_8), List.of()));
        }
        assertEquals(CARTS, readCopy((table + table.lines().findFirst().orElseThrow()).getBytes(UTF_8), List.of()));
    }

    @Test
    void theZerosThatATruncationHasLeftAreSkipped() throws IOException {
        String table = "\0".repeat(4097) + Files.readString(LOGS.resolve("plain-names.csv"));
        assertEquals(CARTS, readCopy(table.getBytes(UTF_8), List.of()));
    }

    @Test
    void everyRecordOfABatchIsRead() throws IOException {
        String record = "{\"time\":\"2026-01-01T00:0%d:00Z\",\"tenant\":\"acme\",\"region\":\"%s\"}";
        String batch = "{\"records\":[" + record.formatted(0, "us-east") + "," + record.formatted(1, "eu-west") + "]}";
        assertEquals("0 acme:* us-east\n1 acme:* eu-west\n", readCopy(batch.getBytes(UTF_8), List.of()));
    }

    private String readCopy(byte[] content, List<String> flags) throws IOException {
        return read(Files.write(folder.resolve("copy"), content), flags);
    }
}
