package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The hosts {@code a} (10.77.0.1), {@code b} (.2) and {@code client} (.5) on one bridge with an MTU of 1500, in network
 * namespaces that end with this object. Their MAC addresses are 02:00:00:00:00:0N.
 */
final class Lan implements AutoCloseable {
    private static final String NETWORK = """
            set -e
            mount -t tmpfs tmpfs /run
            mount -t bpf bpf /sys/fs/bpf
            ip link add br0 type bridge mcast_snooping 0
            ip link set br0 up
            for host in a:1 b:2 client:5; do
                name=${host%:*} number=${host#*:}
                ip netns add $name
                ip link add p-$name type veth peer name eth0 address 02:00:00:00:00:0$number netns $name
                ip link set p-$name master br0 up
                nsenter --net=/run/netns/$name sh -ec "
                    cd /proc/sys/net
                    echo 0 > ipv6/conf/eth0/accept_dad
                    echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding ipv4/conf/all/rp_filter > /dev/null
                    ip link set lo up
                    ip link set eth0 up gso_max_segs 1
                    ip address add 10.77.0.$number/24 dev eth0
                    ip address add 2001:db8:77::$number/64 dev eth0 nodad"
            done
            echo ready
            exec cat
            """;

    /** A process that prints one line for each line that it reads. */
    record Program(Process process) {
        String ask(String command) throws IOException {
            process.outputWriter().append(command).append('\n').flush();
            return String.valueOf(process.inputReader().readLine());
        }

        void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }
    }

    private final List<Process> processes = new ArrayList<>();
    private final Program holder;

    Lan() throws IOException {
        holder = start(List.of("unshare", "--net", "--mount", "--propagation", "private", "sh", "-c", NETWORK));
    }

    private Program start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        processes.add(process);
        assertEquals("ready", process.inputReader().readLine(), command::toString);
        return new Program(process);
    }

    private List<String> on(String host, List<String> command) {
        List<String> all = new ArrayList<>(List.of(
                "nsenter",
                "--mount=/proc/" + holder.process().pid() + "/ns/mnt",
                "nsenter",
                "--net=/run/netns/" + host));
        all.addAll(command);
        return all;
    }

    /** Starts a {@link PlaneHost}. */
    Program startPlanes(String host) throws IOException {
        return start(on(host, RestartScenario.java(PlaneHost.class)));
    }

    /** Starts {@code lan-host.py}. */
    Program startScript(String host, String role) throws IOException {
        try (InputStream script = Objects.requireNonNull(Lan.class.getResourceAsStream("/lan-host.py"))) {
            String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            return start(on(host, List.of("python3", "-S", "-c", text, role, host)));
        }
    }

    /** Runs a shell command that must succeed, and returns its output. */
    String run(String host, String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(on(host, List.of("sh", "-ec", command)))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, process.waitFor(), command + ": " + output);
        return output;
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
