package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** A ring of optional daemons and three {@code full} nodes on two links, with a browser on the first node's page. */
record ConsoleRing(NamespaceRing ring, Browser browser) {
    static ConsoleRing start(Path directory, int daemons, NamespaceRing.Preparation preparation, String... options)
            throws Exception {
        Optional<String> missing = NamespaceRing.missing(daemons).or(Browser::missing);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        String[] all =
                Stream.concat(Stream.of("--links", "2"), Stream.of(options)).toArray(String[]::new);
        NamespaceRing ring =
                NamespaceRing.started(Path.of(System.getProperty("full.dir")), directory, daemons, 3, preparation, all);
        Browser browser = null;
        try {
            NodeProcess first = ring.node(daemons + 1);
            browser = new Browser(first, directory);
            for (int id = daemons + 1; id <= daemons + 3; id++) {
                NodeProcess node = ring.node(id);
                Await.untilAsserted("the console is served", () -> node.shell("console"));
            }
            browser.open(first.shell("console"));
            awaitSoundRing(browser);
            return new ConsoleRing(ring, browser);
        } catch (Exception | AssertionError e) {
            new ConsoleRing(ring, browser).close();
            throw e;
        }
    }

    /** Waits until the banner reports quorum and no trouble with nodes or links. Services may have faults. */
    static void awaitSoundRing(Browser page) throws InterruptedException {
        Await.untilAsserted("the ring is sound", () -> {
            String banner = String.valueOf(page.run("return document.querySelector('#verdict').textContent"));
            assertTrue(banner.matches(".*Quorate[. ]*(\\d+) of \\1 nodes in the ring\\.( \\d+ faults?\\.)?"), banner);
        });
    }

    void close() throws IOException, InterruptedException {
        try {
            if (browser != null) {
                browser.close();
            }
        } finally {
            ring.close();
        }
    }
}
