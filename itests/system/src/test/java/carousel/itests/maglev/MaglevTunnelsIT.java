package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.TestLogs;
import carousel.itests.maglev.BackendManual.Route;
import carousel.itests.maglev.BackendManual.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends clients' packets and health checks into the tunnel devices of a real kernel. The backends are network
 * namespaces in User Mode Linux, set up with the commands of the manual. The balancer and the client run outside, and a
 * TAP device connects the two. Each combination of set-up, encapsulation and virtual address has its own port and pool.
 */
class MaglevTunnelsIT {
    private static final String KERNEL = System.getProperty("native.dir") + "/sctp-kernel";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int FIRST_BACKEND = 21;
    private static final int FIRST_PORT = 8000;

    /** An upload has more packets than this, because none exceeds the MTU. */
    private static final int UPLOAD_PACKETS = SingleBalancer.UPLOAD_BYTES / 1500;

    /** The guest's {@code modprobe} is in {@code /run/ctl}. New namespaces inherit the strictest reverse path filter. */
    private static final String GUEST = """
            PATH=/run/ctl:$PATH
            sysctl -q -w net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.default.rp_filter=1
            ip link add lan up type bridge
            ip link set eth0 master lan up
            """;

    private record Service(int backendNumber, String encapsulation, Route route, int port) {
        String name() {
            return encapsulation + "-" + port;
        }

        String configuration() {
            return """
            vip {
                %1$s {
                    addr: %2$s
                    port: %3$d
                }
            }
            pool {
                %1$s {
                    backends: %4$s
                    encap: %5$s
                    table_size: 251
                }
            }
            check {
                %1$s {
                    type: http
                    port: %3$d
                    via: vip
                    timeout_ms: 3000
                    rise: 1
                }
            }
            """.formatted(name(), route.vip(), port, renumber(route.backend(), backendNumber), encapsulation);
        }
    }

    @TempDir
    static Path directory;

    @AfterAll
    static void end() throws Exception {
        SingleBalancer.deleteNetwork();
    }

    @Test
    void backendsFromTheManualServeClientsThroughBothPlanes() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ProgramRun check = ProgramRun.of(directory, List.of(KERNEL, "--check"));
        assumeTrue(check.status() == 0, () -> "skipped: " + check.errors());
        List<Setup> setups = BackendManual.setups();
        List<Service> services = services(setups);
        assertEquals(21, services.size(), services::toString);

        SingleBalancer balancer = new SingleBalancer(directory);
        Process guest = boot(guestScript(setups, services));
        try {
            NodeProcess node = balancer.start("maglev {\ntunnel {\n1: 10.99.0.1\n}\ntunnel6 {\n1: 2001:db8:99::1\n}\n"
                    + services.stream().map(Service::configuration).collect(Collectors.joining()) + "}\n");
            awaitGuest(guest, "listening");
            awaitChecks(node, services, "up +251 +\\S+ +alive");
            uploadToAll(balancer, services, true);

            node.shell("carousel:cmapctl -s maglev.interfaces str eth0");
            Await.untilAsserted("xdp forwards", () -> assertStatus(node, "xdp +forwarding"));
            uploadToAll(balancer, services, false);

            // The servers keep running, so only a check that passes through the tunnel notices this.
            Files.createFile(directory.resolve("stop"));
            awaitGuest(guest, "stopped");
            awaitChecks(
                    node,
                    services.stream()
                            .filter(service -> !service.encapsulation().equals("direct"))
                            .toList(),
                    "down +0 +\\S+ +dead");
        } finally {
            // The script needs SIGTERM to delete its files.
            guest.destroy();
            guest.waitFor();
        }
    }

    private static List<Service> services(List<Setup> setups) {
        List<Service> services = new ArrayList<>();
        for (int i = 0; i < setups.size(); i++) {
            for (String encapsulation : setups.get(i).encapsulations()) {
                for (Route route : setups.get(i).routes()) {
                    services.add(new Service(FIRST_BACKEND + i, encapsulation, route, FIRST_PORT + services.size()));
                }
            }
        }
        return services;
    }

    /** Replaces the addresses of the manual's backend with those of a backend of this test. */
    private static String renumber(String text, int number) {
        return text.replace(BackendManual.ADDRESS, "10.77.0." + number)
                .replace(BackendManual.ADDRESS6, "2001:db8:77::" + number);
    }

    private static String guestScript(List<Setup> setups, List<Service> services) {
        StringBuilder start = new StringBuilder(GUEST);
        StringBuilder stop = new StringBuilder();
        for (int i = 0; i < setups.size(); i++) {
            Setup setup = setups.get(i);
            int number = FIRST_BACKEND + i;
            start.append("""
            ip netns add b%1$d
            ip link add b%1$d up master lan type veth peer name eth0 netns b%1$d
            nsenter --net=/run/netns/b%1$d sh -e << 'END'
            ip -batch - << 'IP'
            link set lo up
            link set eth0 up
            address add 10.77.0.%1$d/24 dev eth0
            address add 2001:db8:77::%1$d/64 dev eth0 nodad
            route add default via 10.77.0.254
            route add default via 2001:db8:77::254
            IP
            sysctl -q -p - << 'SETTINGS'
            %2$s
            SETTINGS
            %3$s
            END
            """.formatted(
                            number,
                            String.join("\n", setup.settings()),
                            renumber(String.join("\n", setup.commands("ExecStart")), number)));
            stop.append("nsenter --net=/run/netns/b%d sh -ec '%s'\n"
                    .formatted(number, String.join("\n", setup.commands("ExecStop"))));
        }
        start.append(SingleBalancer.SERVER);
        services.forEach(service -> start.append(" b" + service.backendNumber() + ":" + service.port()));
        return start + " &\nuntil [ -e stop ]; do sleep 1; done\n" + stop + "echo stopped\nwait\n";
    }

    private static Process boot(String script) throws IOException, InterruptedException {
        SingleBalancer.run("router", "ip tuntap add guest mode tap; ip link set guest master br0 up");
        Files.writeString(directory.resolve("guest"), script);
        // This driver has no checksum offload, so the guest verifies every checksum.
        String device = "eth0=tuntap,guest";
        return new ProcessBuilder(SingleBalancer.command(
                        "router", KERNEL, "-m", "256", "-t", "600", "-w", ".", "-a", device, "sh", "-e", "guest"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(directory.resolve("guest.log")))
                .start();
    }

    private static void awaitGuest(Process guest, String word) throws IOException, InterruptedException {
        Path log = directory.resolve("guest.log");
        Await.until(
                "the guest prints " + word,
                TIMEOUT,
                () -> !guest.isAlive() || Files.readString(log).contains(word));
        assertTrue(guest.isAlive(), Files.readString(log));
    }

    private static void awaitChecks(NodeProcess node, List<Service> services, String result)
            throws InterruptedException {
        String[] rows = services.stream()
                .map(service -> service.name() + " +\\S+ +" + result)
                .toArray(String[]::new);
        Await.untilAsserted("all backends are " + result, () -> assertStatus(node, rows));
    }

    private static void assertStatus(NodeProcess node, String... rows) throws IOException {
        String status = node.shell("carousel:maglev");
        for (String row : rows) {
            assertTrue(status.lines().anyMatch(line -> line.matches(row + ".*")), () -> row + " in\n" + status);
        }
    }

    private static void uploadToAll(SingleBalancer balancer, List<Service> services, boolean throughTun) {
        assertAll(services.stream().map(service -> () -> {
            String vip = service.route().vip();
            long before = packetsToTun();
            String client = balancer.upload(vip, service.port());
            long packets = packetsToTun() - before;
            assertEquals(vip.contains(":") ? "2001:db8:9::5" : "10.9.1.5", client, service::toString);
            assertEquals(throughTun, packets > UPLOAD_PACKETS, () -> service + ": tun got " + packets + " packets");
        }));
    }

    private static long packetsToTun() throws IOException, InterruptedException {
        return Long.parseLong(SingleBalancer.run("m1", "awk '$1 == \"maglev:\" { print $11 }' /proc/net/dev"));
    }
}
