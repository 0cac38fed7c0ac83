package io.foreshard.stack;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The rights that docs/operations/security.md gives to users of Kafka, and no others. Stateless. */
final class KafkaRights {

    /** Of topics, consumer groups and transactional ids. */
    static final String PREFIX = "foreshard.";

    private static final Map<ResourceType, Set<AclOperation>> SERVICES = Map.of(
            ResourceType.TOPIC, Set.of(AclOperation.READ, AclOperation.WRITE),
            ResourceType.GROUP, Set.of(AclOperation.READ),
            ResourceType.TRANSACTIONAL_ID, Set.of(AclOperation.WRITE));

    private static final Map<ResourceType, Set<AclOperation>> INIT = Map.of(
            ResourceType.TOPIC, Set.of(AclOperation.CREATE, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS));

    private KafkaRights() {}

    /** Of executors, sidecars and jobs. */
    static List<AclBinding> ofServices(String user) {
        return of(user, SERVICES);
    }

    /** Of those who also run {@code foreshard init}. */
    static List<AclBinding> ofOperator(String user) {
        List<AclBinding> bindings = new ArrayList<>(ofServices(user));
        bindings.addAll(of(user, INIT));
        return bindings;
    }

    private static List<AclBinding> of(String user, Map<ResourceType, Set<AclOperation>> rights) {
        List<AclBinding> bindings = new ArrayList<>();
        rights.forEach((type, operations) -> operations.forEach(operation -> bindings.add(new AclBinding(
                new ResourcePattern(type, PREFIX, PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW)))));
        return bindings;
    }
}
