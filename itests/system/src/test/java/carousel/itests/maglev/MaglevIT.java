package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.LoadBundle;
import carousel.itests.fixture.NodeBundles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two balancers with the demo's configuration. Each test restores the initial state. */
class MaglevIT {
    private static final String BUNDLE = "carousel.service.maglev";
    private static final String ADDRESS = "192.0.2.10";
    private static final int DOWNLOADS = 60;

    /** Opens connections one after another, and counts them by backend. */
    private static final String CONNECTIONS = """
            import collections, socket, sys

            counts = collections.Counter()
            for _ in range(int(sys.argv[1])):
                with socket.create_connection(("192.0.2.10", 80), 40) as client:
                    client.sendall(b"GET /1 HTTP/1.0\\r\\n\\r\\n")
                    page = b""
                    while data := client.recv(4096):
                        page += data
                counts[page.partition(b"\\r\\n\\r\\n")[2].partition(b" ")[0].decode()] += 1
            print(" ".join("%s=%d" % pair for pair in sorted(counts.items())))
            """;

    @TempDir
    static Path directory;

    private static MaglevLab lab;

    @BeforeAll
    static void start() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        lab = new MaglevLab(directory);
        lab.start(MaglevLab.COMMANDS.resolve("maglev-demo.conf"), 2);
    }

    @AfterAll
    static void end() throws Exception {
        if (lab != null) {
            lab.close();
        }
    }

    /** A chi-square test that equal shares fail less than once in a million runs. */
    private static void assertEven(String first, String second) throws Exception {
        int connections = 600;
        String counts = MaglevLab.run("client", "python3", "-c", CONNECTIONS, Integer.toString(connections))
                .strip();
        Matcher shares =
                Pattern.compile(first + "=([0-9]+) " + second + "=([0-9]+)").matcher(counts);
        assertTrue(shares.matches(), counts);
        double difference = Integer.parseInt(shares.group(1)) - Integer.parseInt(shares.group(2));
        assertTrue(difference * difference / connections < 24, counts);
    }

    private static Set<String> responses() throws Exception {
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            names.add(MaglevLab.answer(ADDRESS));
        }
        return names;
    }

    private static void set(String key, String type, String value) throws IOException {
        lab.node(1).shell("carousel:cmapctl -s maglev." + key + " " + type + " '" + value + "'");
    }

    private static void delete(String key) throws IOException {
        lab.node(1).shell("carousel:cmapctl -d maglev." + key);
    }

    @Test
    void downloadsSurviveBalancerFailureAndBreakOnlyWithTheirBackend() throws Exception {
        assertEquals(Set.of("b1", "b2", "b3"), responses());
        try (LongDownloads downloads = new LongDownloads(DOWNLOADS)) {
            Map<String, Integer> all = downloads.awaitProgress("no node has failed");
            for (int number = 1; number <= 2; number++) {
                assertTrue(
                        lab.values(number, "flows", "packets").stream().anyMatch(count -> !count.equals("0")),
                        "balancer " + number + " had nothing to do");
            }
            lab.node(1).kill();
            MaglevLab.route(2);
            downloads.assertAllContinue("a balancer is dead");
            lab.node(1).restart();
            lab.awaitBalancers(1, 2);
            MaglevLab.route(1, 2);
            downloads.assertAllContinue("it is back");

            lab.stopBackend(1);
            Await.untilAsserted(
                    "the dead backend is found dead", () -> assertEquals(List.of("down", "up", "up"), lab.states(1)));
            all.remove("b1");
            assertEquals(all, downloads.awaitProgress("a backend is dead"));
        }
        lab.awaitAgreement(1, 2);
        assertEven("b2", "b3");
        lab.startBackend(1);
        lab.awaitBalancers(1, 2);
    }

    @Test
    void downloadsSurviveTunnelChangeAndBundleUpdate() throws Exception {
        try (LongDownloads downloads = new LongDownloads(DOWNLOADS)) {
            downloads.assertAllContinue("nothing has changed");
            set("pool.web.encap", "str", "ipip");
            Await.untilAsserted("both have other tunnels", () -> {
                assertEquals(List.of("ipip", "ipip", "ipip"), lab.values(1, "state", "encap"));
                assertEquals(List.of("ipip", "ipip", "ipip"), lab.values(2, "state", "encap"));
            });
            downloads.assertAllContinue("tunnels are others");

            Path jar = lab.bundle(BUNDLE);
            Path newer = BundleVariant.of(jar, BUNDLE, "0.1.1", directory.resolve("newer.jar"));
            LoadBundle.deploy(lab.node(1));
            NodeBundles bundles = new NodeBundles(lab.node(1));
            bundles.take(List.of("update " + BUNDLE + " " + newer));
            downloads.assertAllContinue("the bundle is updated");
            bundles.take(List.of("update " + BUNDLE + " " + jar));
            lab.awaitBalancers(1, 2);
            downloads.assertAllContinue("it is what it was");
        }
        delete("pool.web.encap");
        lab.awaitAgreement(1, 2);
    }

    @Test
    void forwardsIpv6ClientsThroughIpv4Tunnels() throws Exception {
        set("vip.six.addr", "str", "2001:db8:f::10");
        set("vip.six.pool", "str", "web");
        Await.untilAsserted(
                "both balance both addresses",
                () -> assertEquals(
                        List.of(2, 2),
                        List.of(
                                lab.values(1, "state", "proto").size(),
                                lab.values(2, "state", "proto").size())));
        for (int i = 0; i < 10; i++) {
            assertTrue(Set.of("b1", "b2", "b3").contains(MaglevLab.answer("2001:db8:f::10")));
        }
        delete("vip.six.addr");
        delete("vip.six.pool");
        lab.awaitAgreement(1, 2);
    }

    @Test
    void forwardsBothFamiliesThroughIpv6Tunnels() throws Exception {
        for (int number = 1; number <= 2; number++) {
            set("tunnel6." + number, "str", "2001:db8:99::" + number);
        }
        for (int number = 1; number <= 3; number++) {
            set("pool.far.backend.b" + number + ".addr", "str", "2001:db8:88::1" + number);
        }
        set("check.far.type", "str", "icmp");
        set("vip.six.addr", "str", "2001:db8:f::10");
        set("vip.six.pool", "str", "far");
        Await.untilAsserted("all ends of tunnels are up", () -> {
            for (int number = 1; number <= 2; number++) {
                assertEquals(Collections.nCopies(6, "up"), lab.states(number));
            }
        });
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            names.add(MaglevLab.answer("2001:db8:f::10"));
        }
        assertEquals(Set.of("b1", "b2", "b3"), names);
        set("vip.web.pool", "str", "far");
        // The change ends the connections to the previous pool, so none may be opened before both have applied it.
        Await.untilAsserted("both addresses use the new pool", () -> {
            for (int number = 1; number <= 2; number++) {
                assertEquals(
                        List.of("far", "far"),
                        lab.values(number, "state", "pool").subList(0, 2));
            }
        });
        lab.awaitAgreement(1, 2);
        assertEquals(Set.of("b1", "b2", "b3"), responses());
        for (String key : List.of("vip.web.pool", "vip.six.addr", "vip.six.pool", "check.far.type")) {
            delete(key);
        }
        for (int number = 1; number <= 3; number++) {
            delete("pool.far.backend.b" + number + ".addr");
        }
        for (int number = 1; number <= 2; number++) {
            delete("tunnel6." + number);
        }
        lab.awaitBalancers(1, 2);
    }

    /** {@code ./carousel maglev backend} on the machine of balancer 1. */
    @Test
    void testBackendServesAndCleansUp() throws Exception {
        String tunnel = "10.88.0.14";
        Process backend = MaglevLab.await(
                "is ready",
                MaglevLab.command(
                        "m1",
                        MaglevLab.COMMANDS.resolve("maglev-backend").toString(),
                        lab.distribution().toString(),
                        tunnel,
                        ADDRESS),
                directory.resolve("trial.log"));
        MaglevLab.run("m2", "ip", "route", "add", tunnel, "via", "10.77.0.1");
        set("pool.web.backend." + tunnel + ".weight", "u32", "10");
        Await.until("the backend for trials answers", () -> responses().contains(tunnel));
        delete("pool.web.backend." + tunnel + ".weight");
        lab.awaitBalancers(1, 2);
        backend.destroy();
        Await.exit("the backend", backend);
        assertFalse(MaglevLab.run("m1", "ip", "-o", "link").contains("backend"), "its device stays");
        MaglevLab.run("m2", "ip", "route", "del", tunnel);
    }

    @Test
    void removesDeviceOnStopUnlessPersistent() throws Exception {
        assertEquals(0, lab.node(1).stop(), lab.node(1)::log);
        assertFalse(MaglevLab.run("m1", "ip", "-o", "link").contains(" maglev:"), "the device stays");
        lab.node(1).restart();
        lab.awaitBalancers(1, 2);
        set("persistent", "str", "yes");
        awaitDevice("persist on");
        assertEquals(0, lab.node(1).stop(), lab.node(1)::log);
        assertTrue(MaglevLab.run("m1", "ip", "route").contains(ADDRESS + " dev maglev"), "the route is gone");
        lab.node(1).restart();
        lab.awaitBalancers(1, 2);
        delete("persistent");
        awaitDevice("persist off");
    }

    private static void awaitDevice(String printed) throws InterruptedException {
        Await.until(
                "the device has " + printed,
                () -> MaglevLab.run("m1", "ip", "-d", "link", "show", "maglev").contains(printed));
    }
}
