package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broken row or object is reported with its line, and costs no other. In the logs, a tilde is a line break and an apostrophe is a quote. */
class BrokenRowsTest {

    @TempDir
    private Path folder = Path.of("");

    private void assertRead(String log, String customers, String report) throws IOException {
        String text = log.replaceAll("<([a-z])>", "{'time':1767254400,'customer':'$1','region':'eu'}")
                .replace("@", "1767254400")
                .replace('\'', '"');
        for (String lineEnd : new String[] {"\n", "\r\n"}) {
            AccessLog read = AccessLog.read(
                    Files.writeString(folder.resolve("log"), text.replace("~", lineEnd)), UTF_8, line -> {});
            assertEquals(
                    customers,
                    read.accesses().stream()
                            .map(access -> access.item().customerId())
                            .collect(Collectors.joining()));
            assertEquals(1, read.skipped().count(), read.skipped()::toString);
            assertTrue(read.skipped().toString().contains(report), read.skipped()::toString);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            <a>~{'time':17,'cust~<b>~<c>                          | 2
            <a>~{'time':~<b>~<c>                                  | 2
            <a>~{'hops':[{'x':1},{'x':2},~<b>~  <c>               | 2
            <a>~<b>~<c>~{'time':                                  | 4
            [<a>,{'time':oops},<b>,<c>]                           | 1
            [<a>, {'customer':'cut, <b>, <c>]                     | 1
            [<a>,<b>,<c>,{'time':17                               | 1
            <a>{'time':oops}<b><c>                                | 1
            [~  <a>,~  {~    'x': oops,~    'y': 1~  },~  <b>,<c>] | 3
            [ {~'time':@,~'customer':'a','region':'eu'~}, {~'x' 1,~'y':1~}, <b>, <c> ] | 4
            """)
    void jsonContinuesBehindABrokenObject(String log, int line) throws IOException {
        assertRead(log, "abc", "log line " + line + ": malformed JSON");
    }

    @Test
    void anObjectThatIsTooLongCostsNoOther() throws IOException {
        String half = "x".repeat(9_000_000);
        assertRead(
                "<a>~{'x':'" + half + "',~'y':'" + half + "'~}~<b>",
                "ab",
                "line 2: the object has more than 16 million characters");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            @,a,eu,'x~y'~@,'Acme, Inc,eu,z~@,b,eu,z~@,c,eu,z       | 4
            @,a,eu,'x'~'@','cu~'@','b','eu','z'~'@','c','eu','y~z' | 3
            @,a,eu,'x' y~@,b,eu,5' disk~@,c,eu,z~@,'cu             | 5
            """)
    void aRowWhoseStrayQuoteShiftsItsColumnsIsLeftOut(String rows, int line) throws IOException {
        assertRead("time,customer,region,note~" + rows, "abc", "log line " + line + ": the row ");
    }

    @Test
    void twoStrayQuotesThatAreFarApartEncloseNoCell() throws IOException {
        assertRead(
                "time,customer,region,note~@,'a~" + "@,b,eu,z~".repeat(300) + "@,c,eu,5'",
                "b".repeat(300) + "c",
                "line 2: the row ");
    }
}
