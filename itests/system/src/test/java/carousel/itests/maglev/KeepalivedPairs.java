package carousel.itests.maglev;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Two equal networks, each with two servers and a client. One pair runs keepalived, and the other runs Carousel with the
 * import of the same files and with the ring on a direct cable. The namespaces are named like {@code keepalived1} and
 * {@code carousel3}, where 3 is the client and 0 the switch.
 */
final class KeepalivedPairs {
    static final Path KEEPALIVED = Path.of("/usr/sbin/keepalived");
    static final List<String> SYSTEMS = List.of("keepalived", "carousel");

    private static final String NETWORK = """
            ip netns add "${1}0"
            ip -n "${1}0" link add br0 up type bridge mcast_snooping 0
            for host in 1 2 3; do
                ip netns add "$1$host"
                ip -n "${1}0" link add "port$host" up master br0 type veth \\
                    peer name eth0 address "02:00:00:00:00:0$host" netns "$1$host"
                ip netns exec "$1$host" sysctl -q -w net.ipv6.conf.eth0.accept_dad=0
                ip -n "$1$host" link set lo up
                ip -n "$1$host" link set eth0 up
                ip -n "$1$host" address add "192.0.2.$host/24" dev eth0
                ip -n "$1$host" address add "2001:db8::$host/64" dev eth0
                ip -n "$1$host" link add healthy type bridge
            done
            ip -n "${1}3" route add 203.0.113.0/24 dev eth0
            ip -n "${1}1" link add eth1 type veth peer name eth1 netns "${1}2"
            for host in 1 2; do
                ip -n "$1$host" link set eth1 up
                ip -n "$1$host" address add "198.51.100.$host/24" dev eth1
            done
            """;

    private static final String RING = """
            totem {
                version: 2
                cluster_name: pair
                token: 5000
                failure_detection: adaptive
            }
            nodelist {
                node {
                    ring0_addr: 198.51.100.1
                    name: server1
                    nodeid: 1
                }
                node {
                    ring0_addr: 198.51.100.2
                    name: server2
                    nodeid: 2
                }
            }
            quorum {
                provider: corosync_votequorum
            }
            logging {
                to_stderr: yes
            }
            """;

    private final Path directory;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<Integer, Process> daemons = new TreeMap<>();

    /** Creates the pairs without starting them. Close them even if {@link #start} fails. */
    KeepalivedPairs(Path directory) {
        this.directory = directory;
    }

    /** Starts all servers with their keepalived.conf. */
    void start(String first, String second) throws IOException, InterruptedException {
        for (String system : SYSTEMS) {
            MaglevLab.run(List.of("sh", "-ec", NETWORK, "sh", MaglevLab.NAME + "-" + system));
        }
        Files.writeString(file(1, "conf"), first);
        Files.writeString(file(2, "conf"), second);
        // Without preemption, keepalived's first owner is the server that starts first.
        startKeepalived(1);
        Path distribution = Path.of(System.getProperty("full.dir"));
        Path imported = directory.resolve("maglev.conf");
        MaglevLab.run(List.of(
                "sh",
                "-c",
                "sh \"$0\" maglev import \"$1\" \"$2\" > \"$3\"",
                distribution.resolve("bin/carousel").toString(),
                file(1, "conf").toString(),
                file(2, "conf").toString(),
                imported.toString()));
        Path configuration = Files.writeString(directory.resolve("corosync.conf"), RING + Files.readString(imported));
        for (int server = 1; server <= 2; server++) {
            String name = "server" + server;
            List<String> prefix = MaglevLab.command("carousel" + server);
            nodes.put(
                    server,
                    new NodeProcess(
                            distribution,
                            directory.resolve(name),
                            prefix,
                            "-c",
                            configuration.toString(),
                            "--node",
                            name));
        }
        int instances = first.split("vrrp_instance", -1).length - 1;
        Await.until(
                "keepalived on server 1 is the master of all instances",
                () -> Files.readString(file(1, "log")).split("Entering MASTER", -1).length > instances);
        startKeepalived(2);
    }

    private Path file(int server, String extension) {
        return directory.resolve("keepalived" + server + "." + extension);
    }

    private void startKeepalived(int server) throws IOException {
        List<String> command = MaglevLab.command("keepalived" + server, KEEPALIVED.toString());
        command.addAll(List.of("--dont-fork", "--vrrp", "--log-console", "--no-syslog"));
        command.addAll(List.of("-f", file(server, "conf").toString()));
        command.addAll(List.of(
                "-p",
                file(server, "pid").toString(),
                "-r",
                file(server, "vrrp.pid").toString()));
        daemons.put(
                server,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(TestLogs.add(file(server, "log"))))
                        .start());
    }

    /** Runs a command on the same host of both networks. */
    static void run(int host, String command) throws IOException, InterruptedException {
        for (String system : SYSTEMS) {
            MaglevLab.run(system + host, command.split(" ", -1));
        }
    }

    void stop(int server) throws InterruptedException {
        stop(Objects.requireNonNull(daemons.get(server)));
        Objects.requireNonNull(nodes.get(server)).stop();
    }

    private static void stop(Process daemon) throws InterruptedException {
        daemon.destroy();
        if (!daemon.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            daemon.descendants().forEach(ProcessHandle::destroyForcibly);
            daemon.destroyForcibly();
        }
    }

    void restart(int server) throws IOException, InterruptedException {
        startKeepalived(server);
        Objects.requireNonNull(nodes.get(server)).restart();
    }

    String carouselLog(int server) {
        return Objects.requireNonNull(nodes.get(server)).log();
    }

    String logs() throws IOException {
        List<String> logs = new ArrayList<>();
        for (int server : nodes.keySet()) {
            logs.add(Files.readString(file(server, "log")));
            logs.add(carouselLog(server));
        }
        return String.join("\n", logs);
    }

    /** Stops all processes and deletes the namespaces. */
    void close() throws IOException, InterruptedException {
        for (Process daemon : daemons.values()) {
            stop(daemon);
        }
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
        new MaglevLab(directory).close();
    }
}
