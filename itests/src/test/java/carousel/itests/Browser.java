package carousel.itests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;

/** Chromium in the network namespace of a node, where it reaches that node's loopback address and nothing outside of the test. */
final class Browser implements AutoCloseable {
    private static final Path SCREENSHOTS = Path.of(System.getProperty("screenshots.dir"));

    private final ChromeDriver driver;

    /** Why there can be none, in a sentence. */
    static Optional<String> missing() {
        return Stream.of("chromium", "chromedriver")
                .filter(name -> program(name).isEmpty())
                .findFirst()
                .map(name -> "the console's tests need the program " + name + " (.ci/run installs it)");
    }

    private static Optional<Path> program(String name) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    Browser(NodeProcess node, Path folder) throws IOException {
        String pid = Files.readString(node.state().resolve("pid")).strip();
        Path inside = Files.writeString(
                folder.resolve("chromium"), "#!/bin/sh\nexec nsenter -n -t " + pid + " chromium \"$@\"\n");
        Files.setPosixFilePermissions(inside, PosixFilePermissions.fromString("rwx------"));
        ChromeOptions options = new ChromeOptions().setBinary(inside.toFile());
        // Namespaces take root, for whom Chromium has no sandbox; a pipe reaches into them, a port would not.
        options.addArguments(
                "--no-sandbox",
                "--remote-debugging-pipe",
                "--headless",
                "--disable-gpu",
                "--no-proxy-server",
                "--disable-component-update",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        options.setExperimentalOption("prefs", Map.of("download.default_directory", folder.toString()));
        options.setScriptTimeout(Duration.ofMinutes(3));
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(
                                program("chromedriver").orElseThrow().toFile())
                        .build(),
                options);
        resemble(1280, "light");
    }

    void open(String url) {
        driver.get(url);
    }

    /** @param scheme light or dark */
    void resemble(int widthPixels, String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", widthPixels, "height", 1200, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Waits for a promise that the script returns. */
    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** What can be seen, with single blanks. */
    String text() {
        return run("return document.body.innerText").toString().replaceAll("\\s+", " ");
    }

    void awaitText(String wanted) throws InterruptedException {
        Await.untilHolds("the page says \"" + wanted + "\"", NamespaceRing.PATIENCE, () -> {
            String text = text();
            assertTrue(text.contains(wanted), text);
        });
    }

    /** Uses the last link or button whose name begins so, by the keyboard. */
    void press(String name) throws InterruptedException {
        By control = By.xpath(
                "(//*[self::a or self::button][not(ancestor::dialog[not(@open)])][starts-with(., '%1$s') or @aria-label='%1$s'])[last()]"
                        .formatted(name));
        Await.untilHolds(
                "\"" + name + "\" is pressed",
                NamespaceRing.PATIENCE,
                () -> driver.findElement(control).sendKeys(Keys.ENTER));
    }

    /** To whatever has the focus. */
    void type(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Leaves a screenshot; asserts that axe finds nothing, and that nothing is wider than the screen. */
    void inspect(String name) throws IOException {
        Files.write(
                Files.createDirectories(SCREENSHOTS).resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        if (run("return typeof axe").equals("undefined")) {
            try (InputStream axe = Browser.class.getResourceAsStream("/axe.min.js")) {
                driver.executeCdpCommand(
                        "Runtime.evaluate", Map.of("expression", new String(axe.readAllBytes(), UTF_8)));
            }
        }
        assertEquals(List.of(), run("""
                return axe.run({preload: false, resultTypes: ['violations']})
                    .then(found => found.violations.map(rule => rule.id + ': ' + rule.nodes[0].html + rule.nodes[0].failureSummary))
                """), name);
        assertEquals(true, run("return document.documentElement.scrollWidth <= innerWidth"), name + " fits the screen");
    }

    /** What the page holds on to. */
    record Memory(long heapBytes, long nodes, long listeners) {}

    Memory memory() {
        driver.executeCdpCommand("HeapProfiler.collectGarbage", Map.of());
        Number heap = (Number)
                driver.executeCdpCommand("Runtime.getHeapUsage", Map.of()).get("usedSize");
        Map<String, Object> counters = driver.executeCdpCommand("Memory.getDOMCounters", Map.of());
        return new Memory(heap.longValue(), (Long) counters.get("nodes"), (Long) counters.get("jsEventListeners"));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
