package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.whatif.analyze.Analyze;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** How the bytes of a file become text. */
class EncodingsTest {

    private static final String LOG = "time,customer,region\r\n1767254400,Иван,eu\r\n1767254460,Инна,us\r\n";
    private static final List<String> CUSTOMERS = List.of("Иван", "Инна");

    @TempDir
    private Path folder = Path.of("");

    private List<String> customers(byte[] content, Charset encoding) throws IOException {
        AccessLog log = AccessLog.read(Files.write(folder.resolve("log"), content), encoding, line -> {});
        assertEquals(0, log.skipped().count(), log.skipped()::toString);
        return log.accesses().stream().map(access -> access.item().customerId()).toList();
    }

    private String refusal(byte[] content) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> customers(content, UTF_8))
                        .getMessage())
                .replace(folder + "/", "");
    }

    private static byte[] packed(byte[]... members) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte[] member : members) {
            try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
                gzip.write(member);
            }
        }
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aByteOrderMarkNamesTheEncodingWhateverTheFlagSays(Charset encoding) throws IOException {
        byte[] marked = ("\uFEFF" + LOG).getBytes(encoding);
        assertEquals(CUSTOMERS, customers(marked, UTF_8));
        assertEquals(CUSTOMERS, customers(packed(marked), ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aWideEncodingWithoutAMarkHasToBeNamed(Charset encoding) throws IOException {
        assertTrue(refusal(LOG.getBytes(encoding)).endsWith("name its encoding, such as --encoding UTF-16LE"));
        assertEquals(CUSTOMERS, customers(LOG.getBytes(encoding), encoding));
    }

    @ParameterizedTest
    @CsvSource({"customer, acme, äcme", "item, cart, cärt", "region, us, üs"})
    void badBytesInANameStopTheReplay(String role, String good, String bad) {
        String log = "time,customer,item,region\n1767254400,a,b,eu\n1767254460,acme,cart,us\n";
        assertEquals(
                "log line 3: the " + role + " in '" + bad.replaceAll("[äü]", "\uFFFD")
                        + "' has bytes that are not valid"
                        + " text; convert the log to UTF-8, or name its encoding, such as --encoding windows-1252",
                refusal(log.replace("," + good, "," + bad).getBytes(ISO_8859_1)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "time,customer,region,GrXXe\n1767254400,Zoë,eu,\"cafX\"\n",
                "{\"time\":1767254400,\"customer\":\"Zoë\",\"GrXXe\":\"cafX\",\"region\":\"eu\"}\n"
            })
    void badBytesInAnotherFieldChangeNothing(String log) throws IOException {
        byte[] mixed =
                new String(log.getBytes(UTF_8), ISO_8859_1).replace('X', 'é').getBytes(ISO_8859_1);
        assertEquals(List.of("Zoë"), customers(mixed, UTF_8));
        assertTrue(run(WhatIf.commandLine(), 0, "--json=" + folder.resolve("result.json"))
                .contains("reads Zoë:*"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            --only=site ~ Berlin|München; filtered field
            --only=site ~ ^\\p{L}+$;      filtered field
            --customer=site ~ ^(\\p{L}+)$; customer
            """)
    void aPatternThatFailsOnBadBytesDoesNotShortenTheLog(String flag, String role) throws IOException {
        String log = "time,customer,region,site\n1767254400,a,eu,Berlin\n1767254460,b,us,München\n";
        Files.writeString(folder.resolve("log"), log, ISO_8859_1);

        String refusal = run(WhatIf.commandLine(), 2, flag);

        assertTrue(refusal.contains("line 3: the " + role + " in 'M\uFFFDnchen'"), refusal);
        run(WhatIf.commandLine(), 0, flag, "--encoding=windows-1252");
    }

    @Test
    void aFilterThatExcludesALineInAnyEncodingStillDoes() throws IOException {
        String log = "time,customer,region,site\n1767254400,a,eu,Berlin\n1767254460,b,us,München\n";
        Files.writeString(folder.resolve("log"), log, ISO_8859_1);

        run(WhatIf.commandLine(), 0, "--only=site ~ Berlin");
    }

    @Test
    void jsonThatAnotherEncodingBreaksIsSkippedWithThatCause() throws IOException {
        String line = "{\"time\":1767254400,\"customer\":\"a\",\"region\":\"eu\",\"note\":\"%s\"}\n";
        String log = line.formatted("plan").repeat(9) + line.formatted("予定表");
        Files.writeString(folder.resolve("log"), log, Charset.forName("Shift_JIS"));

        String printed = run(WhatIf.commandLine(), 0);

        assertTrue(printed.contains("the log may have another encoding"), printed);
    }

    @Test
    void aColumnWithBadBytesInItsNameIsPrintedAsTextAndItsHeaderMayRepeat() throws IOException {
        String log = "Größe,time,customer,region\n1,1767254400,a,eu\n".repeat(2);
        assertEquals(List.of("a", "a"), customers(log.getBytes(ISO_8859_1), UTF_8));
        String printed = run(WhatIf.commandLine(), 0);
        assertTrue(printed.contains("columns: [Gr\uFFFD\uFFFDe, time, customer, region]"), printed);
    }

    @Test
    void bothCommandsTakeTheEncoding() throws IOException {
        Files.writeString(folder.resolve("log"), LOG, Charset.forName("windows-1251"));
        assertTakesEncoding(WhatIf::commandLine, 2);
        assertTakesEncoding(Analyze::commandLine, 1);
    }

    private void assertTakesEncoding(Supplier<CommandLine> command, int failure) {
        assertTrue(run(command.get(), failure).contains("line 2: the customer in"));
        assertTrue(run(command.get(), 0, "--encoding=windows-1251").contains("reads Иван:*"));
        assertTrue(
                run(command.get(), failure, "--encoding=russian").contains("--encoding russian: expected an encoding"));
    }

    private String run(CommandLine command, int exitCode, String... flags) {
        String[] arguments = Arrays.copyOf(flags, flags.length + 2);
        arguments[flags.length] = "--html=" + folder.resolve("page.html");
        arguments[flags.length + 1] = folder.resolve("log").toString();
        StringWriter text = new StringWriter();
        int actual = command.setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(arguments);
        assertEquals(exitCode, actual, text::toString);
        return text.toString();
    }

    @Test
    void theHoleOfATruncatedLogAndTheMarksOfJoinedFilesAreNoText() throws IOException {
        String log = "\0".repeat(17_000_000) + LOG + "\uFEFF" + LOG;
        assertEquals(List.of("Иван", "Иван", "Инна", "Инна"), customers(log.getBytes(UTF_8), UTF_8));
    }

    /** Only a cut between the members leaves a whole gzip file. */
    @Test
    void joinedGzipFilesAreReadWholeAndNoCutGoesUnnoticed() throws IOException {
        byte[] first = LOG.getBytes(UTF_8);
        byte[] joined = packed(first, "1767254520,Олег,eu\n".getBytes(UTF_8));
        assertEquals(List.of("Иван", "Инна", "Олег"), customers(joined, UTF_8));
        for (int length = 2; length < joined.length; length++) {
            if (length != packed(first).length) {
                String refusal = refusal(Arrays.copyOf(joined, length));
                assertTrue(refusal.startsWith("log is a damaged gzip file: "), length + " bytes: " + refusal);
            }
        }
    }

    @Test
    void aLongGzipFileThatIsCutOffOrCorruptIsRefusedToo() throws IOException {
        byte[] whole = packed("{\"time\":1767254400,\"customer\":\"a\",\"region\":\"eu\"}\n"
                .repeat(5000)
                .getBytes(UTF_8));
        assertEquals("log is a damaged gzip file: it is cut off", refusal(Arrays.copyOf(whole, whole.length - 20)));
        whole[whole.length - 6]++;
        assertTrue(refusal(whole).startsWith("log is a damaged gzip file: "));
    }

    @ParameterizedTest
    @CsvSource({"28b52ffd, a zstd file", "425a6839, a bzip2 file", "fd377a585a00, an xz file", "04224d18, an lz4 file"})
    void otherCompressionIsNamed(String start, String kind) {
        assertEquals(
                "log is " + kind + "; unpack it first", refusal(HexFormat.of().parseHex(start + "0102")));
    }
}
