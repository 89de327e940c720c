package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Kills and replaces the process that controls the XDP program while packets flow. Client and balancer are in linked
 * network namespaces. Packets for backends return on that link and are counted there.
 */
@Tag("long")
class RestartTest {
    private static final String NETWORK = """
            set -e
            mount -t tmpfs tmpfs /run
            mount -t bpf bpf /sys/fs/bpf
            ip netns add client
            echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6
            ip netns exec client sh -c 'echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6'
            ip link add balancer address 02:00:00:00:00:01 mtu 4000 type veth peer name client address 02:00:00:00:00:02 mtu 4000 netns client
            ip link set balancer up
            ip -n client link set client up
            ip address add 10.77.0.1/24 dev balancer
            ip -n client address add 10.9.1.5/32 dev client
            ip -n client route add 192.0.2.10 dev client
            ip -n client neigh add 192.0.2.10 lladdr 02:00:00:00:00:01 nud permanent dev client
            ip neigh add 10.77.0.11 lladdr 02:00:00:00:00:02 nud permanent dev balancer
            ip link add other type veth peer name far
            ip link set other up
            ip link set far up
            ip address add 10.78.0.1/24 dev other
            ip neigh add 10.78.0.11 lladdr 02:00:00:00:00:03 nud permanent dev other
            ip route add blackhole 192.0.2.10
            echo 1 > /proc/sys/net/ipv4/ip_forward
            exec "$@"
            """;

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void losesNoPacketWhenTheProcessIsKilledOrReplaced() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can make network namespaces");
        for (String tool : List.of("/usr/bin/unshare", "/usr/sbin/ip")) {
            assumeTrue(Files.isExecutable(Path.of(tool)), tool + " is not installed");
        }
        Kernel.with(States.usual().build()); // skips the test where nothing can be loaded
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount", "--propagation", "private"));
        command.addAll(List.of("sh", "-c", NETWORK, "network"));
        command.addAll(RestartScenario.java(RestartScenario.class));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Map<String, String> printed = new TreeMap<>();
        StringBuilder all = new StringBuilder();
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                all.append(line).append('\n');
                String[] parts = line.split(" ", 2);
                printed.put(parts[0], parts[parts.length - 1]);
            }
        } catch (IOException e) {
            all.append(e);
        } finally {
            process.destroy();
        }
        assertEquals(0, process.waitFor(), all::toString);
        assertTrue(Long.parseLong(printed.getOrDefault("sent", "0")) > 1000, all::toString);
        assertEquals(printed.get("sent"), printed.get("received"), all::toString);
        assertEquals(printed.get("sent"), printed.get("counted"), all::toString);
        assertEquals("Forwarded Passed", printed.get("ways"), all::toString);
        assertEquals("veth", printed.get("driver"), all::toString);
        assertEquals("0", printed.get("left"), all::toString);
    }
}
