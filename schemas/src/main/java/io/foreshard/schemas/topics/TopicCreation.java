package io.foreshard.schemas.topics;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Kafka confirms a new topic when its controller has it; each broker learns of it a moment later. Stateless. */
public final class TopicCreation {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long RETRY_MILLIS = 50;

    private TopicCreation() {}

    /** Returns when a broker knows all of them. One that somebody else has created meanwhile is left as it is. */
    public static void create(Admin admin, Collection<NewTopic> topics) {
        for (KafkaFuture<Void> created : admin.createTopics(topics).values().values()) {
            try {
                TopicChecks.get(created, TIMEOUT);
            } catch (TopicExistsException e) {
                // as good as created
            }
        }
        List<String> names = topics.stream().map(NewTopic::name).toList();
        onceKnown(() -> admin.describeTopics(names).allTopicNames());
    }

    /** The answer to a request about topics that may be new: it is repeated while the broker does not know them. */
    public static <T> T onceKnown(Supplier<KafkaFuture<T>> request) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return TopicChecks.get(request.get(), TIMEOUT);
            } catch (UnknownTopicOrPartitionException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new UnknownTopicOrPartitionException(
                            "a broker does not know the new topics after " + TIMEOUT.toSeconds() + " s", e);
                }
            }
            try {
                Thread.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }
}
