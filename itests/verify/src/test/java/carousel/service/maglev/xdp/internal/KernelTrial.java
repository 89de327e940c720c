package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.itest.verify.maglev.ChainedPlanes;
import carousel.itest.verify.maglev.MaglevVectors;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Assertions;

/**
 * Tries the XDP program on the running kernel, for {@code cnf/checks/check-kernels}. It loads the program only once,
 * because that takes a minute in an emulator. Run it as root in new network and mount namespaces, with the files of
 * packet vectors as arguments.
 */
final class KernelTrial {
    private static final String NETWORK = """
            mount -t tmpfs tmpfs /run && sysctl -qw net.ipv4.ip_forward=1
            for side in client:1 backend:2; do
                name=${side%:*} n=${side#*:}
                ip netns add $name && ip link add $name type veth peer eth0 address 02:00:00:00:00:0$n netns $name
                ip address add 10.77.$n.1/24 dev $name && ip link set $name up
                ip neighbour add 10.77.$n.2 lladdr 02:00:00:00:00:0$n dev $name
                ip -n $name address add 10.77.$n.2/24 dev eth0 && ip -n $name link set eth0 up
                ip -n $name route add default via 10.77.$n.1
            done
            ip -n backend link set lo up && ip -n backend address add 192.0.2.10/32 dev lo
            """;

    private static final String BACKEND = """
            import socket
            channel = socket.socket(type=socket.SOCK_DGRAM)
            channel.bind(("192.0.2.10", 53))
            channel.settimeout(300)
            print("ready", flush=True)
            print(channel.recv(100).decode())
            """;

    /**
     * The balancer has no route to the virtual address, so only the XDP program can deliver the datagram. It has no
     * checksum (SO_NO_CHECK), because a veth interface leaves that unfinished.
     */
    private static final String CLIENT = """
            import socket
            channel = socket.socket(type=socket.SOCK_DGRAM)
            channel.setsockopt(socket.SOL_SOCKET, 11, 1)
            channel.sendto(b"request", ("192.0.2.10", 53))
            """;

    private KernelTrial() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (ChainedPlanes planes = new ChainedPlanes()) {
            for (String file : arguments) {
                MaglevVectors vectors = Objects.requireNonNull(MaglevVectors.read(Path.of(file)));
                assertEquals(List.of(), vectors.verify(() -> planes), file);
                System.out.println(vectors.count() + " vectors passed, " + sentByKernel(planes, Path.of(file))
                        + " of them through the forwarding program");
            }
            KernelState kernel = Objects.requireNonNull(planes.kernel().kernel());
            System.out.println("instructions "
                    + Math.max(verifiedInstructions(kernel, "maglev"), verifiedInstructions(kernel, "trace")));
            forwardsBetweenInterfaces(kernel);
        }
    }

    private static int verifiedInstructions(KernelState kernel, String program) throws IOException {
        String prefix = "verified_insns:";
        return Files.readAllLines(
                        Path.of("/proc/self/fdinfo/" + kernel.program().entry(program)))
                .stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Integer.valueOf(line.substring(prefix.length()).strip()))
                .findFirst()
                .orElseThrow();
    }

    /** The vectors use the program {@code trace}, and accept a packet that it leaves to user space. */
    private static int sentByKernel(ChainedPlanes planes, Path file) throws IOException {
        int program = Objects.requireNonNull(planes.kernel().kernel()).program().entry("maglev");
        int sent = 0;
        for (JsonNode one : new ObjectMapper().readTree(file.toFile()).path("cases")) {
            ByteBuffer packet =
                    ByteBuffer.wrap(HexFormat.of().parseHex(one.path("in").asText()));
            if (planes.kernel().trace(packet) instanceof Verdict.Forwarded traced) {
                TestRun.Result result = TestRun.once(program, Tracer.frame(packet));
                assertEquals(TestRun.TX, result.action(), one.path("name").asText());
                assertEquals(
                        afterChecksum(traced.packet()),
                        afterChecksum(Tracer.packet(result.frame())),
                        one.path("name").asText());
                sent++;
            }
        }
        assertTrue(sent > 0, "the program leaves all packets to user space");
        return sent;
    }

    /** Skips the part of the outer IPv4 header that depends on a counter. */
    private static ByteBuffer afterChecksum(ByteBuffer packet) {
        return packet.slice(12, packet.limit() - 12);
    }

    private static void forwardsBetweenInterfaces(KernelState kernel) throws IOException, InterruptedException {
        assertEquals(
                0, new ProcessBuilder("sh", "-ec", NETWORK).inheritIO().start().waitFor());
        List<String> interfaces = List.of("client", "backend");
        assertTrue(kernel.install(state(interfaces)));
        kernel.releasePreviousState();
        Attachments links = new Attachments(null, false);
        List<NetworkPort> ports = NetworkPort.find(interfaces, Assertions::fail);
        assertEquals(interfaces, links.attach(kernel.program().entry("maglev"), ports, Assertions::fail));
        Process backend = python("backend", BACKEND);
        assertEquals("ready", backend.inputReader().readLine());
        assertEquals(0, python("client", CLIENT).waitFor());
        assertEquals("request", backend.inputReader().readLine());
        links.close();
        System.out.println("forwarded a datagram between two interfaces");
    }

    private static Process python(String namespace, String program) throws IOException {
        return new ProcessBuilder("ip", "netns", "exec", namespace, "/usr/bin/python3", "-c", program)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static ForwardingState state(List<String> interfaces) {
        Backend backend =
                new Backend("real", NumericAddress.parse("10.77.2.2"), Backend.Encapsulation.DIRECT, Backend.State.UP);
        VirtualAddress address = new VirtualAddress(
                "dns",
                NumericAddress.parse("192.0.2.10"),
                17,
                53,
                "real",
                VirtualAddress.FlowKey.FIVE_TUPLE,
                true,
                true,
                VirtualAddress.Echo.FORWARD,
                null,
                false);
        return new ForwardingState(
                2,
                new ForwardingSettings(
                        HashKey.parse("0".repeat(32)),
                        null,
                        null,
                        6080,
                        1500,
                        1000,
                        1024,
                        "maglev",
                        interfaces,
                        false,
                        null),
                List.of(address),
                Map.of(
                        "real",
                        new Pool("real", List.of(backend), MaglevTable.fill(List.of("real"), new int[] {1}, 251))),
                new Pool("balancers", List.of(), LookupTable.EMPTY));
    }
}
