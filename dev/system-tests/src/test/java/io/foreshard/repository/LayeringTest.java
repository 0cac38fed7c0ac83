package io.foreshard.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which module may use which other module and which library. docs/development/ARCHITECTURE.md shows the main dependencies. */
class LayeringTest {

    private static final String OURS = "io.foreshard.";
    private static final JavaClasses CLASSES = new ClassFileImporter().importPaths(compiledModules());

    /** The classes that may use a store which has not been verified, each with its reason. */
    private static final Map<String, String> UNVERIFIED = Map.ofEntries(
            entry("partitions.PartitionOptions", "It makes options, and copies them with their gate."),
            entry("partitions.ConfiguredPartitions", "It turns the configuration into options for the guards."),
            entry("partitions.redis.CacheCheck", "A cache is no store, and has no stamp."),
            entry("workflows.recovery.StoreGuard", "It adds the gate for a service."),
            entry("operations.Servers", "It adds the gate for commands and the console, and offers the exceptions."),
            entry(
                    "cli.Deployment",
                    "It offers the exceptions, and spells a customer's id for commands that need no etcd."),
            entry(
                    "operations.status.ServerChecks",
                    "check and status examine a store themselves, and report the result."),
            entry(
                    "cli.setup.Checkup",
                    "check warns of any store's settings, and init examines a store itself and may fill an empty one."),
            entry("cli.setup.RuleSetup", "init takes the default rule from the stores if etcd has lost it."),
            entry(
                    "cli.recovery.ReconcileCommand",
                    "reconcile examines the stores itself, and repairs or accepts those that are refused."),
            entry("cli.recovery.MapRestore", "map restore is a part of reconcile."),
            entry("cli.recovery.ExportCommand", "export --partition reads a backup, and needs no etcd."),
            entry("cli.tables.SuggestCommand", "tables suggest reads only the catalog, before anything is set up."),
            entry("cli.tables.OwnerCommand", "The tables' owner may lack access to etcd, and then gets a warning."),
            entry("cli.tables.VerifyCommand", "tables verify works without etcd, and then warns."),
            entry(
                    "cli.tables.TablesCommand$Install",
                    "A replacement needs its fence before reconcile can accept it, so install only warns."),
            entry("stack.DirectStores", "Tests and measurements look into the stores as they are."));

    /** The classes of the product that may share their simple name, each with its reason. */
    private static final Map<String, String> NAMESAKES = Map.ofEntries(
            entry("cli.Foreshard", "Scripts and deployments start this main class."),
            entry("executor.cli.Foreshard", "It is API."),
            entry("jdbc.Home", "It is API."),
            entry("core.Home", "It is the glossary's term, and the data source does not depend on the core."));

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
        "spring, jdbc",
        "examples, jdbc spring",
        "logs, schemas core configuration",
        "analysis, schemas core configuration",
        "whatif, runtime schemas core configuration logs analysis",
        "flink, runtime schemas core configuration logs analysis",
        "operations, runtime schemas core configuration partitions controlplane workflows",
        "cli, runtime schemas core configuration partitions controlplane workflows operations logs analysis whatif",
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

    /** Options without a gate reach whatever answers at an address. All others come from a guard, so whatever is opened with them is verified. */
    @Test
    void onlyTheListedClassesReachAStoreUnverified() {
        Set<String> users = CLASSES.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(LayeringTest::makesOptionsWithoutGate)
                .map(access -> access.getOriginOwner().getName().substring(OURS.length()))
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(
                new TreeSet<>(UNVERIFIED.keySet()),
                users,
                "use the store or the options of Servers, Deployment or a StoreGuard, or list the class with its reason");
    }

    private static boolean makesOptionsWithoutGate(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getName();
        boolean createsOptions = owner.equals(OURS + "partitions.PartitionOptions")
                && Set.of("of", "<init>").contains(access.getName());
        return createsOptions || (owner.startsWith(OURS) && access.getName().contains("Unverified"));
    }

    /** A name in a log, a stack trace or the code tour should lead to one file. Nested classes and the generated records of the topics do not count. */
    @Test
    void noClassNameOccursTwiceInTheProduct() {
        Map<Path, List<Path>> byName = Repository.filesOfModules("src/main/java")
                .map(Repository.ROOT::relativize)
                .filter(file -> !file.startsWith("dev") && !file.startsWith("examples"))
                .filter(file -> !file.endsWith("package-info.java"))
                .collect(Collectors.groupingBy(Path::getFileName));
        Set<String> namesakes = byName.values().stream()
                .filter(files -> files.size() > 1)
                .flatMap(List::stream)
                .map(file -> file.toString()
                        .replaceAll(".*/io/foreshard/|[.]java$", "")
                        .replace('/', '.'))
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(new TreeSet<>(NAMESAKES.keySet()), namesakes, "name the new class by its subject and its role");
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

    /** A wrong forecast may cost time, but must not be able to cost a write. */
    @Test
    void theHalfOfTheCoreThatKeepsDataSafeUsesNothingOfTheHalfThatPredicts() {
        String[] predicting = Stream.of(
                        "anomaly", "forecast", "mobility", "placement", "prefetch", "savepoint", "window")
                .map(name -> OURS + "core." + name + "..")
                .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(OURS + "core..")
                .and()
                .resideOutsideOfPackages(predicting)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(predicting)
                .check(CLASSES);
    }

    /** The models read one format. The jobs convert older ones where they read their state. */
    @Test
    void onlyTheJobsUseTheReadersOfOldSavepoints() {
        noClasses()
                .that()
                .resideOutsideOfPackages(OURS + "flink..", OURS + "*.savepoint")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(OURS + "*.savepoint")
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

    /** On two cores, the common pool has one thread, which also completes the exits of processes and keeps up the caches. */
    @Test
    void noTaskIsGivenToTheCommonPool() {
        noClasses()
                .should()
                .callMethod(CompletableFuture.class, "runAsync", Runnable.class)
                .orShould()
                .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
                .orShould()
                .callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class)
                .check(CLASSES);
    }

    @ParameterizedTest
    @CsvSource({
        "jetcd, io.etcd.., controlplane..",
        "JDBC, java.sql.. org.postgresql.. com.zaxxer.., partitions.postgres.. partitions.tables.. partitions.tls.. jdbc.. spring.. examples.. stack.shop.. stack.chaos..",
        "Jedis, redis.clients.., partitions.redis.. sidecar.regional.. examples.. stack.demo.. stack.chaos.. stack.soak.. stack.upgrade.. benchmarks..",
        "Spring, org.springframework.. org.hibernate.., spring.. examples..",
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
