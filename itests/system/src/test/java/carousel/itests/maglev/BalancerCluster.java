package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three balancers with any data plane, including partitions. Each test restores the initial state. */
abstract class BalancerCluster {
    static final String ADDRESS = "192.0.2.10";

    /** Any protocol, so that pings may come in fragments. */
    private static final String MAGLEV = """
            vip {
              web {
                addr: 192.0.2.10
                proto: any
              }
            }
            pool {
              web {
                backends: 10.88.0.11 10.88.0.12 10.88.0.13
              }
            }
            check {
              web {
                type: icmp
                interval_ms: 500
                timeout_ms: 2000
              }
            }
            """;

    /**
     * Sends pings from several addresses: {@code BYTES KIND TUNNEL SOURCE...}. They go directly to the virtual address
     * if the kind is {@code plain}, otherwise through such a tunnel. Prints the number of replies within two seconds.
     */
    private static final String PINGS = """
            import os, select, socket, struct, sys, time

            def checked(data, place):
                total = sum(struct.unpack("!%dH" % (len(data) // 2), data))
                total = (total >> 16) + (total & 0xffff)
                return data[:place] + struct.pack("!H", ~(total + (total >> 16)) & 0xffff) + data[place + 2:]

            TUNNELS = {
                "gre": (socket.SOCK_RAW, 47, 0, bytes([0, 0, 8, 0])),
                "ipip": (socket.SOCK_RAW, 4, 0, b""),
                "gue": (socket.SOCK_DGRAM, 0, 6080, b""),
                "gue-header": (socket.SOCK_DGRAM, 0, 6080, bytes([0, 4, 0, 0])),
            }
            size, kind, tunnel = int(sys.argv[1]), sys.argv[2], sys.argv[3]
            clients = []
            for source in sys.argv[4:]:
                client = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
                client.bind((source, 0))
                ping = checked(struct.pack("!BBHHH", 8, 0, 0, os.getpid() & 0xffff, 1) + bytes(size), 2)
                if kind == "plain":
                    client.sendto(ping, ("192.0.2.10", 0))
                else:
                    header = struct.pack("!BBHHHBBH", 0x45, 0, 20 + len(ping), 1, 0, 64, 1, 0)
                    addresses = socket.inet_aton(source) + socket.inet_aton("192.0.2.10")
                    sort, protocol, port, between = TUNNELS[kind]
                    router = socket.socket(socket.AF_INET, sort, protocol)
                    router.sendto(between + checked(header + addresses, 10) + ping, (tunnel, port))
                clients.append(client)
            answered, end = set(), time.monotonic() + 2
            while len(answered) < len(clients) and time.monotonic() < end:
                for client in select.select(clients, [], [], 0.1)[0]:
                    packet = client.recv(65536)
                    if len(packet) == 28 + size and packet[20] == 0 and packet[12:16] == bytes([192, 0, 2, 10]):
                        answered.add(client)
            print(len(answered), "answered")
            """;

    /** Opens connections until a trace report arrives, and prints the backend, the report and its source. */
    private static final String TRACED = """
            import socket

            reports = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            reports.bind(("10.9.1.5", 7010))
            reports.settimeout(0.5)
            while True:
                with socket.create_connection(("192.0.2.10", 80), 40) as client:
                    client.sendall(b"GET /1 HTTP/1.0\\r\\n\\r\\n")
                    page = b""
                    while data := client.recv(4096):
                        page += data
                try:
                    report, balancer = reports.recvfrom(2048)
                    print(page.partition(b"\\r\\n\\r\\n")[2].split()[0].decode(), report.decode().strip(), "from", balancer[0])
                    break
                except socket.timeout:
                    pass
            """;

    /** Sends a million bytes to each client, in packets of maximum size. */
    private static final String SERVER = """
            import socket

            server = socket.create_server(("192.0.2.10", 81), backlog=32)
            print("server is ready", flush=True)
            while True:
                client = server.accept()[0]
                client.sendall(bytes(1000000))
                client.close()
            """;

    /** Prints the number of bytes received on each of twelve concurrent connections. */
    private static final String CLIENTS = """
            import concurrent.futures, socket

            def size(number):
                with socket.create_connection(("192.0.2.10", 81), 30) as client:
                    return sum(len(data) for data in iter(lambda: client.recv(65536), b""))

            with concurrent.futures.ThreadPoolExecutor(12) as threads:
                print(set(threads.map(size, range(12))))
            """;

    @TempDir
    static Path directory;

    static MaglevLab lab;

    /**
     * Starts the balancers.
     *
     * @param more keys of the section {@code maglev}
     */
    static void start(String more, MaglevLab.Wrapper wrapper) throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        lab = new MaglevLab(directory, wrapper);
        lab.start(MaglevLab.configuration(directory, more + MAGLEV), 3);
    }

    @AfterAll
    static void end() throws Exception {
        if (lab != null) {
            lab.close();
        }
    }

    static void set(int number, String key, String value) throws IOException {
        lab.node(number).shell("carousel:cmapctl -s maglev." + key + " str '" + value + "'");
    }

    static void delete(int number, String key) throws IOException {
        lab.node(number).shell("carousel:cmapctl -d maglev." + key);
    }

    /** Waits until these balancers have the same table, different from the earlier one. */
    private static void awaitOther(String before, int... numbers) throws InterruptedException {
        Await.untilAsserted("there is another table", () -> {
            for (int number : numbers) {
                assertNotEquals(before, lab.digest(number));
            }
        });
        lab.awaitAgreement(numbers);
    }

    @Test
    void replicatesChangeToAllNodesAndToLateJoiner() throws Exception {
        String before = lab.digest(1);
        set(2, "pool.web.backend.more.addr", "10.88.0.13");
        awaitOther(before, 1, 2, 3);
        String between = lab.digest(1);
        assertEquals(0, lab.node(3).stop(), lab.node(3)::log);
        set(1, "pool.web.backend.more.weight", "3");
        awaitOther(between, 1, 2);
        lab.node(3).restart();
        lab.node(3).awaitMembers(1, 2, 3);
        awaitOther(between, 1, 2, 3);
        delete(3, "pool.web.backend.more.addr");
        delete(3, "pool.web.backend.more.weight");
        lab.awaitBalancers(1, 2, 3);
        assertEquals(before, lab.digest(1), "the table is that of before");

        String rejection =
                assertThrows(IOException.class, () -> set(1, "hook", "true")).getMessage();
        assertTrue(String.valueOf(rejection).contains("maglev.hook"), rejection);
    }

    @Test
    void minorityForwardsButDefersChangesUntilQuorum() throws Exception {
        String before = lab.digest(3);
        MaglevLab.run(
                "m3",
                "nft",
                "add table inet cut; add chain inet cut in { type filter hook input priority 0; };"
                        + " add chain inet cut out { type filter hook output priority 0; };"
                        + " add rule inet cut in udp dport 5405 drop; add rule inet cut out udp dport 5405 drop");
        lab.node(3).awaitMembers(3);
        lab.node(1).awaitMembers(1, 2);
        MaglevLab.route(3);
        assertTrue(MaglevLab.answer(ADDRESS).startsWith("b"));
        set(3, "pool.web.backend.10.88.0.21.state", "disabled");
        Await.until(
                "the minority reports why it applies no changes",
                () -> lab.node(3).shell("carousel:maglev").contains("Without quorum"));
        set(1, "pool.web.backend.more.addr", "10.88.0.13");
        awaitOther(before, 1, 2);
        assertEquals(before, lab.digest(3), "the minority has the table of before");
        assertTrue(MaglevLab.answer(ADDRESS).startsWith("b"));

        MaglevLab.run("m3", "nft", "delete table inet cut");
        Await.untilAsserted("both wishes are fulfilled everywhere", () -> {
            for (int number = 1; number <= 3; number++) {
                assertEquals(
                        List.of("10.88.0.11", "10.88.0.12", "10.88.0.13", "10.88.0.21", "10.88.0.13"),
                        lab.values(number, "state", "addr").subList(1, 6));
            }
        });
        MaglevLab.route(1, 2, 3);
        delete(1, "pool.web.backend.more.addr");
        delete(1, "pool.web.backend.10.88.0.21.state");
        lab.awaitBalancers(1, 2, 3);
    }

    @Test
    void marksBackendDownByMajority() throws Exception {
        String backend = "10.88.0.12";
        cut(1, backend);
        Await.until("balancer 1 finds it dead", () -> lab.node(1).log().contains(backend + " was found dead"));
        // after balancer 1 has sent its results to the others
        String before = lab.digest(1);
        set(1, "pool.web.backend.more.addr", "10.88.0.13");
        awaitOther(before, 1, 2, 3);
        assertEquals(List.of("up", "up", "up", "up"), lab.states(3));
        delete(1, "pool.web.backend.more.addr");
        cut(2, backend);
        Await.untilAsserted("it is dead to all", () -> {
            for (int number = 1; number <= 3; number++) {
                assertEquals(List.of("up", "down", "up"), lab.states(number));
            }
        });
        for (int number = 1; number <= 2; number++) {
            MaglevLab.run("m" + number, "ip", "route", "replace", backend, "via", "10.77.0.12");
        }
        lab.awaitBalancers(1, 2, 3);
    }

    private static void cut(int balancer, String backend) throws Exception {
        MaglevLab.run("m" + balancer, "ip", "route", "del", backend);
        MaglevLab.run("m" + balancer, "ip", "route", "add", "unreachable", backend);
    }

    @Test
    @Soak.Balancer
    void downloadsSurviveRestartOfAllBalancers() throws Exception {
        int[][] others = {{2, 3}, {1, 3}, {1, 2}};
        try (LongDownloads downloads = new LongDownloads(200)) {
            downloads.assertAllContinue("all balancers run");
            for (int number = 1; number <= 3; number++) {
                MaglevLab.route(others[number - 1]);
                assertEquals(0, lab.node(number).stop(), lab.node(number)::log);
                downloads.assertAllContinue("balancer " + number + " is away");
                lab.node(number).restart();
                lab.awaitBalancers(1, 2, 3);
                MaglevLab.route(1, 2, 3);
                downloads.assertAllContinue("balancer " + number + " is back");
            }
        }
    }

    @Test
    void changesOfTheTableLoseNoPacket() throws Exception {
        try (Datagrams datagrams = new Datagrams(directory)) {
            datagrams.assertNoneIsLost("nothing has changed");
            String before = lab.digest(1);
            set(1, "pool.web.backend.more.addr", "10.88.0.13");
            awaitOther(before, 1, 2, 3);
            for (int weight = 2; weight <= 6; weight++) {
                before = lab.digest(1);
                set(1, "pool.web.backend.more.weight", Integer.toString(weight));
                awaitOther(before, 1, 2, 3);
            }
            datagrams.assertNoneIsLost("the table has changed");
        }
        delete(1, "pool.web.backend.more.addr");
        delete(1, "pool.web.backend.more.weight");
        lab.awaitBalancers(1, 2, 3);
    }

    /** The router spreads fragments freely. All fragments of a datagram are redirected to one running balancer. */
    @Test
    void fragmentsReachOneBackend() throws Exception {
        List<String> sources = new ArrayList<>();
        for (int last = 10; last < 30; last++) {
            sources.add("10.9.1." + last);
            MaglevLab.run("client", "ip", "address", "add", "10.9.1." + last + "/24", "dev", "eth0");
        }
        awaitPings(3000, "plain", "none", sources);
        lab.node(2).kill();
        MaglevLab.route(1, 3);
        awaitPings(3000, "plain", "none", sources);
        lab.node(2).restart();
        lab.awaitBalancers(1, 2, 3);
        MaglevLab.route(1, 2, 3);
        awaitPings(3000, "plain", "none", sources);
    }

    @Test
    void acceptsTunnelledPacketsFromRouters() throws Exception {
        for (int number = 1; number <= 3; number++) {
            for (String kind : List.of("gre", "ipip", "gue", "gue-header")) {
                awaitPings(40, kind, "10.99.0." + number, List.of("10.9.1.5"));
            }
        }
    }

    @Test
    void sendsReportsToTracedClient() throws Exception {
        set(1, "tracer", "10.9.1.5");
        String reported = MaglevLab.run("client", "timeout", "40", "python3", "-c", TRACED)
                .strip();
        assertTrue(
                reported.matches(
                        "b([1-3]) web: to 10\\.88\\.0\\.1\\1 of pool web, (new|known) flow from 10\\.99\\.0\\.[1-3]"),
                reported);
        delete(1, "tracer");
        lab.awaitAgreement(1, 2, 3);
    }

    private static void awaitPings(int bytes, String kind, String tunnel, List<String> sources)
            throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("python3", "-c", PINGS, Integer.toString(bytes), kind, tunnel));
        command.addAll(sources);
        Await.untilAsserted(
                "all pings are answered, " + kind,
                () -> assertEquals(
                        sources.size() + " answered",
                        MaglevLab.run("client", command.toArray(String[]::new)).strip()));
    }

    /** A router on the return path sends "packet too big" to the virtual address, and any balancer may receive it. */
    @Test
    void forwardsPacketTooBigToBackends() throws Exception {
        List<Process> servers = new ArrayList<>();
        MaglevLab.run("router", "ip", "link", "set", "clients", "mtu", "1400");
        try {
            for (int number = 1; number <= 3; number++) {
                servers.add(MaglevLab.await(
                        "server is ready",
                        MaglevLab.command("b" + number, "python3", "-c", SERVER),
                        directory.resolve("server" + number + ".log")));
            }
            assertEquals(
                    "{1000000}",
                    MaglevLab.run("client", "timeout", "40", "python3", "-c", CLIENTS)
                            .strip());
        } finally {
            servers.forEach(Process::destroy);
            MaglevLab.run("router", "ip", "link", "set", "clients", "mtu", "1500");
        }
    }

    @Test
    void raisesShareOfNewBackendInSteps() throws Exception {
        set(1, "pool.web.slow_start_ms", "600000");
        Await.until(
                "all follow",
                () -> lab.node(2)
                        .shell("carousel:cmapctl -g maglev.pool.web.slow_start_ms")
                        .contains("600000"));
        set(2, "pool.web.backend.more.addr", "10.88.0.13");
        Await.untilAsserted(
                "it begins with a tenth",
                () -> assertEquals(List.of("10", "10", "10", "1"), lab.values(3, "state", "step")));
        set(3, "pool.web.slow_start_ms", "1000");
        set(3, "pool.web.backend.more.state", "disabled");
        Await.untilAsserted("it is away", () -> assertTrue(lab.states(1).contains("down")));
        delete(3, "pool.web.backend.more.state");
        Await.untilAsserted("it has its whole share", () -> {
            assertEquals(List.of("up", "up", "up", "up"), lab.states(1));
            assertEquals(List.of("10", "10", "10", "10"), lab.values(1, "state", "step"));
        });
        delete(1, "pool.web.backend.more.addr");
        delete(1, "pool.web.slow_start_ms");
        lab.awaitBalancers(1, 2, 3);
    }

    @Test
    void publishesCountersAsStatistics() throws Exception {
        for (int i = 0; i < 12; i++) {
            MaglevLab.answer(ADDRESS);
        }
        String statistics = "";
        for (int number = 1; number <= 3; number++) {
            statistics += lab.node(number).shell("carousel:cmapctl -m stats stats.maglev.");
        }
        for (String name : List.of(
                "vip.web.packets",
                "vip.web.new_flows",
                "backend.web.10.88.0.11.bytes",
                "pool.web.digest",
                "backend.web.10.88.0.11.state",
                "backend.web.10.88.0.11.weight",
                "check.web.10.88.0.11.probe_ok",
                "check.web.10.88.0.11.probe_rtt_us",
                "io.rx_packets",
                "io.rx_errors",
                "io.batches",
                "epoch")) {
            assertTrue(statistics.contains("stats.maglev." + name + " ("), name + ": " + statistics);
        }
    }
}
