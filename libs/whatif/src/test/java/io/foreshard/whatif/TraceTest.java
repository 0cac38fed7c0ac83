package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same two accesses, as different programs save them. */
class TraceTest {

    private static final List<Access> EXPECTED = List.of(
            new Access(1_767_254_400_000L, new ItemId("Zoë", "cart,1"), new Region("eu-west"), false),
            new Access(1_767_254_401_000L, new ItemId("Zoë", "cart,2"), new Region("us-east"), true));

    private static final String PLAIN = """
            timestamp_ms,customer_id,region,data_item,operation
            1767254400000,Zoë,eu-west,"cart,1",READ
            1767254401000,Zoë,us-east,"cart,2",WRITE
            """;

    @TempDir
    private Path folder = Path.of("");

    private AccessLog read(byte[] content) throws IOException {
        return AccessLog.read(Files.write(folder.resolve("log"), content), UTF_8, line -> {});
    }

    private AccessLog read(String content) throws IOException {
        return read(content.getBytes(UTF_8));
    }

    private String refusal(byte[] content) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> read(content))
                .getMessage());
    }

    @SuppressWarnings("StringConcatToTextBlock") // the ends of the lines differ
    @ParameterizedTest
    @ValueSource(
            strings = {
                PLAIN,
                "\uFEFF" + PLAIN,
                "TIMESTAMP_MS, Customer_ID ,region,data_item,Operation\n1767254400000, Zoë ,eu-west,\"cart,1\",get\n"
                        + "1767254401000,Zoë,us-east,\"cart,2\",SET\n,,,,\n",
                "timestamp_ms;customer_id;region;data_item;operation\r\n1767254400000.0;Zoë;eu-west;cart,1;\r\n"
                        + "1767254401000.0;Zoë;us-east;cart,2;write\r\n\r\n",
                "region\tbytes\toperation\tdata_item\tcustomer_id\ttimestamp_ms\nus-east\t5\tWRITE\tcart,2\tZoë\t1767254401000\n"
                        + "eu-west\t5\tREAD\tcart,1\tZoë\t1767254400000\n",
                "\"timestamp\",\"customerId\",\"region\",\"itemId\",\"operation\"\n"
                        + "\"2026-01-01T08:00:00Z\",\"Zoë\",\"eu-west\",\"cart,1\",\"READ\"\n"
                        + "\"2026-01-01 09:00:01+01:00\",\"Zoë\",\"us-east\",\"cart,2\",\"WRITE\"\n",
                "{\"customerId\":\"Zoë\",\"itemId\":\"cart,2\",\"timestamp\":1767254401000,\"region\":\"us-east\",\"operation\":\"WRITE\"}\n"
                        + "{\"customerId\":\"Zoë\",\"itemId\":\"cart,1\",\"timestamp\":1767254400000,\"region\":\"eu-west\"}\n",
                "\n [{\"customerId\":\"Zoë\",\"itemId\":\"cart,1\",\"timestamp\":\"1767254400000\",\"region\":\"eu-west\"}, "
                        + "{\n  \"customerId\": \"Zoë\",\n  \"itemId\": \"cart,2\",\n  \"more\": {\"a\": \"}\"},\n"
                        + "  \"timestamp\": 1767254401000,\n  \"region\": \"us-east\",\n  \"operation\": \"write\"\n}]",
            })
    void theFormDoesNotMatter(String content) throws IOException {
        AccessLog log = read(content);
        assertEquals(EXPECTED, log.accesses());
        assertEquals(0, log.skipped().count(), log.skipped()::toString);
    }

    @Test
    void rowsThatAreNoAccessAreCountedAndDoNotStopTheRest() throws IOException {
        String good =
                "{\"customerId\":\"Zoë\",\"itemId\":\"cart,1\",\"timestamp\":1767254400000,\"region\":\"eu-west\"}\n";
        String nowhere = good.replace("eu-west", "?");
        AccessLog log = read(good + nowhere + "127.0.0.1 - GET /\n" + "{\"customerId\":\"cut\n" + good + nowhere);
        assertEquals(2, log.accesses().size());
        assertEquals(4, log.skipped().count());
        String report = log.skipped().toString();
        assertTrue(report.contains("line 2: region '?' is not the name of a region"), report);
        assertTrue(report.contains("; 1 more row like it: 6"), report);
        assertTrue(report.contains("line 3: the line '127.0.0.1 - GET /' is not JSON"), report);
        assertTrue(report.contains("line 4: malformed JSON"), report);

        AccessLog table = read(PLAIN + "1767254402000,Zoë,us-east,x,SCAN\nsoon,a,b,c,\n");
        assertEquals(EXPECTED, table.accesses().subList(0, 2));
        assertEquals(3, table.accesses().size(), "an unknown operation costs no access");
        assertEquals(1, table.skipped().count());
        assertTrue(table.skipped().toString().contains("line 5: the time is 'soon'"), table.skipped()::toString);
    }

    @Test
    void timesInAnotherUnitAreConverted() throws IOException {
        for (String zeros : List.of("", "000000", "000000000")) {
            assertEquals(EXPECTED, read(PLAIN.replace("000,Z", zeros + ",Z")).accesses());
        }
    }

    @Test
    void aTraceThatBeginsAtZeroStaysInMilliseconds() throws IOException {
        AccessLog log = read("timestamp_ms,customer_id,region,data_item\n0,a,eu,x\n1767254400,a,eu,x\n");
        assertEquals(
                List.of(0L, 1_767_254_400L),
                log.accesses().stream().map(Access::timestampMillis).toList());
    }

    @Test
    void theDayNumbersOfASpreadsheetAreNotTakenForMilliseconds() {
        String table = "time,customer,region\n46023,a,eu\n46023.25,a,us\n";
        assertTrue(refusal(table.getBytes(UTF_8)).contains("line 2: the time is '46023'"));
    }

    @Test
    void aStrayPlaceDoesNotMergeTheRegionsOfACloud() throws IOException {
        String rows = "1767254400,a,eu-west-1\n1767254400,a,eu-west-2\n".repeat(10) + "1767254400,a,US\n";
        assertEquals(
                "[eu-west-1, eu-west-2, us]",
                read("time,customer,region\n" + rows).regions().toString());
    }

    @Test
    void theTimeInsideAnEnvelopeCountsAndNotTheShippers() throws IOException {
        AccessLog log = read("""
                {"timestamp":"2026-05-05T00:00:00Z","cloud":{"region":"eu-west"},"log":\
                "10.0.0.1 - acme [01/Jan/2026:08:00:00 +0000] \\"PUT / HTTP/1.1\\" 200 1 \\"-\\" \\"-\\"\\n"}
                """);
        assertEquals(
                List.of(new Access(1_767_254_400_000L, new ItemId("acme", "*"), new Region("eu-west"), true)),
                log.accesses());
    }

    @Test
    void whatIsNoLogIsNamed() throws IOException {
        assertTrue(refusal(new byte[0]).endsWith("log holds no accesses"));
        assertTrue(refusal("when,who\n1,2\n".getBytes(UTF_8))
                .contains("line 2: the fields are when, who\nWhich one holds the customer?"));
        assertTrue(refusal(new byte[] {'P', 'K', 3, 4, 0}).endsWith("is a zip file; unpack it first"));
        byte[] cut = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, 0, 1};
        assertTrue(refusal(cut).contains("is a damaged gzip file"), refusal(cut));
    }

    @Test
    void strayQuotesNeitherEndTheReadingNorHideOtherRows() throws IOException {
        for (List<String> items : List.of(List.of("\"open", "b"), List.of("\"a\"b", "c"), List.of("5\"", "b", "7\""))) {
            StringBuilder text = new StringBuilder("timestamp_ms,customer_id,region,data_item\n");
            items.forEach(
                    item -> text.append("1767571200000,c,eu,").append(item).append('\n'));
            AccessLog log = AccessLog.read(Files.writeString(folder.resolve("quotes.csv"), text), UTF_8, line -> {});
            assertEquals(
                    items,
                    log.accesses().stream()
                            .map(access -> access.item().itemId())
                            .toList());
        }
    }
}
