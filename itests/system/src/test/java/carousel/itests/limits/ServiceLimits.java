package carousel.itests.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ShellConnection;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** The limits of what clients and applications send to a running node. */
final class ServiceLimits {
    /** The output of {@code limitpeer} for {@code CS_ERR_TOO_BIG} after at least 100 accepted calls. */
    private static final String TOO_BIG = "status 26 after \\d{3}";

    static final List<Limit> ALL = List.of(
            new Limit("Members of a group", "only 128 members", command("crowd 129 true")),
            new Limit("Memberships of a node or satellite", "limit of 10000 memberships", command("crowd 10001 false")),
            new Limit("Groups of the cluster", "limit of 30000 process groups", command("relay 30000 30000")),
            new Limit("Memberships of the cluster", "limit of 100000 memberships", command("relay 1000 100000")),
            new Limit("Unsent messages of a Java member", "1024 messages queued", command("queue 5000")),
            new Limit("Backlog of one Java listener", "fell behind by more than", ServiceLimits::blockListener),
            new Limit(
                    "One message from a C client", "sent 26", ring -> client(ring, "sent", "state", "1", "300000000")),
            new Limit("Unread events of one C client", "lost 1", ring -> client(ring, "lost", "deaf", "1")),
            new Limit("cmap keys and values", TOO_BIG, repeatCall("values", "limit.", "16000")),
            new Limit("cmap keys in `totem`, `quorum` or `logging`", TOO_BIG, repeatCall("values", "totem.x", "1")),
            new Limit("Open cmap iterations of C clients", TOO_BIG, repeatCall("iterations")),
            new Limit("cmap trackers of C clients", TOO_BIG, repeatCall("trackers")),
            new Limit("cmap trackers of Java clients and satellites", "limit of \\d+ cmap trackers", command("track")),
            new Limit(
                    "cmap events that Java listeners have not handled",
                    "unhandled cmap events exceed",
                    command("overwrite")),
            new Limit("Groups and members in open cpg iterations", TOO_BIG, repeatCall("groups")),
            new Limit("Name of a lock, map or counter", "at most 255", command("exceed name")),
            new Limit("Key of a map", "at most 1024", command("exceed key")),
            new Limit("Value of a map", "at most 262144", command("exceed value")),
            new Limit("Transaction", "at most 1000000", command("exceed transaction")),
            new Limit("All maps and counters", "The state is full", command("exceed state")),
            new Limit("State that one member holds", "FAILED.*half of this member's heap", ServiceLimits::outgrowHeap),
            new Limit("Pending operations of a member", "10000 operations", command("pend")),
            new Limit("Lock requests of a member", "10000 lock requests", command("exceed locks")),
            new Limit("Stored data of all applications", "1/8 of the node's heap", ServiceLimits::storeData),
            new Limit("Shell connections", "limit of 16 connections", ServiceLimits::openShells),
            new Limit("Request to the console", "413 .*limit of 8192 bytes", ServiceLimits::postLargeRequest),
            new Limit(
                    "cmap keys in an incident archive or the console",
                    "more entries exceed the limit",
                    ServiceLimits::collectIncident),
            new Limit("Visible tabs of the console", "429 .*limit of 32 open pages", ServiceLimits::openTabs));

    // The kinds of frames between an application and its supervisor.
    private static final int HELLO = 1;
    private static final int STORE = 6;
    private static final int DONE = 8;
    private static final int NOT_STORED = 10;

    private ServiceLimits() {}

    private static Limit.Input command(String line) {
        return ring -> ring.usual().shell("limits:" + line);
    }

    /** The sender is on another node, which the listener cannot pause. It sends more than the receiver's heap. */
    private static String blockListener(LimitedRing ring) throws IOException {
        ring.small().shell("limits:block slow");
        ring.usual().shell("limits:listen slow; limits:send slow 200 500000; limits:receive slow 200");
        return ring.small().shell("limits:ended slow");
    }

    /** Skips the row on a machine that cannot run C clients. */
    private static void assumeClients() throws IOException, InterruptedException {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
    }

    private static Limit.Input repeatCall(String... arguments) {
        return ring -> {
            assumeClients();
            Path directory = Files.createTempDirectory(ring.file(""), "client");
            List<String> command = new ArrayList<>(List.of(arguments));
            command.addFirst(CorosyncCluster.buildLimitPeer(directory).toString());
            return ProgramRun.of(directory, command).toString();
        };
    }

    /** Runs {@code misusepeer}, and returns its first line with a prefix. */
    private static String client(LimitedRing ring, String prefix, String... arguments)
            throws IOException, InterruptedException {
        assumeClients();
        Path directory = Files.createTempDirectory(ring.file(""), "client");
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(CorosyncCluster.buildMisusePeer(directory).toString());
        Process client = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = client.inputReader(StandardCharsets.UTF_8)) {
            return output.lines()
                    .filter(line -> line.startsWith(prefix))
                    .findFirst()
                    .orElse("The client has exited.");
        } finally {
            client.destroyForcibly();
        }
    }

    private static String outgrowHeap(LimitedRing ring) throws Exception {
        ring.usual().shell("limits:fill large 55");
        ring.small().shell("limits:follow large");
        AtomicReference<String> state = new AtomicReference<>("");
        Await.until("the small member has failed or is available", () -> {
            state.set(ring.small().shell("limits:failure large"));
            return !state.get().isEmpty();
        });
        assertTrue(ring.usual().shell("limits:failure large").startsWith("AVAILABLE"));
        return state.get();
    }

    /** Stores 1 MiB for each of 13 applications on the node with the small heap, as their client library would. */
    private static String storeData(LimitedRing ring) throws Exception {
        int count = 13;
        ring.configure(ConfigurationLimits.section("sam", count, ConfigurationLimits::application));
        try {
            ring.usual().shell("reload");
            Await.until(
                    "the applications run",
                    () -> ring.small()
                                    .shell("sam")
                                    .lines()
                                    .filter(line -> line.contains("running"))
                                    .count()
                            == count);
            String response = "";
            for (int number = 1; number <= count && response.isEmpty(); number++) {
                response = store(ring, "a" + number);
            }
            return response;
        } finally {
            ring.configure("");
            ring.usual().shell("reload");
        }
    }

    /** Returns the reason for a rejection, or "" if the data was stored. */
    private static String store(LimitedRing ring, String application) throws IOException {
        String address =
                Files.readString(ring.small().state().resolve("sam/.address")).strip();
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(address))) {
            DataOutputStream out = new DataOutputStream(Channels.newOutputStream(channel));
            byte[] name = application.getBytes(StandardCharsets.UTF_8);
            writeFrame(
                    out,
                    HELLO,
                    ByteBuffer.allocate(Integer.BYTES + name.length)
                            .putInt(1)
                            .put(name)
                            .array());
            writeFrame(out, STORE, new byte[1 << 20]);
            DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            while (true) {
                int kind = in.readByte();
                byte[] content = in.readNBytes(in.readInt());
                if (kind == DONE || kind == NOT_STORED) {
                    return kind == DONE ? "" : new String(content, StandardCharsets.UTF_8);
                }
            }
        }
    }

    private static void writeFrame(DataOutputStream out, int kind, byte[] content) throws IOException {
        out.writeByte(kind);
        out.writeInt(content.length);
        out.write(content);
    }

    private static String openShells(LimitedRing ring) throws Exception {
        List<ShellConnection> shells = new ArrayList<>();
        try {
            assertThrows(IOException.class, () -> {
                while (shells.size() <= 16) {
                    shells.add(new ShellConnection(ring.usual().state()));
                }
            });
            assertEquals(0, shells.getFirst().execute("ring").status());
            return ring.awaitLog("Rejected a shell connection");
        } finally {
            for (ShellConnection shell : shells) {
                shell.close();
            }
        }
    }

    /** Returns the address of the first node's console, which the first call opens to anonymous viewers. */
    private static URI console(LimitedRing ring, String path) throws Exception {
        String pattern = "The console is at http://127\\.0\\.61\\.1:";
        if (!ring.usual().log().contains("The console is at http://127.0.61.1:")) {
            ring.writeSettings("carousel.console.cfg", "http.port=0\nhttp.address=127.0.61.1\nanonymous=true\n");
        }
        return URI.create(ring.awaitLog(pattern).replaceAll(".* is at ", "") + path);
    }

    private static String postLargeRequest(LimitedRing ring) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(console(ring, "api/login"))
                            .header("Content-Type", "application/json")
                            .POST(BodyPublishers.ofString(" ".repeat(9000)))
                            .build(),
                    BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    /** Collects an incident while the first node's map is full, and returns the lines about omitted keys. */
    private static String collectIncident(LimitedRing ring) throws IOException {
        Path archive = ring.file("incident.zip");
        try {
            ring.usual().shell("limits:flood runtime.limit.");
            ring.usual().shell("incident " + archive);
        } finally {
            ring.usual().shell("limits:clear runtime.limit.");
        }
        try (FileSystem zip = FileSystems.newFileSystem(archive);
                Stream<Path> files = Files.walk(zip.getPath("/"))) {
            List<String> omitted = new ArrayList<>();
            for (Path file : files.filter(path -> path.endsWith("counters.txt")).toList()) {
                Files.readAllLines(file).stream()
                        .filter(line -> line.startsWith("(omitted)"))
                        .forEach(omitted::add);
            }
            return omitted.toString();
        }
    }

    private static String openTabs(LimitedRing ring) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(console(ring, "api/views")).build();
        HttpClient client = HttpClient.newHttpClient();
        List<InputStream> tabs = new ArrayList<>(); // A collected response would close its connection.
        try {
            while (tabs.size() <= 32) {
                HttpResponse<InputStream> response = client.send(request, BodyHandlers.ofInputStream());
                tabs.add(response.body());
                if (response.statusCode() != 200) {
                    return response.statusCode() + " "
                            + new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
                }
            }
            return "All tabs were served.";
        } finally {
            client.shutdownNow();
        }
    }
}
