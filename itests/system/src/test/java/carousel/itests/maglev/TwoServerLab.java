package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The two servers of the tutorial in docs/features/load-balancer.md, each with nginx, and a client on the same
 * network. The namespaces are {@code server1}, {@code server2} and {@code client}, and are named like those of a
 * {@link MaglevLab}.
 */
final class TwoServerLab {
    static final int LARGE_FILE_LINES = 250_000;

    private static final String NETWORK = """
            ip netns add "$1-switch"
            ip -n "$1-switch" link add br0 up type bridge
            number=0
            for host in server1 server2 client; do
                number=$((number + 1))
                ip netns add "$1-$host"
                ip -n "$1-switch" link add "$host" up master br0 type veth \\
                    peer name eth0 address "02:00:00:00:00:0$number" netns "$1-$host"
                ip -n "$1-$host" link set lo up
                ip -n "$1-$host" link set eth0 up
                ip -n "$1-$host" address add "192.0.2.$number/24" dev eth0
                ip -n "$1-$host" address add "2001:db8::$number/64" dev eth0 nodad
            done
            """;

    private static final String NGINX = """
            daemon off; master_process off; user root; pid nginx.pid;
            events {}
            http { access_log off; send_timeout 10m; server { listen 80; listen [::]:80; root .; } }
            """;

    private final Path directory;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();

    /** Creates a lab without starting it. Close it even if {@link #start} fails. */
    TwoServerLab(Path directory) {
        this.directory = directory;
    }

    /** Returns the first code block of the page that begins with this text. */
    private static String tutorial(String start) throws IOException {
        return Files.readAllLines(MaglevLab.COMMANDS.resolve("../../docs/features/load-balancer.md")).stream()
                .dropWhile(line -> !line.startsWith("    " + start))
                .takeWhile(line -> line.isEmpty() || line.startsWith("    "))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Starts the servers. The page's corosync.conf gets only a key file, a log and the further sections. */
    void start(String furtherSections) throws IOException, InterruptedException {
        Process network = new ProcessBuilder("sh", "-ec", NETWORK, "sh", MaglevLab.NAME)
                .redirectErrorStream(true)
                .start();
        String output = new String(network.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, network.waitFor(), output);
        byte[] key = new byte[256];
        new SecureRandom().nextBytes(key);
        Path keyFile = Files.write(directory.resolve("authkey"), key);
        Path configuration = Files.writeString(
                directory.resolve("corosync.conf"),
                tutorial("totem {")
                                .replace("totem {", "totem {\nkeyfile: " + keyFile)
                                .replace("to_syslog", "to_stderr")
                        + furtherSections);
        Path distribution = Path.of(System.getProperty("full.dir"));
        String setting = tutorial("sysctl -w").lines().findFirst().orElseThrow();
        for (int number = 1; number <= 2; number++) {
            String host = "server" + number;
            MaglevLab.run(host, "sh", "-ec", setting);
            startNginx(host);
            List<String> prefix = MaglevLab.command(host);
            nodes.put(
                    number,
                    new NodeProcess(
                            distribution,
                            directory.resolve(host),
                            prefix,
                            "-c",
                            configuration.toString(),
                            "--node",
                            host));
        }
    }

    private void startNginx(String host) throws IOException {
        Path root = Files.createDirectory(directory.resolve(host + "-nginx"));
        Files.writeString(root.resolve("index.html"), host + "\n");
        Files.writeString(root.resolve("large"), (host + "\n").repeat(LARGE_FILE_LINES));
        Files.writeString(root.resolve("nginx.conf"), NGINX);
        new ProcessBuilder(MaglevLab.command(
                        host, "/usr/sbin/nginx", "-e", "stderr", "-p", root + "/", "-c", "nginx.conf"))
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(root.resolve("log")))
                .start();
    }

    NodeProcess node(int number) {
        return nodes.get(number);
    }

    String logs() {
        return nodes.values().stream().map(NodeProcess::log).collect(Collectors.joining("\n"));
    }

    /** Stops all processes and deletes the namespaces. */
    void close() throws IOException, InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
        new MaglevLab(directory).close();
    }
}
