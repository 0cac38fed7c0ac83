package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.core.mobility.AnswerCounts;
import java.util.List;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.junit.jupiter.api.Test;

class CustomerInputCodecTest {

    @Test
    void eachSegmentArrivesWithItsRegion() throws Exception {
        CustomerInput sent = new CustomerInput.Accesses(
                "anna",
                "cart",
                List.of(
                        new AccessSegment(EUROPE, 1, 2, 3, 4, 5, 6),
                        new AccessSegment(EUROPE, 7, 8, 9, 10, 11, 12),
                        new AccessSegment(
                                AMERICA,
                                13,
                                14,
                                15,
                                16,
                                17,
                                18,
                                new AccessSegment.Answers(25, 26, new AnswerCounts(1, 2, 3, 4, 5))),
                        new AccessSegment(EUROPE, 19, 20, 21, 22, 23, 24)));
        DataOutputSerializer out = new DataOutputSerializer(64);
        new CustomerInputCodec().write(sent, out);
        assertEquals(sent, new CustomerInputCodec().read(new DataInputDeserializer(out.getCopyOfBuffer())));
    }
}
