package carousel.service.maglev.internal.common.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.process.DaemonThreads;
import carousel.service.maglev.internal.balancer.packet.HeaderParser;
import carousel.service.maglev.internal.balancer.packet.PacketContext;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.packet.TunnelInput;
import carousel.service.maglev.internal.balancer.plane.TunDevice;
import carousel.service.maglev.internal.common.health.Check.Via;
import carousel.service.maglev.internal.common.health.CheckResult.Outcome;
import carousel.service.maglev.internal.common.host.NetlinkWatcher;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs checks along the clients' path against the kernel's TCP, UDP and ICMP, in a network namespace. Packets for the
 * backends go to a TUN device, where a thread decapsulates them and passes them to the kernel again.
 */
class KernelPathTest {
    private static final int GUE_PORT = 6080;
    private static final String NETWORK = """
            ip address add 192.0.2.10/32 dev lo && ip address add 2001:db8:f::10/128 dev lo nodad
            ip link set backends up && ip address add 10.77.0.1/24 dev backends
            ip address add 2001:db8:77::1/64 dev backends nodad
            cd /proc/sys/net/ipv4 && echo 0 > icmp_ratelimit && cd conf
            echo 1 > backends/accept_local && echo 0 > backends/rp_filter && echo 0 > all/rp_filter
            """;

    private static volatile boolean hasTunnelEnd = true;

    @Test
    void checksReachVirtualAddressThroughEveryEncapsulation(@TempDir Path directory) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "a network namespace needs root");
        assumeTrue(Files.exists(Path.of("/dev/net/tun")), "there is no /dev/net/tun");
        assumeTrue(Files.exists(Path.of("/usr/bin/unshare")), "there is no unshare");
        // The JVM turns IPv6 off if no interface has such an address when it starts.
        run(
                "unshare",
                "--net",
                "sh",
                "-c",
                "ip link set lo up && exec \"$0\" \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                KernelPathTest.class.getName(),
                directory.toString());
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    /** Runs inside the namespace. The argument is a temporary directory. */
    public static void main(String[] arguments) throws Exception {
        TunDevice device = TunDevice.openTemporary("backends");
        Semaphore events = new Semaphore(0);
        NetlinkWatcher watcher = new NetlinkWatcher(events::release);
        run("sh", "-ec", NETWORK);
        assertTrue(events.tryAcquire(30, TimeUnit.SECONDS), "the new addresses cause a netlink event");
        watcher.close();
        DaemonThreads.start("tunnel-end", () -> decapsulate(device));
        try (NetworkProber prober = new NetworkProber(Runnable::run, check -> "")) {
            for (String text : List.of("192.0.2.10", "2001:db8:f::10")) {
                checkAddress(prober, Packets.address(text), Files.createTempDirectory(Path.of(arguments[0]), ""));
            }
        }
    }

    private static void checkAddress(NetworkProber prober, InetAddress address, Path directory) throws Exception {
        try (TestServers servers = new TestServers(address)) {
            TestCheck http = new TestCheck(Check.Type.HTTP, servers.http()).expect("the end");
            TestCheck udp = new TestCheck(Check.Type.UDP, servers.udpEcho()).expect("carousel");
            for (InetAddress backend : List.of(Packets.address("10.77.0.11"), Packets.address("2001:db8:77::11"))) {
                for (Encapsulation kind : Encapsulation.values()) {
                    boolean isSameVersion = backend.getClass().equals(address.getClass());
                    if (kind.isTunnel() || (kind == Encapsulation.DIRECT && isSameVersion)) {
                        ServicePath path = new ServicePath(address, 0, 0, kind, null, GUE_PORT);
                        for (TestCheck check : List.of(http, udp, new TestCheck(Check.Type.ICMP, 0))) {
                            assertEquals(CheckResult.PASSED, check(prober, check, backend, path), backend + " " + path);
                        }
                    }
                }
            }
            InetAddress backend = Packets.address("10.77.0.11");
            ServicePath path = new ServicePath(address, 0, 0, Encapsulation.GRE, Packets.address("10.77.0.99"), 0);
            TestCheck https = new TestCheck(Check.Type.HTTPS, servers.https(directory)).expect("the end");
            assertEquals(CheckResult.PASSED, check(prober, https, backend, path));
            for (Check.Type type : List.of(Check.Type.TCP, Check.Type.UDP)) {
                assertEquals(
                        Outcome.REFUSED,
                        check(prober, new TestCheck(type, 9), backend, path).outcome());
            }
            hasTunnelEnd = false;
            assertTrue(check(prober, http.timeout(100), backend, path).detail().endsWith("no response after 100 ms"));
            hasTunnelEnd = true;
        }
    }

    private static CheckResult check(NetworkProber prober, TestCheck check, InetAddress backend, ServicePath path) {
        CompletableFuture<CheckResult> result = new CompletableFuture<>();
        prober.check(check.via(Via.VIP).probe(backend, path), result::complete);
        return result.orTimeout(60, TimeUnit.SECONDS).join();
    }

    private static void decapsulate(TunDevice device) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(2000);
        long memory = Pointer.nativeValue(Native.getDirectBufferPointer(buffer));
        PacketContext packet = new PacketContext();
        try {
            while (true) {
                int length = device.read(memory, buffer.capacity());
                if (length == 0) {
                    device.await(1000);
                    continue;
                }
                packet.reset(buffer, 0, length, 0);
                if (hasTunnelEnd && HeaderParser.read(packet) == null) {
                    // A directly routed packet is not a tunnel packet, and goes to the kernel unchanged.
                    int start = TunnelInput.decapsulate(packet, GUE_PORT) == null ? packet.start : 0;
                    device.write(memory + start, length - start);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
