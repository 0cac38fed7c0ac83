package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Kafka headers of stored records keep their meaning. Where a field has replaced one, the decoder fills that field. */
class ReleasedHeadersTest {

    @Test
    void keptAndSparedReadsAreRecognized() throws IOException {
        assertEquals(
                Map.of(CopyHeader.NONE, 479L, CopyHeader.KEPT, 6L, CopyHeader.SPARED, 3L),
                savedHeaders("0.4", Topic.ACCESS_LOGS).stream().collect(groupingBy(CopyHeader::read, counting())));
    }

    /** The other keys expire in 2100 or never, and both count as unlimited. */
    @Test
    void aDeletedKeyAndALockHaveTheirTimesToLive() throws IOException {
        assertEquals(
                List.of(0L, 1988L),
                savedHeaders("0.4", Topic.ACCESS_LOGS).stream()
                        .map(TimeToLiveHeader::read)
                        .filter(millis -> millis != TimeToLiveHeader.UNLIMITED)
                        .toList());
    }

    @Test
    void anomaliesStateWhenTheirEvidenceBegins() throws IOException {
        assertEquals(
                List.of(1798850229942L, 1798850229942L, 1798848000000L),
                decoded("0.5", Topic.ACCESS_ANOMALIES, AccessAnomaly.class).stream()
                        .map(AccessAnomaly::getEvidenceSince)
                        .toList());
        assertEquals(
                1799151679345L,
                decoded("0.6", Topic.ACCESS_ANOMALIES, AccessAnomaly.class)
                        .get(0)
                        .getEvidenceSince());
        assertNull(decoded("0.1", Topic.ACCESS_ANOMALIES, AccessAnomaly.class)
                .get(0)
                .getEvidenceSince());
    }

    @ParameterizedTest
    @CsvSource({"0.5, 43", "0.6, 30"})
    void scoresHaveTheirAlignedMeans(String release, int count) throws IOException {
        List<MobilityScore> aligned = withAlignedMeans(release);

        assertEquals(count, aligned.size());
        aligned.stream()
                .flatMap(score -> score.getForecasts().stream())
                .forEach(forecast -> assertEquals(
                        forecast.getWindowMeans().size(),
                        forecast.getAlignedMeans().size()));
    }

    @Test
    void theAlignedMeansBeginWithThoseOfTheFirstForecast() throws IOException {
        assertEquals(
                3.387,
                withAlignedMeans("0.5")
                        .get(0)
                        .getForecasts()
                        .get(0)
                        .getAlignedMeans()
                        .get(0),
                0.001);
    }

    private static List<MobilityScore> withAlignedMeans(String release) throws IOException {
        return decoded(release, Topic.MOBILITY_SCORES, MobilityScore.class).stream()
                .filter(score -> score.getForecasts().stream()
                        .anyMatch(forecast -> !forecast.getAlignedMeans().isEmpty()))
                .toList();
    }

    @Test
    void raisedScoresHaveTheirReasons() throws IOException {
        List<String> reasons = decoded("0.6", Topic.MOBILITY_SCORES, MobilityScore.class).stream()
                .map(MobilityScore::getReason)
                .filter(Objects::nonNull)
                .toList();

        assertEquals(19, reasons.size());
        assertEquals("raised from 0.42 by a visit: the last 3 accesses came from us-east", reasons.get(0));
    }

    @Test
    void reportsHaveTheOptionsAndTheSubmissionOfTheirJob() throws IOException {
        CustomerReport ofAnalyzer =
                decoded("0.6", Topic.CUSTOMER_REPORTS, CustomerReport.class).get(1);

        assertEquals("[us-east, eu-west]", ofAnalyzer.getOptions().get("regions"));
        assertEquals(Instant.parse("2027-01-05T12:20:39.127Z").toEpochMilli(), ofAnalyzer.getSubmittedAt());
    }

    /** The saved records lack the following cases, so these tests give them the headers that the manual of 0.6 describes. */
    @Test
    void reportsHaveTheirExcludedRecords() throws IOException {
        CustomerReport report = reportWith("foreshard-excluded-records", "_unknown=3,eu-west=12,us-east=many");

        assertEquals(
                Map.of("null", 3L, "eu-west", 12L, "us-east", 0L),
                report.getLogs().getRegions().stream()
                        .collect(toMap(log -> String.valueOf(log.getRegion()), RegionLog::getExcluded)));
    }

    @Test
    void aReportHasTheUpdateOfAnAnomalyThatItCarried() throws IOException {
        String id = "ann:a|b:c|SPIKE|eu-west|w3600000";
        String json = """
        {"id":"%s","until":7,"observed":900.0,"expected":20.5,"lower":9.0,"upper":35.0,"severity":99.0,"ended":true}""".formatted(id);

        assertEquals(
                new AnomalyUpdate(id, "ann", "a|b:c", 7L, 900.0, 20.5, 9.0, 35.0, 99.0, true),
                reportWith("foreshard-anomaly-update", json).getAnomalyUpdate());
    }

    @Test
    void theNameOfAScoresPartitionSaysWhetherItsHomeWasAssumed() throws IOException {
        byte[] saved = saved("0.6", Topic.MOBILITY_SCORES).get(0).value();
        RecordCodec<MobilityScore> codec = RecordCodec.of(MobilityScore.class);
        String partition = codec.decode(saved).getHomePartition();
        String assumed = "first-used-in-eu-west";
        byte[] alone = new String(saved, ISO_8859_1)
                .replace(inAvro(partition), inAvro(assumed))
                .getBytes(ISO_8859_1);

        assertFalse(codec.decode(saved).getHomeAssumed());
        assertTrue(codec.decode(alone).getHomeAssumed());
    }

    /** A short string follows its doubled length. */
    private static String inAvro(String text) {
        return (char) (2 * text.length()) + text;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "no Base64!", "AAAA", "AAAAAA==", "a=%", "99999999999999999999"})
    void aMalformedHeaderLeavesItsFieldAtTheDefault(String text) throws IOException {
        Headers headers = new RecordHeaders();
        for (String name : List.of(
                "evidence-since-ms",
                "aligned-means",
                "options",
                "submitted-at",
                "excluded-records",
                "anomaly-update")) {
            headers.add("foreshard-" + name, text.getBytes(UTF_8));
        }

        assertHeadersHaveNoEffect(saved("0.6", Topic.ACCESS_ANOMALIES).get(0).value(), headers, AccessAnomaly.class);
        assertHeadersHaveNoEffect(saved("0.6", Topic.MOBILITY_SCORES).get(0).value(), headers, MobilityScore.class);
        assertHeadersHaveNoEffect(saved("0.6", Topic.CUSTOMER_REPORTS).get(1).value(), headers, CustomerReport.class);
    }

    private static void assertHeadersHaveNoEffect(byte[] value, Headers headers, Class<? extends SpecificRecord> type) {
        RecordCodec<?> codec = RecordCodec.of(type);
        assertEquals(
                codec.decode(value).toString(),
                codec.tryDecode(value, headers).orElseThrow().toString());
    }

    private static CustomerReport reportWith(String header, String text) throws IOException {
        byte[] ofAnalyzer = saved("0.6", Topic.CUSTOMER_REPORTS).get(1).value();
        return RecordCodec.of(CustomerReport.class)
                .tryDecode(ofAnalyzer, new RecordHeaders().add(header, text.getBytes(UTF_8)))
                .orElseThrow();
    }

    /** Reads the records as a consumer does. */
    private static <T extends SpecificRecord> List<T> decoded(String release, Topic topic, Class<T> type)
            throws IOException {
        try (RecordDeserializer<T> deserializer = new RecordDeserializer<>(type, SchemaSource.NONE)) {
            return saved(release, topic).stream()
                    .map(record -> requireNonNull(
                                    deserializer.deserialize(topic.topicName(), record.headers(), record.value()))
                            .orElseThrow())
                    .toList();
        }
    }

    private static List<Headers> savedHeaders(String release, Topic topic) throws IOException {
        return saved(release, topic).stream().map(ProducerRecord::headers).toList();
    }

    /** The headers of a record are saved as {@code name=value,name=value}. */
    private static List<ProducerRecord<byte[], byte[]>> saved(String release, Topic topic) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<ProducerRecord<byte[], byte[]>> saved = new ArrayList<>();
        Path file = Path.of("src/test/resources/released", release, topic.topicName() + ".jsonl");
        for (String line : Files.readAllLines(file)) {
            JsonNode fields = json.readTree(line);
            ProducerRecord<byte[], byte[]> record =
                    new ProducerRecord<>(topic.topicName(), fields.path("value").binaryValue());
            for (String header : fields.path("headers").asText().split(",", -1)) {
                String[] sides = header.split("=", 2);
                if (sides.length == 2) {
                    record.headers().add(sides[0], sides[1].getBytes(UTF_8));
                }
            }
            saved.add(record);
        }
        return saved;
    }
}
