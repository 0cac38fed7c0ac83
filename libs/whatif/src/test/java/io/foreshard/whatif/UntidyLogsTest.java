package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user reads who gives what-if a log that was not made for it. */
class UntidyLogsTest {

    private static final String HAPROXY = """
            Jan  1 08:00:00 lb haproxy[1]: Proxy web started.
            Jan  1 08:00:01 lb haproxy[7]: 192.0.2.7:50000 [01/Jan/2026:08:00:01.250] web shop/a 0/0/1/2/3 200 51 - - ---- \
            1/1/0/0/0 0/0 {Shop/1.0 (Linux; x64; en)} "GET /tenants/acme/cart HTTP/1.1"
            """;

    @TempDir
    private Path folder = Path.of("");

    private String printed = "";

    private void run(int exitCode, String log, String... flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add(Files.writeString(folder.resolve("log"), log).toString());
        arguments.add("--html=" + folder.resolve("page.html"));
        StringWriter text = new StringWriter();
        int actual = WhatIf.commandLine()
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(arguments.toArray(String[]::new));
        printed = text.toString();
        assertEquals(exitCode, actual, printed);
    }

    /** Returns a table of one customer with an access each minute, and with more columns. */
    private static String table(String columns, String... rows) {
        StringBuilder text = new StringBuilder("time,customer," + columns + "\n");
        for (int i = 0; i < rows.length; i++) {
            text.append(1_767_254_400 + 60 * i).append(",acme,").append(rows[i]).append('\n');
        }
        return text.toString();
    }

    private void assertPrintedInOrder(String... parts) {
        int from = 0;
        for (String part : parts) {
            from = printed.indexOf(part, from);
            assertTrue(from >= 0, part + " is missing from\n" + printed);
        }
    }

    private void assertNotPrinted(String part) {
        assertFalse(printed.contains(part), printed);
    }

    @Test
    void everydayNamesAndLongCodesAreCountries() throws IOException {
        run(0, table("country", "Germany", "USA", "UK", "IND"));
        assertPrintedInOrder(
                "countries: IND as ap-south; UK as eu-west; USA as us-east.",
                "The accesses come from ap-south, eu-central, eu-west, us-east.");
        assertNotPrinted("Warning");
    }

    @Test
    void theFieldThatMostOftenGivesARegionIsTaken() throws IOException {
        run(0, table("shipRegion,shipCountry", "NULL,France", "\\N,Japan", "n/a,Japan", "RJ,Brazil"));
        assertPrintedInOrder("region: shipCountry", "4 accesses");

        String direct = "{\"time\":1767254400,\"tenant\":\"acme\",\"ClientHost\":\"192.0.2.7\"}\n";
        String proxied = direct.replace("}", ",\"request_X-Real-Ip\":\"192.0.2.8\"}");
        run(0, proxied + direct + direct, "--alias=us-east=192.0.2.0/24");
        assertPrintedInOrder("region: ClientHost", "3 accesses");
    }

    @Test
    void theFieldThatMostOftenGivesACustomerIsTaken() throws IOException {
        run(0, "time,org,tenant,region\n1767254400,a,NULL,eu\n1767254401,b,,eu\n1767254402,c,x,eu\n");
        assertPrintedInOrder("customer: org");
    }

    @Test
    void aFewGapsDoNotOutweighTheBetterName() throws IOException {
        run(0, table("region,country", "NULL,DE") + "1767254460,acme,eu,DE\n".repeat(20));
        assertPrintedInOrder("region: region");
        assertNotPrinted("but this leaves out");
    }

    @Test
    void theVerdictSaysThatMuchWasLeftOut() throws IOException {
        run(0, table("region", "NULL", "eu", "eu", "eu"));
        assertPrintedInOrder(
                "no region: the field 'region' holds 'NULL', which is taken for a missing value",
                "skipped 1 row,",
                "are remote; but this leaves out 25.0 % of the log, which could not be mapped.\n");
        assertNotPrinted("from null");
    }

    @Test
    void statesThatLookLikeCountriesGiveWarnings() throws IOException {
        String states = table("region", "CA", "DE", "CO", "TX");
        run(0, states);
        assertPrintedInOrder(
                "Warning: Which one holds the region? A state or a province is no region",
                "--region region (such as 'CA'");

        run(0, states, "--region=region");
        assertPrintedInOrder("Warning: ", "DE as eu-central; CA, CO as us-east.", "such as 'TX'", "orth it: ");

        run(0, states, "--alias=us-west=CA,CO", "--alias=us-east=DE,TX");
        assertNotPrinted("countries");
    }

    @Test
    void headersThatIisRepeatsAreNoRowsAndMayNameOtherColumns() throws IOException {
        run(0, """
                #Software: Microsoft Internet Information Services 10.0
                #Version: 1.0
                #Date: 2026-01-01 08:00:00
                #Fields: date time cs-uri-stem c-ip
                2026-01-01 08:00:00 /tenants/acme/cart 192.0.2.7
                #Software: Microsoft Internet Information Services 10.0
                #Version: 1.0
                #Date: 2026-01-01 09:00:00
                #Fields: date time c-ip cs-uri-stem
                2026-01-01 09:00:00 192.0.2.7 /tenants/acme/cart
                """, "--alias=us-east=192.0.2.0/24");
        assertPrintedInOrder("2 accesses of 1 item in 1.0 h;");
        assertNotPrinted("skipped");
    }

    @Test
    void oneRegionHasNoDistance() throws IOException {
        run(0, table("region", "eu"));
        assertPrintedInOrder("1 access of 1 item in ", " round trips\n");
        assertNotPrinted("ms apart");

        run(0, table("region", "eu"), "--home=us");
        assertPrintedInOrder("100 ms apart", "round trips of 100 ms");
    }

    @Test
    void cloudFrontNeedsNoHeader() throws IOException {
        run(0, "2026-01-01\t08:00:00\tNRT57-P2\t512\t203.0.113.9\tPUT\tshop.example.com\t/tenants/acme/cart\t200\n");
        assertPrintedInOrder("format: cloudfront", "writes acme:* from ap-northeast at 2026-01-01T08:00:00Z");
    }

    @Test
    void linesOfAnUnknownFormPointToTheFlagThatDescribesThem() throws IOException {
        run(2, HAPROXY);
        assertPrintedInOrder("is not JSON", "give --format with one of combined, alb, cloudfront");
        run(2, "2026-01-01T08:00:00Z,a,b\n");
        assertPrintedInOrder("a table without a header", "give --format");
        run(0, "", "--help");
        assertPrintedInOrder("--format", "combined", "cloudfront", "tsv");

        run(
                0,
                HAPROXY,
                "--format=$syslog]: $client [$time] $details \"$request\"",
                "--time-format=dd/MMM/yyyy:HH:mm:ss.SSS",
                "--alias=us-east=192.0.2.0/24");
        assertPrintedInOrder("reads acme:* from us-east at 2026-01-01T08:00:01.250Z");
    }

    @Test
    void anUnknownHomeGivesAWarningBeforeTheVerdict() throws IOException {
        String log = table("region", "us-east", "eu-west");
        run(0, log, "--home=us-esat");
        assertPrintedInOrder("Warning: --home names us-esat", "The known regions are eu-west, us-east.", "orth it: ");

        Path regions = Files.writeString(folder.resolve("regions.yaml"), "regions: [us-east, eu-west, ap-south]");
        run(0, log, "--home=ap-south", "--config=" + regions);
        assertNotPrinted("Warning");

        Files.writeString(regions, "{regions: [us-east, eu-west], roundTrips: {us-east: {eu-west: 80ms}}}");
        run(2, log, "--home=us-esat", "--config=" + regions);
        assertPrintedInOrder("--home us-esat: expected one of");
    }

    @Test
    void twoPlausibleFieldsAreBothNamedWithTheirFlags() throws IOException {
        run(0, "time,org_id,workspace_id,country\n1767254400,a,x,DE\n1767254401,a,y,JP\n");
        assertPrintedInOrder(
                "Warning: Which one holds the customer?", "--customer org_id (such as 'a')", "--customer workspace_id");

        run(2, table("cloud_region,client_country", "us-east-1,DE", "us-east-1,JP"));
        assertPrintedInOrder("--region cloud_region", "--region client_country");
    }

    @Test
    void theProviderIsNoCustomerAndTheUploadIsNotTheTime() throws IOException {
        run(
                0,
                "server_upload_time,sent,asOrg,user_id,country\n2026-01-02 10:00:00,2026-01-01 08:00:00,a carrier,ann,DE\n");
        assertPrintedInOrder("reads ann:* from eu-central at 2026-01-01T08:00:00Z");
    }

    @Test
    void logfmtAndThePrefixOfKubernetesAreRead() throws IOException {
        String pairs = "at=info msg=\"a \\\"b\\\" tenant=no\" tenant=\"acme inc\" country=JP\n";
        String prefix = "2026-01-01T08:00:00.000000000Z stdout F ";
        for (String log : List.of(
                "ts=2026-01-01T08:00:00Z " + pairs,
                "2026-01-01T08:00:00+00:00 app[web.1]: " + pairs,
                prefix + pairs,
                prefix + "{\"tenant\":\"acme inc\",\"country\":\"JP\"}\n")) {
            run(0, log);
            assertPrintedInOrder("reads acme inc:* from ap-northeast at 2026-01-01T08:00:00Z");
        }
    }

    @Test
    void aLineThatIsTooLongIsReportedUnlessItIsAnArrayOfRecords() throws IOException {
        run(0, table("region", "eu", "x".repeat(17_000_000), "eu"));
        assertPrintedInOrder("line 3: the line has more than 16 million characters", "skipped 1 row, read 2");

        String record = "{\"time\":1767254400,\"tenant\":\"acme\",\"region\":\"eu\",\"note\":\""
                + "a,\\\"},{".repeat(1300) + "\"}";
        run(0, "[" + String.join(",", Collections.nCopies(2000, record)) + "]");
        assertPrintedInOrder("2,000 accesses");
    }

    @Test
    void aDateWithoutPunctuationIsNoNumberOfMilliseconds() throws IOException {
        run(0, "TIMESTAMP,USER_ID,country\n20260101080000.250,ann,DE\n");
        assertPrintedInOrder("at 2026-01-01T08:00:00.250Z");
    }

    @Test
    void aFieldThatMostRecordsLackIsNotTakenInSilence() throws IOException {
        run(0, "time,tenant,who,country\n1767254400,x,a,DE\n1767254401,,b,DE\n1767254402,,c,DE\n");
        assertPrintedInOrder("Warning: ", "missing from most records", "--customer tenant");

        run(0, table("event_time,country", "1767254400,DE", ",DE", ",DE"));
        assertPrintedInOrder("time: time", "3 accesses");
    }

    private static String logOfCase(String name) throws IOException {
        return Files.readString(Path.of("src/test/resources/cases", name));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            two-regions.jsonl    | region         | reads t0:* from us-east-1 | --region home_region
            origin-country.jsonl | origin_country | reads t0:* from eu-west   | --region origin_country
            canada-germany.csv   | region         | reads acme:* from us-east | --alias us-west=CA,WA
            """)
    void aDoubtfulRegionIsTakenWithTheQuestionAsAWarning(String file, String field, String first, String advice)
            throws IOException {
        run(0, logOfCase(file));
        assertPrintedInOrder(
                "region: " + field + "\n", first, "Warning: Which one holds the region?", advice, "orth it: ");
        assertNotPrinted("skipped");

        run(0, logOfCase(file), "--region=" + field);
        assertNotPrinted("Which one");
    }

    @Test
    void aCountryStillComesBeforeUnknownNamesAndNoneIsStillNoCustomer() throws IOException {
        run(0, logOfCase("dc-and-country.jsonl"));
        assertPrintedInOrder("region: country");

        run(0, logOfCase("named-none.csv"));
        assertPrintedInOrder("no customer: the field 'customer' holds 'none', which is taken for a missing value");
        assertNotPrinted("is empty");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            time,customer,region,country                     | @,a,eu-west,DE | @,b,eu-west,JP | region: region
            time,customer,client_region,home_region          | @,a,eu,us      | @,b,us,us      | region: client_region
            time,customer,origin_country,destination_country | @,a,DE,US      | @,b,JP,US      | region: origin_country
            time,customer,country,card_country               | @,a,DE,US      | @,b,JP,FR      | region: country
            time,customer,geo_region                         | @,a,north      | @,b,south      | region: geo_region
            time,user_id,account_id,region                   | @,a,x,eu       | @,b,x,us       | customer: user_id
            time,tenant,user,region                          | @,a,x,eu       | @,a,y,us       | customer: tenant
            time,kubernetes.labels.tenant,region             | @,a,eu         | @,b,us         | customer: kubernetes.labels.tenant
            time,user,region                                 | @,anonymous,eu | @,b,us         | customer: user
            session_time,customer,region                     | @,a,eu         | @,b,us         | time: session_time
            start_time,end_time,customer,region              | @,1767259999,a,eu | @,1767259999,b,us | time: start_time
            """)
    void otherDoubtfulFieldsAreTakenWithAWarning(String header, String first, String second, String taken)
            throws IOException {
        run(0, String.join("\n", header, first, second, "").replace("@", "1767254400"));
        assertPrintedInOrder(taken + "\n", "2 accesses");
        assertPrintedInOrder("Warning: Which one holds the " + taken.substring(0, taken.indexOf(':')) + "?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            time,asOrg,region                             | @,a,eu       | @,b,us
            time,is_customer,region                       | @,true,eu    | @,false,us
            time,customer,server_region,client_region     | @,a,eu,us    | @,b,us,eu
            time,customer,geo_region,country,card_country | @,a,NY,US,DE | @,b,TX,US,JP
            """)
    void aFieldThatIsClearlyWrongIsNotTaken(String header, String first, String second) throws IOException {
        run(2, String.join("\n", header, first, second, "").replace("@", "1767254400"));
        assertPrintedInOrder("Which one holds the ");
    }

    @Test
    void aDoubtfulFileThatAFolderBringsAlongIsLeftOut() throws IOException {
        Path more = Files.createDirectory(folder.resolve("more"));
        Files.writeString(more.resolve("customers.csv"), "customer,signup_date,billing_country\nacme,1767254400,DE\n");
        run(0, table("region", "eu", "us"), more.toString());
        assertPrintedInOrder("2 accesses");
        assertPrintedInOrder("leaves out 1 file");
    }

    @Test
    void filesWithSimilarNamesAndOtherFieldsHaveTheirOwnMappings() throws IOException {
        Path other =
                Files.writeString(folder.resolve("log2"), "{\"time\":1767254400,\"org\":\"a\",\"region\":\"eu\"}\n");
        run(0, "{\"time\":1767254460,\"tenant\":\"b\",\"region\":\"us\"}\n", other.toString());
        assertPrintedInOrder("customer: org", "customer: tenant", "2 accesses");
    }

    @Test
    void aTableWhoseFirstColumnHoldsPairsIsNoLogfmt() throws IOException {
        run(
                0,
                "labels,time,customer,region\napp=shop tier=web,1767254400,acme,eu\napp=shop tier=db,1767254460,acme,us\n");
        assertPrintedInOrder("format: csv", "2 accesses");

        run(0, "Started with web, db, cache\n" + "time=1767254400 tenant=acme region=eu\n".repeat(2));
        assertPrintedInOrder("format: logfmt", "2 accesses");
    }
}
