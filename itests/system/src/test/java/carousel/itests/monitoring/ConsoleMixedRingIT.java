package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.clients.PacemakerIT;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Browser;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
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
 * Uses the console in a browser next to other software. Node 1 is a Corosync daemon and has the web server behind the
 * load balancer. Node 2 serves the page, and node 4 forwards no packets.
 */
@Soak.Console
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleMixedRingIT {
    private static final String BALANCER = """
            maglev {
                table_size: 251
                tunnel.node2: 10.99.0.2
                tunnel.node3: 10.99.0.3
                vip.web.addr: 10.77.0.100
                vip.web.port: 80
                pool.web.backends: 10.77.0.1
                pool.web.encap: direct
            }
            """;

    /** Prints how many of five downloads from the virtual address have succeeded. */
    private static final String CLIENT = """
            import http.client
            def download():
                try:
                    connection = http.client.HTTPConnection("10.77.0.100", timeout=2)
                    connection.request("GET", "/page")
                    return len(connection.getresponse().read()) == 1000
                except OSError:
                    return False
            print(sum(download() for _ in range(5)))
            """;

    @TempDir
    static Path directory;

    private static ConsoleRing console;
    private static NamespaceRing ring;
    private static Browser page;

    @BeforeAll
    static void start() throws Exception {
        console = ConsoleRing.start(directory, 1, ConsoleMixedRingIT::configure, "--token", "5000");
        ring = console.ring();
        page = console.browser();
    }

    private static void configure(NamespaceRing prepared, int id) throws IOException, InterruptedException {
        Files.writeString(prepared.configuration(id), BALANCER, StandardOpenOption.APPEND);
        prepared.cluster().run("exec", "" + id, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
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
        page.press("overview");
    }

    private static void awaitDownloads(int count) throws InterruptedException {
        Await.untilAsserted(
                count + " downloads succeed",
                () -> assertEquals(
                        "" + count,
                        ring.cluster()
                                .run("exec", "sw", "python3", "-c", CLIENT)
                                .strip()));
    }

    @Test
    void balancerPageCountsRealTrafficAndItsActionsChangeIt() throws Exception {
        Path site = Files.createDirectory(directory.resolve("site"));
        Files.writeString(site.resolve("page"), "x".repeat(1000));
        ring.cluster().run("exec", "1", "ip", "address", "add", "10.77.0.100/32", "dev", "lo");
        ring.cluster().run("exec", "sw", "ip", "address", "add", "10.77.0.254/24", "dev", "br0");
        ring.cluster().run("exec", "sw", "ip", "route", "add", "10.77.0.100", "via", "10.77.0.3");
        try (BackgroundRun server = new BackgroundRun(
                directory,
                ConsoleWorkloads.inside(ring, 1, "python3", "-u", "-m", "http.server", "-d", site.toString(), "80"))) {
            server.awaitText("Serving HTTP");
            page.press("load balancer");
            page.awaitText("web 10.77.0.100 80/tcp web \u2713 ready on 2 nodes 0 ");
            page.awaitText("No packets are forwarded by node4.");
            awaitDownloads(5);
            Await.untilAsserted("the page counts the packets and the bytes", () -> {
                String text = page.text();
                assertTrue(text.matches(".*ready on 2 nodes [1-9].* 100 % \\d+ [1-9][\\d.]* k?B .*"), text);
            });
            page.inspect("balancer-traffic");

            page.press("Disable web/10.77.0.1");
            page.awaitText("No other backend of the pool web accepts new flows.");
            page.press("Confirm anyway");
            page.awaitText("Done: Disable web/10.77.0.1");
            awaitDownloads(0);
            page.press("Enable web/10.77.0.1");
            page.press("Confirm");
            page.awaitText("Done: Enable web/10.77.0.1");
            awaitDownloads(5);
        }
    }

    @Test
    void pacemakerVetoesTheStopOfItsNode() throws Exception {
        Optional<String> missing = PacemakerIT.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring.cluster().run("exec", "3", "sh", "-ec", PacemakerIT.PREPARE);
        String log = "PCMK_logfile=" + TestLogs.add(directory.resolve("pacemaker.log"));
        Process pacemaker = new ProcessBuilder(ConsoleWorkloads.inside(ring, 3, "env", log, "/usr/sbin/pacemakerd"))
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(directory.resolve("pacemakerd")))
                .start();
        try {
            Await.until(
                    "Pacemaker's controller has joined its group",
                    () -> ring.node(3).shell("cpgtool").contains("crmd"));
            page.press("Stop node3");
            page.awaitText("Pacemaker runs on this node, and will veto the stop.");
            page.press("Confirm anyway");
            page.awaitText("Not completed: Stop node3");
            page.awaitText("vetoed the shutdown");
            page.press("Close");
            page.press("timeline");
            page.awaitText("did not succeed: ");
            ring.awaitRing(1, 2, 3, 4);
            assertTrue(pacemaker.isAlive());
        } finally {
            PacemakerIT.kill(pacemaker);
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void corosyncDaemonIsShownAndAStandbyNextToItNeedsForce() throws Exception {
        page.awaitText("node1 no console 1 \u2713 member");
        assertEquals(null, page.run("return document.querySelector('[aria-label=\"Stop node1\"]')"));
        page.press("Standby node4");
        page.awaitText("their supervisors do not respond: node1");
        page.press("Force");
        page.press("Confirm anyway");
        page.awaitText("Done: Put node4 in standby (forced)");
        page.awaitText("node4 4 \u2713 member standby");

        ring.cluster().run("stop", "1");
        page.awaitText("node1 1 ! stopped since");
        page.press("End standby of node4");
        page.press("Confirm");
        page.awaitText("Done: End the standby of node4");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void backendCannotBeChangedWithoutQuorum() throws Exception {
        ring.kill(3);
        ring.kill(4);
        page.awaitText("No quorum");
        page.press("load balancer");
        page.press("Drain web/10.77.0.1");
        page.awaitText("This action is not possible \u2715 Without quorum, the maglev configuration cannot change.");
    }
}
