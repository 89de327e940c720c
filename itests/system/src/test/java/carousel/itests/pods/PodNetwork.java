package carousel.itests.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Imitates the network of a StatefulSet: network namespaces on one bridge, and a dnsmasq that serves the records of the
 * headless service {@value #SERVICE}. A slot is a namespace with a fixed address, so a pod that starts in another slot has
 * another address.
 */
final class PodNetwork {
    static final String SERVICE = "orders.svc.test";
    private static final int SLOTS = 5;
    private static final int SERVER = 254;

    private final Path directory;
    private final String prefix = "pods" + ProcessHandle.current().pid() + "-";

    /** The slot of each published pod, by ordinal. */
    private final Map<Integer, Integer> records = new TreeMap<>();

    private BackgroundRun server;

    PodNetwork(Path directory) {
        this.directory = directory;
    }

    /** Creates the namespaces and starts the name server, or skips the test if this machine cannot do that. */
    void open() throws IOException, InterruptedException {
        Optional<String> missing = CorosyncCluster.missingForNamespaces();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assumeTrue(shell("command -v dnsmasq").status() == 0, "skipped: dnsmasq is missing (.ci/run installs it)");
        Files.writeString(directory.resolve("resolv.conf"), "nameserver " + address(SERVER) + "\noptions timeout:2\n");
        Files.writeString(directory.resolve("nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files dns\n");
        Files.writeString(directory.resolve("records"), "");
        run("""
                hub=%1$s%2$d
                ip netns add $hub
                ip -n $hub link add hub type bridge
                ip -n $hub addr add %3$s/24 dev hub
                ip -n $hub link set hub address 02:00:00:00:00:fe up
                for slot in $(seq %4$d); do
                    pod=%1$s$slot
                    ip netns add $pod
                    ip -n $hub link add v$slot type veth peer name eth0 netns $pod
                    ip -n $hub link set v$slot master hub up
                    ip -n $pod addr add 10.88.0.$slot/24 dev eth0
                    ip -n $pod link set eth0 up
                    ip -n $pod link set lo up
                done
                """.formatted(prefix, SERVER, address(SERVER), SLOTS));
        server = new BackgroundRun(
                directory,
                command("exec ip netns exec " + prefix + SERVER + " dnsmasq --keep-in-foreground --conf-file=/dev/null"
                        + " --user=root --no-resolv --no-hosts --local=/#/ --log-facility=- --pid-file=$PWD/dnsmasq.pid"
                        + " --addn-hosts=$PWD/records"));
        server.awaitText("/records");
    }

    static String address(int slot) {
        return "10.88.0." + slot;
    }

    static String name(int ordinal) {
        return "orders-" + ordinal + "." + SERVICE;
    }

    /** Returns the command prefix that runs a program as a pod, with its own host name, resolver and /run. */
    List<String> inside(int ordinal, int slot) {
        String setUp = "echo orders-" + ordinal + " > /proc/sys/kernel/hostname"
                + " && mount --bind " + directory.resolve("resolv.conf") + " /etc/resolv.conf"
                + " && mount --bind " + directory.resolve("nsswitch.conf") + " /etc/nsswitch.conf"
                + " && mount -t tmpfs tmpfs /dev/shm && exec \"$@\"";
        return List.of(
                "nsenter",
                "--net=/run/netns/" + prefix + slot,
                "unshare",
                "--uts",
                "--mount",
                "sh",
                "-c",
                setUp,
                "pod");
    }

    /** Points a pod's name at a slot. The service's name has the addresses of all published pods. */
    void publish(int ordinal, int slot) throws IOException, InterruptedException {
        records.put(ordinal, slot);
        StringBuilder text = new StringBuilder();
        records.forEach((pod, at) -> text.append(address(at) + " " + name(pod) + " " + SERVICE + "\n"));
        Files.move(
                Files.writeString(directory.resolve("records.new"), text),
                directory.resolve("records"),
                StandardCopyOption.ATOMIC_MOVE);
        signalServer("HUP");
    }

    /** Makes the name server stop or resume responding. */
    void stallServer(boolean stalls) throws IOException, InterruptedException {
        signalServer(stalls ? "STOP" : "CONT");
    }

    private void signalServer(String signal) throws IOException, InterruptedException {
        run("kill -" + signal + " $(cat dnsmasq.pid)");
    }

    /** Cuts or restores all traffic between two groups of slots. Both still reach the name server. */
    void separate(boolean cuts, List<Integer> left, List<Integer> right) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder();
        String route = " route " + (cuts ? "add" : "del") + " blackhole ";
        for (int one : left) {
            for (int other : right) {
                script.append("ip -n " + prefix + one + route + address(other) + "\n");
                script.append("ip -n " + prefix + other + route + address(one) + "\n");
            }
        }
        run(script.toString());
    }

    private static List<String> command(String script) {
        return List.of("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin\n" + script);
    }

    private ProgramRun shell(String script) throws IOException, InterruptedException {
        return ProgramRun.of(directory, command("cd " + directory + "\n" + script));
    }

    private void run(String script) throws IOException, InterruptedException {
        ProgramRun run = shell(script);
        assertEquals(0, run.status(), () -> script + ": " + run.errors());
    }

    void close() throws IOException, InterruptedException {
        if (server != null) {
            shell("kill -CONT $(cat dnsmasq.pid)");
            server.close();
        }
        shell("for slot in $(seq " + SLOTS + ") " + SERVER + "; do ip netns del " + prefix + "$slot || true; done");
    }
}
