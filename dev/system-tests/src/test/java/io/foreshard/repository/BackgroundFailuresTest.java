package io.foreshard.repository;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Files;
import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

/** Keeps schedulers out of the product that would hide the failure of a task in a future that nothing reads. */
class BackgroundFailuresTest {

    private static final JavaClasses PRODUCT = new ClassFileImporter()
            .importPaths(Repository.modules().stream()
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .filter(module -> !module.startsWith(Repository.ROOT.resolve("dev"))
                            && !module.startsWith(Repository.ROOT.resolve("examples")))
                    .map(module -> module.resolve("target/classes"))
                    .toList());

    @Test
    void everyTimerComesFromDaemonThreads() {
        noClasses()
                .that()
                .haveNameNotMatching("io\\.foreshard\\.runtime\\.DaemonThreads.*")
                .should()
                .accessTargetWhere(describe("creates a timer", BackgroundFailuresTest::createsTimer))
                .check(PRODUCT);
    }

    @Test
    void onlyEventLoopsSchedulesOnNettysThreads() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.foreshard.sidecar.transport.EventLoops")
                .should()
                .accessTargetWhere(describe("schedules on an event loop", BackgroundFailuresTest::schedulesOnEventLoop))
                .check(PRODUCT);
    }

    private static boolean createsTimer(JavaAccess<?> access) {
        if (access.getTargetOwner().isEquivalentTo(Executors.class)) {
            return access.getName().contains("Scheduled");
        }
        return access.getName().equals("<init>")
                && (access.getTargetOwner().isAssignableTo(ScheduledThreadPoolExecutor.class)
                        || access.getTargetOwner().isAssignableTo(Timer.class));
    }

    private static boolean schedulesOnEventLoop(JavaAccess<?> access) {
        return access.getTargetOwner().getPackageName().startsWith("io.netty.")
                && access.getName().matches("schedule.*|submit");
    }
}
