package io.foreshard.sidecar.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.junit.jupiter.api.Test;

class PublishingPaceTest {

    @Test
    void underTheDefaultBoundChangesAreGatheredForAThirdOfASecond() {
        Duration bound = Duration.ofSeconds(5);
        Map<String, Object> follower = ChangeReader.consumerProperties(Map.of(), bound);

        assertEquals(333, PublishingPace.of(bound).poll().toMillis());
        assertEquals(333, follower.get(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG));
    }

    @Test
    void underATightBoundKafkaAnswersAtTheFirstChange() {
        Duration bound = Duration.ofSeconds(1);
        Map<String, Object> follower = ChangeReader.consumerProperties(Map.of(), bound);

        assertEquals(50, PublishingPace.of(bound).poll().toMillis());
        assertEquals(1, follower.get(ConsumerConfig.FETCH_MIN_BYTES_CONFIG));
    }
}
