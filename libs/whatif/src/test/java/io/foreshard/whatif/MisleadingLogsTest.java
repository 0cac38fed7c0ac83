package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The same 60 accesses in forms that invite a wrong guess. Both customers change their continent after half of them, so half are remote if nothing moves. */
class MisleadingLogsTest {

    private static final String RIGHT_VERDICT = "Worth it: Foreshard would have cut the remote accesses from 50.0 %";
    private static final String REQUEST =
            " - %2$s [%1$td/%1$tb/%1$tY:%1$tT +0000] \"GET /a HTTP/1.1\" 200 5 \"-\" \"shop/1.0\"";

    @TempDir
    private Path folder = Path.of("");

    /** @param row a format of time, customer, country and address */
    private static String log(String header, String row) {
        StringBuilder text = new StringBuilder(header.isEmpty() ? "" : header + "\n");
        for (int i = 0; i < 60; i++) {
            ZonedDateTime time = ZonedDateTime.parse("2026-03-02T08:00:00Z").plusHours(i);
            boolean isInAmerica = i % 2 == i / 30;
            text.append(String.format(
                    Locale.ENGLISH,
                    row + "%n",
                    time,
                    i % 2 == 0 ? "acme" : "birch",
                    isInAmerica ? "US" : "IE",
                    isInAmerica ? "192.0.2.5" : "198.51.100.5"));
        }
        return text.toString();
    }

    private String file(String text) throws IOException {
        return Files.writeString(folder.resolve("log"), text).toString();
    }

    private String run(int exitCode, String... given) {
        List<String> arguments = new ArrayList<>(List.of(given));
        arguments.addAll(List.of(
                "--prices=3",
                "--alias=us-east=192.0.2.0/24",
                "--alias=eu-west=198.51.100.0/24",
                "--html=" + folder.resolve("page.html")));
        StringWriter text = new StringWriter();
        int actual = WhatIf.commandLine()
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(arguments.toArray(String[]::new));
        assertEquals(exitCode, actual, text::toString);
        return text.toString();
    }

    private static void assertReadRightly(String printed) {
        assertTrue(
                printed.contains("acme:* from us-east at 2026-03-02T08:00:00Z") && printed.contains(RIGHT_VERDICT),
                printed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "created_at,login_at; 2024-01-11T10:00:00Z,%1$tFT%1$tTZ",
                "tenant.created_at,started_at; 1700000000,%1$tQ",
                "requested_at; %1$ts",
                "event_date,event_time; %1$tF,%1$tT",
                "date,event_date,event_time; 2020-02-02,%1$tF,%1$tT",
                "time; %1$tY%1$tm%1$td%1$tH",
                "time; %1$tY%1$tm%1$td%1$tH%1$tM"
            })
    void theTimeOfTheAccessIsFound(String columns, String cells) throws IOException {
        assertReadRightly(run(0, file(log(columns + ",customer,country", cells + ",%2$s,%3$s"))));
    }

    @ParameterizedTest
    @CsvSource({"%1$tF %1$tT, EST, true", "%1$tF %1$tT, UTC, false", "%1$tFT%1$tTZ, EST, false"})
    void aColumnOfZonesIsNamedIfTheTimesMayNeedIt(String time, String zone, boolean isNamed) throws IOException {
        String printed = run(0, file(log("time,time_zone,customer,country", time + "," + zone + ",%2$s,%3$s")));

        assertEquals(isNamed, printed.contains("the field time_zone is not read"), printed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "192.0.2.200" + REQUEST + " \"%4$s\"",
                "10.0.0.1" + REQUEST + " rt=0.1 xff=\"%4$s, 10.0.0.2\"",
                "%4$s, 10.0.0.1" + REQUEST,
                "%4$s" + REQUEST + " \"-\"",
                "%4$s" + REQUEST + " 192.0.2.9",
                "%4$s" + REQUEST + " \"192.0.2.9:8080\""
            })
    void theClientIsFoundAmongProxiesAndServers(String row) throws IOException {
        assertReadRightly(run(0, file(log("", row))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web-1  | ",
                "[pod/web-1/app] ",
                "Mar  2 08:00:00 edge app[7]: ",
                "<134>1 %1$tFT%1$tTZ edge app 7 - - "
            })
    void aPrefixDoesNotMatter(String prefix) throws IOException {
        for (String row : List.of("{\"ts\":%1$ts,\"customer\":\"%2$s\",\"country\":\"%3$s\"}", "%4$s" + REQUEST)) {
            String printed = run(0, file(log("", prefix + row)));
            assertReadRightly(printed);
            assertFalse(printed.contains("Warning"), printed);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "2024-01-11T10:00:00Z,%2$s,%3$s; The time in the field 'time' never changes",
                "%1$td%1$tm%1$tY,%2$s,%3$s; The time in the field 'time' gives an implausible year",
                "9%1$tQ,%2$s,%3$s; The time in the field 'time' gives an implausible year",
                "%1$tY%1$tm%1$td,%2$s,%3$s; The time in the field 'time' is only a date",
                "%1$ts,%2$s,US; All accesses come from one region, us-east. The value in the field 'country'",
                "%1$ts,%2$s-%3$s,%3$s; The region in the field 'country' never changes",
                "%1$ts,r%1$ts,%3$s; No customer in the field 'customer' has a second access"
            })
    void aDoubtfulOutcomeIsNamedBeforeTheVerdict(String row, String cause) throws IOException {
        String printed = run(0, file(log("time,customer,country", row)));
        assertTrue(printed.substring(0, printed.indexOf("orth it")).contains("Warning: " + cause), printed);
    }

    @Test
    void recordsWithoutAnItemMoveNoCustomerAwayFromItsItems() throws IOException {
        String header = "time,customer,country,item";
        String polled = file(log(header, "%1$ts,%2$s,US,%n%1$ts,%2$s,IE,cart"));
        assertTrue(run(0, polled, "--home=eu-west").matches("(?s).*by forecast +50.0 % +\\S+ s +0\n.*"));
        assertTrue(run(0, polled, "--without-item=reject").contains("skipped 60 rows, read 60"));
        assertTrue(run(0, polled, "--only=item", "--only=customer ~ acme").contains("leaves out 90 requests"));

        String travelling = run(0, file(log(header, "%1$ts,%2$s,%3$s,%n%1$ts,%2$s,%3$s,cart")));
        assertTrue(travelling.contains("with 4 moves"), travelling);
    }

    /** Nothing is available between the two parts, as in a pipe whose writer opens the next file. */
    @Test
    void theStandardInputIsReadToItsEnd() throws IOException {
        String text = log("time,customer,country", "%1$ts,%2$s,%3$s");
        InputStream original = System.in;
        System.setIn(new SequenceInputStream(packed(text.substring(0, 500)), packed(text.substring(500))));
        try {
            assertReadRightly(run(0, "-"));
        } finally {
            System.setIn(original);
        }
    }

    private static InputStream packed(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    @Test
    void whatCannotBeReadIsNamed() throws IOException {
        assertTrue(run(2, "missing.log", "--config=missing.yaml").contains("no file missing.log"));
        assertTrue(run(2, "-", "eu-west=-").contains("only once"));
        assertTrue(run(2, file("a.csv" + "\0".repeat(252) + "ustar  \0")).contains("is a tar archive"));
    }
}
