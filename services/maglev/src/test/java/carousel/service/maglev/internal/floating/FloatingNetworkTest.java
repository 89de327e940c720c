package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.internal.NodeNames;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.NetlinkEvents;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingNetwork.Lease;
import carousel.service.maglev.internal.floating.ProbeBudget.Offer;
import carousel.service.maglev.internal.floating.ProbeBudget.Pace;
import carousel.service.maglev.internal.floating.ProbeBudget.Purpose;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks in a network namespace that the snapshot is kept at rest, and is never older than a change. */
class FloatingNetworkTest {
    /** Without IPv6 on the interfaces, no address changes by itself. */
    private static final String NETWORK = """
            set -e
            ip link add eth0 type veth peer name switch
            ip link set eth0 addrgenmode none
            ip link set switch addrgenmode none
            ip address add 192.0.2.1/24 dev eth0
            ip link set eth0 up
            ip link set switch up
            until test "$(ip -o link show | grep -c 'state UP')" = 2; do sleep 0.01; done
            exec "$@"
            """;

    private static final InetAddress FLOATING = Packets.address("192.0.2.10");

    @Test
    void snapshotFollowsTheKernel() throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/usr/bin/unshare")), "there is no unshare");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        run("unshare", "--net", "sh", "-c", NETWORK, "sh", java, "-cp", classPath, Program.class.getName());
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    static final class Program {
        private final FloatingNetwork network;
        private long nowNanos;

        private Program(FloatingNetwork network) {
            this.network = network;
        }

        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (FloatingNetwork network = FloatingNetwork.open()) {
                Program program = new Program(network);
                program.renewalIsNoChangeButRemovalIs();
                program.restRenewsAnAddressButNeverRestoresIt();
                program.probesOverTheLimitEndNoRest();
                program.seesTheChangeWhoseEventWasDropped();
                program.seesALostCarrierSoonAfterAnotherChange();
            }
            List<Integer> onlyIpv4Addresses = List.of(5);
            try (FloatingNetwork network = new FloatingNetwork(
                    Netlink.open(Netlink.Subsystem.ROUTING), new NetlinkEvents(onlyIpv4Addresses))) {
                new Program(network).seesALostCarrierWithoutItsEvent();
            }
        }

        /** Lets simulated time pass until a refresh reads nothing. */
        private void settle() throws IOException {
            for (int reads = 0; network.refresh(nowNanos); reads++) {
                assertTrue(reads < 10, "the snapshot is never kept");
                nowNanos += TimeUnit.SECONDS.toNanos(1);
            }
        }

        private void renewalIsNoChangeButRemovalIs() throws IOException, InterruptedException {
            settle();
            Lease lease = network.leaseFor(FLOATING, 32, network.place(FLOATING, List.of(), "interface"));
            network.renew(lease, 600);
            network.refresh(nowNanos);
            assertEquals(Set.of(lease), network.leases());

            settle();
            network.renew(lease, 600);
            assertFalse(network.refresh(nowNanos));

            run("ip", "address", "delete", "192.0.2.10/32", "dev", "eth0");
            network.refresh(nowNanos);
            assertEquals(Set.of(), network.leases());
        }

        /** Another node may have taken an address that has vanished, so only a pass may add it again. */
        private void restRenewsAnAddressButNeverRestoresIt() throws IOException, InterruptedException {
            Lease lease = network.leaseFor(FLOATING, 32, network.place(FLOATING, List.of(), "interface"));
            network.renew(lease, 600);
            settle();
            long endNanos = nowNanos + TimeUnit.SECONDS.toNanos(6);
            Rest rest = new Rest(
                    new FloatingPass.Memory(new RestGuard(() -> {})),
                    network,
                    new LinkSurvey(network, Assignment.NONE, NodeNames.NONE),
                    Assignment.NONE,
                    Map.of(lease, TestElectors.parse("a", "addr: 192.0.2.10")),
                    500,
                    endNanos);
            Lifetime longer = new Lifetime(90_000, 1000);
            assertTrue(rest.keep(_ -> longer, nowNanos));
            run("sh", "-c", "ip address show dev eth0 | grep -E 'valid_lft [0-9]{5}sec'");
            assertFalse(rest.keep(_ -> longer, endNanos));

            run("ip", "address", "delete", "192.0.2.10/32", "dev", "eth0");
            assertFalse(rest.keep(_ -> longer, nowNanos + TimeUnit.SECONDS.toNanos(2)));
            run("sh", "-c", "! ip address show dev eth0 | grep 192.0.2.10/");
        }

        private void probesOverTheLimitEndNoRest() throws IOException {
            settle();
            assertTrue(keepsRestWithSixProbes(Set.of()));
            assertTrue(keepsRestWithSixProbes(Set.of("a")));
        }

        private boolean keepsRestWithSixProbes(Set<String> owned) throws IOException {
            Assignment none = Assignment.NONE;
            Assignment assignment = new Assignment(owned, 0, true, Map.of(), none.peers(), none.links(), Set.of());
            FloatingPass.Memory memory = new FloatingPass.Memory(new RestGuard(() -> {}));
            for (int i = 0; i < 6; i++) {
                memory.budget.offer(1, new Offer(Pace.ROUTINE, Purpose.NODE_OR_GATEWAY, 0, _ -> {}));
            }
            LinkSurvey survey = new LinkSurvey(network, assignment, NodeNames.NONE);
            return new Rest(memory, network, survey, assignment, Map.of(), 500, nowNanos + 1)
                    .keep(_ -> Lifetime.UNCONTESTED, nowNanos);
        }

        private void seesTheChangeWhoseEventWasDropped() throws IOException, InterruptedException {
            settle();
            run("sh", "-c", """
                    set -e
                    for round in $(seq 100); do
                        yes 'address replace 192.0.2.2/32 dev eth0' | head -n 5000 | ip -batch -
                        awk 'NR > 1 && $9 > 0 { dropped = 1 } END { exit !dropped }' /proc/net/netlink && break
                        test $round -lt 100
                    done
                    ip address add 192.0.2.10/32 dev eth0
                    """);
            network.refresh(nowNanos);
            assertTrue(network.isPermanent(FLOATING));

            run("ip", "address", "delete", "192.0.2.10/32", "dev", "eth0");
            network.refresh(nowNanos);
            assertFalse(network.isPermanent(FLOATING));
        }

        private void seesALostCarrierWithoutItsEvent() throws IOException, InterruptedException {
            run("ip", "link", "set", "switch", "up");
            settle();
            assertEquals("eth0", network.place(FLOATING, List.of(), "interface").name());
            assertFalse(network.refresh(nowNanos));

            run("ip", "link", "set", "switch", "down");
            assertTrue(network.refresh(nowNanos));
            assertThrows(IOException.class, () -> network.place(FLOATING, List.of(), "interface"));
            settle();
        }

        private void seesALostCarrierSoonAfterAnotherChange() throws IOException, InterruptedException {
            run("ip", "link", "set", "eth0", "mtu", "1400");
            network.refresh(nowNanos);
            assertTrue(network.refresh(nowNanos + TimeUnit.MILLISECONDS.toNanos(900)), "an event may be delayed");

            run("ip", "link", "set", "switch", "down");
            network.refresh(nowNanos);
            assertThrows(IOException.class, () -> network.place(FLOATING, List.of(), "interface"));
        }
    }
}
