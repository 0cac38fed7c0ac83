package io.foreshard.stack.chaos;

import static io.foreshard.stack.chaos.RegionalOutage.AP;
import static io.foreshard.stack.chaos.RegionalOutage.EU;
import static io.foreshard.stack.chaos.RegionalOutage.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.core.Region;
import io.foreshard.stack.chaos.TimedRequest.Outcome;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GameDayResultTest {

    private static final String KEY = "counter-1:n";
    private static final Duration BOUND = Duration.ofSeconds(5);

    @Test
    void only_requests_for_own_customers_must_all_be_served() {
        List<String> mayFail = Stream.of(RequestKind.values())
                .filter(kind ->
                        with(request(AP, kind, Outcome.FAILED)).brokenPromises().isEmpty())
                .map(RequestKind::label)
                .toList();

        assertEquals(
                List.of("new-customer", "session", "new-session", "copy-of-lost-home", "distant-changing-key"),
                mayFail);
    }

    @Test
    void a_wrong_answer_fails_even_where_an_error_would_not() {
        assertEquals(
                List.of("eu-west, before the restart: session 1 of 2 (1 wrong)"),
                with(request(EU, RequestKind.SESSION, Outcome.WRONG)).brokenPromises());
    }

    @Test
    void a_promise_without_requests_is_not_kept() {
        List<TimedRequest> after = allServed();
        after.remove(request(US, RequestKind.UNSEEN_WRITE, Outcome.SERVED));

        assertEquals(
                List.of("us-east, after the restart: unseen-write 0 of 0"),
                OutageResult.of(RegionalOutage.LINK, allServed(), true, after).brokenPromises());
    }

    @Test
    void a_sidecar_that_does_not_become_ready_fails() {
        assertEquals(
                List.of("the restarted sidecar of eu-west did not become ready"),
                OutageResult.of(RegionalOutage.ETCD_QUORUM, allServed(), false, allServed())
                        .brokenPromises());
    }

    @Test
    void from_the_tenth_second_a_shared_connection_may_be_at_most_twice_as_slow() {
        assertEquals(List.of(), with(sharedRead(9, 3_000)).brokenPromises());
        assertEquals(List.of(), with(sharedRead(10, 20)).brokenPromises());
        assertEquals(
                List.of("eu-west, before the restart: p95 of 21.0 ms on the shared connection against 10.0 ms"),
                with(sharedRead(10, 21)).brokenPromises());
    }

    @Test
    void a_lost_write_a_stale_read_and_an_unread_key_each_fail_the_day() {
        List<Operation> writes = List.of(operation(Operation.Kind.INCR, 1, 0), operation(Operation.Kind.INCR, 2, 1));
        List<Operation> stale = new ArrayList<>(writes);
        stale.add(operation(Operation.Kind.READ_BOUNDED, 1, 7));

        assertTrue(GameDayResult.of(List.of(with()), writes, Map.of(KEY, "2"), BOUND)
                .passed());
        assertFails(Violation.Kind.LOST, writes, Map.of(KEY, "1"));
        assertFails(Violation.Kind.STALE, stale, Map.of(KEY, "2"));
        assertFails(Violation.Kind.STUCK, writes, Map.of());
    }

    @Test
    void the_summary_counts_both_phases_of_the_restarted_region_only() {
        OutageResult outage = with(
                request(AP, RequestKind.SESSION, Outcome.FAILED), request(US, RequestKind.SESSION, Outcome.FAILED));

        assertEquals(2.0 / 3, outage.servedInRestartedRegion().get("session"));
    }

    @Test
    void the_table_and_the_json_show_a_shortfall() throws IOException {
        OutageResult outage = with(request(US, RequestKind.SEEN_READ, Outcome.FAILED));
        StringWriter table = new StringWriter();
        outage.print(new PrintWriter(table));
        JsonNode json = new ObjectMapper()
                .readTree(Report.toJson(GameDayResult.of(List.of(outage), List.of(), Map.of(), BOUND)));

        assertTrue(
                table.toString().lines().anyMatch(line -> line.matches("seen-read +50 !( +100){5}")), table.toString());
        assertEquals("false", json.path("passed").asText());
        assertEquals(
                "us-east, before the restart: seen-read 1 of 2",
                json.at("/outages/0/broken_promises/0").asText());
        assertEquals("""
{"kind":"seen-read","sent":2,"served":1,"wrong":0,"p95_millis":10.0}""", json.at("/outages/0/periods/0/requests/0").toString());
    }

    private static void assertFails(Violation.Kind kind, List<Operation> history, Map<String, String> stored) {
        GameDayResult result = GameDayResult.of(List.of(with()), history, stored, BOUND);
        assertEquals(
                List.of(kind), result.violations().stream().map(Violation::kind).toList());
        assertFalse(result.passed());
    }

    private static Operation operation(Operation.Kind kind, long count, long second) {
        long micros = second * 1_000_000;
        return new Operation(
                "client", second, kind, KEY, Long.toString(count), count, micros, micros + 1, Operation.Result.OK, "");
    }

    private static OutageResult with(TimedRequest... further) {
        List<TimedRequest> before = allServed();
        before.addAll(List.of(further));
        return OutageResult.of(RegionalOutage.REGION, before, true, allServed());
    }

    private static List<TimedRequest> allServed() {
        List<TimedRequest> requests = new ArrayList<>();
        for (RequestKind kind : RequestKind.values()) {
            RegionalOutage.REGIONS.forEach(region -> requests.add(request(region, kind, Outcome.SERVED)));
        }
        return requests;
    }

    private static TimedRequest request(Region region, RequestKind kind, Outcome outcome) {
        return new TimedRequest(region, kind, Duration.ofSeconds(20), Duration.ofMillis(10), outcome);
    }

    private static TimedRequest sharedRead(int second, int millis) {
        return new TimedRequest(
                EU,
                RequestKind.SHARED_CONNECTION,
                Duration.ofSeconds(second),
                Duration.ofMillis(millis),
                Outcome.SERVED);
    }
}
