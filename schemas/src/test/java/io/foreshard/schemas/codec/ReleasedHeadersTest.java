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

/** The Kafka headers that the sidecars of release 0.4 have added to their accesses keep their meaning. */
class ReleasedHeadersTest {

    private static final Path ACCESSES = Path.of("src/test/resources/released/0.4/access-logs.jsonl");

    @Test
    void keptAndSparedReadsAreRecognized() throws IOException {
        assertEquals(
                Map.of(CopyHeader.NONE, 479L, CopyHeader.KEPT, 6L, CopyHeader.SPARED, 3L),
                savedHeaders().stream().collect(groupingBy(CopyHeader::read, counting())));
    }

    /** The other keys expire in 2100 or never, and both count as unlimited. */
    @Test
    void aDeletedKeyAndALockHaveTheirTimesToLive() throws IOException {
        assertEquals(
                List.of(0L, 1988L),
                savedHeaders().stream()
                        .map(TimeToLiveHeader::read)
                        .filter(millis -> millis != TimeToLiveHeader.UNLIMITED)
                        .toList());
    }

    /** The headers of a record are saved as {@code name=value,name=value}. */
    private static List<Headers> savedHeaders() throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<Headers> saved = new ArrayList<>();
        for (String line : Files.readAllLines(ACCESSES)) {
            String[] cells = json.readTree(line).path("headers").asText().split("[=,]", -1);
            Headers headers = new RecordHeaders();
            for (int name = 0; name + 1 < cells.length; name += 2) {
                headers.add(cells[name], cells[name + 1].getBytes(UTF_8));
            }
            saved.add(headers);
        }
        return saved;
    }
}
