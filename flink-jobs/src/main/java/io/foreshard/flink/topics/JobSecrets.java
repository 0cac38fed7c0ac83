package io.foreshard.flink.topics;

import io.foreshard.configuration.Secret;
import java.util.Map;
import org.apache.flink.util.function.SerializableSupplier;

/** How Kafka's secrets get to the processes that run a job. */
public interface JobSecrets {

    /** The secrets travel in the job graph, which Flink stores in clear text. Only the machine that submits the job needs their files. */
    JobSecrets IN_GRAPH = new JobSecrets() {
        @Override
        public Map<String, String> forGraph(Map<String, String> client) {
            return client;
        }

        @Override
        public SerializableSupplier<String> registry(Secret url) {
            return url::value;
        }
    };

    /** Returns the properties of a Kafka client as the job graph is to hold them. */
    Map<String, String> forGraph(Map<String, String> client);

    /** Returns what gives a task the URL of the schema registry, which may contain a login. */
    SerializableSupplier<String> registry(Secret url);
}
