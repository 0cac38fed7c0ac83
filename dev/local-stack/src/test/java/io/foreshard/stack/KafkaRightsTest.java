package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** The stack gives its users what the documentation tells operators to give, so that tests run with nothing else. */
class KafkaRightsTest {

    @Test
    void theStackHasTheRightsOfTheDocumentation() throws IOException {
        String page =
                Files.readString(Path.of("../../docs/operations/security.md")).replace("\\\n", " ");
        List<String> commands =
                page.lines().filter(line -> line.startsWith("kafka-acls.sh ")).toList();
        assertFalse(commands.isEmpty());
        Set<AclBinding> documented = new HashSet<>();
        commands.forEach(command -> documented.addAll(bindings(command.split(" +"))));
        assertEquals(documented, Set.copyOf(KafkaRights.ofOperator("foreshard")));
    }

    /** As Kafka's own command understands it: each operation on each resource. */
    private static List<AclBinding> bindings(String... words) {
        String principal = "";
        List<ResourcePattern> resources = new ArrayList<>();
        List<AclOperation> operations = new ArrayList<>();
        for (int i = 0; i < words.length - 1; i++) {
            String value = words[i + 1];
            switch (words[i]) {
                case "--allow-principal" -> principal = value;
                case "--topic" -> resources.add(new ResourcePattern(ResourceType.TOPIC, value, PatternType.PREFIXED));
                case "--group" -> resources.add(new ResourcePattern(ResourceType.GROUP, value, PatternType.PREFIXED));
                case "--transactional-id" ->
                    resources.add(new ResourcePattern(ResourceType.TRANSACTIONAL_ID, value, PatternType.PREFIXED));
                case "--operation" ->
                    operations.add(AclOperation.fromString(value.replaceAll("([a-z])([A-Z])", "$1_$2")));
                default -> {}
            }
        }
        List<AclBinding> bindings = new ArrayList<>();
        for (ResourcePattern resource : resources) {
            for (AclOperation operation : operations) {
                bindings.add(new AclBinding(
                        resource, new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW)));
            }
        }
        return bindings;
    }
}
