package io.foreshard.sidecar.items;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.utils.Utils;

/**
 * Maps a customer to the Kafka partition that has its changes, as Kafka's default partitioner does. Immutable.
 *
 * @param count partitions of the topic, at least 1
 */
public record ChangePartitioner(int count) {

    public ChangePartitioner {
        if (count < 1) {
            throw new IllegalArgumentException(count + " partitions of item-changes: expected at least 1");
        }
    }

    public int of(String customerId) {
        return of(customerId.getBytes(UTF_8));
    }

    /** @param customerId in UTF-8 */
    public int of(byte[] customerId) {
        return hashOf(customerId) % count;
    }

    /** Returns the number whose remainder is the customer's stream. */
    public static int hashOf(byte[] customerId) {
        return Utils.toPositive(Utils.murmur2(customerId));
    }
}
