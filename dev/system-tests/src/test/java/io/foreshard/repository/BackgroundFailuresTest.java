package io.foreshard.repository;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import java.util.Timer;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps two habits out of the product: schedulers that hide the failure of a task in a future, and decisions by the text of an error. */
class BackgroundFailuresTest {

    private static final JavaClasses PRODUCT = new ClassFileImporter()
            .importPaths(Repository.modules().stream()
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .filter(module -> !module.startsWith(Repository.ROOT.resolve("dev"))
                            && !module.startsWith(Repository.ROOT.resolve("examples")))
                    .map(module -> module.resolve("target/classes"))
                    .toList());

    private static final String OURS = "io.foreshard.";

    private static final int MAX_LINES_TO_SEARCH = 3;

    private static final Set<String> SEARCHES = Set.of(
            "contains",
            "startsWith",
            "endsWith",
            "equals",
            "equalsIgnoreCase",
            "matches",
            "regionMatches",
            "indexOf",
            "lastIndexOf",
            "split",
            "toLowerCase",
            "toUpperCase",
            "hashCode",
            "matcher");

    /** The methods that may search the text of an error, each with its reason. */
    private static final Map<String, String> READERS_OF_ERRORS = Map.ofEntries(
            entry("controlplane.client.EtcdError.of", "etcd identifies its errors by fixed texts."),
            entry("controlplane.client.MemberSurvey.hash", "The text only selects advice."),
            entry(
                    "sidecar.regional.RestartWatch.runId",
                    "The prefix is the one that RedisReplies gives a server's error."),
            entry("partitions.redis.RedisError.of", "The first word of an error is its code in RESP."),
            entry("jdbc.SidecarConnection$ErrorReply.code", "The first word of an error is its code in RESP."),
            entry("sidecar.resp.Reply$Failure.code", "The first word of an error is its code in RESP."),
            entry("sidecar.resp.Reply$Failure.isRefusal", "It looks at the code UNSUPPORTED, which is the first word."),
            entry("sidecar.command.Transaction.abort", "It cuts off the code to quote the rest."),
            entry(
                    "partitions.postgres.PostgresFailures.answering",
                    "The SQLSTATE decides, and the text only selects advice."),
            entry("partitions.postgres.PostgresFailures.missingRight", "The text only selects advice."),
            entry(
                    "partitions.postgres.PostgresFailures.reason",
                    "It compares the SQLSTATE and the routine to add advice."),
            entry("partitions.redis.RedisFailures.reason", "It avoids printing a cause twice."),
            entry(
                    "workflows.recovery.StoreGuard.objectionTo",
                    "It returns the text, and compares servers next to that."),
            entry("cli.setup.Checkup.fail", "It avoids printing the subject twice."));

    /** The rule finds a search in the lines that follow the call for the text. It misses a text that is kept or passed on, and searched elsewhere. */
    @Test
    void onlyTheListedMethodsSearchTheTextOfAnError() {
        Set<String> readers = PRODUCT.stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(BackgroundFailuresTest::searchesErrorText)
                .map(method -> method.getOwner().getName().substring(OURS.length()) + "." + method.getName())
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(
                new TreeSet<>(READERS_OF_ERRORS.keySet()),
                readers,
                "decide by a type, a code or a state, or list the method with its reason");
    }

    private static boolean searchesErrorText(JavaCodeUnit method) {
        return method.getAccessesFromSelf().stream()
                .filter(BackgroundFailuresTest::fetchesErrorText)
                .anyMatch(fetch -> method.getAccessesFromSelf().stream()
                        .filter(BackgroundFailuresTest::searchesText)
                        .map(search -> search.getLineNumber() - fetch.getLineNumber())
                        .anyMatch(lines -> lines >= 0 && lines <= MAX_LINES_TO_SEARCH));
    }

    private static boolean fetchesErrorText(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        return switch (access.getName()) {
            case "getMessage", "getLocalizedMessage" -> true;
            case "getDescription" -> owner.getName().equals("io.grpc.Status");
            case "text" -> owner.getName().equals(OURS + "sidecar.resp.Reply$Failure");
            case "why" -> owner.getName().equals(OURS + "core.migration.Signal$Failed");
            default -> false;
        };
    }

    private static boolean searchesText(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        return (owner.isEquivalentTo(String.class) || owner.isEquivalentTo(Pattern.class))
                && SEARCHES.contains(access.getName());
    }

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
