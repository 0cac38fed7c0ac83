package io.foreshard.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.core.Region;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.SchemaSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The analyzer's reader, with a line of nginx. */
class AddressDatabaseTest {

    @TempDir
    private Path folder = Path.of("");

    private static String regionOf(String address, Path database) {
        AccessLogConfiguration mapping = AccessLogConfiguration.NONE
                .with("customer", LogField.named("remote_user"))
                .with("region", LogField.named("remote_addr"))
                .with("aliases", Map.of(new Region("sa-east"), List.of("192.0.2.99")))
                .with("addressDatabase", database.toString());
        String line = address + " - ann [01/Jan/2026:08:00:00 +0000] \"GET / HTTP/1.1\" 200 5";
        StringBuilder found = new StringBuilder();
        new AccessRecords(mapping, Places.areas(), new AccessEventDecoder(SchemaSource.NONE))
                .read(
                        "access-logs",
                        line.getBytes(UTF_8),
                        result -> result.ifDecodedOrElse(
                                event -> found.append(event.getRegion()), why -> found.append(why.reason())));
        return found.toString();
    }

    private Path ranges(String rows) throws IOException {
        return Files.writeString(folder.resolve("ranges.csv"), rows);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "192.0.2.0,192.0.2.255,JP",
                "\"3221225984\",\"3221226239\",\"JP\",\"Japan\"",
                "network;country\r\n192.0.2.0/24;jp\r\n",
                "192.0.2.0/24,Japan,JP,Asia,AS",
                "192.0.2.0,192.0.2.255,AS,JP,Tokyo,Tokyo,35.6,139.7",
                "192.0.2.0/24,ap-northeast"
            })
    void rangesIncludeBothEndsAndGiveWayToAliases(String rows) throws IOException {
        Path file = ranges(rows + "\n2001:db8::/32,DE\n");

        assertEquals(
                List.of("UNKNOWN_REGION", "ap-northeast", "sa-east", "ap-northeast", "UNKNOWN_REGION", "eu-central"),
                Stream.of(
                                "192.0.1.255",
                                "192.0.2.0",
                                "192.0.2.99",
                                "::ffff:192.0.2.255",
                                "192.0.3.0",
                                "2001:db8:ffff::1")
                        .map(address -> regionOf(address, file))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "192.0.2.0/24,JP\n192.0.2.8/29,DE",
                "192.0.2.0/24,JP\n192.0.3,DE",
                "network,geoname_id\n192.0.2.0/24,1861060"
            })
    void aFileThatWouldBeMisreadIsRefused(String rows) throws IOException {
        Path file = ranges(rows);
        assertThrows(IllegalArgumentException.class, () -> regionOf("192.0.2.1", file));
    }

    @Test
    void rangesFollowTheirByteOrderMarkAndOnlyThePlaceMustBeValidText() throws IOException {
        Path file = ranges("");
        assertEquals("ap-northeast", regionOf("192.0.2.1", Files.writeString(file, "192.0.2.0/24,JP", UTF_16)));
        assertEquals(
                "ap-northeast", regionOf("192.0.2.1", Files.writeString(file, "192.0.2.0/24,JP,Tôkyô", ISO_8859_1)));

        Files.writeString(file, "network,country\n192.0.2.0/24,México", ISO_8859_1);
        assertEquals(
                "the address database " + file
                        + " cannot be read: the place in line 2 has bytes that are not valid text; convert the file to UTF-8",
                assertThrows(IllegalArgumentException.class, () -> regionOf("192.0.2.1", file))
                        .getMessage());
    }

    /** The file is written by the format's specification. Its tree has one node, which puts the upper half of IPv4 at 122 degrees west. */
    @Test
    void anMmdbFileGivesCountriesAndTheAmericanWest() throws IOException {
        String tree = "000001" + "000011" + "00".repeat(16);
        String data = "e2" + text("country") + "e1" + text("iso_code") + text("US") + text("location") + "e1"
                + text("longitude") + "68c05e800000000000";
        String metadata = "abcdef" + text("MaxMind.com").substring(2) + "e9" + text("node_count") + "c101"
                + text("record_size") + "a118" + text("ip_version") + "a104" + text("database_type") + text("test")
                + text("languages") + "0004" + text("description") + "e0" + text("build_epoch") + "010201"
                + text("binary_format_major_version") + "a102" + text("binary_format_minor_version") + "a0";
        Path file = Files.write(folder.resolve("world.mmdb"), HexFormat.of().parseHex(tree + data + metadata));

        assertEquals("us-west", regionOf("192.0.2.1", file));
        assertEquals("UNKNOWN_REGION", regionOf("10.0.0.1", file));
        assertEquals("UNKNOWN_REGION", regionOf("fd00::1", file));
    }

    private static String text(String value) {
        return Integer.toHexString(0x40 + value.length()) + HexFormat.of().formatHex(value.getBytes(UTF_8));
    }
}
