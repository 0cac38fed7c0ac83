package io.foreshard.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records as they arrive in Kafka, read by the mapping in a {@code foreshard.yaml}. */
class AccessRecordsTest {

    private static final String DEPLOYMENT = """
            regions: [us-east, eu-west]
            roundTrips: {us-east: {eu-west: 76ms}}
            kafka: {bootstrapServers: "127.0.0.1:9092"}
            etcd: {endpoints: "127.0.0.1:2379"}
            partitions:
              us-east-1: {region: us-east, kind: postgres, host: 127.0.0.1, port: 5432, user: shop, database: shop}
            """;

    private static final String NGINX = """
            accessLogs:
              customer: path ~ ^/tenants/([^/]+)
              region: remote_addr
              aliases: {eu-west: [198.51.100.0/24]}
            """;

    private static final String LINE =
            "198.51.100.8 - - [01/Jan/2026:01:00:00 +0100] \"POST /tenants/acme/cart?a=1 HTTP/1.1\" 200 5 \"-\" \"shop/1.0\"";
    private static final String ACCESS = "acme:* 2026-01-01T00:00:00Z eu-west WRITE";

    private static final String OWN =
            "{\"customerId\":\"a\",\"itemId\":\"b\",\"timestamp\":1767225600000,\"region\":\"eu-west\"}";

    private static final String TWO = "a:* 2026-01-01T00:00:00Z eu-west READ\nb:* 2026-01-01T00:00:00Z eu-west READ";

    @TempDir
    private Path folder = Path.of("");

    private final List<String> notes = new ArrayList<>();

    private AccessRecords records(String yaml) throws IOException {
        Path file = Files.writeString(folder.resolve("foreshard.yaml"), DEPLOYMENT + yaml);
        ForeshardConfiguration configuration = ConfigurationDocument.read(file).toConfiguration(Map.of());
        return new AccessRecords(
                AccessRecords.mappingOf(configuration),
                configuration.regions(),
                new AccessEventDecoder(SchemaSource.NONE),
                notes::add);
    }

    private static String read(AccessRecords records, String topic, byte[] value) {
        List<String> results = new ArrayList<>();
        records.read(
                topic,
                value,
                decoded -> decoded.ifDecodedOrElse(
                        event -> results.add(event.getCustomerId() + ":" + event.getItemId() + " "
                                + Instant.ofEpochMilli(event.getTimestamp()) + " " + event.getRegion() + " "
                                + event.getOperation()
                                + (event.getLatencyMicros() == null ? "" : " " + event.getLatencyMicros())),
                        rejected -> results.add(rejected.reason() + " " + rejected.detail())));
        return String.join("\n", results);
    }

    private String read(String yaml, String line) throws IOException {
        return read(records(yaml), "access-logs", line.getBytes(UTF_8));
    }

    @Test
    void aRejectedRecordKeepsTheRegionThatItsTopicOrItsFieldNames() throws IOException {
        AccessRecords records = records(NGINX + "  envelope: log\n  topics: {us-east: [web-virginia]}");
        List<String> regions = new ArrayList<>();
        AccessRecords.Receiver receiver = new AccessRecords.Receiver() {
            @Override
            public void accept(Decoded<AccessEvent> result) {
                regions.add("none");
            }

            @Override
            public void reject(Decoded<AccessEvent> rejection, Region region) {
                regions.add(region.name());
            }
        };
        String noCustomer = LINE.replace("/tenants", "");
        for (String record : List.of(
                noCustomer,
                "{\"log\":\"" + noCustomer.replace("\"", "\\\"") + "\"}",
                "{\"customerId\":\"a\",\"itemId\":\"b\",\"timestamp\":\"soon\",\"region\":\"us-east\"}",
                LINE.replace("198.51.100.8", "203.0.113.9"),
                "no line of a log")) {
            records.read("access-logs", record.getBytes(UTF_8), receiver);
        }
        records.read("web-virginia", noCustomer.getBytes(UTF_8), receiver);
        records.read("web-virginia", new byte[0], receiver);

        assertEquals(List.of("eu-west", "eu-west", "us-east", "none", "none", "us-east", "us-east"), regions);
    }

    @Test
    void theFormatsOfWebServersNeedNoName() throws IOException {
        assertEquals(ACCESS, read(NGINX, LINE + "\r\n"));
        assertEquals(ACCESS, read(NGINX, LINE + " \"203.0.113.1\" 0.012"), "further fields at the end");
        assertEquals(ACCESS, read(NGINX, LINE.substring(0, LINE.indexOf(" \"-\""))), "the common format");
        assertEquals(ACCESS, read(NGINX, "shop.example.com:443 " + LINE), "Apache's virtual hosts");
        assertEquals(ACCESS, read(NGINX, LINE.replace("a=1", "a=\\\"")), "an escaped quote");
    }

    @Test
    void aLogFormatOfOnesOwnCarriesTheDuration() throws IOException {
        String yaml = """
                accessLogs:
                  format: '$msec|$host|$geoip_country_code|"$request" rt=$request_time'
                  customer: host ~ ^([^.]+)
                  region: geoip_country_code
                  duration: request_time
                """;
        assertEquals(ACCESS + " 12000", read(yaml, "1767225600.000|acme.example.com|FR|\"PUT / HTTP/2.0\" rt=0.012"));
        assertEquals(ACCESS, read(yaml, "1767225600.000|acme.example.com|FR|\"PUT / HTTP/2.0\" rt=-"));
    }

    @Test
    void theLineInAnEnvelopeHasItsOwnTimeAndTheEnvelopesOtherFields() throws IOException {
        String yaml = "accessLogs: {envelope: message, customer: 'path ~ ^/tenants/([^/]+)', region: cloud.region}";
        String envelope = "{\"time\":\"2026-03-03T00:00:00Z\",\"cloud\":{\"region\":\"eu-west-1\"},\"message\":\""
                + LINE.replace("\"", "\\\"") + "\\n\"}";
        assertEquals(ACCESS, read(yaml, envelope));
    }

    @Test
    void refusedRequestsCountOnlyIfTheMappingAsksForThem() throws IOException {
        String notFound = LINE.replace(" 200 ", " 404 ");

        assertEquals(ACCESS, read(NGINX, LINE.replace(" 200 5 ", " 399 404 ")));
        assertEquals("", read(NGINX, LINE.replace(" 200 ", " 400 ")));
        assertEquals("", read(NGINX, LINE.replace(" 200 ", " 503 ").replace("/tenants", "")));
        assertEquals("", read(NGINX + "  only: method ~ POST", notFound));
        assertEquals(ACCESS, read(NGINX + "  countRefused: true", notFound));
        assertEquals(ACCESS, read(NGINX + "  only: status ~ ^[23]|404", notFound));
    }

    /** The names are those of Cloudflare, Traefik, Envoy, CloudFront, Google Cloud, OpenTelemetry, nginx and AWS. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            "EdgeResponseStatus":401,"OriginResponseStatus":200;    false
            "EdgeResponseStatus":200,"CacheResponseStatus":404;     true
            "DownstreamStatus":403;                                 false
            "response_code":"429";                                  false
            "sc-status":"403";                                      false
            "httpRequest":{"status":401};                           false
            "http":{"response":{"status_code":500}};                false
            "upstream_status":502;                                  true
            "target_status_code":502;                               true
            "http":{"status_code":401},"query":{"status":"200"};    false
            "response_code":0;                                      false
            "sc-status":"000";                                      false
            "status":200,"grpc_status":0;                           true
            "status":"open","bytes":404;                            true
            """)
    void theStatusIsFoundUnderTheNamesThatServersGiveIt(String fields, boolean counts) throws IOException {
        String line = "{\"user\":\"acme\",\"time\":1767225600,\"region\":\"eu-west\"," + fields + "}";

        assertEquals(
                counts ? "acme:* 2026-01-01T00:00:00Z eu-west READ" : "", read("accessLogs: {customer: user}", line));
    }

    @Test
    void onlyTakesSeveralFieldsAndACommaSeparatesNone() throws IOException {
        String yaml = NGINX + "  only: ['status ~ ^[23]', 'method ~ POST']";
        assertEquals(ACCESS, read(yaml, LINE));
        assertEquals("", read(yaml, LINE.replace(" 200 ", " 401 ")));
        assertEquals("", read(yaml, LINE.replace("POST", "GET")));
        assertEquals(ACCESS, read(NGINX + "  only: status ~ ^[2,3]", LINE));
    }

    @Test
    void anOptionSaysWhatBecomesOfARecordWithoutAnItem() throws IOException {
        String yaml = NGINX + "  item: path ~ /data/(.+)\n";
        assertEquals(ACCESS, read(yaml, LINE));
        assertEquals(ACCESS, read(yaml + "  withoutItem: customer", LINE));
        assertTrue(read(yaml + "  withoutItem: reject", LINE).startsWith("MISSING_FIELD no item: the pattern"));
        assertEquals(
                ACCESS.replace("*", "cart"), read(yaml + "  withoutItem: reject", LINE.replace("/cart", "/data/cart")));
        assertEquals(ACCESS, read(NGINX + "  withoutItem: reject", LINE), "a mapping that names no item");
    }

    @Test
    void aFilterHidesNoMistakeOfAnotherProducer() throws IOException {
        for (String yaml : List.of(
                "",
                NGINX + "  only: status ~ ^[23]",
                "accessLogs: {customer: user, time: timestamp, region: region, only: status}")) {
            for (String faulty : List.of(OWN.replace("\"itemId\":\"b\",", ""), OWN.replace("Id", "_id"))) {
                assertTrue(read(yaml, faulty).startsWith("MISSING_FIELD"), yaml + faulty);
            }
            assertEquals("42:b 2026-01-01T00:00:00Z eu-west READ", read(yaml, OWN.replace("\"a\"", "42")));
        }
        assertEquals(
                "", read("accessLogs: {customer: user, only: status}", "{\"time\":1767225600,\"msg\":\"started\"}"));
    }

    @Test
    void aRecordThatFitsNeitherTheMappingNorForeshardsJsonIsNotExcluded() throws IOException {
        String yaml = "accessLogs: {customer: user, only: status}";
        for (String line : List.of("{\"time\":1767225600,\"msg\":\"sold\",\"item_id\":7}", "{\"a\":1}")) {
            assertTrue(read(yaml, line).startsWith("MISSING_FIELD"), line);
        }
    }

    @Test
    void aMappingChangesNothingForForeshardsOwnJson() throws IOException {
        String withoutZone = OWN.replace("1767225600000", "\"2026-01-01 00:00:00\"");
        assertTrue(read(NGINX, withoutZone).startsWith("INVALID_FIELD timestamp is"));
        for (String record : List.of(OWN, OWN.replace("600000", "600"), OWN.replace("\"a\"", "\"a:a\""))) {
            assertEquals(read("", record), read(NGINX, record));
        }
    }

    @Test
    void theClientBehindAProxyAndALineBehindSyslogsPrefixAreRead() throws IOException {
        String proxied = LINE.replace("198.51.100.8", "10.0.0.1") + " \"198.51.100.8, 10.0.0.2\"";
        assertEquals(ACCESS, read(NGINX.replace("remote_addr", "http_x_forwarded_for"), proxied));
        assertEquals(ACCESS, read(NGINX, "<190>Jan  1 00:00:00 web nginx: " + LINE));
    }

    @Test
    void theShippingExampleLeavesOutRefusedRequests() throws IOException {
        AccessRecords records = records(Files.readString(Path.of("../../examples/shipping/mapping.yaml")));
        assertEquals(ACCESS, read(records, "nginx-eu-west", LINE.getBytes(UTF_8)));
        assertEquals(
                "",
                read(records, "nginx-eu-west", LINE.replace(" 200 ", " 401 ").getBytes(UTF_8)));
    }

    @Test
    void aTopicStandsForItsRegion() throws IOException {
        AccessRecords records = records(NGINX + "  topics: {us-east: [web-virginia]}");
        assertEquals(ACCESS.replace("eu-west", "us-east"), read(records, "web-virginia", LINE.getBytes(UTF_8)));
    }

    @Test
    void aHeaderIsNoRecordAndABatchIsMany() throws IOException {
        String csv = "accessLogs: {format: csv, separator: ';', columns: [time, who, region], customer: who}";
        assertEquals("", read(csv, "time;who;region"));
        assertEquals("a;b:* 2026-01-01T00:00:00Z eu-west READ", read(csv, "1767225600;\"a;b\";EU-WEST"));
        String record = "{\"timeUnixNano\":\"1767225600000000000\",\"attributes\":[{\"key\":\"tenant\",\"value\":%s}]}";
        String batch = "{\"resourceLogs\":[{\"resource\":{\"attributes\":[{\"key\":\"region\",\"value\":"
                + "{\"stringValue\":\"us-east\"}}]},\"scopeLogs\":[{\"logRecords\":["
                + record.formatted("{\"intValue\":\"7\"}") + "," + record.formatted("{\"stringValue\":\"b\"}")
                + "]}]}]}";
        assertEquals(
                "7:* 2026-01-01T00:00:00Z us-east READ\nb:* 2026-01-01T00:00:00Z us-east READ",
                read("accessLogs: {customer: tenant}", batch));
    }

    @Test
    void everyLineOfARecordIsCountedOrReported() throws IOException {
        String other = LINE.replace("acme", "bolt");
        String both = ACCESS + "\n" + ACCESS.replace("acme", "bolt");
        assertEquals(both, read(NGINX, LINE + "\r\n\r\n" + other + "\n"));
        assertEquals(both, read(NGINX, LINE + "\r" + other));
        assertEquals(
                both + "\nUNKNOWN_ENCODING the line 'cut' is not JSON, nor does it match accessLogs.format",
                read(NGINX, LINE + "\n" + other + "\ncut"));
        String envelope = "{\"message\":\"" + (LINE + "\\n" + other).replace("\"", "\\\"") + "\"}";
        assertEquals(both, read(NGINX + "  envelope: message", envelope));
    }

    @Test
    void aLineBreakInsideQuotesEndsNoRow() throws IOException {
        String csv = "accessLogs: {format: csv, columns: [time, who, note, region], customer: who}";
        assertEquals(
                TWO,
                read(csv, "time,who,note,region\n1767225600,a,\"x\ny\nz\",eu-west\n1767225600,b,5\" disk,eu-west"));
    }

    @Test
    void aHeaderInOtherCapitalsOrWithMoreColumnsAndAnEmptyRowAreNoErrors() throws IOException {
        String csv = "accessLogs: {format: csv, columns: [time, who, region], customer: who}";
        assertEquals(TWO, read(csv, "\"Time\",WHO,Region,Bytes\n1767225600,a,eu-west,1\n,,,\n1767225600,b,eu-west,2"));
    }

    @Test
    void jsonHoldsItsRecordsInLinesArraysOrBatches() throws IOException {
        String yaml = "accessLogs: {customer: tenant}";
        String a = "{\"time\":1767225600,\"tenant\":\"a\",\"region\":\"eu-west\"}";
        String b = a.replace("\"a\"", "\"b\"");
        assertEquals(TWO, read(yaml, a + "\n" + b));
        assertEquals(TWO, read(yaml, a + "\r" + b));
        assertEquals(TWO, read(yaml, a + b));
        assertEquals(TWO, read(yaml, (a + "\n" + b).replace(",", ",\n  ")));
        assertEquals(TWO, read(yaml, "[" + a + "," + b + "]"));
        assertEquals(TWO, read(yaml, "[\n" + a + ",\n" + b.replace(",", ",\n  ") + "\n]"));
        assertEquals("", read(yaml, "[ ]"));
        assertEquals(
                TWO + "\nMALFORMED_JSON an array of records holds '7'; expected an object",
                read(yaml, "[" + a + "," + b + ",7]"));
        assertTrue(read(yaml, "{\"cut\n" + a + "\n" + b).matches("MALFORMED_JSON (?s).*\n\\Q" + TWO + "\\E"));

        String inner = "accessLogs: {customer: records.tenant, time: records.time, region: %s}";
        assertEquals(TWO, read(inner.formatted("records.region"), "{\"records\":[" + a + "," + b + "]}"));
        assertEquals(TWO, read(inner.formatted("site"), "{\"site\":\"DUB\",\"records\":[" + a + "," + b + "]}"));
    }

    @Test
    void anAccessWithAListInItIsOneAccess() throws IOException {
        String json =
                "{\"time\":1767225600,\"tenant\":\"a\",\"region\":\"eu-west\",\"hops\":[{\"time\":1},{\"time\":2}]}";
        assertEquals("a:* 2026-01-01T00:00:00Z eu-west READ", read("accessLogs: {customer: tenant}", json));
    }

    @Test
    void optionalFieldsCostNoAccessAndAreNotedOnce() throws IOException {
        String yaml =
                "accessLogs: {format: csv, columns: [time, who, region, method, sku, took], customer: who, item: sku, defaultItem: cart, duration: took}";
        assertEquals(
                TWO,
                read(
                        yaml,
                        "1767225600,a,eu-west,GetCart,,soon\n1767225600,b,eu-west,REPORT," + "x".repeat(70_000)
                                + ",3ms"));
        assertEquals(3, notes.size(), notes::toString);
    }

    @Test
    void foreshardsOwnJsonStillNeedsAKnownOperation() throws IOException {
        String own =
                "{\"customerId\":\"a\",\"itemId\":\"b\",\"timestamp\":1767225600000,\"region\":\"eu-west\",\"operation\":\"SCAN\"}";
        assertEquals("INVALID_FIELD operation is 'SCAN'; expected READ or WRITE", read(NGINX, own));
    }

    @Test
    void aListWithoutTheTimeStandsForItsFirstElementWithANote() throws IOException {
        String json = "{\"time\":1767225600,\"region\":\"eu-west\",\"users\":[{\"id\":\"a\"},{\"id\":\"b\"}]}";
        assertEquals("a:* 2026-01-01T00:00:00Z eu-west READ", read("accessLogs: {customer: users.id}", json));
        assertTrue(notes.get(0).startsWith("Only the first customer of the list 'users'"), notes::toString);
    }

    @Test
    void aLineOfTextMayBeginWithABracket() throws IOException {
        String yaml = "accessLogs: {format: '[$time_iso8601] $who $region', customer: who}";
        assertEquals(TWO, read(yaml, "[2026-01-01T00:00:00Z] a eu-west\n[2026-01-01T00:00:00Z] b eu-west"));
    }

    @Test
    void theMappingAppliesInsideTheFrameOfASchemaRegistry() throws IOException {
        String framed = "\0\0\0\0\7{\"time\":1767225600,\"tenant\":\"a\",\"region\":\"eu-west\"}";
        assertEquals("a:* 2026-01-01T00:00:00Z eu-west READ", read("accessLogs: {customer: tenant}", framed));
    }

    @Test
    void aBatchThatRepeatsAHugeWrapperIsRefused() throws IOException {
        String wrapper =
                IntStream.range(0, 1000).mapToObj(i -> "\"f" + i + "\":1,").collect(Collectors.joining());
        String batch = "{" + wrapper + "\"records\":[{\"time\":1}" + ",{}".repeat(100_000) + "]}";
        assertTrue(read("accessLogs: {customer: tenant, time: records.time}", batch)
                .startsWith("OVERSIZE a batch of more than"));
    }

    @Test
    void theRecordsOfSidecarsAreReadBesideAMapping() throws IOException {
        String own = "anna:cart 2026-01-01T00:00:00Z eu-west READ";
        AccessEvent event = AccessEvent.newBuilder()
                .setCustomerId("anna")
                .setItemId("cart")
                .setRegion("eu-west")
                .setTimestamp(1_767_225_600_000L)
                .build();
        String json =
                "{\"customerId\":\"anna\",\"itemId\":\"cart\",\"timestamp\":1767225600000,\"region\":\"eu-west\"}";
        for (String yaml : List.of(
                "", NGINX, "accessLogs: {customer: customerId, item: sku, timeFormat: seconds, only: status}")) {
            assertEquals(
                    own,
                    read(
                            records(yaml),
                            "access-logs",
                            RecordCodec.of(AccessEvent.class).encode(event)));
            assertEquals(own, read(yaml, json));
            assertEquals(own, read(yaml, json.replace("eu-west", "eu-west-1")));
        }
    }

    @Test
    void theOnlyTableGroupStandsForTheCustomer() throws IOException {
        String tables = "tables: {shop: {key: customer_id, tables: [orders]}}\n";
        assertEquals(ACCESS.replace("*", "shop"), read(tables + NGINX, LINE));
        assertEquals(ACCESS.replace("*", "cart"), read(tables + NGINX + "  defaultItem: cart", LINE));
    }

    @Test
    void namesKeepTheirLettersAndLoseTheirColons() throws IOException {
        assertEquals(ACCESS.replace("acme", "org%3A100%25"), read(NGINX, LINE.replace("acme", "org:100%")));
        assertEquals(ACCESS.replace("acme", "org%3Aacme"), read(NGINX, LINE.replace("acme", "org%3aacme")));
        assertEquals(ACCESS.replace("acme", "100%"), read(NGINX, LINE.replace("acme", "100%")));
        String zoe = ACCESS.replace("acme", "Zoë+1");
        assertEquals(zoe, read(NGINX, LINE.replace("acme", "Zo%C3%AB+1")));
        assertEquals(zoe, read(NGINX, LINE.replace("acme", "Zoë+1")));
    }

    private String readLatin1(String yaml, String text) throws IOException {
        return read(records(yaml), "access-logs", text.getBytes(ISO_8859_1));
    }

    @Test
    void badBytesCostOnlyTheLineInWhoseNameTheyAre() throws IOException {
        assertEquals(
                "UNKNOWN_ENCODING the customer in '/tenants/Zo\uFFFD/cart' has bytes that are not valid text; convert the log to UTF-8\n"
                        + ACCESS,
                readLatin1(NGINX, LINE.replace("acme", "Zoë") + "\n" + LINE.replace("shop/1.0", "café")));
        assertEquals(ACCESS, readLatin1(NGINX, LINE.replace("cart", "café")), "beside the customer in its field");
        assertTrue(readLatin1(NGINX + "  item: path ~ ([^/]+)$", LINE.replace("cart", "café"))
                .startsWith("UNKNOWN_ENCODING the item in"));
    }

    @Test
    void aPatternThatEndsAtABadByteDoesNotMakeOneCustomerOfTwo() throws IOException {
        String letters = NGINX.replace("[^/]+", "\\pL+");
        assertEquals(ACCESS.replace("acme", "Zoë"), read(letters, LINE.replace("acme", "Zoë")));
        assertTrue(readLatin1(letters, LINE.replace("acme", "Zoë")).startsWith("UNKNOWN_ENCODING the customer in"));
    }

    @Test
    void utf16NeedsItsByteOrderMark() throws IOException {
        assertEquals(ACCESS, read(records(NGINX), "access-logs", ("\uFEFF" + LINE).getBytes(UTF_16LE)));
        assertTrue(read(records(NGINX), "access-logs", LINE.getBytes(UTF_16LE))
                .endsWith("if this is UTF-16, send it as UTF-8"));
    }

    @Test
    void aRefusalListsTheFieldsThatAreThere() throws IOException {
        String json = "{\"ts\":1,\"request\":{\"uri\":\"/\"}}";
        assertEquals(
                "MISSING_FIELD no customer: there is no field 'path'; the fields are ts, request.uri",
                read(NGINX, json));
        assertTrue(read("", json).contains("the fields are ts, request.uri; accessLogs in foreshard.yaml"));
        assertEquals(
                "UNKNOWN_REGION the address '192.0.2.7' lies in no range of accessLogs.aliases; set accessLogs.addressDatabase (--addresses on the command line) to "
                        + AddressDatabase.SOURCES,
                read(NGINX, LINE.replace("198.51.100.8", "192.0.2.7")));
    }

    @Test
    void aWrongMappingIsRefusedAtTheStart() {
        for (String yaml : List.of(
                "{region: country}",
                "{customer: 'path ~ ('}",
                "{customer: a, aliases: {mars: [XX]}}",
                "{customer: a, topics: {us-east: [web], eu-west: [web]}}",
                "{customer: a, topics: {us-east: [access-logs]}}")) {
            assertThrows(ConfigurationException.class, () -> records("accessLogs: " + yaml), yaml);
        }
        for (String option : List.of("format: syslog", "format: $a$b", "format: csv, separator: ab", "timeFormat: b")) {
            assertThrows(
                    IllegalArgumentException.class, () -> records("accessLogs: {customer: a, " + option + "}"), option);
        }
    }

    /** An exception would stop the analyzer at the same record again and again. */
    @Test
    void noDamagedRecordCausesAnException() throws IOException {
        SplittableRandom random = new SplittableRandom(5);
        byte[] alphabet = "\"\\{}[]:,;.%/ -e0919\n\u00ff".getBytes(ISO_8859_1);
        Map<String, String> lines = Map.of(
                NGINX,
                LINE,
                "accessLogs: {format: csv, customer: '2', time: '1', region: '3', duration: '4'}",
                "2026-01-01 00:00:00.5 UTC,\"a\",[2001:db8::1]:80,1e3",
                "accessLogs: {customer: a.b, envelope: m}",
                "{\"time\":1.7672256e9,\"a\":{\"b\":[1]},\"m\":\"{\\\"region\\\":\\\"10.0.0.1\\\"}\"}");
        for (Map.Entry<String, String> line : lines.entrySet()) {
            AccessRecords records = records(line.getKey());
            for (int i = 0; i < 5000; i++) {
                byte[] damaged = line.getValue().getBytes(UTF_8);
                for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                    damaged[random.nextInt(damaged.length)] = alphabet[random.nextInt(alphabet.length)];
                }
                assertTrue(isAccountedFor(records, damaged), new String(damaged, ISO_8859_1));
            }
        }
    }

    /** Returns whether the record is an access, a dead letter or excluded. Damage can turn its status into a refusal. */
    private static boolean isAccountedFor(AccessRecords records, byte[] value) {
        AtomicBoolean isSeen = new AtomicBoolean();
        records.read("access-logs", value, new AccessRecords.Receiver() {
            @Override
            public void accept(Decoded<AccessEvent> result) {
                isSeen.set(true);
            }

            @Override
            public void exclude(Supplier<Optional<Region>> region) {
                isSeen.set(true);
            }
        });
        return isSeen.get();
    }
}
