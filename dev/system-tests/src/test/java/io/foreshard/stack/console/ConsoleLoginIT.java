package io.foreshard.stack.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.foreshard.stack.console.ConsolePages.act;
import static io.foreshard.stack.console.ConsolePages.button;
import static io.foreshard.stack.console.ConsolePages.card;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Page;
import com.sun.net.httpserver.HttpServer;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.console.ConsoleServer;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.PortLease;
import io.foreshard.stack.FlinkMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Shows in Chromium who may read the console and who may act through it. That needs no Flink, which {@link ConsoleIT} has for the content of the pages. */
@Tag("browser")
@Tag("stack")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleLoginIT {

    private final Resources resources = new Resources();
    private ConsoleDeployment deployment;
    private Chromium chromium;

    @BeforeAll
    void start() throws InterruptedException {
        chromium = resources.add(new Chromium());
        deployment = new ConsoleDeployment(resources, options -> {
            options.flink = FlinkMode.NONE;
            options.executors = 1;
        });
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
    void withTokensAViewerOnlyReadsAndAnOperatorActsUnderItsName() throws Exception {
        deployment.write("alice:cart");
        boolean isInEurope = deployment.foreshard("map", "get", "alice:cart").contains("eu-west-1");
        deployment.foreshard("migrate", "alice:cart", "--to", isInEurope ? "us-east" : "eu-west");
        PortLease port = resources.add(PortLease.take());
        ConsoleServer server = ConsoleServer.start(withTokens(port.port()), "executor-3", ConsoleDeployment.HOME);
        try (server) {
            ConsoleDeployment.awaitConsole(port.port());
            Page page = chromium.open("http://127.0.0.1:" + port.port() + "/#/moves");
            signIn(page, "not-the-token-of-anybody");
            assertThat(page.locator("main")).containsText("This token is not one of console.users");
            Chromium.assertUsable(page, "sign-in");

            signIn(page, "the-token-of-a-viewer");
            assertThat(card(page, "Open moves")).containsText("alice:cart");
            assertThat(page.locator("footer")).containsText("ben, viewer (read only)");
            assertThat(page.locator("main button")).hasCount(0);
            assertEquals(403, page.evaluate("""
                    () => import('./api.js').then(api => api.post('pause', {reason: 'r'})).catch(error => error.status)"""));

            button(page, "Sign out").click();
            signIn(page, "the-token-of-an-operator");
            button(page, "Hold alice:cart").click();
            Chromium.assertUsable(page, "dialog");
            page.getByLabel("Reason").fill("with a token");
            page.getByLabel("Reason").press("Enter");
            assertThat(card(page, "Pauses, holds and drains")).containsText("held by cleo");
            act(page, "Release alice:cart", "done");
        }
    }

    @Test
    void anotherPageCannotActThroughTheOperatorsBrowser() throws IOException {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            byte[] body = "<!doctype html><title>Another page</title>".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        other.start();
        try {
            Page page = chromium.open("http://127.0.0.1:" + other.getAddress().getPort() + "/");
            Object outcomes = page.evaluate("""
                    async url => (await Promise.allSettled(['no-cors', 'cors'].map(mode => fetch(url, {
                        mode, method: 'POST', headers: {'Content-Type': 'application/json'},
                        body: JSON.stringify({by: 'another page', reason: 'a test'})})))).map(one => one.status)""", deployment.address() + "api/v1/pause");
            assertEquals(List.of("rejected", "rejected"), outcomes);
            var _ = chromium.closePages(); // the browser has logged these refusals
            assertEquals(0, deployment.api("status").path("controls").size());
        } finally {
            other.stop(0);
        }
    }

    private static void signIn(Page page, String token) {
        page.getByLabel("Token").fill(token);
        button(page, "Sign in").click();
    }

    private ForeshardConfiguration withTokens(int port) {
        return ConfigurationDocument.read(deployment.stack().configurationFile())
                .set("console.port", port)
                .set("console.users.ben.token", "the-token-of-a-viewer")
                .set("console.users.cleo.token", "the-token-of-an-operator")
                .set("console.users.cleo.role", "operator")
                .toConfiguration(Map.of());
    }
}
