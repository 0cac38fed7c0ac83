package io.foreshard.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which module may use which other module and which library, as docs/development/ARCHITECTURE.md lists it. */
class LayeringTest {

    private static final String OURS = "io.foreshard.";
    private static final JavaClasses CLASSES = new ClassFileImporter().importPaths(compiledModules());

    /** The benchmarks are built after this module, and may use everything. */
    private static List<Path> compiledModules() {
        return Repository.modules().stream()
                .filter(module -> Files.isDirectory(module.resolve("src/main/java")) && !module.endsWith("benchmarks"))
                .map(module -> module.resolve("target/classes"))
                .toList();
    }

    @Test
    void everyModuleIsLookedInto() {
        for (Path module : compiledModules()) {
            assertTrue(Files.isDirectory(module), module + " is not compiled");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "runtime, ''",
        "schemas, ''",
        "core, ''",
        "servers, ''",
        "configuration, core schemas",
        "tls, configuration",
        "partitions, runtime core configuration tls",
        "controlplane, runtime schemas core configuration tls",
        "workflows, runtime schemas core configuration partitions controlplane",
        "simulation, core",
        "jdbc, ''",
        "examples, jdbc",
        "report, ''",
        "logs, schemas core configuration",
        "whatif, runtime schemas core configuration logs report",
        "flink, runtime schemas core configuration logs",
        "operations, runtime schemas core configuration partitions controlplane workflows",
        "cli, runtime schemas core configuration partitions controlplane workflows operations logs whatif",
        "console, runtime core configuration operations",
        "executor, cli runtime schemas core configuration partitions controlplane workflows console",
        "sidecar, runtime schemas core configuration tls partitions controlplane workflows",
    })
    void aModuleUsesOnlyTheModulesBelowIt(String module, String below) {
        String[] allowed = Stream.concat(
                        Stream.of(module), Stream.of(below.split(" ")).filter(name -> !name.isEmpty()))
                .map(name -> OURS + name + "..")
                .toArray(String[]::new);
        classes()
                .that()
                .resideInAPackage(OURS + module + "..")
                .should()
                .onlyDependOnClassesThat(not(resideInAPackage(OURS + ".")).or(resideInAnyPackage(allowed)))
                .check(CLASSES);
    }

    @Test
    void theCoreIsPure() {
        classes()
                .that()
                .resideInAPackage(OURS + "core..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        OURS + "core..",
                        "java.lang..",
                        "java.io",
                        "java.math",
                        "java.nio.charset",
                        "java.security",
                        "java.text",
                        "java.time..",
                        "java.util..",
                        "org.apache.commons.math3..",
                        "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void theCoreKnowsNoClockAndNoThread() {
        noClasses()
                .that()
                .resideInAPackage(OURS + "core..")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Clock.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(java.util.concurrent.Executor.class)
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(CLASSES);
    }

    @ParameterizedTest
    @CsvSource({
        "jetcd, io.etcd.., controlplane..",
        "JDBC, java.sql.. org.postgresql.. com.zaxxer.., partitions.postgres.. partitions.tables.. partitions.tls.. jdbc.. examples.. stack.shop.. stack.chaos..",
        "Jedis, redis.clients.., partitions.redis.. sidecar.regional.. examples.. stack.demo.. stack.chaos.. stack.soak.. benchmarks..",
        "Flink, org.apache.flink.., flink.. stack..",
    })
    void aLibraryIsUsedInItsPackagesOnly(String library, String packages, String users) {
        String[] own = Stream.of(users.split(" ")).map(user -> OURS + user).toArray(String[]::new);
        noClasses()
                .that()
                .resideOutsideOfPackages(own)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages.split(" "))
                .as(library + " in " + users + " only")
                .check(CLASSES);
    }
}
