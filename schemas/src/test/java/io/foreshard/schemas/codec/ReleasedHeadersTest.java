package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

/** The Kafka headers that the releases have added to their records keep their meaning. */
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
                savedHeaders("0.5", Topic.ACCESS_ANOMALIES).stream()
                        .map(headers -> EvidenceHeader.read(headers).orElseThrow())
                        .toList());
    }

    @Test
    void scoresHaveTheirAlignedMeans() throws IOException {
        List<List<Float>> means = savedHeaders("0.5", Topic.MOBILITY_SCORES).stream()
                .flatMap(headers -> AlignedMeansHeader.read(headers).stream())
                .map(AlignedMeansHeader::parse)
                .filter(parsed -> !parsed.isEmpty())
                .toList();
        assertEquals(43, means.size());
        assertEquals(3.387, means.get(0).get(0), 0.001);
    }

    /** The headers of a record are saved as {@code name=value,name=value}. */
    private static List<Headers> savedHeaders(String release, Topic topic) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<Headers> saved = new ArrayList<>();
        Path file = Path.of("src/test/resources/released", release, topic.topicName() + ".jsonl");
        for (String line : Files.readAllLines(file)) {
            Headers headers = new RecordHeaders();
            for (String header : json.readTree(line).path("headers").asText().split(",", -1)) {
                String[] sides = header.split("=", 2);
                if (sides.length == 2) {
                    headers.add(sides[0], sides[1].getBytes(UTF_8));
                }
            }
            saved.add(headers);
        }
        return saved;
    }
}
