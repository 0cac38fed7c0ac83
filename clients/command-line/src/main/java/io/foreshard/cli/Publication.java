package io.foreshard.cli;

import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.codec.Topic;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;

/** Records of operators, acknowledged by Kafka before the command ends. */
public final class Publication {

    private Publication() {}

    /** @throws OperationException if Kafka does not acknowledge it in time */
    public static <T extends SpecificRecord> void send(
            Deployment deployment, Topic topic, byte[] key, Class<T> type, List<T> values) {
        try (Servers servers = deployment.servers()) {
            servers.publish(topic, key, type, values);
        }
    }
}
