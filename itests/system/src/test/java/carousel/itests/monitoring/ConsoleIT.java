package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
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
 * Operates the console in a browser with the keyboard. Node 1 is a Corosync daemon, and node 2 serves the page. The
 * last tests stop nodes.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
    private static final String KEY = "0123456789abcdef".repeat(16);
    private static final int LATE = Order.DEFAULT + 2;

    @TempDir
    static Path directory;

    private static ConsoleRing console;
    private static NamespaceRing ring;
    private static Browser page;

    @BeforeAll
    static void start() throws Exception {
        Path key = Files.writeString(directory.resolve("authkey"), KEY);
        console = ConsoleRing.start(
                directory,
                1,
                (prepared, id) -> ConsoleWorkloads.configure(directory, prepared, id),
                "--token",
                "3000",
                "--crypto",
                "aes256/sha256",
                "--key",
                key.toString(),
                "--set",
                "totem.key=" + KEY);
        ring = console.ring();
        page = console.browser();
    }

    @AfterAll
    static void stop() throws Exception {
        if (console != null) {
            console.close();
        }
    }

    @BeforeEach
    void logIn() throws Exception {
        page.type(Keys.ESCAPE);
        page.open(ring.node(2).shell("console login admin"));
        page.awaitText("admin (shell), operator");
        // The previous test's page shows the same user, and stays until the login has finished.
        page.awaitText("If one more node fails");
    }

    private static void perform(String control, String preview, String title) throws InterruptedException {
        page.press(control);
        page.awaitText(preview);
        page.press("Confirm");
        page.awaitText("Done: " + title);
    }

    private static void assertRejected(String control, String message) throws InterruptedException {
        page.press(control);
        page.awaitText(message);
        page.press("Close");
    }

    /** Opens a page and waits for its data. */
    private static void show(String name) throws InterruptedException {
        page.press(name);
        Await.until(name + " has loaded", () -> (Boolean) page.run("""
                return [...document.querySelectorAll('[aria-current], [aria-pressed=true]')].some(tab => tab.textContent === arguments[0])
                    && !document.body.innerText.includes('Loading\u2026')
                """, name));
    }

    private static void awaitLog(int node, String line) throws InterruptedException {
        Await.until("node " + node + " logs " + line, () -> ring.log(node).contains(line));
    }

    @Test
    void viewerSeesAllNodesButNoActions() throws Exception {
        List<String> made =
                ring.node(2).shell("console user guest viewer").lines().toList();
        Files.writeString(ring.node(2).deploy().resolveSibling("etc/carousel.console.cfg"), made.get(2) + "\n");
        page.awaitText("Not logged in");
        assertFalse(page.text().contains("node3"));
        page.press("Log in");
        page.type("guest", Keys.TAB, "x", Keys.ENTER);
        page.awaitText("Wrong user name or password.");
        page.inspect("login");
        page.type(Keys.BACK_SPACE, made.get(0).substring("Password: ".length()), Keys.ENTER);
        page.awaitText("guest, read only");
        page.awaitText("node1 no console 1 \u2713 member");
        page.awaitText("node4 4 \u2713 member 1 \u2713 6 of 6 up");
        assertEquals(0L, page.run("return document.querySelectorAll('main button').length"));
        for (String name : List.of("applications", "satellites", "load balancer")) {
            show(name);
            assertEquals(0L, page.run("return document.querySelectorAll('main button').length"), name);
        }
        page.press("nodes");
        page.press("Configuration");
        page.awaitText("Log in as an operator to see the configuration.");
        page.press("Log out");
        page.awaitText("Not logged in");
    }

    @Test
    @Order(1)
    void escapesNamesAndIgnoresForeignGroupMembers() throws Exception {
        ring.node(3).shell("cpg join carousel.consoles; cpg send carousel.consoles Rubbish that is long enough");
        ring.node(3).shell("cpg join '<img src=x>'");
        page.press("groups");
        page.awaitText("<img src=x> 1 node3 \u00b7 carousel");
    }

    @Test
    void setsLogLevelOnAnotherNodeAndLogsTheUser() throws Exception {
        page.awaitText("6 of 6 up normal debug trace Standby Stop Ring messages");
        perform("debug", "Quorum is not affected: 4 votes, 3 needed.", "Set the log level of node4 to debug");
        assertEquals("logging.debug (str) = on", ring.node(4).shell("cmapctl -g logging.debug"));
        awaitLog(4, "Set the log level of node4 to debug, by admin (shell) from 127.0.0.1 through node2");
    }

    @Test
    void nodePageShowsProcessClientsLogAndConfigurationWithoutSecrets() throws Exception {
        page.press("node3");
        page.awaitText("Process id " + ring.node(3).pid());
        String version = Files.readString(Path.of(System.getProperty("full.dir"), "lib", "VERSION"))
                .strip();
        page.awaitText("Version " + version + " Uptime");
        assertTrue(page.text().matches(".*Resident memory [1-9]\\d+ MiB.*"), page::text);
        try (BackgroundRun client = new BackgroundRun(
                directory, ConsoleWorkloads.inside(ring, 3, "stdbuf", "-oL", "corosync-quorumtool", "-m"))) {
            client.awaitText("Quorum information");
            page.awaitText("Unread events corosync-quorum");
            page.awaitText("cfg, cmap, quorum, votequorum");
            page.inspect("clients");
        }
        page.press("Log");
        page.search("Log", "bad login");
        page.awaitText("bad login");
        assertFalse(page.text().contains(ConsoleWorkloads.SECRET));
        // Keys that are set at run time also count, and these make the list longer than 100 rows.
        for (int i = 0; i < 30; i++) {
            ring.node(3).shell("cmapctl -s logging.note" + i + " str text");
        }
        page.press("Configuration");
        page.press("Show more");
        page.awaitText("totem.token 3000");
        page.awaitText("sam.application.");
        assertFalse(page.text().contains("environment.DATABASE"));
        assertFalse(page.text().contains(ConsoleWorkloads.SECRET));
        assertFalse(page.text().contains(KEY.substring(0, 32)));
        page.press("node1");
        page.awaitText("No data from node1: The node runs Corosync");
    }

    @Test
    void stopsAndRestartsApplicationsAndMovesASingleton() throws Exception {
        page.press("applications");
        page.awaitText("Actions worker node2 \u2715 failed");
        perform("Stop clock on node3", "The running process is terminated.", "Stop clock on node3");
        page.awaitText("clock node3 \u2013 stopped");
        perform("Start clock on node3", "No running process is interrupted.", "Start clock on node3");
        perform("Restart clock on node3", "The application is unavailable", "Restart clock on node3");
        Await.untilAsserted("the third instance runs", () -> {
            String list = ring.node(3).shell("sam");
            assertTrue(list.matches("(?s).*clock +running +3 .*"), list);
        });

        page.awaitText("Maintenance shop \u2713 node");
        String owner = page.text().replaceAll(".*Maintenance shop . (node\\d).*", "$1");
        perform("Stop shop on " + owner, "The singleton moves to another node.", "Stop shop");
        Await.until(
                "another node runs the singleton",
                () -> page.text().matches(".*shop (?!" + owner + ")node\\d . running.*"));
    }

    /** Returns what {@code bin/carousel} does on a node. */
    private static ProgramRun carousel(int node, String command, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                System.getProperty("full.dir") + "/bin/carousel",
                command,
                "--state=" + ring.node(node).state()));
        line.addAll(List.of(arguments));
        return ProgramRun.of(directory, line);
    }

    /** Waits until the status, the doctor, the metrics and the page of node 2 all have a critical problem. */
    private static void awaitEverywhere(String message, String labels) throws InterruptedException {
        page.awaitText("\u2715 " + message);
        Await.untilAsserted("all views have " + message, () -> {
            try (ShellConnection shell = new ShellConnection(ring.node(2).state())) {
                for (String command : List.of("cluster status", "cluster status --check", "doctor")) {
                    ShellConnection.Result result = shell.execute(command);
                    assertTrue(result.output().contains("CRITICAL: " + message), result::toString);
                    assertFalse(result.output().contains("No faults"), result::toString);
                    assertEquals(command.equals("cluster status") ? 0 : 2, result.status(), result::toString);
                }
            }
            String metrics = ring.cluster().run("exec", "2", "python3", "-c", DoctorIT.SCRAPE);
            assertTrue(metrics.contains("carousel_problem{" + labels + "} 1.0"), metrics);
        });
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void allViewsListAServiceThatIsDown() throws Exception {
        page.press("overview");
        for (int id = 2; id <= 4; id++) {
            ring.node(id).shell("sam stop shop");
        }
        awaitEverywhere(
                "Singleton shop runs on no reachable node.",
                "kind=\"singleton_down\",level=\"critical\",node_name=\"\",subject=\"shop\"");
        page.awaitText("Service down");
        page.awaitText("shop Singleton \u2715 no node");
        page.awaitText("Application worker has failed.");
        page.awaitText("The problems of node1 (id 1) are not listed.");
        assertFalse(page.text().contains(ConsoleWorkloads.SECRET));
        page.inspect("service-down");
        ProgramRun check = carousel(3, "cluster", "status", "--check");
        assertEquals(2, check.status(), check::toString);
        assertTrue(check.output().startsWith("CAROUSEL CRITICAL - "), check::toString);
        ProgramRun mistyped = carousel(3, "cluster", "status", "--check", "--no-such-option");
        assertEquals(3, mistyped.status(), mistyped::toString);
        assertTrue(mistyped.output().startsWith("CAROUSEL UNKNOWN - "), mistyped::toString);
        for (int id = 2; id <= 4; id++) {
            ring.node(id).shell("sam start shop");
        }
        page.awaitText("shop Singleton \u2713 node");

        ring.node(4).shell("bundle:stop carousel.service.sam");
        awaitEverywhere(
                "node4 (id 4): The section sam needs the bundle carousel.service.sam, which is not running.",
                "kind=\"bundle_down\",level=\"critical\",node_name=\"node4\",subject=\"carousel.service.sam\"");
        ring.node(4).shell("bundle:start carousel.service.sam");
        Await.until("the problem is gone", () -> !page.text().contains("needs the bundle"));
    }

    @Test
    @Soak.Console
    @Order(Order.DEFAULT + 1)
    void changesAndShowsTheMaintenanceModes() throws Exception {
        page.press("overview");
        // An earlier test has stopped it on its owner.
        ring.node(2).shell("sam start shop");
        ring.node(3).shell("sam start shop");
        Await.untilAsserted("node3 runs the singleton", () -> ring.node(3).shell("cluster move shop node3 --force"));
        page.press("Freeze shop");
        page.awaitText("their supervisors do not respond: node1");
        perform("Force", "do not follow the change", "Freeze shop (forced)");
        force("STANDBY", 4, "", "It keeps its vote.", "Put node4 in standby");
        page.awaitText("shop Singleton \u2713 node3 frozen prefers node3");
        page.awaitText("node4 4 \u2713 member standby");
        page.awaitText("In standby: node4.");
        page.inspect("maintenance");
        String status = ring.node(2).shell("cluster status");
        assertTrue(status.contains("Maintenance: node4 is in standby; shop is frozen; shop prefers node3."), status);
        force("UNSTANDBY", 4, "", "do not move back", "End the standby of node4");
        force("UNFREEZE_SINGLETON", 2, "shop", "restarts and moves", "Unfreeze shop");
        page.press("Move shop");
        page.press("Continue");
        page.press("Force");
        page.awaitText("It stops on node3 and is unavailable until it has started on node2.");
        page.inspect("move-singleton");
        page.press("Cancel");
        force("MOVE_SINGLETON", 2, "shop", "It stops on node3", "Move shop to node2");
        force("CLEAR_PREFERENCE", 2, "shop", "stays where it is", "Clear the preferred node of shop");
        force("DISABLE_SINGLETON", 2, "shop", "It stops on node2", "Disable shop");
        page.awaitText("shop Singleton ! no node disabled");
        page.awaitText("Singleton shop is disabled and runs on no node.");
        page.press("timeline");
        page.awaitText("Warning: Singleton shop is disabled and runs on no node.");
        page.awaitText("Singleton shop has no owner");
        page.awaitText("Singleton shop is owned by node2");
        page.awaitText("Floating address web is served by node");
        page.inspect("owners-and-problems");
        page.press("overview");
        force("ENABLE_SINGLETON", 2, "shop", "may start again", "Enable shop");
        page.awaitText("shop Singleton \u2713 node");
    }

    /** Runs a forced action without the preview before it, which would wait 10 s for the Corosync daemon. */
    private static void force(String kind, int node, String target, String preview, String title)
            throws InterruptedException {
        page.run(
                "return import('./dialogs.js').then(({propose}) => propose(arguments[0], arguments[1], 'force', arguments[2]))",
                kind,
                node,
                target);
        page.awaitText(preview);
        page.press("Confirm");
        page.awaitText("Done: " + title);
    }

    @Test
    void listsMovesAndDrainsSatellites() throws Exception {
        page.press("satellites");
        try (BackgroundRun satellite = ConsoleWorkloads.startSatellite(directory, ring)) {
            satellite.awaitText("ready");
            page.awaitText("edge 1001 10.77.0.1:5405 \u2713 connected");
            page.awaitText("Actions rack-1 2001 127.0.1.1:5405 \u2715 unreachable");
            perform("Drain node2", "Its satellites move to other parents", "Drain node2");
            perform("Drain node3", "Its satellites move to other parents", "Drain node3");
            page.awaitText("connected node4");
            perform("Resume node3", "accepts satellites again", "Resume node3");
            page.press("Move edge");
            page.inspect("move");
            perform("Continue", "Clients do not notice a move", "Move edge to node3");
            page.awaitText("connected node3 pinned");
            perform("Unpin edge", "may move the satellite again", "Unpin edge");
            Await.until("the pin is gone", () -> !page.text().contains("pinned"));
            perform("Spread", "All pins are removed", "Spread");
        }
    }

    @Test
    void changesBackendsAndWarnsAboutTheLastOne() throws Exception {
        page.press("load balancer");
        page.awaitText("web 10.77.0.100 80/tcp web \u2713 ready on 3 nodes");
        page.awaitText("web 10.77.0.100 \u2713 node");
        page.awaitText("Actions 10.77.0.50 web \u2715 down ! fails on node2, node3, node4");
        perform("Disable web/10.77.0.50", "Its connections break.", "Disable");
        page.awaitText("10.77.0.50 web ! disabled");
        perform("Drain web/10.77.0.1", "No other backend of the pool web accepts new flows.", "Drain");
        page.awaitText("10.77.0.1 web ! draining");
        perform("Enable web/10.77.0.1", "Existing flows keep", "Enable");
        page.press("Weight of web/10.77.0.1");
        page.type(Keys.ARROW_UP);
        perform("Continue", "Existing flows keep", "Set the weight of web/10.77.0.1 to 2");
        page.awaitText("10.77.0.1 web \u2713 up \u2713 passes 2 100 %");
    }

    @Test
    void mergesEventsDespiteClockOffsetsAndALostLeaveMessage() {
        assertEquals(List.of("c stopped cleanly 1,2", "down 1", "down 1,2"), page.run("""
                const down = epochMillis => ({epochMillis, kind: 'LINK', text: 'down'});
                const left = (epochMillis, trouble, text) => ({epochMillis, kind: 'MEMBERSHIP', trouble, text, departedNode: 3});
                return import('./timeline.js').then(({mergeEvents}) => mergeEvents(new Map([
                  [1, {clockAheadMillis: 0, events: [down(0), down(2000), left(3000, true, 'c crashed')]}],
                  [2, {clockAheadMillis: 60000, events: [down(60100), left(63100, false, 'c stopped cleanly')]}],
                ])).map(event => `${event.text} ${event.observers}`))
                """));
    }

    @Test
    void reloadValidatesTheFileFirst() throws Exception {
        String good = Files.readString(ring.configuration(2));
        Files.writeString(ring.configuration(2), good + "}\n");
        assertRejected("Reload", "The corosync.conf of node2 is invalid: parser error");
        Files.writeString(ring.configuration(2), good.replace("recovery: quit", "recovery: never"));
        assertRejected("Reload", "The corosync.conf of node2 is invalid: ");
        Files.writeString(ring.configuration(2), good.replace("totem {", "totem {\nnetmtu: 1400"));
        page.press("Reload");
        page.awaitText("The file will not be fully in effect.");
        page.press("Cancel");
        Files.writeString(ring.configuration(2), good.replace("totem {", "totem {\nmax_messages: 20"));
        perform("Reload", "changes totem.max_messages. \u2713 Quorum is not affected", "Reload");
        page.press("timeline");
        page.awaitText("corosync.conf reloaded node2, node3, node4");
    }

    @Test
    @Order(LATE - 1)
    void disablesAndEnablesALinkButNotTheLastOne() throws Exception {
        page.press("links");
        Await.until("the link has been up for ten seconds", () -> {
            page.type(Keys.ESCAPE);
            page.press("Disable link 0 on node3");
            page.awaitText("Cancel");
            return page.text().contains("Quorum is not affected");
        });
        int known = ring.logFile(3).length();
        page.press("Confirm");
        page.awaitText("node3 0 \u2715 down");
        page.awaitText("Faults ! Link 0 between node1 and node3 is disabled on node3.");
        page.awaitText("From to node3 to node");
        // The rows have changed places, which must not leave the focus on another node's button.
        assertEquals("Enable link 0 on node3", page.run("return document.activeElement.ariaLabel"));
        page.inspect("link-fault");
        assertRejected("Disable link 1 on node3", "Without link 1, node3 could not communicate with node1.");
        perform("Enable link 0 on node3", "Quorum is not affected", "Enable link 0");
        ConsoleRing.awaitSoundRing(page);
        assertFalse(ring.logFile(3).substring(known).contains("Members left"));
    }

    @Test
    void bundleStopsAndStartsButNotTheTransportInUse() throws Exception {
        ring.node(3).shell("providers"); // starts the unused lzma provider
        page.press("bundles");
        page.press("node3");
        page.search("Bundles", "TUKAANI library");
        page.awaitText("Action org.tukaani.xz library");
        assertEquals(0L, page.run("return document.querySelectorAll('tbody button').length"));
        page.search("Bundles", "carousel");
        assertRejected("Stop carousel.transport.udp", "node3 could not communicate");
        perform("Stop carousel.compression.lzma", "The node loses: compression lzma.", "Stop");
        assertTrue(ring.node(3).shell("lb -s lzma").contains("Resolved"));
        perform("Start carousel.compression.lzma", "Quorum is not affected", "Start");
        assertTrue(ring.node(3).shell("lb -s lzma").contains("Active"));
    }

    @Test
    void pageReconnectsAfterABundleUpdate() throws Exception {
        ring.node(4).shell("felix:stop carousel.console");
        page.awaitText("node4 no console 4 \u2713 member");
        ring.node(2).shell("felix:stop carousel.console");
        page.awaitText("No connection");
        String id = ring.node(2).shell("lb -s carousel.console").replaceAll("(?s).*\n *(\\d+)\\|.*", "$1");
        ring.node(4).shell("felix:start " + id);
        ring.node(2).shell("felix:update carousel.console; felix:start " + id);
        page.awaitText("Log in");
        logIn();
        page.awaitText("node4 4 \u2713 member 1 \u2713 6 of 6 up");
    }

    /** Feeds one hour of views quickly. With {@code -Dcarousel.console.minutes=60}, uses real views in real time. */
    @Test
    @Soak.Console
    @Order(2)
    void pageDoesNotGrowInAnHour() throws Exception {
        String feed = """
                return import('./state.js').then(({state, receive}) => {
                  for (let second = 0; second < arguments[0]; second++) {
                    const view = structuredClone(state.view);
                    view.epochMillis += 1000;
                    view.nodes.filter(node => node.report).forEach(node => node.report.traffic =
                        [{epochMillis: view.epochMillis, messagesPerSecond: second % 50, bytesPerSecond: second}]);
                    receive(view);
                  }
                })
                """;
        page.run(feed, 600); // fills the curves
        Browser.Memory before = page.memory();
        int minutes = Integer.getInteger("carousel.console.minutes", 0);
        if (minutes == 0) {
            page.run(feed, 3600);
        } else {
            TimeUnit.MINUTES.sleep(minutes);
        }
        // A live update between the collection and the measurement leaves garbage. A leak would remain.
        Await.untilAsserted("the page's memory returns to its earlier size", () -> {
            Browser.Memory after = page.memory();
            // The heap limit allows 70 bytes per view.
            assertTrue(
                    after.heapBytes() < before.heapBytes() + 250_000
                            && after.nodes() < before.nodes() + 100
                            && after.listeners() < before.listeners() + 20,
                    before + " became " + after);
        });
        page.awaitText("Quorate");
    }

    @Test
    @Order(LATE)
    void stopPreviewsQuorumAndIsRejectedIfThePreviewIsOutdated() throws Exception {
        page.press("Stop node4");
        page.awaitText("restart it. \u2713 Quorum would hold: 3 votes, 3 needed.");
        ring.kill(1);
        ring.awaitRing(2, 3, 4);
        assertRejected("Confirm", "The cluster has changed since the preview");
        awaitLog(4, "Could not stop node on node4, by admin (shell)");

        page.press("Stop node4");
        page.awaitText("restart it. \u2715 The cluster would lose floating address web, singleton shop."
                + " Quorum would be lost: 2 votes, 3 needed.");
        page.inspect("question");
        page.type(Keys.ENTER); // cancels
        assertEquals("Stop node4", page.run("return document.activeElement.ariaLabel"));
    }

    @Test
    @Order(LATE + 1)
    void incidentHasAllNodesAChartAndNoKey() throws Exception {
        page.press("incident");
        page.press("Collect");
        page.awaitText("with data from node2, node3, node4 ! node1: The node is not in the ring.");
        page.press("Download");
        Path downloaded = directory.resolve(
                page.run("return document.querySelector('[download]').download").toString());
        Await.until("the archive exists", () -> Files.size(downloaded) > 0);
        assertEquals(true, page.run("return document.querySelector('.chart img').naturalWidth > 0"));
        Path written = directory.resolve("command.zip");
        ring.node(3).shell("carousel:incident " + written);

        for (Path archive : List.of(downloaded, written)) {
            Map<String, String> files = unzip(archive);
            files.forEach((name, content) -> assertFalse(content.contains(KEY.substring(0, 32)), name));
            for (String node : List.of("node2/", "node3/", "node4/")) {
                assertTrue(files.get(node + "fdata").contains("entering GATHER state"));
                assertTrue(files.get(node + "carousel.log").contains("Members left: 1"));
                assertTrue(files.get(node + "counters.txt").contains("stats.srp.memb_join_tx = "));
                assertTrue(files.get(node + "configuration.txt").contains("totem.token = 3000"));
            }
            String chart = files.get("change-1.svg");
            assertTrue(chart.matches("(?s).*join \\{1 2 3 4} failed \\{1}.*commit ring 2\\..*left: node1.*"), chart);
        }
    }

    private static Map<String, String> unzip(Path archive) throws IOException {
        Map<String, String> files = new HashMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                files.put(file.getName(), new String(zip.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        return files;
    }

    @Test
    @Order(LATE + 2)
    void everyPageIsAccessibleOnDesktopAndInDarkModeOnAPhone() throws Exception {
        inspectAllPages("light", "dark");
    }

    @Test
    @Soak.Console
    @Order(LATE + 2)
    void everyPageIsAccessibleInTheOppositeThemes() throws Exception {
        inspectAllPages("dark", "light");
    }

    private static void inspectAllPages(String desktopScheme, String phoneScheme) throws Exception {
        try {
            for (String name : List.of(
                    "overview",
                    "nodes",
                    "Log",
                    "Configuration",
                    "links",
                    "applications",
                    "satellites",
                    "load balancer",
                    "groups",
                    "bundles",
                    "timeline",
                    "incident")) {
                show(name);
                String file = name.toLowerCase(Locale.ROOT).replace(' ', '-');
                page.emulateDisplay(1280, desktopScheme);
                page.inspect(file + "-" + desktopScheme);
                page.emulateDisplay(360, phoneScheme);
                page.inspect(file + "-phone-" + phoneScheme);
            }
        } finally {
            page.emulateDisplay(1280, "light");
        }
    }

    @Test
    @Order(LATE + 3)
    void stopsANodeAndDistinguishesThatFromACrash() throws Exception {
        perform("Stop node4", "Confirm anyway", "Stop node4");
        assertEquals(0, ring.node(4).awaitExit());
        page.awaitText("No quorum");
        page.awaitText("node1 1 \u2715 failed since");
        page.awaitText("node4 4 ! stopped since");
        page.press("timeline");
        page.awaitText("node1 crashed or became unreachable node2, node3");
        page.awaitText("node4 stopped cleanly node2, node3");
        page.awaitText("Stop node4, by admin (shell) from 127.0.0.1 through node2 node2");
        page.inspect("departures");
    }
}
