package io.foreshard.flink.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobWiringTest {

    @Test
    void theLedgerWaitsLongerOnlyWithoutADeliveryTimeoutOfTheUser() {
        JobPace pace = JobPace.of(TestConfiguration.with(Map.of()));
        Map<String, String> tight = Map.of("request.timeout.ms", "30000", "delivery.timeout.ms", "30020");

        assertEquals(Duration.ofSeconds(1), JobWiring.lingerOf(Topic.PLACEMENT_LEDGER, Map.of(), pace));
        assertEquals(Duration.ofMillis(20), JobWiring.lingerOf(Topic.PLACEMENT_LEDGER, tight, pace));
    }
}
