package io.foreshard.stack.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.foreshard.stack.console.ConsoleDeployment.FAR;
import static io.foreshard.stack.console.ConsoleDeployment.HOME;
import static io.foreshard.stack.console.ConsolePages.act;
import static io.foreshard.stack.console.ConsolePages.button;
import static io.foreshard.stack.console.ConsolePages.card;
import static io.foreshard.stack.console.ConsolePages.follow;
import static io.foreshard.stack.console.ConsolePages.search;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.HasTextOptions;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.Author;
import io.foreshard.operations.actions.OperatorRequests;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RegionAlarm;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.firstuse.LoggedAccesses;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Uses the console of a running stack in Chromium, as an operator does. The tests build on each other, because a page needs moves before it can show them.
 * Screenshots are left in {@code target/console-screenshots}.
 */
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("stack")
@Tag("release")
class ConsoleIT {

    private static final String MARKUP = "<img src=x onerror=alert(1)>/../?a=1&b;#\"'";
    private static final int MANY_ITEMS = 1_000;
    private static final double MANY_MOVES_MILLIS = 420_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Resources resources = new Resources();
    private ConsoleDeployment deployment;
    private LocalStack stack;
    private Chromium chromium;
    private String address;

    @BeforeAll
    void start() throws Exception {
        chromium = resources.add(new Chromium());
        deployment = new ConsoleDeployment(
                resources, options -> options.settings.put("planner.mode", "advise")); // only the tests move items
        stack = deployment.stack();
        address = deployment.address();
    }

    @AfterEach
    void noPageHasMisbehaved() {
        assertEquals(List.of(), chromium.closePages());
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    @Test
    @Order(1)
    void aNewDeploymentIsHealthyAndSaysThatThereIsNothing() {
        Page page = chromium.open(address);
        assertThat(page.locator(".summary")).hasText("All parts work.");
        assertThat(page.locator(".node .name")).hasText(new String[] {"us-east", "eu-west"});
        assertThat(card(page, "Latest moves")).containsText("Nothing has moved");
        assertThat(card(page, "Access logs").locator("tbody tr"))
                .containsText(new String[] {"us-east", "eu-west", "Without region"});
        assertThat(card(page, "Access logs")).containsText("none yet");
        follow(page, "Moves");
        assertThat(card(page, "Open moves")).containsText("No move is under way");
        follow(page, "Scores");
        assertThat(card(page, "Highest mobility scores")).containsText("No item has a score");
        follow(page, "Anomalies");
        assertThat(card(page, "Recent anomalies")).containsText("The analyzer has reported no anomaly");
        follow(page, "Policies");
        assertThat(card(page, "In force")).containsText("There is no policy");
        search(page, "nobody");
        assertThat(page.locator("main")).containsText("does not exist");
    }

    @Test
    @Order(2)
    void anOperatorHoldsCancelsReleasesAndReverses() throws IOException {
        deployment.write("alice:cart");
        Page page = chromium.open(address);
        search(page, "alice");
        act(page, "Hold alice:cart", "an audit");
        assertThat(card(page, "Why it is here")).containsText("an audit");

        deployment.foreshard("migrate", "alice:cart", "--to", "eu-west");
        follow(page, "Moves");
        assertThat(card(page, "Open moves").locator(".badge")).hasText("Held");
        assertThat(card(page, "Pauses, holds and drains")).containsText("held by Ana");
        Chromium.assertUsable(page, "moves");
        act(page, "Cancel alice:cart", "the wrong customer");
        assertThat(card(page, "History").locator(".badge")).hasText("Aborted");
        assertThat(card(page, "Open moves")).containsText("No move is under way");
        assertHome("alice", "us-east-1");

        deployment.foreshard("migrate", "alice:cart", "--to", "eu-west");
        assertThat(card(page, "Open moves").locator(".badge")).hasText("Held");
        act(page, "Release alice:cart", "the audit is over");
        assertThat(card(page, "Open moves").locator(".badge")).hasText("Moved");
        assertHome("alice", "eu-west-1");

        act(page, "Reverse alice:cart", "she is back");
        assertThat(card(page, "Open moves").locator("tbody tr"))
                .containsText(Pattern.compile("eu-west-1 → us-east-1\\s*Moved"));
        assertHome("alice", "us-east-1");
        for (String line : List.of(
                "'hold alice:cart' by Ana, because: an audit",
                "'cancel alice:cart' by Ana, because: the wrong customer",
                "'release alice:cart' by Ana, because: the audit is over",
                "'reverse alice:cart' by Ana, because: she is back")) {
            assertTrue(
                    Files.readString(stack.component(servingExecutor()).server().log())
                            .contains(line),
                    line);
        }
    }

    @Test
    @Order(3)
    void anOperatorPausesAndResumes() throws IOException {
        Page page = chromium.open(address);
        act(page, "Pause eu-west", "new disks");
        assertThat(page.locator(".node.paused .name")).hasText("eu-west (paused)");
        button(page, "Pause all regions").click();
        page.getByLabel("Pause name").fill("backup");
        page.getByLabel("Reason").fill("by hand");
        page.locator("dialog [type=submit]").click();
        assertThat(card(page, "Pauses, holds and drains")).containsText("under the name backup");
        act(page, "Pause all regions", "an incident");
        assertThat(card(page, "Pauses, holds and drains").locator("li")).hasCount(3);
        Chromium.assertUsable(page, "overview");
        act(page, "Resume all regions", "it is over");
        act(page, "Resume backup", "it is complete");
        act(page, "Resume eu-west", "the disks are in");
        assertThat(card(page, "Pauses, holds and drains")).hasCount(0);
    }

    @Test
    @Order(4)
    void aCustomersPageHasTheChartAndTheSentencesOfExplain() throws IOException {
        Page page = chromium.open(address);
        follow(page, "Customer");
        follow(page, "alice");
        assertThat(page.locator(".chart canvas")).isVisible();
        assertThat(card(page, "Demand, forecast and home").locator("tbody tr").first())
                .containsText(Pattern.compile("us-east Home\\s*1"));
        assertThat(card(page, "Why it is here"))
                .containsText(Pattern.compile("It lives in us-east-1 .* by Ana: she is back.*It does not move now"));
        assertThat(card(page, "Moves").locator(".badge")).hasText(new String[] {"Moved", "Moved", "Aborted"});
        Chromium.assertUsable(page, "customer");
    }

    @Test
    @Order(5)
    void theApiAnswersWhatTheCommandsPrint() throws IOException {
        assertEquals(
                JSON.readTree(deployment.foreshard("history", "--customer", "alice", "--json"))
                        .path("moves"),
                deployment.api("history?customer=alice").path("moves"));
        assertEquals(
                explain("alice").path("moves"),
                deployment.api("explain?customer=alice").path("moves"));
        assertEquals(
                3,
                deployment.api("history?customer=alice&since=12h").path("moves").size());
    }

    @Test
    @Order(6)
    void markupInAnIdOrAReasonStaysText() throws IOException {
        String key = MARKUP + ":" + MARKUP;
        deployment.write(key);
        deployment.foreshard("policy", "set", "at-home", "--customers", "<b>*", "--regions", "us-east");
        deployment.foreshard("migrate", key, "--to", "eu-west", "--wait", "--reason", MARKUP);
        Page page = chromium.open(address);
        follow(page, key);
        assertThat(page.locator("h1")).hasText(key);
        assertThat(card(page, "Moves")).containsText(": " + MARKUP);
        act(page, "Hold " + key, MARKUP);
        assertEquals(MARKUP, explain(key).at("/items/0/controls/0/reason").asText());
        follow(page, "Moves");
        assertThat(card(page, "Pauses, holds and drains")).containsText(key);
        assertThat(page.locator("main img")).hasCount(0);
        act(page, "Release " + key, "enough");
        follow(page, "Policies");
        assertThat(card(page, "In force").locator("tbody tr")).containsText("<b>*");
        Chromium.assertUsable(page, "policies");
    }

    @Test
    @Order(7)
    void anomaliesAndScoresAreListedUntilTheirCustomerIsErased() throws IOException {
        deployment.write("<b>vera:cart");
        deployment.write("<b>walt:cart");
        try (LoggedAccesses accesses = new LoggedAccesses(stack.configuration().kafka(), HOME)) {
            accesses.breakHabit("<b>vera", FAR, HOME);
            accesses.breakHabit("<b>walt", HOME, FAR);
        }
        publishOutage();
        Page scores = chromium.open(address + "#/scores");
        assertThat(card(scores, "Highest mobility scores"))
                .containsText(Pattern.compile("<b>vera:cart\\s*us-east\\s*eu-west"));
        assertThat(scores.locator("main b")).hasCount(0);
        Chromium.assertUsable(scores, "scores");
        Page page = chromium.open(address + "#/anomalies");
        assertThat(card(page, "Recent anomalies"))
                .containsText(Pattern.compile("<b>walt:cart\\s*eu-west\\s*New region"));
        assertThat(card(page, "Alarms of regions").locator(".badge")).hasText(new String[] {"Drop", "Lasting"});
        assertThat(page.locator("main b")).hasCount(0);
        Chromium.assertUsable(page, "anomalies");
        follow(page, "<b>walt:cart");
        assertThat(page.locator("h1")).hasText("<b>walt:cart");
        assertThat(card(page, "Recent anomalies")).containsText("It had a first access from eu-west");
        Chromium.assertUsable(page, "customer-with-anomaly");

        deployment.foreshard("erase", "<b>vera", "--yes", "--timeout", "60");
        deployment.foreshard("erase", "<b>walt", "--yes", "--timeout", "60");
        assertThat(card(scores, "Highest mobility scores")).not().containsText("<b>");
        follow(page, "Anomalies");
        assertThat(card(page, "Recent anomalies")).containsText("The analyzer has reported no anomaly");
    }

    /** The analyzer itself raises no alarm of a region on its first day. */
    private void publishOutage() {
        long now = System.currentTimeMillis();
        RegionAlarm alarm = new RegionAlarm("outage", FAR.name(), AnomalyKind.DROP, now, now, 40L, 1.5, 12.0, false);
        try (Servers servers = new Servers(stack.configuration(), HOME)) {
            servers.publish(Topic.REGION_ALARMS, RecordKeys.ofRegion(FAR.name()), RegionAlarm.class, List.of(alarm));
        }
    }

    @Test
    @Order(8)
    void thePagesKeepUpWithAThousandMoves() throws IOException {
        try (Jedis sidecar = deployment.sidecar();
                Pipeline pipeline = sidecar.pipelined()) {
            for (int i = 0; i < MANY_ITEMS; i++) {
                pipeline.set("big:order-" + i, "paid");
            }
            assertEquals(Set.of("OK"), Set.copyOf(pipeline.syncAndReturnAll()));
        }
        Page overview = chromium.open(address);
        Page moves = chromium.open(address + "#/moves");
        Locator filter = moves.getByLabel("Filter the open moves");
        filter.fill("big:order-");
        int earlierMoves = deployment.api("history").findValuesAsText("outcome").stream()
                .filter("MOVED"::equals)
                .toList()
                .size();
        int earlierCooling = deployment.api("moves").path("coolingDown").asInt();
        long began = System.nanoTime();
        requestEachItemAlone();

        assertThat(overview.locator(".figure").first())
                .hasText(thousands(earlierMoves + MANY_ITEMS), new HasTextOptions().setTimeout(MANY_MOVES_MILLIS));
        System.out.println(MANY_ITEMS + " moves were shown after " + Duration.ofNanos(System.nanoTime() - began));
        assertThat(overview.locator(".flow-label").first()).hasText(Pattern.compile("1,00\\d"));
        assertThat(moves.locator(".figure")).hasText(new String[] {"0", "0", thousands(earlierCooling + MANY_ITEMS)});
        assertThat(card(moves, "Open moves").locator("tbody tr")).hasCount(15);
        assertThat(card(moves, "History").locator("tbody tr")).hasCount(50);
        assertThat(filter).hasValue("big:order-");
        assertThat(filter).isFocused();
    }

    /** The command would move them all with their customer, in one migration. */
    private void requestEachItemAlone() {
        OperatorRequests byAna = OperatorRequests.by(stack.configuration(), new Author("Ana", "one by one"));
        try (Servers servers = new Servers(stack.configuration(), HOME)) {
            Home home = new ShardMap(servers.etcd()).homeOfCustomer("big");
            List<MigrationRequest> requests = IntStream.range(0, MANY_ITEMS)
                    .mapToObj(i -> byAna.of(new ItemId("big", "order-" + i), home, new PartitionId("eu-west-1")))
                    .toList();
            servers.publish(Topic.MIGRATION_REQUESTS, RecordKeys.ofCustomer("big"), MigrationRequest.class, requests);
        }
    }

    @Test
    @Order(9)
    void anOperatorHoldsCancelsReleasesAndReversesAWholeCustomer() throws IOException {
        deployment.write("firm:cart");
        deployment.write("firm:profile");
        Page page = chromium.open(address + "#/customer?id=firm");
        Locator home = card(page, "Where its data lives").locator("tbody tr");
        act(page, "Hold customer firm", "an audit");
        assertThat(card(page, "Why it is here")).containsText("foreshard hold firm --end");

        deployment.foreshard("migrate", "firm", "--to", "eu-west");
        act(page, "Cancel customer firm", "too early");
        assertThat(button(page, "Cancel customer firm")).hasCount(0);
        assertThat(home).hasText(Pattern.compile("us-east-1 Home\\s*2"));

        deployment.foreshard("retry", "firm");
        act(page, "Release customer firm", "the audit is over");
        assertThat(home).hasText(Pattern.compile("eu-west-1 Home\\s*2"));

        act(page, "Reverse customer firm", "it is back");
        assertThat(home).hasText(Pattern.compile("us-east-1 Home\\s*2"));
        assertThat(card(page, "The last 24 hours")).containsText("the whole customer");
        Chromium.assertUsable(page, "customer-summary");
    }

    @Test
    @Order(10)
    void everyMetricOfTheAlertsAndTheDashboardIsExported() throws Exception {
        // Some metrics appear with their first event.
        try (Jedis sidecar = deployment.sidecar()) {
            assertThrows(JedisDataException.class, sidecar::flushAll);
        }
        deployment.foreshard("policy", "set", "in-europe", "--customers", "eu-*", "--regions", "eu-west");
        Set<String> missing = Metrics.monitored();
        assertFalse(missing.isEmpty());
        Await.atMost(TIMEOUT).everyMillis(200).until(() -> "the metrics " + missing, () -> {
            missing.removeAll(Metrics.exportedBy(stack));
            return missing.isEmpty();
        });
    }

    @Test
    @Order(11)
    void thePageOutlivesItsExecutorAndSaysWhenTheLastOneIsGone() throws Exception {
        String first = servingExecutor();
        String second = first.equals("executor-1") ? "executor-2" : "executor-1";
        Page page = chromium.open(address);
        assertThat(page.locator("footer")).containsText("Served by " + first);

        stack.component(first).server().kill();
        assertThat(page.locator("footer")).containsText("Served by " + second);
        assertThat(card(page, "Health")).containsText("1 running: " + second);

        stack.component(second).server().kill();
        assertThat(page.locator("#offline")).containsText(second + ", which serves this page, does not answer");
        assertThat(button(page, "Pause all regions")).isDisabled();
        Chromium.assertUsable(page, "offline");

        stack.restart(first);
        assertThat(page.locator("#offline")).isEmpty();
        assertThat(button(page, "Pause all regions")).isEnabled();
    }

    private static String thousands(int number) {
        return String.format(Locale.ENGLISH, "%,d", number);
    }

    private String servingExecutor() throws IOException {
        return deployment.api("session").path("executor").asText();
    }

    private void assertHome(String customer, String partition) throws IOException {
        assertEquals(partition, explain(customer).at("/items/0/partition").asText());
    }

    /** Homes, holds and moves do not come from the jobs, so it need not wait for them. */
    private JsonNode explain(String customer) throws IOException {
        return JSON.readTree(deployment.foreshard("explain", customer, "--json", "--timeout", "1"));
    }
}
