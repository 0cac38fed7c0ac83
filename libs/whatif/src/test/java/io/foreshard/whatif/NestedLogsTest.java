package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.core.Region;
import io.foreshard.logs.AccessRecords;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.files.LogFiles;
import io.foreshard.whatif.files.ReadOptions;
import io.foreshard.whatif.files.SkippedRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The same accesses in many wrappings. Each is read without any flag, and then as the analyzer reads it by the guessed mapping. JSON is written with single quotes. */
class NestedLogsTest {

    private static final String FIELDS = "'timestamp':'TIME','tenant':'WHO','region':'WHERE'";
    private static final List<Region> REGIONS = List.of(new Region("us-east"), new Region("eu-west"));
    private static final List<String> EXPECTED = rows("TIME WHO:* WHERE");

    @TempDir
    private Path folder = Path.of("");

    private final List<AccessLogConfiguration> mappings = new ArrayList<>();
    private List<String> warnings = List.of();

    private static List<String> rows(String template) {
        return IntStream.range(0, 6)
                .mapToObj(i -> template.replace("FIELDS", FIELDS)
                        .replace("TIME", "2026-01-01T0" + i + ":00:00Z")
                        .replace("THEN", "2026-02-01T00:00:00Z")
                        .replace("WHO", "c" + i % 3)
                        .replace("WHERE", REGIONS.get(i % 2).name())
                        .replace('\'', '"'))
                .toList();
    }

    private static String page(String wrapper, List<String> records) {
        return rows(wrapper).get(0).replace("ALL", String.join(",", records));
    }

    private static String asText(String json) {
        return new ObjectMapper().valueToTree(json).toString();
    }

    private static String describe(AccessEvent access) {
        return Instant.ofEpochMilli(access.getTimestamp()) + " " + access.getCustomerId() + ":" + access.getItemId()
                + " " + access.getRegion();
    }

    private List<String> read(String log, AccessLogConfiguration given) throws IOException {
        List<String> found = new ArrayList<>();
        LogFile file =
                LogFile.parse(Files.writeString(folder.resolve("log"), log).toString());
        try (LogFiles files =
                new LogFiles(new ReadOptions(given, Map.of(), List.of(), List.of(), false, UTF_8), new SkippedRows())) {
            files.read(List.of(file), mappings::add, access -> found.add(describe(access)));
            warnings = files.warnings();
        }
        return found;
    }

    private void assertRead(String log) throws IOException {
        assertRead(EXPECTED, log, AccessLogConfiguration.NONE);
        assertEquals(List.of(), warnings, log);
    }

    private void assertRead(List<String> expected, String log, AccessLogConfiguration given) throws IOException {
        assertEquals(expected, read(log, given), log);
        List<String> ofJob = new ArrayList<>();
        new AccessRecords(mappings.getLast(), REGIONS, new AccessEventDecoder(SchemaSource.NONE))
                .read("access-logs", log.getBytes(UTF_8), access -> ofJob.add(describe(access.orElseThrow())));
        assertEquals(expected, ofJob, log);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'timed_out':false,'hits':{'total':{'value':6},'hits':[ALL]}}        | {'_id':'1767258000000','_source':{FIELDS}}
            {'exported_time':'THEN','data':[ALL]}                                | {FIELDS}
            {'timestamp':'THEN','account':'me','region':'us-east','data':[ALL]}  | {FIELDS}
            {'errors':[{'time':'THEN'}],'data':[ALL],'links':[{'customer':'x'}]} | {FIELDS}
            {'data':{'log':{'edges':[ALL]}}}                                     | {'node':{'createdAt':'TIME','tenant':'WHO','region':'WHERE'}}
            {'pages':[{'events':[]},{'time':'THEN','events':[ALL]}]}             | {FIELDS}
            {'time':'THEN','groups':[ALL]}                                       | {'tenant':'WHO','region':'WHERE','scopes':[{'events':[{'ts':'TIME'}]}]}
            {'data':[ALL]}                                                       | {FIELDS,'hops':[{'time':'THEN'},{'time':'THEN'}]}
            [{'data':[[ALL],[]]}]                                                | {FIELDS}
            [ALL]                                                                | {FIELDS,'trace':{'hops':[{'time':'THEN'},{'time':'THEN'}]}}
            """)
    void aBatchIsFoundAtAnyDepthAndInAnyLayout(String wrapper, String record) throws IOException {
        List<String> records = rows(record);
        String whole = page(wrapper, records);
        assertRead(whole);
        assertRead(new ObjectMapper().readTree(whole).toPrettyString());
        assertRead(page(wrapper, records.stream().map(one -> "\n" + one).toList()));
        assertRead(String.join(
                "\n",
                page(wrapper, List.of()),
                page(wrapper, records.subList(0, 1)),
                page(wrapper, records.subList(1, 6))));
    }

    @Test
    void aBatchIsFoundInATextAnEnvelopeAndAContainersLine() throws IOException {
        String batch = page("{'events':[ALL]}", rows("{FIELDS}"));
        String message = page("{'Messages':[{'Body':ALL}]}", List.of(asText(batch)));
        assertRead(message);
        assertRead(EXPECTED, message, AccessLogConfiguration.NONE.with("envelope", "Messages.Body"));
        assertRead("2026-02-01T00:00:00Z stdout F " + batch);
        assertRead(page(
                "{'lines':[ALL]}",
                rows("{FIELDS}").stream().map(NestedLogsTest::asText).toList()));
    }

    @Test
    void theTimeInFrontOfALineFromLokiIsNoRejectedRecord() throws IOException {
        assertRead(page(
                "{'data':{'result':[{'stream':{'app':'shop'},'values':[ALL]}]}}",
                rows("{FIELDS}").stream()
                        .map(line -> "[\"1767225600000000000\"," + asText(line) + "]")
                        .toList()));
    }

    @Test
    void theFilesOfACloudTrailShareOneMappingAlthoughTheirFieldsDiffer() throws IOException {
        String common = "'eventTime':'TIME','awsRegion':'WHERE','userName':'WHO'";
        Files.writeString(
                folder.resolve("1_CloudTrail_20260101T0800Z_x7Kq.json"),
                page("{'Records':[ALL]}", rows("{" + common + ",'bucket':'b'}")));
        Files.writeString(
                folder.resolve("1_CloudTrail_20260101T0805Z_Bm2w.json"),
                page(
                        "{'Records':[ALL]}",
                        rows("{" + common + ",'userId':'id-WHO'}").subList(0, 1)));

        List<String> customers = new ArrayList<>();
        try (LogFiles files = new LogFiles(ReadOptions.guessing(UTF_8), new SkippedRows())) {
            files.read(
                    LogFile.parse(folder.toString()).expand(),
                    mappings::add,
                    access -> customers.add(access.getCustomerId()));
        }

        assertEquals(List.of("c0", "c1", "c2", "c0", "c1", "c2", "c0"), customers);
    }

    @Test
    void aWriteAmongUnknownMethodsIsFoundInsideABatch() throws IOException {
        String log =
                page("{'data':[ALL]}", rows("{FIELDS,'method':'PROPFIND'}")).replaceFirst("PROPFIND", "PUT");
        assertRead(EXPECTED, log, AccessLogConfiguration.NONE);
        assertEquals(LogField.named("data.method"), mappings.get(0).operationOrNull());
        assertTrue(warnings.toString().contains("That concerns 5 of the records"), warnings::toString);
    }

    @Test
    void theHopsOfAnAccessInAnEnvelopeAreNoBatch() throws IOException {
        assertRead(
                rows("{'ts':'TIME','tenant':'WHO','region':'WHERE','hops':[{'time':'THEN'},{'time':'THEN'}]}").stream()
                        .map(line -> page("{'log':ALL}", List.of(asText(line))))
                        .collect(Collectors.joining("\n")));
    }

    @Test
    void aSecondListOfAccessesIsNamed() throws IOException {
        String log = page("{'failed':[{FIELDS},{FIELDS}],'served':[ALL]}", rows("{FIELDS}"));
        assertRead(EXPECTED, log, AccessLogConfiguration.NONE);
        assertTrue(warnings.toString().contains("the list 'failed' has times too"), warnings::toString);
        assertEquals(
                2,
                read(log, AccessLogConfiguration.NONE.with("time", LogField.named("failed.timestamp")))
                        .size());
    }

    @Test
    void aLineThatIsCutInsideAnArrayCostsNoOtherRecord() throws IOException {
        assertEquals(
                EXPECTED, read("{\"tags\":[\n" + String.join("\n", rows("{FIELDS}")), AccessLogConfiguration.NONE));
    }

    @Test
    void jsonInACellIsGuessedOrOpenedAsAnEnvelope() throws IOException {
        String table =
                "@timestamp,@message\n" + String.join("\n", rows("TIME,'{''tenantId'':''WHO'',''region'':''WHERE''}'"));
        assertRead(table);
        assertEquals(LogField.named("@message.region"), mappings.get(0).regionOrNull());
        assertRead(
                EXPECTED,
                table,
                AccessLogConfiguration.NONE.with("envelope", "@message").with("customer", LogField.named("tenantId")));
        assertEquals("@message", mappings.get(1).envelopeOrNull());
        assertRead("time\tcontext\n" + String.join("\n", rows("TIME\t{'tenant':'WHO','a':1,'region':'WHERE'}")));
    }

    @Test
    void theBodyOfARequestDoesNotOutvoteTheRecordsOwnFields() throws IOException {
        assertRead(String.join(
                "\n",
                rows("{FIELDS,'payload':" + asText("{\"customer_id\":\"x\",\"time\":\"THEN\",\"status\":500}") + "}")));
    }

    @Test
    void optionalFieldsCostNoAccessAndGiveOneNoteEach() throws IOException {
        assertRead(
                EXPECTED,
                "time,tenant,region,item,method\n" + String.join("\n", rows("TIME,WHO,WHERE,,GetCart")),
                AccessLogConfiguration.NONE);
        assertEquals(
                List.of(
                        "Operations that are not known, such as 'GetCart', count as reads. That concerns 6 of the records.",
                        "Accesses without a usable item in the field 'item' count for the customer as a whole, but move no item that has accesses of its own; accessLogs.withoutItem (--without-item) can reject them. That concerns 6 of the records."),
                warnings);
    }

    @Test
    void jsonMayBeTheFirstOrTheOnlyCell() throws IOException {
        assertRead("context\ttime\n" + String.join("\n", rows("{'tenant':'WHO','region':'WHERE'}\tTIME")));
        assertRead(
                "payload\n" + String.join("\n", rows("'{''time'':''TIME'',''tenant'':''WHO'',''region'':''WHERE''}'")));
    }

    @Test
    void aRequestWithoutAStatusIsNotTakenForRefused() throws IOException {
        String refused = "1767225600,scanner,eu-west,403\n".repeat(60);
        assertRead("time,tenant,region,status\n" + refused + String.join("\n", rows("TIME,WHO,WHERE,")));
    }

    @Test
    void theItemIsFoundInsideABatch() throws IOException {
        assertRead(
                rows("TIME WHO:cart WHERE"),
                page("{'data':[ALL]}", rows("{FIELDS,'item':'cart'}")),
                AccessLogConfiguration.NONE);
    }
}
