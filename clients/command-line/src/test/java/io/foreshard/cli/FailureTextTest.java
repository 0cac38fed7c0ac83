package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureTextTest {

    @Test
    void aTimeoutOfKafkaNamesKafka() {
        assertEquals(
                "Kafka does not answer (Timeout expired while fetching topic metadata); foreshard check shows its address and its state",
                Foreshard.describe(new TimeoutException("Timeout expired while fetching topic metadata")));
    }
}
