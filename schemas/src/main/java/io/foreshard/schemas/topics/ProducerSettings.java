package io.foreshard.schemas.topics;

import java.util.HashMap;
import java.util.Map;
import java.util.zip.Deflater;
import org.apache.kafka.clients.producer.ProducerConfig;

/** What every producer here has in common. */
public final class ProducerSettings {

    private ProducerSettings() {}

    /**
     * For a producer that loses nothing and keeps the order of each Kafka partition, whatever the brokers do: all replicas
     * acknowledge, and one request is under way to a broker at a time.
     *
     * <p>With several, a broker that has just started or taken over may refuse the first and accept the second. It then
     * refuses the first for good, as out of sequence, and the producer gives its records up when their delivery time is over
     * (KAFKA-14359, KAFKA-15591).
     *
     * <p>Records are compressed, unless the properties name a {@code compression.type} of their own.
     *
     * @param clientProperties bootstrap servers and security
     * @return a new map, to be added to
     */
    public static Map<String, Object> reliable(Map<String, ?> clientProperties) {
        Map<String, Object> settings = new HashMap<>(clientProperties);
        settings.put(ProducerConfig.ACKS_CONFIG, "all");
        settings.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, "1");
        compressByDefault(settings);
        return settings;
    }

    /** Users' own programs read the topics too. Of Kafka's codecs, only gzip needs neither a further package in their languages nor an unpacked library. */
    private static void compressByDefault(Map<String, Object> settings) {
        if (!settings.containsKey(ProducerConfig.COMPRESSION_TYPE_CONFIG)) {
            settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip");
            settings.putIfAbsent(ProducerConfig.COMPRESSION_GZIP_LEVEL_CONFIG, Integer.toString(Deflater.BEST_SPEED));
        }
    }
}
