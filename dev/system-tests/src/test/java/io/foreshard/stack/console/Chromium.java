package io.foreshard.stack.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.foreshard.servers.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The machine's Chromium, without a window. It notes what no page may do: throw, break its security policy, or ask another host. For one thread. */
final class Chromium implements AutoCloseable {

    private static final double TIMEOUT_MILLIS = 120_000;
    private static final Path SCREENSHOTS = Path.of("target/console-screenshots");
    private static final int NARROW = 390;
    private static final int WIDE = 1280;
    private static final int HEIGHT = 900;

    private static final String FIND_VIOLATIONS = """
            async () => (await axe.run({resultTypes: ['violations'], preload: false})).violations
                .map(found => `${found.impact}: ${found.id} at ${found.nodes.map(node => node.target).join(', ')}`)
            """;

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> faults = new ArrayList<>();

    Chromium() {
        Path program = Optional.ofNullable(System.getenv("CHROME_BIN"))
                .map(Path::of)
                .or(() -> Programs.find("google-chrome"))
                .orElseGet(() -> Programs.require("chromium", "chromium"));
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright.chromium().launch(new BrowserType.LaunchOptions().setExecutablePath(program));
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    }

    /** Opens a page as a new user who has nothing stored. */
    Page open(String address) {
        Page page = browser.newPage(new Browser.NewPageOptions().setReducedMotion(ReducedMotion.REDUCE));
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        page.onPageError(faults::add);
        page.onDialog(dialog -> {
            faults.add("a script has opened a dialog: " + dialog.message());
            dialog.dismiss();
        });
        page.onConsoleMessage(message -> {
            // Tests provoke refused and failed requests on purpose.
            if (message.type().equals("error") && !message.text().startsWith("Failed to load resource")) {
                faults.add(message.text());
            }
        });
        page.onRequest(request -> {
            if (!request.url().startsWith("http://127.0.0.1:")) {
                faults.add("a request to " + request.url());
            }
        });
        page.navigate(address);
        return page;
    }

    /** Closes all pages, and returns what they did wrong. */
    List<String> closePages() {
        browser.contexts().forEach(context -> context.close());
        List<String> found = List.copyOf(faults);
        faults.clear();
        return found;
    }

    /** Checks with axe-core that the page is accessible, dark on a phone and light on a desktop, and saves a screenshot of each. */
    static void assertUsable(Page page, String name) throws IOException {
        try (InputStream axe = Objects.requireNonNull(Chromium.class.getResourceAsStream("/axe.min.js"))) {
            page.evaluate(new String(axe.readAllBytes(), UTF_8));
        }
        assertUsable(page, name + "-dark-narrow", ColorScheme.DARK, NARROW);
        assertUsable(page, name + "-light-wide", ColorScheme.LIGHT, WIDE);
    }

    private static void assertUsable(Page page, String name, ColorScheme scheme, int width) {
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        page.setViewportSize(width, HEIGHT);
        page.screenshot(new Page.ScreenshotOptions().setPath(SCREENSHOTS.resolve(name + ".png")));
        page.waitForFunction("() => document.documentElement.scrollWidth <= innerWidth");
        assertEquals(List.of(), page.evaluate(FIND_VIOLATIONS), name);
    }

    @Override
    public void close() {
        browser.close();
        playwright.close();
    }
}
