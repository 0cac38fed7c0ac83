package io.foreshard.stack.sites;

import static io.foreshard.stack.sites.SiteDeployment.EU;
import static io.foreshard.stack.sites.SiteDeployment.PLAIN;
import static io.foreshard.stack.sites.SiteDeployment.TIMEOUT;
import static io.foreshard.stack.sites.SiteDeployment.US;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the same requests to an application with and without Foreshard, and compares the answers and the stored rows. A subclass starts the application in one
 * framework. The sites in {@code src/test/resources/sites} show the routes that it needs.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SiteComparison {
    private static final int LARGE_BYTES = 5_000_000;
    private static final int STREAMS = 10;

    private final ExecutorService mover = Executors.newSingleThreadExecutor();
    private SiteDeployment sites;
    private int lastUser;

    enum Customer {
        AT_REST,
        MOVING
    }

    /** The answer and the notes are what the route must give without Foreshard, so that two broken sites do not pass for equal. */
    record Visit(Function<SiteVisitor, String> request, String answer, List<String> notes) {}

    /** A step at the nginx of one copy. */
    private interface CopyStep {
        void takeAt(String copy) throws Exception;
    }

    /** Returns the command of the production server, which runs in {@link SiteDeployment#PROGRAMS}. */
    abstract List<String> command(Site site);

    /** Returns whether nginx brings requests to the home. Otherwise the application's data source connects to it. */
    boolean isForwarded() {
        return true;
    }

    /** Installs the application's libraries. */
    void install() throws Exception {}

    final SiteDeployment sites() {
        return sites;
    }

    @BeforeAll
    void start() throws Exception {
        copyPrograms();
        install();
        sites = new SiteDeployment();
        sites.startForeshard();
        for (String copy : List.of(PLAIN, US, EU)) {
            sites.startApplication(copy, this::command);
            if (isForwarded() && !copy.equals(PLAIN)) {
                sites.startForwardingProxy(copy);
            } else {
                sites.startPlainProxy(copy);
            }
        }
        // The first move of a JVM loads classes while the customer is frozen.
        sites.move(++lastUser, EU);
    }

    private static void copyPrograms() throws IOException {
        Files.createDirectories(SiteDeployment.PROGRAMS);
        try (Stream<Path> files = Files.list(Path.of("src", "test", "resources", "sites"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file, SiteDeployment.PROGRAMS.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    @AfterAll
    void stop() throws Exception {
        mover.shutdownNow();
        sites.close();
    }

    static Stream<Arguments> visits() {
        return Stream.of(
                        visit("a page", at -> at.get("/page"), "200 EMAIL"),
                        visit("a login", at -> at.postAnonymously("/login", "email=" + at.email()), "200 known"),
                        visit("an upload", at -> at.upload(LARGE_BYTES), "200 " + LARGE_BYTES, "upload"),
                        visit("a chunked upload", at -> at.uploadInChunks(LARGE_BYTES), "200 " + LARGE_BYTES, "upload"),
                        visit("a raw upload", at -> at.postBytes("/raw", LARGE_BYTES), "200 " + LARGE_BYTES),
                        visit("a worker that looks at once", at -> at.post("/job"), "200 1", "job"),
                        visit("a callback after a commit", at -> at.post("/on_commit"), "200 1", "on_commit"),
                        visit("durable transactions", at -> at.post("/durable"), "200 ok", "durable"),
                        visit("a failure after a write", at -> at.post("/failed"), "500", "failed"),
                        visit("a swallowed error", at -> at.post("/swallowed"), "200 ok", "before", "after"),
                        visit("a pause between two writes", at -> at.post("/slow"), "200 ok", "first", "second"),
                        visit(
                                "a write after the answer",
                                at -> at.post("/afterwards"),
                                "200 ok",
                                "answer",
                                "afterwards"),
                        visit("other users of the pool", at -> at.getInParallel("/library", 20), "200 ok"),
                        visit("a streamed export", at -> at.get("/export"), "200 EMAIL\nEMAIL\nEMAIL\n"))
                .flatMap(visit -> Stream.of(Customer.values()).map(customer -> Arguments.of(visit, customer)));
    }

    private static Named<Visit> visit(
            String name, Function<SiteVisitor, String> request, String answer, String... notes) {
        return Named.of(name, new Visit(request, answer, List.of(notes)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("visits")
    void answersAndRowsAreTheSame(Visit visit, Customer customer) throws Exception {
        int user = ++lastUser;
        compare(user, customer, visit.notes(), copy -> {
            SiteVisitor visitor = sites.visitor(copy, user);
            assertEquals(
                    visit.answer().replace("EMAIL", visitor.email()),
                    visit.request().apply(visitor),
                    "at " + copy);
        });
    }

    @ParameterizedTest
    @EnumSource
    void theRequestOfAClientThatHangsUpIsDoneWhole(Customer customer) throws Exception {
        int user = ++lastUser;
        compare(user, customer, List.of("first", "second"), copy -> {
            long before = countNotes(copy, user, "first");
            Socket client = sites.visitor(copy, user).open("/slow");
            try (client) {
                Await.atMost(TIMEOUT).until("the first write", () -> countNotes(copy, user, "first") > before);
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void eventStreamsHoldUpNeitherOtherUsersNorAMove(Customer customer) throws Exception {
        int user = ++lastUser;
        for (String copy : List.of(PLAIN, EU)) {
            try (EventStreams streams = new EventStreams()) {
                streams.open(sites.visitor(copy, user), STREAMS);
                SiteVisitor other = sites.visitor(copy, ++lastUser);
                assertEquals("200 " + other.email(), other.get("/page"));
                if (customer == Customer.MOVING && copy.equals(EU)) {
                    moveDuring(streams, user);
                }
            }
        }
        assertNotes(user, customer, Collections.nCopies(STREAMS, "events"));
    }

    private void moveDuring(EventStreams streams, int user) throws IOException {
        sites.move(user, EU);
        if (isForwarded()) {
            streams.assertThatAllEnd();
        }
        assertEquals("200 ok", sites.visitor(US, ++lastUser).get("/up"), "the old home's process lives");
    }

    @Test
    void aNewUserCanLogInEverywhere() {
        for (String copy : List.of(PLAIN, EU)) {
            assertEquals("200 created", sites.visitor(copy, 0).postAnonymously("/users", "email=ann@example.org"));
            assertEquals(
                    List.of("1"), sites.sql(copy, "SELECT count(*) FROM public.users WHERE email = 'ann@example.org'"));
        }
        for (String copy : List.of(PLAIN, EU, US)) {
            assertEquals("200 known", sites.visitor(copy, 0).postAnonymously("/login", "email=ann@example.org"), copy);
            assertEquals(
                    "200 unknown", sites.visitor(copy, 0).postAnonymously("/login", "email=bob@example.org"), copy);
        }
    }

    /** The region that has the value is the one that can refuse it. The plus sign is a space, which an application would trim. */
    @Test
    void aRegistrationDoesNotStayHereIfItsSecondValueIsTakenElsewhere() throws Exception {
        int far = ++lastUser;
        sites.move(far, EU);

        var _ = sites.visitor(US, 0).postAnonymously("/users", "email=a,fresh,one&other=+" + far + "@example.org");

        assertEquals(List.of("0"), sites.sql(US, "SELECT count(*) FROM public.users WHERE email = 'a,fresh,one'"));
        assertEquals("200 created", sites.visitor(US, 0).postAnonymously("/users", "email=a,free,one&other=free"));
    }

    /** Each region's own database has one such user, who may be the wrong one. */
    @Test
    void anAddressOfTwoUsersReachesNeither() {
        int near = ++lastUser;
        int far = ++lastUser;
        sites.move(far, EU);
        sites.sql(US, "UPDATE public.users SET email = 'twice' WHERE id = " + near);
        sites.sql(EU, "UPDATE public.users SET email = 'twice' WHERE id = " + far);
        for (String region : List.of(US, EU)) {
            assertEquals("500", sites.visitor(region, 0).postAnonymously("/login", "email=twice"), region);
            assertEquals("500", sites.visitor(region, 0).postAnonymously("/users", "email=twice"), region);
        }
    }

    /** Takes the step in both regions until the move is over, and just as often without Foreshard. */
    private void compare(int user, Customer customer, List<String> notesPerStep, CopyStep step) throws Exception {
        Future<?> move = customer == Customer.MOVING
                ? mover.submit(() -> sites.move(user, EU))
                : CompletableFuture.completedFuture(user);
        List<String> notes = new ArrayList<>();
        do {
            for (String region : List.of(US, EU)) {
                notes.addAll(notesPerStep);
                step.takeAt(region);
                // On a busy machine, requests of over a second that overlap would never let the customer move.
                awaitNoHolds(user);
                step.takeAt(PLAIN);
            }
        } while (!move.isDone());
        move.get();
        assertNotes(user, customer, notes);
    }

    final void awaitNoHolds(int user) {
        Await.atMost(TIMEOUT)
                .until(
                        "the release of all holds",
                        () -> Stream.of(US, EU)
                                .allMatch(
                                        region -> sites.sql(region, "SELECT foreshard_tables.holds_of('" + user + "')")
                                                .isEmpty()));
    }

    private void assertNotes(int user, Customer customer, List<String> notes) {
        List<String> expected = notes.stream().sorted().toList();
        for (String copy : List.of(PLAIN, customer == Customer.MOVING ? EU : US)) {
            Await.atMost(TIMEOUT)
                    .until(
                            () -> expected + " at " + copy + ", which has " + sites.notes(copy, user),
                            () -> sites.notes(copy, user).equals(expected));
        }
    }

    /** A moving customer's rows can be in both regions. The source is read first, so that none is missed. */
    private long countNotes(String copy, int user, String body) {
        return (copy.equals(PLAIN) ? Stream.of(PLAIN) : Stream.of(US, EU))
                .mapToLong(each -> Collections.frequency(sites.notes(each, user), body))
                .max()
                .orElseThrow();
    }
}
