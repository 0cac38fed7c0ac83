package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The jobs use what Flink promises to keep, and nothing else: any release of Flink may change the rest. */
class FlinkApiTest {

    private static final String FLINK = "org.apache.flink.";
    private static final List<String> PROMISED =
            List.of("org.apache.flink.annotation.Public", "org.apache.flink.annotation.PublicEvolving");
    private static final List<String> INTERNAL =
            List.of("org.apache.flink.annotation.Internal", "org.apache.flink.annotation.VisibleForTesting");

    /** Without an annotation or marked internal, but in the signature of a method that users have to implement or call. */
    private static final Set<String> IN_PUBLIC_SIGNATURES = Set.of(
            "org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema$KafkaSinkContext",
            "org.apache.flink.connector.kafka.source.split.KafkaPartitionSplit",
            "org.apache.flink.runtime.state.KeyedStateFunction");

    private static final JavaClasses CLASSES =
            new ClassFileImporter().importPath(Path.of("../..", "flink-jobs", "target", "classes"));

    /** There is no public way to ask what the cluster or the submission has set, which comes before the jobs' defaults. */
    private static final Set<String> WITHOUT_PUBLIC_WAY =
            Set.of("org.apache.flink.streaming.api.environment.StreamExecutionEnvironment.getConfiguration()");

    @Test
    void classesArePublicOnes() {
        Set<String> others = new TreeSet<>();
        int checked = 0;
        for (JavaClass ours : CLASSES) {
            for (Dependency dependency : ours.getDirectDependenciesFromSelf()) {
                JavaClass used = dependency.getTargetClass().getBaseComponentType();
                if (used.getName().startsWith(FLINK) && !IN_PUBLIC_SIGNATURES.contains(used.getName())) {
                    checked++;
                    if (!isPromised(used)) {
                        others.add(ours.getName() + " uses " + used.getName());
                    }
                }
            }
        }
        assertTrue(checked > 100, "uses of Flink: " + checked);
        assertEquals(Set.of(), others);
    }

    @Test
    void theirMembersAreNotInternal() {
        Set<String> others = new TreeSet<>();
        for (JavaClass ours : CLASSES) {
            for (JavaAccess<?> access : ours.getAccessesFromSelf()) {
                AccessTarget target = access.getTarget();
                boolean internal = target.getOwner().getName().startsWith(FLINK)
                        && target.resolveMember()
                                .filter(member -> INTERNAL.stream().anyMatch(member::isAnnotatedWith))
                                .isPresent();
                if (internal && !WITHOUT_PUBLIC_WAY.contains(target.getFullName())) {
                    others.add(ours.getName() + " uses " + target.getFullName());
                }
            }
        }
        assertEquals(Set.of(), others);
    }

    private static boolean isPromised(JavaClass used) {
        return PROMISED.stream().anyMatch(used::isAnnotatedWith)
                || used.getEnclosingClass().filter(FlinkApiTest::isPromised).isPresent();
    }
}
