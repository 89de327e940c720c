package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * The network of {@code cnf/commands/maglev-lab} with one balancer, {@code m1}. The test provides the backends, which
 * run {@link #SERVER}.
 */
final class SingleBalancer {
    static final String SERVER = System.getProperty("native.dir") + "/digest-server";
    static final int UPLOAD_BYTES = 500_000;

    private static final String NAME = "single" + ProcessHandle.current().pid();
    private static final String CLUSTER = """
            totem {
                version: 2
                cluster_name: single
            }
            nodelist {
                node {
                    ring0_addr: 10.77.0.1
                    name: m1
                    nodeid: 1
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
    private final String digest;

    /** Creates the network. Call {@link #deleteNetwork} even if this fails. */
    SingleBalancer(Path directory) throws IOException, InterruptedException, NoSuchAlgorithmException {
        this.directory = directory;
        byte[] upload = new byte[UPLOAD_BYTES];
        new Random(1).nextBytes(upload);
        Files.write(directory.resolve("upload"), upload);
        digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(upload));
        lab("up", NAME, "1");
        // Without segmentation offload, the balancer receives packets of the size that a real network delivers.
        run("client", "ip link set eth0 gso_max_segs 1");
    }

    /** Kills all processes in the namespaces, and deletes them. */
    static void deleteNetwork() throws IOException, InterruptedException {
        lab("down", NAME);
    }

    private static void lab(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, MaglevLab.COMMANDS.resolve("maglev-lab").toString());
        output(command);
    }

    private static String output(List<String> command) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(Path.of("."), command);
        assertEquals(0, run.status(), () -> command + ": " + run);
        return run.output().strip();
    }

    /** Returns the full name of a namespace: {@code client}, {@code router}, {@code m1}, or {@code b1} to {@code b3}. */
    static String namespace(String place) {
        return NAME + "-" + place;
    }

    static List<String> command(String place, String... arguments) {
        List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + namespace(place)));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs shell commands that must succeed, and returns their output. */
    static String run(String place, String script) throws IOException, InterruptedException {
        return output(command(place, "sh", "-ec", script));
    }

    /** Starts the balancer with this section {@code maglev}. */
    NodeProcess start(String maglev) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("corosync.conf"), CLUSTER + maglev);
        return new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                directory.resolve("m1"),
                command("m1"),
                "-c",
                file.toString(),
                "--node",
                "m1");
    }

    /**
     * Uploads {@link #UPLOAD_BYTES} from a client that knows no path MTU yet, and asserts that they arrive intact.
     *
     * @return the client's address as the backend saw it
     */
    String upload(String address, int port) throws IOException, InterruptedException {
        String host = address.contains(":") ? "[" + address + "]" : address;
        String[] response = run(
                        "client",
                        "ip route flush cache; ip -6 route flush cache; curl -sS --noproxy '*' -m 40 -H Expect:"
                                + " --data-binary @" + directory.resolve("upload") + " http://" + host + ":" + port)
                .split(" ", 2);
        assertEquals(digest, response[0]);
        return response[1];
    }
}
