package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Checks in a browser that previews, results and the timeline agree with what the cluster does. The nodes have long
 * names, as in a cloud. Node 1 serves the page, and the last tests stop nodes.
 */
@Soak.Console
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsolePreviewsIT {
    private static final int LATE = Order.DEFAULT + 1;
    private static final int PHONE_PIXELS = 390;
    private static final String SINGLETON = """
            sam {
                application {
                    name: postgres
                    command: sh -c "exec sleep 3600" -U postgres --mode cluster
                    singleton: yes
                }
            }
            """;

    @TempDir
    static Path directory;

    private static ConsoleRing console;
    private static NamespaceRing ring;
    private static Browser page;

    @BeforeAll
    static void start() throws Exception {
        console = ConsoleRing.start(directory, 0, ConsolePreviewsIT::configure, "--token", "5000");
        ring = console.ring();
        page = console.browser();
    }

    private static void configure(NamespaceRing prepared, int id) throws IOException {
        String file = Files.readString(prepared.configuration(id));
        for (int node = 1; node <= 3; node++) {
            file = file.replace("name: node" + node, "name: " + name(node));
        }
        Files.writeString(prepared.configuration(id), file + SINGLETON);
    }

    private static String name(int id) {
        return "ip-10-0-12-3" + id + ".eu-central-1.compute.internal";
    }

    @AfterAll
    static void stop() throws Exception {
        if (console != null) {
            console.close();
        }
    }

    @BeforeEach
    void showOverview() throws InterruptedException {
        page.type(Keys.ESCAPE);
        page.emulateDisplay(1280, "light");
        page.press("overview");
    }

    private static void cluster(String command) throws IOException {
        ring.node(1).shell("cluster " + command);
    }

    private static void runOn(int id) throws InterruptedException {
        Await.untilAsserted("the singleton moves", () -> cluster("move postgres " + id));
        page.awaitText("postgres Singleton \u2713 " + name(id));
    }

    private static void assertRejected(String control, String reason) throws InterruptedException {
        page.press(control);
        page.awaitText(reason);
        assertFalse(page.text().contains("Confirm"), page::text);
        page.press("Close");
    }

    private static void perform(String control, String title) throws InterruptedException {
        page.press(control);
        page.press("Confirm");
        page.awaitText("Done: " + title);
    }

    private static void awaitFocus(String label) throws InterruptedException {
        Await.untilAsserted(
                label + " has the focus",
                () -> assertEquals(label, page.run("return document.activeElement.ariaLabel")));
    }

    @Test
    void frozenSingletonIsNotPromisedToMove() throws Exception {
        runOn(2);
        page.press("applications");
        page.press("Stop postgres on " + name(2));
        page.awaitText("The singleton moves to another node.");
        page.press("Cancel");

        cluster("freeze postgres");
        page.press("overview");
        assertRejected("Standby " + name(2), "The singleton postgres is frozen.");
        page.press("applications");
        page.press("Stop postgres on " + name(2));
        page.awaitText("The singleton then runs nowhere, because it is frozen.");
        page.press("Confirm anyway");
        page.awaitText("Done: Stop postgres");
        page.awaitText("postgres frozen prefers " + name(2) + " \u2715 no node");

        perform("Start postgres on " + name(2), "Start postgres");
        cluster("unfreeze postgres");
    }

    @Test
    void secretFilterKeepsNamesAndAdvice() throws Exception {
        runOn(1);
        perform("Disable postgres", "Disable postgres");
        awaitFocus("Enable postgres");
        page.awaitText("Singleton postgres is disabled");
        page.awaitText("carousel cluster enable postgres");
        page.press("timeline");
        page.awaitText("Singleton postgres has no owner");
        page.press("nodes");
        page.press("Log");
        page.awaitText("postgres is disabled");
        assertFalse(page.text().contains("******"), page::text);
        page.press("overview");
        perform("Enable postgres", "Enable postgres");
    }

    @Test
    void lostResponseIsAnUnknownResult() throws Exception {
        runOn(1);
        page.run("""
                const original = fetch;
                window.fetch = async (path, options) => {
                  const response = await original(path, options);
                  if (path !== 'api/act') return response;
                  window.fetch = original;
                  throw new TypeError('The tunnel has broken.');
                };
                """);
        page.press("Disable postgres");
        page.press("Confirm");
        page.awaitText("Result unknown: Disable postgres");
        page.press("Close");
        page.awaitText("Singleton postgres is disabled");
        cluster("enable postgres");
    }

    @Test
    void rejectionOfAnExpiredSessionKeepsANewerLogin() {
        assertEquals(true, page.run("""
                return import('./api.js').then(async ({whoAmI}) => {
                  const valid = sessionStorage.getItem('token');
                  sessionStorage.setItem('token', 'expired');
                  const user = whoAmI();
                  sessionStorage.setItem('token', valid);
                  return (await user)?.operator;
                })
                """));
    }

    @Test
    void phoneReachesTheLinkMatrixAndFitsTheMoveDialog() throws Exception {
        runOn(1);
        page.emulateDisplay(PHONE_PIXELS, "light");
        page.press("Move postgres");
        page.awaitText("Continue");
        assertEquals(
                true,
                page.run("const box = document.querySelector('dialog'); return box.scrollWidth <= box.clientWidth"));
        page.inspect("move-long-names");
        page.press("Cancel");
        assertEquals(List.of(), page.run("""
                const lines = button => {
                  const range = new Range();
                  range.selectNodeContents(button);
                  return range.getClientRects().length;
                };
                return [...document.querySelectorAll('td button')]
                    .filter(button => lines(button) > button.textContent.split(' ').length)
                    .map(button => button.textContent)
                """), "buttons that break within a word");

        page.press("links");
        page.awaitText("Link matrix");
        assertEquals(List.of(), page.run("""
                return [...document.querySelectorAll('.matrix td.good, .matrix button')].filter(target => {
                  target.scrollIntoView({block: 'center', inline: 'end'});
                  const {x, y, width, height} = target.getBoundingClientRect();
                  return !target.contains(document.elementFromPoint(x + width / 2, y + height / 2));
                }).map(target => target.textContent)
                """), "covered cells and buttons");
        page.inspect("matrix-long-names");
    }

    @Test
    void enableIsRejectedWhileAllNodesAreInStandby() throws Exception {
        runOn(1);
        cluster("standby 2");
        cluster("standby 3");
        assertRejected("Standby " + name(1), "The cluster would lose singleton postgres.");
        cluster("disable postgres");
        perform("Standby " + name(1), "Put " + name(1) + " in standby");
        awaitFocus("End standby of " + name(1));
        assertRejected("Enable postgres", "All reachable nodes that have it are in standby");
        for (int id = 1; id <= 3; id++) {
            cluster("unstandby " + id);
        }
        perform("Enable postgres", "Enable postgres");
    }

    @Test
    void stopOfTheCommandLineWarnsAndIsAFault() throws Exception {
        String bundle = "org.apache.felix.gogo.runtime";
        page.press("bundles");
        page.press(name(3));
        page.search("Bundles", bundle);
        page.press("Stop " + bundle);
        page.awaitText("The command line then cannot reach this node");
        page.press("Confirm anyway");
        page.awaitText("Done: Stop " + bundle + " on " + name(3));
        page.press("overview");
        page.awaitText("The bundle " + bundle + " is not running.");
        page.press("bundles");
        page.press(name(3));
        page.search("Bundles", bundle);
        perform("Start " + bundle, "Start " + bundle);
        Await.untilAsserted("the command line works", () -> ring.node(3).shell("ring"));
    }

    @Test
    @Order(LATE)
    void pageOfBundlesKeepsItsNodeAndAStartIsNoFault() throws Exception {
        runOn(1);
        page.press("bundles");
        page.press(name(3));
        page.awaitText("carousel.engine");
        page.run("location.reload()");
        page.awaitText("carousel.engine");
        assertEquals(name(3), page.run("return document.querySelector('[aria-pressed=true]').textContent"));
        assertEquals(0, ring.node(3).stop());
        page.awaitText("No data from " + name(3) + ": The node is not in the ring.");
        assertEquals(0L, page.run("return document.querySelectorAll('tbody button').length"));

        page.run("""
                return import('./state.js').then(({state}) => {
                  window.faults = new Set();
                  addEventListener('statechange', () => state.view.health.faults.forEach(fault => faults.add(fault.message)));
                })
                """);
        ring.start(3);
        page.awaitText("carousel.engine");
        String faults = page.run("return [...faults]").toString();
        assertFalse(faults.contains("is not running"), faults);
    }

    @Test
    @Order(LATE + 1)
    void restartKeepsTheActionsAndAddsNoOldStates() throws Exception {
        runOn(2);
        perform("Clear preference of postgres", "Clear the preferred node");
        assertEquals(0, ring.node(1).stop());
        ring.start(1);
        Await.untilAsserted(
                "the console is served", () -> page.open(ring.node(1).shell("console")));
        ConsoleRing.awaitSoundRing(page);
        page.awaitText("postgres Singleton \u2713 " + name(2));
        page.press("timeline");
        page.awaitText("Clear the preferred node of postgres, by ");
        String events = page.run("return import('./api.js').then(({ask}) => ask('details', 1)).then(all => all.events)")
                .toString();
        assertFalse(events.matches("(?s).*(Quorum gained|is owned by|has no owner).*"), events);
    }

    @Test
    @Order(LATE + 2)
    void changesAreRejectedWithoutQuorum() throws Exception {
        ring.kill(2);
        ring.kill(3);
        page.awaitText("No quorum");
        assertRejected("Disable postgres", "This node has no quorum, so nothing was changed.");
        assertRejected("Standby " + name(1), "This node has no quorum, so nothing was changed.");
    }
}
