package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Validates the example configuration with three links, and runs two of its nodes on
 * loopback addresses.
 */
class KnetIntroductionIT {
    private static final Path EXAMPLE = Path.of("../../bundles/config/src/test/resources/knet-introduction.conf");
    private static final Path DISTRIBUTION = Path.of(System.getProperty("standard.dir"));

    /** Matches a link's peer name, number, transport, ports, state, activity and priority. */
    private static final Pattern LINK = Pattern.compile(
            " *\\d+ +(\\S+) +(\\d +\\w+) +\\S+:(\\d+) +\\S+:\\3 +((?:\\w+|no transport) +(?:yes|no) +\\d+) .*");

    /** Each run uses its own loopback network, because the example fixes the ports. */
    private final String network = "127." + (1 + ProcessHandle.current().pid() % 254) + ".";

    @TempDir
    Path directory;

    /** Returns a node's configuration, with its own log file. */
    private Path file(String name) throws IOException {
        Path logs = Files.createDirectory(directory.resolve(name + ".log"));
        Path key = Files.write(logs.resolve("authkey"), new byte[256]);
        return Files.writeString(
                directory.resolve(name + ".conf"),
                Files.readString(EXAMPLE)
                        .replace("192.168.", network)
                        .replace("/var/log/cluster", logs.toString())
                        .replace("to_syslog: yes", "to_syslog: no")
                        .replace("version: 2\n", "version: 2\n    keyfile: " + key + "\n"));
    }

    private NodeProcess start(String name) throws IOException, InterruptedException {
        String file = file(name).toString();
        ProgramRun check = ProgramRun.of(
                directory, List.of(DISTRIBUTION.resolve("bin/carousel-check").toString(), "--node", name, file));
        assertEquals(0, check.status(), check::toString);
        return new NodeProcess(DISTRIBUTION, directory.resolve(name), List.of(), "-c", file, "--node", name);
    }

    /** Link 2 has the highest priority and carries all traffic. Link 1 needs SCTP, which is not available here. */
    @Test
    void exampleConfigurationIsValidAndRuns() throws Exception {
        NodeProcess one = start("mynode1");
        try {
            one.awaitMembers(1);
            Await.until("the node is ready", () -> Files.exists(one.state().resolve("ready")));
            NodeProcess two = start("mynode2");
            try {
                one.awaitMembers(1, 2);
                two.awaitMembers(1, 2);
                awaitLinks(one, "mynode2");
                awaitLinks(two, "mynode1");
                assertEquals(0, two.stop(), two::log);
                one.awaitMembers(1);
                assertEquals(0, one.stop(), one::log);
            } finally {
                two.close();
            }
        } finally {
            one.close();
        }
    }

    /** A priority of 0 counts as 1, as with a daemon. */
    private static void awaitLinks(NodeProcess node, String peer) throws InterruptedException {
        List<String> wanted =
                List.of("0 udp 5405 connected no 1", "1 sctp 5406 no transport no 1", "2 udp 5407 connected yes 10");
        Await.until("the links to " + peer + " are " + wanted, () -> {
            String text = node.shell("carousel:links");
            List<String> links = text.lines()
                    .map(LINK::matcher)
                    .filter(link -> link.matches() && peer.equals(link.group(1)))
                    .map(link -> link.group(2).replaceAll(" +", " ") + " " + link.group(3) + " "
                            + link.group(4).replaceAll(" +", " "))
                    .toList();
            if (!links.equals(wanted)) {
                throw new IllegalStateException(text);
            }
            return true;
        });
    }
}
