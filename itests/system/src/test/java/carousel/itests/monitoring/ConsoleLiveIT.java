package carousel.itests.monitoring;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.NamespaceRing;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that an open page shows each failure, and prints how long that took. For a killed member, the time runs from
 * its removal from the ring.
 */
@Alone
class ConsoleLiveIT {
    @Test
    void openPageShowsEachFailure(@TempDir Path directory) throws Exception {
        ConsoleRing console = ConsoleRing.start(
                directory,
                0,
                (_, id) -> {},
                "--set",
                "interface.1.knet_ping_interval=100",
                "--set",
                "interface.1.knet_ping_timeout=400");
        NamespaceRing ring = console.ring();
        Browser page = console.browser();
        try {
            // A new link has up to ten times its normal timeout. Nodes take one sample per second.
            Await.until("the links are ten seconds old", () -> (Boolean) page.run("""
                    return import('./state.js').then(({state}) => [2, 3].every(id => state.details.get(id).traffic.length > 10))
                    """));
            page.awaitText("\u2713 Quorate");
            page.inspect("healthy"); // docs/images/console.png is cropped from this screenshot
            ring.cluster()
                    .run("partition", "2", "3", "--link", "1"); // the serving node learns of this only from reports
            awaitAndTime(page, "Link 1 between node2 and node3 is down.");
            ring.kill(3);
            ring.node(1).awaitMembers(1, 2);
            awaitAndTime(page, "Quorate 2 of 3 nodes in the ring. Missing: node3.");
            ring.kill(2);
            ring.node(1).awaitMembers(1);
            awaitAndTime(page, "No quorum 1 of 3 nodes");
            page.inspect("no-quorum");
            ring.start(2);
            ring.node(1).awaitMembers(1, 2);
            awaitAndTime(page, "Quorate 2 of 3 nodes");
            ring.kill(1);
            awaitAndTime(page, "No connection");
        } finally {
            console.close();
        }
    }

    private static void awaitAndTime(Browser page, String text) throws InterruptedException {
        long begin = System.nanoTime();
        page.awaitText(text);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        System.out.println("\"" + text + "\" took " + millis + " ms");
    }
}
